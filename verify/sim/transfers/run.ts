/** A run in which a node joins for hours, under interruptions and more writes than the leader's log can hold. */
import { encodeKey } from '../../../api/model/index.ts';
import type { Mutation } from '../../../api/model/index.ts';
import { asMonotonicMs } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import type { Random } from '../../../base/random.ts';
import type { FaultKind } from '../faults/fault.ts';
import { GroupSimulation, type GroupRunOptions } from '../groups/simulation.ts';
import type { RunResult } from '../result.ts';
import { between, chance, pick, streamOf } from '../seeded-random.ts';
import { ignoreCallError } from '../workload/single-call.ts';
import type { Host } from '../world/host.ts';
import { isolationOf, leaderChange, outageMsMax, restartOf } from './interruptions.ts';
import { JoinChecker } from './join-checker.ts';
import { drawTransferPlan, linkBytesPerMs, minuteMs, recordBytes, tickMs } from './plan.ts';
import type { TransferPlan } from './plan.ts';

/** Long enough for the spool to make up for an outage. */
const faultGapMs = { min: 15 * minuteMs, max: 30 * minuteMs };
/** An outage, and two elections. */
const unavailableMsMax = outageMsMax + 4 * minuteMs;
const recordsPerWrite = 50;
/** Enough for a checkpoint and a compaction. */
const warmUpTicks = 30;
const senderRestartShare = 0.25;
/** About the time that the replay of the spool takes. */
const replayMs = 100;

export class TransferRun {
  readonly #plan: TransferPlan;
  readonly #world: GroupSimulation;
  readonly #random: Random;
  /** Until then, the group may have no leader. */
  #mayFailUntil = unavailableMsMax;
  /** Until its install. After the replay it is a usual follower, which an outage may cost a snapshot. */
  #receiver: Host | undefined;

  constructor(options: GroupRunOptions) {
    this.#plan = drawTransferPlan(options.seed);
    this.#random = streamOf(options.seed, 'interruptions');
    this.#world = new GroupSimulation(options, this.#plan, {
      onApplied: () => undefined,
      onSnapshotInstalled: (host) => this.#onInstalled(host),
    });
  }

  async run(): Promise<RunResult> {
    const world = this.#world;
    for (const host of world.cluster.allHosts) host.timerSlackMs = tickMs;
    await world.start();
    await world.runFor(unavailableMsMax);
    await this.#join(await this.#prepare());
    const { counts: _, stats, ...result } = world.result;
    const protocol = world.checkers.get(0)?.protocol;
    return {
      ...result,
      stats: {
        ...stats,
        elections: protocol?.electionCount ?? 0,
        transfers: protocol?.transferCount ?? 0,
        snapshots: protocol?.snapshotCount ?? 0,
        committed: protocol?.committedIndex ?? 0,
      },
    };
  }

  /** Writes the state, and starts the receiver behind its slow link. */
  async #prepare(): Promise<Host> {
    const { cluster } = this.#world;
    const { receiver: kind, recordCount } = this.#plan;
    const receiver =
      kind === 'voter'
        ? cluster.hosts.find((host) => host !== cluster.leader)
        : cluster.allHosts.at(-1);
    invariant(receiver !== undefined, 'the plan has a host for the receiver');
    if (kind === 'voter') cluster.crash(receiver, 'process crash', 0);
    for (let first = 0; first < recordCount; first += recordsPerWrite) {
      const length = Math.min(recordsPerWrite, recordCount - first);
      await this.#tick(Array.from({ length }, (_, at) => setOf(first + at, recordBytes)));
    }
    for (let tick = 0; tick < warmUpTicks; tick += 1) await this.#tick();
    cluster.network.setBottleneck(receiver.number, linkBytesPerMs);
    if (kind === 'voter') cluster.start(receiver);
    else if (kind === 'replica') cluster.addReplica();
    else cluster.addHost({ staysLearner: true, replaces: undefined });
    this.#receiver = receiver;
    return receiver;
  }

  async #join(receiver: Host): Promise<void> {
    const { cluster, findings } = this.#world;
    const { scheduler } = cluster;
    const random = this.#random;
    const checker = new JoinChecker(this.#plan, receiver, this.#world);
    // Only as the first fault, because it costs the progress so far.
    let restartsSender = chance(random, senderRestartShare);
    let faultAt = scheduler.now + between(random, faultGapMs.min / 3, faultGapMs.min);
    while (findings.first === undefined && !this.#hasCaughtUp(receiver)) {
      await this.#tick();
      checker.check();
      if (scheduler.now < faultAt || this.#receiver === undefined) continue;
      faultAt = scheduler.now + between(random, faultGapMs.min, faultGapMs.max);
      const { sender } = checker;
      if (!restartsSender || sender === undefined) this.#interrupt(receiver, sender);
      else if (this.#injectInGroup(restartOf(sender))) checker.onSenderRestarted();
      restartsSender = false;
    }
  }

  #interrupt(receiver: Host, sender: Host | undefined): void {
    const { cluster, faults } = this.#world;
    const random = this.#random;
    const others = cluster.hosts.filter((host) => host !== receiver && host !== sender);
    const scope = pick(random, ['receiver', 'group', 'both'] as const);
    if (scope !== 'group') faults.aim(pick(random, [restartOf, isolationOf])(receiver), undefined);
    if (scope === 'receiver') return;
    const fault = chance(random, 0.7) ? leaderChange : restartOf(pick(random, others));
    cluster.scheduler.after(between(random, 0, outageMsMax), () => {
      // The install may have come meanwhile. A new leader's log need not reach back to a usual follower.
      if (this.#receiver !== undefined) this.#injectInGroup(fault);
    });
  }

  #injectInGroup(fault: FaultKind): boolean {
    this.#mayFailUntil = this.#world.cluster.scheduler.now + unavailableMsMax;
    return this.#world.faults.aim(fault, undefined);
  }

  /** The replay is too short for a fault to meet it by chance. */
  #onInstalled(host: Host): void {
    const { cluster, faults } = this.#world;
    const random = this.#random;
    if (host !== this.#receiver) return;
    this.#receiver = undefined;
    cluster.scheduler.after(between(random, 0, replayMs), () => {
      const leader = cluster.leader && cluster.processOn(cluster.leader.number);
      if (leader?.status().peers.some(({ spool }) => spool !== undefined) !== true) return;
      if (chance(random, 0.5)) faults.aim(restartOf(host), undefined);
      if (chance(random, 0.3)) this.#injectInGroup(leaderChange);
    });
  }

  #hasCaughtUp({ number, name }: Host): boolean {
    const { cluster, findings } = this.#world;
    const own = cluster.processOn(number);
    const leader = cluster.leader && cluster.processOn(cluster.leader.number);
    if (own === undefined || leader === undefined) return false;
    const { commitIndex, peers } = leader.status();
    const progress = peers.find(({ peer }) => peer === own.nodeId);
    if (own.stateMachine.lastApplied < commitIndex || progress?.spool !== undefined) return false;
    findings.require(
      own.stateMachine.hashAt(commitIndex) === leader.stateMachine.hashAt(commitIndex),
      'I-5',
      () => `${name} has joined with another state than the leader's`,
    );
    return true;
  }

  /** Sends one write to the leader, and lets a tick pass. */
  async #tick(mutations = [setOf(-1, this.#plan.writeBytes)]): Promise<void> {
    const world = this.#world;
    const { cluster, findings } = world;
    const { leader, scheduler } = cluster;
    let isWritten = false;
    leader?.enter(0, () => {
      const deadline = asMonotonicMs(leader.localMs + tickMs);
      const writing = cluster
        .processOn(leader.number)
        ?.write({ kind: 'atomic', database: 0, checks: [], mutations }, deadline);
      if (writing) world.spawn(writing.then(() => (isWritten = true), ignoreCallError));
    });
    await world.runFor(tickMs);
    findings.require(
      scheduler.now <= this.#mayFailUntil || isWritten,
      'liveness',
      () => 'a write fails although the leader and its quorum are intact',
    );
  }
}

function setOf(number: number, bytes: number): Mutation {
  const value = { encoding: 'bytes', bytes: new Uint8Array(bytes).fill(number) } as const;
  return { kind: 'set', key: encodeKey([number]), value };
}

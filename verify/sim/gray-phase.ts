/**
 * Holds one gray failure on a cluster that has recovered, with a writer on each node that can serve. No other fault
 * interferes, so the simulator knows what the cluster could do:
 * - Each write commits within a time that follows from the slowness, also across an election or a restart of all nodes.
 * - Disks that are all slow, or all hung, cause no election. Slow ones fail no write.
 * - The only slow disk loses its leadership and its read lease (G-9).
 * - The nodes that serve report that they are ready.
 */
import type { Random } from '../../base/random.ts';
import type { Cluster } from './cluster.ts';
import { drawSeed } from './faults/fault.ts';
import { hungDisk, slowSync } from './faults/gray-faults.ts';
import type { GrayFailure } from './faults/gray-faults.ts';
import { findFalseAlarm } from './oracle/false-alarm.ts';
import { between, chance, pick } from './seeded-random.ts';
import type { GrayStage } from './stage.ts';
import type { Users } from './workload/users.ts';
import type { Findings } from './world/findings.ts';
import type { Host } from './world/host.ts';

/** Time limits for a write: election timeouts, plus steps of the protocol that each take the injected time. */
const limits = {
  /** It may wait behind the other writers, and for a new segment of the log. */
  nothing: { timeouts: 10, steps: 30 },
  /** A start copies the log and the state, each peer stores the start, and an election may need several attempts. */
  'the leader': { timeouts: 30, steps: 100 },
  'every node': { timeouts: 30, steps: 100 },
};
/** Segments of this size hold about one batch, so each batch ahead of a write may take five syncs for a new segment. */
const tinySegments = { bytesMax: 1024, addedSteps: 30 };
/** Election timeouts in which the cluster must route around a disk, and notice that one hangs. */
const adaptTimeouts = 20;
/** Election timeouts for which the result must last. */
const steadyTimeouts = 5;
const writesMin = 3;
/** Election timeouts after which a node may call a write blocked, or itself behind. */
const stallTimeouts = 10;

export type GrayPhaseDeps = {
  readonly cluster: Cluster;
  readonly findings: Findings;
  readonly users: Users;
  readonly random: Random;
  readonly grayStage: GrayStage | undefined;
  /** Advances virtual time until `holds`. Returns false after `boundMs`, or a violation. */
  readonly until: (boundMs: number, holds: () => boolean) => Promise<boolean>;
};

type Writer = { readonly host: Host; since: number; count: number; isIdle: boolean };

export class GrayPhase {
  readonly #failure: GrayFailure;
  readonly #deps: GrayPhaseDeps;
  /** Undefined if all hosts are slow. */
  readonly #victim: Host | undefined;
  readonly #restarted: keyof typeof limits;
  readonly #isDisk: boolean;
  /** The term that must last, if any. */
  readonly #term: number | undefined;
  #writers: readonly Writer[] = [];
  #situation = '';
  #boundMs = 0;
  #hasEnded = false;
  /** The longest that a write has waited, other than each writer's first across a restart. */
  #waitedMsMax = 0;
  /** When each index was first seen applied, oldest first. */
  readonly #applied: { readonly index: number; readonly at: number }[] = [];
  readonly #lagging = new Set<Host>();
  #leadership: { readonly term: number | undefined; readonly since: number } | undefined;

  constructor(failure: GrayFailure, deps: GrayPhaseDeps) {
    this.#failure = failure;
    this.#deps = deps;
    const { cluster, random, grayStage } = deps;
    const host = grayStage ? findVictim(cluster, grayStage) : drawVictim(cluster, random);
    this.#victim = host !== undefined && cluster.canLose(host) ? host : undefined;
    this.#restarted =
      grayStage?.restarted ??
      pick(random, ['nothing', 'nothing', 'the leader', 'every node'] as const);
    this.#isDisk = failure === slowSync || failure === hungDisk;
    const isUniform = this.#isDisk && this.#victim === undefined && this.#restarted === 'nothing';
    this.#term = isUniform ? this.#leaderTerm : undefined;
  }

  async run(): Promise<void> {
    const { cluster, random, until } = this.#deps;
    const victim = this.#victim;
    const timeoutMs = cluster.timeouts.longestMs;
    const context = { cluster, random, hasEnded: () => this.#hasEnded };
    const { what, stepMs, end } = this.#failure.begin(
      context,
      victim ? [victim] : cluster.allHosts,
    );
    this.#situation = `on ${victim?.name ?? 'all hosts'} ${what}, and ${this.#restarted} restarts`;
    cluster.trace(undefined, () => `gray failure: ${this.#situation}`);
    this.#restart();
    const isHung = this.#failure === hungDisk;
    const canWrite = !isHung || victim !== undefined;
    const { timeouts, steps } = limits[this.#restarted];
    const isTiny = this.#isDisk && cluster.segmentBytes <= tinySegments.bytesMax;
    const stepCount = steps + (isTiny ? tinySegments.addedSteps : 0);
    this.#boundMs = timeouts * timeoutMs + (isHung ? 0 : stepCount * stepMs);
    const hosts = cluster.healthyMembers.filter((host) => host !== victim);
    this.#writers = hosts.map((host) => this.#startWriter(host));
    const hold = async (forMs: number, isDone: () => boolean): Promise<boolean> =>
      await until(forMs, () => {
        if (canWrite) this.#checkWrites();
        this.#checkTerm();
        this.#measureLags();
        return isDone();
      });
    if (this.#isDisk) await hold(adaptTimeouts * timeoutMs, () => false);
    if (canWrite) {
      await hold(Infinity, () => this.#writers.every(({ count }) => count >= writesMin));
      await hold(this.#boundMs, () => this.#findAlarm() === undefined);
      await hold(steadyTimeouts * timeoutMs, () => {
        this.#checkSteady();
        return false;
      });
    }
    this.#hasEnded = true;
    end();
    cluster.trace(undefined, () => 'the gray failure has ended');
    // A client times out by itself.
    await until(Infinity, () => this.#writers.every(({ isIdle }) => isIdle));
  }

  get #leaderTerm(): number | undefined {
    const { cluster } = this.#deps;
    return cluster.processOn(cluster.leader?.number ?? 0)?.leadership().term;
  }

  #restart(): void {
    const { cluster, random } = this.#deps;
    if (this.#restarted === 'nothing') return;
    const { leader } = cluster;
    for (const host of cluster.healthyMembers) {
      if (this.#restarted === 'the leader' ? host !== leader : cluster.isReplica(host)) continue;
      cluster.crash(host, 'power loss', drawSeed(random));
      cluster.start(host);
    }
  }

  #startWriter(host: Host): Writer {
    const { cluster, users, random } = this.#deps;
    const { scheduler, timeouts } = cluster;
    const writer = { host, since: scheduler.now, count: 0, isIdle: true };
    const write = (): void => {
      if (this.#hasEnded) return;
      writer.isIdle = false;
      users.writeOnce(host, this.#boundMs, ({ kind }) => {
        const thinkMs = between(random, 0, 2) * timeouts.plannedMs;
        writer.isIdle = true;
        // A replica may end, and a member be replaced, while it cannot reach the leader.
        if (kind === 'committed' || !cluster.healthyMembers.includes(host)) {
          writer.count += 1;
          writer.since = scheduler.now + thinkMs;
        } else if (this.#failure === slowSync && this.#term !== undefined) {
          this.#report('liveness', `a write through ${host.name} fails`);
        }
        scheduler.after(thinkMs, write);
      });
    };
    write();
    return writer;
  }

  #checkWrites(): void {
    const { now } = this.#deps.cluster.scheduler;
    for (const { since, count } of this.#writers) {
      if (count > 0 || this.#restarted === 'nothing')
        this.#waitedMsMax = Math.max(this.#waitedMsMax, now - since);
    }
    const late = this.#writers.find(({ since }) => now - since > this.#boundMs);
    if (late === undefined) return;
    this.#report(
      'liveness',
      `${late.host.name} commits no write in ${this.#boundMs.toFixed(0)} ms`,
    );
  }

  /** A follower's writes commit without its own log, so their waits do not show its lag. */
  #measureLags(): void {
    const { cluster } = this.#deps;
    const { now } = cluster.scheduler;
    for (const { host } of this.#writers) {
      const index = cluster.processOn(host.number)?.stateMachine.lastApplied;
      if (index === undefined) continue;
      if (index > (this.#applied.at(-1)?.index ?? 0)) this.#applied.push({ index, at: now });
      const lagMs = now - (this.#applied.find((each) => each.index > index)?.at ?? now);
      // A node that is behind has caught up at half of the limit.
      const limit = this.#lagging.has(host) ? stallTimeouts / 2 : stallTimeouts;
      if (lagMs > (limit - 1) * cluster.timeouts.plannedMs) this.#lagging.add(host);
      else this.#lagging.delete(host);
    }
  }

  #checkTerm(): void {
    const term = this.#leaderTerm;
    if (term !== this.#leadership?.term)
      this.#leadership = { term, since: this.#deps.cluster.scheduler.now };
    if (this.#term === undefined || term === this.#term) return;
    this.#report(
      'Q-10',
      `the leader of term ${this.#term} goes, although no voter would do better`,
    );
  }

  #checkSteady(): void {
    const { cluster } = this.#deps;
    const victim = this.#victim;
    const alarm = this.#findAlarm();
    if (alarm !== undefined) this.#report('health', alarm);
    if (victim === undefined || !this.#isDisk || this.#restarted !== 'nothing') return;
    if (cluster.leader === victim) this.#report('Q-12', `${victim.name} leads`);
    if (cluster.holders.includes(victim)) this.#report('G-9', `${victim.name} holds a read lease`);
  }

  #findAlarm(): string | undefined {
    const { cluster } = this.#deps;
    const { plannedMs } = cluster.timeouts;
    const isNewLeader = cluster.scheduler.now - (this.#leadership?.since ?? 0) < plannedMs;
    // A fast clock reaches the limit a little sooner.
    const haveWaited = this.#waitedMsMax > (stallTimeouts - 1) * plannedMs;
    return findFalseAlarm(
      cluster,
      this.#writers.map(({ host }) => host),
      [
        // It counts only the voters that have responded.
        ...(isNewLeader ? (['cut off'] as const) : []),
        ...(haveWaited ? (['catching up', 'no quorum'] as const) : []),
      ],
      this.#lagging,
    );
  }

  #report(rule: string, message: string): void {
    this.#deps.findings.report(rule, `${message} (${this.#situation})`);
  }
}

function drawVictim(cluster: Cluster, random: Random): Host | undefined {
  const host =
    (chance(random, 0.5) ? cluster.leader : undefined) ?? pick(random, cluster.healthyMembers);
  return chance(random, 0.5) ? host : undefined;
}

function findVictim(cluster: Cluster, { victim }: GrayStage): Host | undefined {
  const { leader, holders, healthyMembers, replicas } = cluster;
  return {
    'the leader': leader,
    'a follower': [...holders, ...healthyMembers].find((host) => host !== leader),
    'a replica': replicas[0],
    'all hosts': undefined,
  }[victim];
}

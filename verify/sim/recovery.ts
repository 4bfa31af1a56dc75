/**
 * Liveness checks after the faults end, each with a time limit: a leader is elected, the membership stabilizes, every
 * member serves writes and strong reads, all reach the same state (I-24), no request is left pending (I-22), and cleanup
 * leaves nothing behind. With regions, the cluster must also return to its placement.
 *
 * Some runs first check a harder case: only a majority is healthy, and the other nodes are down, partitioned in one or
 * both directions, or have a stalled disk. The majority must make progress alone.
 */
import { defaultCoreConfig } from '../../raft/index.ts';
import { uploadedBlob } from '../../api/model/index.ts';
import type { KvStateMachine } from '../../storage/index.ts';
import type { Cluster } from './cluster.ts';
import type { GrayFailure } from './faults/gray-faults.ts';
import { GrayPhase } from './gray-phase.ts';
import type { ClientOracle } from './oracle/client-oracle.ts';
import { findFalseAlarm } from './oracle/false-alarm.ts';
import { findLeftovers } from './oracle/leftovers.ts';
import { loadIdleMs } from './oracle/model/catalog-model.ts';
import { modelValue, splitModelKey, textOf } from './oracle/model/model-key.ts';
import { findMisplacement } from './oracle/misplacement.ts';
import { RacePhase } from './race-phase.ts';
import { between, chance, isWorkloadEnabled, pick, streamOf } from './seeded-random.ts';
import type { GrayStage } from './stage.ts';
import { expireInMsMax } from './workload/expiry-script.ts';
import type { OperationResult, Operation } from './workload/operation.ts';
import type { QueueUsers } from './workload/queue-users.ts';
import type { Users } from './workload/users.ts';
import { watchMs } from './workload/watcher.ts';
import type { Findings } from './world/findings.ts';
import type { Host } from './world/host.ts';

/** Time limit for a request: enough for many elections and every backoff. */
const serviceMs = 15_000;
/** Time limit for all joining nodes to be added and promoted, one at a time. */
const membershipMs = 30_000;
/** Time limit for leadership to return to its region, including the longest back-off. */
const placementMs = 350_000;
/** How late an expired entry may be removed: the promised second, plus one for clock drift. */
const lateMs = 2000;
/** Time limit for clearing a dropped database, deleted ranges or blobs. Each takes a few steps a second apart. */
const clearedMs = 10_000;
/**
 * Time limit for the next queue message: a silent consumer is detected after 15 s, and each claim lasts another second.
 */
const drainMs = 30_000;
/** Time limit for all builds and removals of indexes, whose steps follow each other. */
const indexingMs = 30_000;
/** Time limit for the slowest member to catch up. */
const catchUpMs = 15_000;
const contestMs = 240_000;
const stepMs = 50;
/**
 * At the end all peer connections are broken this often. The next two bound the silence before a reset, and the time
 * after it.
 */
const breaks = 5;
const silenceMsMax = 200;
const breakMsMax = 400;

export type RecoveryDeps = {
  readonly seed: number;
  readonly grayStage: GrayStage | undefined;
  readonly cluster: Cluster;
  readonly findings: Findings;
  readonly oracle: ClientOracle;
  readonly users: Users;
  /** Advances virtual time. */
  readonly runFor: (durationMs: number) => Promise<void>;
};

export class Recovery {
  readonly #deps: RecoveryDeps;

  constructor(deps: RecoveryDeps) {
    this.#deps = deps;
  }

  /** Heals a majority and disables the other nodes; the majority must then serve requests. */
  async majorityAlone(): Promise<void> {
    const { cluster, seed } = this.#deps;
    // A majority is only well defined while all nodes agree on the voters.
    if (!cluster.isSettled) return;
    const random = streamOf(seed, 'majority');
    const voters = cluster.hosts.filter(({ number }) => cluster.view.isVoter(number));
    const healthy = voters.filter((host) => cluster.mayStart(host));
    const needed = Math.floor(voters.length / 2) + 1;
    const chosen = new Set<Host>();
    while (chosen.size < needed && chosen.size < healthy.length) chosen.add(pick(random, healthy));
    cluster.heal();
    for (const host of cluster.hosts) {
      if (chosen.has(host)) continue;
      const draw = random.next();
      if (draw < 0.3) cluster.crash(host, 'process crash', 0);
      else if (draw < 0.5) host.diskSlowness = Infinity;
      else {
        for (const { number } of chosen) {
          cluster.network.block(host.number, number);
          if (draw > 0.65) cluster.network.block(number, host.number);
        }
        // The worst case is a node that sends but cannot receive: it keeps starting elections.
        if (chance(random, 0.5)) {
          for (const { number } of chosen) {
            cluster.network.unblock(host.number, number);
            cluster.network.block(number, host.number);
          }
        }
      }
    }
    const names = [...chosen].map(({ name }) => name).join(' ');
    cluster.trace(undefined, () => `only ${names} are healthy`);
    await this.#serve([...chosen], `with ${names} alone`);
  }

  /** Heals everything that can be healed, and checks that the whole cluster recovers, also from `gray` afterwards. */
  async wholeCluster(gray: GrayFailure | undefined): Promise<void> {
    const { cluster, findings, oracle, users } = this.#deps;
    const { clients, watchers, changeReaders, owner, tokenAdmin, queueUsers, backups } = users;
    cluster.trace(undefined, () => 'all faults have ended');
    cluster.heal();
    if (cluster.geography !== undefined) await this.#awaitPlacement();
    let healthy = await this.#awaitService('after all faults');
    if (healthy === undefined) return;
    if (cluster.geography === undefined) {
      await this.#breakConnections(healthy);
      users.stop();
    }
    const isQuiet = await this.#until(
      serviceMs + Math.max(0, ...clients.map(({ extraStopMs = 0 }) => extraStopMs)),
      () =>
        owner.isDone &&
        tokenAdmin.isDone &&
        backups?.isDone !== false &&
        clients.every(({ isIdle }) => isIdle),
    );
    findings.require(isQuiet, 'liveness', () => 'clients never get a response');
    const hasTicked =
      users.schedules.isDone || (await this.#until(serviceMs, () => users.schedules.isDone));
    findings.require(hasTicked, 'N-8', () => 'a schedule never enqueues its ticks');
    await this.#drain(queueUsers, healthy);
    if (gray !== undefined) healthy = await this.#holdGray(gray);
    if (healthy === undefined || !(await this.#cleanUp(healthy))) return;
    for (const host of healthy) this.#checkState(host);
    oracle.checkEnd();
    oracle.queues.checkEnd();
    await this.#until(watchMs, () => watchers.every(({ isCurrent }) => isCurrent));
    for (const watcher of watchers) watcher.checkEnd();
    for (const reader of changeReaders) reader.stop();
    const areReadersCurrent = await this.#until(watchMs, () =>
      changeReaders.every(({ isCurrent }) => isCurrent),
    );
    findings.require(
      areReadersCurrent,
      'changes',
      () => 'a change reader never receives the last changes',
    );
    await backups?.checkEnd(async (holds) => await this.#until(serviceMs, holds));
  }

  /** Comes last, because the checker of backups knows no time in which they are off. */
  async stopBackups(): Promise<void> {
    await this.#deps.users.backups?.checkStop(async (holds) => await this.#until(serviceMs, holds));
  }

  /** In a run with bookings, lets transactions compete on the recovered cluster. */
  async stageContest(): Promise<void> {
    const { cluster, findings, users } = this.#deps;
    const contest = findings.first === undefined ? users.newContest() : undefined;
    if (contest === undefined) return;
    cluster.trace(undefined, () => 'the contest of transactions begins');
    contest.start();
    const isDone = await this.#until(contestMs, () => contest.isDone);
    findings.require(isDone, 'liveness', () => 'the contest of transactions never ends');
  }

  /** In some runs without regions, stages races on the recovered cluster. */
  async stageRaces(): Promise<void> {
    const { cluster, findings, seed } = this.#deps;
    const isDue = cluster.geography === undefined && isWorkloadEnabled(seed, 'races');
    if (!isDue || findings.first !== undefined) return;
    const random = streamOf(seed, 'race phase');
    await new RacePhase({ ...this.#deps, random, until: this.#until.bind(this) }).run();
  }

  /** Returns the members once all serve requests and report so, or undefined after a violation. */
  async #awaitService(when: string): Promise<readonly Host[] | undefined> {
    const { cluster, findings } = this.#deps;
    // A removal may still be in progress, so wait before deciding which nodes to query.
    const isAtRest = (): boolean => this.#isComplete() && cluster.isSettled;
    const isComplete = await this.#until(membershipMs, isAtRest);
    findings.require(
      isComplete,
      'liveness',
      () => `the membership does not stabilize: ${this.#membership()}; ${this.#positions()}`,
    );
    if (!isComplete) return undefined;
    const healthy = cluster.healthyMembers;
    await this.#serve(healthy, when);
    // A disk counts as stalled for ten election timeouts after it recovers, on a clock that may be slow.
    const readyMs = Math.max(serviceMs, 11 * cluster.timeouts.longestMs);
    await this.#until(readyMs, () => findFalseAlarm(cluster, healthy) === undefined);
    const alarm = findFalseAlarm(cluster, healthy);
    if (alarm !== undefined) findings.report('health', `${alarm} ${when}`);
    return findings.first === undefined ? healthy : undefined;
  }

  async #holdGray(failure: GrayFailure): Promise<readonly Host[] | undefined> {
    const { cluster, seed } = this.#deps;
    // Nothing else may cause an election: neither a damaged node that stops, nor clocks that drift apart.
    for (const host of cluster.hosts) if (!cluster.mayStart(host)) cluster.retire(host);
    this.#alignClocks();
    if (cluster.geography !== undefined) await this.#awaitPlacement();
    if ((await this.#awaitService('before a gray failure')) === undefined) return undefined;
    const random = streamOf(seed, 'gray phase');
    await new GrayPhase(failure, { ...this.#deps, random, until: this.#until.bind(this) }).run();
    return await this.#awaitService('after a gray failure');
  }

  /** A node whose clock is off must not lead, and an early clock would make the run wait for expiry. */
  #alignClocks(): void {
    const { cluster, oracle } = this.#deps;
    const latestMs = Math.max(...cluster.allHosts.map(({ clock }) => clock.wall()));
    cluster.skipWallTime(Math.max(0, oracle.model.now - latestMs));
  }

  async #awaitPlacement(): Promise<void> {
    const { cluster, findings, users } = this.#deps;
    // The wait is long, and an idle cluster is cheap.
    users.stop();
    this.#alignClocks();
    const isPlaced = await this.#until(
      placementMs,
      () => cluster.isSettled && findMisplacement(cluster) === undefined,
    );
    findings.require(
      isPlaced,
      'placement',
      () =>
        `${findMisplacement(cluster) ?? 'the membership does not stabilize'}: ${this.#positions()}`,
    );
  }

  /** Writes have stopped: an idle cluster must still clean up, and converge. Returns false after a violation. */
  async #cleanUp(healthy: readonly Host[]): Promise<boolean> {
    const { findings, oracle } = this.#deps;
    for (;;) {
      const { commitCount } = oracle.model;
      await this.#awaitSweeps(healthy);
      const isEqual = await this.#until(catchUpMs, () => this.#areEqual(healthy));
      findings.require(isEqual, 'I-24', () => `the members do not converge: ${this.#positions()}`);
      if (findings.first !== undefined) return false;
      const leftovers = await this.#findLeftovers(healthy);
      // A write that is sent again late starts new timers.
      if (oracle.model.commitCount !== commitCount) continue;
      findings.require(leftovers.length === 0, 'leftovers', () => leftovers.join('; '));
      return leftovers.length === 0;
    }
  }

  async #awaitSweeps(healthy: readonly Host[]): Promise<void> {
    const { cluster, findings, oracle } = this.#deps;
    const { expiries, blobs } = oracle.model;
    const alive = (): readonly Host[] => cluster.hosts.filter(({ isAlive }) => isAlive);
    const { storedCount } = expiries;
    cluster.trace(undefined, () => `waiting for ${storedCount} entries to expire`);
    const isExpired = await this.#until(this.#expiryMs(alive()), () => expiries.storedCount === 0);
    findings.require(
      isExpired,
      'liveness',
      () => `${expiries.storedCount} expired entries are not removed`,
    );
    const { catalog } = oracle;
    if (catalog.hasStaged) cluster.skipWallTime(loadIdleMs + this.#lagMs(alive()));
    const isCleared = await this.#until(
      clearedMs,
      () => catalog.droppedCount === 0 && !catalog.hasStaged,
    );
    findings.require(isCleared, 'liveness', () => 'a dropped or abandoned database is not cleared');
    // If one of these waits fails, the count of the leftovers says why.
    const onAll = (holds: (machine: KvStateMachine) => boolean) => (): boolean =>
      this.#areEqual(healthy) && this.#machinesOn(healthy).every((machine) => holds(machine));
    await this.#until(
      clearedMs,
      onAll(({ tombstoneCount }) => tombstoneCount === 0),
    );
    if (this.#machinesOn(healthy).some(isIndexing))
      await this.#until(
        indexingMs,
        onAll((machine) => !isIndexing(machine)),
      );
    const unbuilt = oracle.model.indexes.all.find(({ state }) => state === 'building');
    if (unbuilt !== undefined) findings.report('Y-6', `the build of ${unbuilt.name} never ends`);
    const areBlobsRemoved = onAll(({ blobCount }) => blobCount === blobs.owned.length);
    if (areBlobsRemoved()) return;
    cluster.skipWallTime(uploadedBlob.graceMs + this.#lagMs(alive()));
    await this.#until(clearedMs, areBlobsRemoved);
  }

  #machinesOn(hosts: readonly Host[]): readonly KvStateMachine[] {
    return hosts.flatMap(({ number }) => this.#deps.cluster.processOn(number)?.stateMachine ?? []);
  }

  async #findLeftovers(hosts: readonly Host[]): Promise<readonly string[]> {
    this.#deps.cluster.trace(undefined, () => 'the scan for leftovers begins');
    const found = new Map<Host, readonly string[]>();
    for (const host of hosts) {
      const [machine] = this.#machinesOn([host]);
      if (machine === undefined) continue;
      host.enter(0, () => {
        findLeftovers(machine, this.#deps.oracle.model).then(
          (each) => found.set(host, each),
          (error: unknown) => found.set(host, [`a state that cannot be read: ${String(error)}`]),
        );
      });
    }
    await this.#until(serviceMs, () => found.size === hosts.length);
    return hosts.flatMap((host) =>
      (found.get(host) ?? ['a state whose scan never ends']).map(
        (what) => `${host.name} has ${what}`,
      ),
    );
  }

  /**
   * Without a leader change, only the leader can report the outcome of writes that were being forwarded when a
   * connection broke.
   */
  async #breakConnections(hosts: readonly Host[]): Promise<void> {
    const { cluster, seed, runFor } = this.#deps;
    const random = streamOf(seed, 'last connections');
    const pairs = hosts.flatMap((from) => hosts.map((to) => [from.number, to.number] as const));
    for (let count = 0; count < breaks; count += 1) {
      for (const [from, to] of pairs) cluster.network.block(from, to);
      await runFor(between(random, 1, silenceMsMax));
      for (const [from, to] of pairs) {
        cluster.network.reset(from, to);
        cluster.network.unblock(from, to);
      }
      await runFor(between(random, 1, breakMsMax));
    }
  }

  /** Waits until every queue message has been handled, then stops the consumers. */
  async #drain(queueUsers: QueueUsers, healthy: readonly Host[]): Promise<void> {
    const { cluster, findings, oracle } = this.#deps;
    const { model } = oracle.queues;
    const { leftCount } = queueUsers;
    cluster.trace(undefined, () => `waiting for ${leftCount} queue messages`);
    // A single serial consumer may have over a hundred messages left, so require progress instead of a total time.
    let before = Infinity;
    while (queueUsers.leftCount > 0 && queueUsers.leftCount < before) {
      before = queueUsers.leftCount;
      const behind = healthy.map(({ clock }) => model.lastDueMs - clock.wall());
      await this.#until(drainMs + Math.max(0, ...behind), () => queueUsers.leftCount < before);
    }
    findings.require(
      queueUsers.leftCount === 0,
      'queue',
      () => `queue messages are never handled although all faults have ended: ${model.describe()}`,
    );
    queueUsers.end();
    await this.#until(serviceMs, () => queueUsers.isDone);
  }

  /**
   * Returns the time until every expiry has passed on every wall clock; log time may be ahead of them all. Any running
   * node may lead, even with a damaged disk.
   */
  #expiryMs(hosts: readonly Host[]): number {
    const slowest = 1 - defaultCoreConfig.clockDriftMax;
    return (expireInMsMax + this.#lagMs(hosts)) / slowest + lateMs;
  }

  /** Returns how far the earliest wall clock is behind log time. */
  #lagMs(hosts: readonly Host[]): number {
    const { now } = this.#deps.oracle.model;
    return Math.max(0, ...hosts.map(({ clock }) => now - clock.wall()));
  }

  /** Requires a write and a read of all keys to succeed through each of `hosts`. */
  async #serve(hosts: readonly Host[], when: string): Promise<void> {
    const { users, findings } = this.#deps;
    const { script } = users;
    for (const host of hosts) {
      for (const make of [() => script.plainWrite(0), () => script.readEverything()]) {
        const isServed = await this.#retry(host, make);
        findings.require(
          isServed,
          'liveness',
          () => `${host.name} serves no request ${when}: ${this.#positions()}`,
        );
        if (findings.first !== undefined) return;
      }
    }
  }

  /** Retries until the operation succeeds or the time limit passes. */
  async #retry(host: Host, make: () => Operation): Promise<boolean> {
    const { cluster, users } = this.#deps;
    const { prober } = users;
    const end = cluster.scheduler.now + serviceMs;
    for (;;) {
      const responses: OperationResult[] = [];
      prober.call(host, make(), (response) => responses.push(response));
      // A client times out by itself, so it always becomes idle.
      if (!(await this.#until(serviceMs, () => prober.isIdle))) return false;
      if (responses.some(({ kind }) => kind === 'committed' || kind === 'read')) return true;
      if (cluster.scheduler.now >= end) return false;
    }
  }

  async #until(boundMs: number, holds: () => boolean): Promise<boolean> {
    const { cluster, runFor, findings } = this.#deps;
    const end = cluster.scheduler.now + boundMs;
    while (!holds()) {
      if (cluster.scheduler.now >= end || findings.first !== undefined) return false;
      await runFor(stepMs);
    }
    return true;
  }

  /** True if all joining nodes are members, all promotions are done, and the membership is not joint (M-4). */
  #isComplete(): boolean {
    const { cluster } = this.#deps;
    const { view } = cluster;
    const { votersOld } = view.membership;
    // A learner whose host is lost permanently never catches up.
    const candidates = view.candidates.filter((id) => this.#isHealthyMember(view.numberOf(id)));
    return (
      votersOld === undefined &&
      candidates.length === 0 &&
      !this.#hasUnusedSpare() &&
      cluster.healthyMembers.every(({ number }) => view.isMember(number))
    );
  }

  /** True if healing has yet to give a dead voter's vote to a spare of its region (M-13). */
  #hasUnusedSpare(): boolean {
    const { heals, view, hosts } = this.#deps.cluster;
    const { voters, learners, members } = view.membership;
    const dead = voters.filter((id) => hosts[view.numberOf(id) - 1]?.isAlive === false);
    return (
      heals &&
      learners.some((id) => {
        const { isReplica, region } = members.get(id) ?? {};
        const isSpare = isReplica !== true && this.#isHealthyMember(view.numberOf(id));
        return isSpare && dead.some((voter) => members.get(voter)?.region === region);
      })
    );
  }

  #isHealthyMember(number: number): boolean {
    return this.#deps.cluster.healthyMembers.some((host) => host.number === number);
  }

  #membership(): string {
    const { view } = this.#deps.cluster;
    const { voters, votersOld = [], learners } = view.membership;
    const names = (ids: readonly string[]): string =>
      ids.map((id) => `n${view.numberOf(id)}`).join(' ');
    return `voters ${names(voters)}, outgoing voters ${names(votersOld)}, learners ${names(learners)}`;
  }

  #areEqual(hosts: readonly Host[]): boolean {
    const { cluster, oracle } = this.#deps;
    const positions = hosts.map(({ number }) => {
      const process = cluster.processOn(number);
      if (process === undefined || process.openCount > 0) return -1;
      const { commitIndex, lastIndex, lastApplied } = process.status();
      return commitIndex === lastIndex ? lastApplied : -1;
    });
    return positions.every((position) => position === oracle.model.lastIndex);
  }

  /** Compares every key with the model (I-24). */
  #checkState(host: Host): void {
    const { cluster, findings, oracle } = this.#deps;
    const machine = cluster.processOn(host.number)?.stateMachine;
    findings.require(
      machine?.expiringCount === oracle.model.expiries.storedCount,
      'I-24',
      () => `${host.name} counts ${machine?.expiringCount} expiring entries, unlike the model`,
    );
    for (const key of [...oracle.model.keys, ...oracle.indexes.keys]) {
      if (!oracle.indexes.isReadable(key)) continue;
      const { database, key: own } = splitModelKey(key);
      const entry = machine?.get(
        oracle.catalog.ownerOf(database),
        new Uint8Array(Buffer.from(own, 'latin1')),
      );
      const value = entry === undefined ? undefined : modelValue(entry.value);
      const expected = oracle.indexes.latest(key);
      findings.require(
        value === expected.value,
        'I-24',
        () =>
          `${host.name} holds ${value ?? 'nothing'} under ${textOf(Buffer.from(key, 'latin1'))}, ` +
          `the log says ${expected.value ?? 'nothing'}`,
      );
    }
  }

  #positions(): string {
    const { cluster } = this.#deps;
    return cluster.hosts
      .map(({ name, number, isAlive }) => {
        const process = isAlive ? cluster.processOn(number) : undefined;
        if (process === undefined) return `${name} is down`;
        const { role, term, commitIndex, lastIndex, lastApplied } = process.status();
        return `${name} ${role} term ${term} applied ${lastApplied} commit ${commitIndex} last ${lastIndex} open ${process.openCount}`;
      })
      .join('; ');
  }
}

function isIndexing({ sweeps }: KvStateMachine): boolean {
  return sweeps.unfinishedIndexCount > 0;
}

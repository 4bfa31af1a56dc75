/** The one definition of a node's health. Computing it touches no file, so it works while the disk hangs. */
import { describeSnapshot, ownImpairment } from '../../api/index.ts';
import type { DiskHealth, NodeHealth, UnreadyCause } from '../../api/index.ts';
import type { NodeId } from '../../base/brand.ts';
import { repeat, type Loop } from '../../base/loop.ts';
import type { Logger } from '../../base/logger.ts';
import type { CoreStatus, Membership, RaftNode } from '../../raft/index.ts';
import { DiskWatch } from './disk-watch.ts';
import type { DiskWatchDeps } from './disk-watch.ts';
import { healthLimitsOf } from './limits.ts';
import type { HealthLimits } from './limits.ts';
import { isQuorumStalled, quorumHealthOf } from './quorum-health.ts';

const checkMs = 200;

/** The causes that lie within the node's own group. */
type OwnCause = Exclude<UnreadyCause, 'detached'>;

const reasons: Readonly<Record<OwnCause, string>> = {
  stopping: 'this node is about to stop',
  removed: 'this node was removed from the cluster',
  diverged: "this node's state has diverged from the cluster",
  'disk stalled': "this node's disk is stalled: its writes hang or fail",
  'disk full': "this node's disk is full, so it has fallen behind the leader",
  'no leader': 'this node has no known leader',
  'no quorum': 'this node leads, but too few voters can commit',
  'catching up': 'this node has not caught up with the leader',
};

const joiningGroup = {
  cause: 'catching up',
  reason: "this node's group has not joined its cluster yet",
} as const;

export type HealthDeps = DiskWatchDeps & {
  readonly node: Pick<
    RaftNode<unknown>,
    'status' | 'ageMs' | 'requestRead' | 'isDiverged' | 'fullDisks'
  >;
  readonly nodeId: NodeId;
  readonly isReplica: boolean;
  /** The node started with applied state. */
  readonly hasState: boolean;
  readonly lacksState: () => boolean;
  /** The node's group has yet to join its cluster, so it lacks the databases and tokens. */
  readonly isJoiningGroup?: () => boolean;
  /** Empty unless the node's group is detached, stale or replaced. */
  readonly isolationReason?: () => string;
  readonly snapshot?: () => NodeHealth['snapshot'];
  readonly isRemoved: () => boolean;
  readonly logger: Logger;
  /** `unready` or `servesEventual` may have changed. */
  readonly onChange: () => void;
};

function explain(cause: OwnCause, snapshot: NodeHealth['snapshot']): string {
  if (cause !== 'catching up' || snapshot === undefined) return reasons[cause];
  return `${reasons[cause]}: it ${describeSnapshot(snapshot)}`;
}

export class HealthMonitor {
  readonly #deps: HealthDeps;
  readonly #disk: DiskWatch;
  #loop: Loop | undefined;
  #reported: NodeHealth | undefined;
  #isStopping = false;
  /** A sample since the last check differed from `#reported`. Its caller may have passed it to a watcher. */
  #hasChanged = false;
  /** The state has every write that was acknowledged before this time. */
  #currentAsOf = -Infinity;
  #isBehind = true;
  #isReading = false;
  #sampledAt = -Infinity;
  #awakeSince = -Infinity;
  /** When the commit index last advanced, or had no reason to. */
  #commit = { index: 0, at: -Infinity };
  #leadsSince: number | undefined;

  constructor(deps: HealthDeps) {
    this.#deps = deps;
    this.#disk = new DiskWatch(deps);
  }

  /** Begins the periodic checks and probes. */
  start(): void {
    this.#loop = repeat(this.#deps, () => this.#check(), checkMs);
  }

  #check(): number {
    const core = this.#deps.node.status();
    const health = this.sample(core);
    this.#disk.probeIfIdle(core);
    // Heartbeats prove the state current only while the leader holds its lease.
    if ((health.lagMs ?? Infinity) > core.leaderTimeoutMs) this.#tryStrongRead();
    this.#report(health);
    return checkMs;
  }

  /** At the last check. */
  get wasReady(): boolean {
    return this.#reported !== undefined && this.#reported.unready === undefined;
  }

  /** Why the node was not ready at the last check, unless it only lacks a leader. Cheap enough for every read. */
  get readObstacle(): string | undefined {
    const unready = this.#reported?.unready;
    // A group reads its own state in order to join.
    const isOfGroup = unready === joiningGroup || unready?.cause === 'detached';
    return unready?.cause === 'no leader' || isOfGroup ? undefined : unready?.reason;
  }

  sample(core: CoreStatus = this.#deps.node.status()): NodeHealth {
    const limits = healthLimitsOf(core.leaderTimeoutMs, this.#deps.isReplica);
    const now = this.#deps.clock.monotonic();
    if (now - this.#sampledAt > limits.stallMs / 2) this.#awakeSince = now;
    this.#sampledAt = now;
    const disk = this.#disk.sample(core, limits, now - this.#awakeSince);
    const lagMs = this.#measureLag(core, limits, now);
    const isBlocked = this.#isCommitBlocked(core, limits, now);
    const final = this.#findFinalCause();
    const own = final ?? this.#findPassingCause(core, disk, isBlocked);
    const ofGroup = this.#findGroupCause();
    const snapshot = this.#deps.snapshot?.();
    const unready = own === undefined ? ofGroup : { cause: own, reason: explain(own, snapshot) };
    const cause = unready?.cause;
    // A node cannot start on a hung disk, so a restart must not take away reads that only this node may be serving.
    const isLeftBehind = this.#isBehind && core.role !== 'leader' && core.leader !== undefined;
    const isLive = !(isLeftBehind && disk.stalledMs > limits.hungMs);
    // Until it has caught up once, a node accepts tokens only if it has a state and finds no leader.
    const acceptsTokens = lagMs !== undefined || (this.#deps.hasState && core.leader === undefined);
    const servesEventual =
      (final ?? ofGroup) === undefined && isLive && acceptsTokens && !this.#deps.lacksState();
    this.#hasChanged ||=
      cause !== this.#reported?.unready?.cause || servesEventual !== this.#reported?.servesEventual;
    return {
      unready,
      servesEventual,
      isLive,
      lagMs,
      disk,
      snapshot,
      quorum:
        core.role === 'leader'
          ? quorumHealthOf(core, ownImpairment({ unready, disk }), limits)
          : undefined,
    };
  }

  /** Makes the node unready for good. Idempotent. */
  stop(): void {
    if (this.#isStopping) return;
    this.#isStopping = true;
    void this.#loop?.stop();
    this.#deps.onChange();
  }

  async close(): Promise<void> {
    this.stop();
    await this.#disk.close();
  }

  #findGroupCause(): NodeHealth['unready'] {
    const reason = this.#deps.isolationReason?.() ?? '';
    if (reason !== '') return { cause: 'detached', reason };
    return this.#deps.isJoiningGroup?.() === true ? joiningGroup : undefined;
  }

  #findFinalCause(): OwnCause | undefined {
    if (this.#deps.node.isDiverged) return 'diverged';
    if (this.#deps.isRemoved()) return 'removed';
    return this.#isStopping ? 'stopping' : undefined;
  }

  #findPassingCause(
    { leader, membership }: CoreStatus,
    disk: DiskHealth,
    isCommitBlocked: boolean,
  ): OwnCause | undefined {
    if (disk.state === 'stalled') return 'disk stalled';
    if (isCommitBlocked) return 'no quorum';
    const { lacksState, nodeId } = this.#deps;
    if (!this.#isBehind && !lacksState() && !awaitsPromotion(membership, nodeId)) return undefined;
    if (leader === undefined) return 'no leader';
    return this.#deps.space().isWaiting ? 'disk full' : 'catching up';
  }

  #measureLag({ leader }: CoreStatus, limits: HealthLimits, now: number): number | undefined {
    const { behindMs, caughtUpMs, leaderlessMs } = limits;
    this.#currentAsOf = Math.max(this.#currentAsOf, now - (this.#deps.node.ageMs() ?? Infinity));
    const lagMs = now - this.#currentAsOf;
    if (lagMs > (leader === undefined ? leaderlessMs : behindMs)) this.#isBehind = true;
    else if (lagMs <= caughtUpMs) this.#isBehind = false;
    return Number.isFinite(lagMs) ? Math.ceil(lagMs) : undefined;
  }

  /** Full disks do not count: clients must still reach the cluster, to read and to delete. */
  #isCommitBlocked(core: CoreStatus, limits: HealthLimits, now: number): boolean {
    const { node, space } = this.#deps;
    const { role, commitIndex: index, lastIndex } = core;
    const mustCommit = role === 'leader' && node.fullDisks.length === 0 && !space().isWaiting;
    if (!mustCommit || index === lastIndex || index !== this.#commit.index) {
      this.#commit = { index, at: now };
    }
    const waitedMs = now - Math.max(this.#commit.at, this.#awakeSince);
    this.#leadsSince = role === 'leader' ? (this.#leadsSince ?? now) : undefined;
    // A new leader has not heard from distant voters yet, and would take them for cut off.
    const knowsVoters = now - (this.#leadsSince ?? now) > limits.silentMs;
    const isStalled = knowsVoters && isQuorumStalled(core, limits);
    return mustCommit && (waitedMs > limits.stallMs || isStalled);
  }

  /** One at a time, so that a node that lags gets no more load. */
  #tryStrongRead(): void {
    if (this.#isReading) return;
    this.#isReading = true;
    const startedAt = this.#deps.clock.monotonic();
    this.#deps.node.requestRead((ticket) => {
      this.#isReading = false;
      if (ticket !== undefined) this.#currentAsOf = Math.max(this.#currentAsOf, startedAt);
    });
  }

  #report(health: NodeHealth): void {
    const { logger, onChange } = this.#deps;
    const before = this.#reported;
    this.#reported = health;
    if (this.#hasChanged) onChange();
    this.#hasChanged = false;
    const { unready, lagMs } = health;
    if (before !== undefined && unready?.cause === before.unready?.cause) return;
    if (unready === undefined) logger.info({}, 'this node is ready');
    // Every node starts unready.
    else if (lagMs !== undefined) logger.warn({ reason: unready.reason }, 'this node is not ready');
  }
}

/** An operator may stop another node once a new voter is ready, so it must vote by then. A replacement may wait indefinitely. */
function awaitsPromotion({ members, voters, votersOld = voters }: Membership, id: NodeId): boolean {
  const member = members.get(id);
  if (member === undefined || member.staysLearner || member.replaces !== undefined) return false;
  return !votersOld.includes(id);
}

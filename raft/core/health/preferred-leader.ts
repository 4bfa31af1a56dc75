/**
 * Decides when a leader moves to a preferred region. A voter is *fit* while it is healthy and applies entries within
 * about an election timeout of their commit. A fit voter in a better region gets the leadership once it has been fit
 * without a break for a waiting period.
 *
 * Each attempt doubles this node's period, also for its later terms. So a link that fails again and again soon stays
 * up for less than the period, and leadership stays where it is.
 */
import { asLogIndex } from '../../../base/brand.ts';
import type { LogIndex, MonotonicMs, NodeId } from '../../../base/brand.ts';
import { regionOf } from '../../../base/region.ts';
import type { Membership } from '../types.ts';

/** The waiting period, in election timeouts. The first outlasts the shutdown of a node that has just handed over. */
const waitTimeouts = { afterChange: 2, first: 10, max: 320 } as const;
/** Election timeouts without an attempt, after which the period starts over. */
const calmTimeouts = 2 * waitTimeouts.max;

const noRegions: readonly string[] = [];

type Voter = {
  /** The position of its region in the list; the length of the list if it is not in it. */
  readonly rank: number;
  appliedIndex: LogIndex;
  readonly fitSince: MonotonicMs | undefined;
};

type LeaderView = {
  readonly membership: Membership;
  readonly commitIndex: LogIndex;
  /** True if the voter replicates, and has no fault that would make it give up leadership again. */
  readonly isHealthy: (voter: NodeId) => boolean;
};

export class PreferredLeader {
  readonly #nodeId: NodeId;
  readonly #electionTimeoutMs: number;
  /** The other voters. Empty unless regions are preferred. */
  readonly #voters = new Map<NodeId, Voter>();
  #regions = noRegions;
  #ownRank = 0;
  /** Fit voters have applied `due`. It becomes `next` an election timeout after `at`. */
  #mark: { readonly due: LogIndex; readonly next: LogIndex; readonly at: number } | undefined;
  #waitTimeouts: number = waitTimeouts.first;
  #attemptAt: MonotonicMs | undefined;

  constructor(nodeId: NodeId, { electionTimeoutMs }: { readonly electionTimeoutMs: number }) {
    this.#nodeId = nodeId;
    this.#electionTimeoutMs = electionTimeoutMs;
  }

  /** This node has become the leader. */
  onElected(membership: Membership): void {
    this.#voters.clear();
    this.#mark = undefined;
    this.#waitTimeouts = Math.max(this.#waitTimeouts, waitTimeouts.first);
    this.#adoptRegions(membership, waitTimeouts.first);
  }

  onResponse(peer: NodeId, appliedIndex: LogIndex): void {
    const voter = this.#voters.get(peer);
    if (voter !== undefined) voter.appliedIndex = appliedIndex;
  }

  /** Takes the list of regions from `membership`. Returns false if it is empty. */
  follow(membership: Membership): boolean {
    // An operator who changes the list expects the leader to move promptly.
    this.#adoptRegions(membership, waitTimeouts.afterChange);
    return this.#regions.length > 0;
  }

  /** Called on each heartbeat, after `follow`. */
  evaluate({ membership, commitIndex, isHealthy }: LeaderView, now: MonotonicMs): void {
    const { voters, members } = membership;
    for (const id of this.#voters.keys()) {
      if (!voters.includes(id)) this.#voters.delete(id);
    }
    const due = this.#advanceMark(commitIndex, now);
    this.#ownRank = this.#rankOf(regionOf(members.get(this.#nodeId)));
    for (const id of voters) {
      if (id === this.#nodeId) continue;
      const { appliedIndex = asLogIndex(0), fitSince = now } = this.#voters.get(id) ?? {};
      const isFit = appliedIndex >= due && isHealthy(id);
      const rank = this.#rankOf(regionOf(members.get(id)));
      this.#voters.set(id, { rank, appliedIndex, fitSince: isFit ? fitSince : undefined });
    }
    const calmMs = now - (this.#attemptAt ?? now);
    if (calmMs > calmTimeouts * this.#electionTimeoutMs) this.#startOver(waitTimeouts.first);
  }

  /** The fit voters of the best preferred region that has any, other than this node. */
  get successors(): readonly NodeId[] {
    const fit = [...this.#voters].filter(([, { fitSince }]) => fitSince !== undefined);
    const best = Math.min(this.#regions.length - 1, ...fit.map(([, { rank }]) => rank));
    return fit.filter(([, { rank }]) => rank === best).map(([id]) => id);
  }

  /** Returns the voters to which leadership should move now. */
  findDue(now: MonotonicMs): readonly NodeId[] {
    const waitMs = this.#waitTimeouts * this.#electionTimeoutMs;
    return this.successors.filter((id) => {
      const { rank = Infinity, fitSince = now } = this.#voters.get(id) ?? {};
      return rank < this.#ownRank && now - fitSince >= waitMs;
    });
  }

  onTransferAttempt(now: MonotonicMs): void {
    this.#attemptAt = now;
    this.#waitTimeouts = Math.min(2 * this.#waitTimeouts, waitTimeouts.max);
  }

  #adoptRegions({ placement }: Membership, timeouts: number): void {
    const regions = placement?.leaderRegions ?? noRegions;
    if (regions !== this.#regions && regions.join() !== this.#regions.join()) {
      this.#voters.clear();
      this.#startOver(timeouts);
    }
    this.#regions = regions;
  }

  #startOver(timeouts: number): void {
    this.#waitTimeouts = timeouts;
    this.#attemptAt = undefined;
  }

  /** Returns the commit index of one to two election timeouts ago; at first, the current one. */
  #advanceMark(commitIndex: LogIndex, now: MonotonicMs): LogIndex {
    if (this.#mark === undefined || now - this.#mark.at >= this.#electionTimeoutMs) {
      this.#mark = { due: this.#mark?.next ?? commitIndex, next: commitIndex, at: now };
    }
    return this.#mark.due;
  }

  #rankOf(region: string): number {
    const position = this.#regions.indexOf(region);
    return position === -1 ? this.#regions.length : position;
  }
}

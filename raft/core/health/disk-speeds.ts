/**
 * The leader's comparison of the members' disks, for one term (Q-10, Q-12, G-9). A disk is slow only beside those of a
 * quorum, and only by what a round trip does not hide. So disks that are all slow change nothing.
 */
import type { MonotonicMs, NodeId } from '../../../base/brand.ts';
import { quorumValue } from '../quorum.ts';
import type { Peers } from '../replication/peers.ts';
import type { Shared } from '../shared.ts';
import type { DiskSpeed } from './own-disk.ts';
import { Recent } from './recent.ts';

/** The limits for a sync, from that of a quorum. A peer's is lower, so that leadership does not move back and forth. */
const leaderLimit = { factor: 4, plusMs: 5 };
const peerLimit = { factor: 3, plusMs: 4 };
/** A disk is proven slow after this many election timeouts, with writes in this many heartbeat intervals. */
const proof = { timeouts: 5, intervals: 8 };
/** Election timeouts for which a peer's longest write is remembered, because the median follows it late. */
const peakTimeouts = 2;

type Peer = {
  /** Undefined for a build that reports none. */
  speed: DiskSpeed | undefined;
  peak: { readonly ms: number; readonly until: number };
  readonly roundTrips: Recent;
  roundTripMsMin: number;
};

/** `ms` grows while the disk is over its limit, and shrinks twice as fast otherwise, so noise does not restart it. */
type Suspicion = { ms: number; intervals: number };

export class DiskSpeeds {
  readonly #shared: Shared;
  readonly #progress: Peers;
  readonly #peers = new Map<NodeId, Peer>();
  readonly #suspects = new Map<NodeId, Suspicion>();
  #lastIndex = 0;

  constructor(shared: Shared, progress: Peers) {
    this.#shared = shared;
    this.#progress = progress;
  }

  of(node: NodeId): DiskSpeed | undefined {
    return node === this.#shared.nodeId ? this.#shared.disk.speed : this.#peers.get(node)?.speed;
  }

  /** `sentAt` is the time of the round that the response echoes. */
  onResponse(
    from: NodeId,
    { speed, sentAt }: { speed: DiskSpeed | undefined; sentAt: MonotonicMs | undefined },
    now: MonotonicMs,
  ): void {
    const until = now + peakTimeouts * this.#shared.config.electionTimeoutMs;
    const peak = { ms: speed?.stalledMs ?? 0, until };
    const peer = this.#peers.get(from) ?? {
      speed,
      peak,
      roundTrips: new Recent(),
      roundTripMsMin: Infinity,
    };
    this.#peers.set(from, peer);
    peer.speed = speed;
    // A write of about the same length renews the peak, or it would be forgotten with the older one.
    if (2 * peak.ms >= peer.peak.ms || now >= peer.peak.until) peer.peak = peak;
    if (sentAt === undefined) return;
    peer.roundTrips.add(now - sentAt);
    peer.roundTripMsMin = Math.min(peer.roundTripMsMin, now - sentAt);
  }

  /** Called once per heartbeat interval. */
  evaluate(now: MonotonicMs): void {
    const { index } = this.#shared.persistence.log.last;
    for (const id of this.#peers.keys()) if (!this.#progress.all.has(id)) this.#peers.delete(id);
    const { heartbeatMs, electionTimeoutMs } = this.#shared.config;
    const slow = this.#findSlow(now);
    for (const id of slow) {
      const suspicion = this.#suspects.getOrInsert(id, { ms: 0, intervals: 0 });
      suspicion.ms = Math.min(suspicion.ms + heartbeatMs, proof.timeouts * electionTimeoutMs);
      if (index > this.#lastIndex) suspicion.intervals += 1;
    }
    for (const [id, suspicion] of this.#suspects) {
      if (!slow.includes(id)) suspicion.ms -= 2 * heartbeatMs;
      if (suspicion.ms <= 0) this.#suspects.delete(id);
    }
    this.#lastIndex = index;
  }

  /** Reason enough not to give the node a role. */
  seemsSlow(node: NodeId): boolean {
    const { electionTimeoutMs, stallStepDownMs } = this.#shared.config;
    if ((this.of(node)?.stalledMs ?? 0) >= stallStepDownMs) return true;
    return (this.#suspects.get(node)?.ms ?? 0) >= electionTimeoutMs;
  }

  /** Reason enough to take a role from the node. */
  isSlow(node: NodeId): boolean {
    const { ms = 0, intervals = 0 } = this.#suspects.get(node) ?? {};
    const { electionTimeoutMs } = this.#shared.config;
    return intervals >= proof.intervals && ms >= proof.timeouts * electionTimeoutMs;
  }

  /** True if a quorum without this leader completes its writes in a fraction of `ms`. */
  areOthersFaster(ms: number, now: MonotonicMs): boolean {
    const othersMs = this.#quorumMs(now, Infinity, ({ speed, peak }) =>
      Math.max(speed?.syncMs ?? 0, peak.ms),
    );
    return leaderLimit.factor * othersMs <= ms;
  }

  #findSlow(now: MonotonicMs): readonly NodeId[] {
    const { nodeId, disk } = this.#shared;
    const ownMs = disk.syncs.median;
    const withoutMeMs = this.#quorumMs(
      now,
      Infinity,
      (peer) => leaderLimit.factor * syncOf(peer) + peer.roundTrips.median + busyMsOf(peer),
    );
    const slow = ownMs > withoutMeMs + leaderLimit.plusMs ? [nodeId] : [];
    const limitMs = peerLimit.factor * this.#quorumMs(now, ownMs, syncOf) + peerLimit.plusMs;
    const quorumTripMs = this.#quorumMs(now, 0, ({ roundTrips }) => roundTrips.median);
    for (const [id, peer] of this.#peers) {
      const tripMs = peer.roundTrips.median;
      const hiddenMs = Math.max(tripMs / 4, quorumTripMs - tripMs) + busyMsOf(peer);
      if ((peer.speed?.syncMs ?? 0) > limitMs + hiddenMs) slow.push(id);
    }
    return slow;
  }

  /** Returns the least time within which a quorum of reachable voters stays; Infinity if there is no such quorum. */
  #quorumMs(now: MonotonicMs, ownMs: number, msOf: (peer: Peer) => number): number {
    const { nodeId, memberships } = this.#shared;
    const rate = quorumValue(memberships.latest.membership, (voter) => {
      if (voter === nodeId) return 1 / ownMs;
      const peer = this.#peers.get(voter);
      return peer !== undefined && this.#progress.isInContact(voter, now) ? 1 / msOf(peer) : 0;
    });
    return 1 / rate;
  }
}

function syncOf({ speed }: Peer): number {
  return speed?.syncMs ?? Infinity;
}

/** A busy event loop lengthens the time of a sync by an iteration, and a round trip by half of one on average. */
function busyMsOf({ roundTrips, roundTripMsMin }: Peer): number {
  return 2 * Math.max(0, roundTrips.median - roundTripMsMin);
}

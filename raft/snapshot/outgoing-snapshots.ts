/**
 * The snapshots that this node has open for other members, as the leader or not. A snapshot has no maximum age: it stays
 * while a peer reads it, and for a while after a break, so that the peer can resume (S-5). Only the disk alarm ends
 * a transfer that advances (S-34).
 */
import type { LogIndex, NodeId } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { defineError } from '../../base/errors.ts';
import { invariant } from '../../base/invariant.ts';
import type { Logger } from '../../base/logger.ts';
import type { SnapshotOutcome, SnapshotSource } from '../ports.ts';
import { withReader } from './shared-state.ts';

/** How long both sides keep a transfer that makes no progress. */
export const snapshotPauseMsMax = 30 * 60_000;
/** Fewer chunks are soon sent again, so their snapshot is kept only for `shortPauseMs`. */
const keptChunksMin = 16;
/** Also applies when the sender is short of space, or when the peer follows the log again. */
const shortPauseMs = 30_000;
/** Long enough for the next offer. */
const lingerMs = 3000;
const sweepMs = 1000;
/** The alarm shrinks the logs, which may free enough. */
const alarmMsMax = 30_000;
/** After an eviction, a new snapshot would keep the garbage that can now be collected. */
const reclaimMs = 120_000;

class SnapshotEvictedError extends defineError('SnapshotEvictedError', 'SNAPSHOT_SUPERSEDED') {}

type Deps = {
  readonly clock: Clock;
  readonly logger: Logger;
  /** True during this node's disk alarm. */
  readonly isDiskLow: () => boolean;
  readonly isReplica: (peer: NodeId) => boolean;
  /** An open snapshot keeps the space of replaced files. */
  readonly isShortOfSpace: () => boolean;
  /** True if the peer follows this leader's log, and so will hardly resume. */
  readonly isReplicating: (peer: NodeId) => boolean;
  /** True if every other member follows this leader's log, or if this follower's leader names no spool. */
  readonly isNobodyReceiving: () => boolean;
};

/** One peer's claim on a snapshot. Without users, the claim ends at `endsAt`. */
type Hold = { users: number; chunkCount: number; progressAt: number; endsAt: number };

type Open = {
  /** After a restart, the receiver is unknown. */
  readonly holds: Map<NodeId | 'unknown', Hold>;
  /** The peers that have installed the snapshot, or are past it. */
  readonly served: Set<NodeId>;
  readonly openedAt: number;
  /** When the snapshot was last open without the disk alarm. */
  hadSpaceAt?: number;
  isEvicted?: boolean;
};

/** One attempt to send. The caller calls `end` once, and does not close `source`. */
type SnapshotUse = {
  readonly source: SnapshotSource;
  /** Only after `failed` may the peer resume. Returns true if the attempt has added to a part that is worth resuming. */
  readonly end: (outcome: SnapshotOutcome['kind']) => boolean;
};

export class OutgoingSnapshots {
  readonly #deps: Deps;
  /** Oldest first. A peer's progress on one snapshot ends its claims on the others. */
  readonly #open = new Map<SnapshotSource, Open>();
  #timer: Timer | undefined;
  /** When the current disk alarm last ended a transfer. */
  #evictedAt = -Infinity;

  /** `kept` are the snapshots that the previous process left. */
  constructor(deps: Deps, kept: readonly SnapshotSource[] = []) {
    this.#deps = deps;
    for (const source of kept) this.#hold(source, 'unknown').endsAt += snapshotPauseMsMax;
    // A sweep asks the node, which is still being built.
    this.#scheduleSweep();
  }

  /** Returns the snapshots that include `minIndex` and may help `peer`: first those that it holds, and the newest first. */
  usableBy(peer: NodeId, minIndex: LogIndex): readonly SnapshotSource[] {
    const rank = ({ holds }: Open): number => holds.get(peer)?.chunkCount ?? -1;
    return [...this.#open]
      .filter(([{ meta, hasEnded }]) => meta.last.index >= minIndex && !hasEnded)
      .filter(([, { served }]) => !served.has(peer))
      .toReversed()
      .toSorted(([, a], [, b]) => rank(b) - rank(a))
      .map(([source]) => source);
  }

  isHeld(source: SnapshotSource, peer: NodeId): boolean {
    return this.#open.get(source)?.holds.has(peer) === true;
  }

  /** Takes ownership of a new source. */
  use(source: SnapshotSource, peer: NodeId): SnapshotUse {
    const hold = this.#hold(source, peer);
    const countBefore = hold.chunkCount;
    const open = this.#open.get(source);
    let hasVerified = false;
    let readCount = 0;
    hold.users += 1;
    const requireKept = (): void => {
      if (open?.isEvicted === true)
        throw new SnapshotEvictedError("the sender's disk is nearly full");
    };
    const read: SnapshotSource['read'] = async (number) => {
      requireKept();
      const chunk = await source.read(number).finally(requireKept);
      // The peer stages one snapshot at a time (S-10).
      if (hold.chunkCount === 0) this.#release(peer, source);
      readCount += 1;
      hold.chunkCount = Math.max(hold.chunkCount, number + 1);
      if (hold.chunkCount >= keptChunksMin) source.keep?.();
      return chunk;
    };
    const end: SnapshotUse['end'] = (outcome) => {
      invariant(hold.users > 0, 'an attempt to send a snapshot ended twice');
      const now = this.#deps.clock.monotonic();
      hold.users -= 1;
      // A peer that has lost chunks reads them again. So many reads exceed the window, and show that the peer stores them.
      const hasRead = hold.chunkCount > countBefore || readCount >= keptChunksMin;
      if (hasVerified || hasRead) hold.progressAt = now;
      if (outcome === 'installed') this.#onInstalled(source, peer);
      if (outcome === 'failed') {
        const pauseMs = hold.chunkCount >= keptChunksMin ? Infinity : shortPauseMs;
        hold.endsAt = Math.min(now + pauseMs, hold.progressAt + snapshotPauseMsMax);
      } else hold.endsAt = Math.max(now + lingerMs, outcome === 'deferred' ? hold.endsAt : now);
      this.#sweep();
      return hold.chunkCount > Math.max(countBefore, keptChunksMin) && !source.hasEnded;
    };
    this.#sweep();
    return { source: withReader(source, read, () => void (hasVerified = true)), end };
  }

  /** Ends the claims of non-members. */
  keepOnly(members: { has(peer: NodeId): boolean }): void {
    this.#dropHolds((peer) => peer !== 'unknown' && !members.has(peer));
  }

  /** Ends the claim of a peer that has read nothing. */
  withdraw(source: SnapshotSource, peer: NodeId): void {
    this.#dropHolds((id, hold, held) => id === peer && held === source && hold.chunkCount === 0);
  }

  /** Leaves the snapshots that can outlive this process to the state machine, unless nobody will resume them. */
  stop(): void {
    this.#timer?.cancel();
    const now = this.#deps.clock.monotonic();
    for (const [source, { holds, served, openedAt }] of this.#open) {
      // Otherwise each restart would begin the wait for an unknown receiver again.
      const isAwaited = [...holds.keys()].some((peer) =>
        peer === 'unknown' ? now < openedAt + shortPauseMs : !served.has(peer),
      );
      if (source.keep === undefined || !isAwaited) source.close();
    }
    this.#open.clear();
  }

  #hold(source: SnapshotSource, peer: NodeId | 'unknown'): Hold {
    const now = this.#deps.clock.monotonic();
    const open = this.#open.getOrInsertComputed(source, () => ({
      holds: new Map(),
      served: new Set(),
      openedAt: now,
    }));
    return open.holds.getOrInsert(peer, { users: 0, chunkCount: 0, progressAt: now, endsAt: now });
  }

  #onInstalled(source: SnapshotSource, peer: NodeId): void {
    const open = this.#open.get(source);
    open?.served.add(peer);
    open?.holds.delete('unknown');
    this.#release(peer, source);
  }

  #release(peer: NodeId, except: SnapshotSource): void {
    this.#dropHolds((id, { users }, source) => id === peer && source !== except && users === 0);
  }

  #sweep(): void {
    const { clock, isShortOfSpace, isReplicating, isNobodyReceiving } = this.#deps;
    const now = clock.monotonic();
    for (const { holds } of this.#open.values()) {
      for (const [peer, hold] of holds) {
        if (hold.endsAt <= now + shortPauseMs) continue;
        if (isShortOfSpace() || (peer === 'unknown' ? isNobodyReceiving() : isReplicating(peer)))
          hold.endsAt = now + shortPauseMs;
      }
    }
    this.#evictForSpace(now);
    this.#dropHolds(
      (_, hold, source) => source.hasEnded || (hold.users === 0 && now >= hold.endsAt),
    );
    this.#scheduleSweep();
  }

  #scheduleSweep(): void {
    this.#timer?.cancel();
    if (this.#open.size > 0) this.#timer = this.#deps.clock.after(sweepMs, () => this.#sweep());
  }

  #evictForSpace(now: number): void {
    const { isDiskLow, logger } = this.#deps;
    if (!isDiskLow()) {
      this.#evictedAt = -Infinity;
      for (const open of this.#open.values()) open.hadSpaceAt = now;
      return;
    }
    for (const [source, open] of this.#open) {
      if (!this.#isInTheWay(open, now)) continue;
      if ([...open.holds.values()].some(({ chunkCount }) => chunkCount > 0)) {
        this.#evictedAt = now;
        logger.warn({ snapshot: source.meta.id }, 'ended a snapshot transfer to free disk space');
      }
      open.isEvicted = true;
      open.holds.clear();
    }
  }

  #isInTheWay({ holds, openedAt, hadSpaceAt }: Open, now: number): boolean {
    if (openedAt >= this.#evictedAt && now < this.#evictedAt + reclaimMs) return true;
    if (now - (hadSpaceAt ?? openedAt) < alarmMsMax) return false;
    if (hadSpaceAt !== undefined) return true;
    // This snapshot did not cause the alarm, and a member with a larger disk may be the remedy.
    return [...holds.keys()].every((peer) => peer === 'unknown' || this.#deps.isReplica(peer));
  }

  #dropHolds(
    isOver: (peer: NodeId | 'unknown', hold: Hold, source: SnapshotSource) => boolean,
  ): void {
    for (const [source, { holds }] of this.#open) {
      for (const [peer, hold] of holds) if (isOver(peer, hold, source)) holds.delete(peer);
      if (holds.size > 0) continue;
      this.#open.delete(source);
      source.close();
    }
  }
}

/**
 * A change feed that resumes on another node after the last event delivered, without gaps or duplicates. Nodes retain
 * different amounts of history, so a resync is reported only after every endpoint was tried.
 */
import { kvMethods } from '../../../api/methods.ts';
import { compareBytes, owned } from '../../../base/byte-arrays.ts';
import * as wire from '../../../protos/gen/kv.ts';
import type { Value } from '../../../api/model/index.ts';
import { decodeEntry } from '../codec/kv-codec.ts';
import { notApplied } from '../errors.ts';
import { requireFresh, failureAt, resumableStream } from './resumable-stream.ts';
import type { ResumableCall, ResumableDeps, ServingNode } from './resumable-stream.ts';
import type { SeenCommits } from './seen-commits.ts';

const reasonByNumber: Readonly<Record<number, 'neverReached' | 'rangeDeleted' | 'replaced'>> = {
  [wire.ResyncReason.RESYNC_REASON_NEVER_REACHED]: 'neverReached',
  [wire.ResyncReason.RESYNC_REASON_RANGE_DELETED]: 'rangeDeleted',
  [wire.ResyncReason.RESYNC_REASON_REPLACED]: 'replaced',
};
const kindByNumber: Readonly<Record<number, Change['kind']>> = {
  [wire.ChangeKind.CHANGE_KIND_SET]: 'set',
  [wire.ChangeKind.CHANGE_KIND_EXPIRED]: 'expired',
};

/** Encoded keys: `prefix`, or `start` (inclusive) and `end` (exclusive), or `prefix` with one of them. */
export type KeyRange = {
  readonly prefix?: Uint8Array;
  readonly start?: Uint8Array;
  readonly end?: Uint8Array;
};

type Change = {
  readonly key: Uint8Array;
  readonly kind: 'set' | 'deleted' | 'expired';
  /** Present for `set`. */
  readonly value: Value | undefined;
  /** Unix time; absent if the entry does not expire. */
  readonly expireAtMs: number | undefined;
};

/** A commit's changes within the range, in key order, one per key. */
type Commit = {
  readonly versionstamp: Uint8Array;
  /** Unix time by the cluster's clock. Undefined if the commit was made below cluster version 7. */
  readonly timeMs?: number | undefined;
  readonly changes: readonly Change[];
  /** They apply before `changes`. Absent if there are none. */
  readonly deletedRanges?: readonly { readonly start: Uint8Array; readonly end: Uint8Array }[];
};

/** Where a node's history of the database begins. */
type Oldest = {
  /** The lowest `since` that the node can serve; undefined for any. */
  readonly versionstamp: Uint8Array | undefined;
  /** The node has every commit from this Unix time on. 0: nothing is missing since the database was created. */
  readonly timeMs: number;
};

/** `versionstamp` is the position to resume from; absent if nothing was ever written. */
export type ChangesEvent =
  | {
      readonly kind: 'commits';
      readonly commits: readonly Commit[];
      readonly versionstamp: Uint8Array | undefined;
    }
  /** All changes up to `versionstamp` have been delivered. The first event from each node has `oldest`. */
  | {
      readonly kind: 'progress';
      readonly versionstamp: Uint8Array | undefined;
      readonly oldest?: Oldest;
    }
  /**
   * Earlier changes may be missing or wrong; see `KvChangesEvent`. The feed continues after `versionstamp`, and a
   * strong read that starts now includes everything up to it. If that is the oldest retained position, there is `oldest`.
   */
  | {
      readonly kind: 'resync';
      readonly reason: 'windowPassed' | 'neverReached' | 'diverged' | 'rangeDeleted' | 'replaced';
      readonly versionstamp: Uint8Array | undefined;
      readonly oldest?: Oldest;
    };

/**
 * With `sinceMs` or `untilNow`, a feed reads the past until it has reached the time of the call. A resync then skips only
 * what no node retains. Any other resync skips to the present.
 */
export type ChangesSpan = {
  readonly since?: Uint8Array | undefined;
  /**
   * Instead of `since`: starts with the first commit at or after this Unix time, or now if there is none. Commits without
   * a time may be somewhat earlier. 0 reads all that is retained.
   */
  readonly sinceMs?: number | undefined;
  /** Ends the feed once it has delivered every commit that was acknowledged before the call. Needs a leader. */
  readonly untilNow?: boolean | undefined;
  /** Reports range deletions in commits, instead of as a resync. */
  readonly rangeDeletes?: boolean | undefined;
};

export type ChangesOptions = Pick<ResumableCall<unknown>, 'timeoutMs' | 'signal'> &
  ChangesSpan & { readonly range: KeyRange; readonly seen?: SeenCommits };

const beginning = new Uint8Array(10);

/** See `CoreClient.changes`. */
export async function* followChanges(
  options: ChangesOptions,
  deps: ResumableDeps,
): AsyncGenerator<ChangesEvent, void, undefined> {
  const { range, since, sinceMs, untilNow = false, rangeDeletes, timeoutMs, signal } = options;
  if (since !== undefined && sinceMs !== undefined)
    throw new TypeError('since and sinceMs exclude each other');
  // The field is an unsigned integer, and no commit is older than 1970.
  const startMs = sinceMs && Math.max(0, Math.ceil(sinceMs));
  let position = since;
  /** The newest position of the first node that served the feed. */
  let present: Uint8Array | undefined;
  let hasDiverged = false;
  let miss: Error | undefined;
  /** Of the nodes asked since the last event, the resync that skips the least. */
  let shortestGap: ChangesEvent | undefined;
  /** A resync ends its call, which counts as a failover although no further node has been asked. */
  let endedCount = 0;
  const isInPast = (): boolean =>
    (untilNow || sinceMs !== undefined) &&
    (present === undefined || compareBytes(position ?? beginning, present) < 0);

  /** Returns the event to yield, or throws to ask the next node. */
  const choose = (response: wire.ChangesResponse, node: ServingNode): ChangesEvent => {
    const { progress, resync } = response;
    const isPast = isInPast();
    const event = resync ? decodeResync(resync, isPast) : decodeEvent(response);
    // A node of release 0.6.0 would start now instead of at the time, or never end.
    const isTooOld =
      !resync &&
      !progress?.retained &&
      present === undefined &&
      (untilNow || (sinceMs !== undefined && position === undefined));
    // A range deletion or a replacement is the same on every node, but what a node retains after it is not.
    const isLocal =
      event.kind === 'resync' &&
      event.reason !== 'rangeDeleted' &&
      (isPast || event.reason !== 'replaced');
    if (!isLocal && !isTooOld) {
      if (progress) requireFresh(progress.stalenessMs, node);
      return event;
    }
    if (isLocal && isPast && (shortestGap === undefined || isBefore(event, shortestGap)))
      shortestGap = event;
    if (node.failoverCount - endedCount < node.endpointCount - 1) {
      miss = failureAt(node.channel, 'no longer has the requested changes');
      throw miss;
    }
    if (shortestGap !== undefined || !isTooOld) return shortestGap ?? event;
    const { endpoint } = node.channel;
    const message = `${endpoint} cannot read the changes of a span of time, because it runs release 0.6.0; finish the upgrade`;
    throw notApplied('UPGRADE_REQUIRED', message, endpoint);
  };

  const events = resumableStream<ChangesEvent>(
    {
      path: kvMethods.Changes.path,
      request: () => {
        const start = position === undefined ? { sinceMs: startMs } : { since: position };
        return wire.ChangesRequest.encode({ ...range, ...start, untilNow, rangeDeletes }).finish();
      },
      timeoutMs,
      signal,
      read: (message, node) => {
        const response = wire.ChangesResponse.decode(message);
        const event = choose(response, node);
        position = event.versionstamp ?? position;
        const retained = response.progress?.retained;
        if (retained) {
          present ??= owned(nonEmpty(retained.newestVersionstamp) ?? beginning);
          position ??= beginning;
        }
        shortestGap = undefined;
        endedCount = Number(event.kind === 'resync');
        options.seen?.add(event.versionstamp);
        // A node's first message is a progress event, so replacing it loses no commit.
        const needsResync = hasDiverged && event.kind === 'progress';
        hasDiverged = false;
        return needsResync
          ? { kind: 'resync', reason: 'diverged', versionstamp: event.versionstamp }
          : event;
      },
      isMiss: (error) => error === miss,
      onFailure: ({ code }) => {
        if (code === 'DIVERGED') hasDiverged = true;
      },
    },
    deps,
  );
  for await (const event of events) {
    yield event;
    if (untilNow && !isInPast()) return;
  }
}

function isBefore(event: ChangesEvent, other: ChangesEvent): boolean {
  return compareBytes(event.versionstamp ?? beginning, other.versionstamp ?? beginning) < 0;
}

function decodeResync(resync: wire.ChangesResync, isPast: boolean): ChangesEvent {
  const reason = reasonByNumber[resync.reason] ?? 'windowPassed';
  const { oldestMs: timeMs } = resync;
  const versionstamp = nonEmpty(resync.oldestVersionstamp);
  if (isPast && reason === 'rangeDeleted') return { kind: 'resync', reason, versionstamp };
  // After a versionstamp of another history, the oldest position could repeat commits.
  if (isPast && reason !== 'neverReached' && timeMs !== undefined)
    return { kind: 'resync', reason, versionstamp, oldest: { versionstamp, timeMs } };
  return { kind: 'resync', reason, versionstamp: nonEmpty(resync.readVersionstamp) };
}

function decodeEvent({ commits, progress }: wire.ChangesResponse): ChangesEvent {
  if (commits) {
    const versionstamp = nonEmpty(commits.readVersionstamp);
    return { kind: 'commits', commits: commits.commits.map(decodeCommit), versionstamp };
  }
  const versionstamp = nonEmpty(progress?.readVersionstamp);
  if (!progress?.retained) return { kind: 'progress', versionstamp };
  const { oldestVersionstamp, oldestMs: timeMs } = progress.retained;
  const oldest = { versionstamp: nonEmpty(oldestVersionstamp), timeMs };
  return { kind: 'progress', versionstamp, oldest };
}

function decodeCommit({ versionstamp, timeMs, changes, deletedRanges }: wire.Commit): Commit {
  const ranges = deletedRanges.map(({ start, end }) => ({
    start: Uint8Array.from(start),
    end: Uint8Array.from(end),
  }));
  return {
    versionstamp,
    timeMs,
    changes: changes.map(({ key, kind, value, expireAtMs }) => ({
      key,
      kind: kindByNumber[kind] ?? 'deleted',
      value: decodeEntry({ value }).value,
      expireAtMs: expireAtMs === 0 ? undefined : expireAtMs,
    })),
    ...(ranges.length > 0 && { deletedRanges: ranges }),
  };
}

function nonEmpty(versionstamp: Uint8Array | undefined): Uint8Array | undefined {
  return versionstamp?.length ? versionstamp : undefined;
}

/**
 * A change feed that resumes on another node after the last event delivered, without gaps or duplicates. Nodes retain
 * different amounts of history, so a resync is reported only after every endpoint was tried.
 */
import { kvMethods } from '../../../api/methods.ts';
import * as wire from '../../../protos/gen/kv.ts';
import type { Value } from '../../../api/model/index.ts';
import { decodeEntry } from '../codec/kv-codec.ts';
import { requireFresh, failureAt, resumableStream } from './resumable-stream.ts';
import type { ResumableCall, ResumableDeps } from './resumable-stream.ts';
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
  readonly changes: readonly Change[];
  /** They apply before `changes`. Absent if there are none. */
  readonly deletedRanges?: readonly { readonly start: Uint8Array; readonly end: Uint8Array }[];
};

/** `versionstamp` is the position to resume from; absent if nothing was ever written. */
export type ChangesEvent =
  | {
      readonly kind: 'commits';
      readonly commits: readonly Commit[];
      readonly versionstamp: Uint8Array | undefined;
    }
  /** All changes up to `versionstamp` have been delivered. */
  | { readonly kind: 'progress'; readonly versionstamp: Uint8Array | undefined }
  /**
   * Earlier changes may be missing or wrong; see `KvChangesEvent`. The feed continues after `versionstamp`, and a
   * strong read that starts now includes everything up to it.
   */
  | {
      readonly kind: 'resync';
      readonly reason: 'windowPassed' | 'neverReached' | 'diverged' | 'rangeDeleted' | 'replaced';
      readonly versionstamp: Uint8Array | undefined;
    };

export type ChangesOptions = Pick<ResumableCall<unknown>, 'timeoutMs' | 'signal'> & {
  readonly range: KeyRange;
  readonly since?: Uint8Array | undefined;
  /** Reports range deletions in commits, instead of as a resync. */
  readonly rangeDeletes?: boolean | undefined;
  readonly seen?: SeenCommits;
};

/** See `CoreClient.changes`. */
export function followChanges(
  { range, since, rangeDeletes, timeoutMs, signal, seen }: ChangesOptions,
  deps: ResumableDeps,
): AsyncGenerator<ChangesEvent, void, undefined> {
  let position = since;
  let hasDiverged = false;
  let miss: Error | undefined;
  return resumableStream<ChangesEvent>(
    {
      path: kvMethods.Changes.path,
      request: () =>
        wire.ChangesRequest.encode({ ...range, rangeDeletes, since: position }).finish(),
      timeoutMs,
      signal,
      read: (message, node) => {
        const { event, stalenessMs } = decodeChangesResponse(message);
        if (event.kind === 'progress') requireFresh(stalenessMs, node);
        // A range deletion or a replacement is the same on every node.
        const isLocal =
          event.kind === 'resync' && event.reason !== 'rangeDeleted' && event.reason !== 'replaced';
        if (isLocal && node.failoverCount < node.endpointCount - 1) {
          miss = failureAt(node.channel, 'no longer has the requested changes');
          throw miss;
        }
        position = event.versionstamp ?? position;
        seen?.add(event.versionstamp);
        // A node's first message is a progress event, so replacing it loses no commit.
        const needsResync = hasDiverged && event.kind === 'progress';
        hasDiverged = false;
        return needsResync ? { ...event, kind: 'resync', reason: 'diverged' } : event;
      },
      isMiss: (error) => error === miss,
      onFailure: ({ code }) => {
        if (code === 'DIVERGED') hasDiverged = true;
      },
    },
    deps,
  );
}

function decodeChangesResponse(bytes: Uint8Array): {
  readonly event: ChangesEvent;
  readonly stalenessMs?: number | undefined;
} {
  const { commits, progress, resync } = wire.ChangesResponse.decode(bytes);
  if (resync) {
    const reason = reasonByNumber[resync.reason] ?? 'windowPassed';
    return { event: { kind: 'resync', reason, versionstamp: nonEmpty(resync.readVersionstamp) } };
  }
  if (commits) {
    const versionstamp = nonEmpty(commits.readVersionstamp);
    const decoded = commits.commits.map(decodeCommit);
    return { event: { kind: 'commits', commits: decoded, versionstamp } };
  }
  return {
    event: { kind: 'progress', versionstamp: nonEmpty(progress?.readVersionstamp) },
    stalenessMs: progress?.stalenessMs,
  };
}

function decodeCommit({ versionstamp, changes, deletedRanges }: wire.Commit): Commit {
  const ranges = deletedRanges.map(({ start, end }) => ({
    start: Uint8Array.from(start),
    end: Uint8Array.from(end),
  }));
  return {
    versionstamp,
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

/** The messages of `KV.Changes`. */
import { owned } from '../../base/byte-arrays.ts';
import {
  logIndexOfVersionstamp,
  orderOfVersionstamp,
  versionstampAt,
  versionstampWithin,
} from '../../api/model/index.ts';
import type { LogIndex } from '../../base/brand.ts';
import * as wire from '../../protos/gen/kv.ts';
import { decodeRecord, recordExpiresAt, type CommittedChanges } from '../../storage/index.ts';
import type { ChangeStreamEvent, ResyncReason, RetainedChanges } from '../../service/index.ts';
import { InvalidRequestError, versionstampBytes } from '../../api/index.ts';
import { encodeReadAt, encodeValue } from './kv-codec.ts';
import { decodeRange } from './list-codec.ts';

const { ChangeKind, ChangesResponse, ResyncReason: reasons } = wire;

export type ChangesCall = {
  /** Inclusive. */
  readonly start: Uint8Array;
  /** Exclusive. */
  readonly end: Uint8Array;
  /** Undefined: start at `sinceMs`, or now. */
  readonly since: Since | undefined;
  readonly sinceMs: number | undefined;
  readonly untilNow: boolean;
  readonly rangeDeletes: boolean;
};

/** The client has every commit up to log entry `index`, and the first `order` commits of the next entry. */
export type Since = {
  readonly index: LogIndex;
  readonly order: number;
  readonly versionstamp: Uint8Array;
};

const numberByReason = {
  windowPassed: reasons.RESYNC_REASON_WINDOW_PASSED,
  neverReached: reasons.RESYNC_REASON_NEVER_REACHED,
  rangeDeleted: reasons.RESYNC_REASON_RANGE_DELETED,
  replaced: reasons.RESYNC_REASON_REPLACED,
} as const satisfies Record<ResyncReason, number>;

/** The last message that began with a commit. Readers that share their commits share it too. */
const encodedFrom = new WeakMap<
  CommittedChanges,
  { readonly count: number; readonly upTo: LogIndex; readonly message: Uint8Array }
>();

/** Throws `InvalidRequestError`. */
export function decodeChangesRequest(request: wire.ChangesRequest): ChangesCall {
  const { start, end } = decodeRange(request, { reverse: false, cursor: '' });
  const { sinceMs, untilNow, rangeDeletes } = request;
  const since = decodeSince(request.since);
  if (since !== undefined && sinceMs !== undefined)
    throw new InvalidRequestError('since and since_ms exclude each other');
  return { start: owned(start), end: owned(end), since, sinceMs, untilNow, rangeDeletes };
}

function decodeSince(since: Uint8Array): Since | undefined {
  if (since.length === 0) return undefined;
  if (since.length !== versionstampBytes) {
    throw new InvalidRequestError(
      `since: a versionstamp has ${versionstampBytes} bytes, not ${since.length}`,
    );
  }
  const index = logIndexOfVersionstamp(since);
  if (index === undefined) throw new InvalidRequestError('since: the versionstamp is out of range');
  return { index, order: orderOfVersionstamp(since), versionstamp: Uint8Array.from(since) };
}

/** `stalenessMs` is this node's staleness, if known. */
export function encodeChanges(
  event: ChangeStreamEvent,
  stalenessMs: number | undefined,
  since?: Since,
): Uint8Array {
  if (event.kind === 'resync') {
    const { reason, oldest, oldestMs, newest } = event;
    return ChangesResponse.encode({
      resync: {
        reason: numberByReason[reason],
        oldestMs,
        ...(oldest > 0 && { oldestVersionstamp: versionstampAt(oldest) }),
        ...(newest > 0 && { readVersionstamp: versionstampAt(newest) }),
      },
    }).finish();
  }
  const { upTo } = event;
  const commits = event.commits.filter((commit) => !isAlreadySeen(commit, since));
  const [first] = commits;
  if (first === undefined) return encodeProgress(upTo, stalenessMs, since, event.retained);
  const known = encodedFrom.get(first);
  if (known?.count === commits.length && known.upTo === upTo) return known.message;
  const readAt = encodeReadAt({ appliedIndex: upTo, stalenessMs: undefined });
  const response = { commits: { commits: commits.map(encodeCommit), ...readAt } };
  const message = owned(ChangesResponse.encode(response).finish());
  encodedFrom.set(first, { count: commits.length, upTo, message });
  return message;
}

/** Encodes the report that every change up to `upTo` has been sent. */
export function encodeProgress(
  upTo: LogIndex,
  stalenessMs: number | undefined,
  since?: Since,
  retained?: RetainedChanges,
): Uint8Array {
  const readAt = encodeReadAt({ appliedIndex: upTo, stalenessMs });
  // Clients resume from this versionstamp, so it must not be below their `since`.
  const isWithin = since !== undefined && since.order > 0 && upTo === since.index;
  const progress = isWithin ? { ...readAt, readVersionstamp: since.versionstamp } : readAt;
  return ChangesResponse.encode({
    progress: retained ? { retained: encodeRetained(retained), ...progress } : progress,
  }).finish();
}

function encodeRetained({ oldest, oldestMs, newest }: RetainedChanges): wire.IRetainedChanges {
  return {
    oldestMs,
    ...(oldest > 0 && { oldestVersionstamp: versionstampAt(oldest) }),
    ...(newest > 0 && { newestVersionstamp: versionstampAt(newest) }),
  };
}

/** The change log is read by whole entries, so the first entry may hold commits that the client already has. */
function isAlreadySeen({ index, order }: CommittedChanges, since: Since | undefined): boolean {
  if (since === undefined || order === undefined) return false;
  return index === since.index + 1 && order <= since.order;
}

function encodeCommit(commit: CommittedChanges): wire.ICommit {
  const { index, order, timeMs, changes, deletedRanges = [] } = commit;
  return {
    versionstamp: order === undefined ? versionstampAt(index) : versionstampWithin(index, order),
    timeMs,
    deletedRanges: deletedRanges.map(({ start, end }) => ({
      start: Buffer.from(start, 'latin1'),
      end: Buffer.from(end, 'latin1'),
    })),
    changes: changes.map(({ key: text, record, isExpired }) => {
      const key = Buffer.from(text, 'latin1');
      if (record === undefined) {
        const kind = isExpired ? ChangeKind.CHANGE_KIND_EXPIRED : ChangeKind.CHANGE_KIND_DELETED;
        return { key, kind };
      }
      return {
        key,
        kind: ChangeKind.CHANGE_KIND_SET,
        value: encodeValue(decodeRecord(record).value),
        expireAtMs: recordExpiresAt(record) ?? 0,
      };
    }),
  };
}

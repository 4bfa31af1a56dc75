/** Decodes the keys and values of a change feed. */
import { compareBytes } from '../base/byte-arrays.ts';
import type { Calls } from './internal/calls.ts';
import { toEntry } from './internal/entries.ts';
import { UnreadableChangeError } from './errors.ts';
import { formatVersionstamp, selectorOfRange } from '../api/model/index.ts';
import { decodeStoredKey, encodeParts, partsOf } from './internal/keys.ts';
import type { KvChange, KvChangesEvent, KvDeletedRange } from './types.ts';
import type { ValueCodec } from './internal/values.ts';
import type { ChangesEvent } from './core/streams/changes.ts';

export async function* readChanges<T>(
  calls: Calls,
  ...feed: Parameters<Calls['client']['changes']>
): AsyncGenerator<KvChangesEvent<T>, void, undefined> {
  for await (const event of calls.client.changes(...feed)) yield* toEvents<T>(calls.codec, event);
}

function* toEvents<T>(codec: ValueCodec, event: ChangesEvent): Generator<KvChangesEvent<T>> {
  if (event.kind === 'commits') {
    for (const commit of event.commits) yield toCommitEvent<T>(codec, commit);
    return;
  }
  const versionstamp = formatVersionstamp(event.versionstamp ?? new Uint8Array(10));
  if (event.kind === 'progress') {
    yield { kind: 'progress', versionstamp };
    return;
  }
  const { reason, oldest } = event;
  yield {
    kind: 'resync',
    reason,
    versionstamp,
    ...(oldest && { retainedSince: new Date(oldest.timeMs) }),
  };
}

type WireCommit = Extract<ChangesEvent, { kind: 'commits' }>['commits'][number];
type WireChange = WireCommit['changes'][number];

function toCommitEvent<T>(codec: ValueCodec, commit: WireCommit): KvChangesEvent<T> {
  const versionstamp = formatVersionstamp(commit.versionstamp);
  const changes = toChanges<T>(codec, commit.changes, versionstamp);
  const time = commit.timeMs === undefined ? undefined : new Date(commit.timeMs);
  if (commit.deletedRanges === undefined) return { kind: 'commit', versionstamp, time, changes };
  const deletedRanges = commit.deletedRanges.map(toDeletedRange);
  // Other gRPC clients can delete between bounds that are no keys, which a selector cannot express.
  return deletedRanges.every((range) => range !== undefined)
    ? { kind: 'commit', versionstamp, time, changes, deletedRanges }
    : { kind: 'resync', reason: 'rangeDeleted', versionstamp };
}

function toDeletedRange(range: {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
}): KvDeletedRange | undefined {
  const encoded = selectorOfRange(range);
  if (encoded === undefined) return undefined;
  const { prefix, start, end } = encoded;
  const bounds = {
    ...(start && { start: decodeStoredKey(start) }),
    ...(end && { end: decodeStoredKey(end) }),
  };
  return {
    selector: prefix
      ? { prefix: decodeStoredKey(prefix), ...bounds }
      : { start: [], end: [], ...bounds },
    includes: (key) => {
      const bytes = encodeParts(partsOf(key));
      return compareBytes(range.start, bytes) <= 0 && compareBytes(bytes, range.end) < 0;
    },
  };
}

/** Throws `UnreadableChangeError` for a value that this runtime cannot read. */
function toChanges<T>(
  codec: ValueCodec,
  changes: readonly WireChange[],
  versionstamp: string,
): readonly KvChange<T>[] {
  try {
    return changes.map((change) => toChange<T>(codec, change));
  } catch (error) {
    throw new UnreadableChangeError(versionstamp, error);
  }
}

function toChange<T>(codec: ValueCodec, { key, kind, value }: WireChange): KvChange<T> {
  if (kind !== 'set') return { kind, key: decodeStoredKey(key) };
  const entry = toEntry<T>(codec, { key, value, versionstamp: undefined });
  return { kind, key: entry.key, value: entry.value };
}

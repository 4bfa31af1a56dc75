/** The messages of `KV.List`. */
import { invariant } from '../../base/invariant.ts';
import { type IEntry, type ListRequest, ListResponse } from '../../protos/gen/kv.ts';
import {
  countOfListed,
  decodeRecord,
  recordExpiresAt,
  recordVersionstamp,
} from '../../storage/index.ts';
import type { EncodedList, ListedEntry } from '../../storage/index.ts';
import { encodeCursor, resolveSelector, type SelectorOutcome } from '../../api/model/index.ts';
import { InvalidRequestError, limits } from '../../api/index.ts';
import { encodeReadAt, encodeValue } from './kv-codec.ts';
import { requireKeySize } from './mutation-codec.ts';
import type { EntryDetails, ReadAt } from './kv-codec.ts';
import { encodeListMessage, listEncodingOf } from './entries-message.ts';
import { decodeViewOptions } from './read-options.ts';
import type { ReadConsistency, ViewRead } from '../../service/index.ts';

export type ListCall = EntryDetails & {
  /** Inclusive. */
  readonly start: Uint8Array;
  /** Exclusive. */
  readonly end: Uint8Array;
  readonly reverse: boolean;
  /** The bytes that all keys start with; cursors omit them. */
  readonly commonPrefix: Uint8Array;
  /** In entries; Infinity if unlimited. */
  readonly limit: number;
  readonly keysOnly: boolean;
  /** Implies `keysOnly`. */
  readonly countOnly: boolean;
  readonly readOptions: ReadConsistency | ViewRead;
};

/** Throws `InvalidRequestError`. */
export function decodeListRequest(request: ListRequest): ListCall {
  const { cursor, reverse, limit, keysOnly, countOnly, withExpiry, withPrimaryKey } = request;
  const readOptions = decodeViewOptions(request);
  const range = decodeRange(request, { reverse, cursor });
  return {
    start: range.start,
    end: range.end,
    reverse,
    commonPrefix: range.commonPrefix,
    limit: limit === 0 ? Number.POSITIVE_INFINITY : limit,
    keysOnly: keysOnly || countOnly,
    countOnly,
    withExpiry,
    withPrimaryKey,
    readOptions,
  };
}

/** Resolves a selector to a key range. Throws `InvalidRequestError`. */
export function decodeRange(
  { prefix, start, end }: Pick<ListRequest, 'prefix' | 'start' | 'end'>,
  from: { readonly reverse: boolean; readonly cursor: string },
): Extract<SelectorOutcome, { kind: 'range' }> {
  if (prefix !== undefined) requireKeySize(prefix, limits.keyBytesMax);
  if (start !== undefined) requireKeySize(start, limits.boundaryBytesMax);
  if (end !== undefined) requireKeySize(end, limits.boundaryBytesMax);
  const range = resolveSelector({
    reverse: from.reverse,
    cursor: from.cursor,
    ...(prefix !== undefined && { prefix }),
    ...(start !== undefined && { start }),
    ...(end !== undefined && { end }),
  });
  if (range.kind === 'invalid') throw new InvalidRequestError(range.message);
  return range;
}

/** Leaves the cursor empty when the range is exhausted. An `EncodedList` has no primary keys. */
export function encodeListResponse(
  entries: readonly ListedEntry[] | EncodedList,
  {
    call,
    readAt,
    exhausted,
  }: { readonly call: ListCall; readonly readAt: ReadAt; readonly exhausted: boolean },
): Uint8Array {
  const { commonPrefix } = call;
  const lastKey = 'slices' in entries ? entries.lastKey : entries.at(-1)?.key;
  const cursor =
    exhausted || lastKey === undefined
      ? ''
      : encodeCursor(Buffer.from(lastKey, 'latin1'), commonPrefix);
  if (!call.withPrimaryKey && !call.countOnly) {
    return encodeListMessage(entries, {
      encoding: listEncodingOf(call),
      cursor,
      ...encodeReadAt(readAt),
    });
  }
  invariant(
    !('slices' in entries),
    'a count or a list with primary keys is not served from the cache',
  );
  return ListResponse.encode({
    ...(call.countOnly
      ? { count: countOfListed(entries) }
      : { entries: entries.map((entry) => encodeListed(entry, call)) }),
    ...(cursor !== '' && { cursor }),
    ...encodeReadAt(readAt),
  }).finish();
}

/** With `keysOnly`, a large record may end after its header. */
export function encodeListed(
  { key, record, primaryKey }: ListedEntry,
  call: EntryDetails & { readonly keysOnly?: boolean },
): IEntry {
  const entry: IEntry = {
    key: Buffer.from(key, 'latin1'),
    versionstamp: Buffer.from(recordVersionstamp(record), 'hex'),
  };
  if (call.keysOnly !== true) entry.value = encodeValue(decodeRecord(record).value);
  if (call.withExpiry) entry.expireAtMs = recordExpiresAt(record) ?? 0;
  if (call.withPrimaryKey && primaryKey !== undefined)
    entry.primaryKey = Buffer.from(primaryKey, 'latin1');
  return entry;
}

/** Appends the warning to a message of a list, or of a live list, which has the same field number. */
export function warnOfSkippedIndex(message: Uint8Array, index: string | undefined): Uint8Array {
  if (index === undefined) return message;
  const warning = `This range reaches beyond index "${index}", so it has only stored entries. To read the index, give its name as the prefix too.`;
  return Buffer.concat([message, ListResponse.encode({ warning }).finish()]);
}

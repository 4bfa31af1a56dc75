/**
 * Chooses between the two layouts of a blob. A byte array that fits one commit is sent as entries (blob-entries.ts),
 * which every release reads and which needs no upload. Anything else is streamed (blob-streams.ts).
 */
import { compareBytes } from '../base/byte-arrays.ts';
import { isBlob, isBytes, toObject } from '../base/realms.ts';
import { planSet } from './atomic-operation.ts';
import {
  blobKeys,
  chunkKeys,
  fitsEntries,
  isStreamed,
  joinBlob,
  lacksChunks,
  planSetBlob,
} from './blob-entries.ts';
import { downloadBlob, uploadBlob } from './blob-streams.ts';
import type { Calls } from './internal/calls.ts';
import { encodeOnlyMutation, type PlannedMutation } from './internal/commit.ts';
import { toEntriesMaybe } from './internal/entries.ts';
import { encodeReadKey } from './internal/keys.ts';
import { iterableStream } from './internal/iterable-stream.ts';
import { ifPresent } from './internal/markers.ts';
import { heldTicket, type Placed } from './order/held-keys.ts';
import type {
  KvBlobSource,
  KvBlobStreamEntry,
  KvBytes,
  KvCallOptions,
  KvEntryMaybe,
  KvKey,
  KvReadOptions,
  KvSetOptions,
} from './types.ts';

/** An index key may pass to another entry between two reads. */
const indexReadsMax = 10;

/** An error of a Node.js stream that nothing reads yet would end the process. The first read still gets the error. */
export function keepErrors(source: unknown): void {
  const stream: { on?: (event: string, listener: () => void) => void } = toObject(source);
  if (typeof stream.on === 'function') stream.on('error', () => undefined);
}

/** Implements `Kv.setBlob`. */
export async function setBlob<Result>(
  calls: Calls,
  params: {
    readonly key: KvKey;
    readonly source: KvBlobSource;
    readonly options: KvSetOptions & KvCallOptions & Placed;
  },
  commit: (mutations: readonly PlannedMutation[], placed?: KvCallOptions) => Promise<Result>,
): Promise<Result> {
  const { source, options } = params;
  if (fitsEntries(source))
    return await commit(planSetBlob(calls.codec, params.key, source, options));
  // Fails now, not after the upload, if the key or the expiry is invalid. Reads and deletes use all these keys.
  for (const each of blobKeys(params.key))
    encodeOnlyMutation(planSet(calls.codec, each, null, options));
  const key = [...params.key];
  const { expireIn } = options;
  const { timeoutMs, signal } = options;
  const held = options[heldTicket];
  // The chunks need no order, so only the commit waits for the earlier calls on the key.
  const ticket =
    held ??
    calls.placeWrites(
      [encodeReadKey(key)],
      isBytes(source) || isBlob(source) ? 'upload' : 'stream',
    );
  const placed: KvCallOptions & Placed = { timeoutMs, signal, [heldTicket]: ticket };
  // A change of expiry fails for an absent key.
  const condition =
    ifPresent in options ? [{ type: 'setExpiry', key, expiry: undefined } as const] : [];
  const upload = (): Promise<Result> =>
    uploadBlob(calls, { source, options, ticket }, ({ blob, bytes }) =>
      commit([...condition, { type: 'setBlob', key, blob, bytes, expireIn }], placed),
    );
  return await (held ? upload() : calls.endingTicket(ticket, upload));
}

/** Implements `Kv.getBlob`. */
export async function getBlob(
  calls: Calls,
  key: KvKey,
  options: KvReadOptions,
): Promise<KvEntryMaybe<KvBytes>> {
  const whole = await readEntries(calls, key, options);
  if (whole !== undefined) return whole;
  const streamed = await downloadBlob(calls, key, options);
  if (streamed.versionstamp === null) return streamed;
  const { size, ...entry } = streamed;
  const value = new Uint8Array(size);
  let at = 0;
  for await (const data of entry.value) {
    value.set(data, at);
    at += data.length;
  }
  return { ...entry, value };
}

/** Implements `Kv.getBlobStream`. */
export async function getBlobStream(
  calls: Calls,
  key: KvKey,
  options: KvReadOptions,
): Promise<KvBlobStreamEntry> {
  const whole = await readEntries(calls, key, options);
  if (whole === undefined) return await downloadBlob(calls, key, options);
  if (whole.versionstamp === null) return whole;
  const value = iterableStream<KvBytes>({
    start: (controller) => {
      if (whole.value.length > 0) controller.enqueue(whole.value);
      controller.close();
    },
  });
  return { ...whole, value, size: whole.value.length };
}

/** Returns undefined if the blob must be streamed. */
async function readEntries(
  calls: Calls,
  key: KvKey,
  options: KvReadOptions,
): Promise<KvEntryMaybe<KvBytes> | undefined> {
  let entries = await read(calls, blobKeys(key), options);
  if (lacksChunks(entries)) entries = await readThroughIndex(calls, key, options);
  return isStreamed(entries[0]?.value) ? undefined : joinBlob(key, entries);
}

/** Reads an index key, and the chunks under its primary key, from one snapshot. */
async function readThroughIndex(
  calls: Calls,
  key: KvKey,
  options: KvReadOptions,
): Promise<readonly KvEntryMaybe<unknown>[]> {
  let owner = key;
  for (let reads = 0; reads < indexReadsMax; reads += 1) {
    const entries = await read(calls, [key, ...chunkKeys(owner)], {
      ...options,
      withPrimaryKey: true,
    });
    const [head] = entries;
    if (head === undefined || head.versionstamp === null) return entries;
    const { primaryKey = key } = head;
    if (options.withPrimaryKey !== true) delete head.primaryKey;
    if (compareBytes(encodeReadKey(primaryKey), encodeReadKey(owner)) === 0) return entries;
    owner = primaryKey;
  }
  throw new TypeError('this index key keeps passing to other blobs; read one by its primary key');
}

async function read(
  calls: Calls,
  keys: readonly KvKey[],
  options: KvReadOptions,
): Promise<readonly KvEntryMaybe<unknown>[]> {
  const found = await calls.reads.get(keys.map(encodeReadKey), options);
  return toEntriesMaybe<unknown[]>(calls.codec, found, keys);
}

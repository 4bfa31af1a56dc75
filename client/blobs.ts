/**
 * Chooses between the two layouts of a blob. A byte array that fits one commit is stored in entries (blob-entries.ts),
 * which every release reads and which needs no upload. Anything else is streamed (blob-streams.ts).
 */
import { planSet } from './atomic-operation.ts';
import { blobKeys, fitsEntries, isStreamed, joinBlob, planSetBlob } from './blob-entries.ts';
import { downloadBlob, uploadBlob } from './blob-streams.ts';
import type { Calls } from './internal/calls.ts';
import { encodeOnlyMutation, type PlannedMutation } from './internal/commit.ts';
import { toEntriesMaybe } from './internal/entries.ts';
import { encodeReadKey } from './internal/keys.ts';
import type {
  KvBlobSource,
  KvBlobStreamEntry,
  KvCallOptions,
  KvEntryMaybe,
  KvKey,
  KvReadOptions,
  KvSetOptions,
} from './types.ts';

/** Implements `Kv.setBlob`. */
export async function setBlob<Result>(
  calls: Calls,
  params: {
    readonly key: KvKey;
    readonly source: KvBlobSource;
    readonly options: KvSetOptions & KvCallOptions;
  },
  commit: (mutations: readonly PlannedMutation[]) => Promise<Result>,
): Promise<Result> {
  const { source, options } = params;
  if (fitsEntries(source))
    return await commit(planSetBlob(calls.codec, params.key, source, options));
  // Fails now, not after the upload, if the key or the expiry is invalid. Reads and deletes use all these keys.
  for (const each of blobKeys(params.key))
    encodeOnlyMutation(planSet(calls.codec, each, null, options));
  const key = [...params.key];
  const { expireIn } = options;
  return await uploadBlob(calls, params, ({ blob, bytes }) =>
    commit([{ type: 'setBlob', key, blob, bytes, expireIn }]),
  );
}

/** Implements `Kv.getBlob`. */
export async function getBlob(
  calls: Calls,
  key: KvKey,
  options: KvReadOptions,
): Promise<KvEntryMaybe<Uint8Array>> {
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
  const value = new ReadableStream<Uint8Array>({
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
): Promise<KvEntryMaybe<Uint8Array> | undefined> {
  const keys = blobKeys(key);
  const found = await calls.get(keys.map(encodeReadKey), options);
  const entries = toEntriesMaybe<unknown[]>(calls.codec, found, keys);
  return isStreamed(entries[0]?.value) ? undefined : joinBlob(key, entries);
}

/** Blobs of any size: uploaded in chunks that lie outside the user's keys, then committed in one mutation. */
import { compareBytes } from '../base/byte-arrays.ts';
import type { Timer } from '../base/clock.ts';
import { isBlob, isBytes } from '../base/realms.ts';
import { blobBytesMax } from '../api/limits.ts';
import { formatVersionstamp } from '../api/model/index.ts';
import { planSet } from './atomic-operation.ts';
import {
  blobKeys,
  chunkKeys,
  isStreamed,
  joinBlob,
  readBlobEntries,
  streamBlob,
} from './blob-entries.ts';
import type { BlobEntries } from './blob-entries.ts';
import type { Calls } from './internal/calls.ts';
import { encodeOnlyMutation, type PlannedMutation } from './internal/commit.ts';
import { iterableStream } from './internal/iterable-stream.ts';
import { decodeStoredKey, badArgument, encodeReadKey } from './internal/keys.ts';
import { ifPresent } from './internal/markers.ts';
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
import { KvorumCallError, notApplied } from './core/errors.ts';
import type { BlobPieces } from './core/blob-upload.ts';
import type { Ticket } from './order/ticket.ts';
import type { BlobPart } from './core/blob-client.ts';

type Uploaded = { readonly blob: number; readonly bytes: number };

type Upload = {
  readonly key: KvKey;
  readonly source: KvBlobSource;
  readonly options: KvSetOptions & KvCallOptions;
  /** Absent if later calls on the key need not wait for the upload. */
  readonly ticket?: Ticket;
};

/** A silent source gives way after this share of the timeout, just before the calls that wait for the upload would fail. */
const silentShare = 0.8;
const silenceCheckMs = 50;
/** An index key may pass to another entry between two reads. */
const indexReadsMax = 10;

/** Uploads `source` and passes the mutations that store it to `commit`. Throws `TypeError` for a source that is invalid or too large. */
export async function uploadBlob<Result>(
  calls: Calls,
  { key, source, options, ticket }: Upload,
  commit: (mutations: readonly PlannedMutation[]) => Promise<Result>,
): Promise<Result> {
  // Fails now, not after the upload, if the key or the expiry is invalid. Reads and deletes use all these keys.
  for (const each of blobKeys(key)) encodeOnlyMutation(planSet(calls.codec, each, null, options));
  const { expireIn } = options;
  // A change of expiry fails for an absent key.
  const condition =
    ifPresent in options ? [{ type: 'setExpiry', key, expiry: undefined } as const] : [];
  const { timeoutMs } = calls.reads.optionsOf(options);
  calls.checkOpen();
  options.signal?.throwIfAborted();
  const { pieces, cancel } = openSource(source);
  const end = calls.link(options.signal);
  const progress = { isCommitting: false };
  const commitUploaded = async ({ blob, bytes }: Uploaded): Promise<Result> => {
    progress.isCommitting = true;
    return await commit([...condition, { type: 'setBlob', key, blob, bytes, expireIn }]);
  };
  try {
    const { signal } = end;
    const uploading = calls.client.blobs.upload(
      ticket ? watchSource(calls, pieces, ticket, end, timeoutMs) : pieces,
      commitUploaded,
      { timeoutMs, signal },
    );
    return await calls.holdProcess(uploading);
  } catch (error) {
    // Only the commit knows its outcome.
    if (progress.isCommitting) throw error;
    const explained = explain(error, end.signal);
    cancel?.(explained);
    throw explained;
  } finally {
    end.abort();
  }
}

/** Reports the source's progress to the later calls on the key. Fails the upload if they wait for a source that has stalled. */
async function* watchSource(
  calls: Calls,
  pieces: BlobPieces,
  ticket: Ticket,
  end: AbortController,
  timeoutMs: number,
): AsyncGenerator<Uint8Array> {
  const { clock, order } = calls;
  const silentMsMax = silentShare * Math.max(timeoutMs, calls.timeoutOf({}));
  let timer: Timer | undefined;
  const giveWay = (): void => {
    if (!order.isAwaited(ticket)) {
      timer = clock.after(silenceCheckMs, giveWay);
      return;
    }
    order.onProgress(ticket);
    end.abort(
      notApplied(
        'DEADLINE_EXCEEDED',
        `the source of the blob gave no data for ${silentMsMax} ms, and a later call waited for the key; the blob was not stored`,
      ),
    );
  };
  end.signal.addEventListener('abort', () => timer?.cancel());
  try {
    timer = clock.after(silentMsMax, giveWay);
    for await (const piece of pieces) {
      timer.cancel();
      order.onProgress(ticket);
      yield piece;
      timer = clock.after(silentMsMax, giveWay);
    }
  } finally {
    timer?.cancel();
  }
}

/** Ends a `getBlob` whose first entries were not the whole blob. */
export async function fetchBlob(
  calls: Calls,
  first: BlobEntries,
  key: KvKey,
  options: KvReadOptions,
): Promise<KvEntryMaybe<KvBytes>> {
  const entries = await followIndex(calls, first, key, options);
  if (entries !== undefined) return joinBlob(key, entries);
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

/** Like `fetchBlob`, for `getBlobStream`. */
export async function fetchBlobStream(
  calls: Calls,
  first: BlobEntries,
  key: KvKey,
  options: KvReadOptions,
): Promise<KvBlobStreamEntry> {
  const entries = await followIndex(calls, first, key, options);
  return entries ? streamBlob(key, entries) : await downloadBlob(calls, key, options);
}

/** Reads an index key, and the chunks under its primary key, from one snapshot. Returns undefined if the blob must be streamed. */
async function followIndex(
  calls: Calls,
  first: BlobEntries,
  key: KvKey,
  options: KvReadOptions,
): Promise<BlobEntries | undefined> {
  if (isStreamed(first[0]?.value)) return undefined;
  let owner = key;
  for (let reads = 0; reads < indexReadsMax; reads += 1) {
    const entries = await readBlobEntries(calls, [key, ...chunkKeys(owner)], {
      ...options,
      withPrimaryKey: true,
    });
    const [head] = entries;
    if (head === undefined || head.versionstamp === null) return entries;
    if (isStreamed(head.value)) return undefined;
    const { primaryKey = key } = head;
    if (options.withPrimaryKey !== true) delete head.primaryKey;
    if (compareBytes(encodeReadKey(primaryKey), encodeReadKey(owner)) === 0) return entries;
    owner = primaryKey;
  }
  throw new TypeError('this index key keeps passing to other blobs; read one by its primary key');
}

/** Resolves when the blob's size is known. Its chunks are then fetched as the stream is read. */
async function downloadBlob(
  calls: Calls,
  key: KvKey,
  options: KvReadOptions,
): Promise<KvBlobStreamEntry> {
  const encoded = encodeReadKey(key);
  const readOptions = calls.reads.optionsOf(options);
  const end = calls.link(options.signal);
  const parts = calls.client.blobs.read(encoded, { ...readOptions, signal: end.signal });
  const next = async (): Promise<BlobPart | undefined> => {
    try {
      end.signal.throwIfAborted();
      const { done, value } = await calls.holdProcess(parts.next());
      if (done === true) end.abort();
      return done === true ? undefined : value;
    } catch (error) {
      const explained = explain(error, end.signal);
      end.abort();
      throw explained;
    }
  };
  const first = await next();
  if (first?.head === undefined) return { key, value: null, versionstamp: null };
  const { versionstamp, bytes: size, expireAtMs } = first.head;
  const value = iterableStream<KvBytes>({
    start: (controller) => {
      if (first.data.length > 0) controller.enqueue(plainBytes(first.data));
    },
    pull: async (controller) => {
      const part = await next();
      if (part === undefined) controller.close();
      else controller.enqueue(plainBytes(part.data));
    },
    cancel: async () => {
      end.abort();
      await calls.holdProcess(parts.return());
    },
  });
  return {
    key: decodeStoredKey(encoded),
    value,
    versionstamp: formatVersionstamp(versionstamp),
    size,
    ...(options.withExpiry === true && { expireAt: expireAtMs }),
  };
}

/** A copy: a small `Buffer` shares its memory with unrelated data. */
function plainBytes(data: Uint8Array): KvBytes {
  return new Uint8Array(data);
}

/** `cancel` ends a web stream even while it is being read. */
function openSource(source: KvBlobSource): {
  readonly pieces: Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
  readonly cancel?: (reason: unknown) => void;
} {
  if (isBytes(source)) {
    checkSize(source.length);
    return { pieces: [source] };
  }
  if (isBlob(source)) {
    checkSize(source.size);
    return openSource(source.stream());
  }
  if (source instanceof ReadableStream) {
    const reader = source.getReader();
    const values = { [Symbol.asyncIterator]: () => ({ next: () => reader.read() }) };
    const cancel = (reason: unknown): void => {
      reader.cancel(reason).catch(() => undefined);
    };
    return { pieces: checkPieces(values), cancel };
  }
  if (!(Symbol.asyncIterator in Object(source)))
    throw new TypeError(
      'a blob must be a Uint8Array, a Blob, a ReadableStream or an async iterable',
    );
  const pieces = checkPieces(source);
  // A generator that has not begun would not close its source.
  const cancel = (): void =>
    void pieces
      .next()
      .then(() => pieces.return(undefined))
      .catch(() => undefined);
  return { pieces, cancel };
}

async function* checkPieces(pieces: AsyncIterable<unknown>): AsyncGenerator<Uint8Array> {
  let size = 0;
  for await (const piece of pieces) {
    if (!isBytes(piece)) {
      const received = typeof piece === 'string' ? 'a string' : piece;
      throw badArgument('the source of a blob must yield Uint8Arrays', received);
    }
    size += piece.length;
    checkSize(size);
    yield piece;
  }
}

function checkSize(size: number): void {
  if (size > blobBytesMax) {
    throw new TypeError(`Blob too large: ${size} bytes (max ${blobBytesMax} bytes)`);
  }
}

function explain(error: unknown, signal: AbortSignal): unknown {
  if (signal.aborted) return signal.reason;
  const isNoBlob = error instanceof KvorumCallError && error.code === 'NOT_A_BLOB';
  return isNoBlob ? new TypeError(error.message, { cause: error }) : error;
}

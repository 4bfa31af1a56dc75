/** Blobs of any size: uploaded in chunks that lie outside the user's keys, then committed in one mutation. */
import type { Timer } from '../base/clock.ts';
import { isBlob, isBytes } from '../base/realms.ts';
import { blobBytesMax } from '../api/limits.ts';
import { formatVersionstamp } from '../api/model/index.ts';
import type { Calls } from './internal/calls.ts';
import { iterableStream } from './internal/iterable-stream.ts';
import { decodeStoredKey, badArgument, encodeReadKey } from './internal/keys.ts';
import type {
  KvBlobSource,
  KvBlobStreamEntry,
  KvBytes,
  KvCallOptions,
  KvKey,
  KvReadOptions,
} from './types.ts';
import { KvorumCallError, notApplied } from './core/errors.ts';
import type { BlobPieces } from './core/blob-upload.ts';
import type { Ticket } from './order/ticket.ts';
import type { BlobPart } from './core/blob-client.ts';

type Uploaded = { readonly blob: number; readonly bytes: number };

type Upload = {
  readonly source: KvBlobSource;
  readonly options: KvCallOptions;
  readonly ticket: Ticket;
};

/** A silent source gives way after this share of the timeout, just before the calls that wait for the upload would fail. */
const silentShare = 0.8;
const silenceCheckMs = 50;

/** Uploads `source` and passes it to `commit`. Throws `TypeError` for a source that is invalid or too large. */
export async function uploadBlob<Result>(
  calls: Calls,
  { source, options, ticket }: Upload,
  commit: (uploaded: Uploaded) => Promise<Result>,
): Promise<Result> {
  const { timeoutMs } = calls.reads.optionsOf(options);
  calls.checkOpen();
  options.signal?.throwIfAborted();
  const { pieces, cancel } = openSource(source);
  const end = calls.link(options.signal);
  const progress = { isCommitting: false };
  const commitUploaded = async (uploaded: Uploaded): Promise<Result> => {
    progress.isCommitting = true;
    return await commit(uploaded);
  };
  try {
    const { signal } = end;
    const uploading = calls.client.blobs.upload(
      watchSource(calls, pieces, ticket, end, timeoutMs),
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

/** Resolves when the blob's size is known. Its chunks are then fetched as the stream is read. */
export async function downloadBlob(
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

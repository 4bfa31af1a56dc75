/** One upload: cuts a source into chunks and sends a few at a time, so that memory does not grow with the blob. */
import { blobBytesMax, blobChunkBytesMax, blobIdleMsMax } from '../../api/limits.ts';
import type { Clock } from '../../base/clock.ts';
import { notApplied } from './errors.ts';

const chunksInFlightMax = 4;
const keepAliveMs = blobIdleMsMax / 3;
/** Chunks go one by one until one is this quick: sharing a slow link, none might arrive before the upload expires. */
const quickChunkMs = keepAliveMs / chunksInFlightMax;
/** An upload that cannot be removed in this time expires on its own. */
const abortTimeoutMs = 1000;

/** A blob's bytes, in pieces of any size. A piece may be reused once the next is requested. */
export type BlobPieces = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
export type BlobChunk = {
  readonly blob: number;
  readonly chunk: number;
  readonly data: Uint8Array;
};
export type UploadedBlob = { readonly blob: number; readonly bytes: number };

type Options = {
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

type UploadDeps = {
  readonly calls: {
    begin(options: Options): Promise<number>;
    write(chunk: BlobChunk, options: Options): Promise<void>;
    abort(blob: number, options: Options): Promise<void>;
  };
  readonly clock: Clock;
};

/** See `BlobClient.upload`. */
export async function uploadBlob<Result>(
  upload: {
    readonly source: BlobPieces;
    readonly commit: (uploaded: UploadedBlob) => Promise<Result>;
  },
  options: Options,
  { calls, clock }: UploadDeps,
): Promise<Result> {
  const { signal } = options;
  /** Aborts with the first failure, which cancels the other chunks. */
  const end = new AbortController();
  const callOptions = { ...options, signal: end.signal, excludesTransferTime: true };
  let begun: Promise<number> | undefined;
  // On demand, so that the source is read at once: an error of an unread Node.js stream would end the process.
  const begin = (): Promise<number> => (begun ??= calls.begin(callOptions));
  const write = async (chunk: number, data: Uint8Array): Promise<void> => {
    await calls.write({ blob: await begin(), chunk, data }, callOptions);
  };
  const keepAlive = (): void => {
    // If the upload is lost, the next chunk or the commit says so.
    if (begun !== undefined) write(0, new Uint8Array(0)).catch(() => undefined);
    timer = clock.after(keepAliveMs, keepAlive);
  };
  let timer = clock.after(keepAliveMs, keepAlive);
  const onAbort = (): void => end.abort(signal?.reason);
  signal?.addEventListener('abort', onAbort);
  try {
    signal?.throwIfAborted();
    // Fails without waiting for the source, which may be stalled.
    const bytes = await new Promise<number>((resolve, reject) => {
      end.signal.addEventListener('abort', () => reject(end.signal.reason));
      sendChunks(upload.source, write, end, clock).then(resolve, reject);
    });
    return await upload.commit({ blob: await begin(), bytes });
  } catch (error) {
    end.abort(error);
    await begun
      ?.then((blob) => calls.abort(blob, { timeoutMs: abortTimeoutMs }))
      .catch(() => undefined);
    throw error;
  } finally {
    timer.cancel();
    signal?.removeEventListener('abort', onAbort);
  }
}

/** Returns the blob's size. */
async function sendChunks(
  source: BlobPieces,
  write: (chunk: number, data: Uint8Array) => Promise<void>,
  end: AbortController,
  clock: Clock,
): Promise<number> {
  const inFlight: Promise<void>[] = [];
  let window = 1;
  const send = async (chunk: number, data: Uint8Array): Promise<void> => {
    const sentAt = clock.monotonic();
    await write(chunk, data);
    const tookMs = clock.monotonic() - sentAt;
    if (tookMs < quickChunkMs) window = chunksInFlightMax;
    else if (tookMs > keepAliveMs) window = 1;
  };
  const isFull = (): boolean => inFlight.length >= window;
  let count = 0;
  let bytes = 0;
  for await (const data of chunksOf(source, end.signal)) {
    bytes += data.length;
    if (bytes > blobBytesMax)
      throw notApplied('TOO_LARGE', `Blob too large (max ${blobBytesMax} bytes)`);
    inFlight.push(send(count++, data).catch((error: unknown) => end.abort(error)));
    while (isFull()) await inFlight.shift();
  }
  await Promise.all(inFlight);
  return bytes;
}

/** Yields copies, all but the last of the full size. */
async function* chunksOf(
  source: BlobPieces,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  let chunk = new Uint8Array(blobChunkBytesMax);
  let filled = 0;
  for await (const piece of source) {
    for (let at = 0; at < piece.length;) {
      signal.throwIfAborted();
      const part = piece.subarray(at, at + chunk.length - filled);
      chunk.set(part, filled);
      at += part.length;
      filled += part.length;
      if (filled < chunk.length) break;
      yield chunk;
      chunk = new Uint8Array(chunk.length);
      filled = 0;
    }
    signal.throwIfAborted();
  }
  if (filled > 0) yield chunk.subarray(0, filled);
}

/** Uploads and reads blobs. Every call is idempotent or resumable, so a transfer survives the loss of a node. */
import { kvMethods, type Method } from '../../api/methods.ts';
import * as wire from '../../protos/gen/kv.ts';
import { uploadBlob, type BlobChunk, type BlobPieces, type UploadedBlob } from './blob-upload.ts';
import { cancelledError } from './call-failures.ts';
import { encodeConsistency, type ReadConsistency } from './codec/kv-codec.ts';
import { KvorumCallError } from './errors.ts';
import { failureAt, resumableStream, type ResumableDeps } from './streams/resumable-stream.ts';
import type { CallOptions } from './router.ts';
import type { SeenCommits } from './streams/seen-commits.ts';
import { isSameUser } from './token-claims.ts';
import { compareBytes } from '../../base/byte-arrays.ts';
import type { Clock } from '../../base/clock.ts';

/** `timeoutMs` limits silence, not the time of the whole blob. */
type BlobOptions = CallOptions;

export type BlobPart = {
  /** Only in the first part. */
  readonly head?: {
    readonly versionstamp: Uint8Array;
    readonly bytes: number;
    /** Unix time; null for never. */
    readonly expireAtMs: number | null;
  };
  /** May be empty. */
  readonly data: Uint8Array;
};

export type BlobClientDeps = {
  /** Calls the leader, and retries even after an unknown outcome. */
  readonly call: (path: string, request: Uint8Array, options: BlobOptions) => Promise<Uint8Array>;
  readonly streamDeps: () => ResumableDeps;
  readonly seen?: SeenCommits;
  readonly clock: Clock;
  readonly timeoutMs: number;
};

export class BlobClient {
  readonly #deps: BlobClientDeps;

  constructor(deps: BlobClientDeps) {
    this.#deps = deps;
  }

  /**
   * Uploads `source`, then calls `commit`, which sends the `setBlob` mutation. Rejects with what either throws, with the
   * signal's reason, or with `KvorumCallError`, and removes the upload then.
   */
  upload<Result>(
    source: BlobPieces,
    commit: (uploaded: UploadedBlob) => Promise<Result>,
    options: BlobOptions = {},
  ): Promise<Result> {
    return uploadBlob({ source, commit }, options, { calls: this, clock: this.#deps.clock });
  }

  /** Returns the upload's id. An upload whose response was lost expires on its own. */
  async begin(options: BlobOptions = {}): Promise<number> {
    return (await this.#call(kvMethods.BeginBlob, {}, options)).blob;
  }

  async write(chunk: BlobChunk, options: BlobOptions = {}): Promise<void> {
    await this.#call(kvMethods.WriteBlob, chunk, options);
  }

  async abort(blob: number, options: BlobOptions = {}): Promise<void> {
    await this.#call(kvMethods.AbortBlob, { blob }, options);
  }

  /**
   * Yields the blob at `key` as the caller consumes it, or nothing if the key is absent. Fails over between nodes.
   * Never ends early: rejects with `KvorumCallError` instead, also when `signal` aborts.
   */
  async *read(
    key: Uint8Array,
    options: BlobOptions & ReadConsistency = {},
  ): AsyncGenerator<BlobPart, void, undefined> {
    const { timeoutMs = this.#deps.timeoutMs, signal } = options;
    const { seen } = this.#deps;
    const start = { key, ...encodeConsistency(options, seen?.boundOf(options)) };
    let cursor: wire.BlobCursor | undefined;
    /** The id in a cursor is sealed for one user. With the token of another, the blob's first message gives the new id. */
    let cursorToken: string | undefined;
    let sentToken: string | undefined;
    let reopened: Error | undefined;
    const responses = resumableStream(
      {
        path: kvMethods.ReadBlob.path,
        request: (token) => {
          sentToken = token;
          if (cursor === undefined || isSameUser(cursorToken, token)) cursorToken = token;
          if (cursor === undefined) return wire.ReadBlobRequest.encode(start).finish();
          return wire.ReadBlobRequest.encode(cursorToken === token ? { cursor } : { key }).finish();
        },
        read: (message, { channel }) => {
          const response = wire.ReadBlobResponse.decode(message);
          if (cursor === undefined || cursorToken === sentToken) return response;
          cursorToken = sentToken;
          // If the blob was replaced, the node says whether the old id still leads to it.
          const { cursor: first } = response;
          if (first && compareBytes(first.versionstamp, cursor.versionstamp) === 0)
            cursor = { ...cursor, blob: first.blob };
          throw (reopened = failureAt(channel, 'sent the start of the blob'));
        },
        isMiss: (error) => error === reopened,
        timeoutMs,
        signal,
      },
      this.#deps.streamDeps(),
    );
    try {
      for await (const { head, data, cursor: next, readVersionstamp } of responses) {
        seen?.add(head?.versionstamp ?? readVersionstamp);
        if (options.consistency === 'eventual') seen?.add(options.atLeastVersionstamp);
        if (!head && cursor === undefined) return;
        yield head ? { head: decodeHead(head), data } : { data };
        if (!next) return;
        cursor = next;
      }
    } catch (error) {
      throw explainBlobFailure(error);
    }
    throw cancelledError('', false);
  }

  async #call<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    options: BlobOptions,
  ): Promise<Response> {
    const bytes = method.request.encode(request).finish();
    try {
      return method.response.decode(await this.#deps.call(method.path, bytes, options));
    } catch (error) {
      throw explainBlobFailure(error);
    }
  }
}

/** None of these calls changes an entry, whatever became of it. */
function explainBlobFailure(error: unknown): unknown {
  const isUnknown = error instanceof KvorumCallError && error.outcome === 'unknown';
  return isUnknown ? error.withOutcome('not-applied') : error;
}

function decodeHead({
  versionstamp,
  bytes,
  expireAtMs,
}: wire.BlobHead): NonNullable<BlobPart['head']> {
  return { versionstamp, bytes, expireAtMs: expireAtMs === 0 ? null : expireAtMs };
}

/** The blob calls of the KV service. Like those of kv-service.ts, they throw or reject with a `KvorumError`. */
import { asMonotonicMs, type MonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import type { BlobCommand } from '../../storage/index.ts';
import {
  BlobGoneError,
  DatabaseNotFoundError,
  InvalidRequestError,
  NotABlobError,
  limits,
} from '../../api/index.ts';
import { LocalReads, openBlob, readBlobPart, stampedIndexOf } from '../../service/index.ts';
import type {
  BlobPosition,
  CallAccess,
  Gateway,
  KeyPrefixes,
  OpenedBlob,
} from '../../service/index.ts';
import {
  decodeReadBlob,
  decodeWriteBlob,
  encodeBlobPart,
  encodeOpenedBlob,
  type BlobCursor,
} from '../codec/blob-codec.ts';
import { readingAtLeast } from '../codec/read-options.ts';
import { toRefusalError } from '../codec/refusals.ts';
import { requireCount } from '../../api/wire/index.ts';
import type * as wire from '../../protos/gen/kv.ts';
import type { Stream } from './routes.ts';

export class BlobService {
  readonly #gateway: Gateway;
  readonly #clock: Clock;
  readonly #reads: LocalReads;

  constructor(deps: { readonly gateway: Gateway; readonly clock: Clock }) {
    this.#gateway = deps.gateway;
    this.#clock = deps.clock;
    this.#reads = new LocalReads(deps);
  }

  async beginBlob(
    _: wire.BeginBlobRequest,
    deadline: MonotonicMs,
    access: CallAccess,
  ): Promise<wire.IBeginBlobResponse> {
    const blob = await this.#run({ kind: 'beginBlob', database: access.database }, deadline);
    if (blob === undefined) throw new DatabaseNotFoundError('the database was dropped');
    return { blob };
  }

  async writeBlob(
    request: wire.WriteBlobRequest,
    deadline: MonotonicMs,
    access: CallAccess,
  ): Promise<wire.IWriteBlobResponse> {
    const blob = await this.#run(decodeWriteBlob(request, access.database), deadline);
    if (blob !== undefined) return {};
    throw new BlobGoneError(
      `the upload does not exist: it was aborted, already stored, or idle for ${limits.blobIdleMsMax} ms`,
    );
  }

  async abortBlob(
    request: wire.AbortBlobRequest,
    deadline: MonotonicMs,
    access: CallAccess,
  ): Promise<wire.IAbortBlobResponse> {
    const blob = requireCount('blob', request.blob);
    await this.#run({ kind: 'abortBlob', database: access.database, blob }, deadline);
    return {};
  }

  /** Reads each chunk on demand and holds no view, so a stalled client costs one message. */
  readBlob(
    request: wire.ReadBlobRequest,
    deadline: MonotonicMs,
    access: CallAccess,
  ): Stream<wire.IReadBlobResponse> {
    const ids = access.prefixes?.cursorIds;
    if (ids === undefined) return this.#read(request, deadline, access);
    // A cursor names no key, so it must be one that this token was given.
    const cursor = request.cursor && { ...request.cursor, blob: ids.open(request.cursor.blob) };
    return sealCursors(this.#read({ ...request, cursor }, deadline, access), ids);
  }

  async *#read(
    request: wire.ReadBlobRequest,
    deadline: MonotonicMs,
    { database, prefixes }: CallAccess,
  ): Stream<wire.IReadBlobResponse> {
    const call = decodeReadBlob(request);
    if ('cursor' in call) {
      yield* this.#readFrom(call.cursor, database, deadline);
      return;
    }
    const { result } = await this.#reads.run(call.readOptions, deadline, {
      isKeyed: true,
      database,
      read: (state) => {
        prefixes?.requireKeys([call.key]);
        return {
          opened: tryOpenBlob(state, database, call.key),
          index: stampedIndexOf(state, database),
        };
      },
    });
    const { opened, index } = result;
    if (opened instanceof NotABlobError) throw opened;
    yield encodeOpenedBlob(opened, index);
    if (opened?.next === undefined) return;
    const cursor = { ...opened.next, versionstamp: opened.entry.versionstamp };
    yield* this.#readFrom(cursor, database, this.#nextDeadline());
  }

  async *#readFrom(
    { versionstamp, ...start }: BlobCursor,
    database: number,
    firstDeadline: MonotonicMs,
  ): Stream<wire.IReadBlobResponse> {
    // Chunks never change, so any state that includes the blob's commit will do.
    const readOptions = readingAtLeast(versionstamp);
    let deadline = firstDeadline;
    for (let next: BlobPosition | undefined = start; next !== undefined;) {
      const position: BlobPosition = next;
      const { result: part } = await this.#reads.run(readOptions, deadline, {
        database,
        read: () => readBlobPart(this.#gateway.state, database, position),
      });
      yield encodeBlobPart(part, versionstamp);
      ({ next } = part);
      deadline = this.#nextDeadline();
    }
  }

  #nextDeadline(): MonotonicMs {
    return asMonotonicMs(this.#clock.monotonic() + limits.defaultDeadlineMs);
  }

  /** Returns the upload's id, or undefined if the database has no such upload. */
  async #run(command: BlobCommand, deadline: MonotonicMs): Promise<number | undefined> {
    const result = await this.#gateway.write(command, { deadline });
    if (result.kind === 'rejected') throw toRefusalError(result);
    invariant(result.kind === 'blob', 'a blob command returned the result of another kind');
    const { outcome, blob } = result;
    invariant(outcome !== 'tooLarge', 'the size of a chunk was checked before it was proposed');
    if (outcome !== 'chunkDiffers') return outcome === 'done' ? blob : undefined;
    throw new InvalidRequestError('The chunk was already written with other bytes.');
  }
}

async function* sealCursors(
  messages: Stream<wire.IReadBlobResponse>,
  ids: KeyPrefixes['ids'],
): Stream<wire.IReadBlobResponse> {
  for await (const message of messages) {
    const { cursor } = message;
    yield { ...message, cursor: cursor && { ...cursor, blob: ids.seal(cursor.blob ?? 0) } };
  }
}

/** Returns the error instead of throwing it: like any result, it counts only once the read is confirmed. */
function tryOpenBlob(...args: Parameters<typeof openBlob>): OpenedBlob | NotABlobError | undefined {
  try {
    return openBlob(...args);
  } catch (error) {
    if (error instanceof NotABlobError) return error;
    throw error;
  }
}

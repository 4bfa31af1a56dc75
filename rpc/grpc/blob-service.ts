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
import { ClientData, openBlob, stampedIndexOf } from '../../service/index.ts';
import type { BlobPosition, Grant, Gateway, OpenedBlob } from '../../service/index.ts';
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
  readonly #clock: Clock;
  readonly #data: ClientData;

  constructor(deps: { readonly gateway: Gateway; readonly clock: Clock }) {
    this.#clock = deps.clock;
    this.#data = new ClientData(deps);
  }

  async beginBlob(
    _: wire.BeginBlobRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.IBeginBlobResponse> {
    const blob = await this.#run(
      access,
      { kind: 'beginBlob', database: access.database },
      deadline,
    );
    if (blob === undefined) throw new DatabaseNotFoundError('the database was dropped');
    return { blob };
  }

  async writeBlob(
    request: wire.WriteBlobRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.IWriteBlobResponse> {
    const blob = await this.#run(access, decodeWriteBlob(request, access.database), deadline);
    if (blob !== undefined) return {};
    throw new BlobGoneError(
      `the upload does not exist: it was aborted, already stored, begun with another token, or idle for ${limits.blobIdleMsMax} ms`,
    );
  }

  async abortBlob(
    request: wire.AbortBlobRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.IAbortBlobResponse> {
    const blob = requireCount('blob', request.blob);
    await this.#run(access, { kind: 'abortBlob', database: access.database, blob }, deadline);
    return {};
  }

  /** Reads each chunk on demand and holds no view, so a stalled client costs one message. */
  async *readBlob(
    request: wire.ReadBlobRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Stream<wire.IReadBlobResponse> {
    const { database } = access;
    const call = decodeReadBlob(request);
    if ('cursor' in call) {
      yield* this.#readFrom(call.cursor, access, deadline);
      return;
    }
    const { result } = await this.#data.read(access, call.readOptions, deadline, {
      read: (state) => ({
        opened: tryOpenBlob(state, database, call.key),
        index: stampedIndexOf(state, database),
      }),
    });
    const { opened, index } = result;
    if (opened instanceof NotABlobError) throw opened;
    yield encodeOpenedBlob(opened, index);
    if (opened?.next === undefined) return;
    const cursor = { ...opened.next, versionstamp: opened.entry.versionstamp };
    yield* this.#readFrom(cursor, access, this.#nextDeadline());
  }

  async *#readFrom(
    { versionstamp, ...start }: BlobCursor,
    access: Grant,
    firstDeadline: MonotonicMs,
  ): Stream<wire.IReadBlobResponse> {
    // Chunks never change, so any state that includes the blob's commit will do.
    const readOptions = readingAtLeast(versionstamp);
    let deadline = firstDeadline;
    for (let next: BlobPosition | undefined = start; next !== undefined;) {
      const position: BlobPosition = next;
      const { result: part } = await this.#data.readBlobPart(
        access,
        readOptions,
        deadline,
        position,
      );
      yield encodeBlobPart(part, versionstamp);
      ({ next } = part);
      deadline = this.#nextDeadline();
    }
  }

  #nextDeadline(): MonotonicMs {
    return asMonotonicMs(this.#clock.monotonic() + limits.defaultDeadlineMs);
  }

  /** Returns the upload's id, or undefined if the database has no such upload. */
  async #run(
    access: Grant,
    command: BlobCommand,
    deadline: MonotonicMs,
  ): Promise<number | undefined> {
    const result = await this.#data.write(access, command, { deadline });
    if (result.kind === 'rejected') throw toRefusalError(result);
    invariant(result.kind === 'blob', 'a blob command returned the result of another kind');
    const { outcome, blob } = result;
    invariant(outcome !== 'tooLarge', 'the size of a chunk was checked before it was proposed');
    if (outcome !== 'chunkDiffers') return outcome === 'done' ? blob : undefined;
    throw new InvalidRequestError('The chunk was already written with other bytes.');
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

/** Gets, lists, writes and sessions. service/kv/local-reads.ts decides when a read may be served. */
import type { DatabaseNumber, LogIndex, MonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { FairShare } from '../../base/fair-share.ts';
import { InvariantError } from '../../base/invariant.ts';
import { isPromise } from '../../base/realms.ts';
import { countOfListed, hasRangeChecks } from '../../storage/index.ts';
import type {
  AtomicCommand,
  CommandResult,
  EncodedList,
  ListedEntry,
  ListEncoding,
} from '../../storage/index.ts';
import {
  ClientData,
  readKeysIn,
  readKeysOrBlob,
  readsOfRanges,
  endOfError,
  stampedIndexOf,
  Validation,
} from '../../service/index.ts';
import type {
  Grant,
  ClientReads,
  FoundKeys,
  Gateway,
  DataCommand,
  HandlerGateway,
  KeyReads,
  LentView,
  WriteOptions,
  ViewRead,
  WithStaleness,
} from '../../service/index.ts';
import {
  DatabaseMovingError,
  DeadlineExceededError,
  DivergedError,
  IdempotencyKeyReusedError,
  OutcomeUnknownError,
  OverloadedError,
  SlowReaderError,
  limits,
} from '../../api/index.ts';
import { requireValid } from '../../api/wire/index.ts';
import {
  decodeAtomicRequest,
  decodeGetRequest,
  decodeValidateRequest,
  encodeAtomicResponse,
  encodeDetailedGetResponse,
  encodeGetResponse,
  encodeOutOfWindow,
  type GetCall,
  hasDetails,
  type ReadAt,
} from '../codec/kv-codec.ts';
import {
  decodeListRequest,
  encodeListResponse,
  warnOfSkippedIndex,
  type ListCall,
} from '../codec/list-codec.ts';
import { listEncodingOf } from '../codec/entries-message.ts';
import { decodeReleasedViews } from '../codec/read-options.ts';
import { toRefusalError } from '../codec/refusals.ts';
import { decodeCloseSession, decodeOpenSession, toSessionError } from '../codec/session-codec.ts';
import type { CallAudit } from './admin/call-audit.ts';
import { type StreamedMessage } from './stream-writer.ts';
import type { Caller, Stream, Unary } from './routes.ts';
import type * as wire from '../../protos/gen/kv.ts';

type Scannable = Pick<LentView['view'], 'scan' | 'close'>;

/** A whole list that fits one message, or the view in which to scan it. */
type ListSource = { readonly appliedIndex: LogIndex } & (
  | { readonly list: EncodedList }
  | { readonly view: Scannable }
);

export class KvService {
  readonly #gateway: HandlerGateway;
  readonly #clock: Clock;
  readonly #data: ClientData;
  readonly #audit: CallAudit | undefined;
  readonly #openLists = new FairShare(limits.listStreamsMax);
  /** Bytes that gets have read but not yet encoded. */
  readonly #foundBytes = new FairShare(limits.callBytesInFlightMax);

  constructor(deps: {
    readonly gateway: Gateway;
    readonly clock: Clock;
    readonly audit?: CallAudit;
  }) {
    this.#audit = deps.audit;
    this.#gateway = deps.gateway;
    this.#clock = deps.clock;
    this.#data = new ClientData(deps);
  }

  /** Throws, or rejects with, a `KvorumError`. */
  get(request: wire.GetRequest, deadline: MonotonicMs, access: Grant): Unary<Uint8Array> {
    const call = decodeGetRequest(request);
    const { keys, readOptions } = call;
    if (request.releasedViews.length > 0)
      this.#data.releaseViews(access, decodeReleasedViews(request.releasedViews));
    if (readOptions.kind === 'view') return this.#getInView(call, readOptions, deadline, access);
    const { database, user } = access;
    let heldBytes = 0;
    const read = (state: KeyReads): FoundKeys => {
      // All gets behind one read barrier read before any of them responds, so their total needs a limit.
      this.#requireRoom(access);
      const found = readKeysOrBlob(state, database, keys);
      heldBytes = found.bytes;
      this.#foundBytes.add(database, heldBytes, user);
      return found;
    };
    const discard = (): void => {
      this.#foundBytes.add(database, -heldBytes, user);
    };
    const encode = (dated: WithStaleness<FoundKeys>): Uint8Array => {
      discard();
      return encodeFound(dated, call);
    };
    const dated = this.#data.read(access, readOptions, deadline, {
      read,
      discard,
      count: keys.length,
    });
    return isPromise(dated) ? dated.then(encode) : encode(dated);
  }

  async #getInView(
    call: GetCall,
    at: ViewRead,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<Uint8Array> {
    const { keys } = call;
    const { database, user } = access;
    const { result: lent, stalenessMs } = await this.#data.readView(access, at, deadline, { keys });
    let heldBytes = 0;
    const hold = (bytes: number): void => {
      this.#foundBytes.add(database, bytes - heldBytes, user);
      heldBytes = bytes;
    };
    try {
      const result = await readKeysIn(lent, database, keys, (bytes) => {
        this.#requireRoom(access);
        if (this.#clock.monotonic() >= deadline) throw new DeadlineExceededError('not-applied');
        hold(bytes);
      });
      if (this.#gateway.isDiverged) throw new DivergedError();
      return encodeFound({ result, stalenessMs }, call);
    } finally {
      hold(0);
      lent.view.close();
    }
  }

  #requireRoom({ database, user }: Grant): void {
    if (!this.#foundBytes.hasRoom(database, 1, user))
      throw new OverloadedError('too many bytes are being read on this node; retry later');
  }

  /** Throws, or rejects with, a `KvorumError` whose outcome is "unknown" if the write may have been applied. */
  atomic(
    request: wire.AtomicRequest,
    deadline: MonotonicMs,
    access: Grant,
    caller?: Caller,
  ): Promise<Uint8Array> {
    requireValid(
      request.idempotencyKey.length === 0 && request.idempotencyDeadlineMs === 0,
      'An idempotency key needs the method AtomicOnce.',
    );
    return this.#commit(request, deadline, access, caller);
  }

  /** Like `atomic`, for a request with an idempotency key. */
  atomicOnce(
    request: wire.AtomicRequest,
    deadline: MonotonicMs,
    access: Grant,
    caller?: Caller,
  ): Promise<Uint8Array> {
    requireValid(request.idempotencyKey.length > 0, 'The idempotency key is empty.');
    return this.#commit(request, deadline, access, caller);
  }

  #commit(
    request: wire.AtomicRequest,
    deadline: MonotonicMs,
    access: Grant,
    caller?: Caller,
  ): Promise<Uint8Array> {
    const context = { database: access.database, now: this.#clock.wall() };
    const decoded = decodeAtomicRequest(request, context);
    const command = caller?.writeId ? { ...decoded, session: caller.writeId } : decoded;
    const encode = command.areSeparate ? encodeSeparate : encodeResult;
    const record = caller && this.#audit?.beginWrite(caller, command);
    const options = { deadline, priority: request.turn && { ...request.turn, unprotected: [] } };
    if (record === undefined) return this.#write(access, command, options, encode);
    return this.#write(access, command, options, (result) => {
      const response = encode(result);
      record(
        result.kind === 'committed'
          ? { outcome: 'done' }
          : {
              outcome: 'failed',
              code: result.kind === 'conflict' ? 'CHECK_FAILED' : 'DEADLINE_EXCEEDED',
            },
      );
      return response;
    }).catch((error: unknown) => {
      // The call is repeated at the owner, which records it.
      if (!(error instanceof DatabaseMovingError)) record(endOfError(error));
      throw error;
    });
  }

  async validate(
    request: wire.ValidateRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.IValidateResponse> {
    const { database, user } = access;
    const checks = decodeValidateRequest(request);
    const count = readsOfRanges(checks) + checks.filter(({ range }) => range === undefined).length;
    this.#openList(access);
    try {
      const { result } = await this.#data.read(access, { kind: 'strong' }, deadline, {
        count,
        read: (state) => new Validation(state, access, checks),
        discard: (unusable) => unusable.close(),
      });
      const failedChecks = await result.finish();
      if (this.#gateway.isDiverged) throw new DivergedError();
      if (failedChecks.length > 0) this.#data.conflicts.validations += 1;
      return { failedChecks };
    } finally {
      this.#openLists.add(database, -1, user);
    }
  }

  /** Fails like `atomic`. A session whose response was lost expires on its own. */
  openSession(
    request: wire.OpenSessionRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.IOpenSessionResponse> {
    return this.#write(
      access,
      decodeOpenSession(request, access.database),
      { deadline },
      (result) => (result.kind === 'sessionOpened' ? { session: result.session } : reject(result)),
    );
  }

  /** Fails like `atomic`. */
  closeSession(
    request: wire.CloseSessionRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.ICloseSessionResponse> {
    return this.#write(
      access,
      decodeCloseSession(request, access.database),
      { deadline },
      (result) => (result.kind === 'sessionClosed' ? {} : reject(result)),
    );
  }

  #write<Response>(
    access: Grant,
    command: DataCommand,
    options: WriteOptions,
    encode: (result: CommandResult) => Response,
  ): Promise<Response> {
    const written =
      command.kind === 'atomic' && hasRangeChecks(command)
        ? this.#readAndWrite(access, command, options)
        : this.#data.write(access, command, options);
    return written.then(encode, (error: unknown) => {
      throw this.#explainWriteFailure(error, options.deadline);
    });
  }

  /** Pays for the leader's scans first. */
  async #readAndWrite(
    access: Grant,
    command: AtomicCommand,
    options: WriteOptions,
  ): Promise<CommandResult> {
    const { reads } = this.#gateway;
    const count = readsOfRanges(command.checks);
    await reads.admit(access, count, options.deadline);
    reads.addAdmitted(command.database, count);
    return await this.#data.write(access, command, options);
  }

  /**
   * Yields the messages of one consistent list on demand, so a stalled client costs one view. The view is released
   * however the iteration ends.
   */
  async *list(
    request: wire.ListRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Stream<StreamedMessage> {
    const { database, user } = access;
    const call = decodeListRequest(request);
    this.#openList(access);
    let view: Scannable | undefined;
    try {
      const { result, stalenessMs } = await this.#findSource(call, deadline, access);
      const readAt = { appliedIndex: result.appliedIndex, stalenessMs };
      const skipped = this.#gateway.state.findSkippedIndex({
        database,
        start: call.start,
        end: call.end,
      });
      if ('list' in result) {
        const { list } = result;
        this.#gateway.reads.add(access, list.count - 1);
        const exhausted = list.count < call.limit;
        yield {
          last: warnOfSkippedIndex(encodeListResponse(list, { call, readAt, exhausted }), skipped),
        };
        return;
      }
      ({ view } = result);
      const endsAt = this.#clock.monotonic() + limits.streamedReadMsMax;
      for await (const message of listChunks(
        view,
        { database, user, call, readAt, skipped },
        this.#gateway.reads,
      )) {
        // The node may diverge during the list (rule H-2).
        if (this.#gateway.isDiverged) throw new DivergedError();
        if (this.#clock.monotonic() >= endsAt) {
          throw SlowReaderError.tookTooLong(limits.streamedReadMsMax);
        }
        yield message;
      }
    } finally {
      view?.close();
      this.#openLists.add(database, -1, user);
    }
  }

  #findSource(
    call: ListCall,
    deadline: MonotonicMs,
    access: Grant,
  ): Unary<WithStaleness<ListSource>> {
    const { database } = access;
    const { start, end, reverse, limit, readOptions } = call;
    const list = { database, start, end, reverse, limit };
    if (readOptions.kind === 'view')
      return this.#data.readView(access, readOptions, deadline, { list });
    return this.#data.read<ListSource>(access, readOptions, deadline, {
      read: (state) =>
        findList(state, database, call) ?? {
          view: state.viewFor([list], access.user),
          appliedIndex: stampedIndexOf(state, database),
        },
      discard: (unusable) => {
        if ('view' in unusable) unusable.view.close();
      },
    });
  }

  #openList({ database, user }: Grant): void {
    if (!this.#openLists.hasRoom(database, 1, user)) {
      throw new OverloadedError('too many lists are open on this node');
    }
    this.#openLists.add(database, 1, user);
  }

  #explainWriteFailure(error: unknown, deadline: MonotonicMs): unknown {
    return error instanceof OutcomeUnknownError && this.#clock.monotonic() >= deadline
      ? new DeadlineExceededError('unknown', { cause: error })
      : error;
  }
}

function encodeSeparate(result: CommandResult): Uint8Array {
  return result.kind === 'committed' ? encodeAtomicResponse(result, true) : encodeResult(result);
}

function encodeResult(result: CommandResult): Uint8Array {
  if (result.kind === 'outOfWindow') return encodeOutOfWindow(result.nowMs);
  return result.kind === 'committed' || result.kind === 'conflict'
    ? encodeAtomicResponse(result)
    : reject(result);
}

function reject(result: CommandResult): never {
  if (result.kind === 'rejected') throw toRefusalError(result);
  if (result.kind === 'keyReused') throw new IdempotencyKeyReusedError();
  if (result.kind === 'sessionRefused') throw toSessionError(result.reason);
  throw new InvariantError('a KV command returned the result of another kind of command');
}

function encodeFound({ result, stalenessMs }: WithStaleness<FoundKeys>, call: GetCall): Uint8Array {
  const { entries, appliedIndex } = result;
  const readAt = { appliedIndex, stalenessMs };
  return hasDetails(call)
    ? encodeDetailedGetResponse(call, entries, readAt)
    : encodeGetResponse(call.keys, entries, readAt);
}

function cachedEncodingOf(call: ListCall): ListEncoding | undefined {
  return call.keysOnly || call.withPrimaryKey ? undefined : listEncodingOf(call);
}

/** Returns the whole list if it is in memory and fits one message. */
function findList(
  state: KeyReads,
  database: DatabaseNumber,
  call: ListCall,
): { readonly list: EncodedList; readonly appliedIndex: LogIndex } | undefined {
  const encoding = cachedEncodingOf(call);
  if (encoding === undefined) return undefined;
  const { start, end, reverse, limit } = call;
  const countMax = Math.min(limit, limits.listChunkEntriesMax);
  const list = state.findList(
    { database, start, end, reverse, encoding },
    { countMax, bytesMax: limits.instantListBytesMax },
  );
  if (list === undefined || (list.count === countMax && countMax < limit)) return undefined;
  return { list, appliedIndex: stampedIndexOf(state, database) };
}

async function* listChunks(
  view: Scannable,
  listing: {
    readonly database: DatabaseNumber;
    readonly user: string | undefined;
    readonly call: ListCall;
    readonly readAt: ReadAt;
    /** See `findSkippedIndex`. */
    readonly skipped: string | undefined;
  },
  reads: ClientReads,
): AsyncGenerator<StreamedMessage, void, undefined> {
  const { database, call, readAt, skipped } = listing;
  const { start, end, reverse, keysOnly: headsOnly, countOnly, limit } = call;
  const encoding = cachedEncodingOf(call);
  const scan = view.scan({ database, start, end, reverse, encoding, headsOnly, countOnly, limit });
  let remaining = limit;
  // The request itself has counted as one read.
  let prepaid = 1;
  const encode = (entries: readonly ListedEntry[], exhausted: boolean): Uint8Array => {
    reads.add(listing, entries.length - prepaid);
    prepaid = 0;
    return warnOfSkippedIndex(encodeListResponse(entries, { call, readAt, exhausted }), skipped);
  };
  const pull = async (): Promise<readonly ListedEntry[]> => {
    const countMax = Math.min(limits.listChunkEntriesMax, remaining);
    const entries = await scan.next({ countMax, bytesMax: limits.listChunkBytesMax });
    remaining -= countOnly ? countOfListed(entries) : entries.length;
    return entries;
  };
  try {
    let entries = await pull();
    for (;;) {
      if (entries.length === 0 || remaining === 0) {
        const exhausted = entries.length === 0;
        yield { last: encode(entries, exhausted) };
        return;
      }
      // A partial chunk is probably the last: read ahead, so that one message carries it and the end.
      const ahead = isFull(entries) ? undefined : await pull();
      const exhausted = ahead?.length === 0;
      const message = encode(entries, exhausted);
      // Drops the sent entries before waiting for a slow client.
      entries = ahead ?? [];
      yield exhausted ? { last: message } : message;
      if (exhausted) return;
      if (ahead === undefined) entries = await pull();
    }
  } finally {
    await scan.close();
  }
}

function isFull(entries: readonly ListedEntry[]): boolean {
  if (entries.length >= limits.listChunkEntriesMax) return true;
  let bytes = 0;
  for (const { key, record } of entries) bytes += key.length + record.length;
  return bytes >= limits.listChunkBytesMax;
}

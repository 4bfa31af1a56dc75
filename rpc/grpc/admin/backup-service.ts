/** `Backup.Save`: streams a full backup of this node's state. */
import {
  DatabaseMovingError,
  DatabaseNotFoundError,
  GroupConflictError,
  hardwareKeysProblem,
  hasOnlyHardwareKeys,
  InvalidRequestError,
  OverloadedError,
} from '../../../api/index.ts';
import { LocalReads, type Gateway } from '../../../service/index.ts';
import {
  crcAt,
  encodeHeader,
  hasCode,
  isRecipient,
  joined,
} from '../../../storage/backup/index.ts';
import type { FullBackup, KeptBackup, KeptBackups } from '../../../storage/backup/index.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { within } from '../../../base/waits.ts';
import type { ISaveResponse, SaveRequest } from '../../../protos/gen/backup.ts';
import type { Action, Stream } from '../routes.ts';

/** Each pins memtables, and takes time from other requests. */
const savesMax = 2;
/** The backup of a small database is silent while the node verifies its tables, and proxies end silent streams. */
const keepAliveMs = 10_000;

/** Opens a backup of the current state; see `openFullBackup`. */
export type OpenBackup = (database: string | undefined) => FullBackup;

type BackupServiceDeps = {
  readonly gateway: Gateway;
  readonly clock: Clock;
  readonly openBackup: OpenBackup;
  readonly keptBackups?: KeptBackups | undefined;
};

type Call = { readonly gone: AbortSignal; id?: string };

export class BackupService {
  readonly #deps: BackupServiceDeps;
  readonly #reads: LocalReads;
  /** For each call: the id of the kept backup that it reads, if any. */
  readonly #calls = new Set<Call>();

  constructor(deps: BackupServiceDeps) {
    this.#deps = deps;
    this.#reads = new LocalReads(deps);
  }

  save(request: SaveRequest): Action<Stream<ISaveResponse>> {
    const { database, id, discard } = request;
    const gone = new AbortController();
    const isEmpty = id !== '' && (discard || this.#findRefusal(request) !== undefined);
    return {
      describe: () => ({
        database:
          this.#deps.keptBackups?.peek(id)?.plan.header.database?.name ??
          (database.slice(0, 64) || undefined),
        ...(id !== '' && { id: id.slice(0, 64) }),
        ...(isEmpty && { sendsNothing: true }),
      }),
      run: (deadline) =>
        withKeepAlives(this.#save(request, deadline, gone.signal), this.#deps.clock, gone),
      cancel: () => gone.abort(),
    };
  }

  /** `deadline` is for the read barrier. */
  async *#save(
    request: SaveRequest,
    deadline: MonotonicMs,
    gone: AbortSignal,
  ): Stream<ISaveResponse> {
    const { database, id, offset, discard } = request;
    const { keptBackups } = this.#deps;
    if (database.length > 64 || !Number.isSafeInteger(offset) || (discard && id === ''))
      throw new InvalidRequestError('The request is malformed.');
    const kept = id === '' ? undefined : await keptBackups?.find(id);
    const refusal = id === '' ? undefined : this.#findRefusal(request);
    if (refusal !== undefined) return yield { refusal };
    if (discard) return await keptBackups?.discard(id);
    if (this.#calls.size >= savesMax)
      throw new OverloadedError(`this node is already saving ${savesMax} backups`);
    if (gone.aborted) return;
    const call: Call = { gone };
    this.#calls.add(call);
    gone.addEventListener('abort', () => this.#calls.delete(call));
    yield* kept === undefined
      ? this.#begin(request, deadline, call)
      : messagesOf(kept, offset, call);
  }

  #findRefusal({ id, ifUnread }: SaveRequest): string | undefined {
    const { keptBackups } = this.#deps;
    if (keptBackups?.isOwn(id) !== true) return 'elsewhere';
    if (keptBackups.peek(id)?.plan.isContinuous !== false) return 'gone';
    return ifUnread && [...this.#calls].some((call) => call.id === id) ? 'busy' : undefined;
  }

  async *#begin(request: SaveRequest, deadline: MonotonicMs, call: Call): Stream<ISaveResponse> {
    const { keptBackups } = this.#deps;
    const { result: backup } = await this.#reads.run({ kind: 'strong' }, deadline, {
      read: () => this.#open(request.database),
      discard: (opened) => opened?.close(),
    });
    if (backup === undefined) throw notFound(request);
    if (call.gone.aborted) return backup.close();
    call.gone.addEventListener('abort', () => backup.close());
    requireScope(backup, request);
    const database = backup.header.database?.number;
    if (
      request.resumable &&
      keptBackups !== undefined &&
      (await keptBackups.isWorthwhileFor(database))
    ) {
      backup.close();
      yield* messagesOf(await keep(keptBackups, request, call.gone), 0, call);
    } else for await (const data of backup.bytes) yield { data };
  }

  /** A missing database is a result: like any, it counts only once the read is confirmed. */
  #open(database: string): FullBackup | undefined {
    try {
      return this.#deps.openBackup(database === '' ? undefined : database);
    } catch (error) {
      if (hasCode(error, 'NOT_FOUND')) return undefined;
      throw error;
    }
  }
}

function notFound({ database }: SaveRequest): Error {
  return new DatabaseNotFoundError(`there is no database "${database}"`);
}

/** The kept state is a little later than the one that passed the read barrier, so it is checked again. */
async function keep(
  backups: KeptBackups,
  request: SaveRequest,
  gone: AbortSignal,
): Promise<KeptBackup> {
  const { recipients, database } = request;
  for (const recipient of recipients)
    if (!(await isRecipient(recipient)))
      throw new InvalidRequestError('a recipient is not a valid public age key');
  if (hasOnlyHardwareKeys(recipients))
    throw new InvalidRequestError(`${hardwareKeysProblem}. Add another recipient.`);
  const kept = await backups
    .begin({ recipients, database: database || undefined, isContinuous: false })
    .catch((error: unknown) => {
      throw hasCode(error, 'NOT_FOUND') ? notFound(request) : error;
    });
  try {
    requireScope(kept.plan, request);
    if (gone.aborted) await backups.discard(kept.id);
    return kept;
  } catch (error) {
    await backups.discard(kept.id);
    throw error;
  }
}

/** One group must never pass for the whole cluster. */
function requireScope(
  { header: { group } }: Pick<FullBackup, 'header'>,
  { database, group: asked }: SaveRequest,
): void {
  if (database !== '') {
    if (group?.owned.length === 0) throw new DatabaseMovingError();
    return;
  }
  const { name = 'g1', names = [] } = group ?? {};
  if (asked ? asked === name : names.every((each) => each === '' || each === name)) return;
  throw new GroupConflictError(
    `this node can save only group ${name}, which the request must name`,
  );
}

async function* messagesOf(backup: KeptBackup, from: number, call: Call): Stream<ISaveResponse> {
  call.id = backup.id;
  yield { id: backup.id, header: encodeHeader(backup.plan.header), totalBytes: backup.totalBytes };
  let offset = from;
  for await (const data of joined(backup.read(from, call.gone))) {
    const { doneBytes, totalBytes } = backup;
    yield { data, crc: crcAt(offset, data), doneBytes, totalBytes };
    offset += data.length;
  }
}

/** Aborts `ended` in every case, because `messages` may be left in the middle of a wait. */
async function* withKeepAlives(
  messages: Stream<ISaveResponse>,
  clock: Clock,
  ended: AbortController,
): Stream<ISaveResponse> {
  try {
    for (let next = messages.next(); ;) {
      const result = await within(clock, keepAliveMs, next);
      if (result?.done === true) return;
      yield result?.value ?? {};
      if (result !== undefined) next = messages.next();
    }
  } finally {
    ended.abort();
  }
}

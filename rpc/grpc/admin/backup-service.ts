/** `Backup.Save`: streams a full backup of this node's state. */
import {
  DatabaseMovingError,
  DatabaseNotFoundError,
  GroupConflictError,
  InvalidRequestError,
  OverloadedError,
} from '../../../api/index.ts';
import { LocalReads, type Gateway } from '../../../service/index.ts';
import { BackupError } from '../../../storage/backup/index.ts';
import type { FullBackup } from '../../../storage/backup/index.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import type { Clock, Timer } from '../../../base/clock.ts';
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
};

export class BackupService {
  readonly #deps: BackupServiceDeps;
  readonly #reads: LocalReads;
  #saveCount = 0;

  constructor(deps: BackupServiceDeps) {
    this.#deps = deps;
    this.#reads = new LocalReads(deps);
  }

  save({ database, group }: SaveRequest): Action<Stream<ISaveResponse>> {
    const gone = new AbortController();
    return {
      describe: () => ({ database: database.slice(0, 64) || undefined }),
      run: (deadline) => this.#save({ database, group }, deadline, gone.signal),
      cancel: () => gone.abort(),
    };
  }

  /** `deadline` is for the read barrier. */
  async *#save(
    { database, group }: SaveRequest,
    deadline: MonotonicMs,
    gone: AbortSignal,
  ): Stream<ISaveResponse> {
    if (database.length > 64) throw new InvalidRequestError('The request is malformed.');
    if (this.#saveCount >= savesMax)
      throw new OverloadedError(`this node is already saving ${savesMax} backups`);
    this.#saveCount += 1;
    try {
      const { result: backup } = await this.#reads.run({ kind: 'strong' }, deadline, {
        read: () => this.#open(database),
        discard: (opened) => opened?.close(),
      });
      if (backup === undefined)
        throw new DatabaseNotFoundError(`there is no database "${database}"`);
      gone.addEventListener('abort', () => backup.close());
      try {
        if (database === '') requireGroup(backup, group);
        else if (backup.header.group?.owned.length === 0) throw new DatabaseMovingError();
        if (!gone.aborted) yield* messagesOf(backup, this.#deps.clock);
      } finally {
        backup.close();
      }
    } finally {
      this.#saveCount -= 1;
    }
  }

  /** A missing database is a result: like any, it counts only once the read is confirmed. */
  #open(database: string): FullBackup | undefined {
    try {
      return this.#deps.openBackup(database === '' ? undefined : database);
    } catch (error) {
      if (error instanceof BackupError && error.code === 'NOT_FOUND') return undefined;
      throw error;
    }
  }
}

/** One group must never pass for the whole cluster. */
function requireGroup({ header: { group } }: FullBackup, asked: string): void {
  const { name = 'g1', names = [] } = group ?? {};
  if (asked ? asked === name : names.every((each) => each === '' || each === name)) return;
  throw new GroupConflictError(
    `this node can save only group ${name}, which the request must name`,
  );
}

async function* messagesOf(backup: FullBackup, clock: Clock): Stream<ISaveResponse> {
  const chunks = backup.bytes[Symbol.asyncIterator]();
  for (let next = chunks.next(); ;) {
    let timer: Timer | undefined;
    const silence = new Promise<undefined>((resolve) => {
      timer = clock.after(keepAliveMs, () => resolve(undefined));
    });
    const result = await Promise.race([next, silence]).finally(() => timer?.cancel());
    if (result?.done === true) return;
    yield { data: result?.value };
    if (result !== undefined) next = chunks.next();
  }
}

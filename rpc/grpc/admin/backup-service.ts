/** `Backup.Save`: streams a full backup of this node's state. */
import { DatabaseNotFoundError, InvalidRequestError, OverloadedError } from '../../../api/index.ts';
import { LocalReads, type Gateway } from '../../../service/index.ts';
import { BackupError } from '../../../storage/backup/index.ts';
import type { FullBackup } from '../../../storage/backup/index.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import type { Clock, Timer } from '../../../base/clock.ts';
import type { ServerCall } from '../../../net/index.ts';
import { SaveRequest, SaveResponse } from '../../../protos/gen/backup.ts';
import { writeStream } from '../stream-writer.ts';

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

  /**
   * Rejects as `writeStream` does. `deadline` is for the read barrier. `checkAccess` runs after it and before each
   * message, so a revoked token gets nothing more.
   */
  async save(
    call: ServerCall,
    request: Uint8Array,
    { deadline, checkAccess }: { readonly deadline: MonotonicMs; readonly checkAccess: () => void },
  ): Promise<void> {
    const database = decodeDatabase(request);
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
      const { clock } = this.#deps;
      const close = (): void => backup.close();
      await writeStream(call, messagesOf(backup, clock), {
        clock,
        checkAccess,
        onGone: close,
      }).finally(close);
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

function decodeDatabase(request: Uint8Array): string {
  try {
    const { database } = SaveRequest.decode(request);
    if (database.length <= 64) return database;
  } catch {
    // Reported below.
  }
  throw new InvalidRequestError('The request is malformed.');
}

async function* messagesOf(
  backup: FullBackup,
  clock: Clock,
): AsyncGenerator<Uint8Array, void, undefined> {
  const chunks = backup.bytes[Symbol.asyncIterator]();
  for (let next = chunks.next(); ;) {
    let timer: Timer | undefined;
    const silence = new Promise<undefined>((resolve) => {
      timer = clock.after(keepAliveMs, () => resolve(undefined));
    });
    const result = await Promise.race([next, silence]).finally(() => timer?.cancel());
    if (result?.done === true) return;
    yield SaveResponse.encode({ data: result?.value }).finish();
    if (result !== undefined) next = chunks.next();
  }
}

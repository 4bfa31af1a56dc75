/**
 * Uploads the running full backup, on the node that keeps its state. That node goes on after a restart, and when it no
 * longer leads: the state is a committed one, so the upload contradicts nothing that another leader stores.
 */
import { BackupTargetError, type BackupStatus } from '../../api/index.ts';
import { Backoff } from '../../base/backoff.ts';
import type { Clock } from '../../base/clock.ts';
import { ProgressMeter } from '../../base/progress-meter.ts';
import { pauseUntilAborted } from '../../base/waits.ts';
import type {
  BackupRepository,
  KeptBackup,
  KeptBackups,
} from '../../storage/backup/continuous/index.ts';
import { fullTimeoutMsOf, TargetFullError, type StoreCalls } from './store-calls.ts';

/** For so long, a node tries to remove an upload that has ended. A leader that uses the target removes it too. */
const removalMsMax = 86_400_000;

type Deps = {
  readonly target: string;
  readonly kept: KeptBackups;
  readonly openRepository: () => Promise<BackupRepository>;
  readonly calls: StoreCalls;
  readonly limits: Readonly<Record<'intervalMs' | 'backoffMsMax' | 'timeoutMs', number>>;
  readonly clock: Clock;
  /** Aborts when the node stops. */
  readonly closed: AbortSignal;
};

export class FullUploader {
  readonly id: string;
  /** Why the last attempt failed, until another stores something. */
  failure: BackupTargetError | undefined;
  /** The backup is complete, or never will be. */
  hasEnded = false;
  readonly #deps: Deps;
  readonly #cancel = new AbortController();
  readonly #meter: ProgressMeter;
  #repository: BackupRepository | undefined;
  #backup: KeptBackup | undefined;
  #storedBytes = 0;

  constructor(id: string, deps: Deps) {
    this.id = id;
    this.#deps = deps;
    this.#meter = new ProgressMeter(deps.clock);
  }

  get status(): BackupStatus['running'] {
    if (this.#backup === undefined) return undefined;
    const { doneBytes, totalBytes } = this.#backup;
    const remainingMs =
      this.failure === undefined ? this.#meter.remainingMs(totalBytes) : undefined;
    return { doneBytes, totalBytes, storedBytes: this.#storedBytes, remainingMs };
  }

  /** The cluster no longer waits for this backup. */
  cancel(): void {
    this.#cancel.abort();
  }

  /** Rejects only for a bug, or for damage on this node. */
  async run(): Promise<void> {
    const { kept, closed, limits, clock } = this.#deps;
    const signal = AbortSignal.any([closed, this.#cancel.signal]);
    const backoff = new Backoff({ first: limits.intervalMs, max: limits.backoffMsMax });
    try {
      while (!signal.aborted && !(await this.#attempt(signal, backoff))) {
        await pauseUntilAborted(clock, backoff.ms, signal);
        backoff.next();
      }
      if (closed.aborted) return;
      this.hasEnded = true;
      await kept.discard(this.id);
      await this.#removeUpload(backoff);
    } finally {
      this.#repository?.close();
    }
  }

  /** This also shows another leader that it need not wait. */
  async #removeUpload(backoff: Backoff): Promise<void> {
    const { closed, clock } = this.#deps;
    for (const until = clock.monotonic() + removalMsMax; clock.monotonic() < until;) {
      const failure = await this.#call(
        closed,
        async (uploads, how) => await uploads.removeAbandoned(({ id }) => id === this.id, how),
      );
      if (failure === undefined || closed.aborted) return;
      await pauseUntilAborted(clock, backoff.next(), closed);
    }
  }

  /** Returns false if another attempt may get further. On a full target, the pieces would take the space of the log. */
  async #attempt(signal: AbortSignal, backoff: Backoff): Promise<boolean> {
    const backup = await this.#deps.kept.find(this.id);
    this.#backup = backup;
    if (backup === undefined) return true;
    const onStored = (bytes: number): void => {
      this.#meter.record(backup.doneBytes);
      if (bytes <= this.#storedBytes) return;
      this.#storedBytes = bytes;
      this.failure = undefined;
      backoff.reset();
    };
    this.failure = await this.#call(
      signal,
      async (uploads, how) => await uploads.complete(backup, how, onStored),
    );
    return this.failure === undefined || this.failure instanceof TargetFullError;
  }

  async #call(
    signal: AbortSignal,
    use: (
      uploads: NonNullable<BackupRepository['uploads']>,
      how: { readonly signal: AbortSignal; readonly onProgress: () => void },
    ) => Promise<void>,
  ): Promise<BackupTargetError | undefined> {
    const { calls, target, limits, openRepository } = this.#deps;
    try {
      this.#repository ??= await calls.run(target, { ...limits, signal }, openRepository);
      const { uploads } = this.#repository;
      const timeoutMs = fullTimeoutMsOf(this.#repository, limits);
      await calls.run(target, { timeoutMs, signal }, async (own, onProgress) => {
        if (uploads !== undefined) await use(uploads, { signal: own, onProgress });
      });
      return undefined;
    } catch (error) {
      if (error instanceof BackupTargetError) return error;
      throw error;
    }
  }
}

/**
 * Puts a time limit on calls to a backup store. A call that outlives its abort, such as a write to a hung network file
 * system, holds one of the threads that the log needs too. So no other call starts until it has ended.
 */
import { BackupTargetError } from '../../api/index.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { codeOf, reasonOf, type ErrorReason } from '../../base/errors.ts';
import { InvariantError } from '../../base/invariant.ts';
import { CorruptionError, isUnderRepair } from '../../storage/index.ts';
import type { BackupRepository } from '../../storage/backup/continuous/index.ts';

/** A cause is replicated and shown on one line. */
const causeCharactersMax = 500;

/** In units of `timeoutMs`. An upload to S3 shows progress only after megabytes, and its client detects silence. */
const fullTimeouts = { directory: 4, s3: 120 };

export function fullTimeoutMsOf(
  repository: BackupRepository | undefined,
  { timeoutMs }: CallLimits,
): number {
  return fullTimeouts[repository?.medium ?? 'directory'] * timeoutMs;
}

export type CallLimits = {
  /** The call fails after this long without progress. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
};

/** `onProgress` restarts the time limit. */
export type StoreCall<Result> = (signal: AbortSignal, onProgress: () => void) => Promise<Result>;

export type CallRepository = <Result>(
  use: (store: BackupRepository, signal: AbortSignal, onProgress: () => void) => Promise<Result>,
) => Promise<Result>;

/** The store has refused a write for lack of space. */
export class TargetFullError extends BackupTargetError {
  readonly reason: ErrorReason = 'TARGET_FULL';
}

export class StoreCalls {
  readonly #clock: Clock;
  /** The targets of the calls that have timed out and not ended. */
  readonly #overdue = new Map<AbortController, string>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Rejects with `BackupTargetError`, unless the cause is a bug or damage on this node. */
  async run<Result>(target: string, limits: CallLimits, call: StoreCall<Result>): Promise<Result> {
    const { timeoutMs, signal } = limits;
    if (signal?.aborted === true || [...this.#overdue.values()].includes(target)) {
      throw noResponse(target);
    }
    const abort = new AbortController();
    let timer: Timer | undefined;
    let hasEnded = false;
    return await new Promise<Result>((resolve, reject) => {
      const abandon = (): void => {
        abort.abort();
        reject(noResponse(target));
      };
      const onProgress = (): void => {
        if (abort.signal.aborted || hasEnded) return;
        timer?.cancel();
        timer = this.#clock.after(timeoutMs, () => {
          this.#overdue.set(abort, target);
          abandon();
        });
      };
      onProgress();
      signal?.addEventListener('abort', abandon);
      call(abort.signal, onProgress)
        .finally(() => {
          // Work that the call leaves behind must not start the time limit again.
          hasEnded = true;
          timer?.cancel();
          signal?.removeEventListener('abort', abandon);
          this.#overdue.delete(abort);
        })
        .then(resolve, (error: unknown) => {
          const failure = asTargetError(error);
          const isFull = codeOf(error) === 'DISK_FULL';
          reject(isFull ? new TargetFullError(failure.message) : failure);
        });
    });
  }
}

function noResponse(target: string): BackupTargetError {
  return new BackupTargetError(`${target} does not respond`);
}

export function asTargetError(error: unknown): Error {
  const isFatal = error instanceof InvariantError || error instanceof CorruptionError;
  if (isFatal && !isUnderRepair(error)) return error;
  const cause = reasonOf(error);
  return new BackupTargetError(cause.replaceAll(/\p{Cc}+/gu, ' ').slice(0, causeCharactersMax));
}

/**
 * Finds out whether this node could continue the backup if it led. `backup start` tries only the nodes of its time, and a
 * node that joins later may lack the mount or the credentials.
 */
import { BackupTargetError, type TargetReach } from '../../api/index.ts';
import { Backoff } from '../../base/backoff.ts';
import type { ClusterId, NodeId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { pauseUntilAborted } from '../../base/waits.ts';
import type { BackupProgress, BackupState } from '../../storage/index.ts';
import type { BackupRepository } from '../../storage/backup/continuous/index.ts';
import { progressOf } from './progress.ts';
import { TargetFullError } from './store-calls.ts';

/** How often the node looks at its own state for whether a check is due. */
const pollMs = 1000;
/** Between two listings, and at most between two attempts after a failure. */
const checkMs = 300_000;
/** Between two writes. A store charges for them, but a key may lose its right to write. */
const writeMs = 3_600_000;
/**
 * After a success, a shorter failure is not reported. A network file system may show a new backup a minute late, and the
 * leader of an idle cluster takes as long to notice an outage of the store.
 */
const graceMs = 120_000;

export type TargetReachDeps = {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly clusterId: ClusterId;
  readonly nodeId: NodeId;
  readonly dataDirectory: string;
  /** Undefined once the setting has changed. */
  readonly state: () => BackupState | undefined;
  /** True for a member that does not lead now, but may later. */
  readonly isSuccessor: () => boolean;
  readonly call: <Result>(
    history: number | undefined,
    use: (repository: BackupRepository, signal: AbortSignal) => Promise<Result>,
  ) => Promise<Result>;
  readonly signal: AbortSignal;
};

/** Lasts for one setting. */
export class TargetReachCheck {
  readonly #deps: TargetReachDeps;
  readonly #backoff = new Backoff({ first: pollMs, max: checkMs });
  #isChecked = false;
  #problem = '';
  #isOnDataDisk: boolean | undefined;
  /** Monotonic. */
  #writeAt = 0;
  #failingSince: number | undefined;
  /** Monotonic. */
  #checkAt = 0;

  constructor(deps: TargetReachDeps) {
    this.#deps = deps;
  }

  get status(): TargetReach {
    return {
      isChecked: this.#isChecked,
      problem: this.#problem,
      isOnDataDisk: this.#isOnDataDisk === true,
    };
  }

  /** Rejects only for a bug. */
  async run(): Promise<void> {
    const { clock, signal, state, clusterId } = this.#deps;
    for (;;) {
      await pauseUntilAborted(clock, pollMs, signal);
      const current = signal.aborted ? undefined : state();
      if (current === undefined) return;
      await this.#step(current.setting.target, progressOf(current, clusterId));
    }
  }

  async #step(target: string, progress: BackupProgress): Promise<void> {
    const { clock, isSuccessor, dataDirectory, call } = this.#deps;
    // While the leader fails too, a failure here says nothing about this node. The next check follows the outage at once.
    if (progress.full === undefined || progress.problem !== undefined) {
      [this.#checkAt, this.#failingSince] = [0, undefined];
      return;
    }
    const checks = isSuccessor();
    // A change of role outdates the last result.
    if (clock.monotonic() < this.#checkAt && checks === this.#isChecked) return;
    const { history, full } = progress;
    const problem = await call(history, async (repository, signal) => {
      this.#isOnDataDisk = await repository.sharesDiskWith?.(dataDirectory);
      return checks ? await this.#findProblem(repository, target, full.index, signal) : '';
    }).catch((error: unknown) => {
      // A full target is the leader's to report.
      if (error instanceof TargetFullError) return '';
      if (error instanceof BackupTargetError) return error.message;
      throw error;
    });
    if (!this.#deps.signal.aborted) this.#record(checks ? problem : undefined);
  }

  /** Returns an empty text if there is none. */
  async #findProblem(
    repository: BackupRepository,
    target: string,
    fullIndex: number,
    signal: AbortSignal,
  ): Promise<string> {
    // A node that lags knows of a backup that retention may have replaced, so a newer one counts.
    const fulls = await repository.list({ kind: 'full', from: fullIndex, countMax: 1 }, signal);
    if (fulls.length === 0)
      return `it does not see the leader's backups there, so the nodes do not share ${target}`;
    // Only now, so that nothing is written below an empty mount point.
    const { clock, nodeId } = this.#deps;
    if (clock.monotonic() < this.#writeAt) return '';
    await repository.probe({ name: `reach-${nodeId}`, removes: true }, signal);
    this.#writeAt = clock.monotonic() + writeMs;
    return '';
  }

  /** `problem` is undefined if this node had no reason to check. */
  #record(problem: string | undefined): void {
    const { clock, logger } = this.#deps;
    const now = clock.monotonic();
    if (!problem) {
      if (this.#problem !== '' && problem === '') logger.info({}, 'the backup target is usable');
      [this.#isChecked, this.#problem, this.#failingSince] = [problem === '', '', undefined];
      this.#backoff.reset();
      this.#checkAt = now + checkMs;
      return;
    }
    this.#failingSince ??= now;
    this.#checkAt = now + this.#backoff.next();
    const hadPassed = this.#isChecked && this.#problem === '';
    if (hadPassed && now - this.#failingSince < graceMs) return;
    if (this.#problem === '')
      logger.warn({ reason: problem }, 'this node cannot use the backup target');
    [this.#isChecked, this.#problem] = [true, problem];
  }
}

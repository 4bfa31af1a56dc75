/** Holds the leader's progress and replicates it, one entry at a time and only when it has changed. */
import type { LogIndex, Term } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { RaftNode } from '../../raft/index.ts';
import { encodeCommand } from '../../storage/index.ts';
import type { BackupProgress } from '../../storage/index.ts';

/** The pause before a refused entry is proposed again. */
const retryMs = 500;

export type RecorderDeps = {
  readonly term: Term;
  readonly setAt: LogIndex;
  readonly node: () => Pick<RaftNode<unknown>, 'proposeInternal'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
};

export class ProgressRecorder {
  readonly #deps: RecorderDeps;
  #progress: BackupProgress;
  #recorded: BackupProgress;
  #isRecording = false;
  #isFinal = false;
  /** The cause of the last failure of each task that is failing. */
  readonly #failures = new Map<string, string>();

  constructor(progress: BackupProgress, deps: RecorderDeps) {
    this.#deps = deps;
    this.#progress = progress;
    this.#recorded = progress;
  }

  get progress(): BackupProgress {
    return this.#progress;
  }

  get isFinal(): boolean {
    return this.#isFinal;
  }

  /** Records `progress`, and ignores later updates. */
  finish(progress: BackupProgress): void {
    this.update(progress);
    this.#isFinal = true;
  }

  update(change: Partial<BackupProgress>): void {
    if (this.#isFinal) return;
    this.#progress = { ...this.#progress, ...change };
    this.#record();
  }

  /** Notes how a task's last step ended. The problem in the progress is that of the log, or else of the task that failed first. */
  report(task: string, cause: string | undefined): void {
    const { clock, logger } = this.#deps;
    if (cause === undefined) this.#failures.delete(task);
    else this.#failures.set(task, cause);
    const [first] = this.#failures.values();
    const message = this.#failures.get('log') ?? first;
    const { problem } = this.#progress;
    if (withoutNumbers(message) === withoutNumbers(problem?.message)) return;
    if (message === undefined) {
      logger.info({}, 'continuous backup works again');
      this.update({ problem: undefined });
    } else {
      logger.error({ cause: message }, 'continuous backup fails, and will be retried');
      this.update({ problem: { message, sinceMs: problem?.sinceMs ?? Math.floor(clock.wall()) } });
    }
  }

  #record(): void {
    const { term, setAt, node, clock, signal } = this.#deps;
    const progress = this.#progress;
    if (this.#isRecording || progress === this.#recorded || signal.aborted) return;
    this.#isRecording = true;
    const command = encodeCommand({ kind: 'recordBackup', term, setAt, progress });
    node().proposeInternal(term, command, ({ kind }) => {
      if (signal.aborted) return;
      if (kind === 'committed') this.#recorded = progress;
      clock.after(kind === 'committed' ? 0 : retryMs, () => {
        this.#isRecording = false;
        this.#record();
      });
    });
  }
}

/** Object names and request ids differ between retries. Recording each would make an idle cluster write for ever. */
function withoutNumbers(message: string | undefined): string | undefined {
  return message?.replaceAll(/\w*\d\w*/g, '');
}

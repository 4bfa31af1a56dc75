/**
 * A background task that proposes cleanup commands while this node is the leader (X-4, N-3). Only entries advance log
 * time, so an idle cluster would otherwise never expire anything. The sweeper decides when to propose; apply decides
 * what to delete. Progress is replicated state, so it survives restarts and elections.
 *
 * A deposed leader's command is harmless: it is appended only in its own term and ignored in any other.
 */
import type { Term, WallMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Backlog, RunningTask, Scheduler, Step, TaskName } from '../../base/scheduler.ts';
import { encodeCommand } from './command-codec.ts';
import type { InternalCommand } from './model/command.ts';

/** A step at the backlog's limit does this many times the work of one without a backlog. */
const paceMax = 8;
/**
 * A command that comes up again has changed nothing, as when the leader holds log time behind its wall clock (N-2). The
 * pause then doubles, from the first value to the second.
 */
const backoffMsMin = 10;
const backoffMsMax = 1000;

/** The work of one step. */
export type SweepWork = {
  /** At least one. */
  readonly commands: readonly InternalCommand[];
  /** The records that the step deals with. */
  readonly count: number;
  /** Nothing else is due. */
  readonly isLast: boolean;
  /** How late the oldest item is. Default: the time since the sweeper last caught up. */
  readonly lateMs?: number;
};

export type Sweep = {
  readonly name: TaskName;
  /** The polling interval. */
  readonly intervalMs: number;
  /** The sweep is behind when it is this late. */
  readonly lateMsMax: number;
  /** `pace` multiplies the size of a step. */
  readonly find: (
    wall: WallMs,
    term: Term,
    pace: number,
  ) => SweepWork | undefined | Promise<SweepWork | undefined>;
  /** For a command that does not list its work: returns a number that changes when it has had an effect. */
  readonly progress?: () => number;
  /** The backlog, if it has a measure besides lateness. The higher of the two ratios counts. */
  readonly backlog?: () => Backlog;
  /** See `Task`. */
  readonly allowedPerSecond?: () => number;
};

export type SweeperDeps = {
  readonly clock: Clock;
  readonly scheduler: Pick<Scheduler, 'start'>;
  /** Returns the current term if this node is the leader. */
  readonly leaderTerm: () => Term | undefined;
  /** Proposes a command in `term` only, and calls `settle` once on any outcome. */
  readonly propose: (term: Term, command: Uint8Array, settle: () => void) => void;
};

export class Sweeper {
  readonly #sweep: Sweep;
  readonly #deps: SweeperDeps;
  readonly #task: RunningTask;
  #isStopped = false;
  /** Ends the wait for proposals, which lasts for as long as there is no quorum. */
  #endWait: (() => void) | undefined;
  /** Since when the oldest item that the last step left over has been due. */
  #dueSince: number | undefined;
  /** The last step's first proposal. */
  #last: { readonly bytes: Uint8Array; readonly progress: number | undefined } | undefined;
  #backoffMs = 0;
  #isFinishing = false;

  constructor(sweep: Sweep, deps: SweeperDeps) {
    this.#sweep = sweep;
    this.#deps = deps;
    this.#task = deps.scheduler.start({
      name: sweep.name,
      allowedPerSecond: sweep.allowedPerSecond,
      backlog: () => this.#backlog,
      step: async () => await this.#step(),
    });
  }

  wake(): void {
    this.#task.wake();
  }

  /** Leaves the scheduler, and works without rest until it has caught up or is stopped. */
  async finish(): Promise<void> {
    this.#isFinishing = true;
    await this.#task.stop();
    let idleMs: number | undefined;
    while (idleMs === undefined) ({ idleMs } = await this.#step());
  }

  /** Stops proposing, and resolves once the search in progress ends. Safe to call twice. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#endWait?.();
    await this.#task.stop();
  }

  get #backlog(): Backlog {
    const lateMs = this.#dueSince === undefined ? 0 : this.#deps.clock.monotonic() - this.#dueSince;
    const { amount = lateMs / 1000, ratio = 0 } = this.#sweep.backlog?.() ?? {};
    return { amount, ratio: Math.max(ratio, lateMs / this.#sweep.lateMsMax) };
  }

  async #step(): Promise<Step> {
    const { clock, leaderTerm } = this.#deps;
    const { find, intervalMs } = this.#sweep;
    const startedAt = clock.monotonic();
    const term = this.#isStopped ? undefined : leaderTerm();
    const haste = this.#isFinishing ? 1 : Math.min(1, this.#backlog.ratio);
    const pace = 1 + Math.floor((paceMax - 1) * haste);
    const work = term === undefined ? undefined : await find(clock.wall(), term, pace);
    if (term === undefined || work === undefined || this.#isStopped) {
      this.#last = undefined;
      this.#dueSince = undefined;
      return { done: 0, idleMs: intervalMs };
    }
    const { commands, count, isLast, lateMs } = work;
    if (isLast) this.#dueSince = undefined;
    else if (lateMs === undefined) this.#dueSince ??= startedAt;
    else this.#dueSince = startedAt - lateMs;
    const encoded = commands.map((command) => encodeCommand(command));
    this.#noteProposal(encoded[0]);
    await this.#propose(term, encoded);
    if (this.#backoffMs > 0) return { done: 0, idleMs: this.#backoffMs };
    const idleMs = Math.max(0, startedAt + intervalMs - clock.monotonic());
    return isLast ? { done: count, idleMs } : { done: count };
  }

  async #propose(term: Term, commands: readonly Uint8Array[]): Promise<void> {
    let pending = commands.length;
    await new Promise<void>((resolve) => {
      this.#endWait = resolve;
      const settle = (): void => {
        pending -= 1;
        if (pending === 0) resolve();
      };
      for (const command of commands) this.#deps.propose(term, command, settle);
    });
  }

  #noteProposal(bytes: Uint8Array = new Uint8Array()): void {
    const last = this.#last;
    const progress = this.#sweep.progress?.();
    const isRepeat =
      last !== undefined && last.progress === progress && Buffer.compare(last.bytes, bytes) === 0;
    this.#backoffMs = isRepeat
      ? Math.min(Math.max(2 * this.#backoffMs, backoffMsMin), backoffMsMax)
      : 0;
    this.#last = { bytes, progress };
  }
}

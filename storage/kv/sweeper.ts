/**
 * A background task that proposes cleanup commands while this node is the leader (X-4, N-3). Only entries advance log
 * time, so an idle cluster would otherwise never expire anything. The sweeper decides when to propose; apply decides
 * what to delete. Progress is replicated state, so it survives restarts and elections.
 *
 * A deposed leader's command is harmless: it is appended only in its own term and ignored in any other.
 */
import { Backoff } from '../../base/backoff.ts';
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
const repeatPauseMs = { first: 10, max: 1000 };

/** A step whose work has `onSettled` ends once fewer commands than this are in flight. */
const inFlightMax = 8;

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
  /** Present if searches leave this work out until it is called, so that the next step need not wait for the commit. */
  readonly onSettled?: () => void;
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
  #inFlightCount = 0;
  /** Interrupts the wait for proposals, which lasts for as long as there is no quorum. */
  #endWait: (() => void) | undefined;
  /** Since when the oldest item that the last step left over has been due. */
  #dueSince: number | undefined;
  /** The first proposal that has settled since the last step. */
  #last: { readonly bytes: Uint8Array; readonly progress: number | undefined } | undefined;
  readonly #backoff = new Backoff(repeatPauseMs);
  #backoffMs = 0;
  #isFinishing = false;
  /** The scheduler's latest step. It takes none during `sweepDue`. */
  #scheduled: Promise<Step> | undefined;
  #isSweepingDue = false;

  constructor(sweep: Sweep, deps: SweeperDeps) {
    this.#sweep = sweep;
    this.#deps = deps;
    this.#task = deps.scheduler.start({
      name: sweep.name,
      allowedPerSecond: sweep.allowedPerSecond,
      backlog: () => this.#backlog,
      step: async () =>
        this.#isSweepingDue
          ? { done: 0, idleMs: sweep.intervalMs }
          : await (this.#scheduled = this.#step()),
    });
  }

  get name(): TaskName {
    return this.#sweep.name;
  }

  wake(): void {
    this.#task.wake();
  }

  /** Works without rest until all that is due has been applied. */
  async sweepDue(): Promise<void> {
    this.#isSweepingDue = true;
    await this.#scheduled;
    do await this.#waitUntilBelow(1);
    while ((await this.#step()).done > 0);
    this.#isSweepingDue = false;
  }

  /** Leaves the scheduler, and works without rest until it has caught up or is stopped. */
  async finish(): Promise<void> {
    this.#isFinishing = true;
    await this.#task.stop();
    let idleMs: number | undefined;
    while (idleMs === undefined) ({ idleMs } = await this.#step());
    await this.#waitUntilBelow(1);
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
      work?.onSettled?.();
      this.#last = undefined;
      this.#dueSince = undefined;
      return { done: 0, idleMs: intervalMs };
    }
    const { count, isLast, lateMs, onSettled } = work;
    if (isLast) this.#dueSince = undefined;
    else if (lateMs === undefined) this.#dueSince ??= startedAt;
    else this.#dueSince = startedAt - lateMs;
    this.#propose(term, work);
    await this.#waitUntilBelow(onSettled === undefined || this.#backoffMs > 0 ? 1 : inFlightMax);
    if (this.#backoffMs > 0) return { done: 0, idleMs: this.#backoffMs };
    const idleMs = Math.max(0, startedAt + intervalMs - clock.monotonic());
    return isLast ? { done: count, idleMs } : { done: count };
  }

  #propose(term: Term, { commands, onSettled }: SweepWork): void {
    const encoded = commands.map((command) => encodeCommand(command));
    const [bytes = new Uint8Array()] = encoded;
    const last = this.#last;
    const progress = this.#sweep.progress?.();
    const isRepeat =
      last !== undefined && last.progress === progress && Buffer.compare(last.bytes, bytes) === 0;
    if (!isRepeat) this.#backoff.reset();
    this.#backoffMs = isRepeat ? this.#backoff.next() : 0;
    this.#last = undefined;
    this.#inFlightCount += encoded.length;
    let pending = encoded.length;
    const settle = (): void => {
      pending -= 1;
      if (pending > 0) return;
      this.#inFlightCount -= encoded.length;
      this.#last ??= { bytes, progress };
      onSettled?.();
      this.#endWait?.();
    };
    for (const command of encoded) this.#deps.propose(term, command, settle);
  }

  async #waitUntilBelow(count: number): Promise<void> {
    while (this.#inFlightCount >= count && !this.#isStopped) {
      await new Promise<void>((resolve) => {
        this.#endWait = resolve;
      });
    }
  }
}

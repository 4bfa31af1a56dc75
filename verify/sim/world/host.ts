/**
 * One machine: its clocks, its disk, and at most one process. Every event for the process goes through `enter`, which
 * drops it if the process has died and delays it while the process is paused. So a dead process never runs again: its
 * timers, disk operations and messages never complete.
 *
 * The monotonic clock runs at its own rate (T-5) and may freeze with the machine (T-4). The wall clock runs at the same
 * rate, plus an offset that faults change.
 */
import { asMonotonicMs, asWallMs } from '../../../base/brand.ts';
import type { MonotonicMs, WallMs } from '../../../base/brand.ts';
import type { Clock, Timer } from '../../../base/clock.ts';
import type { Random } from '../../../base/random.ts';
import { SimDisk } from '../disk/sim-disk.ts';
import type { Crash } from '../disk/sim-disk.ts';
import { between, chance, streamOf } from '../seeded-random.ts';
import type { Scheduler, Task } from './scheduler.ts';

/** 2026-01-01, the wall time at which a run begins. */
const epochMs = 1_767_225_600_000;
/** Duration of an event-loop turn. */
const turnMs = { min: 0.01, max: 0.08 };
/** Fraction of the urgent callbacks that run within the same event. */
const urgentShare = 0.9;
const settled = Promise.resolve();
/**
 * Timer resolution. Without it, a timer that fires early by a rounding error and is set again would stop virtual time.
 */
const timerMsMin = 0.001;
const slackFromMs = 20;
/** A leader runs at least this often, to send heartbeats. */
const noticeMsDefault = 100;

export type HostOptions = {
  /** Starts at 1. */
  readonly number: number;
  readonly seed: number;
  /** Seconds on the monotonic clock per true second. */
  readonly clockRate: number;
  /** How long after a freeze the process may report a lease, although no read could use it. */
  readonly noticeMs?: number | undefined;
};

/** A callback that is scheduled to run in a process. */
class ProcessTask implements Task, Timer {
  isCancelled = false;
  /** For a timer: its due time on the monotonic clock, and the clock's total frozen time when it was set. */
  timer: { readonly dueMs: number; readonly frozenMs: number } | undefined;
  readonly bootCount: number;
  readonly callback: () => void;
  readonly #host: Host;

  constructor(host: Host, callback: () => void) {
    this.bootCount = host.bootCount;
    this.callback = callback;
    this.#host = host;
  }

  run(): void {
    this.#host.admit(this);
  }

  cancel(): void {
    this.isCancelled = true;
  }
}

export class Host {
  readonly number: number;
  readonly name: string;
  readonly clock: Clock;
  readonly disk: SimDisk;
  /** Its log was damaged, so a repair may drop entries that can never be committed (W-19). */
  hadLogDamage = false;
  readonly #scheduler: Scheduler;
  readonly #rate: number;
  readonly #noticeMs: number;
  readonly #random: Random;
  #crashInOperation: { readonly crash: Crash; readonly seed: number } = {
    crash: 'process crash',
    seed: 0,
  };
  #bootCount = 0;
  #isAlive = false;
  #pausedUntil = 0;
  /** The end of a pause that began within a synchronous step. */
  #stepEndsAt = 0;
  /** Callbacks that became due while the process was paused. */
  readonly #held = new Set<() => void>();
  /** The latest freeze of the monotonic clock, and the total of earlier ones. */
  #freeze = { from: 0, until: 0, earlierMs: 0 };
  /** When the process resumes after the latest freeze. */
  #awakeAt = -Infinity;
  #lastTurnAt = 0;
  /** Factor on the disk's latency. At infinity, operations never complete. */
  diskSlowness = 1;
  /** On the host's clock. */
  diskResumedAt = -Infinity;
  /** Added to the latency of each sync. */
  syncMs = 0;
  /** When a sync last completed, on the monotonic clock. */
  syncedAt = 0;
  /** How long the state machine rests after each entry; see `delayApplies`. */
  applyMs = 0;
  /** How long a new connection waits until the process accepts it. */
  acceptMs = 0;
  /** A timer of `slackFromMs` or more takes at least this long, so that idle hours cost few events. */
  timerSlackMs = 0;
  /** While the disk hangs: the operations that wait for it. */
  #hung: ProcessTask[] | undefined;
  #wallOffsetMs = 0;
  #highestOffsetMs = 0;
  /** Called when the process dies, for any reason. */
  onDeath: (reason: string) => void = () => undefined;
  /** Called before the process runs. */
  onRun: () => void = () => undefined;

  constructor({ number, seed, clockRate, noticeMs }: HostOptions, scheduler: Scheduler) {
    this.number = number;
    this.name = `n${number}`;
    this.#scheduler = scheduler;
    this.#rate = clockRate;
    this.#noticeMs = noticeMs ?? noticeMsDefault;
    this.#random = streamOf(seed, `host ${number}`);
    this.wallOffsetMs = epochMs + Math.floor(between(this.#random, -500, 500));
    this.disk = new SimDisk(Math.floor(this.#random.next() * 2 ** 32), {
      wait: (isSync) =>
        new Promise<void>((resolve) => {
          if (this.diskSlowness === Infinity) return;
          const done = (): void => {
            if (isSync) this.syncedAt = this.localMs;
            resolve();
          };
          if (this.#hung !== undefined) this.#hung.push(new ProcessTask(this, done));
          else this.enter(this.#diskDelay() + (isSync ? this.syncMs : 0), done);
        }),
    });
    this.disk.onDown = () => {
      this.kill('stopped in the middle of a disk operation');
      this.loseCache(this.#crashInOperation.crash, this.#crashInOperation.seed);
    };
    this.clock = this.#makeClock();
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  /** Number of processes started so far; identifies the current one. */
  get bootCount(): number {
    return this.#bootCount;
  }

  get isPaused(): boolean {
    return this.#pausedUntil > this.#scheduler.now;
  }

  /** How far the running code is ahead of virtual time, after `pauseWithinStep`. */
  get aheadMs(): number {
    return Math.max(0, this.#stepEndsAt - this.#scheduler.now);
  }

  /** The monotonic clock. */
  get localMs(): number {
    return this.#steadyMs() - this.#frozenMs() * this.#rate;
  }

  /** True while the monotonic clock is frozen, and until the process must have noticed. */
  get isClockInDoubt(): boolean {
    return this.#scheduler.now < this.#awakeAt + this.#noticeMs;
  }

  /** The monotonic clock as if it had never frozen. */
  #steadyMs(): number {
    return 1000 * this.number + (this.#scheduler.now + this.aheadMs) * this.#rate;
  }

  #frozenMs(): number {
    const { from, until, earlierMs } = this.#freeze;
    return earlierMs + Math.min(this.#scheduler.now, until) - from;
  }

  /** The wall clock is `#steadyMs` plus this. */
  get wallOffsetMs(): number {
    return this.#wallOffsetMs;
  }

  set wallOffsetMs(offsetMs: number) {
    this.#wallOffsetMs = offsetMs;
    this.#highestOffsetMs = Math.max(this.#highestOffsetMs, offsetMs);
  }

  get wallMs(): number {
    return this.#steadyMs() + this.#wallOffsetMs;
  }

  /** An upper bound of every time that the wall clock has shown. */
  get latestWallMs(): number {
    return this.#steadyMs() + this.#highestOffsetMs;
  }

  /** Starts a process. */
  boot(): void {
    this.#bootCount += 1;
    this.#isAlive = true;
    this.#endPause();
  }

  /** Kills the process at once. Its writes stay in the page cache. */
  kill(reason: string): void {
    if (!this.#isAlive) return;
    this.#isAlive = false;
    this.onDeath(reason);
  }

  /** Applies the crash to the disk. Call only after `kill`. */
  loseCache(crash: Crash, seed: number): void {
    this.disk.crash(crash, seed);
    if (this.diskSlowness === Infinity) this.diskSlowness = 1;
  }

  /** Crashes the process during the `n`th disk operation from now. */
  crashInOperation(n: number, crash: Crash, seed: number): void {
    this.#crashInOperation = { crash, seed };
    this.disk.crashAtNth(n);
  }

  get isDiskHung(): boolean {
    return this.#hung !== undefined || this.diskSlowness === Infinity;
  }

  /** No disk operation that begins from now on completes before `resumeDisk`, even after a restart. */
  hangDisk(): void {
    this.#hung ??= [];
  }

  resumeDisk(): void {
    for (const task of this.#hung ?? []) this.#scheduler.plan(this.#scheduler.now, task);
    this.#hung = undefined;
    this.diskResumedAt = this.localMs;
  }

  endSlowness(): void {
    this.syncMs = 0;
    this.acceptMs = 0;
    this.applyMs = 0;
    this.resumeDisk();
  }

  /** Pauses the process while its clocks keep running. */
  pause(durationMs: number): void {
    this.#pausedUntil = Math.max(this.#pausedUntil, this.#scheduler.now + durationMs);
    if (this.isClockInDoubt) this.#awakeAt = this.#pausedUntil;
  }

  /**
   * Pauses the process between two statements. Virtual time cannot pass there, so the rest of the step runs at once,
   * on clocks that already show the end of the pause. Nothing can end such a pause early.
   */
  pauseWithinStep(durationMs: number): void {
    this.#stepEndsAt = this.#scheduler.now + this.aheadMs + durationMs;
    this.pause(this.aheadMs);
  }

  /**
   * Like `pause`, but also freezes the monotonic clock, as a VM migration does. Returns false if the process is already
   * paused.
   */
  freeze(durationMs: number): boolean {
    if (this.isPaused) return false;
    const { now } = this.#scheduler;
    this.#freeze = { from: now, until: now + durationMs, earlierMs: this.#frozenMs() };
    this.#awakeAt = now + durationMs;
    this.pause(durationMs);
    return true;
  }

  /** Ends a pause early. Timers that are due fire now. */
  resume(): void {
    this.#endPause();
    for (const run of this.#held) this.#scheduler.after(0, run);
    this.#held.clear();
  }

  /**
   * Runs `callback` in the current process after `delay` ms of virtual time. Waits out a pause, and does nothing if the
   * process dies.
   */
  enter(delay: number, callback: () => void): Timer {
    const task = new ProcessTask(this, callback);
    this.#scheduler.plan(this.#scheduler.now + delay, task);
    return task;
  }

  /** Runs a callback that has become due. */
  admit(task: ProcessTask): void {
    if (task.isCancelled || !this.#isAlive || task.bootCount !== this.#bootCount) return;
    if (this.isPaused) {
      this.#hold(task);
      return;
    }
    this.onRun();
    const { timer, callback } = task;
    const wasFrozen = timer !== undefined && this.#frozenMs() !== timer.frozenMs;
    if (wasFrozen && this.localMs < timer.dueMs) this.#afterLocal(timer.dueMs - this.localMs, task);
    else callback();
  }

  /**
   * Like `enter`, but synchronous unless the process is paused. Call it last in an event that has run no other process.
   */
  enterNow(callback: () => void): void {
    if (!this.#isAlive) return;
    if (this.isPaused) this.enter(0, callback);
    else {
      this.onRun();
      callback();
    }
  }

  /** Defers the callback until the pause ends, on time or early. */
  #hold(task: ProcessTask): void {
    let hasRun = false;
    const run = (): void => {
      this.#held.delete(run);
      if (hasRun || task.isCancelled || !this.#isAlive || task.bootCount !== this.#bootCount)
        return;
      if (this.isPaused) {
        this.#held.add(run);
        this.#scheduler.at(this.#pausedUntil, run);
      } else {
        hasRun = true;
        this.admit(task);
      }
    };
    run();
  }

  #endPause(): void {
    this.#pausedUntil = this.#stepEndsAt;
    this.#freeze.until = Math.min(this.#freeze.until, this.#scheduler.now);
    this.#awakeAt = Math.min(this.#awakeAt, this.#scheduler.now);
  }

  /** Schedules the callback for when the monotonic clock has advanced by `delayMs`. */
  #afterLocal(delayMs: number, task: ProcessTask): Timer {
    task.timer = { dueMs: this.localMs + delayMs, frozenMs: this.#frozenMs() };
    const realMs = delayMs === 0 ? 0 : Math.max(timerMsMin, delayMs / this.#rate);
    this.#scheduler.plan(this.#scheduler.now + this.aheadMs + realMs, task);
    return task;
  }

  #makeClock(): Clock {
    return {
      monotonic: (): MonotonicMs => asMonotonicMs(this.localMs),
      wall: (): WallMs => asWallMs(Math.floor(this.#steadyMs() + this.wallOffsetMs)),
      after: (delayMs, callback): Timer =>
        this.#afterLocal(
          delayMs < slackFromMs ? delayMs : Math.max(delayMs, this.timerSlackMs),
          new ProcessTask(this, callback),
        ),
      soon: (callback, isUrgent = false): void => {
        // The real clock always runs urgent callbacks this way. The other way is also allowed, and gives more
        // interleavings.
        if (isUrgent && chance(this.#random, urgentShare)) {
          const task = new ProcessTask(this, callback);
          void settled.then(() => this.admit(task));
          return;
        }
        const { now } = this.#scheduler;
        const at = Math.max(now, this.#lastTurnAt) + between(this.#random, turnMs.min, turnMs.max);
        this.#lastTurnAt = at;
        this.enter(at - now, callback);
      },
    };
  }

  #diskDelay(): number {
    const usual = between(this.#random, 0.1, 0.8);
    const tail = chance(this.#random, 0.02) ? between(this.#random, 2, 30) : 0;
    return (usual + tail) * this.diskSlowness;
  }
}

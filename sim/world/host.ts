/**
 * One machine: its clocks, its disk, and at most one process on it. Everything that a process hears of the world goes
 * through `enter`, which drops it when the process has died and delays it while the process is stopped. So a
 * dead process simply never runs again: its timers, its disk operations and its messages end in nothing.
 *
 * The monotonic clock runs at a rate of its own (T-5), and may stand still with its machine (T-4); the wall clock goes on at that
 * rate, plus an offset that faults change.
 */
import { asMonotonicMs, asWallMs } from '../../base/brand.ts';
import type { MonotonicMs, WallMs } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import { SimDisk } from '../disk/sim-disk.ts';
import type { Crash } from '../disk/sim-disk.ts';
import { between, chance, streamOf } from '../seeded-random.ts';
import type { Scheduler, Task } from './scheduler.ts';

/** 2026-01-01, as a wall clock shows it when a run begins. */
const epochMs = 1_767_225_600_000;
/** A turn of the event loop, from shortest to longest. */
const turnMs = { min: 0.01, max: 0.08 };
/** Share of the urgent callbacks that come within the same event. */
const urgentShare = 0.9;
const settled = Promise.resolve();
/** As timers are no finer: one that fires a rounding error early, and is set again for the rest, would stop the time of the world. */
const timerMsMin = 0.001;
/** A leader runs at least once in this time, for its heartbeats. */
const noticeMs = 100;

export type HostOptions = {
  /** Counts from 1. */
  readonly number: number;
  readonly seed: number;
  /** Seconds on the monotonic clock per second. */
  readonly clockRate: number;
};

/** A callback on its way into a process. */
class Visit implements Task, Timer {
  isCancelled = false;
  /** Of a timer: what the monotonic clock must show, and for how long that had stood still when the timer was set. */
  timer: { readonly dueMs: number; readonly stoodStillMs: number } | undefined;
  readonly life: number;
  readonly callback: () => void;
  readonly #host: Host;

  constructor(host: Host, callback: () => void) {
    this.life = host.life;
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
  readonly #scheduler: Scheduler;
  readonly #rate: number;
  readonly #random: Random;
  #crashInOperation: { readonly crash: Crash; readonly seed: number } = {
    crash: 'process crash',
    seed: 0,
  };
  #life = 0;
  #isAlive = false;
  #pausedUntil = 0;
  /** What came while the process stood still. */
  readonly #held = new Set<() => void>();
  /** The latest time for which the monotonic clock stood still, and for how long it had before. */
  #standstill = { from: 0, until: 0, earlierMs: 0 };
  /** When the process runs again after the latest standstill. */
  #awakeAt = -Infinity;
  #lastTurnAt = 0;
  /** How many times longer than usual the disk takes; infinite: it never answers. */
  diskSlowness = 1;
  #wallOffsetMs = 0;
  #highestOffsetMs = 0;
  /** Called when the process dies, whatever it dies of. */
  onDeath: (reason: string) => void = () => undefined;
  /** Called before the process runs. */
  onRun: () => void = () => undefined;

  constructor({ number, seed, clockRate }: HostOptions, scheduler: Scheduler) {
    this.number = number;
    this.name = `n${number}`;
    this.#scheduler = scheduler;
    this.#rate = clockRate;
    this.#random = streamOf(seed, `host ${number}`);
    this.wallOffsetMs = epochMs + Math.floor(between(this.#random, -500, 500));
    this.disk = new SimDisk(Math.floor(this.#random.next() * 2 ** 32), {
      wait: () =>
        new Promise<void>((resolve) => {
          if (this.diskSlowness === Infinity) return;
          this.enter(this.#diskDelay(), resolve);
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

  /** Counts the processes that ran here. */
  get life(): number {
    return this.#life;
  }

  get isPaused(): boolean {
    return this.#pausedUntil > this.#scheduler.now;
  }

  /** What the monotonic clock shows, whether or not anybody runs to look at it. */
  get localMs(): number {
    return this.#steadyMs() - this.#stoodStillMs() * this.#rate;
  }

  /** True while the monotonic clock stands still, and until the process must have noticed it. */
  get isClockInDoubt(): boolean {
    return this.#scheduler.now < this.#awakeAt + noticeMs;
  }

  /** What the monotonic clock would show if it had never stood still. */
  #steadyMs(): number {
    return 1000 * this.number + this.#scheduler.now * this.#rate;
  }

  #stoodStillMs(): number {
    const { from, until, earlierMs } = this.#standstill;
    return earlierMs + Math.min(this.#scheduler.now, until) - from;
  }

  /** Added to what the monotonic clock would show without standstills to give the wall clock. */
  get wallOffsetMs(): number {
    return this.#wallOffsetMs;
  }

  set wallOffsetMs(offsetMs: number) {
    this.#wallOffsetMs = offsetMs;
    this.#highestOffsetMs = Math.max(this.#highestOffsetMs, offsetMs);
  }

  /** At least what the wall clock ever showed. */
  get latestWallMs(): number {
    return this.#steadyMs() + this.#highestOffsetMs;
  }

  /** Starts a process. */
  boot(): void {
    this.#life += 1;
    this.#isAlive = true;
    this.#endPause();
  }

  /** The process ends at once, between two instructions. What it wrote stays in the page cache. */
  kill(reason: string): void {
    if (!this.#isAlive) return;
    this.#isAlive = false;
    this.onDeath(reason);
  }

  /** What the crash leaves on the disk. Only after `kill`. */
  loseCache(crash: Crash, seed: number): void {
    this.disk.crash(crash, seed);
    if (this.diskSlowness === Infinity) this.diskSlowness = 1;
  }

  /** The process will die while the `n`th disk operation from now is under way. */
  crashInOperation(n: number, crash: Crash, seed: number): void {
    this.#crashInOperation = { crash, seed };
    this.disk.crashAtNth(n);
  }

  /** The process does not run for `durationMs`; its clocks go on. */
  pause(durationMs: number): void {
    this.#pausedUntil = Math.max(this.#pausedUntil, this.#scheduler.now + durationMs);
    if (this.isClockInDoubt) this.#awakeAt = this.#pausedUntil;
  }

  /** Like `pause`, but the monotonic clock stands still, too, as when a virtual machine is moved. False if it is stopped already. */
  freeze(durationMs: number): boolean {
    if (this.isPaused) return false;
    const { now } = this.#scheduler;
    this.#standstill = { from: now, until: now + durationMs, earlierMs: this.#stoodStillMs() };
    this.#awakeAt = now + durationMs;
    this.pause(durationMs);
    return true;
  }

  /** Ends a pause early: timers that are due fire now. */
  resume(): void {
    this.#endPause();
    for (const run of this.#held) this.#scheduler.after(0, run);
    this.#held.clear();
  }

  /** Calls back in the present process in `delay` ms of real time, unless it dies before, and not while it is stopped. */
  enter(delay: number, callback: () => void): Timer {
    const visit = new Visit(this, callback);
    this.#scheduler.plan(this.#scheduler.now + delay, visit);
    return visit;
  }

  /** The time of `visit` has come. */
  admit(visit: Visit): void {
    if (visit.isCancelled || !this.#isAlive || visit.life !== this.#life) return;
    if (this.isPaused) {
      this.#hold(visit);
      return;
    }
    this.onRun();
    const { timer, callback } = visit;
    const hasStoodStill = timer !== undefined && this.#stoodStillMs() !== timer.stoodStillMs;
    if (hasStoodStill && this.localMs < timer.dueMs)
      this.#afterLocal(timer.dueMs - this.localMs, visit);
    else callback();
  }

  /** Like `enter`, but at once if the process runs. To be called as the last act of an event that ran nobody else. */
  enterNow(callback: () => void): void {
    if (!this.#isAlive) return;
    if (this.isPaused) this.enter(0, callback);
    else {
      this.onRun();
      callback();
    }
  }

  /** Until the pause ends, as planned or early. */
  #hold(visit: Visit): void {
    let isOver = false;
    const run = (): void => {
      this.#held.delete(run);
      if (isOver || visit.isCancelled || !this.#isAlive || visit.life !== this.#life) return;
      if (this.isPaused) {
        this.#held.add(run);
        this.#scheduler.at(this.#pausedUntil, run);
      } else {
        isOver = true;
        this.admit(visit);
      }
    };
    run();
  }

  #endPause(): void {
    this.#pausedUntil = 0;
    this.#standstill.until = Math.min(this.#standstill.until, this.#scheduler.now);
    this.#awakeAt = Math.min(this.#awakeAt, this.#scheduler.now);
  }

  /** Fires when the monotonic clock has gone on by `delayMs`. */
  #afterLocal(delayMs: number, visit: Visit): Timer {
    visit.timer = { dueMs: this.localMs + delayMs, stoodStillMs: this.#stoodStillMs() };
    const realMs = delayMs === 0 ? 0 : Math.max(timerMsMin, delayMs / this.#rate);
    this.#scheduler.plan(this.#scheduler.now + realMs, visit);
    return visit;
  }

  #makeClock(): Clock {
    return {
      monotonic: (): MonotonicMs => asMonotonicMs(this.localMs),
      wall: (): WallMs => asWallMs(Math.floor(this.#steadyMs() + this.wallOffsetMs)),
      after: (delayMs, callback): Timer => this.#afterLocal(delayMs, new Visit(this, callback)),
      soon: (callback, isUrgent = false): void => {
        // A real clock always does this; the other way is allowed, and lets more come in between.
        if (isUrgent && chance(this.#random, urgentShare)) {
          const visit = new Visit(this, callback);
          void settled.then(() => this.admit(visit));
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

/**
 * The time of a database in memory, which a test moves with `advance` or a fake `Date`. Only wall time moves. Timers and
 * monotonic time stay real, so a jump fails no call, and costs only what falls due in it.
 */
import { asWallMs } from '../../base/brand.ts';
import type { WallMs } from '../../base/brand.ts';
import { pause, withWall } from '../../base/clock.ts';
import type { Clock, TestTime, Timer } from '../../base/clock.ts';
import { isDateFake, realWall } from '../../base/real-time.ts';
import { nextTurn } from '../../base/waits.ts';
import type { NodeParts } from '../node.ts';

/** A jump stops at this many due times. The rest of it counts as an outage, since a year may have millions of ticks. */
const stopsMax = 1000;
/** How often a fake `Date` is read while no request arrives. */
const pollMs = 50;
/** A slower handler is not awaited: it may be waiting for the test, or for a fake timer. */
const handlerMsMax = 1000;
/** A delivery takes far fewer turns of the event loop. Longer activity is the program's own. */
const turnsMax = 100;
/** A later time may have no ticks. */
const timeMsMax = 32_503_680_000_000;
/** A fake date this near to the real one is the present. */
const presentMs = 60_000;
const realDate = realWall();

type Parts = Pick<NodeParts, 'stores' | 'streams' | 'sweepDue'>;

export class MemoryTime implements TestTime {
  /** For the node. Its wall time is 0 until `start`, so that log time can begin at whatever date a test sets. */
  readonly clock: Clock;
  readonly #system: Clock;
  #parts: Parts | undefined;
  #onFatal: ((error: unknown) => void) | undefined;
  #poll: Timer | undefined;
  /** The time that the program has asked for, and the time that the node has reached. */
  #wantedMs = 0;
  #reachedMs = 0;
  /** The wanted time is `Date` plus these two: the sum of the advances, and how far `Date` has gone back. */
  #advancedMs = 0;
  #rewoundMs = 0;
  /** The real date stands still during an advance, so that the result does not depend on the machine's speed. */
  #heldDateMs: number | undefined;
  #lastDateMs = 0;
  #isFake = false;
  #hasJumped = false;
  /** Neither rejects. */
  #jumping: Promise<void> | undefined;
  #advancing: Promise<unknown> | undefined;
  /** Counts that show whether the node and the consumers are at work. */
  #taskCount = 0;
  #deliveryCount = 0;
  readonly #handlers = new Set<Promise<unknown>>();

  /** The wall time of `system` must be that of `Date`. */
  constructor(system: Clock) {
    this.#system = system;
    this.clock = {
      ...withWall(system, () => this.#nodeTime()),
      soon: (callback, isUrgent) => {
        this.#taskCount += 1;
        system.soon(callback, isUrgent);
      },
    };
  }

  start(parts: Parts, onFatal: (error: unknown) => void): void {
    this.#parts = parts;
    this.#onFatal = onFatal;
    const poll = (): void => {
      void this.follow();
      this.#poll = this.#system.after(pollMs, poll);
    };
    poll();
  }

  async stop(): Promise<void> {
    this.#parts = undefined;
    this.#poll?.cancel();
    await this.#jumping;
  }

  now(): WallMs {
    if (this.#parts === undefined) return asWallMs(this.#wantedMs);
    const isFake = isDateFake();
    const dateMs = (isFake ? undefined : this.#heldDateMs) ?? this.#system.wall();
    // The return from a fake past to the present is no step forward, even if the next test has faked that already.
    const hasReturned =
      dateMs - this.#lastDateMs > presentMs && Math.abs(dateMs - realDate()) < presentMs;
    if (this.#isFake && (!isFake || hasReturned)) this.#rewoundMs = 0;
    this.#lastDateMs = dateMs;
    const logMs = this.#parts.stores.stateMachine.now;
    const earliestMs = logMs === 0 ? 0 : Math.max(logMs, this.#wantedMs);
    this.#rewoundMs = Math.max(this.#rewoundMs, earliestMs - dateMs - this.#advancedMs);
    const wantedMs = Math.min(dateMs + this.#advancedMs + this.#rewoundMs, timeMsMax);
    this.#hasJumped ||= (isFake || this.#isFake) && wantedMs !== this.#wantedMs;
    this.#isFake = isFake;
    this.#wantedMs = wantedMs;
    return asWallMs(wantedMs);
  }

  /** Returns a promise unless the node has reached the wanted time. Requests wait for it. */
  follow(stops = stopsMax): Promise<void> | undefined {
    const toMs = this.now();
    if (!this.#hasJumped) return this.#jumping;
    this.#hasJumped = false;
    const jumping = Promise.resolve(this.#jumping)
      .then(() => this.#jump(toMs, this.#isFake ? stops : 0))
      .catch(this.#onFatal)
      .then(() => {
        if (this.#jumping === jumping) this.#jumping = undefined;
      });
    this.#jumping = jumping;
    return jumping;
  }

  advance(ms: number, timeoutMs: number): Promise<void> {
    const advancing = Promise.resolve(this.#advancing).then(async () => {
      this.#heldDateMs = isDateFake() ? undefined : this.#system.wall();
      try {
        await this.#advance(ms, timeoutMs);
      } finally {
        this.#heldDateMs = undefined;
      }
    });
    this.#advancing = advancing.catch(() => undefined);
    return advancing;
  }

  onDelivery(handled?: Promise<unknown>): void {
    this.#deliveryCount += 1;
    if (handled === undefined) return;
    this.#handlers.add(handled);
    void handled.then(() => this.#handlers.delete(handled));
  }

  #nodeTime(): WallMs {
    const wantedMs = this.now();
    const isSteady = this.#parts !== undefined && !this.#hasJumped && this.#jumping === undefined;
    if (isSteady) this.#reachedMs = wantedMs;
    return asWallMs(this.#reachedMs);
  }

  /** Lets the handlers run at each due time, because what they enqueue or fail may fall due in the same advance. */
  async #advance(ms: number, timeoutMs: number): Promise<void> {
    if (this.now() + ms > timeMsMax)
      throw new TypeError(`advanceTime cannot go beyond the year 2999: received ${ms}`);
    await this.follow();
    let [leftMs, stepMs] = [ms, 0];
    for (let stops = 0; this.#parts !== undefined; stops += 1) {
      const { dispatcher } = this.#parts.streams;
      this.#advancedMs += stepMs;
      leftMs -= stepMs;
      this.#hasJumped = true;
      await this.follow(0);
      await this.#settle(timeoutMs);
      if (leftMs === 0) return;
      const nowMs = this.#reachedMs;
      const dueMs = Math.min(await this.#nextTick(nowMs + leftMs), dispatcher.nextDueMs(nowMs));
      stepMs = stops < stopsMax ? Math.min(leftMs, dueMs - nowMs) : leftMs;
    }
  }

  /** Waits for no handler, because the requests of handlers wait for it. */
  async #jump(toMs: number, stops: number): Promise<void> {
    for (let left = stops; this.#parts !== undefined; left -= 1) {
      const { sweepDue, streams } = this.#parts;
      this.#reachedMs = left > 0 ? await this.#nextTick(toMs) : toMs;
      await sweepDue();
      if (this.#reachedMs === toMs) return streams.dispatcher.onTimeJump();
    }
  }

  async #nextTick(untilMs: number): Promise<number> {
    const sweeps = this.#parts?.stores.stateMachine.sweeps;
    return (await sweeps?.findNextTick(this.#reachedMs, untilMs)) ?? untilMs;
  }

  /** Waits until the node is idle, and the due messages are handled. */
  async #settle(timeoutMs: number): Promise<void> {
    const system = this.#system;
    const startedAt = system.monotonic();
    let deliveredAt = startedAt;
    for (let turns = 0, idleTurns = 0; idleTurns < 2 && turns < turnsMax;) {
      const [tasks, deliveries] = [this.#taskCount, this.#deliveryCount];
      await nextTurn(system);
      const isIdle = tasks === this.#taskCount;
      const isHandling = this.#handlers.size > 0;
      if (isIdle && isHandling) await pause(system, 1);
      turns = isHandling || deliveries !== this.#deliveryCount ? 0 : turns + 1;
      idleTurns = isIdle && turns > 0 ? idleTurns + 1 : 0;
      if (deliveries !== this.#deliveryCount) deliveredAt = system.monotonic();
      if (system.monotonic() - deliveredAt > handlerMsMax) this.#handlers.clear();
      if (deliveredAt - startedAt > timeoutMs) {
        throw new Error(
          `advanceTime stopped, because messages were still due after ${timeoutMs} ms; if no handler enqueues endlessly, raise the timeoutMs of openKv`,
        );
      }
    }
  }
}

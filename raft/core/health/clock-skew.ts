/**
 * The status of this node's wall clock (N-2). Entries carry the leader's wall time and log time never goes back, so a
 * leader whose clock is far ahead would irreversibly expire keys and sessions early. A node that knows its clock is
 * skewed therefore delays campaigning, and as leader transfers leadership.
 *
 * Neither safety nor liveness depends on this: the delay expires, so a node with the only complete log is still
 * elected.
 */
import { asWallMs } from '../../../base/brand.ts';
import type { MonotonicMs, WallMs } from '../../../base/brand.ts';
import type { CoreConfig } from '../config.ts';
import type { CoreEvent } from '../ready.ts';
import type { ClockStatus } from '../../../base/node-state.ts';

/** Election timeouts after the last measurement during which a skewed node lets others campaign first. */
const delayTimeouts = 5;
/** Hysteresis: the alarm clears only below this fraction of the limit. */
const recoveryFraction = 0.9;

export class ClockSkew {
  readonly #config: CoreConfig;
  readonly #events: CoreEvent[];
  /** Wall clock minus monotonic clock; undefined before the first sample. */
  #offsetMs: number | undefined;
  #status: ClockStatus = { kind: 'unknown' };
  #measuredAt = -Infinity;

  constructor(config: CoreConfig, events: CoreEvent[]) {
    this.#config = config;
    this.#events = events;
  }

  get status(): ClockStatus {
    return this.#status;
  }

  get offsetMs(): number | undefined {
    return this.#offsetMs;
  }

  onWallClock(wall: WallMs, now: MonotonicMs): void {
    this.#offsetMs = wall - now;
  }

  /** Returns the wall time at `now`; undefined before the first sample. */
  wallAt(now: MonotonicMs): WallMs | undefined {
    if (this.#offsetMs === undefined) return undefined;
    return asWallMs(Math.max(0, Math.round(now + this.#offsetMs)));
  }

  /** The leader, possibly this node, measured this clock as `skewMs` ahead. */
  onMeasured(skewMs: number, now: MonotonicMs): void {
    const { clockSkewMsMax } = this.#config;
    const bound = this.#status.kind === 'off' ? clockSkewMsMax * recoveryFraction : clockSkewMsMax;
    this.#measuredAt = now;
    this.#become({ kind: Math.abs(skewMs) > bound ? 'off' : 'right', skewMs });
  }

  /** This node leads, and the voters' clocks disagree with no majority. */
  onDisputed(spreadMs: number): void {
    this.#become({ kind: 'disputed', spreadMs });
  }

  /** No measurement is available. A skew alarm stays until a measurement clears it. */
  onUnknown(): void {
    if (this.#status.kind === 'disputed') this.#become({ kind: 'unknown' });
  }

  /** True if this node must let others campaign first. */
  isHeldBack(now: MonotonicMs): boolean {
    const delayMs = delayTimeouts * this.#config.electionTimeoutMs;
    return this.#status.kind === 'off' && now - this.#measuredAt < delayMs;
  }

  /** Emits an event only when an alarm starts or ends. */
  #become(status: ClockStatus): void {
    const before = this.#status;
    this.#status = status;
    if (before.kind !== status.kind && (isAlarm(before) || isAlarm(status))) {
      this.#events.push({ kind: 'clockChanged', clock: status });
    }
  }
}

function isAlarm({ kind }: ClockStatus): boolean {
  return kind === 'off' || kind === 'disputed';
}

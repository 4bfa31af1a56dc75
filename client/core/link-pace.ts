/**
 * What a channel knows about the speed of its link, so that timeouts measure silence and not the time of a message.
 * A slow transfer excuses every call of the channel, because those queue behind it. A quick one excuses no other call:
 * behind a load balancer, that call may be at a frozen node.
 */
import { streamedReadMsMax } from '../../api/limits.ts';
import type { Clock, Timer } from '../../base/clock.ts';

/** No transfer extends a timeout by more than this. */
export const transferMsMax = streamedReadMsMax;
/** Other calls' transfers excuse a missing response for at most this long: they may come from another node. */
export const queuedMsMax = 30_000;
const slowTransferMs = 100;
/** The timeouts themselves allow for a round trip below the minimum. */
const roundTripMs = { min: 500, max: 6000 };
/** Requests whose progress is hidden get the time that they take at 128 kbit/s. */
const hiddenUpload = { bytesPerMs: 16, bytesMin: 16_384, msMax: 45_000 };
const recheckMs = 1000;

/** Call this as bytes cross the link, with whether they leave a message incomplete. */
export type OnBytes = (isPartial: boolean) => void;

export class LinkPace {
  readonly #clock: Clock;
  #delayMs = 0;
  #slowAt = -Infinity;
  /** The latest bytes of a message that is still incomplete. */
  #partial: { readonly of: OnBytes; readonly at: number } | undefined;
  #hiddenBytes = 0;
  #hiddenSince = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** What a long round trip adds to each timeout. */
  get delayMs(): number {
    return this.#delayMs;
  }

  /** When a transfer last advanced, on the monotonic clock. */
  get movedAt(): number {
    const assumedAt = Math.min(this.#hiddenUntil, this.#clock.monotonic());
    return Math.max(this.#seenAt, assumedAt);
  }

  /** The same, without uploads that are only assumed to move. */
  get #seenAt(): number {
    return Math.max(this.#slowAt, this.#partial?.at ?? -Infinity);
  }

  get isUploading(): boolean {
    return this.#hiddenUntil > this.#clock.monotonic();
  }

  get #hiddenUntil(): number {
    const { bytesPerMs, bytesMin, msMax } = hiddenUpload;
    if (this.#hiddenBytes < bytesMin) return -Infinity;
    return this.#hiddenSince + Math.min(this.#hiddenBytes / bytesPerMs, msMax);
  }

  setRoundTrip(ms: number): void {
    this.#delayMs = ms < roundTripMs.min ? 0 : Math.min(ms, roundTripMs.max);
  }

  /** Returns the callback for one sequence of messages. */
  track(): OnBytes {
    let since: number | undefined;
    const onBytes: OnBytes = (isPartial) => {
      if (!isPartial && since === undefined) return;
      const at = this.#clock.monotonic();
      if (at - (since ??= at) >= slowTransferMs) this.#slowAt = at;
      if (isPartial) this.#partial = { of: onBytes, at };
      else {
        since = undefined;
        if (this.#partial?.of === onBytes) this.#partial = undefined;
      }
    };
    return onBytes;
  }

  /** Assumes that a request is moving: `fetch` and proxies hide that. Returns the function to call when its call ends. */
  assumeUpload(bytes: number): (hasResponse: boolean) => void {
    if (this.#hiddenBytes === 0) this.#hiddenSince = this.#clock.monotonic();
    this.#hiddenBytes += bytes;
    return (hasResponse) => {
      const now = this.#clock.monotonic();
      // A failure is no progress, or each would keep the other uploads at a frozen node. Its bytes may have delayed them.
      if (!hasResponse)
        this.#hiddenSince = Math.min(now, this.#hiddenSince + bytes / hiddenUpload.bytesPerMs);
      else if (this.isUploading) this.#slowAt = this.#hiddenSince = now;
      this.#hiddenBytes -= bytes;
    };
  }

  /** Returns how much longer to wait before asking again, or 0 if a timeout that was due at `dueAt` has expired. */
  graceMs(dueAt: number, timeoutMs: number, graceMsMax: number, assumedMsMax = Infinity): number {
    const excusedAt = Math.min(this.movedAt + timeoutMs, dueAt + assumedMsMax);
    const silentAt = Math.max(dueAt, this.#seenAt + timeoutMs, excusedAt) + this.#delayMs;
    const leftMs = Math.min(silentAt, dueAt + graceMsMax) - this.#clock.monotonic();
    return leftMs < 1 ? 0 : Math.min(leftMs, recheckMs);
  }
}

type Link = {
  readonly clock: Clock;
  readonly pace: LinkPace | undefined;
  /** See `ClientChannel`. */
  readonly assumedMsMax?: number | undefined;
};

/** Calls `onSilent` once no transfer has advanced for `timeoutMs`, and at most `graceMsMax` later than a plain timer. */
export function afterSilence(
  { clock, pace, assumedMsMax }: Link,
  timeoutMs: number,
  onSilent: () => void,
  graceMsMax: () => number = () => transferMsMax,
): Timer {
  if (pace === undefined) return clock.after(timeoutMs, onSilent);
  const dueAt = clock.monotonic() + timeoutMs;
  const check = (): void => {
    const graceMs = pace.graceMs(dueAt, timeoutMs, graceMsMax(), assumedMsMax);
    if (graceMs === 0) onSilent();
    else timer = clock.after(graceMs, check);
  };
  let timer = clock.after(timeoutMs, check);
  return { cancel: () => timer.cancel() };
}

/** Returns `deadline`, postponed so that the timeout counts from `movedAt`. */
export function transferDeadline(deadline: number, timeoutMs: number, movedAt = -Infinity): number {
  return Math.max(deadline, Math.min(movedAt + timeoutMs, deadline + transferMsMax));
}

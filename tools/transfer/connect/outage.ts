/** Decides how long the requests to a source wait after a failure. They wait together, so that all obey a limit on rate. */
import { pause, type Clock } from '../../../base/clock.ts';
import { formatSeconds } from '../../../base/format.ts';
import { TransferError } from '../errors.ts';

const backoffMs = { first: 200, max: 15_000 };
/** A server that has never responded probably has another address. */
const firstAttemptsMax = 5;
const remindMs = 30_000;
const stepMs = 500;

export type OutageOptions = {
  readonly clock: Clock;
  /** How long the source may fail without a success in between. Default: for ever. */
  readonly waitMsMax?: number | undefined;
  readonly onWait?: (text: string) => void;
};

export class Outage {
  hasResponded = false;
  readonly #options: OutageOptions;
  #beganAt: number | undefined;
  #rounds = 0;
  #endsAt = -Infinity;
  #toldAt = -Infinity;

  constructor(options: OutageOptions) {
    this.#options = options;
  }

  onSuccess(): void {
    this.#beganAt = undefined;
    this.#rounds = 0;
  }

  /** Throws `TransferError` if waiting is over. */
  onFailure(reason: string, retryAfterMs = 0): void {
    const { clock, waitMsMax = Infinity, onWait } = this.#options;
    const now = clock.monotonic();
    this.#beganAt ??= now;
    // The requests that fail together count once.
    if (now >= this.#endsAt) {
      this.#endsAt = now + Math.min(backoffMs.max, backoffMs.first * 2 ** this.#rounds);
      this.#rounds += 1;
    }
    this.#endsAt = Math.max(this.#endsAt, now + retryAfterMs);
    const isUnknown = !this.hasResponded && this.#rounds >= firstAttemptsMax;
    if (isUnknown || this.#endsAt - this.#beganAt > waitMsMax)
      throw new TransferError('SOURCE_UNREACHABLE', reason);
    if (!this.hasResponded || now - this.#toldAt < remindMs) return;
    this.#toldAt = now;
    onWait?.(`waiting for the source, next try in ${formatSeconds(this.#endsAt - now)}: ${reason}`);
  }

  async wait(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    // In short steps, so that no timer keeps the process alive for long after a close.
    while (clock.monotonic() < this.#endsAt && !signal.aborted)
      await pause(clock, Math.min(stepMs, this.#endsAt - clock.monotonic()));
  }
}

/**
 * Drives a long-lived stream, such as a watch, over any transport. It starts behind a read barrier, sends keepalives,
 * and ends with an error that says why. Shutdown is an error too: an endless stream must not appear to have completed.
 *
 *   catching up ──> waiting for the source ──> sending ──> sent ──> waiting for the source ...
 *
 * It encodes a message only after the previous one was sent, so a slow client holds at most one. It creates no promise
 * or timer per message: with a thousand watchers of one key, those would cost more than the messages.
 */
import { asMonotonicMs } from '../../base/brand.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import {
  DeadlineExceededError,
  DivergedError,
  NoLeaderError,
  OverloadedError,
  SlowReaderError,
  StoppingError,
  listStallMs,
  watchCatchUpMs,
  watchKeepAliveMs,
  unreadResponsesMessage,
} from '../../api/index.ts';
import type { Grant } from '../ports/access.ts';
import type { Gateway } from '../ports/gateway.ts';
import type { Receiver, Source } from '../ports/watch.ts';

export type LongLivedStreamDeps = {
  readonly gateway: Pick<Gateway, 'isDiverged' | 'readBarrier'>;
  readonly clock: Clock;
};

export type LongLivedStreamOptions<State> = {
  /** Rechecked before each message and at its expiry, which no log entry announces. */
  readonly grant: Grant;
  /** Without one, the stream runs until it is ended. */
  readonly deadline?: MonotonicMs | undefined;
  /** Replaces the default read barrier, for a stream that must not start without one. A rejection ends the stream. */
  readonly barrier?: () => Promise<void>;
  /** Opens the source, and may throw. `isCaughtUp` is false if no leader granted a read barrier in time. */
  readonly open: (receiver: Receiver<State>, how: { readonly isCaughtUp: boolean }) => Source;
  readonly encoder: Encoder<State>;
  readonly encodeKeepAlive: () => Uint8Array;
};

export interface Encoder<State> {
  /** Returns undefined if the state has nothing new. */
  encode(state: State): Uint8Array | undefined;
  /** Returns true if the stream ends normally after this state's message. */
  isLast?(state: State): boolean;
}

/** The transport side of a stream. */
export interface Sink {
  /** True if the stream must time out a stalled write; false if the transport does that, or sees the client read. */
  readonly isTimed: boolean;
  /** Returns false if the send buffer is full. Calls `onSent` once the message is sent, which may be never. */
  tryWrite(message: Uint8Array, onSent: () => void): boolean;
  /** Called once at the end, unless the stream was closed. `error` is a `KvorumError`, or a bug. */
  end(error?: unknown): void;
}

export class LongLivedStream<State> implements Receiver<State> {
  readonly #deps: LongLivedStreamDeps;
  readonly #options: LongLivedStreamOptions<State>;
  readonly #encoder: Encoder<State>;
  readonly #sink: Sink;
  #source: Source | undefined = undefined;
  /** A state that arrived while a keepalive was being sent. */
  #held: { readonly state: State } | undefined = undefined;
  #isRequested = false;
  #isWriting = false;
  #isLastWritten = false;
  #isClosed = false;
  /**
   * When the last message was sent, or the source was opened. During a write: when `#onTimer` first saw it, and
   * undefined before that, because most writes finish sooner. An integer, because V8 boxes fractions.
   */
  #sinceMs: number | undefined = undefined;
  #timer: Timer | undefined = undefined;
  readonly #onSent = (): void => {
    if (this.#isClosed) return;
    this.#isWriting = false;
    this.#markTime();
    if (this.#isLastWritten) this.#end();
    else this.#advance();
  };

  /** Starts immediately, and runs until `sink.end` or `close`. */
  constructor(
    deps: LongLivedStreamDeps,
    options: LongLivedStreamOptions<State>,
    { sink }: { readonly sink: Sink },
  ) {
    this.#deps = deps;
    this.#options = options;
    this.#encoder = options.encoder;
    this.#sink = sink;
    void this.#open();
  }

  /** Cancels the stream without notifying the sink. Idempotent. */
  close(): void {
    this.#isClosed = true;
    this.#held = undefined;
    this.#timer?.cancel();
    this.#source?.close();
  }

  onNext(state: State): void {
    this.#isRequested = false;
    if (this.#isWriting) this.#held = { state };
    else this.#send(state);
  }

  onEnd(error?: unknown): void {
    this.#end(error ?? new StoppingError('the node is stopping; watch again on another node'));
  }

  async #open(): Promise<void> {
    try {
      const { barrier, deadline } = this.#options;
      const isCaughtUp = await (barrier?.().then(() => true) ?? catchUp(this.#deps, deadline));
      if (this.#isClosed) return;
      // The keepalive interval starts now, so that the first message is a state and not a keepalive.
      this.#markTime();
      this.#source = this.#options.open(this, { isCaughtUp });
    } catch (error) {
      this.#end(error);
      return;
    }
    this.#onTimer();
    this.#advance();
  }

  #advance(): void {
    if (this.#isClosed) return;
    const held = this.#held;
    this.#held = undefined;
    if (held !== undefined) this.#send(held.state);
    else if (!this.#isRequested) {
      this.#isRequested = true;
      this.#source?.pull();
    }
  }

  #send(state: State): void {
    const { gateway } = this.#deps;
    // The node may have diverged since the state was read (H-2).
    if (gateway.isDiverged) {
      this.#end(new DivergedError());
      return;
    }
    let message: Uint8Array | undefined;
    try {
      message = this.#encoder.encode(state);
    } catch (error) {
      this.#end(error);
      return;
    }
    this.#isLastWritten = this.#encoder.isLast?.(state) ?? false;
    if (message === undefined) this.#advance();
    else this.#write(message);
  }

  /** Ends the stream unless its grant still holds. */
  #recheck(): boolean {
    try {
      this.#options.grant.recheck();
      return true;
    } catch (error) {
      this.#end(error);
      return false;
    }
  }

  #write(message: Uint8Array): void {
    if (!this.#recheck()) return;
    this.#isWriting = true;
    this.#sinceMs = undefined;
    if (!this.#sink.tryWrite(message, this.#onSent)) {
      this.#end(new OverloadedError(unreadResponsesMessage));
    }
  }

  #markTime(): void {
    this.#sinceMs = Math.floor(this.#deps.clock.monotonic());
  }

  /** Handles the expiry, the deadline, stalls and keepalives, and schedules the next check. */
  #onTimer(): void {
    const { clock, gateway } = this.#deps;
    const { deadline = Infinity, encodeKeepAlive, grant } = this.#options;
    const validMs = grant.expiresMs === undefined ? Infinity : grant.expiresMs - clock.wall();
    if (validMs <= 0 && !this.#recheck()) return;
    const nowMs = clock.monotonic();
    this.#sinceMs ??= Math.floor(nowMs);
    const elapsedMs = nowMs - this.#sinceMs;
    if (gateway.isDiverged) this.#end(new DivergedError());
    else if (nowMs >= deadline) this.#end(new DeadlineExceededError('not-applied'));
    else if (this.#isWriting && this.#sink.isTimed && elapsedMs >= listStallMs) {
      this.#end(new SlowReaderError(`the client read nothing for ${listStallMs} ms`));
    } else if (!this.#isWriting && elapsedMs >= watchKeepAliveMs) this.#write(encodeKeepAlive());
    if (this.#isClosed) return;
    // A pending write may finish at any time, and the keepalive interval starts then.
    const quietMs = this.#isWriting ? watchKeepAliveMs : watchKeepAliveMs - elapsedMs;
    // At least 1 ms: a fraction may be too small to advance the clock, and the wait would never end.
    const waitMs = Math.max(
      1,
      Math.min(quietMs, deadline - nowMs, validMs > 0 ? validMs : Infinity),
    );
    this.#timer = clock.after(waitMs, () => this.#onTimer());
  }

  #end(error?: unknown): void {
    if (this.#isClosed) return;
    this.close();
    this.#sink.end(error);
  }
}

/**
 * Waits for a read barrier, so that a client sees its own writes even on a lagging node. Returns false if there is no
 * leader, and the stream then starts from the local state.
 */
async function catchUp(
  { gateway, clock }: LongLivedStreamDeps,
  deadline: MonotonicMs | undefined,
): Promise<boolean> {
  const latest = Math.min(clock.monotonic() + watchCatchUpMs, deadline ?? Infinity);
  try {
    await gateway.readBarrier({ deadline: asMonotonicMs(latest) });
    return true;
  } catch (error) {
    if (!(error instanceof NoLeaderError)) throw error;
    return false;
  }
}

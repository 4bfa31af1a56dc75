/** A call of a gRPC handler within this process, whose messages the JSON API takes one by one. */
import { limits } from '../../api/index.ts';
import type { FairShare } from '../../base/fair-share.ts';
import type { CallFailure, CallHead, ServerCall } from '../../net/index.ts';
import { Failure } from './failure.ts';

/** The bytes of the messages that all calls hold, and whose this call is. The HTTP server counts only the JSON that it was given. */
export type Held = { readonly bytes: FairShare; readonly database: number };

const ended = new Failure(503, 'STOPPING', 'The call has ended.');

export class JsonCall implements ServerCall {
  readonly head: CallHead;
  readonly timeoutMs: number | undefined;
  readonly remoteAddress: string | undefined;
  onCancelled: (() => void) | undefined = undefined;
  isCancelled = false;
  readonly #held: Held | undefined;
  #heldBytes = 0;
  /** At most a message and a failure, because a handler waits for `onSent`. */
  readonly #untaken: (Uint8Array | Failure)[] = [];
  #onSent: (() => void) | undefined = undefined;
  #wake: (() => void) | undefined = undefined;
  #hasEnded = false;

  /** Without `held`, no message is refused. */
  constructor(request: Pick<ServerCall, 'head' | 'timeoutMs' | 'remoteAddress'>, held?: Held) {
    this.head = request.head;
    this.timeoutMs = request.timeoutMs;
    this.remoteAddress = request.remoteAddress;
    this.#held = held;
  }

  /** Releases the previous message. */
  async next(): Promise<Uint8Array | Failure> {
    if (this.#untaken.length === 0 && !this.isCancelled) {
      this.#hold(0);
      this.#onSent?.();
    }
    if (this.#untaken.length === 0 && !this.#hasEnded) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    return this.#untaken.shift() ?? ended;
  }

  /** Cancels the handler unless it has ended. Idempotent. */
  readonly close = (): void => {
    this.#hold(0);
    if (this.#hasEnded) return;
    this.isCancelled = true;
    this.end();
    this.onCancelled?.();
  };

  closeOn(signal: AbortSignal): void {
    if (signal.aborted) this.close();
    else signal.addEventListener('abort', this.close);
  }

  tryRespond(message: Uint8Array): boolean {
    if (!this.tryWrite(message)) return false;
    this.end();
    return true;
  }

  tryWrite(message: Uint8Array, onSent?: () => void): boolean {
    if (this.#hasEnded) return true;
    if (message.length > limits.smallResponseBytesMax) {
      if (this.#held?.bytes.hasRoom(this.#held.database, message.length) === false) return false;
      this.#hold(message.length);
    }
    this.#onSent = onSent;
    this.#untaken.push(message);
    this.#wake?.();
    return true;
  }

  /** The request's bytes count against the quota until the response ends anyway. */
  keep(): () => void {
    return () => undefined;
  }

  end(): void {
    this.#hasEnded = true;
    this.#wake?.();
  }

  fail(failure: CallFailure): void {
    if (!this.#hasEnded) this.#untaken.push(Failure.of(failure));
    this.end();
  }

  #hold(bytes: number): void {
    this.#held?.bytes.add(this.#held.database, bytes - this.#heldBytes);
    this.#heldBytes = bytes;
  }
}

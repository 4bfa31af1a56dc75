/** A call for a front end that has no `ServerCall` of its own, and takes the responses one by one. */
import { owned } from '../../base/byte-arrays.ts';
import { StoppingError } from '../../api/index.ts';
import type { CallFailure, CallHead, ServerCall } from '../../net/index.ts';
import { errorOf, failureOf } from './failures.ts';

/** One without `onSent` is the last. */
type Response = { readonly bytes: Uint8Array; readonly onSent?: (() => void) | undefined };

const drained = failureOf(
  new StoppingError('the node is closing this connection; resume the stream on a new connection'),
);

/** The front end applies its own quotas. */
export class PulledCall implements ServerCall {
  readonly head: CallHead;
  readonly timeoutMs: number | undefined;
  readonly remoteAddress: string | undefined;
  isCancelled = false;
  onCancelled: (() => void) | undefined = undefined;
  /** Set by a front end that streams the responses. */
  client: Pick<ServerCall, 'isReading'> | undefined = undefined;
  /** Short, because handlers wait for `onSent`. */
  readonly #untaken: Response[] = [];
  #failure: CallFailure | undefined;
  #hasEnded = false;
  #wake: (() => void) | undefined;

  constructor(head: CallHead, timeoutMs: number | undefined, remoteAddress: string | undefined) {
    this.head = head;
    this.timeoutMs = timeoutMs;
    this.remoteAddress = remoteAddress;
  }

  get isReading(): boolean {
    return this.client?.isReading === true;
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  get failure(): CallFailure | undefined {
    return this.#failure;
  }

  /** Like `next`, but returns undefined after a `failure` too. */
  async take(): Promise<Response | undefined> {
    if (this.#isWaiting) await this.#woken();
    return this.#untaken.shift();
  }

  /** Returns undefined at the end. Rejects with an error that is meant for the client. */
  async next(): Promise<Response | undefined> {
    if (this.#isWaiting) await this.#woken();
    if (this.#untaken.length === 0 && this.#failure !== undefined) throw errorOf(this.#failure);
    return this.#untaken.shift();
  }

  /** Does nothing once the call has ended. */
  cancel(): void {
    if (this.#hasEnded || this.isCancelled) return;
    this.isCancelled = true;
    this.onCancelled?.();
  }

  /** Cancels the call without waiting for its handler to end it. Idempotent. */
  close(): void {
    this.cancel();
    this.end();
  }

  /** Like `close`, but with a failure after which the client resumes. */
  drain(): void {
    if (this.#hasEnded) return;
    this.cancel();
    this.#failure = drained;
    this.end();
  }

  closeOn(signal: AbortSignal): void {
    if (signal.aborted) this.close();
    else signal.addEventListener('abort', () => this.close());
  }

  tryRespond(bytes: Uint8Array): boolean {
    if (!this.tryWrite(bytes)) return false;
    this.end();
    return true;
  }

  tryWrite(bytes: Uint8Array, onSent?: () => void): boolean {
    // The generators of an idle stream keep its last message.
    if (!this.#hasEnded) this.#untaken.push({ bytes: onSent ? owned(bytes) : bytes, onSent });
    this.#wake?.();
    return true;
  }

  keep(): () => void {
    return () => undefined;
  }

  end(): void {
    this.#hasEnded = true;
    this.#wake?.();
  }

  fail(failure: CallFailure): void {
    if (!this.#hasEnded) this.#failure = failure;
    this.end();
  }

  get #isWaiting(): boolean {
    return this.#untaken.length === 0 && !this.#hasEnded;
  }

  #woken(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }
}

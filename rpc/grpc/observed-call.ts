import type { CallFailure, CallHead, ServerCall } from '../../net/index.ts';

export type CallResult =
  /** `response` is undefined after a stream. */
  | { readonly kind: 'succeeded'; readonly response: Uint8Array | undefined }
  | { readonly kind: 'failed'; readonly failure: CallFailure }
  /** The client left before the end of a stream. */
  | { readonly kind: 'cancelled' };

/** Passes everything on to a call, and reports once how its handler ended it, before the client can learn that. */
export class ObservedCall implements ServerCall {
  readonly head: CallHead;
  readonly timeoutMs: number | undefined;
  readonly #call: ServerCall;
  #onEnd: ((result: CallResult) => void) | undefined;

  constructor(call: ServerCall, onEnd: (result: CallResult) => void) {
    this.head = call.head;
    this.timeoutMs = call.timeoutMs;
    this.#call = call;
    this.#onEnd = onEnd;
  }

  get isCancelled(): boolean {
    return this.#call.isCancelled;
  }

  get onCancelled(): (() => void) | undefined {
    return this.#call.onCancelled;
  }

  set onCancelled(listener: (() => void) | undefined) {
    this.#call.onCancelled = listener;
  }

  /** The action is done even if its response cannot be sent. */
  tryRespond(response: Uint8Array): boolean {
    this.#report({ kind: 'succeeded', response });
    return this.#call.tryRespond(response);
  }

  tryWrite(message: Uint8Array, onSent: () => void): boolean {
    return this.#call.tryWrite(message, onSent);
  }

  keep(bytes: number): () => void {
    return this.#call.keep(bytes);
  }

  end(): void {
    this.#report(
      this.isCancelled ? { kind: 'cancelled' } : { kind: 'succeeded', response: undefined },
    );
    this.#call.end();
  }

  fail(failure: CallFailure): void {
    this.#report({ kind: 'failed', failure });
    this.#call.fail(failure);
  }

  #report(result: CallResult): void {
    this.#onEnd?.(result);
    this.#onEnd = undefined;
  }
}

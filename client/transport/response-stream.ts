/** Buffers the response messages of one call for an async reader; see `StreamReadOptions`. */
import { ownCopyOf } from '../../base/bytes.ts';
import type { CallEnd, CallHandler, RequestStream } from '../../net/index.ts';
import { toCallError } from '../core/call-failures.ts';
import type { KvorumCallError } from '../core/errors.ts';
import type { StreamReadOptions } from '../core/transport.ts';

export class ResponseStream implements CallHandler {
  readonly #endpoint: string;
  readonly #isNewest: StreamReadOptions['isNewest'];
  readonly #messages: Uint8Array[] = [];
  #call: Pick<RequestStream, 'hold' | 'cancel'> | undefined;
  #end: { readonly failure: KvorumCallError | undefined } | undefined;
  #wake: (() => void) | undefined;

  constructor(endpoint: string, isNewest?: StreamReadOptions['isNewest']) {
    this.#endpoint = endpoint;
    this.#isNewest = isNewest;
  }

  /** Call this once, before any message can arrive. */
  attach(call: Pick<RequestStream, 'hold' | 'cancel'>): void {
    this.#call = call;
  }

  onMessage(message: Uint8Array): void {
    if (this.#isNewest === undefined) this.#call?.hold(true);
    else if (this.#isNewest(message)) this.#messages.length = 0;
    else if (this.#messages.length > 0) return;
    this.#messages.push(ownCopyOf(message));
    this.#wake?.();
  }

  onEnd(end: CallEnd): void {
    const isOk = end.kind === 'responded' && end.code === 0;
    this.#finish(isOk ? undefined : toCallError(end, this.#endpoint));
  }

  /** Fails the stream after its buffered messages. Cancels the call now, because the reader may never return. */
  fail(failure: KvorumCallError): void {
    this.#finish(failure);
    this.#call?.cancel('the caller cancelled the stream');
  }

  /** Returns undefined at the end. Rejects with `KvorumCallError`. Calls must not overlap. */
  async next(): Promise<Uint8Array | undefined> {
    for (;;) {
      const message = this.#messages.shift();
      if (message !== undefined) {
        if (this.#messages.length === 0) this.#call?.hold(false);
        return message;
      }
      if (this.#end?.failure !== undefined) throw this.#end.failure;
      if (this.#end !== undefined) return undefined;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  #finish(failure: KvorumCallError | undefined): void {
    this.#end ??= { failure };
    this.#wake?.();
  }
}

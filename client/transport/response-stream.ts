/** Takes the response messages of one call. */
import { copyOf, ownCopyOf } from '../../base/bytes.ts';
import type { CallEnd, CallHandler, RequestStream } from '../../net/index.ts';
import { emptyResponseError, toCallError } from '../core/call-failures.ts';
import type { KvorumCallError } from '../core/errors.ts';
import type { StreamReadOptions } from '../core/transport.ts';

type Call = Pick<RequestStream, 'hold' | 'cancel'>;

export type ResponseReader = CallHandler & {
  /** Call this once, before any message can arrive. */
  attach(call: Call): void;
  fail(failure: KvorumCallError): void;
  /** Absent for a stream, which is never an upload. */
  readonly hasMessage?: boolean;
};

function failureOf(end: CallEnd, endpoint: string): KvorumCallError | undefined {
  return end.kind === 'responded' && end.code === 0 ? undefined : toCallError(end, endpoint);
}

/** Keeps the first message. Without `awaitsEnd`, that message is the result at once. */
export class SingleResponse implements ResponseReader {
  readonly message: Promise<Uint8Array>;
  readonly fail: ResponseReader['fail'];
  readonly #resolve: (message: Uint8Array) => void;
  readonly #endpoint: string;
  readonly #awaitsEnd: boolean;
  #first: Uint8Array | undefined;

  constructor(endpoint: string, awaitsEnd: boolean) {
    const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>();
    this.message = promise;
    this.fail = reject;
    this.#resolve = resolve;
    this.#endpoint = endpoint;
    this.#awaitsEnd = awaitsEnd;
  }

  get hasMessage(): boolean {
    return this.#first !== undefined;
  }

  attach(): void {}

  onMessage(message: Uint8Array): void {
    this.#first ??= copyOf(message);
    if (!this.#awaitsEnd) this.#resolve(this.#first);
  }

  onEnd(end: CallEnd): void {
    const failure = failureOf(end, this.#endpoint);
    if (failure === undefined && this.#first !== undefined) this.#resolve(this.#first);
    else this.fail(failure ?? emptyResponseError(this.#endpoint));
  }
}

/** Buffers the messages for an async reader; see `StreamReadOptions`. */
export class ResponseStream implements ResponseReader {
  readonly #endpoint: string;
  readonly #isNewest: StreamReadOptions['isNewest'];
  readonly #messages: Uint8Array[] = [];
  #call: Call | undefined;
  #end: { readonly failure: KvorumCallError | undefined } | undefined;
  #wake: (() => void) | undefined;

  constructor(endpoint: string, isNewest?: StreamReadOptions['isNewest']) {
    this.#endpoint = endpoint;
    this.#isNewest = isNewest;
  }

  attach(call: Call): void {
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
    this.#finish(failureOf(end, this.#endpoint));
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

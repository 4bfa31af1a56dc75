import type { ServerCall } from '../../net/index.ts';
import type { Sink } from '../../service/index.ts';

/** Writes the messages of a long-lived stream to a gRPC call. */
export class CallSink implements Sink {
  readonly #call: ServerCall;
  readonly #fail: (error: unknown) => void;

  constructor(call: ServerCall, fail: (error: unknown) => void) {
    this.#call = call;
    this.#fail = fail;
  }

  get isTimed(): boolean {
    return this.#call.isReading !== true;
  }

  tryWrite(message: Uint8Array, onSent: () => void): boolean {
    return this.#call.tryWrite(message, onSent);
  }

  end(error?: unknown): void {
    if (error === undefined) this.#call.end();
    else this.#fail(error);
  }
}

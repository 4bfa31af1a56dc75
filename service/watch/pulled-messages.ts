/** Adapts a long-lived stream to an async generator. */
import type { Sink } from './long-lived-stream.ts';

/**
 * Calls `open` on the first pull, and closes its stream at the end. A message counts as sent when the next is pulled.
 * Ends when `signal` is aborted or the stream ends, and throws the stream's error.
 */
export async function* pullMessages(
  open: (sink: Sink) => { close(): void },
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  const sink = new PulledSink();
  const stream = open(sink);
  const onAbort = (): void => sink.end();
  signal.addEventListener('abort', onAbort);
  if (signal.aborted) onAbort();
  try {
    for (;;) {
      const message = await sink.take();
      if (message === undefined) return;
      yield message;
    }
  } finally {
    signal.removeEventListener('abort', onAbort);
    stream.close();
  }
}

class PulledSink implements Sink {
  /** The consumer applies its own timeout, if any. */
  readonly isTimed = false;
  #next: { readonly message: Uint8Array; readonly onSent: () => void } | undefined = undefined;
  #taken: (() => void) | undefined = undefined;
  #end: { readonly isOk: true } | { readonly error: unknown } | undefined = undefined;
  #wake: (() => void) | undefined = undefined;

  tryWrite(message: Uint8Array, onSent: () => void): boolean {
    this.#next = { message, onSent };
    this.#wake?.();
    return true;
  }

  end(error?: unknown): void {
    this.#end ??= error === undefined ? { isOk: true } : { error };
    this.#wake?.();
  }

  /** Returns undefined at the end, or rejects with the stream's error. */
  async take(): Promise<Uint8Array | undefined> {
    this.#taken?.();
    this.#taken = undefined;
    while (this.#next === undefined && this.#end === undefined) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    if (this.#end !== undefined && 'error' in this.#end) throw this.#end.error;
    if (this.#end !== undefined || this.#next === undefined) return undefined;
    const { message, onSent } = this.#next;
    this.#next = undefined;
    this.#taken = onSent;
    return message;
  }
}

/**
 * Serves a client in the same process, without sockets. Responses arrive in a later turn of the event loop, so a
 * program that calls in a loop cannot starve the node. The number of calls is not limited; the unread bytes of each
 * are.
 */
import type { Clock } from '../../base/clock.ts';
import type { KvorumError, WriteOutcome } from '../../base/errors.ts';
import type {
  CallEnd,
  CallFailure,
  CallHandler,
  ClientConnection,
  MethodHandler,
  RequestSink,
  RequestStream,
  ServerCall,
} from '../../net/index.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { encodeFailure } from '../../api/wire/index.ts';
import { unknownMethod } from './unimplemented.ts';

/** The unread bytes per call above which its handler waits. */
const unreadBytesMax = 1024 * 1024;

export type InProcessServerDeps = {
  readonly clock: Clock;
  readonly handlers: ReadonlyMap<string, MethodHandler>;
  /** Called for each message of a request, which waits for the promise if there is one. It must not reject. */
  readonly whenReady?: (() => Promise<void> | undefined) | undefined;
};

export class InProcessServer {
  readonly #deps: InProcessServerDeps;
  readonly #calls = new Set<InProcessCall>();
  #failure: ((outcome: WriteOutcome) => KvorumError) | undefined;

  constructor(deps: InProcessServerDeps) {
    this.#deps = deps;
  }

  /** Without a token the caller has full access, as access to the data directory implies. */
  connect(token?: string): ClientConnection {
    const head = {
      authorization: token === undefined ? undefined : `Bearer ${token}`,
      database: undefined,
    };
    const calls = new Set<InProcessCall>();
    let isOpen = true;
    return {
      get isOpen() {
        return isOpen;
      },
      get callsInFlight() {
        return calls.size;
      },
      stream: (path, handler, options) => {
        const timeoutMs = options?.timeoutMs;
        const call = this.#begin(path, handler, {
          head,
          timeoutMs: timeoutMs === Infinity ? undefined : timeoutMs,
          onClosed: () => {
            calls.delete(call);
            this.#calls.delete(call);
          },
        });
        calls.add(call);
        this.#calls.add(call);
        return call.request;
      },
      checkAlive: () => undefined,
      close: () => {
        isOpen = false;
        for (const call of calls) {
          call.abort({ kind: 'unknown', reason: 'lost', message: 'the connection was closed' });
        }
      },
    };
  }

  /** Fails all later calls with `failure`, and those in flight with an unknown outcome. */
  end(failure: (outcome: WriteOutcome) => KvorumError): void {
    this.#failure ??= failure;
    const end = toCallEnd(toCallFailure(failure('unknown')));
    for (const call of this.#calls) call.abort(end);
  }

  #begin(
    path: string,
    client: CallHandler,
    options: Pick<ServerCall, 'head' | 'timeoutMs'> & { readonly onClosed: () => void },
  ): InProcessCall {
    const { clock, handlers, whenReady } = this.#deps;
    const failure = this.#failure && toCallFailure(this.#failure('not-applied'));
    const handler = failure === undefined ? handlers.get(path) : refusing(failure);
    return new InProcessCall(handler ?? refusing(unknownMethod(path)), client, {
      ...options,
      clock,
      whenReady,
    });
  }
}

const noBytes = Buffer.alloc(0);

/** Fails at once, since the request may never complete. */
function refusing(failure: CallFailure): MethodHandler {
  const open = (call: ServerCall): RequestSink => {
    call.fail(failure);
    return { onMessage: () => undefined, onEnd: () => undefined };
  };
  return { kind: 'stream', open };
}

function toCallFailure(error: KvorumError): CallFailure {
  const { grpcCode: code, message, details } = encodeFailure(error, undefined);
  return { code, message, details };
}

function toCallEnd({ code, message, details }: CallFailure): CallEnd {
  return { kind: 'responded', code, message, ...(details !== undefined && { details }) };
}

/** Both sides of one call. */
class InProcessCall implements ServerCall {
  readonly head: ServerCall['head'];
  readonly timeoutMs: number | undefined;
  onCancelled: (() => void) | undefined = undefined;
  readonly request: RequestStream;
  readonly #client: CallHandler;
  readonly #clock: Clock;
  readonly #onClosed: () => void;
  /** The client has been notified of the end, and receives nothing more. */
  #isClientDone = false;
  /** The handler has ended the call. */
  #isHandlerDone = false;
  #isHeld = false;
  #unreadBytes = 0;
  /** The handler's `onSent` callbacks, deferred until the client reads. */
  #waiting: (() => void)[] = [];

  constructor(
    handler: MethodHandler,
    client: CallHandler,
    options: {
      readonly clock: Clock;
      readonly whenReady: InProcessServerDeps['whenReady'];
      readonly head: ServerCall['head'];
      readonly timeoutMs: number | undefined;
      readonly onClosed: () => void;
    },
  ) {
    this.head = options.head;
    this.#client = client;
    this.#clock = options.clock;
    this.timeoutMs = options.timeoutMs;
    this.#onClosed = options.onClosed;
    const sink = handler.kind === 'stream' ? handler.open(this) : this.#single(handler);
    this.request = this.#requestTo(sink, options.whenReady);
  }

  get isCancelled(): boolean {
    return this.#isClientDone && !this.#isHandlerDone;
  }

  tryRespond(message: Uint8Array): boolean {
    this.tryWrite(message, () => undefined);
    this.end();
    return true;
  }

  tryWrite(message: Uint8Array, onSent: () => void): boolean {
    if (this.#isClientDone || this.#isHandlerDone) return true;
    const copy = Buffer.from(message);
    this.#unreadBytes += copy.length;
    this.#later(() => {
      this.#client.onMessage(copy);
      if (this.#isHeld && this.#unreadBytes > unreadBytesMax) this.#waiting.push(onSent);
      else onSent();
    });
    return true;
  }

  /** Request bytes are not accounted for in process. */
  keep(): () => void {
    return () => undefined;
  }

  end(): void {
    this.#finish({ kind: 'responded', code: grpcCodes.OK, message: '' });
  }

  fail(failure: CallFailure): void {
    this.#finish(toCallEnd(failure));
  }

  /** Ends the call for the client with `end`, and cancels the handler. */
  abort(end: CallEnd): void {
    if (this.#isClientDone) return;
    this.#isClientDone = true;
    this.#waiting = [];
    this.#onClosed();
    this.#client.onEnd(end);
    if (!this.#isHandlerDone) this.onCancelled?.();
  }

  #finish(end: CallEnd): void {
    if (this.#isHandlerDone) return;
    this.#isHandlerDone = true;
    this.#later(() => {
      this.#isClientDone = true;
      this.#onClosed();
      this.#client.onEnd(end);
    });
  }

  #later(callback: () => void): void {
    this.#clock.soon(() => {
      if (!this.#isClientDone) callback();
    });
  }

  #single(handler: Extract<MethodHandler, { readonly kind: 'single' }>): RequestSink {
    let request: Buffer = noBytes;
    return {
      onMessage: (message) => {
        request = message;
        return undefined;
      },
      onEnd: () => {
        handler.handle(this, request);
        // A stream must not keep the request's pool alive.
        request = noBytes;
      },
    };
  }

  /** Delivers messages to the sink in order, each after it has finished with the previous one. */
  #requestTo(sink: RequestSink, whenReady: InProcessServerDeps['whenReady']): RequestStream {
    const unread: (() => Promise<void> | undefined)[] = [];
    let isBusy = false;
    const drain = (): void => {
      while (!isBusy && !this.isCancelled) {
        const busy = unread.shift()?.();
        if (busy === undefined && unread.length === 0) return;
        if (busy === undefined) continue;
        isBusy = true;
        void busy.then(() => {
          isBusy = false;
          drain();
        });
      }
    };
    const pass = (act: () => Promise<void> | undefined): void => {
      const ready = whenReady?.();
      if (ready !== undefined) unread.push(() => ready);
      unread.push(act);
      drain();
    };
    return {
      write: (message, onWritten) => {
        if (this.#isClientDone) return;
        const copy = Buffer.from(message);
        pass(() => sink.onMessage(copy));
        this.#clock.soon(onWritten);
      },
      end: (last) => {
        if (this.#isClientDone) return;
        const copy = last && Buffer.from(last);
        if (copy !== undefined) pass(() => sink.onMessage(copy));
        pass(() => {
          sink.onEnd();
          return undefined;
        });
      },
      cancel: (why) => this.abort({ kind: 'unknown', reason: 'timeout', message: why }),
      hold: (isHeld) => {
        this.#isHeld = isHeld;
        if (isHeld) return;
        this.#unreadBytes = 0;
        for (const wake of this.#waiting.splice(0)) wake();
      },
    };
  }
}

/**
 * Serves a client in the same process, without sockets. Responses arrive in a later turn of the event loop, so a
 * program that calls in a loop cannot starve the node. The number of calls is not limited; the unread bytes of each
 * are.
 */
import { copyOf } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import type { KvorumError, WriteOutcome } from '../../base/errors.ts';
import { InFlight } from '../../base/in-flight.ts';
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
  /** The calls in flight of each open connection. */
  readonly #connections = new Set<InFlight<InProcessCall>>();
  #callCount = 0;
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
    const calls = new InFlight<InProcessCall>();
    const connections = this.#connections.add(calls);
    const link = { ...this.#deps, head, calls };
    return {
      get isOpen() {
        return connections.has(calls);
      },
      get callsInFlight() {
        return calls.size;
      },
      stream: (path, client, options) => {
        const timeoutMs = options?.timeoutMs === Infinity ? undefined : options?.timeoutMs;
        const call = new InProcessCall(client, { id: this.#callCount++, timeoutMs }, link);
        return call.open(this.#handlerOf(path));
      },
      checkAlive: () => undefined,
      close: () => {
        connections.delete(calls);
        abortAll(calls, { kind: 'unknown', reason: 'lost', message: 'the connection was closed' });
      },
    };
  }

  /** Fails all later calls with `failure`, and those in flight with an unknown outcome. */
  end(failure: (outcome: WriteOutcome) => KvorumError): void {
    this.#failure ??= failure;
    const end = toCallEnd(toCallFailure(failure('unknown')));
    for (const calls of this.#connections) abortAll(calls, end);
  }

  #handlerOf(path: string): MethodHandler {
    if (this.#failure) return refusing(toCallFailure(this.#failure('not-applied')));
    return this.#deps.handlers.get(path) ?? refusing(unknownMethod(path));
  }
}

/** In the order in which the calls began. */
function abortAll(calls: InFlight<InProcessCall>, end: CallEnd): void {
  for (const [, call] of [...calls.entries()].toSorted(([a], [b]) => a - b)) call.abort(end);
}

const ok: CallEnd = { kind: 'responded', code: grpcCodes.OK, message: '' };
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

/** What the calls of one connection share. */
type Link = InProcessServerDeps & {
  readonly head: ServerCall['head'];
  readonly calls: InFlight<InProcessCall>;
};

/** The handler's side of one call. */
class InProcessCall implements ServerCall {
  readonly head: ServerCall['head'];
  readonly timeoutMs: number | undefined;
  onCancelled: (() => void) | undefined = undefined;
  /** The client has been notified of the end, and receives nothing more. */
  isClientDone = false;
  readonly #id: number;
  readonly #client: CallHandler;
  readonly #link: Link;
  /** The handler has ended the call. */
  #isHandlerDone = false;
  #isHeld = false;
  #unreadBytes = 0;
  /** The handler's `onSent` callbacks, deferred until the client reads. */
  #waiting: (() => void)[] | undefined;

  constructor(
    client: CallHandler,
    { id, timeoutMs }: { readonly id: number; readonly timeoutMs: number | undefined },
    link: Link,
  ) {
    this.head = link.head;
    this.timeoutMs = timeoutMs;
    this.#id = id;
    this.#client = client;
    this.#link = link;
  }

  /** Returns the client's side. */
  open(handler: MethodHandler): RequestStream {
    this.#link.calls.set(this.#id, this);
    const sink = handler.kind === 'stream' ? handler.open(this) : new SingleRequest(this, handler);
    return new InProcessRequest(this, sink, this.#link);
  }

  get isCancelled(): boolean {
    return this.isClientDone && !this.#isHandlerDone;
  }

  tryRespond(message: Uint8Array): boolean {
    this.#finish(ok, copyOf(message));
    return true;
  }

  tryWrite(message: Uint8Array, onSent: () => void): boolean {
    if (this.isClientDone || this.#isHandlerDone) return true;
    const copy = copyOf(message);
    this.#unreadBytes += copy.length;
    this.#link.clock.soon(() => {
      if (this.isClientDone) return;
      this.#client.onMessage(copy);
      if (this.#isHeld && this.#unreadBytes > unreadBytesMax) (this.#waiting ??= []).push(onSent);
      else onSent();
    });
    return true;
  }

  /** Request bytes are not accounted for in process. */
  keep(): () => void {
    return () => undefined;
  }

  end(): void {
    this.#finish(ok);
  }

  fail(failure: CallFailure): void {
    this.#finish(toCallEnd(failure));
  }

  hold(isHeld: boolean): void {
    this.#isHeld = isHeld;
    if (isHeld) return;
    this.#unreadBytes = 0;
    for (const wake of this.#waiting?.splice(0) ?? []) wake();
  }

  /** Ends the call for the client with `end`, and cancels the handler. */
  abort(end: CallEnd): void {
    if (this.isClientDone) return;
    this.#waiting = undefined;
    this.#endForClient(end);
    if (!this.#isHandlerDone) this.onCancelled?.();
  }

  #finish(end: CallEnd, last?: Buffer): void {
    if (this.#isHandlerDone) return;
    this.#isHandlerDone = true;
    this.#link.clock.soon(() => {
      if (last !== undefined && !this.isClientDone) this.#client.onMessage(last);
      this.#endForClient(end);
    });
  }

  #endForClient(end: CallEnd): void {
    if (this.isClientDone) return;
    this.isClientDone = true;
    this.#link.calls.delete(this.#id);
    this.#client.onEnd(end);
  }
}

type SingleHandler = Extract<MethodHandler, { readonly kind: 'single' }>;

class SingleRequest implements RequestSink {
  readonly #call: ServerCall;
  readonly #handler: SingleHandler;
  #request: Buffer = noBytes;

  constructor(call: ServerCall, handler: SingleHandler) {
    this.#call = call;
    this.#handler = handler;
  }

  onMessage(message: Buffer): undefined {
    this.#request = message;
  }

  onEnd(): void {
    this.#handler.handle(this.#call, this.#request);
    // A stream must not keep the request's pool alive.
    this.#request = noBytes;
  }
}

/** The client's side of one call. Delivers messages to the sink in order, each after the sink has finished with the previous one. */
class InProcessRequest implements RequestStream {
  readonly #call: InProcessCall;
  readonly #sink: RequestSink;
  readonly #link: Link;
  /** A promise is waited for. */
  readonly #unread: (Buffer | Promise<void> | 'end')[] = [];
  #isBusy = false;

  constructor(call: InProcessCall, sink: RequestSink, link: Link) {
    this.#call = call;
    this.#sink = sink;
    this.#link = link;
  }

  write(message: Uint8Array, onWritten: () => void): void {
    if (this.#call.isClientDone) return;
    this.#pass(copyOf(message));
    this.#link.clock.soon(onWritten);
  }

  end(last?: Uint8Array): void {
    if (this.#call.isClientDone) return;
    if (last !== undefined) this.#pass(copyOf(last));
    this.#pass('end');
  }

  cancel(message: string): void {
    this.#call.abort({ kind: 'unknown', reason: 'timeout', message });
  }

  hold(isHeld: boolean): void {
    this.#call.hold(isHeld);
  }

  #pass(next: Buffer | 'end'): void {
    const ready = this.#link.whenReady?.();
    if (ready !== undefined) this.#unread.push(ready);
    this.#unread.push(next);
    this.#drain();
  }

  #drain(): void {
    while (!this.#isBusy && !this.#call.isCancelled) {
      const next = this.#unread.shift();
      if (next === undefined) return;
      if (next === 'end') {
        this.#sink.onEnd();
        continue;
      }
      const busy = 'then' in next ? next : this.#sink.onMessage(next);
      if (busy === undefined) continue;
      this.#isBusy = true;
      void busy.then(() => {
        this.#isBusy = false;
        this.#drain();
      });
    }
  }
}

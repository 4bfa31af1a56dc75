/**
 * Serves the client ports from worker threads. Each thread listens on both ports with the usual servers, whose handlers
 * pass every call to the main thread. Only the main thread authorizes calls, and all threads count against one set of limits.
 *
 * A thread has no state but its connections. If it fails, they close, their calls are cancelled, and a new thread starts.
 */
import { randomBytes } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import type { Logger } from '../../base/logger.ts';
import { isError } from '../../base/realms.ts';
import { ConnectionGate, ReadScheduler, SharedLedger } from '../../net/index.ts';
import type {
  CallHead,
  GrpcServerDeps,
  GrpcServerOptions,
  MethodHandler,
  TlsIdentity,
} from '../../net/index.ts';
import { grpcBounds, type GrpcPort } from '../grpc/server.ts';
import { httpBounds } from '../http/limits.ts';
import type { HttpServerOptions } from '../http/server.ts';
import type { RequestMeter } from '../request-meter.ts';
import { Link, type Channel } from './link.ts';
import { PortQuotas } from './port-quotas.ts';
import type {
  CallKind,
  CallStart,
  LinkToThread,
  MainMethods,
  MethodShape,
  PortName,
  PortSetup,
  ThreadSetup,
  ToMain,
} from './protocol.ts';
import { HttpCallHead, servedGrpcPort, servedHttpPort } from './served-ports.ts';
import type { HttpPortDeps, Served, ServedPort } from './served-ports.ts';
import { ThreadCall, type CallContext } from './thread-call.ts';

/** A `Worker` that runs `serveClients`. */
type ThreadWorker = Channel & {
  once(event: 'error' | 'exit', listener: (reason: unknown) => void): unknown;
  terminate(): Promise<unknown>;
};

type Deps = {
  readonly startWorker: (setup: ThreadSetup) => ThreadWorker;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly requests: RequestMeter;
  /** A thread could not be replaced. */
  readonly onFatal: (error: unknown) => void;
};

type Thread = {
  readonly worker: ThreadWorker;
  readonly link: LinkToThread;
  /** Resolves to the reason. */
  readonly exited: Promise<Error>;
  /** By slot. */
  readonly heads: CallHead[];
  readonly calls: Map<number, ThreadCall>;
  readonly contexts: { [Kind in CallKind]?: CallContext };
  readonly setup: ThreadSetup;
  hasOpened: boolean;
};

const ticketKeysBytes = 48;

export class ClientThreads {
  /** Only for reading the counts of all threads. */
  readonly gate: Pick<ConnectionGate, 'counts' | 'connectionsMax'>;
  readonly #deps: Deps;
  readonly #threads: Thread[];
  readonly #ledgers: ThreadSetup['ledgers'];
  readonly #scheduler: ReadScheduler;
  readonly #ports = new Map<PortName, PortSetup>();
  readonly #stopped = new Set<PortName>();
  readonly #kinds: { [Kind in CallKind]?: Served } = {};
  readonly #methods: Partial<MainMethods> = {};

  constructor(options: { readonly count: number; readonly connectionsMax: number }, deps: Deps) {
    const { count } = options;
    const allocate = (): SharedArrayBuffer => SharedLedger.allocate(count, randomBytes(16));
    const ledgers = { grpc: allocate(), http: allocate(), gate: allocate(), json: allocate() };
    // Each thread's servers would otherwise accept this many unauthenticated connections.
    const ofPorts = grpcBounds.connectionsMax + httpBounds.connectionsMax;
    const connectionsMax = Math.min(options.connectionsMax, ofPorts);
    this.#deps = deps;
    this.#ledgers = ledgers;
    this.gate = new ConnectionGate(connectionsMax, deps.clock, new SharedLedger(ledgers.gate, 0));
    this.#scheduler = new ReadScheduler(deps.clock);
    this.#threads = Array.from({ length: count }, (_, thread) =>
      this.#start({ thread, connectionsMax, ledgers }),
    );
  }

  /** Like `GrpcServer.open`. */
  readonly openGrpc = async (
    { address, tls, bounds }: GrpcServerOptions,
    deps: GrpcServerDeps,
  ): Promise<GrpcPort> => {
    const setup = { port: 'grpc', address, tls, bounds, methods: shapesOf(deps.handlers) } as const;
    return await this.#open(setup, servedGrpcPort(deps, this.#awaitReading));
  };

  /** Like `HttpServer.open`. The routes must leave CORS to the threads. */
  async openHttp(
    options: HttpServerOptions & { readonly corsOrigins: readonly string[] | undefined },
    deps: HttpPortDeps,
  ): Promise<GrpcPort> {
    const { address, tls, corsOrigins } = options;
    const bounds = { ...httpBounds, ...options.bounds };
    const methods = shapesOf(deps.services.handlers);
    const setup = { port: 'http', address, tls, bounds, methods, corsOrigins } as const;
    const served = servedHttpPort(bounds, deps, {
      ...this.#deps,
      awaitReading: this.#awaitReading,
    });
    const opened = await this.#open(setup, served);
    const stop = async (graceMs: number): Promise<void> => {
      const stopped = opened.stop(graceMs);
      deps.onDraining();
      await stopped;
    };
    return { ...opened, stop };
  }

  /** Call after the ports have stopped. */
  async close(): Promise<void> {
    await Promise.all(this.#threads.splice(0).map(async ({ worker }) => await worker.terminate()));
  }

  readonly #awaitReading = async (): Promise<void> => {
    const scheduler = this.#scheduler;
    await new Promise<void>((resolve) => {
      const resumeReading = (): void => {
        scheduler.onRequest();
        resolve();
      };
      if (scheduler.mayRead) resumeReading();
      else scheduler.wait({ resumeReading });
    });
  };

  async #open(given: PortSetup, { kinds, methods }: ServedPort): Promise<GrpcPort> {
    const { port: name } = given;
    Object.assign(this.#kinds, kinds);
    Object.assign(this.#methods, methods);
    let setup = { ...given, tls: given.tls && withTicketKeys(given.tls) };
    let port = 0;
    this.#ports.set(name, setup);
    // In turn, because the first thread may choose the port.
    for (const thread of this.#threads) {
      port = await openIn(thread, setup, port === 0);
      // That port is the last.
      thread.hasOpened = name === 'http';
      setup = { ...setup, address: setup.address.replace(/\d+$/, String(port)) };
      this.#ports.set(name, setup);
    }
    return {
      port,
      load: new SharedLedger(this.#ledgers[name], 0).load('all'),
      renewTls: (identity) => {
        const tls = withTicketKeys(identity);
        this.#ports.set(name, { ...setup, tls });
        for (const { link } of this.#threads) void link.ask('renewTls', name, tls);
      },
      stop: async (graceMs) => {
        this.#stopped.add(name);
        const stop = ({ link, exited }: Thread): Promise<unknown> =>
          Promise.race([link.ask('stop', name, graceMs), exited]);
        await Promise.all(this.#threads.map(stop));
      },
    };
  }

  #start(setup: ThreadSetup): Thread {
    const { startWorker, clock } = this.#deps;
    const worker = startWorker(setup);
    const onEvent = (event: ToMain, bytes: Buffer): void => this.#onEvent(thread, event, bytes);
    const link: LinkToThread = new Link(worker, { clock, onEvent, methods: this.#methods });
    const exited = new Promise<Error>((resolve) => {
      let cause: unknown;
      worker.once('error', (error) => (cause = error));
      worker.once('exit', () => resolve(new Error('a client thread failed', { cause })));
    });
    const state = { heads: [], calls: new Map(), contexts: {}, hasOpened: false };
    const thread: Thread = { worker, link, exited, setup, ...state };
    exited.then(async (error) => await this.#replace(thread, error)).catch(this.#deps.onFatal);
    return thread;
  }

  async #replace({ calls, setup, hasOpened }: Thread, err: Error): Promise<void> {
    for (const call of calls.values()) call.abandon();
    for (const memory of Object.values(setup.ledgers))
      new SharedLedger(memory, setup.thread).clear();
    if (this.#threads.length === 0 || this.#stopped.size > 0 || !hasOpened) return;
    this.#deps.logger.error({ err }, 'a client thread failed, and is replaced');
    const thread = this.#start(setup);
    this.#threads[setup.thread] = thread;
    try {
      await Promise.all([...this.#ports.values()].map(async (port) => await openIn(thread, port)));
      thread.hasOpened = true;
    } catch (error) {
      if (this.#stopped.size === 0) throw error;
    }
  }

  #onEvent(thread: Thread, event: ToMain, bytes: Buffer): void {
    if ('slot' in event) {
      if (event.kind !== 'head') this.#begin(thread, event, bytes);
      else
        thread.heads[event.slot] =
          'target' in event.head ? new HttpCallHead(event.head) : event.head;
    } else if (event.kind === 'rejected') {
      this.#deps.requests.operations.unknown.reject(undefined, event.code);
    } else {
      const call = thread.calls.get(event.id);
      if (call !== undefined) call.onEvent(event, bytes);
      else if (event.kind === 'message') this.#release(thread, event, bytes.length);
    }
  }

  #begin(thread: Thread, start: CallStart, bytes: Buffer): void {
    const served = this.#kinds[start.kind];
    const head = thread.heads[start.slot];
    invariant(served !== undefined && head !== undefined, 'a call has an open port and a head');
    const context = (thread.contexts[start.kind] ??= this.#contextOf(thread, served));
    const call = new ThreadCall(start, head, context);
    // Not every handler would notice an earlier cancellation.
    const handle = (): undefined => {
      if (call.isCancelled) call.end();
      else if (thread.calls.has(start.id)) served.handle(call, start, bytes);
    };
    call.schedule(() => served.prepare(call)?.then(handle) ?? handle());
  }

  /** For a message that arrives after its call has ended. Only the gRPC port has messages. */
  #release(thread: Thread, { owner }: Extract<ToMain, { kind: 'message' }>, bytes: number): void {
    const quota = owner && thread.contexts.grpc?.quotas.of(owner);
    if (quota !== undefined) quota.load.requestBytes -= bytes;
  }

  #contextOf(
    { link, calls, setup }: Thread,
    { port, ownerOf, refusesNothing }: Served,
  ): CallContext {
    const bounds = this.#ports.get(port)?.bounds;
    invariant(bounds !== undefined, 'a call has an open port');
    const quotas = new PortQuotas(bounds, new SharedLedger(setup.ledgers[port], setup.thread));
    return { link, calls, quotas, ownerOf, refusesNothing, scheduler: this.#scheduler };
  }
}

async function openIn(
  { link, exited }: Thread,
  setup: PortSetup,
  isFirst = false,
): Promise<number> {
  const result = await Promise.race([link.ask('open', setup, isFirst), exited]);
  if (typeof result === 'number') return result;
  throw isError(result) ? result : Object.assign(new Error(result.message), result);
}

/** So that a client can resume its session in any thread. */
function withTicketKeys(identity: TlsIdentity): TlsIdentity {
  return { ...identity, ticketKeys: randomBytes(ticketKeysBytes) };
}

function shapesOf(handlers: ReadonlyMap<string, MethodHandler>): Map<string, MethodShape> {
  return new Map([...handlers].map(([path, handler]) => [path, shapeOf(handler)]));
}

function shapeOf(handler: MethodHandler): MethodShape {
  return handler.kind === 'single'
    ? { kind: 'single', isProbe: handler.isProbe === true }
    : { kind: 'stream', isLongLived: handler.isLongLived === true };
}

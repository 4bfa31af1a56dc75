/**
 * The gRPC server for clients: the handlers of `client-services.ts`, plus health and reflection. Sets the resource
 * limits and drains on stop. Databases share the limits; a share per connection would only make a client open more.
 */
import { ClientServices, type ClientServicesDeps } from './client-services.ts';
import { kvMethods } from '../../api/index.ts';
import type { NodeHealth } from '../../api/index.ts';
import { administration } from '../../base/fair-share.ts';
import { isAdministration } from './administration.ts';
import { HealthService } from './health-service.ts';
import {
  GrpcServer,
  unauthenticatedBounds,
  type ConnectionGate,
  type GrpcServerDeps,
  type GrpcServerOptions,
  type MethodHandler,
  type ServerBounds,
  type TlsIdentity,
} from '../../net/index.ts';
import { clientPortBounds } from '../http/limits.ts';
import { identifyHandler } from './identify-service.ts';
import { overloadError } from './overload.ts';
import { reflectionHandlers } from './reflection-service.ts';
import { unknownMethod } from './unimplemented.ts';

export type GrpcPort = Pick<GrpcServer, 'port' | 'load' | 'stop' | 'renewTls'>;
type OpenGrpcServer = (options: GrpcServerOptions, deps: GrpcServerDeps) => Promise<GrpcPort>;

export type KvorumServerOptions = {
  /** host:port to listen on; port 0 takes a free one. */
  readonly address: string;
  /** The node's HTTP port, which `Identify` reports. */
  readonly httpPort?: number;
  /** Absent: plaintext. */
  readonly tls?: TlsIdentity | undefined;
  /** How long `stop` waits for calls in flight before it aborts them. */
  readonly drainMs: number;
  /** The HTTP/2 implementation: our own (the default) or grpc-js. */
  readonly grpcServer?: GrpcServerKind;
  /** Replaces that server. */
  readonly openServer?: OpenGrpcServer | undefined;
  /** If present, `anonymousBounds` applies to unauthenticated connections. */
  readonly gate?: ConnectionGate;
  /** Overrides of `grpcBounds` for authenticated calls. */
  readonly bounds?: Partial<ServerBounds>;
};

type KvorumServerDeps = ClientServicesDeps & {
  /** Absent: the health service reports the node as serving until it stops. */
  readonly health?: () => Pick<NodeHealth, 'unready' | 'servesEventual'>;
};

const [, kvServiceName = ''] = kvMethods.Get.path.split('/');
/** The name under which the health service reports on eventual reads. */
const eventualName = 'eventual';
export const healthNames: readonly string[] = ['', kvServiceName, eventualName];

export type GrpcServerKind = 'own' | 'library';

export const grpcBounds: ServerBounds = {
  ...clientPortBounds,
  evictsWhenFull: true,
  resetsMax: 8192,
  streamWindowBytes: 256 * 1024,
  connectionWindowBytes: 1024 * 1024,
  // Clients keep idle connections for later use.
  idleMsMax: Infinity,
};

export class KvorumServer {
  readonly #options: KvorumServerOptions;
  readonly #deps: KvorumServerDeps;
  readonly #health: HealthService;
  #server: GrpcPort | undefined;
  /** The HTTP port serves them too, within the same limits. */
  readonly services: ClientServices;
  #stopped: Promise<void> | undefined;
  #isStopping = false;

  /** Resolves when clients can connect. Rejects with the system's error if the address cannot be bound. */
  static async open(options: KvorumServerOptions, deps: KvorumServerDeps): Promise<KvorumServer> {
    const server = new KvorumServer(options, deps);
    // Imported on demand, because loading grpc-js takes about 100 ms.
    const Transport =
      options.grpcServer === 'library'
        ? (await import('./library-server.ts')).LibraryServer
        : GrpcServer;
    const open: OpenGrpcServer = options.openServer ?? Transport.open.bind(Transport);
    server.#server = await open(
      { address: options.address, tls: options.tls, bounds: { ...grpcBounds, ...options.bounds } },
      {
        handlers: server.#makeHandlers(),
        clock: deps.clock,
        gate: options.gate,
        refuseUnhandled: unknownMethod,
        refusal: (message, isShare = false) => {
          const error = overloadError(message, isShare);
          deps.requests?.operations.unknown.reject(error);
          return server.services.calls.toFailure(error);
        },
        auth: {
          unauthenticated: {
            bounds: unauthenticatedBounds(grpcBounds),
            load: { calls: 0, requestBytes: 0, responseBytes: 0 },
          },
          prepare: (head) => deps.guard.prepare?.(head),
          isAuthenticated: (head) => deps.guard.isAuthenticated(head),
          ownerOf: (head, path) =>
            isAdministration(path) && deps.guard.mayAdminister?.(head) === true
              ? administration
              : (deps.guard.partyOf?.(head) ?? { database: 0, user: undefined }),
          findRefusal: (head) => server.services.calls.findRefusal(head),
          awaitRefusal: async (head) => await server.services.calls.awaitRefusal(head),
        },
      },
    );
    return server;
  }

  private constructor(options: KvorumServerOptions, deps: KvorumServerDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#health = new HealthService(healthNames, (name) => this.#isServing(name), deps.clock);
    this.services = new ClientServices(deps);
  }

  get port(): number {
    return this.#server?.port ?? 0;
  }

  /** The calls and bytes that clients currently hold. */
  get load(): { readonly calls: number; readonly bytes: number } {
    const { calls = 0, requestBytes = 0, responseBytes = 0 } = this.#server?.load ?? {};
    return { calls, bytes: requestBytes + responseBytes };
  }

  /**
   * Stops accepting connections and sends GOAWAY. Calls in flight or in transit get `drainMs` to finish, and are then
   * aborted. Resolves when every connection is closed. Idempotent.
   */
  async stop(drainMs = this.#options.drainMs): Promise<void> {
    this.#stopped ??= this.#drain(drainMs);
    await this.#stopped;
  }

  renewTls(identity: TlsIdentity): void {
    this.#server?.renewTls(identity);
  }

  /** Notifies the watchers of the health service. Call it whenever the node's health may have changed. */
  reportHealth(): void {
    this.#health.update();
  }

  #isServing(name: string): boolean {
    if (this.#isStopping) return false;
    const health = this.#deps.health?.();
    return name === eventualName ? health?.servesEventual !== false : health?.unready === undefined;
  }

  async #drain(drainMs: number): Promise<void> {
    this.#isStopping = true;
    this.reportHealth();
    this.services.pipelines.stop();
    await this.#server?.stop(drainMs);
  }

  #makeHandlers(): ReadonlyMap<string, MethodHandler> {
    const { handlers, pipelines } = this.services;
    return new Map([
      ...this.#health.handlers,
      ...reflectionHandlers(this.#deps.clock),
      [kvMethods.Pipeline.path, pipelines.handler],
      [kvMethods.Identify.path, identifyHandler(this.#deps, this.#options.httpPort ?? 0)],
      ...handlers,
    ]);
  }
}

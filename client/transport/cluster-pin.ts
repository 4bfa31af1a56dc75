/**
 * Pins a client to the first cluster that it reaches. Each new connection must report its cluster id before it carries
 * the token or a request, because a port forward or a restart can put another cluster at an address. This guards
 * against mistakes; only TLS guards against a malicious server.
 */
import { kvMethods } from '../../api/methods.ts';
import { isClusterId } from '../../base/brand.ts';
import { ConnectError, Connection } from '../../net/index.ts';
import type { CallEnd, ConnectionOptions, Field } from '../../net/index.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { factsOf } from '../../base/errors.ts';
import type { KvorumCallError } from '../core/errors.ts';
import { describeUnknownMethod } from '../../base/pinned-messages.ts';
import { IdentifyResponse } from '../../protos/gen/kv.ts';
import { isNonGrpcServer, toCallError } from '../core/call-failures.ts';
import { Generations, type GenerationReport } from './generations.ts';
import { findTooOld, withoutIdentify, type Versions } from './old-nodes.ts';
import { mayDial } from './permission.ts';

/** The endpoint belongs to another cluster, or does not report its cluster. */
export class ForeignEndpointError extends ConnectError {
  override readonly name = 'ForeignEndpointError';
  override readonly code = 'WRONG_CLUSTER';
}

/** The endpoint accepts connections but serves no call, like a proxy that reaches no node. */
export class UnservedEndpointError extends ConnectError {
  override readonly name = 'UnservedEndpointError';
  override readonly code = 'UNREACHABLE';
}

type PinOptions = {
  /** The cluster, if the client has learned it elsewhere. Every gRPC endpoint must then report it. */
  readonly known?: KnownCluster;
  /** Vetoes a server by what it reports, if anything, unless it belongs to the pinned cluster. */
  readonly accepts?: (identity: Partial<Identity>) => boolean;
  /** Called when a configured endpoint responds in plain HTTP. */
  readonly onWebServer?: () => void;
};

export type KnownCluster = { readonly clusterId: string; readonly endpoint: string };

export class ClusterPin {
  /** By endpoint, as of the endpoint's last connection. */
  readonly versions: Map<string, Versions | undefined> = new Map();
  readonly #options: PinOptions;
  readonly #configured: ReadonlySet<string>;
  readonly #generations = new Generations();
  #pinned: KnownCluster | undefined;

  /** `endpoints` are the ones that the user configured. Any other address was advertised by a node. */
  constructor(endpoints: readonly string[], options: PinOptions = {}) {
    this.#configured = new Set(endpoints);
    this.#options = options;
    this.#pinned = options.known;
  }

  /** The refusal is final only once all configured endpoints are known to be too old. */
  findTooOld(endpoint: string): KvorumCallError | undefined {
    const hasOthers = [...this.#configured].some(
      (other) => other !== endpoint && findTooOld(other, this.versions.get(other)) === undefined,
    );
    return findTooOld(endpoint, this.versions.get(endpoint), hasOthers);
  }

  /** Pins another thread to the same cluster, once a node has reported it. */
  get cluster(): KnownCluster | undefined {
    return this.#pinned;
  }

  /** Adds the cluster id, which each node checks: a proxy may route each call to another node. */
  withCluster(fields: readonly Field[]): readonly Field[] {
    return this.#pinned ? [...fields, ['kvorum-cluster', this.#pinned.clusterId]] : fields;
  }

  /**
   * Like `Connection.open`, but may reject with `ForeignEndpointError`. Sends `options.fields` only after the check.
   */
  async open(
    endpoint: string,
    options: ConnectionOptions,
    signal: AbortSignal,
  ): Promise<Connection> {
    const { fields = [] } = options;
    const isConfigured = this.#configured.has(endpoint);
    if (!isConfigured && !mayDial(options))
      throw new ConnectError(`no permission to reach ${endpoint}`);
    const connection = await Connection.open({ ...options, fields: [] }, signal);
    const close = (): void => connection.close();
    signal.addEventListener('abort', close);
    if (signal.aborted) close();
    try {
      const identity = await this.#identify(endpoint, connection);
      this.#check(endpoint, identity);
      if (!this.#generations.admit(connection, identity ?? {}))
        throw new ForeignEndpointError(
          `${endpoint} belongs to a group that was replaced or removed`,
        );
    } catch (error) {
      close();
      throw error;
    } finally {
      signal.removeEventListener('abort', close);
    }
    connection.setFields(this.withCluster(fields));
    return connection;
  }

  /** Returns undefined if the server does not report its cluster. Throws `UnservedEndpointError` if a retry may succeed. */
  async #identify(endpoint: string, connection: Connection): Promise<Identity | undefined> {
    const { path } = kvMethods.Identify;
    let identity: IdentifyResponse | undefined;
    const onMessage = (message: Uint8Array): void => {
      identity ??= decodeIdentity(message);
    };
    const end = await new Promise<CallEnd>((onEnd) => {
      connection.stream(path, { onMessage, onEnd }).end(new Uint8Array());
    });
    const isRefused = end.kind !== 'responded' || end.code !== grpcCodes.OK;
    if (isRefused) requireFinalRefusal(end, endpoint);
    if (end.kind !== 'responded' && this.#configured.has(endpoint)) this.#options.onWebServer?.();
    const versions = end.message === describeUnknownMethod(path) ? withoutIdentify : identity;
    this.versions.set(endpoint, versions);
    return isRefused ? undefined : identity;
  }

  #check(endpoint: string, identity: Identity | undefined): void {
    const mayPin = this.#pinned === undefined && this.#configured.has(endpoint);
    const isAccepted =
      this.#pinned !== undefined || this.#options.accepts?.(identity ?? {}) !== false;
    if (identity === undefined) {
      // A proxy may not pass Identify. Any other server refuses the first call, whose error says more.
      if (mayPin && isAccepted) return;
      throw new ForeignEndpointError(
        `${endpoint} is not a node of this client's cluster: it does not report a cluster id`,
      );
    }
    if (!isAccepted)
      throw new ForeignEndpointError(`${endpoint} belongs to another cluster than the URL`);
    const { clusterId } = identity;
    if (mayPin) this.#pinned = { clusterId, endpoint };
    const pinned = this.#pinned;
    if (pinned?.clusterId === clusterId) return;
    throw new ForeignEndpointError(
      pinned === undefined
        ? `${endpoint} is not used: no configured endpoint has reported a cluster id`
        : `${endpoint} belongs to cluster ${clusterId}, but this client first reached cluster ${pinned.clusterId} at ${pinned.endpoint}`,
    );
  }
}

export type Identity = GenerationReport & {
  readonly clusterId: string;
  readonly httpPort?: number | undefined;
};

function decodeIdentity(message: Uint8Array): IdentifyResponse | undefined {
  try {
    const identity = IdentifyResponse.decode(Uint8Array.from(message));
    return isClusterId(identity.clusterId) ? identity : undefined;
  } catch {
    // Another program has a method with the same name.
    return undefined;
  }
}

function requireFinalRefusal(end: CallEnd, endpoint: string): void {
  const error = toCallError(end, endpoint);
  if (end.kind === 'responded' ? refusalCodes.has(end.code) : isNonGrpcServer(error)) return;
  const unserved = new UnservedEndpointError(`no connection to ${endpoint}: ${end.message}`);
  throw Object.assign(unserved, factsOf(error));
}

/** Only these codes show that the server will not report its cluster. Otherwise a busy node of another cluster would receive the token. */
const refusalCodes: ReadonlySet<number> = new Set([
  grpcCodes.UNIMPLEMENTED,
  grpcCodes.UNAUTHENTICATED,
  grpcCodes.PERMISSION_DENIED,
]);

/**
 * Pins a client to the first cluster that it reaches. Each new connection must report its cluster id before it carries
 * the token or a request, because a port forward or a restart can put another cluster at an address. This guards
 * against mistakes; only TLS guards against a malicious server.
 */
import { featureVersions } from '../../api/model/index.ts';
import { adminMethods, kvMethods, type Method } from '../../api/methods.ts';
import { isClusterId } from '../../base/brand.ts';
import { ConnectError, Connection } from '../../net/index.ts';
import type { CallEnd, ConnectionOptions, Field } from '../../net/index.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { factsOf } from '../../base/errors.ts';
import { isNonGrpcServer, toCallError } from '../core/call-failures.ts';
import { Generations, type GenerationReport } from './generations.ts';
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
  readonly known?: { readonly clusterId: string; readonly endpoint: string };
  /** The `known` cluster may have members of version 0.1.0, which need not report it. */
  readonly mayHaveOldMembers?: boolean;
  /** Vetoes a server by what it reports, if anything, unless it belongs to the pinned cluster. */
  readonly accepts?: (identity: Partial<Identity>) => boolean;
  /** Called when a configured endpoint responds in plain HTTP. */
  readonly onWebServer?: () => void;
};

export type KnownCluster = Pick<PinOptions, 'known' | 'mayHaveOldMembers'>;

export class ClusterPin {
  readonly #options: PinOptions;
  readonly #configured: ReadonlySet<string>;
  readonly #generations = new Generations();
  #pinned: { readonly clusterId: string; readonly endpoint: string } | undefined;
  #allMembersIdentify = false;

  /** `endpoints` are the ones that the user configured. Any other address was advertised by a node. */
  constructor(endpoints: readonly string[], options: PinOptions = {}) {
    this.#configured = new Set(endpoints);
    this.#options = options;
    this.#pinned = options.known;
    this.#allMembersIdentify = options.known !== undefined && options.mayHaveOldMembers !== true;
  }

  /** The options that pin another thread to the same cluster, once a node has reported it. */
  get cluster(): KnownCluster | undefined {
    return this.#pinned && { known: this.#pinned, mayHaveOldMembers: this.#mayHaveOldMembers };
  }

  get #mayHaveOldMembers(): boolean {
    return (this.#options.accepts?.({}) ?? true) && !this.#allMembersIdentify;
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
      const identity = await this.#identify(endpoint, connection, fields);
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

  /** Returns undefined if the server does not report its cluster. */
  async #identify(
    endpoint: string,
    connection: Connection,
    fields: readonly Field[],
  ): Promise<Identity | undefined> {
    const onWebServer = this.#configured.has(endpoint) ? this.#options.onWebServer : undefined;
    const callee = { endpoint, connection, onWebServer };
    const fetchStatus = async (): Promise<Identity | undefined> =>
      await callOnce(callee, adminMethods.Status);
    // Version 0.1.0 has no Identify. Its Status needs no token until the cluster has an admin token.
    const identity = (await callOnce(callee, kvMethods.Identify)) ?? (await fetchStatus());
    if (identity !== undefined || fields.length === 0 || !this.#mayTrust(endpoint)) return identity;
    // This endpoint gets the token anyway, and an admin token gives access to Status.
    connection.setFields(fields);
    return await fetchStatus().catch((error: unknown) => {
      // A node without a leader cannot check a token. The caller's own request will report that.
      if (connection.isOpen) return undefined;
      throw error;
    });
  }

  /** An unidentified server is used only if the user configured it and the cluster may still have 0.1.0 members. */
  #mayTrust(endpoint: string): boolean {
    return this.#mayHaveOldMembers && this.#configured.has(endpoint);
  }

  #check(endpoint: string, identity: Identity | undefined): void {
    if (identity === undefined) {
      if (this.#mayTrust(endpoint)) return;
      throw new ForeignEndpointError(
        this.#allMembersIdentify
          ? `${endpoint} is not a node of this client's cluster: it does not report a cluster id`
          : `${endpoint} does not report a cluster id (version 0.1.0 cannot); to use it, configure it as an endpoint`,
      );
    }
    const { clusterId, clusterVersion } = identity;
    if (this.#pinned === undefined && this.#options.accepts?.(identity) === false) {
      throw new ForeignEndpointError(`${endpoint} belongs to another cluster than the URL`);
    }
    if (this.#configured.has(endpoint)) this.#pinned ??= { clusterId, endpoint };
    const pinned = this.#pinned;
    if (pinned?.clusterId === clusterId) {
      this.#allMembersIdentify ||= (clusterVersion ?? 1) >= featureVersions.identify;
      return;
    }
    throw new ForeignEndpointError(
      pinned === undefined
        ? `${endpoint} is not used: no configured endpoint has reported a cluster id (version 0.1.0 cannot)`
        : `${endpoint} belongs to cluster ${clusterId}, but this client first reached cluster ${pinned.clusterId} at ${pinned.endpoint}`,
    );
  }
}

export type Identity = GenerationReport & {
  readonly clusterId: string;
  readonly clusterVersion?: number | undefined;
  readonly httpPort?: number | undefined;
};
type Callee = {
  readonly endpoint: string;
  readonly connection: Connection;
  readonly onWebServer: PinOptions['onWebServer'] | undefined;
};

/**
 * Sends an empty request. Returns undefined if it is rejected; throws `UnservedEndpointError` if a retry may succeed.
 */
async function callOnce(
  { endpoint, connection, onWebServer }: Callee,
  method: Method<never, Identity>,
): Promise<Identity | undefined> {
  let response: Uint8Array | undefined;
  const onMessage = (message: Uint8Array): void => {
    response ??= Uint8Array.from(message);
  };
  const end = await new Promise<CallEnd>((onEnd) => {
    connection.stream(method.path, { onMessage, onEnd }).end(new Uint8Array());
  });
  if (end.kind === 'responded' && end.code === grpcCodes.OK) {
    try {
      const identity = response && method.response.decode(response);
      return identity !== undefined && isClusterId(identity.clusterId) ? identity : undefined;
    } catch {
      // Another program has a method with the same name.
      return undefined;
    }
  }
  const error = toCallError(end, endpoint);
  const isRefusal = end.kind === 'responded' ? refusalCodes.has(end.code) : isNonGrpcServer(error);
  if (isRefusal && end.kind !== 'responded') onWebServer?.();
  if (isRefusal) return undefined;
  const unserved = new UnservedEndpointError(`no connection to ${endpoint}: ${end.message}`);
  throw Object.assign(unserved, factsOf(error));
}

/** Only these codes indicate an old node. Otherwise a busy node of another cluster would receive the token. */
const refusalCodes: ReadonlySet<number> = new Set([
  grpcCodes.UNIMPLEMENTED,
  grpcCodes.UNAUTHENTICATED,
  grpcCodes.PERMISSION_DENIED,
]);

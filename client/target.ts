/** Parses and validates the argument of `openKv`. */
import { findCaProblem, type TlsTrust } from '../net/index.ts';
import { headerValue } from './internal/header-value.ts';

export const memoryPath = ':memory:';
const grpcForm = /^(https?:\/\/)?([^/:[\]]+|\[[^\]]+\]):(\d+)\/?$/;

type CommonOptions = {
  /** The default time limit of a call in milliseconds, retries included. Default: 10,000. */
  readonly timeoutMs?: number;
  /** Whether eventual reads see this client's own writes and never go back in time. Default: true. */
  readonly monotonic?: boolean;
};

/** Options for connecting to a cluster. */
export type OpenKvOptions = CommonOptions & {
  /**
   * One or more nodes, tried in order: either gRPC addresses (`host:port`, or `https://host:port` for TLS), or KV Connect
   * URLs (`https://host/kv/shop`).
   */
  readonly endpoints: readonly string[];
  /** An access token from `kvorum token create`. Surrounding whitespace is ignored. */
  readonly token?: string;
  /** The database name. Default: the one in the URL, or the token's, or else the default database. */
  readonly database?: string;
  /** The CA to trust for `https://` endpoints. Default: the runtime's CAs. */
  readonly tls?: TlsTrust;
};

/** Options for an embedded node, which runs in this process. */
export type OpenPathOptions = CommonOptions & {
  /**
   * The data directory, created if missing.
   * Only one process can open it at a time. `:memory:` is a private database in memory, unless such a directory exists.
   */
  readonly path: string;
  /** Receives the node's log lines and must not throw. Default: no logging. */
  readonly log?: (
    level: 'error' | 'warn' | 'info',
    message: string,
    fields: Readonly<Record<string, unknown>>,
  ) => void;
};

/** A node address (`'host:4513'`) or URL, a list of them, a directory (`'./data'`), `':memory:'`, or options. */
export type KvTarget = string | readonly string[] | OpenKvOptions | OpenPathOptions;

/** Throws `TypeError` unless `target` names a directory, node addresses or URLs. */
export function resolveTarget(target: KvTarget): OpenKvOptions | OpenPathOptions {
  if (typeof target === 'string') {
    return isPath(target) || target === memoryPath ? { path: target } : resolveTarget([target]);
  }
  const given: unknown = target;
  if (typeof given !== 'object' || given === null) throw noTarget();
  const monotonic: unknown = Reflect.get(given, 'monotonic');
  if (monotonic !== undefined && typeof monotonic !== 'boolean') {
    throw new TypeError('monotonic must be true or false');
  }
  if ('path' in target) {
    if (typeof target.path === 'string' && target.path !== '') return target;
    throw new TypeError(
      `not a directory: ${JSON.stringify(target.path)}; expected a path like ./data`,
    );
  }
  const options = 'endpoints' in target ? target : { endpoints: target };
  if (!Array.isArray(options.endpoints)) throw noTarget();
  const needsUrl = options.endpoints.some(
    (endpoint) => isUrl(endpoint) && !grpcForm.test(endpoint),
  );
  const areUrls = needsUrl && options.endpoints.every(isUrl);
  const endpoints = options.endpoints.map((endpoint) =>
    areUrls && isUrl(endpoint) ? new URL(endpoint).href : parseEndpoint(endpoint),
  );
  if (endpoints.length === 0) throw new TypeError('openKv needs the address of at least one node');
  const { token: givenToken, database: givenDatabase, ...others }: OpenKvOptions = options;
  const token = headerValue('token', givenToken);
  const database = headerValue('database', givenDatabase);
  const { ca } = others.tls ?? {};
  const problem = ca === undefined ? undefined : findCaProblem(ca);
  if (problem !== undefined) throw new TypeError(`tls.ca ${problem}`);
  return {
    ...others,
    endpoints,
    ...(token !== undefined && { token }),
    ...(database !== undefined && { database }),
  };
}

/** Returns the endpoints of a valid target if all are URLs. `http://host:port` may be a gRPC address too. */
export function urlsOf(target: KvTarget): readonly URL[] | undefined {
  const given: unknown[] = [
    typeof target === 'object' && 'endpoints' in target ? target.endpoints : target,
  ].flat();
  return given.every(isUrl) ? given.map((url) => new URL(url)) : undefined;
}

function isUrl(endpoint: unknown): endpoint is string {
  return typeof endpoint === 'string' && /^https?:\/\//i.test(endpoint) && URL.canParse(endpoint);
}

function noTarget(): TypeError {
  return new TypeError(
    "openKv needs the address of a node, like '127.0.0.1:4513', a directory, like './data', or { endpoints: ['127.0.0.1:4513'] }; there is no default database",
  );
}

/** A path starts with `./`, `../`, a slash or a drive letter. A bare word could also be a host name. */
function isPath(text: string): boolean {
  return /^(?:\.{1,2}$|\.{0,2}[/\\]|[A-Za-z]:[/\\])/.test(text);
}

/** Normalizes an address to `host:port` (plaintext) or `https://host:port` (TLS). */
export function parseEndpoint(endpoint: unknown): string {
  const match = typeof endpoint === 'string' ? grpcForm.exec(endpoint) : null;
  const [, scheme, host, port] = match ?? [];
  if (host === undefined || port === undefined || Number(port) > 65_535) {
    throw new TypeError(
      `not the address of a node: ${JSON.stringify(endpoint)}; expected a gRPC address like 127.0.0.1:4513, a URL like http://127.0.0.1:4512, or a directory like ./data`,
    );
  }
  return `${scheme === 'https://' ? scheme : ''}${host}:${port}`;
}

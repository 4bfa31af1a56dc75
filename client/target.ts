/** Parses and validates the arguments of `openKv`. */
import { toObject } from '../base/realms.ts';
import { findCaProblem, type TlsTrust } from '../net/index.ts';
import { checkSignature } from './internal/arguments.ts';
import type { ShapeOf } from './internal/arguments.ts';
import {
  accessShape,
  commonShape,
  mergeOptions,
  readSettings,
  withoutIndex,
} from './internal/settings.ts';
import type { AccessOptions, CommonOptions, Location } from './internal/settings.ts';
import { splitFragment } from './transport/url-fragment.ts';

export const memoryPath = ':memory:';
const grpcForm = /^(https?:\/\/)?([^/:[\]]+|\[[^\]]+\]):(\d+)\/?$/;

/** How to connect to a cluster, apart from its address. */
export type ConnectOptions = AccessOptions & {
  /** The CA to trust for `https://` endpoints, of which there must be at least one. Default: the runtime's CAs. */
  readonly tls?: TlsTrust | undefined;
  /** The default `leaseMs` of `listenQueue` and `receive`. */
  readonly leaseMs?: number | undefined;
};

/** Options for connecting to a cluster. */
export type OpenKvOptions = ConnectOptions & {
  /**
   * One or more nodes, tried in order: either gRPC addresses (`host:port`, or `https://host:port` for TLS), or KV Connect
   * URLs (`https://host/kv/shop`).
   */
  readonly endpoints: readonly string[];
};

/** Options for an embedded node, which runs in this process. */
export type OpenPathOptions = CommonOptions & {
  /**
   * The data directory, created if missing.
   * Only one process can open it at a time. `:memory:` is a private database in memory, unless such a directory exists.
   */
  readonly path: string;
  /** Receives the node's log lines and must not throw. Default: no logging. */
  readonly log?:
    | ((
        level: 'error' | 'warn' | 'info',
        message: string,
        fields: Readonly<Record<string, unknown>>,
      ) => void)
    | undefined;
};

/** A node address (`'host:4513'`) or URL, a list of them, a directory (`'./data'`), `':memory:'`, or options. */
export type KvTarget = string | readonly string[] | OpenKvOptions | OpenPathOptions;

export type ClusterTarget = OpenKvOptions & {
  /** The endpoints, if all are URLs. `http://host:port` may be a gRPC address too. */
  readonly urls?: readonly URL[];
  /** See `RouteOptions`. */
  readonly named?: readonly string[];
  /** The URLs were written for Deno, so they are HTTP ports, and may have any path. */
  readonly isDenoUrl?: boolean;
};

/** Everything that `openKv` can open. This is wider than `KvTarget`, which cannot grow because programs narrow it. */
export type AnyTarget = KvTarget | URL | (ConnectOptions & Location);

const clusterShape: ShapeOf<OpenKvOptions> = {
  ...accessShape,
  endpoints: 'parsed',
  tls: 'object',
  leaseMs: 'number',
};
const tlsShape: ShapeOf<TlsTrust> = { ca: 'parsed' };
const pathShape: ShapeOf<OpenPathOptions> = { path: 'parsed', log: 'function', ...commonShape };

/** Throws `TypeError` unless the arguments name a directory, node addresses or URLs. */
export function resolveTarget(...given: readonly unknown[]): ClusterTarget | OpenPathOptions {
  const args = withoutIndex(given);
  const [target, ...more] = args;
  const { path, monotonic }: { path?: unknown; monotonic?: unknown } = toObject(target);
  if (monotonic !== undefined && typeof monotonic !== 'boolean') {
    throw new TypeError('monotonic must be true or false');
  }
  if (typeof target === 'string' && (isPath(target) || target === memoryPath))
    return resolvePath([{ path: target }, ...more]);
  return path === undefined ? resolveCluster(args) : resolvePath(args);
}

function resolvePath(args: readonly unknown[]): OpenPathOptions {
  const { path, ...options }: Partial<OpenPathOptions> = mergeOptions(args, pathShape);
  if (typeof path !== 'string' || path === '')
    throw new TypeError(`not a directory: ${JSON.stringify(path)}; expected a path like ./data`);
  checkSignature('openKv with a path', { parameters: [pathShape, pathShape] }, args);
  if (looksLikeAddress(path) && !isPath(path)) {
    throw new TypeError(
      'openKv: path looks like an address; pass an address as endpoints, or begin a directory with ./',
    );
  }
  return { ...options, path };
}

export function resolveCluster(args: readonly unknown[]): ClusterTarget {
  const {
    endpoints: whole,
    named: namedByVariable,
    ...options
  } = readSettings(args, {
    shape: clusterShape,
    // An import of `node:fs` would load its streams and promises.
    readFile: (path) => process.getBuiltinModule('node:fs').readFileSync(path, 'utf8'),
  });
  if (whole === undefined) throw noTarget();
  const parts = whole.map((endpoint) => splitFragment(endpoint));
  const given = parts.map(({ url }) => url);
  const named = namedByVariable ?? parts.find(({ nodes }) => nodes)?.nodes;
  const ca = options.tls?.ca === undefined ? parts.find((part) => part.ca)?.ca : undefined;
  if (given.length === 0) throw new TypeError('openKv needs the address of at least one node');
  const urls = urlsOf(given);
  const endpoints =
    urls && given.some((endpoint) => !grpcForm.test(endpoint))
      ? urls.map(({ href }) => href)
      : given.map(parseEndpoint);
  const { tls } = options;
  if (typeof tls === 'object') checkSignature('openKv, in tls', { parameters: [tlsShape] }, [tls]);
  const problem = tls?.ca === undefined ? undefined : findCaProblem(tls.ca);
  if (problem !== undefined) throw new TypeError(`tls.ca ${problem}`);
  return {
    ...options,
    endpoints,
    ...(ca !== undefined && { tls: { ca } }),
    ...(urls && { urls }),
    ...(named && { named: named.map(parseEndpoint) }),
  };
}

/** Returns undefined unless all endpoints are URLs. */
export function urlsOf(endpoints: readonly string[]): readonly URL[] | undefined {
  return endpoints.every(isUrl) ? endpoints.map((url) => new URL(url)) : undefined;
}

function isUrl(endpoint: unknown): endpoint is string {
  return typeof endpoint === 'string' && /^https?:\/\//i.test(endpoint) && URL.canParse(endpoint);
}

function noTarget(): TypeError {
  return new TypeError(
    "openKv needs the address of a node, like '127.0.0.1:4513', a directory, like './data', { endpoints: ['127.0.0.1:4513'] }, or { env: process.env }; there is no default database",
  );
}

/** A path starts with `./`, `../`, a slash or a drive letter. A bare word could also be a host name. */
function isPath(text: string): boolean {
  return /^(?:\.{1,2}$|\.{0,2}[/\\]|[A-Za-z]:[/\\])/.test(text);
}

/** Each instance of a program would get a database of its own, in a directory of such a name. */
export function looksLikeAddress(path: string): boolean {
  return /\w{2,}:\/|^["']?[\w.[\]:-]+:\d+(?:$|[/,"'])/.test(path);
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

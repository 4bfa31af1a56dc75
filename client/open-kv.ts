/**
 * An open database does not keep the process alive: its timers and sockets are unreferenced, and `ProcessHold` keeps
 * the process running only while a call is pending.
 */
import { withWall } from '../base/clock.ts';
import { grpcCodes } from '../base/error-codes.ts';
import { codeOf } from '../base/errors.ts';
import { isError } from '../base/realms.ts';
import { ClientClock, ProcessHold, SystemRandom } from '../base/system.ts';
import { Assembly, timeoutMsDefault } from './assembly.ts';
import type { ClientParts, Runtime, Settings } from './assembly.ts';
import type { Calls } from './internal/calls.ts';
import { Kv } from './kv.ts';
import { headerValue } from './core/header-value.ts';
import { locate } from './deno-kv/locate.ts';
import { isMonotonic, settingsOf } from './deno-kv/variables.ts';
import type { ValueCodec } from './internal/values.ts';
import { splitEndpoints } from './internal/settings.ts';
import { memoryPath, parseEndpoint, resolveCluster, resolveTarget, urlsOf } from './target.ts';
import type {
  AnyTarget,
  ClusterTarget,
  ConnectOptions,
  KvTarget,
  OpenKvOptions,
  OpenPathOptions,
} from './target.ts';
import type { KvUser } from './types.ts';
import type { KvClient } from './core/client.ts';
import { retry } from './core/attempt.ts';
import { isUnavailable, notApplied, KvorumCallError } from './core/errors.ts';
import { isUnlimited } from './core/outage-warning.ts';
import { badArgument } from './internal/keys.ts';
import { opensLazily } from './internal/markers.ts';
import { unsignedTokenOf } from './internal/unsigned-token.ts';
import { lazyClient } from './lazy-client.ts';
import { TokenUse } from './core/token-use.ts';
import { nativeRuntime, requireSockets, requireSupportedRuntime } from './native/runtime.ts';
import { Spans } from './tracing/spans.ts';
import { adopt } from './tracing/traced-kv.ts';
import { Channel } from './transport/channel.ts';
import { ClusterPin } from './transport/cluster-pin.ts';
import { fetchesOtherServer } from './transport/discovery.ts';
import { findRoute } from './transport/url-route.ts';
import { isBareRefusal, isNonGrpcServer } from './core/call-failures.ts';
import { isWebEndpoint } from './transport/web-connection.ts';
import { ThreadedClient } from './consumer-thread/client.ts';
import type { NoRoute, Route, RouteOptions } from './transport/url-route.ts';

type ConnectDeps = ClientParts & {
  /** The time limit for reaching a node. */
  readonly openMs: number;
  /** Default: a new pin. */
  readonly pin?: ClusterPin;
  /** May throw an error of its own if waiting for the URL will not help, as with an untrusted certificate. */
  readonly onHopeless?: (reason: string) => void;
  /** Only for an embedded node. */
  readonly openChannel?: (endpoint: string) => Channel;
};

/** A client that has reached a node. */
type Opened = { readonly client: KvClient; readonly spans: Spans };

/** How a `Kv` reaches its cluster, for the first user and for each later one. */
type Opener = {
  readonly assembly: Assembly;
  readonly options: OpenKvOptions;
  readonly open: (deps: ConnectDeps) => Promise<Opened>;
};

type OpenUrlOptions = {
  readonly token: string | undefined;
  /** Reads an environment variable. Returns undefined, without a prompt, if that is not permitted. */
  readonly env: (name: string) => string | undefined;
  /** The default time limit of the database's calls. */
  readonly timeoutMs?: number;
  /** The second argument of `Deno.openKv`, which overrides the environment. */
  readonly given?: unknown;
  /** False if Deno has no client of its own. */
  readonly mayLeaveToDeno?: boolean;
};

class NotGrpcError extends TypeError {
  constructor(endpoints: readonly string[], cause: unknown) {
    super(
      `${endpoints.join(', ')} speaks HTTP but is no gRPC listener of Kvorum; use the gRPC port, by default the HTTP port + 1, or a URL that starts with http:// or https://`,
      { cause },
    );
  }
}

/** The URL serves KV Connect, but not for a Kvorum cluster. */
export class OtherServerError extends TypeError {}

/**
 * Opens a database. Given node addresses or URLs, it connects to their cluster: one is enough, also for failover.
 * Given a directory or `:memory:`, it starts an embedded node in this process, which listens on no port.
 *
 * @example
 * const kv = await openKv({ endpoints: ['node1:4513', 'node2:4513'], token });
 * const shop = await openKv({ endpoints: ['https://kv.example/shop'], token });
 * const same = await openKv('https://kv.example/shop', { accessToken });
 * const configured = await openKv({ env: process.env });
 * const local = await openKv('./data');
 *
 * @throws TypeError if `target` is none of these, or the server is not Kvorum.
 * @throws KvorumCallError if no node is reachable or the token is rejected, unless `lazy` is set.
 * @throws Error with `code` `LOCKED` if another process has the directory open. See docs/reference/errors.md for others.
 */
export function openKv(
  target: AnyTarget,
  options?: ConnectOptions & Omit<OpenPathOptions, 'path'>,
): Promise<Kv>;
/** The overload with one argument lets you pass `openKv` as a callback, as in `urls.map(openKv)`. */
export function openKv(target: KvTarget): Promise<Kv>;
export async function openKv(...args: readonly unknown[]): Promise<Kv> {
  requireSupportedRuntime();
  const options = resolveTarget(...args);
  if (!('path' in options) && (options.lazy === true || options.followUser === true))
    return openLazily(openerOf(options));
  const { timeoutMs } = options;
  if (typeof timeoutMs === 'number' && !(timeoutMs >= 0))
    throw badArgument('timeoutMs must be a number of milliseconds', timeoutMs);
  if ('path' in options) return await holding(openDirectory(options, args[0] === memoryPath));
  try {
    return await holding(openNow(openerOf(options)));
  } catch (error) {
    let lazy: Kv | undefined;
    const value = (): Kv => (lazy ??= openLazily(openerOf(options)));
    throw isUnavailable(error) ? Object.defineProperty(error, opensLazily, { value }) : error;
  }
}

/** Opens a database as Deno does: a program starts during an outage too, and its calls wait. */
export async function openPatiently(
  target: ClusterTarget | OpenPathOptions,
  codec: ValueCodec,
): Promise<Kv> {
  requireSupportedRuntime();
  if ('path' in target)
    return await holding(openDirectory(target, target.path === memoryPath, { codec }));
  const opener = openerOf(target, { codec });
  // The client's own messages name options that Deno's API lacks.
  const onHopeless = (reason: string): never => {
    const advice = target.endpoints[0]?.startsWith('https:')
      ? '; here, DENO_CERT names the PEM file of a private CA, and a URL without TLS begins with http://'
      : '';
    throw new TypeError(`${reason}${advice}`);
  };
  try {
    return await holding(openNow(opener, { openMs: timeoutMsDefault, onHopeless }));
  } catch (error) {
    if (isUnavailable(error)) return openLazily(opener);
    if (isError(error) && codeOf(error) === 'UNAUTHENTICATED' && target.token === undefined) {
      const message = `${error.message}; here, set DENO_KV_ACCESS_TOKEN`;
      Object.assign(error, { stack: error.stack?.replace(error.message, () => message), message });
    }
    throw error;
  }
}

function assemble(settings: Settings, own?: Partial<Runtime>): Assembly {
  const runtime = { ...nativeRuntime, clock: new ClientClock(), hold: new ProcessHold() };
  return new Assembly(settings, { ...runtime, ...own });
}

function openerOf(options: ClusterTarget, own?: Partial<Runtime>): Opener {
  requireSockets();
  return { assembly: assemble(options, own), options, open: (deps) => openCluster(options, deps) };
}

function holding<T>(opening: Promise<T>): Promise<T> {
  return new ProcessHold().until(opening);
}

/** Checks the cluster and the first user's token. A later user's client opens at that user's first call (U-8). */
async function openNow(opener: Opener, own?: Partial<ConnectDeps>): Promise<Kv> {
  const { user } = opener.assembly;
  const parts = opener.assembly.parts();
  const opening = opener.open({ ...parts, openMs: parts.timeoutMs, ...own });
  const first = await opening.catch((error: unknown) => {
    // The function's cache may have had the expired token of a former user.
    if (user.tokens === parts.tokens || user.view.state !== 'signed-in') throw error;
  });
  if (first && user.tokens === parts.tokens) return openLazily(opener, first);
  first?.client.close();
  return openLazily(opener);
}

/** Each user's client opens at that user's first call. `first` is the client of the present user, if it is open. */
function openLazily({ assembly, options, open }: Opener, first?: Opened): Kv {
  const spans = first?.spans ?? new Spans(options.endpoints[0], options.database);
  const openClient = (parts: ClientParts): KvClient => {
    // Waiting calls repeat the opening. An endless one would outlast them, and `close`.
    const openMs = isUnlimited(parts.timeoutMs) ? timeoutMsDefault : parts.timeoutMs;
    return lazyClient(parts, async () => (await open({ ...parts, openMs })).client);
  };
  return toKv(assembly, openClient, { spans, first: first?.client });
}

function toKv(
  assembly: Assembly,
  openClient: (parts: ClientParts) => KvClient,
  own: {
    readonly spans: Spans;
    readonly first?: KvClient | undefined;
    readonly asUser?: Kv['asUser'] | undefined;
  },
): Kv {
  const { spans, first, asUser } = own;
  const onCalls = ({ reads }: Calls): void => void adopt(reads, spans);
  return adopt(new Kv(assembly.calls(openClient, { first, onCalls }), asUser), spans);
}

/**
 * Opens a URL for the preload. Resolves to undefined if it does not lead to a Kvorum database: the caller then leaves it
 * to Deno, which opens it or reports the failure in its own words. Only a response shows that, so this waits out an outage,
 * unless the program has given a time limit. Deno's own client would leave the program without queues until its restart.
 */
export async function openUrl(whole: string, options: OpenUrlOptions): Promise<Kv | undefined> {
  const { env, timeoutMs = timeoutMsDefault } = options;
  requireSockets();
  const { url, nodes, ca, isDefault } = locate(whole, env);
  // Only Kvorum's URLs have such a fragment. Deno would report its unknown CA instead of the real failure.
  const isOurs = (nodes ?? ca) !== undefined || options.mayLeaveToDeno === false;
  const urls = urlsOf([url]);
  // No token of Kvorum has other characters.
  if (urls === undefined || (!isOurs && /[^!-~]/.test(options.token?.trim() ?? '')))
    return undefined;
  const given: ConnectOptions =
    options.given === undefined ? {} : resolveCluster([url, options.given]);
  const denoToken = headerValue('token', options.token);
  const { token = denoToken } = given;
  const tls = ca === undefined || given.tls?.ca !== undefined ? given.tls : { ca };
  // Deno would ignore these two, and so open another database.
  const mayLeaveToDeno = !isOurs && token === denoToken && given.database === undefined;
  const listed = nodes && !isDefault ? undefined : env('KVORUM_ENDPOINT')?.trim() || undefined;
  const named = splitEndpoints(listed)?.map(parseEndpoint) ?? nodes;
  const monotonic = isMonotonic(env);
  const assembly = assemble({ timeoutMs, monotonic, ...given, token, endpoints: [url] });
  const { clock, connection, tokens } = assembly.parts();
  const waits = given.timeoutMs === undefined || isUnlimited(given.timeoutMs);
  const openMs = Math.min(timeoutMs, timeoutMsDefault);
  const onSilence: RouteOptions['onSilence'] = (failure, beganAt) =>
    connection.warning?.onFailure(failure, { beganAt, timeoutMs: waits ? Infinity : 0 });
  const wanted = {
    urls,
    named,
    isDefault: isDefault || nodes !== undefined,
    tls,
    allowsAnyPath: true,
    timeoutMs: openMs,
    onSilence,
  };
  let isHopeless = false;
  const attempt = async (): Promise<Kv | undefined> => {
    const route = await findRouteWith(tokens ?? fixedToken(token), wanted);
    if (route.kind !== 'route') {
      const isSilent = route.kind === 'silent' && !route.isFinal;
      if (mayLeaveToDeno && (!isSilent || (await fetchesOtherServer(url, denoToken))))
        return undefined;
      isHopeless = !isSilent;
      throw noRouteError(route, url);
    }
    const claims = { ...settingsOf(env), ...given, token, tls, endpoints: route.endpoints };
    const open: Opener['open'] = (deps) => followRoute(route, claims, { ...deps, openMs });
    try {
      return await openNow({ assembly, options: claims, open });
    } catch (error) {
      // A proxy may pass only the paths of KV Connect.
      if (mayLeaveToDeno && isBareRefusal(error) && error.code === 'GRPC') return undefined;
      throw error;
    }
  };
  const onFailure = (error: KvorumCallError, backoffMs: number): number => {
    if (!waits || isHopeless || !isUnavailable(error)) throw error;
    return backoffMs;
  };
  return await holding(retry(clock, { attempt, onFailure }));
}

/** `scheme://host:port` is a gRPC listener, unless it responds in plain HTTP. */
async function openCluster(
  { urls, named, isDenoUrl = false, ...options }: ClusterTarget,
  deps: ConnectDeps,
): Promise<Opened> {
  if (urls === undefined) return await connect(options, deps);
  const { token, tls } = options;
  const { clock, connection, tokens, openMs } = deps;
  const onSilence: RouteOptions['onSilence'] = (failure, beganAt) =>
    connection.warning?.onFailure(failure, { beganAt });
  const endpoint = urls.at(-1)?.href ?? '';
  const wanted = { urls, named, allowsAnyPath: isDenoUrl, tls, timeoutMs: openMs, onSilence };
  const find = (more: Partial<RouteOptions>): Promise<Route | NoRoute> =>
    findRouteWith(tokens ?? fixedToken(token), { ...wanted, ...more });
  // The same environment has the URL and `named`, which may therefore stand in for the URL.
  if (named !== undefined) {
    const deadline = clock.monotonic() + openMs;
    const route = await find({ isDefault: true });
    if (route.kind === 'silent' && !route.isFinal) throw noRouteError(route, endpoint);
    try {
      if (route.kind === 'route') return await followRoute(route, options, deps);
    } catch (error) {
      if (route.kind !== 'route' || !route.isStandIn || isUnavailable(error)) throw error;
      // The nodes may be of another cluster, or the URL's path may be a proxy's prefix. Only the URL can say.
      const own = await find({ mayStandIn: false, timeoutMs: deadline - clock.monotonic() });
      if (own.kind === 'route') return await followRoute(own, options, deps);
      if (own.kind === 'other') throw noRouteError(own, endpoint);
      const reason = `${own.reason}, and KVORUM_ENDPOINT cannot stand in: ${isError(error) ? error.message : ''}`;
      throw notApplied('UNREACHABLE', reason, endpoint, error);
    }
  }
  if (!isDenoUrl && !options.endpoints.some(isWebEndpoint)) {
    try {
      return await connect(options, deps);
    } catch (error) {
      if (!(error instanceof NotGrpcError)) throw error;
    }
  }
  const route = await find({});
  if (route.kind === 'silent' && route.isFinal) deps.onHopeless?.(route.reason);
  if (route.kind !== 'route') throw noRouteError(route, endpoint);
  return await followRoute(route, options, deps);
}

function fixedToken(token: ConnectOptions['token']): string | undefined {
  return typeof token === 'function' ? undefined : token;
}

async function findRouteWith(
  token: ClientParts['tokens'] | string,
  options: RouteOptions,
): Promise<Route | NoRoute> {
  const clock = new ClientClock();
  if (typeof token !== 'object') return await findRoute({ ...options, token }, clock);
  const use = new TokenUse(token);
  for (;;) {
    const route = await findRoute({ ...options, token: await use.next(options.timeoutMs) }, clock);
    const isRefused = route.kind === 'other' && route.status === 401;
    if (!isRefused || !use.shouldRenew(notApplied('UNAUTHENTICATED', route.reason))) return route;
  }
}

async function followRoute(
  { endpoints, pin, database }: Route,
  options: Omit<OpenKvOptions, 'endpoints'>,
  deps: ConnectDeps,
): Promise<Opened> {
  const target = { ...options, endpoints };
  if (database === undefined) return await connect(target, { ...deps, pin });
  if ((options.database ?? database) !== database) {
    throw new TypeError(`the URL names the database ${database}, but the options name another`);
  }
  return await connect({ ...target, database }, { ...deps, pin });
}

function noRouteError(found: NoRoute, endpoint: string): Error {
  if (found.kind === 'silent') return notApplied('UNREACHABLE', found.reason, endpoint);
  if (found.status === 401) return notApplied('UNAUTHENTICATED', found.reason, endpoint);
  if (found.status === 404) return notApplied('DATABASE_NOT_FOUND', found.reason, endpoint);
  if (found.status === 200) return new OtherServerError(found.reason);
  const advice = found.status === 415 ? '(as a gRPC port does); the URL needs the HTTP port' : '';
  return new TypeError(`${found.reason}${advice}`);
}

async function openDirectory(
  { path, log, ...options }: OpenPathOptions,
  isMemory: boolean,
  runtime?: Partial<Runtime>,
): Promise<Kv> {
  // Imported lazily, so that a client of a cluster loads no server code.
  const { isDataDirectory, openEmbeddedNode, openMemoryNode } = await import('../node/index.ts');
  const clock = new ClientClock();
  const deps = { clock: withWall(clock, clock.date), random: new SystemRandom(), log };
  // `{ path: ':memory:' }` once created a directory, whose data must stay reachable.
  const inMemory = isMemory || (path === memoryPath && !isDataDirectory(path));
  const node = await (inMemory ? openMemoryNode(deps) : openEmbeddedNode(path, deps));
  const { time } = node;
  const open = async (
    token: string | undefined,
    own: Partial<Runtime>,
    asUser?: Kv['asUser'],
  ): Promise<Kv> => {
    const dial = async (): Promise<ReturnType<typeof node.connect>> =>
      await Promise.resolve(node.connect(token));
    const openChannel = (endpoint: string): Channel => new Channel(endpoint, {}, { clock, dial });
    const assembly = assemble({ ...options, token }, { ...own, time });
    const parts = assembly.parts();
    const embedded = { ...parts, openMs: parts.timeoutMs, openChannel };
    const { client, spans } = await connect({ ...options, endpoints: [path] }, embedded);
    return toKv(assembly, () => client, { spans, asUser });
  };
  const users = new Set<Kv>();
  const openAsUser = async (user: KvUser | string): Promise<Kv> => {
    const leave = async (last: Promise<void>): Promise<void> =>
      await last.then(() => void users.delete(kv));
    const token = unsignedTokenOf(user, time?.now() ?? 0);
    const kv = await open(token, { closeNode: leave });
    users.add(kv);
    return kv;
  };
  const closeNode = async (last: Promise<void>): Promise<void> => {
    const closing = [...users].map(async (kv) => await kv[Symbol.asyncDispose]());
    await node.close(
      closing.length === 0 ? last : Promise.all([last, ...closing]).then(() => undefined),
    );
  };
  try {
    return await open(undefined, { ...runtime, closeNode }, time && openAsUser);
  } catch (error) {
    await node.close();
    throw error;
  }
}

/** Returns true if the response came from a web server or a node's HTTP port, not from Kvorum's gRPC listener. */
function isNotGrpcListener(error: KvorumCallError): boolean {
  return isNonGrpcServer(error) || error.grpcCode === grpcCodes.UNIMPLEMENTED;
}

async function connect(target: OpenKvOptions, deps: ConnectDeps): Promise<Opened> {
  const { endpoints } = target;
  const { clock, timeoutMs, connection, seen, tokens, openMs, openChannel } = deps;
  const options = { ...target, token: fixedToken(target.token), timeoutMs, isBackground: true };
  // Through a proxy that buffers requests, the check below would only time out.
  const opening = { isOver: false, isWebServer: false };
  const onWebServer = (): void => {
    opening.isWebServer = true;
    if (!opening.isOver) client.close();
  };
  const { pin = new ClusterPin(endpoints, { onWebServer }) } = deps;
  const client: ThreadedClient = new ThreadedClient(options, {
    clock,
    pin,
    connection,
    seen,
    tokens,
    openChannel,
  });
  const isEmbedded = openChannel !== undefined;
  // Checks that a node is reachable and accepts the token.
  const check = (): Promise<unknown> =>
    client.get([], { consistency: 'eventual', timeoutMs: openMs });
  try {
    await (isEmbedded ? check() : client.useMembers(check));
  } catch (error) {
    client.close();
    const isNotGrpc =
      error instanceof KvorumCallError && (opening.isWebServer || isNotGrpcListener(error));
    throw isNotGrpc ? new NotGrpcError(endpoints, error) : error;
  }
  opening.isOver = true;
  const spans = new Spans(isEmbedded ? undefined : endpoints[0], target.database);
  return { client: adopt(client, spans), spans };
}

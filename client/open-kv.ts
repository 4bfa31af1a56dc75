/**
 * An open database does not keep the process alive: its timers and sockets are unreferenced, and `ProcessHold` keeps
 * the process running only while a call is pending.
 */
import { withWall, type TestTime } from '../base/clock.ts';
import { grpcCodes } from '../base/error-codes.ts';
import { codeOf } from '../base/errors.ts';
import { isError } from '../base/realms.ts';
import { ClientClock, ProcessHold, SystemRandom } from '../base/system.ts';
import { Calls, type CallsDeps } from './internal/calls.ts';
import type { Kv } from './kv.ts';
import { headerValue } from './core/header-value.ts';
import { settingsOf } from './deno-kv/variables.ts';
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
import { Connection } from './core/connection.ts';
import { isUnavailable, notApplied, KvorumCallError } from './core/errors.ts';
import { isUnlimited, OutageWarning } from './core/outage-warning.ts';
import { badArgument } from './internal/keys.ts';
import { opensLazily } from './internal/markers.ts';
import { unsignedTokenOf } from './internal/unsigned-token.ts';
import { lazyClient } from './lazy-client.ts';
import { CurrentUser } from './core/current-user.ts';
import { SeenCommits } from './core/streams/seen-commits.ts';
import type { TokenSource } from './core/token-source.ts';
import { TokenUse } from './core/token-use.ts';
import { nativeRuntime, requireSockets, requireSupportedRuntime } from './native/runtime.ts';
import { Spans } from './tracing/spans.ts';
import { adopt, tracedKv } from './tracing/traced-kv.ts';
import { Channel } from './transport/channel.ts';
import { ClusterPin } from './transport/cluster-pin.ts';
import { fetchesOtherServer } from './transport/discovery.ts';
import { findRoute } from './transport/url-route.ts';
import { isBareRefusal, isNonGrpcServer } from './core/call-failures.ts';
import { isWebEndpoint } from './transport/web-connection.ts';
import { ThreadedClient } from './consumer-thread/client.ts';
import type { NoRoute, Route, RouteOptions } from './transport/url-route.ts';

const timeoutMsDefault = 10_000;

type ConnectDeps = {
  readonly hold: ProcessHold;
  readonly connection: Connection;
  readonly user: CurrentUser;
  /** The source of `user` when the client was made. */
  readonly tokens: TokenSource | undefined;
  readonly seen?: SeenCommits;
  /** Default: the runtime's. */
  readonly codec?: ValueCodec;
  /** Default: a new pin. */
  readonly pin?: ClusterPin;
  /** The time limit for reaching a node. Default: that of a call. */
  readonly openMs?: number;
  /** May throw an error of its own if waiting for the URL will not help, as with an untrusted certificate. */
  readonly onHopeless?: (reason: string) => void;
  /** The others are for an embedded node. */
  readonly openAsUser?: Kv['asUser'] | undefined;
  readonly time?: TestTime | undefined;
  readonly openChannel?: (endpoint: string) => Channel;
  readonly closeNode?: (last: Promise<void>) => Promise<void>;
};

/** A client that has reached a node. */
type Opened = { readonly client: KvClient; readonly options: OpenKvOptions; readonly spans: Spans };

type Open = (deps: ConnectDeps) => Promise<Opened>;

type OpenUrlOptions = {
  readonly token: string | undefined;
  /** Reads an environment variable. Returns undefined, without a prompt, if that is not permitted. */
  readonly env: (name: string) => string | undefined;
  /** The default time limit of the database's calls. */
  readonly timeoutMs?: number;
  /** The second argument of `Deno.openKv`, which overrides the environment. */
  readonly given?: unknown;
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
    return openLazily(options);
  const { timeoutMs } = options;
  if (typeof timeoutMs === 'number' && !(timeoutMs >= 0))
    throw badArgument('timeoutMs must be a number of milliseconds', timeoutMs);
  const deps = newDeps('path' in options ? undefined : options);
  if ('path' in options)
    return await deps.hold.until(openDirectory(options, args[0] === memoryPath, deps));
  try {
    return await openNow(options, deps, (own) => openCluster(options, own));
  } catch (error) {
    let lazy: Kv | undefined;
    const value = (): Kv => (lazy ??= openLazily(options));
    throw isUnavailable(error) ? Object.defineProperty(error, opensLazily, { value }) : error;
  }
}

/** Opens a database as Deno does: a program starts during an outage too, and its calls wait. */
export async function openPatiently(
  target: ClusterTarget | OpenPathOptions,
  codec: ValueCodec,
): Promise<Kv> {
  requireSupportedRuntime();
  const deps = { ...newDeps('path' in target ? undefined : target), codec };
  if ('path' in target)
    return await deps.hold.until(openDirectory(target, target.path === memoryPath, deps));
  // The client's own messages name options that Deno's API lacks.
  const onHopeless = (reason: string): never => {
    const advice = target.endpoints[0]?.startsWith('https:')
      ? '; here, DENO_CERT names the PEM file of a private CA, and a URL without TLS begins with http://'
      : '';
    throw new TypeError(`${reason}${advice}`);
  };
  try {
    const opening = openCluster(target, { ...deps, openMs: timeoutMsDefault, onHopeless });
    return toKv(await deps.hold.until(opening), deps);
  } catch (error) {
    if (isUnavailable(error)) return openLazily(target, deps);
    if (isError(error) && codeOf(error) === 'UNAUTHENTICATED' && target.token === undefined) {
      const message = `${error.message}; here, set DENO_KV_ACCESS_TOKEN`;
      Object.assign(error, { stack: error.stack?.replace(error.message, () => message), message });
    }
    throw error;
  }
}

/** An embedded database has no `cluster` to wait for. */
function newDeps(cluster?: OpenKvOptions, token = cluster?.token): ConnectDeps {
  const { timeoutMs = timeoutMsDefault } = cluster ?? {};
  const clock = new ClientClock();
  const connection = new Connection(clock);
  if (cluster) connection.warning = new OutageWarning(cluster, clock);
  const user = new CurrentUser(token, { clock, connection, timeoutMs });
  return { hold: new ProcessHold(), connection, user, tokens: user.tokens };
}

/** Checks the cluster and the first user's token. A later user's client opens at that user's first call (U-8). */
async function openNow(options: OpenKvOptions, given: ConnectDeps, open: Open): Promise<Kv> {
  const { hold, user, tokens } = given;
  if (tokens === undefined) return toKv(await hold.until(open(given)), given);
  const deps = { ...given, seen: newSeen(options) };
  const first = await hold.until(open(deps)).catch((error: unknown) => {
    // The function's cache may have had the expired token of a former user.
    if (user.tokens === tokens || user.view.state !== 'signed-in') throw error;
  });
  if (first && user.tokens === tokens) return openLazily(options, deps, open, first);
  first?.client.close();
  return openLazily(options, deps, open);
}

function newSeen({ monotonic = true }: OpenKvOptions): SeenCommits {
  return new SeenCommits(new ClientClock(), monotonic);
}

/** Gives each user a client of their own. `first` is that of the present user, if it is open. */
function openLazily(
  options: ClusterTarget,
  deps: ConnectDeps = newDeps(options),
  open: Open = (own) => openCluster(options, own),
  first?: Opened,
): Kv {
  requireSockets();
  const { endpoints, database, timeoutMs = timeoutMsDefault } = options;
  // Waiting calls repeat the opening. An endless one would outlast them, and `close`.
  const openMs = isUnlimited(timeoutMs) ? timeoutMsDefault : timeoutMs;
  const clock = new ClientClock();
  const spans = first?.spans ?? new Spans(endpoints[0], database);
  const { seen = newSeen(options) } = deps;
  const reopen = (): Calls => {
    const own = { ...deps, tokens: deps.user.tokens, seen };
    const openClient = async (): Promise<KvClient> => (await open({ ...own, openMs })).client;
    const client = lazyClient({ ...own, open: openClient, clock, timeoutMs });
    return toCalls({ client, options, spans }, { ...own, reopen });
  };
  return tracedKv(first ? toCalls(first, { ...deps, reopen }) : reopen(), spans);
}

function toKv(opened: Opened, deps: ConnectDeps): Kv {
  return tracedKv(toCalls(opened, deps), opened.spans, deps.openAsUser);
}

function toCalls(opened: Opened, deps: ConnectDeps & Pick<CallsDeps, 'reopen'>): Calls {
  const { client, options, spans } = opened;
  const { timeoutMs = timeoutMsDefault } = options;
  const clock = new ClientClock();
  const all = { client, clock, ...nativeRuntime, ...deps };
  const calls = new Calls({ timeoutMs }, all);
  adopt(calls.reads, spans);
  return calls;
}

/**
 * Opens a URL for the preload. Resolves to undefined if it does not lead to a Kvorum database: the caller then leaves it
 * to Deno, which opens it or reports the failure in its own words. Only a response shows that, so this waits out an outage,
 * unless the program has given a time limit. Deno's own client would leave the program without queues until its restart.
 */
export async function openUrl(url: string, options: OpenUrlOptions): Promise<Kv | undefined> {
  const { env, timeoutMs = timeoutMsDefault } = options;
  requireSockets();
  const urls = urlsOf([url]);
  // No token of Kvorum has other characters.
  if (urls === undefined || /[^!-~]/.test(options.token?.trim() ?? '')) return undefined;
  const given: ConnectOptions =
    options.given === undefined ? {} : resolveCluster([url, options.given]);
  const denoToken = headerValue('token', options.token);
  const { token = denoToken, tls } = given;
  // Deno would ignore these two, and so open another database.
  const mayLeaveToDeno = token === denoToken && given.database === undefined;
  const named = splitEndpoints(env('KVORUM_ENDPOINT')?.trim() || undefined)?.map(parseEndpoint);
  const isDefault = urlsOf([env('DENO_KV_DEFAULT_PATH') ?? ''])?.[0]?.href === urls[0]?.href;
  const deps = newDeps({ timeoutMs, ...given, endpoints: [url] }, token);
  const { hold, tokens } = deps;
  const waits = given.timeoutMs === undefined || isUnlimited(given.timeoutMs);
  const openMs = Math.min(timeoutMs, timeoutMsDefault);
  const onSilence: RouteOptions['onSilence'] = (failure, beganAt) =>
    deps.connection.warning?.onFailure(failure, { beganAt, timeoutMs: waits ? Infinity : 0 });
  const wanted = { urls, named, isDefault, tls, allowsAnyPath: true, timeoutMs: openMs, onSilence };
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
    const claims = {
      timeoutMs,
      ...settingsOf(env),
      ...given,
      ...(token !== undefined && { token }),
    };
    try {
      const open: Open = (own) => followRoute(route, claims, { ...own, openMs });
      return await openNow({ ...claims, endpoints: route.endpoints }, deps, open);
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
  return await hold.until(retry(new ClientClock(), { attempt, onFailure }));
}

/** `scheme://host:port` is a gRPC listener, unless it responds in plain HTTP. */
async function openCluster(
  { urls, named, isDenoUrl = false, ...options }: ClusterTarget,
  deps: ConnectDeps,
): Promise<Opened> {
  requireSockets();
  if (urls === undefined) return await connect(options, deps);
  const { token, tls, timeoutMs = timeoutMsDefault } = options;
  const clock = new ClientClock();
  const endpoint = urls.at(-1)?.href ?? '';
  const wanted = {
    urls,
    named,
    allowsAnyPath: isDenoUrl,
    tls,
    timeoutMs: deps.openMs ?? timeoutMs,
    onSilence: onSilenceOf(deps),
  };
  const find = (more: Partial<RouteOptions>): Promise<Route | NoRoute> =>
    findRouteWith(deps.tokens ?? fixedToken(token), { ...wanted, ...more });
  // The same environment has the URL and `named`, which may therefore stand in for the URL.
  if (named !== undefined) {
    const deadline = clock.monotonic() + wanted.timeoutMs;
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

function onSilenceOf({ connection }: ConnectDeps): RouteOptions['onSilence'] {
  return (failure, beganAt) => connection.warning?.onFailure(failure, { beganAt });
}

function fixedToken(token: ConnectOptions['token']): string | undefined {
  return typeof token === 'function' ? undefined : token;
}

async function findRouteWith(
  token: TokenSource | string | undefined,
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
  connectDeps: ConnectDeps,
): Promise<Kv> {
  // Imported lazily, so that a client of a cluster loads no server code.
  const { isDataDirectory, openEmbeddedNode, openMemoryNode } = await import('../node/index.ts');
  const clock = new ClientClock();
  const deps = { clock: withWall(clock, clock.date), random: new SystemRandom(), log };
  // `{ path: ':memory:' }` once created a directory, whose data must stay reachable.
  const inMemory = isMemory || (path === memoryPath && !isDataDirectory(path));
  const node = await (inMemory ? openMemoryNode(deps) : openEmbeddedNode(path, deps));
  const { time } = node;
  const open = async (token: string | undefined, own: ConnectDeps): Promise<Kv> => {
    const dial = async (): Promise<ReturnType<typeof node.connect>> =>
      await Promise.resolve(node.connect(token));
    const openChannel = (endpoint: string): Channel => new Channel(endpoint, {}, { clock, dial });
    const embedded = { ...own, openChannel, time };
    return toKv(await connect({ ...options, endpoints: [path] }, embedded), embedded);
  };
  const users = new Set<Kv>();
  const openAsUser = async (user: KvUser | string): Promise<Kv> => {
    const leave = async (last: Promise<void>): Promise<void> =>
      await last.then(() => void users.delete(kv));
    const token = unsignedTokenOf(user, time?.now() ?? 0);
    const kv = await open(token, { ...newDeps(undefined, token), closeNode: leave });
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
    return await open(undefined, { ...connectDeps, closeNode, openAsUser: time && openAsUser });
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
  const { endpoints, timeoutMs = timeoutMsDefault, monotonic = true } = target;
  const token = fixedToken(target.token);
  const options = { ...target, token, timeoutMs, monotonic, isBackground: true };
  const clock = new ClientClock();
  // Through a proxy that buffers requests, the check below would only time out.
  const opening = { isOver: false, isWebServer: false };
  const onWebServer = (): void => {
    opening.isWebServer = true;
    if (!opening.isOver) client.close();
  };
  const { pin = new ClusterPin(endpoints, { onWebServer }), openMs = timeoutMs } = deps;
  const client: ThreadedClient = new ThreadedClient(options, { clock, pin, ...deps });
  const isEmbedded = deps.closeNode !== undefined;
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
  return { client: adopt(client, spans), options, spans };
}

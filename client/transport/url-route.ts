/**
 * Decides how to reach the database at a URL. The URL itself is always enough. The cluster's gRPC ports are faster and
 * fail over without a load balancer, so they come first if they are reachable and belong to the URL's cluster.
 */
import type { Clock } from '../../base/clock.ts';
import { parseEndpoint } from '../../net/index.ts';
import type { TlsTrust } from '../../net/index.ts';
import { firstBackoffMs, retry } from '../core/attempt.ts';
import { Channel } from './channel.ts';
import { ClusterPin } from './cluster-pin.ts';
import type { Identity } from './cluster-pin.ts';
import { discover } from './discovery.ts';
import type { Discovery } from './discovery.ts';
import { mayDial } from './permission.ts';
import { endpointOf } from './web-session.ts';
import { notApplied, type KvorumCallError } from '../core/errors.ts';

/** How long the first attempt waits for a connection to the URL. It doubles. */
const connectMsFirst = 2000;
const connectMsMax = 30_000;
/** How long gRPC ports may take to respond if the URL can do without them, and if it cannot. */
const probeMs = { optional: 1000, needed: 3000 };

export type RouteOptions = {
  /** URLs of one database, tried in order. */
  readonly urls: readonly URL[];
  /** The gRPC endpoints that the user named. They may belong to another cluster. Default: each URL's port + 1. */
  readonly named?: readonly string[] | undefined;
  /** The user meant `named` for these URLs. */
  readonly isDefault?: boolean;
  /** Whether gRPC endpoints may be used in place of a URL that does not respond. Default: true. */
  readonly mayStandIn?: boolean;
  /** See `discover`. */
  readonly allowsAnyPath?: boolean;
  readonly token?: string | undefined;
  readonly tls?: TlsTrust | undefined;
  /** How long to wait for a server. */
  readonly timeoutMs: number;
  /** Called when no URL has responded to an attempt that began at `beganAt`. */
  readonly onSilence?: ((failure: KvorumCallError, beganAt: number) => void) | undefined;
};

export type Route = {
  readonly kind: 'route';
  readonly endpoints: readonly string[];
  readonly pin: ClusterPin;
  readonly database?: string | undefined;
  /** The URL did not respond, so its cluster and its database are assumed. */
  readonly isStandIn?: true;
};

export type NoRoute = Extract<Discovery, { readonly kind: 'other' | 'silent' }>;

export async function findRoute(options: RouteOptions, clock: Clock): Promise<Route | NoRoute> {
  const deadline = clock.monotonic() + options.timeoutMs;
  let round = 0;
  const attempt = async (backoffMs: number): Promise<Route | NoRoute> => {
    const beganAt = clock.monotonic();
    let result: Route | NoRoute = { kind: 'silent', reason: 'there is no URL', isFinal: true };
    for (const url of options.urls) {
      const leftMs = Math.max(firstBackoffMs, deadline - clock.monotonic());
      const connectMs = Math.min(connectMsFirst * 2 ** round, connectMsMax, leftMs);
      result = await new Router(url, options, clock).route(connectMs);
      if (result.kind !== 'silent') return result;
    }
    if (result.isFinal) return result;
    const failure = notApplied('UNREACHABLE', result.reason, options.urls.at(-1)?.origin);
    options.onSilence?.(failure, beganAt);
    if (clock.monotonic() + backoffMs >= deadline) return result;
    round += 1;
    throw failure;
  };
  return await retry(clock, {
    attempt,
    onFailure(error, backoffMs) {
      if (!error.retryable) throw error;
      return backoffMs;
    },
  });
}

class Router {
  readonly #url: URL;
  readonly #options: RouteOptions;
  readonly #clock: Clock;
  /** The gRPC endpoints that may be tried. */
  readonly #grpc: readonly string[];

  constructor(url: URL, options: RouteOptions, clock: Clock) {
    this.#url = url;
    this.#options = options;
    this.#clock = clock;
    const endpoints =
      options.named ?? options.urls.flatMap((each) => grpcEndpointOf(each, 1) ?? []);
    this.#grpc = endpoints.filter(
      (endpoint) =>
        (url.protocol === 'http:' || endpoint.startsWith('https://')) &&
        mayDial(parseEndpoint(endpoint)),
    );
  }

  async route(connectMs: number): Promise<Route | NoRoute> {
    // A program may have the permission for the gRPC port alone.
    const unasked = mayDial(endpointOf(this.#url)) ? undefined : await this.#standIn();
    if (unasked !== undefined) return unasked;
    const found = await discover(this.#url, { ...this.#options, connectMs }, this.#clock);
    if (found.kind === 'node') return await this.#toNode(found);
    if (found.kind === 'silent') return (await this.#standIn()) ?? found;
    // A gRPC listener responds with 415.
    const isListener = found.status === 415 && this.#isListed(grpcEndpointOf(this.#url, 0));
    return (isListener ? await this.#viaGrpc(new ClusterPin(this.#grpc)) : undefined) ?? found;
  }

  async #toNode(node: Extract<Discovery, { readonly kind: 'node' }>): Promise<Route | NoRoute> {
    const { clusterId, database, dataPath } = node;
    const known = { clusterId, endpoint: this.#url.href };
    const pin = new ClusterPin(this.#grpc, { known });
    if (dataPath === undefined) {
      const reason = `${this.#url.href} needs a token: open it with { endpoints: [url], token }`;
      const route = await this.#viaGrpc(pin);
      return route ? { ...route, database } : { kind: 'other', reason, status: 401 };
    }
    const urls = new Set([this.#url, ...this.#options.urls]);
    const web = [...urls].map((url) => new URL(dataPath, url).href);
    const first = await this.#firstReachable(pin, probeMs.optional);
    // A named node that is down now may be back when it is needed. A guessed port is given up.
    const grpc = first === undefined && this.#options.named === undefined ? [] : this.#grpc;
    const ordered = first === undefined ? [...web, ...grpc] : [first, ...grpc, ...web];
    return { kind: 'route', endpoints: [...new Set(ordered)], pin, database };
  }

  /**
   * Uses the gRPC endpoints in place of a URL that does not respond: the default URL, or one whose port a node reports as
   * its HTTP port. The end of the path must then be a database, because a proxy's prefix looks like a missing one.
   */
  async #standIn(): Promise<Route | undefined> {
    const isMeant =
      this.#isListed(grpcEndpointOf(this.#url, 1)) || this.#options.isDefault === true;
    if (!isMeant || this.#options.mayStandIn === false) return undefined;
    const accepts = ({ httpPort }: Partial<Identity>): boolean =>
      this.#options.isDefault === true || httpPort === endpointOf(this.#url).port;
    const route = await this.#viaGrpc(new ClusterPin(this.#grpc, { accepts }));
    const database = /([^/]+)\/*$/.exec(this.#url.pathname)?.[1];
    return route && { ...route, database, isStandIn: true };
  }

  async #viaGrpc(pin: ClusterPin): Promise<Route | undefined> {
    const first = await this.#firstReachable(pin, probeMs.needed);
    if (first === undefined) return undefined;
    return { kind: 'route', endpoints: [...new Set([first, ...this.#grpc])], pin };
  }

  /** Returns the first endpoint, in the user's order, that `pin` accepts within `timeoutMs`. */
  async #firstReachable(pin: ClusterPin, timeoutMs: number): Promise<string | undefined> {
    const clock = this.#clock;
    const { token, tls } = this.#options;
    const probes = this.#grpc.map((endpoint) => {
      const channel = new Channel(endpoint, { token, tls, isBackground: true }, { clock, pin });
      return { channel, isReachable: channel.connect(clock.wall() + timeoutMs) };
    });
    try {
      for (const { channel, isReachable } of probes) if (await isReachable) return channel.endpoint;
      return undefined;
    } finally {
      for (const { channel } of probes) channel.close();
    }
  }

  #isListed(endpoint: string | undefined): boolean {
    return endpoint !== undefined && this.#grpc.map(canonical).includes(canonical(endpoint));
  }
}

/** Returns the URL's host with its port plus `offset`, if there is such a port. */
function grpcEndpointOf(url: URL, offset: number): string | undefined {
  const port = endpointOf(url).port + offset;
  const scheme = url.protocol === 'https:' ? 'https://' : '';
  return port > 65_535 ? undefined : `${scheme}${url.hostname}:${port}`;
}

function canonical(endpoint: string): string {
  return endpoint
    .toLowerCase()
    .replace(/^(?:https:\/\/)?/, '')
    .replace(/^localhost:/, '127.0.0.1:');
}

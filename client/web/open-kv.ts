import { toObject } from '../../base/realms.ts';
import { Assembly, type ClientParts } from '../assembly.ts';
import { CoreClient } from '../core/client.ts';
import type { KvCachedTokenFunction, KvTokenFunction } from '../core/token-function.ts';
import type { ClientChannel } from '../core/transport.ts';
import { isAbsent, type ShapeOf } from '../internal/arguments.ts';
import type { Calls } from '../internal/calls.ts';
import { opensNow } from '../internal/markers.ts';
import { accessShape, readSettings } from '../internal/settings.ts';
import type { AccessOptions, Location } from '../internal/settings.ts';
import { Kv } from '../kv.ts';
import { callerContext } from '../transaction/caller-context.ts';
import { cacheModes } from './fetch-cache.ts';
import { fetchChannel, type FetchOptions } from './fetch-channel.ts';
import { keyedSender } from './keyed-sender.ts';
import { clock, codec, isBrowser, isolatesRequests, random } from './runtime.ts';

/** The options of the web client's `openKv`. */
export type OpenKvOptions = AccessOptions &
  FetchOptions & {
    /** URLs of one database, tried in order: a node's HTTP port (`http://host:4512`) or a proxy (`https://host/kv/shop`, or `/kv` in a page). */
    readonly endpoints: string | readonly string[];
    /** An access token, or a function that the client calls whenever it needs a new token. Surrounding whitespace is ignored. */
    readonly token: string | KvTokenFunction | KvCachedTokenFunction;
  };

const fetchShape: ShapeOf<FetchOptions> = { fetch: 'parsed', cache: 'parsed' };

/**
 * Opens a database. It sends no request, so a wrong URL or token fails the first call.
 *
 * @example
 * const kv = await openKv({ endpoints: ['https://kv.example/shop'], token });
 *
 * @throws TypeError if a URL or the token is missing or malformed.
 */
export function openKv(
  target: string | readonly string[] | URL | (AccessOptions & FetchOptions & Location),
  options?: AccessOptions & FetchOptions,
): Promise<Kv>;
/** The overload with one argument lets you pass `openKv` as a callback, as in `all.map(openKv)`. */
export function openKv(options: OpenKvOptions): Promise<Kv>;
export async function openKv(...args: readonly unknown[]): Promise<Kv> {
  return await Promise.resolve(openNow(...args));
}
Object.defineProperty(openKv, opensNow, { value: openNow });

function openNow(...args: readonly unknown[]): Kv {
  const settings = readSettings(args, {
    shape: { ...accessShape, ...fetchShape, tls: 'parsed' },
    // `fetch` can use neither the gRPC ports nor the CA in the fragment that `kvorum connect` writes.
    resolve: (url) => url && parseUrl(resolveInPage(url.replace(/#\w+=.*/s, ''))),
  });
  const { token, database, timeoutMs, monotonic } = settings;
  const endpoints = settings.endpoints?.filter((url) => url !== '') ?? [];
  if (!endpoints[0] || !token) throw new TypeError('openKv needs { endpoints: [url], token }');
  if (settings.tls) {
    throw new TypeError(
      'openKv: the web client cannot use tls; make the runtime trust the CA, as with NODE_EXTRA_CA_CERTS or DENO_CERT',
    );
  }
  const fetching = readFetchOptions(settings);
  const fields: [string, string][] = [];
  if (typeof token === 'string') fields.push(['authorization', `Bearer ${token}`]);
  if (database) fields.push(['kvorum-database', database]);
  const openChannel = (url: string): ClientChannel =>
    fetchChannel(url, fields, endpoints.length > 1, clock, fetching);
  const openClient = (parts: ClientParts): CoreClient =>
    new CoreClient({ endpoints, timeoutMs: parts.timeoutMs }, { ...parts, openChannel });
  // A framework's cache, or a `fetch` that adds its caller's cookie, must see each read in the context that made the read.
  const batches = isAbsent(fetching.cache) && isAbsent(fetching.fetch);
  const runtime = {
    clock,
    codec,
    random,
    callerContext,
    isolatesRequests,
    sender: (calls: Calls) => keyedSender(calls, { batches }),
    isPage: isBrowser(),
  };
  const assembly = new Assembly({ endpoints, token, timeoutMs, monotonic }, runtime);
  return new Kv(assembly.calls(openClient));
}

function readFetchOptions(settings: object): FetchOptions {
  const { fetch, cache }: FetchOptions = settings;
  // Requests must not go around a `fetch` that was meant to carry them.
  if (!isAbsent(fetch) && typeof fetch !== 'function')
    throw new TypeError(
      'openKv: fetch must be a function, as in (url, init) => service.fetch(url, init)',
    );
  if (isAbsent(cache) || cacheModes.includes(cache)) return { fetch, cache };
  throw new TypeError(`openKv: cache must be one of ${cacheModes.join(', ')}`);
}

type Page = {
  readonly document?: { readonly baseURI: string };
  readonly location?: { readonly href: string };
};

/** Resolves a path as `fetch` does. A bare word is more likely a host that lacks its scheme. */
function resolveInPage(endpoint: string): string {
  if (!/^\.{0,2}\//.test(endpoint)) return endpoint;
  const { document, location }: Page = toObject(globalThis);
  const base = document?.baseURI ?? location?.href;
  return URL.canParse(endpoint, base) ? new URL(endpoint, base).href : endpoint;
}

function parseUrl(url: string): string {
  if (/^https?:\/\/[^?#@]+$/i.test(url) && URL.canParse(url)) return url.replace(/\/+$/, '');
  throw new TypeError(`not a URL like http://127.0.0.1:4512: ${url}`);
}

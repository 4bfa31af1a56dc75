/** Reads the arguments of `openKv` for every client. Each client then parses the endpoints that it can reach. */
import { tokenLinesOf } from '../../base/token-lines.ts';
import { classOf, isPromise, toObject } from '../../base/realms.ts';
import { isNear } from '../../base/suggest.ts';
import type { KvCachedTokenFunction, KvTokenFunction } from '../core/token-function.ts';
import { checkSignature, isAbsent, isOptions } from './arguments.ts';
import type { Shape, ShapeOf } from './arguments.ts';
import { readEnvironment, variablesOf } from './environment.ts';
import { headerValue } from '../core/header-value.ts';

/** The options of `openKv` for any database. */
export type CommonOptions = {
  /** The default time limit of a call in milliseconds, retries included, or `Infinity`. Default: 10,000. */
  readonly timeoutMs?: number | undefined;
  /** Whether eventual reads see this client's own writes and never go back in time. Default: true. */
  readonly monotonic?: boolean | undefined;
  /** Has no effect: every client refuses an unused argument, and a mistake in a transaction's callback. */
  readonly strict?: boolean | undefined;
};

/** The options of `openKv` that both clients have for a cluster. */
export type AccessOptions = CommonOptions & {
  /** An access token, or a function that the client calls whenever it needs a new token. Surrounding whitespace is ignored. */
  readonly token?: string | KvTokenFunction | KvCachedTokenFunction | undefined;
  /** Another name for `lazy`. Every client whose `token` is a function follows its user. */
  readonly followUser?: boolean | undefined;
  /** The name that `@deno/kv` has for `token`. */
  readonly accessToken?: string | undefined;
  /** The database's name. Default: the database in the URL, or else the token's database, or else `default`. */
  readonly database?: string | undefined;
  /**
   * Connects at the first call, so that `openKv` succeeds while the cluster is down. A wrong address or token then fails
   * the calls. The web client always does this. Default: false.
   */
  readonly lazy?: boolean | undefined;
};

/** Where the cluster is. */
export type Location =
  /** The addresses or URLs. The type allows an unset environment variable, for which `openKv` rejects. */
  | { readonly endpoints: string | readonly string[] | undefined }
  /** The variables that `kvorum up` or `kvorum init` wrote, which give the endpoints and their token. */
  | { readonly env: object };

export const commonShape: ShapeOf<CommonOptions> = {
  timeoutMs: 'number',
  monotonic: 'boolean',
  strict: 'boolean',
};

export const accessShape: ShapeOf<AccessOptions & { endpoints: unknown; env: object }> = {
  endpoints: 'parsed',
  env: 'object',
  token: 'parsed',
  accessToken: 'parsed',
  database: 'parsed',
  lazy: 'boolean',
  followUser: 'boolean',
  ...commonShape,
};

type Given = AccessOptions & {
  readonly endpoints?: unknown;
  readonly env?: unknown;
  readonly tls?: { readonly ca?: string | Uint8Array | undefined } | undefined;
};

type Settings = Omit<Given, 'endpoints' | 'env' | 'accessToken'> & {
  /** Undefined if the arguments have no address. */
  readonly endpoints: readonly string[] | undefined;
  readonly named?: readonly string[];
};

type Client = {
  readonly shape: Shape;
  /** Returns the endpoint that a text stands for. Default: the text. */
  readonly resolve?: (endpoint: string) => string;
  /** Absent in a client that has only `fetch`. */
  readonly readFile?: (path: string) => string;
};

/** `urls.map(openKv)` passes an index and the array too. */
export function withoutIndex(args: readonly unknown[]): readonly unknown[] {
  return typeof args[1] === 'number' && Array.isArray(args[2]) ? args.slice(0, 1) : args;
}

/** Returns the options of `shape` from `openKv(target, options)`. Throws `TypeError` if the two contradict each other. */
export function mergeOptions(args: readonly unknown[], shape: Shape): object {
  const merged: Record<string, unknown> = {};
  for (const options of args.slice(0, 2).filter((each) => isOptions(each, shape))) {
    for (const name of Object.keys(shape)) {
      const value: unknown = Reflect.get(options, name);
      if (value === undefined) continue;
      if (Number.isNaN(value)) throw new TypeError(`openKv: ${name} must not be NaN`);
      if ((merged[name] ??= value) !== value) throw new TypeError(`openKv: ${name} is given twice`);
    }
  }
  return merged;
}

/** Throws `TypeError` if going on could open another database, or send a secret in clear text or to another server. */
export function readSettings(given: readonly unknown[], client: Client): Settings {
  const [target, ...more] = withoutIndex(given);
  const { shape, resolve = (endpoint: string) => endpoint } = client;
  const args = [isOptions(target, shape) ? target : { endpoints: target }, ...more];
  const { accessToken, ...merged }: Given = mergeOptions(args, shape);
  const ownToken = tokenOf(merged.token, accessToken);
  const {
    endpoints: list,
    env: _,
    token: text,
    database: name,
    ...others
  } = withEnvironment({ ...merged, token: ownToken ?? '' }, client);
  const token = tokenOf(text);
  const database = headerValue('database', name);
  const endpoints = splitEndpoints(list)?.map(resolve);
  const settings = { ...others, endpoints, ...(token && { token }), ...(database && { database }) };
  // The caller's error has examples.
  if (!endpoints?.length) return settings;
  checkSignature('openKv', { parameters: [shape, shape] }, args);
  for (const [setting, value] of endpoints.flatMap(settingsInUrl)) {
    const effect = value && harmOf(setting, value, settings);
    if (effect) throw new TypeError(`openKv: "${setting}" in a URL is unused, so ${effect}`);
  }
  if (Object.values(toObject(settings.tls)).some(Boolean) && !usesTls(settings)) {
    throw new TypeError(
      'openKv: tls or KVORUM_TLS_CA is set, but no endpoint uses TLS; write https://host:port',
    );
  }
  return settings;
}

/** Accepts an address, a `URL`, a list in one string, or an array of these. Returns undefined for anything else. */
export function splitEndpoints(given: unknown): string[] | undefined {
  if (Array.isArray(given))
    return given.flatMap((each) => splitEndpoints(each) ?? (isAbsent(each) ? '' : String(each)));
  if (typeof given !== 'string' && classOf(given) !== 'URL') return undefined;
  const text = String(given);
  // The settings in a URL's fragment have commas of their own.
  const parts = text.match(/[^\s,#]+#\w+=.*|[^\s,]+/gs) ?? [''];
  // The path of a URL may have a comma.
  const isOneUrl = /:\/\/[^\s,/]+\//.test(text) && parts.some((part) => !/:|^\.*\//.test(part));
  return isOneUrl ? [text] : parts;
}

function tokenOf(token: Given['token'], accessToken?: unknown): Given['token'] {
  if (typeof accessToken === 'function' || isPromise(token))
    throw new TypeError('openKv: to renew a token, pass the function itself, as `token`');
  const first = typeof token === 'function' ? token : headerValue('token', token);
  const second = headerValue('accessToken', accessToken ?? undefined);
  if (first && second && first !== second)
    throw new TypeError('openKv: token and accessToken differ; pass only one');
  return first ?? second;
}

function withEnvironment(given: Given, { readFile }: Client): Given & Pick<Settings, 'named'> {
  if (typeof given.env !== 'object' || given.env === null) return given;
  const env = variablesOf(given.env);
  if (given.endpoints !== undefined) throw new TypeError('openKv: pass either endpoints or env');
  const found = readEnvironment(env, readFile !== undefined);
  const read = (path: string | undefined): string | undefined => {
    const text = path === undefined ? undefined : readFile?.(path);
    if (text?.trim() === '') throw new TypeError(`openKv: ${path} is empty`);
    return text;
  };
  const ca = given.tls?.ca === undefined ? read(found.caFile) : undefined;
  const named = splitEndpoints(found.named);
  return {
    ...given,
    endpoints: found.endpoints,
    token: given.token || (tokenLinesOf(read(found.tokenFile) ?? found.token ?? '')[0] ?? ''),
    ...(ca && { tls: { ...given.tls, ca } }),
    ...(named && { named }),
  };
}

/** Other databases take settings in a connection string. */
function settingsInUrl(endpoint: string): [name: string, value: string][] {
  if (!URL.canParse(endpoint)) return [];
  const { username, password, searchParams } = new URL(endpoint);
  const found: [string, string][] = [['password', password || username]];
  searchParams.forEach((value, name) => found.push([name, value]));
  return found;
}

/** What other clients call these settings. */
const tlsNames = /^(?:use_?)?(?:tls|tsl|ssl|https$|secure$|cert|ca$|ca_?(?:cert|file)|root_?c)/i;
const tokenNames =
  /token|^(?:auth|authorization|bearer|credentials?|password|secret|(?:api|access)_?key)$/i;
const databaseNames = /^(?:(?:db|database)_?(?:name|id)?|namespace|tenant)$/i;

function usesTls({ endpoints = [] }: Settings): boolean {
  return endpoints.some((endpoint) => /^https:/i.test(endpoint));
}

/** A proxy may need a URL's query. A setting there is harmless if the option that it resembles is given too. */
function harmOf(name: string, value: string, settings: Settings): string | undefined {
  const { endpoints = [], token, database } = settings;
  if (tlsNames.test(name))
    return usesTls(settings)
      ? undefined
      : 'the client would send clear text: no endpoint has https://';
  const isToken = tokenNames.test(name) || isNear(name, 'token') || isNear(name, 'accessToken');
  const isDatabase = databaseNames.test(name) || isNear(name, 'database');
  const isLost = isToken ? !token : isDatabase && !database && !endpoints[0]?.endsWith(`/${value}`);
  return isLost ? 'the call could open another database' : undefined;
}

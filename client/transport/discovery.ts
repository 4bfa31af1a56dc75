/**
 * Finds out what serves a URL, with the metadata exchange of KV Connect. The header `kvorum-identify` makes a node add
 * its cluster id to the response; other servers see an ordinary exchange.
 */
import type { ClientHttp2Session, OutgoingHttpHeaders } from 'node:http2';
import { isClusterId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { isError, toObject } from '../../base/realms.ts';
import { ConnectError, HandshakeError, NetworkDeniedError, withinMs } from '../../net/index.ts';
import type { TlsTrust } from '../../net/index.ts';
import { notApplied } from '../core/errors.ts';
import { findTooOld } from './old-nodes.ts';
import { NotHttp2Error, openSession } from './web-session.ts';

/** As in Deno. A server that has accepted the connection is there, however slow it is. */
const responseMsMax = 30_000;
const responseCharactersMax = 64 * 1024;
const fetchMsMax = 3000;
const exchangeBody = '{"supportedVersions":[1,2,3]}';

export type Discovery =
  /** `dataPath` is relative to the URL, and absent if no token was sent. `database` is the one that the URL names. */
  | {
      readonly kind: 'node';
      readonly clusterId: string;
      readonly database: string | undefined;
      readonly dataPath: string | undefined;
    }
  /** Another server, or a refusal. `status` is absent if it does not speak HTTP/2. */
  | {
      readonly kind: 'other';
      readonly reason: string;
      readonly status?: number;
    }
  /** Nothing responds, or only a proxy that reaches nothing. `isFinal`: waiting will not help. */
  | { readonly kind: 'silent'; readonly reason: string; readonly isFinal: boolean };

type DiscoveryOptions = {
  readonly token?: string | undefined;
  readonly tls?: TlsTrust | undefined;
  readonly connectMs: number;
  /** Asks the node to ignore a path that cannot be a name, as a URL that was written for Deno may have. */
  readonly allowsAnyPath?: boolean;
};

type Response = { readonly status: number; readonly text: string };

/** Rejects with `KvorumCallError` if the node is too old, or the network is denied. */
export async function discover(
  url: URL,
  { token, tls, connectMs, allowsAnyPath = false }: DiscoveryOptions,
  clock: Clock,
): Promise<Discovery> {
  let session: ClientHttp2Session | undefined;
  const timer = clock.after(connectMs + responseMsMax, () => session?.destroy());
  try {
    const { signal } = new AbortController();
    session = await withinMs(connectMs, { clock, signal }, (end) => openSession(url, tls, end));
    const headers = {
      ':method': 'POST',
      ':path': url.pathname + url.search,
      ...fieldsOf(token, allowsAnyPath),
    };
    return interpret(url, await request(session, headers));
  } catch (error) {
    if (!(error instanceof ConnectError)) throw error;
    if (error instanceof NetworkDeniedError)
      throw notApplied(error.code, error.message, url.origin);
    if (error instanceof NotHttp2Error) return { kind: 'other', reason: error.message };
    const isDenied = isError(error.cause) && error.cause.name === 'NotCapable';
    const isFinal = isDenied || error instanceof HandshakeError;
    return { kind: 'silent', reason: error.message, isFinal };
  } finally {
    timer.cancel();
    session?.destroy();
  }
}

/** Asks with `fetch`, because Deno reaches some servers only through `HTTPS_PROXY`, which `discover` ignores. */
export async function fetchesOtherServer(url: string, token: string | undefined): Promise<boolean> {
  try {
    const response = await fetch(url, {
      method: 'POST',
      headers: fieldsOf(token, true),
      body: exchangeBody,
      redirect: 'manual',
      signal: AbortSignal.timeout(fetchMsMax),
    });
    const { status } = response;
    const { kind } = interpret(new URL(url), { status, text: await response.text() });
    return kind === 'other';
  } catch {
    return false;
  }
}

function fieldsOf(token: string | undefined, allowsAnyPath: boolean): Record<string, string> {
  return {
    'content-type': 'application/json',
    'kvorum-identify': allowsAnyPath ? 'any-path' : '1',
    ...(token !== undefined && { authorization: `Bearer ${token}` }),
  };
}

/** Rejects with `ConnectError`. */
function request(session: ClientHttp2Session, headers: OutgoingHttpHeaders): Promise<Response> {
  return new Promise((resolve, reject) => {
    const fail = (): void => reject(new ConnectError('the server sent no response'));
    if (session.closed || session.destroyed) {
      fail();
      return;
    }
    let status = 0;
    let text = '';
    const stream = session.request({ ...headers, 'content-length': exchangeBody.length });
    stream.setEncoding('utf8').on('error', fail).on('close', fail);
    stream.on('response', (head) => {
      status = head[':status'] ?? 0;
    });
    stream.on('data', (part: string) => {
      text += part;
      if (text.length > responseCharactersMax) resolve({ status, text });
    });
    stream.on('end', () => (status === 0 ? fail() : resolve({ status, text })));
    stream.end(exchangeBody);
  });
}

function interpret(url: URL, { status, text }: Response): Discovery {
  const reason = `${url.href} responded with status ${status}: ${text.slice(0, 512).trim()}`;
  if (isPassing(status)) return { kind: 'silent', reason, isFinal: false };
  if (status !== 200) return { kind: 'other', reason, status };
  const metadata = parseJson(text);
  const dataPath = textAt(metadata, 'endpoints', '0', 'url');
  const clusterId = textAt(metadata, 'kvorum', 'clusterId');
  // The token goes to no other origin than the URL's.
  const isLocal = (path: string): boolean =>
    path.endsWith('v2') && URL.canParse(path, url.href) && new URL(path, url).origin === url.origin;
  if (dataPath !== undefined && !isLocal(dataPath)) return anotherServer(url);
  if (clusterId === undefined || !isClusterId(clusterId)) return anotherServer(url);
  const tooOld = findTooOld(url.href, {
    clusterVersion: Number(valueAt(metadata, 'kvorum', 'clusterVersion')),
    latestClusterVersion: Number(valueAt(metadata, 'kvorum', 'latestClusterVersion') ?? 0),
  });
  if (tooOld?.retryable === false) throw tooOld;
  if (tooOld) return { kind: 'silent', reason: tooOld.message, isFinal: false };
  return { kind: 'node', clusterId, database: textAt(metadata, 'kvorum', 'database'), dataPath };
}

/** A busy node, or a proxy that reaches no node, may send such a status. It does not show who serves the URL. */
function isPassing(status: number): boolean {
  return status === 408 || status === 429 || (status >= 500 && status !== 501 && status !== 505);
}

function anotherServer({ href }: URL): Discovery {
  return { kind: 'other', reason: `${href} is not served by Kvorum`, status: 200 };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function valueAt(json: unknown, ...path: readonly string[]): unknown {
  let value = json;
  for (const name of path) value = Reflect.get(toObject(value), name);
  return value;
}

function textAt(json: unknown, ...path: readonly string[]): string | undefined {
  const value = valueAt(json, ...path);
  return typeof value === 'string' ? value : undefined;
}

import { CoreClient } from '../core/client.ts';
import { Calls } from '../internal/calls.ts';
import { headerValue } from '../internal/header-value.ts';
import { Kv } from '../kv.ts';
import { fetchChannel } from './fetch-channel.ts';
import { keyedSender } from './keyed-sender.ts';
import { clock, codec, shareSignal } from './runtime.ts';

export type OpenKvOptions = {
  /** URLs of one database, tried in order: a node's HTTP port (`http://host:4512`) or a proxy (`https://host/kv/shop`). */
  readonly endpoints: string | readonly string[];
  /** An access token from `kvorum token create`. Surrounding whitespace is ignored. */
  readonly token: string;
  /** The database name. Default: the one in the URL, or the token's, or else the default database. */
  readonly database?: string;
  /** The default time limit of a call in milliseconds, retries included. Default: 10,000. */
  readonly timeoutMs?: number;
  /** Whether eventual reads see this client's own writes and never go back in time. Default: true. */
  readonly monotonic?: boolean;
};

/**
 * Opens a database. It sends no request, so a wrong URL or token fails the first call.
 *
 * @example
 * const kv = await openKv({ endpoints: ['https://kv.example/shop'], token });
 *
 * @throws TypeError if a URL or the token is missing or malformed.
 */
export async function openKv(options: OpenKvOptions): Promise<Kv> {
  const given: Partial<OpenKvOptions> = { ...options };
  const { timeoutMs = 10_000, monotonic = true } = given;
  // A list from an environment variable has commas.
  const endpoints = String(given.endpoints ?? '')
    .match(/[^\s,]+/g)
    ?.map(parseUrl);
  const token = headerValue('token', given.token);
  const database = headerValue('database', given.database);
  if (!endpoints || !token) throw new TypeError('openKv needs { endpoints: [url], token }');
  const fields: [string, string][] = [['authorization', `Bearer ${token}`]];
  if (database) fields.push(['kvorum-database', database]);
  const client = new CoreClient(
    { endpoints, timeoutMs, monotonic },
    { clock, openChannel: (url) => fetchChannel(url, fields, endpoints.length > 1, clock) },
  );
  return new Kv(
    new Calls({ timeoutMs }, { client, clock, codec, shareSignal, sender: keyedSender }),
  );
}

function parseUrl(url: string): string {
  if (/^https?:\/\/[^?#@]+$/i.test(url) && URL.canParse(url)) return url.replace(/\/+$/, '');
  throw new TypeError(`not a URL like http://127.0.0.1:4512: ${url}`);
}

/** Reads and formats network addresses: `host:port`, with an IPv6 host in brackets. */
import { BlockList, isIP, isIPv6 } from 'node:net';
import type { Parsed } from './parsed.ts';

export type Address = { readonly host: string; readonly port: number };

/** `defaults` supplies the parts that the text may omit: `port` for `HOST`, and `host` for `:PORT`. */
export function parseAddress(text: string, defaults: Partial<Address> = {}): Parsed<Address> {
  const parsed = parseHost(text, defaults.host);
  if ('problem' in parsed) return parsed;
  const { host, port = defaults.port } = parsed.value;
  if (!text.includes('[') && /:.*:\d{4}$/.test(host)) {
    return { problem: `"${text}" is ambiguous; put an IPv6 address in brackets, as in [::1]:4513` };
  }
  if (port === undefined) return { problem: `"${text}" has no port; write HOST:PORT` };
  return { value: { host, port } };
}

/** Reads `HOST` or `HOST:PORT`, also as an `http://` URL. Port 0 is invalid: others must know where a node listens. */
export function parseHost(
  text: string,
  defaultHost?: string,
): Parsed<{ readonly host: string; readonly port?: number }> {
  const bare = text.trim().replace(/^http:\/\/(.*?)\/?$/i, '$1');
  // The first call of `isIPv6` compiles a large expression, which would slow down every command.
  if (/:.*:/.test(bare) && isIPv6(bare) && !bare.includes('%')) return { value: { host: bare } };
  if (/^\d+$/.test(bare)) return { problem: `"${text}" has no host; write 127.0.0.1:${bare}` };
  const match = /^(?:\[([\da-f:.]+)\]|([\w.-]+))?(?::(\d+))?$/i.exec(bare);
  const [, v6, name = defaultHost, digits] = match ?? [];
  const host = v6 ?? name;
  const invalid = { problem: `"${text}" is not HOST:PORT` };
  if (match === null || bare === '' || host === undefined) return invalid;
  if (digits === undefined) {
    // `10.0.0.1.4513` is a mistyped address, not a host name.
    return /^[\d.]+$/.test(host) && isIP(host) === 0 ? invalid : { value: { host } };
  }
  const port = Number(digits);
  if (port >= 1 && port <= 65_535) return { value: { host, port } };
  return { problem: `"${text}" is not HOST:PORT with a port from 1 to 65535` };
}

/** The inverse of `parseAddress`. */
export function formatAddress({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** True for a host that means "every interface". A node can listen on it, but cannot be reached at it. */
export function isWildcardHost(host: string): boolean {
  return host === '0.0.0.0' || host === '::';
}

/** True if other hosts may reach a listener. A host name other than `localhost` may resolve to anything. */
export function isBeyondLoopback({ host }: Address): boolean {
  const family = isIP(host);
  if (family === 0) return host.toLowerCase() !== 'localhost';
  const loopback = new BlockList();
  loopback.addSubnet('127.0.0.0', 8);
  loopback.addAddress('::1', 'ipv6');
  return !loopback.check(host, family === 6 ? 'ipv6' : 'ipv4');
}

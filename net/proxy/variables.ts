/** Reads HTTP_PROXY, HTTPS_PROXY and NO_PROXY into the forms that Node.js knows. Node.js ignores any other form in silence. */
import { isIPv4, isIPv6, SocketAddress } from 'node:net';

export type Environment = Readonly<Record<string, string | undefined>>;
/** `name` is for messages, so it has no credentials. */
export type Proxy = { readonly url: URL; readonly name: string };
export type Scheme = 'http' | 'https';

/** As in curl, the lower-case name wins. An empty variable counts as unset. */
function readVariable(environment: Environment, name: string): string | undefined {
  return environment[name]?.trim() || environment[name.toUpperCase()]?.trim() || undefined;
}

export function namesProxy(environment: Environment): boolean {
  return ['http_proxy', 'https_proxy'].some(
    (name) => readVariable(environment, name) !== undefined,
  );
}

/** Throws if the scheme's variable is invalid. */
export function readProxy(scheme: Scheme, environment: Environment): Proxy | undefined {
  const text = readVariable(environment, `${scheme}_proxy`);
  if (text === undefined) return undefined;
  const variable = `${scheme.toUpperCase()}_PROXY`;
  const full = text.includes('://') ? text : `http://${text}`;
  const url = /^https?:/i.test(full) ? URL.parse(full) : null;
  // A slash in a password would move the credentials into the host and the path.
  if (
    url === null ||
    `${url.pathname}${url.search}${url.hash}`.includes('@') ||
    /%(?![\da-f]{2})/i.test(full)
  )
    throw new Error(
      `${variable} must be http://HOST:PORT or https://HOST:PORT, with any USER:PASSWORD@ percent-encoded`,
    );
  return { url, name: `the proxy ${url.host} of ${variable}` };
}

/** An entry of NO_PROXY is `*`, an IPv4 network, or an address or domain with an optional port. Names are not resolved. */
export function readExceptions(environment: Environment): string {
  const entries = readVariable(environment, 'no_proxy')?.match(/[^\s,]+/g) ?? [];
  return entries.map(convertException).join(',');
}

function convertException(entry: string): string {
  const [, host = entry, port = ''] =
    /^\[(.*)\](:\d+)?$/.exec(entry) ?? /^([^:]*)(:\d+)$/.exec(entry) ?? [];
  const [address = '', bits = ''] = host.split('/');
  if (isIPv4(address) && /^\d+$/.test(bits) && Number(bits) <= 32)
    return rangeOf(address, Number(bits));
  if (isIPv6(host)) return new SocketAddress({ address: host, family: 'ipv6' }).address + port;
  if (!/[a-z]/i.test(host)) return entry;
  // Node.js includes the subdomains only after a leading dot, and knows a port only without that dot.
  const domain = host.replaceAll(/^\*?\.|\.$/g, '');
  return port === '' || /^\*?\./.test(host) ? `.${domain}` : domain + port;
}

/** Turns 10.0.0.0/8 into 10.0.0.0-10.255.255.255. */
function rangeOf(address: string, bits: number): string {
  const size = 2 ** (32 - bits);
  const number = address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
  const first = number - (number % size);
  return [first, first + size - 1]
    .map((end) => [24, 16, 8, 0].map((shift) => (end >>> shift) & 255).join('.'))
    .join('-');
}

/** Reads HTTP_PROXY, HTTPS_PROXY and NO_PROXY. The common libraries for this know no networks, such as 10.0.0.0/8. */
import { BlockList, isIP } from 'node:net';

export type Environment = Readonly<Record<string, string | undefined>>;
/** `name` is for messages, so it has no credentials. */
export type Proxy = { readonly url: URL; readonly name: string };
type Scheme = 'http' | 'https';
type Target = { readonly host: string; readonly port: number };

/** As in curl, the lower-case name wins. An empty variable counts as unset. */
function readVariable(environment: Environment, name: string): string | undefined {
  return environment[name]?.trim() || environment[name.toUpperCase()]?.trim() || undefined;
}

export function namesProxy(environment: Environment): boolean {
  return ['http_proxy', 'https_proxy'].some(
    (name) => readVariable(environment, name) !== undefined,
  );
}

/** Returns undefined for a direct connection. Throws if the variable that applies is invalid. */
export function findProxy(
  scheme: Scheme,
  target: Target,
  environment: Environment,
): Proxy | undefined {
  const text = readVariable(environment, `${scheme}_proxy`);
  const exceptions = readVariable(environment, 'no_proxy')?.split(/[\s,]+/) ?? [];
  if (text === undefined || exceptions.some((entry) => covers(entry, target))) return undefined;
  const variable = `${scheme.toUpperCase()}_PROXY`;
  const full = text.includes('://') ? text : `http://${text}`;
  const url = /^https?:/i.test(full) && URL.canParse(full) ? new URL(full) : undefined;
  // A slash in a password would move the credentials into the host and the path.
  if (
    url === undefined ||
    `${url.pathname}${url.search}${url.hash}`.includes('@') ||
    /%(?![\da-f]{2})/i.test(full)
  )
    throw new Error(
      `${variable} must be http://HOST:PORT or https://HOST:PORT, with any USER:PASSWORD@ percent-encoded`,
    );
  return { url, name: `the proxy ${url.host} of ${variable}` };
}

/** An entry of NO_PROXY is `*`, a network, or an address or domain with an optional port. Names are not resolved. */
function covers(entry: string, { host, port }: Target): boolean {
  if (entry === '*') return true;
  const [, name = entry, onlyPort = port] =
    /^\[(.*)\](?::(\d+))?$/.exec(entry) ?? /^([^:]*):(\d+)$/.exec(entry) ?? [];
  if (Number(onlyPort) !== port) return false;
  if (isIP(host) === 0) {
    const domain = name.toLowerCase().replaceAll(/^\*?\.|\.$/g, '');
    return `.${host.toLowerCase().replace(/\.$/, '')}`.endsWith(`.${domain}`);
  }
  const [family, bitsMax] = isIP(host) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const [, address = '', bits = bitsMax] = /^([^/]*)(?:\/(\d+))?$/.exec(name) ?? [];
  if (isIP(address) !== isIP(host) || Number(bits) > bitsMax) return false;
  const network = new BlockList();
  network.addSubnet(address, Number(bits), family);
  return network.check(host, family);
}

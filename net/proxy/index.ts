/** HTTP agents that honour HTTP_PROXY, HTTPS_PROXY and NO_PROXY. Node.js 20 has none. Import this file lazily. */
import http from 'node:http';
import https from 'node:https';
import { BlockList, connect, isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { reasonOf } from '../../base/errors.ts';
import { toObject } from '../../base/realms.ts';

type Environment = Readonly<Record<string, string | undefined>>;
type Scheme = 'http' | 'https';
type Target = { readonly host: string; readonly port: number };
type Proxy = Target & {
  /** For messages, so it has no credentials. */
  readonly name: string;
  readonly isTls: boolean;
  readonly headers: Readonly<Record<string, string>>;
};
type Connected = (error: Error | null, socket?: Duplex) => void;
/** Every agent has these methods, but the declarations for Node.js 20 omit them. */
type Methods = {
  addRequest(request: http.ClientRequest, options: https.RequestOptions): void;
  createConnection(options: https.RequestOptions, done: Connected): Duplex | undefined;
};
type AgentClass = new (options: https.AgentOptions) => Omit<http.Agent, keyof Methods> & Methods;

/** Below the time that the S3 client allows for a connection, so that the error names the proxy. */
const tunnelMsMax = 8000;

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
  if (url === undefined || `${url.pathname}${url.search}${url.hash}`.includes('@'))
    throw new Error(
      `${variable} must be http://HOST:PORT or https://HOST:PORT, with any USER:PASSWORD@ percent-encoded`,
    );
  const isTls = url.protocol === 'https:';
  const credentials = `${url.username}:${url.password}`.replaceAll(
    /%([\da-f]{2})/gi,
    (_, hex: string) => String.fromCodePoint(Number.parseInt(hex, 16)),
  );
  return {
    name: `the proxy ${url.host} of ${variable}`,
    host: url.hostname.replace(/^\[(.*)\]$/, '$1'),
    port: Number(url.port) || (isTls ? 443 : 80),
    isTls,
    headers: credentials === ':' ? {} : { 'proxy-authorization': `Basic ${btoa(credentials)}` },
  };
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

/** `options.ca` applies to servers, and to a proxy that has TLS itself. */
export function createAgents(
  environment: Environment,
  options: Pick<https.AgentOptions, 'ca' | 'keepAlive'>,
): { readonly httpAgent: Pick<http.Agent, 'destroy'>; readonly httpsAgent: http.Agent } {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- see `Methods`
  const [Plain, Secure] = [http.Agent, https.Agent] as unknown as readonly [AgentClass, AgentClass];
  const placeOf = ({ host, port }: Proxy) => ({
    host,
    port,
    ca: options.ca,
    servername: isIP(host) === 0 ? host : '',
  });

  /** Proxies commonly allow tunnels only to port 443, so a clear request goes to the proxy with its whole URL. */
  class ForwardingAgent extends Plain {
    override addRequest(request: http.ClientRequest, target: https.RequestOptions): void {
      const proxy = findProxy('http', targetOf(target), environment);
      if (proxy !== undefined) {
        request.path = `http://${authorityOf(targetOf(target))}${request.path}`;
        for (const [name, value] of Object.entries(proxy.headers)) request.setHeader(name, value);
      }
      super.addRequest(request, target);
    }

    override createConnection(target: https.RequestOptions, done: Connected): Duplex | undefined {
      const proxy = findProxy('http', targetOf(target), environment);
      if (proxy === undefined) return super.createConnection(target, done);
      const socket = proxy.isTls ? connectTls(placeOf(proxy)) : connect(placeOf(proxy));
      return socket.once('error', (error: Error) => nameProxy(error, proxy));
    }
  }

  class TunnelingAgent extends Secure {
    override createConnection(target: https.RequestOptions, done: Connected): Duplex | undefined {
      const proxy = findProxy('https', targetOf(target), environment);
      if (proxy === undefined) return super.createConnection(target, done);
      const path = authorityOf(targetOf(target));
      const headers = { host: path, ...proxy.headers };
      const how = {
        ...placeOf(proxy),
        method: 'CONNECT',
        path,
        headers,
        agent: false,
        timeout: tunnelMsMax,
      };
      const tunnel = (proxy.isTls ? https : http).request(how);
      tunnel.once('timeout', () =>
        tunnel.destroy(new Error(`no tunnel to ${path} within ${tunnelMsMax} ms`)),
      );
      tunnel.on('error', (error) => done(nameProxy(error, proxy)));
      tunnel.once('connect', ({ statusCode = 0 }, socket) => {
        socket.setTimeout(0);
        const inside = { ...target, socket };
        if (statusCode === 200) return done(null, super.createConnection(inside, done));
        socket.destroy();
        const advice = statusCode === 407 ? '; check its user and password' : '';
        return done(
          new Error(`${proxy.name} refused a tunnel to ${path} with status ${statusCode}${advice}`),
        );
      });
      tunnel.end();
      return undefined;
    }
  }

  return { httpAgent: new ForwardingAgent(options), httpsAgent: new TunnelingAgent(options) };
}

/** Sends a GET and follows no redirect. Only `https://` goes through a proxy, which could alter clear text. */
export async function download(
  url: string,
  environment: Environment,
  signal: AbortSignal,
): Promise<{ readonly status: number; readonly body: AsyncIterable<Uint8Array> | null }> {
  if (!/^https:/i.test(url) || !namesProxy(environment))
    return await fetch(url, { redirect: 'manual', signal });
  const { httpsAgent: agent } = createAgents(environment, {});
  const body = await new Promise<http.IncomingMessage>((resolve, reject) => {
    // A request that has no socket yet reports an abort only once it gets one.
    signal.addEventListener('abort', () => reject(new Error(reasonOf(signal.reason))));
    https
      .get(url, { agent, signal, headers: { 'user-agent': 'kvorum' } }, resolve)
      .on('error', reject);
  });
  return { status: body.statusCode ?? 0, body };
}

/**
 * With NODE_USE_ENV_PROXY, Node.js gives its global agent a proxy. The AWS SDK asks the machine's metadata service for
 * credentials through that agent, and a proxy would return those of its own machine.
 */
export function keepGlobalAgentDirect(): void {
  const options: unknown = Reflect.get(http.globalAgent, 'options');
  if (Reflect.get(toObject(options), 'proxyEnv') !== undefined)
    http.globalAgent = new http.Agent({ keepAlive: true });
}

/** Keeps the error's code, by which callers decide whether to retry. */
function nameProxy(error: Error, { name }: Proxy): Error {
  // A host with several addresses fails with one error for each, and no message.
  error.message = `${name}: ${reasonOf(error instanceof AggregateError ? error.errors[0] : error)}`;
  return error;
}

function targetOf({ host, port }: https.RequestOptions): Target {
  return { host: host ?? '', port: Number(port) };
}

function authorityOf({ host, port }: Target): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

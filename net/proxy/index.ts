/** The HTTP agents of Node.js, set up from the proxy variables. Import this file lazily. */
import http from 'node:http';
import https from 'node:https';
import { isIP } from 'node:net';
import { codeOf, reasonOf } from '../../base/errors.ts';
import { toObject } from '../../base/realms.ts';
import { namesProxy, readExceptions, readProxy } from './variables.ts';
import type { Environment, Proxy, Scheme } from './variables.ts';

export { namesProxy };

/** `ca` applies to servers, and to a proxy that has TLS itself. */
type Options = Pick<https.AgentOptions, 'ca' | 'keepAlive'>;

/** Below the time that the S3 client allows for a connection, so that the error names the proxy. */
const tunnelMsMax = 8000;

/** Connects directly or through a proxy, as the variables say for each request's host. */
export class EnvironmentAgent {
  readonly http: http.Agent;
  readonly https: http.Agent;
  readonly #environment: Environment;

  constructor(environment: Environment, options: Options) {
    this.http = createAgent('http', environment, options);
    this.https = createAgent('https', environment, options);
    this.#environment = environment;
  }

  /** Ignores NO_PROXY. Throws if the variable of the URL's scheme is invalid. */
  hasProxyFor({ protocol }: URL): boolean {
    return readProxy(protocol === 'https:' ? 'https' : 'http', this.#environment) !== undefined;
  }

  /** Resolves when the head of the response has arrived. Follows no redirect. */
  async send(
    url: URL,
    options: Pick<http.RequestOptions, 'method' | 'headers'> & { readonly signal: AbortSignal },
    body?: Uint8Array,
  ): Promise<http.IncomingMessage> {
    const { signal } = options;
    return await new Promise((resolve, reject) => {
      // A request that has no socket yet reports an abort only once it gets one.
      signal.addEventListener('abort', () => reject(new Error(reasonOf(signal.reason))));
      const agent = url.protocol === 'https:' ? this.https : this.http;
      (url.protocol === 'https:' ? https : http)
        .request(url, { ...options, agent }, resolve)
        .on('error', reject)
        .end(body);
    });
  }

  destroy(): void {
    this.http.destroy();
    this.https.destroy();
  }
}

function createAgent(scheme: Scheme, environment: Environment, options: Options): http.Agent {
  const Agent = scheme === 'https' ? https.Agent : http.Agent;
  try {
    const proxy = readProxy(scheme, environment);
    if (proxy === undefined) return new Agent(options);
    const proxyEnv = { [`${scheme}_proxy`]: proxy.url.href, no_proxy: readExceptions(environment) };
    const agent = new Agent({ ...options, proxyEnv });
    if (proxy.url.protocol === 'https:') setProxyTls(agent, proxy, options);
    if (scheme === 'https') explainTunnels(agent, proxy);
    return agent;
  } catch (error) {
    // An invalid HTTP_PROXY must not fail a program that uses only https://.
    const createConnection = (): never => {
      throw error;
    };
    return Object.assign(new Agent(), { createConnection });
  }
}

/**
 * Node.js has no option for the TLS connection to the proxy, so this sets a private field. If a release renames the
 * field, a proxy with a private CA is refused.
 */
function setProxyTls(agent: http.Agent, { url }: Proxy, { ca }: Options): void {
  const key = Object.getOwnPropertySymbols(agent).find((it) => it.description === 'kProxyConfig');
  const config = toObject(key && Reflect.get(agent, key));
  const isName = !url.hostname.startsWith('[') && isIP(url.hostname) === 0;
  const connection = toObject(Reflect.get(config, 'proxyConnectionOptions'));
  Object.assign(connection, { ca }, isName && { servername: url.hostname });
}

/** Names the proxy in a tunnel's errors. The messages of Node.js have the proxy's URL, in some releases with the password. */
function explainTunnels(agent: http.Agent, { name }: Proxy): void {
  const connect = agent.createConnection.bind(agent);
  agent.createConnection = (target, done) =>
    connect({ ...target, timeout: tunnelMsMax }, (error, socket) => {
      if (!error) return done?.(null, socket);
      // Node.js leaves the connection open after a refusal.
      socket.destroy();
      const status: unknown = Reflect.get(error, 'statusCode');
      const advice = status === 407 ? '; check its user and password' : '';
      // A host with several addresses fails with one error for each.
      const reason = reasonOf(error instanceof AggregateError ? error.errors[0] : error);
      const message =
        typeof status === 'number'
          ? `${name} refused a tunnel to ${target.host} with status ${status}${advice}`
          : `through ${name}: ${reason}`;
      // The code decides about a retry, but Node.js would emit an error with its own code twice.
      const code = codeOf(error) === 'ERR_PROXY_TUNNEL' ? undefined : codeOf(error);
      return done?.(Object.assign(new Error(message), { code }), socket);
    });
}

/** Sends a GET and follows no redirect. Only `https://` goes through a proxy, which could alter clear text. */
export async function download(
  url: string,
  environment: Environment,
  signal: AbortSignal,
): Promise<{ readonly status: number; readonly body: AsyncIterable<Uint8Array> | null }> {
  if (!/^https:/i.test(url) || !namesProxy(environment))
    return await fetch(url, { redirect: 'manual', signal });
  const agent = new EnvironmentAgent(environment, {});
  const body = await agent.send(new URL(url), { signal, headers: { 'user-agent': 'kvorum' } });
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

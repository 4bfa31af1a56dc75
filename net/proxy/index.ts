/** An HTTP agent that honours the proxy variables. Import this file lazily. */
import http from 'node:http';
import https from 'node:https';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { Agent, type AgentConnectOpts } from 'agent-base';
import { HttpProxyAgent } from 'http-proxy-agent';
import { HttpsProxyAgent } from 'https-proxy-agent';
import { reasonOf } from '../../base/errors.ts';
import { toObject } from '../../base/realms.ts';
import { findProxy, namesProxy, type Environment, type Proxy } from './variables.ts';

export { namesProxy };

/** `ca` applies to servers, and to a proxy that has TLS itself. */
type Options = Pick<https.AgentOptions, 'ca' | 'keepAlive'>;

/** Below the time that the S3 client allows for a connection, so that the error names the proxy. */
const tunnelMsMax = 8000;

/** Connects directly or through a proxy, as the variables say for each request's host. */
export class EnvironmentAgent extends Agent {
  readonly #environment: Environment;
  readonly #options: Options;
  readonly #byScheme: { http?: Agent; https?: Agent } = {};

  constructor(environment: Environment, options: Options) {
    super(options);
    this.#environment = environment;
    this.#options = options;
  }

  connect(_: http.ClientRequest, target: AgentConnectOpts): Socket | Agent {
    const scheme = target.secureEndpoint ? 'https' : 'http';
    const proxy = findProxy(
      scheme,
      { host: target.host ?? '', port: target.port },
      this.#environment,
    );
    if (proxy === undefined) return target.secureEndpoint ? connectTls(target) : connect(target);
    return (this.#byScheme[scheme] ??= createProxyAgent(scheme, proxy, this.#options));
  }

  /** Throws if the variable that applies is invalid. */
  hasProxyFor({ protocol, hostname, port }: URL): boolean {
    const [scheme, usualPort] =
      protocol === 'https:' ? (['https', 443] as const) : (['http', 80] as const);
    const target = { host: hostname.replaceAll(/^\[|\]$/g, ''), port: Number(port || usualPort) };
    return findProxy(scheme, target, this.#environment) !== undefined;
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
      (url.protocol === 'https:' ? https : http)
        .request(url, { ...options, agent: this }, resolve)
        .on('error', reject)
        .end(body);
    });
  }

  override destroy(): void {
    super.destroy();
    for (const agent of Object.values(this.#byScheme)) agent.destroy();
  }
}

function createProxyAgent(scheme: 'http' | 'https', { url, name }: Proxy, options: Options): Agent {
  // Proxies commonly allow tunnels only to port 443, so a clear request goes to the proxy with its whole URL.
  // The library puts that URL into a finished request only for a new connection.
  const agent: Agent =
    scheme === 'http'
      ? new HttpProxyAgent(url.href, { ...options, keepAlive: false })
      : new HttpsProxyAgent(url.href, { ...options, timeout: tunnelMsMax });
  const connectThrough = agent.connect.bind(agent);
  agent.connect = async (request, target) => {
    let status = 200;
    request.once('proxyConnect', (response: { readonly statusCode?: number }) => {
      status = response.statusCode ?? 200;
    });
    const socket = await Promise.resolve(connectThrough(request, target)).catch((error: Error) => {
      // A host with several addresses fails with one error for each. The error's code decides about a retry.
      error.message = `${name}: ${reasonOf(error instanceof AggregateError ? error.errors[0] : error)}`;
      throw error;
    });
    if (status === 200) return socket;
    // The library would pass the refusal on as the server's response, where 404 means that an object is missing.
    const advice = status === 407 ? '; check its user and password' : '';
    throw new Error(`${name} refused a tunnel to ${target.host} with status ${status}${advice}`);
  };
  return agent;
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

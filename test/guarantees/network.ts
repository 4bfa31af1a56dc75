/** The routes of one round, as the endpoints that each client is given. */
import { onTestFailed } from 'vitest';
import { serveTcp, type Listening } from '../net/http2/support.ts';
import type { TestNode } from '../support/cluster/cluster-process.ts';
import { readNginxExample, startNginx } from '../support/net/manual-nginx.ts';
import { build, type Nodes } from './cluster.ts';
import { nodesOf, type Cell } from './matrix.ts';
import { SlowLink } from './slow-link.ts';

type Proxy = Awaited<ReturnType<typeof startNginx>>;

const logCharactersKept = 20_000;

const portOf = (address: string): number => Number(address.split(':').at(-1));

export class Network implements AsyncDisposable {
  readonly #nodes: Nodes;
  readonly #nginx: Proxy;
  readonly #blackHole: Listening;
  readonly #links: SlowLink[] = [];

  static async open(nodes: Nodes): Promise<Network> {
    const upstream = nodesOf.nginx.map((role) => nodes[role]);
    const nginx = await startNginx(
      readNginxExample(build),
      upstream.map(({ httpUrl }) => new URL(httpUrl).host),
      upstream.map(({ endpoint }) => endpoint),
    );
    return new Network(nodes, nginx, await serveTcp(() => undefined));
  }

  private constructor(nodes: Nodes, nginx: Proxy, blackHole: Listening) {
    this.#nodes = nodes;
    this.#nginx = nginx;
    this.#blackHole = blackHole;
  }

  async endpointsOf({ client, route }: Cell): Promise<readonly string[]> {
    if (route === 'nginx') return [this.#nginx.url + (client === 'main' ? '' : '/kv')];
    let ports = nodesOf[route].map((role) =>
      portOf(this.#nodes[role][client === 'main' ? 'endpoint' : 'httpUrl']),
    );
    if (route === 'slow link') {
      const link = new SlowLink();
      this.#links.push(link);
      ports = await Promise.all(ports.map((port) => link.reach(port)));
    }
    return ports.map((port) => `https://127.0.0.1:${port}`);
  }

  /** The main client learns the nodes' addresses, and would bypass a relay, proxy or link. Returns the ports to redirect. */
  firewallOf({ client, route }: Cell): Readonly<Record<number, number>> {
    if (client !== 'main' || !['relay', 'nginx', 'slow link'].includes(route)) return {};
    const open: TestNode[] =
      route === 'relay' ? nodesOf.relay.map((role) => this.#nodes[role]) : [];
    const blocked = Object.values(this.#nodes).filter((node) => !open.includes(node));
    return Object.fromEntries(
      blocked.map(({ endpoint }) => [portOf(endpoint), this.#blackHole.port]),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const link of this.#links) link[Symbol.dispose]();
    this.#blackHole.close();
    const { errorLog } = this.#nginx;
    onTestFailed(
      () => void process.stderr.write(`=== nginx\n${errorLog.slice(-logCharactersKept)}`),
    );
    await this.#nginx[Symbol.asyncDispose]();
  }
}

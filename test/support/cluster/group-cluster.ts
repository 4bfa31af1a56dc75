/** A real cluster of several Raft groups, g1, g2 and so on. Each is a `TestCluster` with nodes n1, n2 and so on. */
import { readFileSync } from 'node:fs';
import { SystemClock } from '../../../base/system.ts';
import { ClusterClient } from '../../../client/core/admin/cluster-client.ts';
import { createDatabase, type CreatedDatabase } from '../../../scripts/lib/databases.ts';
import { TestCluster, waitFor } from './cluster-process.ts';
import type { ClusterOptions, TestNode } from './cluster-process.ts';

const waitMsMax = 60_000;

type GroupOptions = Pick<ClusterOptions, 'token' | 'nodeOptions' | 'tls'> & {
  /** In each group; 1 by default. */
  readonly nodes?: number;
  /** Overrides `nodes`, by group name. */
  readonly sizes?: Readonly<Record<string, number>>;
  /** That of a release, for the first start of each node. */
  readonly program?: string;
  /** Extra flags by group name, such as a region. */
  readonly groupOptions?: Readonly<Record<string, readonly string[]>>;
};

/** `await using` kills the nodes and removes their directories. */
export class GroupCluster {
  readonly #options: GroupOptions;
  readonly #groups = new Map<string, TestCluster>();
  readonly #clients = new Map<string, ClusterClient>();

  private constructor(options: GroupOptions) {
    this.#options = options;
  }

  /** Resolves when all groups are active. The balancer is off, so that databases stay where a test puts them. */
  static async start(count: number, options: GroupOptions = {}): Promise<GroupCluster> {
    const cluster = new GroupCluster(options);
    try {
      for (let number = 1; number <= count; number++) await cluster.#spawn();
      await cluster.waitUntilActive();
      if (count > 1) await cluster.client().groups.setBalancer(false);
    } catch (error) {
      const logs = cluster.logs();
      await cluster.close();
      throw new Error(`the groups did not start\n${logs}`, { cause: error });
    }
    return cluster;
  }

  get nodes(): readonly TestNode[] {
    return [...this.#groups.values()].flatMap(({ nodes }) => nodes);
  }

  group(name: string): TestCluster {
    const group = this.#groups.get(name);
    if (group === undefined) throw new Error(`there is no group ${name}`);
    return group;
  }

  node(group: string, name = 'n1'): TestNode {
    return this.group(group).node(name);
  }

  /** A client whose endpoints are the nodes of one group. It is closed with the cluster. */
  client(group = 'g1'): ClusterClient {
    const tls = this.#options.tls && { ca: readFileSync(this.#options.tls.certificate) };
    const endpoints = this.group(group).nodes.map(
      ({ endpoint }) => (tls ? 'https://' : '') + endpoint,
    );
    const client =
      this.#clients.get(group) ??
      new ClusterClient({ endpoints, tls, timeoutMs: 20_000 }, { clock: new SystemClock() });
    this.#clients.set(group, client);
    return client;
  }

  /** Starts the next group, and returns its name once it is active. */
  async addGroup(): Promise<string> {
    const name = await this.#spawn();
    await this.waitUntilActive();
    return name;
  }

  async createDatabase(name: string, group?: string): Promise<CreatedDatabase> {
    return await createDatabase(this.client(), name, group);
  }

  /** Resolves when the database has arrived. */
  async move(name: string, group: string): Promise<void> {
    const { catalog, groups } = this.client();
    const database = (await catalog.databases()).find((each) => each.name === name);
    if (database === undefined) throw new Error(`there is no database ${name}`);
    await groups.move(database.id, group);
    const signal = AbortSignal.timeout(waitMsMax);
    const ended = await groups.awaitMove(database, group, { signal }).catch((error: unknown) => {
      throw new Error(`${name} did not move\n${this.logs()}`, { cause: error });
    });
    if (ended !== group) throw new Error(`${name} stayed in ${ended}\n${this.logs()}`);
  }

  async kill(group: string): Promise<void> {
    await Promise.all(this.group(group).nodes.map(async (node) => await node.kill()));
  }

  /** Starts the group's nodes that do not run, and waits for its leader. */
  async restart(group: string): Promise<void> {
    for (const node of this.group(group).nodes) if (!node.isRunning) node.start();
    await this.group(group).waitForLeader(waitMsMax);
  }

  /** Waits until every group knows all groups as active. The first goes first: a client pins the cluster id that it sees. */
  async waitUntilActive(): Promise<void> {
    for (const [name, group] of this.#groups) {
      await group.waitForLeader(waitMsMax);
      for (const node of group.nodes) await group.waitForCatchUp(node);
      const check = async (): Promise<true | undefined> => {
        const { groups } = await this.client(name).groups.list();
        const active = groups.filter(({ state, problem }) => state === 'active' && !problem);
        return active.length === this.#groups.size || undefined;
      };
      await waitFor(`${name} to list all groups as active`, check, waitMsMax, 100);
    }
  }

  logs(): string {
    return [...this.#groups].map(([name, group]) => `=== ${name}\n${group.logs()}`).join('\n');
  }

  async close(): Promise<void> {
    for (const client of this.#clients.values()) client.close();
    await Promise.all([...this.#groups.values()].map(async (group) => await group.close()));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #spawn(): Promise<string> {
    const { nodes = 1, nodeOptions = [], groupOptions = {} } = this.#options;
    const name = `g${this.#groups.size + 1}`;
    const first = this.#groups.get('g1')?.nodes.map(({ peerAddress }) => peerAddress);
    const joins = first ? [`--group=${name}`, `--first-group=${first.join(',')}`] : [];
    const group = await TestCluster.prepare(this.#options.sizes?.[name] ?? nodes, {
      ...this.#options,
      nodeOptions: [...nodeOptions, ...joins, ...(groupOptions[name] ?? [])],
    });
    this.#groups.set(name, group);
    for (const node of group.nodes) node.start([], { program: this.#options.program });
    return name;
  }
}

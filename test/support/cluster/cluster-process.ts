/**
 * A real cluster for tests: one process per node, on free loopback ports, in a temporary directory. Failures show the
 * nodes' last log lines.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import {
  buildRoot,
  kvorumProgram,
  LocalProcess,
  nodeCommand,
  planCluster,
  planJoiningNode,
} from '../../../tools/launcher/index.ts';
import type { NodePlan } from '../../../tools/launcher/index.ts';
import { TestClient } from './cluster-client.ts';
import type { NodeStatus } from './cluster-client.ts';
import { freePorts } from '../free-ports.ts';
import { waitFor } from '../wait-for.ts';

const root = join(import.meta.dirname, '../../..');
/** The compiled `kvorum` command. */
export const program = kvorumProgram;

const logLinesKept = 60;
/** Frequent status calls would take CPU time from the nodes that they wait for. */
const statusIntervalMs = 50;
/** A start takes two seconds on an idle machine. */
const startMsMax = 60_000;

export { waitFor };

export type Exit = { readonly code: number | null; readonly signal: string | null };

type ProcessOptions = {
  /** Another compiled program: an absolute path, or one relative to dist/. */
  readonly program?: string;
  /** Another Node.js. */
  readonly runtime?: string | undefined;
  readonly cwd?: string;
  /** Options of Node.js itself. */
  readonly nodeArgs?: readonly string[];
  /** A program and its arguments, which runs the command that follows them. */
  readonly wrapper?: readonly string[];
  /** File size limit in KiB. A write beyond it fails, as on a full disk. */
  readonly fileKibMax?: number;
  /**
   * Mounts a private tmpfs on `directory`. It is visible only through `/proc/<pid>/root`, and vanishes with the
   * process. Needs user namespaces (`unshare -rm`).
   */
  readonly disk?: { readonly directory: string; readonly mib: number };
};

/** One child process with its output. */
export class TestProcess {
  readonly #child: LocalProcess;
  readonly #lines: string[] = [];
  #hasStarted = false;
  readonly exited: Promise<Exit>;

  /** Runs the compiled program with `args`. */
  constructor(args: readonly string[], options: ProcessOptions = {}) {
    const path = resolve(buildRoot, options.program ?? program);
    // The archive's launcher has its own Node.js.
    const command = path.endsWith('/bin/kvorum')
      ? [path, ...args]
      : nodeCommand(args, { ...options, program: path });
    // Ignores SIGXFSZ, so that the write fails instead of killing the process.
    const limit = `trap '' XFSZ && ulimit -f ${options.fileKibMax} && exec "$@"`;
    const limited =
      options.fileKibMax === undefined ? command : ['bash', '-c', limit, 'bash', ...command];
    const { directory = '', mib } = options.disk ?? {};
    const mount = `mkdir -p "$0" && mount -t tmpfs -o size=${mib}m tmpfs "$0" && exec "$@"`;
    const mounted =
      mib === undefined ? limited : ['unshare', '-rm', 'bash', '-c', mount, directory, ...limited];
    const onOutput = (text: string): void => this.#keep(text);
    this.#child = new LocalProcess([...(options.wrapper ?? []), ...mounted], {
      kind: 'captured',
      cwd: options.cwd ?? root,
      // With this variable, Node.js parses all its CAs at start-up, which takes 0.1 s.
      environment: { NODE_EXTRA_CA_CERTS: undefined },
      onOutput,
    });
    this.exited = this.#child.exited.then((exit) => {
      if (exit.reason !== undefined) throw new Error(exit.reason);
      return exit;
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  get isRunning(): boolean {
    return this.#child.exit === undefined;
  }

  /** A node has opened all of its ports. With client threads, the gRPC port responds well before the HTTP port opens. */
  get hasStarted(): boolean {
    return this.#hasStarted;
  }

  /** For failure messages. */
  get state(): string {
    if (this.#child.exit === undefined) return 'running';
    const { code, signal } = this.#child.exit;
    return signal === null ? `ended with ${code}` : `ended by ${signal}`;
  }

  /** The last lines of stdout and stderr. */
  get output(): string {
    return this.#lines.join('');
  }

  signal(name: NodeJS.Signals): void {
    this.#child.signal(name);
  }

  /** Kills the process and waits for its exit. */
  async kill(): Promise<void> {
    this.signal('SIGKILL');
    await this.exited;
  }

  #keep(text: string): void {
    this.#lines.push(text);
    this.#hasStarted ||= this.output.includes('"node started"');
    if (this.#lines.length > logLinesKept) this.#lines.shift();
  }
}

/** A member of a test cluster, running or not. */
export class TestNode {
  readonly name: string;
  readonly endpoint: string;
  /** The KV Connect URL. */
  readonly httpUrl: string;
  readonly peerAddress: string;
  readonly dataDirectory: string;
  /** For the next start. */
  args: readonly string[];
  readonly #ca: Buffer | undefined;
  #process: TestProcess | undefined;
  #client: TestClient | undefined;

  /** Without `ca`, the client connects in clear text. */
  constructor(plan: NodePlan, ca?: Buffer) {
    this.name = plan.name;
    this.endpoint = plan.grpcAddress;
    this.httpUrl = plan.httpUrl;
    this.peerAddress = plan.peerAddress;
    this.dataDirectory = plan.directory;
    this.args = plan.args;
    this.#ca = ca;
  }

  /** Spawns the process without waiting for it to serve. `nodeArgs` are options of Node.js itself. */
  start(
    nodeArgs: readonly string[] = [],
    limits: Pick<ProcessOptions, 'fileKibMax' | 'disk' | 'wrapper' | 'program' | 'runtime'> = {},
  ): TestProcess {
    this.#process = new TestProcess(this.args, { ...limits, nodeArgs });
    return this.#process;
  }

  /** Spawns a second process with the same arguments. The caller must make sure that it exits. */
  startSecond(): TestProcess {
    return new TestProcess(this.args);
  }

  get process(): TestProcess {
    if (this.#process === undefined) throw new Error(`${this.name} was never started`);
    return this.#process;
  }

  /** Its state and last log lines, for failure messages. */
  get log(): string {
    const { state = 'never started', output = '' } = this.#process ?? {};
    return `--- ${this.name} (${state})\n${output}`;
  }

  get isRunning(): boolean {
    return this.#process?.isRunning === true;
  }

  /** One connection, kept across restarts of the node. */
  get client(): TestClient {
    this.#client ??= new TestClient(this.endpoint, { ca: this.#ca });
    return this.#client;
  }

  async status(): Promise<NodeStatus> {
    return await this.client.status();
  }

  async kill(): Promise<void> {
    await this.#process?.kill();
  }

  async close(): Promise<void> {
    this.#client?.close();
    await this.kill();
  }
}

export type ClusterOptions = {
  /** The default database's token, at least 12 characters. Without one, the HTTP port rejects every client. */
  readonly token?: string;
  /** Extra flags of each node. */
  readonly nodeOptions?: readonly string[];
  /** Options of Node.js itself, for the first start of each node. */
  readonly nodeArgs?: readonly string[];
  /** The self-signed certificate of all nodes, and its key. Absent: clear text. */
  readonly tls?: { readonly certificate: string; readonly key: string };
  /** All nodes use the same HTTP port, on 127.0.0.1, 127.0.0.2 and so on, like machines behind one DNS name. */
  readonly sharesHttpPort?: boolean;
  /** The host of the gRPC listeners. The nodes still advertise 127.0.0.1, so a proxy there cannot be bypassed. */
  readonly grpcHost?: string;
};

/** A cluster of real processes. `await using` kills them and removes their directory. */
export class TestCluster {
  readonly #nodes: TestNode[];
  readonly directory: string;

  private constructor(nodes: readonly TestNode[], directory: string) {
    this.#nodes = [...nodes];
    this.directory = directory;
  }

  get nodes(): readonly TestNode[] {
    return this.#nodes;
  }

  /** Prepares a node that joins through `member`, and does not start it. */
  async prepareJoining(
    name: string,
    member: TestNode,
    options: readonly string[] = [],
  ): Promise<TestNode> {
    const [http = 0, grpc = 0, peer = 0] = await freePorts(3);
    const joining = { name, ports: [http, grpc, peer], members: [member] } as const;
    const node = new TestNode(planJoiningNode(joining, this.directory, options));
    this.#nodes.push(node);
    return node;
  }

  /** Kills the node and removes it from `nodes`. */
  async drop(node: TestNode): Promise<void> {
    await node.close();
    this.#nodes.splice(this.#nodes.indexOf(node), 1);
  }

  /** Prepares `count` nodes and starts none. */
  static async prepare(
    count = 3,
    {
      token,
      nodeOptions = [],
      tls,
      sharesHttpPort = false,
      grpcHost = '127.0.0.1',
    }: ClusterOptions = {},
  ): Promise<TestCluster> {
    const directory = mkdtempSync(join(tmpdir(), 'kvorum-cluster-'));
    const ports = await freePorts(count * 3);
    const listeners = Array.from({ length: count }, (_, position) => {
      const [http = 0, grpc = 0, peer = 0] = ports.slice(position * 3);
      if (!sharesHttpPort) return { ports: [http, grpc, peer], grpcHost } as const;
      const httpHost = `127.0.0.${position + 1}`;
      return { ports: [ports[0] ?? 0, grpc, peer], httpHost, grpcHost } as const;
    });
    const options = [...nodeOptions];
    if (token !== undefined) {
      const file = join(directory, 'token');
      writeFileSync(file, token, { mode: 0o600 });
      options.push('--token-file', file);
    }
    if (tls !== undefined) options.push('--tls-cert', tls.certificate, '--tls-key', tls.key);
    const ca = tls === undefined ? undefined : readFileSync(tls.certificate);
    const nodes = planCluster(listeners, directory, options).map((plan) => new TestNode(plan, ca));
    return new TestCluster(nodes, directory);
  }

  /** Starts `count` nodes and waits until all of them follow a leader. */
  static async start(count = 3, options: ClusterOptions = {}): Promise<TestCluster> {
    const cluster = await TestCluster.prepare(count, options);
    try {
      for (const node of cluster.nodes) node.start(options.nodeArgs);
      await cluster.waitForLeader(startMsMax);
      // A majority elects the leader, while another node may still be starting.
      for (const node of cluster.nodes) await cluster.waitForCatchUp(node, startMsMax);
    } catch (error) {
      const logs = cluster.logs();
      await cluster.close();
      throw new Error(`the cluster did not start\n${logs}`, { cause: error });
    }
    return cluster;
  }

  node(name: string): TestNode {
    const node = this.nodes.find((candidate) => candidate.name === name);
    if (node === undefined) throw new Error(`there is no node ${name}`);
    return node;
  }

  /** Waits until a majority of the nodes agrees on a running leader. */
  async waitForLeader(timeoutMs = 20_000): Promise<TestNode> {
    try {
      const find = async () => await this.#findLeader();
      return await waitFor('a leader', find, timeoutMs, statusIntervalMs);
    } catch (error) {
      throw new Error(`there is no leader\n${this.logs()}`, { cause: error });
    }
  }

  /** Waits for a leader, and returns a running follower. */
  async waitForFollower(): Promise<TestNode> {
    const leader = await this.waitForLeader();
    const follower = this.nodes.find((node) => node !== leader && node.isRunning);
    if (follower === undefined) throw new Error('no follower runs');
    return follower;
  }

  /** Waits until `node` has started, and has applied everything that the leader has committed now. */
  async waitForCatchUp(node: TestNode, timeoutMs = 60_000): Promise<void> {
    const leader = await this.waitForLeader();
    const { commit_index: goal } = await leader.status();
    await waitFor(
      `${node.name} to apply entry ${goal}`,
      async () => node.process.hasStarted && (await node.status()).applied_index >= goal,
      timeoutMs,
      statusIntervalMs,
    );
  }

  /** Returns the last log lines of every node, for failure messages. */
  logs(): string {
    return this.nodes.map(({ log }) => log).join('\n');
  }

  async close(): Promise<void> {
    await Promise.all(this.nodes.map(async (node) => await node.close()));
    rmSync(this.directory, { recursive: true, force: true });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #findLeader(): Promise<TestNode | undefined> {
    const running = this.nodes.filter((node) => node.isRunning);
    // A short deadline, because a node may be paused.
    const responses = await Promise.allSettled(
      running.map(async (node) => await node.client.status(1000)),
    );
    const statuses = responses.flatMap((response) =>
      response.status === 'fulfilled' ? [response.value] : [],
    );
    const leader = statuses
      .filter(({ role }) => role === 'ROLE_LEADER')
      .toSorted((a, b) => b.term - a.term)[0];
    if (leader === undefined) return undefined;
    const followers = statuses.filter(({ leader_id: id }) => id === leader.node_id);
    return followers.length * 2 > this.nodes.length ? this.node(leader.name) : undefined;
  }
}

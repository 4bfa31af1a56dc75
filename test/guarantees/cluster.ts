/** The cluster that all rounds share: the owner g2 with three voters and a replica, and the relays g1 and g3. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { get } from 'node:https';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { planJoiningNode } from '../../tools/launcher/index.ts';
import { root } from '../system/clients/client-process.ts';
import { TestNode, waitFor } from '../support/cluster/cluster-process.ts';
import { GroupCluster } from '../support/cluster/group-cluster.ts';
import { tlsFiles } from '../support/cluster/kv-cluster.ts';
import { freePorts } from '../support/free-ports.ts';
import type { Role } from './matrix.ts';
import type { Credentials } from './program/protocol.ts';

/** The built checkout whose server, clients and nginx configuration are tested. */
// oxlint-disable-next-line node/no-process-env -- see docs/internals/testing.md
export const build = resolve(process.env['TEST_BUILD'] ?? root);
export const ca = readFileSync(tlsFiles.certificate);
export const owner = 'g2';

const program = join(build, 'dist/bundle/kvorum.js');
const nodeOptions = ['--election-timeout=2s', '--replica-timeout=1h'];
const startMsMax = 90_000;

export type Nodes = Readonly<Record<Role, TestNode>>;

export class MatrixCluster {
  readonly groups: GroupCluster;
  readonly #replica: TestNode;

  static async start(): Promise<MatrixCluster> {
    const options = { sizes: { [owner]: 3 }, tls: tlsFiles, program, nodeOptions };
    const groups = await GroupCluster.start(3, options);
    const { nodes: members, directory } = groups.group(owner);
    const [http = 0, grpc = 0, peer = 0] = await freePorts(3);
    const flags = ['--replica', `--tls-cert=${tlsFiles.certificate}`, `--tls-key=${tlsFiles.key}`];
    const plan = planJoiningNode(
      { name: 'replica', ports: [http, grpc, peer], members },
      directory,
      flags,
    );
    // A replica names itself.
    const args = plan.args.filter((flag) => !flag.startsWith('--name='));
    return new MatrixCluster(groups, new TestNode({ ...plan, args }, ca));
  }

  private constructor(groups: GroupCluster, replica: TestNode) {
    this.groups = groups;
    this.#replica = replica;
  }

  /** Starts or thaws every node, and waits until all are ready. */
  async recover(): Promise<void> {
    const nodes = [...this.groups.nodes, this.#replica];
    for (const node of nodes) {
      if (node.isRunning) node.process.signal('SIGCONT');
      else node.start([], { program });
    }
    for (const node of nodes)
      await waitFor(`${node.name} to be ready`, () => isReady(node), startMsMax, 200);
  }

  /** The database's own token adds the signing key, through a relay. */
  async createDatabase(database: string): Promise<Credentials> {
    const { token } = await this.groups.createDatabase(database, owner);
    const env = {
      KVORUM_ENDPOINT: `https://${this.groups.node('g1').endpoint}`,
      KVORUM_TLS_CA: tlsFiles.certificate,
      DENO_KV_ACCESS_TOKEN: token,
    };
    const args = [program, 'signing-key', 'create', '--timeout=30s'];
    const { stdout } = await promisify(execFile)(process.execPath, args, { env });
    return { database, token, signingKey: stdout };
  }

  async findRoles(): Promise<Nodes> {
    const group = this.groups.group(owner);
    const leader = await group.waitForLeader(startMsMax);
    const [follower, spare] = group.nodes.filter((node) => node !== leader) as [TestNode, TestNode];
    return {
      leader,
      follower,
      'spare follower': spare,
      replica: this.#replica,
      relay: this.groups.node('g3'),
      'spare relay': this.groups.node('g1'),
    };
  }

  logs(): string {
    return `${this.groups.logs()}\n${this.#replica.log}`;
  }

  async close(): Promise<void> {
    await this.#replica.close();
    await this.groups.close();
  }
}

async function isReady({ httpUrl }: TestNode): Promise<boolean> {
  const url = `${httpUrl.replace('http:', 'https:')}/readyz`;
  return await new Promise((done, fail) => {
    get(url, { ca, agent: false }, (response) => done(response.resume().statusCode === 200)).on(
      'error',
      fail,
    );
  });
}

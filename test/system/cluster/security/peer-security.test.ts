/**
 * Follows docs/operations/security.md on real processes under load: admission, migration from clear text, and rotation.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import type { TestContext } from 'vitest';
import { openKv } from '../../../../client/index.ts';
import { RecordedLoad } from '../../../support/cluster/cluster-load.ts';
import { TestCluster, waitFor } from '../../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../../support/cluster/cluster-process.ts';
import { certificateFile, tlsFiles } from '../../../support/cluster/kv-cluster.ts';
import { loadReleasedBuild } from '../../../support/cluster/released-build.ts';
import { Authority } from '../../../support/tls/authority.ts';

const stepMs = 60_000;
/** Time to close the dozen peer connections of a node in a cluster of three. */
const closingMs = 6000;
const [oldSecret, newSecret] = ['old'.padEnd(43, 'x'), 'new'.padEnd(43, 'x')];

let releasedProgram: string;
beforeAll(async () => {
  releasedProgram = (await loadReleasedBuild('0.6.0')).program;
}, 600_000);

type Settings = Readonly<Record<string, string | boolean>>;

/** Three nodes, each with its own credential files. They share one configuration file, so they start one at a time. */
class Site {
  readonly cluster: TestCluster;
  readonly #directory: string;
  readonly #context: TestContext;

  static async prepare(context: TestContext): Promise<Site> {
    const directory = mkdtempSync(join(tmpdir(), 'kvorum-credentials-'));
    // A long election timeout avoids elections on a busy machine.
    const nodeOptions = [
      '--config',
      join(directory, 'config'),
      '--election-timeout',
      '2s',
      '--compact-after',
      '100',
    ];
    const cluster = await TestCluster.prepare(3, { nodeOptions });
    context.onTestFinished(async ({ task }) => {
      if (task.result?.state === 'fail') process.stderr.write(cluster.logs());
      await cluster.close();
      rmSync(directory, { recursive: true });
    });
    return new Site(cluster, directory, context);
  }

  private constructor(cluster: TestCluster, directory: string, context: TestContext) {
    this.#context = context;
    this.cluster = cluster;
    this.#directory = directory;
  }

  /** Writes a node's files, keyed by setting, and returns the settings with their paths. */
  write({ name }: Pick<TestNode, 'name'>, files: Readonly<Record<string, string>>): Settings {
    const paths = Object.entries(files).map(([setting, text]) => {
      const path = join(this.#directory, `${name}-${setting}`);
      writeFileSync(path, text);
      return [setting, path] as const;
    });
    return Object.fromEntries(paths);
  }

  configure(settings: Settings): void {
    writeFileSync(join(this.#directory, 'config'), JSON.stringify(settings));
  }

  async start(settingsOf: (node: TestNode) => Settings): Promise<void> {
    for (const node of this.cluster.nodes) {
      this.configure(settingsOf(node));
      node.start();
      await logged(node, 'peer credentials in use');
    }
    await this.cluster.waitForLeader(stepMs);
  }

  startLoad(): RecordedLoad {
    const load = new RecordedLoad({ nodes: this.cluster.nodes, clients: 3, space: 's', seed: 1 });
    this.#context.onTestFinished(async () => await load.stop());
    return load;
  }

  /** Restarts each node in turn. The other two must commit writes meanwhile, which proves that every pair connects. */
  async restartAll(load: RecordedLoad, settingsOf: (node: TestNode) => Settings): Promise<void> {
    for (const node of this.cluster.nodes) {
      node.process.signal('SIGTERM');
      await node.process.exited;
      await progress(load);
      this.configure(settingsOf(node));
      node.start();
      await this.cluster.waitForCatchUp(node);
    }
  }

  /** Changes the files of one node, then of the others. All three must keep applying writes in between. */
  async rotate(
    load: RecordedLoad,
    filesOf: (node: TestNode) => Record<string, string>,
  ): Promise<void> {
    const { nodes } = this.cluster;
    for (const group of [nodes.slice(0, 1), nodes.slice(1)]) {
      const since = new Date().toISOString();
      for (const node of group) this.write(node, filesOf(node));
      for (const node of group) await logged(node, 'credentials were renewed', since);
      await progress(load);
      for (const node of nodes) await this.cluster.waitForCatchUp(node);
    }
  }

  /** Starts a node that asks to join. */
  async join(name: string, files: Readonly<Record<string, string>>): Promise<TestNode> {
    const settings = Object.entries(this.write({ name }, files));
    const options = settings.flatMap(([setting, path]) => [`--${setting}`, String(path)]);
    const leader = await this.cluster.waitForLeader();
    const node = await this.cluster.prepareJoining(name, leader, [
      ...options,
      '--election-timeout',
      '2s',
    ]);
    node.start();
    return node;
  }

  /** Waits until both sides have logged the refusal. Returns the files in the node's data directory. */
  async refusal(node: TestNode, ownReason: string, leaderReason: string): Promise<string[]> {
    await logged(node, ownReason);
    await logged(await this.cluster.waitForLeader(), leaderReason);
    await this.cluster.drop(node);
    return readdirSync(node.dataDirectory);
  }
}

async function logged(node: TestNode, text: string, since = ''): Promise<void> {
  const matches = (line: string): boolean =>
    line.includes(text) && (/"time":"(.*?)"/.exec(line)?.[1] ?? '') >= since;
  const find = () => node.process.output.split('\n').find(matches);
  await waitFor(`${node.name} to log "${text}"`, find, stepMs);
}

async function progress(load: RecordedLoad): Promise<void> {
  const now = performance.now();
  await waitFor('an acknowledged write', () => load.acknowledgedAfter(now), stepMs);
}

/** Runs `rotation` under load, and asserts that it causes no election and no failed write. */
async function withoutDowntime(
  site: Site,
  rotation: (load: RecordedLoad) => Promise<void>,
): Promise<void> {
  const term = async () => (await (await site.cluster.waitForLeader()).status()).term;
  for (const node of site.cluster.nodes) {
    await waitFor(
      'a first write',
      async () => (await node.client.set('a', 'b')).kind === 'committed' || undefined,
      stepMs,
    );
  }
  const before = await term();
  const load = site.startLoad();
  await rotation(load);
  // Connections that use a withdrawn credential close within this time, which could trigger an election.
  const end = performance.now() + closingMs;
  await waitFor('writes after the last reconnection', () => load.acknowledgedAfter(end), stepMs);
  expect(await load.check()).toBeUndefined();
  expect(await term()).toBe(before);
  const outcomes = load.history.operations.map(({ outcome }) => outcome.kind);
  expect(outcomes.filter((kind) => !['committed', 'read', 'conflict'].includes(kind))).toEqual([]);
}

test('a cluster of the released build migrates to a secret, then admits only nodes that have it', async (context) => {
  const site = await Site.prepare(context);
  const { cluster } = site;
  site.configure({});
  for (const node of cluster.nodes) node.start([], { program: releasedProgram });
  await cluster.waitForLeader(stepMs);
  const load = site.startLoad();
  const secret = (node: TestNode) => site.write(node, { 'cluster-secret-file': oldSecret });
  await site.restartAll(load, (node) => ({ ...secret(node), 'peer-allow-clear-text': true }));
  await site.restartAll(load, secret);
  expect(await load.check()).toBeUndefined();

  expect(
    await site.refusal(
      await site.join('without', {}),
      'accepts only authenticated peers',
      'speaks clear text',
    ),
  ).not.toContain('wal');
  const late = await site.join('late', { 'cluster-secret-file': newSecret });
  await logged(late, 'does not accept the cluster secret');
  await logged(await cluster.waitForLeader(), 'a cluster secret that this node does not have');
  site.write(late, { 'cluster-secret-file': oldSecret });
  await cluster.waitForCatchUp(late);
  await logged(late, 'snapshot');
}, 400_000);

test.concurrent('a secret is replaced under load, and the old one admits no node', async (context) => {
  const site = await Site.prepare(context);
  await site.start((node) => site.write(node, { 'cluster-secret-file': oldSecret }));
  await withoutDowntime(site, async (load) => {
    await site.rotate(load, () => ({ 'cluster-secret-file': `${newSecret}\n${oldSecret}\n` }));
    await site.rotate(load, () => ({ 'cluster-secret-file': newSecret }));
  });
  const old = await site.join('old', { 'cluster-secret-file': oldSecret });
  expect(
    await site.refusal(
      old,
      'does not accept the cluster secret',
      'secret that this node does not have',
    ),
  ).not.toContain('wal');
});

const filesOf = async (ca: Authority) => {
  const { cert, key } = await ca.issue();
  return { 'peer-tls-cert': cert, 'peer-tls-key': key };
};

test.concurrent('a CA is replaced under load, and the old one admits no node', async (context) => {
  const [oldCa, newCa] = [await Authority.create('old'), await Authority.create('new')];
  const [oldFiles, newFiles] = [await filesOf(oldCa), await filesOf(newCa)];
  const bothCas = { 'peer-tls-ca': oldCa.pem + newCa.pem };
  const site = await Site.prepare(context);
  await site.start((node) => site.write(node, { ...oldFiles, 'peer-tls-ca': oldCa.pem }));
  await withoutDowntime(site, async (load) => {
    await site.rotate(load, () => bothCas);
    await site.rotate(load, () => newFiles);
    await site.rotate(load, () => ({ 'peer-tls-ca': newCa.pem }));
  });
  const old = await site.join('old', { ...oldFiles, ...bothCas });
  expect(
    await site.refusal(
      old,
      'does not accept the certificate',
      'does not verify against peer-tls-ca',
    ),
  ).not.toContain('wal');
});

async function stopAndStart(node: TestNode): Promise<void> {
  node.process.signal('SIGTERM');
  await node.process.exited;
  node.start();
  await logged(node, 'leader changed');
}

test('clients move to TLS through the first node that has it', async (context) => {
  const site = await Site.prepare(context);
  const { cluster } = site;
  site.configure({});
  for (const node of cluster.nodes) node.start();
  const leader = await cluster.waitForLeader(stepMs);
  const first = await cluster.waitForFollower();
  site.configure({ 'tls-cert': tlsFiles.certificate, 'tls-key': tlsFiles.key });
  await stopAndStart(first);
  const tls = { ca: readFileSync(certificateFile) };
  using kv = await openKv({ endpoints: [`https://${first.endpoint}`], tls, timeoutMs: stepMs });
  for (const node of cluster.nodes
    .filter((other) => other !== first && other !== leader)
    .concat(leader)) {
    await kv.set(['next'], node.name);
    await stopAndStart(node);
    expect((await kv.get(['next'])).value).toBe(node.name);
  }
});

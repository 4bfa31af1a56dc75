/**
 * `npm run test:image`: runs three containers of the image under Podman, with the restrictions of deploy/compose.yaml.
 * The tests share the cluster and one writer, and run in order.
 */
import { randomUUID } from 'node:crypto';
import { chownSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { waitFor } from '../support/wait-for.ts';
import { podman, provideImage } from './engine.ts';

/** The name of the network, and the prefix of the containers' names. */
const id = `kvorum-test-${randomUUID().slice(0, 8)}`;
const containerOf = (name: string): string => `${id}-${name}`;
const names = ['n1', 'n2', 'n3'];
const nodes = names.map(containerOf);
const writer = containerOf('writer');
const memoryBytes = 512 * 1024 * 1024;
const restricted = [
  '--pull=never',
  '--init',
  '--read-only',
  '--cap-drop=ALL',
  '--security-opt=no-new-privileges',
];

const connect = `
import { readFileSync } from 'node:fs';
import { openKv } from 'kvorum';
const read = (variable) => readFileSync(process.env[variable], 'utf8').trim();
const kv = await openKv({
  endpoints: process.env.KVORUM_ENDPOINT.split(','),
  token: read('KVORUM_TOKEN_FILE'),
  tls: { ca: read('KVORUM_TLS_CA') },
  timeoutMs: 30_000,
});`;
/** Prints each acknowledged write. The pause leaves CPU time for the nodes that start. */
const writeProgram = `${connect}
for (let n = 0; n < 100_000; n++) {
  await kv.set(['writes', String(n)], n).then(
    ({ versionstamp }) => console.log(n, n, versionstamp),
    (error) => console.error(error.message),
  );
  await new Promise((resolve) => setTimeout(resolve, 10));
}`;
/** Prints each stored write, in the same form. */
const listProgram = `${connect}
for await (const { key, value, versionstamp } of kv.list({ prefix: ['writes'] }))
  console.log(key[1], value, versionstamp);
kv.close();`;

let directory = '';
let image = '';
let addresses: readonly string[] = [];

beforeAll(async () => {
  if (process.getuid?.() !== 0) throw new Error('run the test of the image as root');
  image = await provideImage();
  directory = mkdtempSync(join(tmpdir(), 'kvorum-image-'));
  chownSync(directory, 1000, 1000);
  await podman('network', 'create', '--internal', '--disable-dns', id);
  const subnet = await podman('network', 'inspect', '--format={{(index .Subnets 0).Subnet}}', id);
  addresses = names.map((_, index) => subnet.replace(/\d+\/\d+$/, String(11 + index)));
  const files = ['--network=none', `--volume=${directory}:/files:z`, '--workdir=/files'];
  await podman('run', '--rm', ...restricted, ...files, image, 'init', ...addresses);
}, 1_800_000);

afterAll(async () => {
  if (directory === '') return;
  await podman('rm', '--force', '--ignore', '--volumes', '--time=0', writer, ...nodes);
  await podman('volume', 'rm', '--force', ...nodes, ...nodes.map((node) => `${node}-marker`));
  await podman('network', 'rm', id);
  rmSync(directory, { recursive: true });
});

beforeEach(({ onTestFailed }) => {
  onTestFailed(async () => {
    process.stderr.write(`${await podman('logs', '--names', '--tail=20', ...nodes)}\n`);
  });
});

function flagsOf(container: string, filesOf: string): readonly string[] {
  return [
    ...restricted,
    '--detach',
    `--name=${container}`,
    `--network=${id}`,
    '--log-driver=k8s-file',
    `--volume=${directory}/kvorum-cluster/nodes/${filesOf}:/etc/kvorum:ro,z`,
  ];
}

async function createNodes(): Promise<void> {
  for (const [index, name] of names.entries()) {
    const node = containerOf(name);
    await podman(
      'run',
      ...flagsOf(node, name),
      `--ip=${addresses[index]}`,
      `--memory=${memoryBytes}`,
      `--volume=${node}:/var/lib/kvorum`,
      `--volume=${node}-marker:/var/lib/kvorum-marker`,
      '--env=KVORUM_BOOTSTRAP_MARKER=/var/lib/kvorum-marker/bootstrapped',
      '--env=KVORUM_WATCHDOG_TIMEOUT=1m',
      image,
      'start',
      '--config=/etc/kvorum/kvorum.yaml',
    );
  }
}

async function createWriter(): Promise<void> {
  await podman(
    'run',
    ...flagsOf(writer, 'n1'),
    `--volume=${directory}/kvorum-cluster/ca.pem:/etc/kvorum-ca.pem:ro,z`,
    `--env=KVORUM_ENDPOINT=${addresses.map((address) => `https://${address}:4513`).join(',')}`,
    '--env=KVORUM_TLS_CA=/etc/kvorum-ca.pem',
    '--env=KVORUM_TOKEN_FILE=/etc/kvorum/admin-token',
    '--no-healthcheck',
    '--workdir=/opt/kvorum',
    '--entrypoint=node',
    image,
    '--eval',
    writeProgram,
  );
}

async function kvorum(...args: string[]): Promise<string> {
  return await podman('exec', writer, 'kvorum', ...args);
}

/** Polls gently, because each probe starts processes. */
async function until<T>(what: string, probe: () => Promise<T | false | undefined>): Promise<T> {
  return await waitFor(what, probe, 120_000, 500);
}

async function untilAllServe(): Promise<void> {
  await until('three nodes', async () =>
    (await kvorum('status', '--output=table')).includes('tolerates 1 failure'),
  );
}

async function acknowledgedWrites(): Promise<readonly string[]> {
  return (await podman('logs', writer)).match(/^\d+ \d+ [\da-f]{20}$/gm) ?? [];
}

async function findLostWrites(): Promise<readonly string[]> {
  const acknowledged = await acknowledgedWrites();
  const stored = new Set((await podman('exec', writer, 'node', '--eval', listProgram)).split('\n'));
  return acknowledged.filter((write) => !stored.has(write));
}

async function untilMoreWrites(): Promise<void> {
  const { length } = await acknowledgedWrites();
  await until('100 more writes', async () => (await acknowledgedWrites()).length >= length + 100);
}

async function kill(...containers: string[]): Promise<void> {
  await podman('kill', '--signal=KILL', ...containers);
  await podman('wait', ...containers);
}

test('three containers form a cluster, and pass the health check', async () => {
  await createNodes();
  await createWriter();
  await untilAllServe();
  for (const node of nodes)
    await until('the health check', async () => await podman('healthcheck', 'run', node));
  expect(await podman('exec', containerOf('n1'), 'id', '-u')).toBe('1000');
  await untilMoreWrites();
  expect(await findLostWrites()).toEqual([]);
});

test('writes continue after a kill of the leader, which rejoins after a restart', async () => {
  const leader = await until('a leader', async () => {
    const members = await kvorum('members', '--output=table');
    return /^(n\d) .*\bleader\b/m.exec(members)?.[1];
  });
  await kill(containerOf(leader));
  await untilMoreWrites();
  expect(await findLostWrites()).toEqual([]);
  await podman('start', containerOf(leader));
  await untilAllServe();
});

test('acknowledged writes survive a kill of all three containers', async () => {
  await kill(...nodes);
  await podman('start', ...nodes);
  await untilAllServe();
  await untilMoreWrites();
  expect(await findLostWrites()).toEqual([]);
});

test('the nodes stop with status 0, and new containers continue from the volumes', async () => {
  await podman('stop', '--time=20', ...nodes);
  expect(await podman('inspect', '--format={{.State.ExitCode}}', ...nodes)).toBe('0\n0\n0');
  await podman('rm', ...nodes);
  await createNodes();
  await untilAllServe();
  await untilMoreWrites();
  expect(await findLostWrites()).toEqual([]);
});

test('the check notices a write that is gone', async () => {
  const [write = ''] = await acknowledgedWrites();
  const remove = `${connect} await kv.delete(['writes', '${write.split(' ')[0]}']); kv.close();`;
  await podman('exec', writer, 'node', '--eval', remove);
  expect(await findLostWrites()).toEqual([write]);
});

test("a node takes its memory budget from the container's limit", async () => {
  const path = await podman(
    'inspect',
    '--format={{.HostConfig.LogConfig.Path}}',
    containerOf('n1'),
  );
  expect(readFileSync(path, 'utf8')).toContain(`"budgetBytes":${memoryBytes},`);
});

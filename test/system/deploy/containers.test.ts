/**
 * Builds the image by replaying the Dockerfile, and runs it: alone, as the Compose file says, and as the chart's pods.
 * They share a file because they share the build. The tests of the pods depend on each other and run in order.
 */
// Runs early: it takes minutes, and other files run alongside.
import { execFileSync } from 'node:child_process';
import { chownSync, existsSync, mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  afterAll,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  test,
  vi,
} from 'vitest';
import { isMissing } from '../interop/tools.ts';
import { waitFor } from '../../support/wait-for.ts';
import { containerOf, lacksCompose, readServices } from './compose.ts';
import { Container, outputOf, run } from './container.ts';
import type { Outcome } from './container.ts';
import { lacksHelm, render } from './helm.ts';
import { buildImage, isIgnored } from './image.ts';
import type { Image } from './image.ts';
import { generateSecrets } from './jobs.ts';
import { Kubelet } from './kubelet.ts';
import type { Pod } from './kubelet.ts';
import { addressOf, Network } from './network.ts';
import type { Host } from './network.ts';

const lacksNamespaces = isMissing('iproute2, and run as root', 'unshare', [
  '--net',
  '--mount',
  'ip',
  'link',
]);
vi.setConfig({ testTimeout: 300_000, hookTimeout: 600_000 });

let directory = '';
let image: Image;
let network: Network;
beforeAll(async () => {
  if (lacksNamespaces) return;
  directory = mkdtempSync(join(tmpdir(), 'kvorum-containers-'));
  network = await Network.open();
  image = await buildImage(directory);
});
afterAll(() => {
  if (lacksNamespaces) return;
  network.close();
  rmSync(directory, { recursive: true });
});

/** Polls gently, because most checks start a process. */
async function until(what: string, check: () => Promise<boolean> | boolean): Promise<void> {
  await waitFor(what, check, 120_000, 200);
}

function createDirectory(name: string, owner = 0): string {
  const path = join(directory, name);
  mkdirSync(path);
  chownSync(path, owner, owner);
  return path;
}

test("the build context has no cluster's secrets or data", () => {
  const paths = ['deploy/kvorum-cluster/ca-key.pem', 'kvorum-data/token', '.git/config'];
  expect([...paths, 'cmd/main.ts'].filter(isIgnored)).toEqual(paths);
});

describe.skipIf(lacksNamespaces)('the image', () => {
  test('adds under 100 MB to its base: the package with its console, and no build tools', () => {
    const has = (path: string): boolean => existsSync(join(image.root, 'opt/kvorum', path));
    const paths = [
      'dist/tools/console/public/index.html',
      'node_modules/typescript',
      'cmd',
      'test',
    ];
    expect(paths.filter(has)).toEqual(['dist/tools/console/public/index.html']);
    expect(
      Number.parseInt(String(execFileSync('du', ['-sm', '--apparent-size', image.root])), 10),
    ).toBeLessThan(100);
  });

  test('prints a section of the runbook', async () => {
    const command = [...image.entrypoint, 'help', 'no-leader'];
    const { output } = await run({ ...image, host: await network.plugIn(21), command });
    expect(output).toMatch(/^## No leader\n/);
  });

  test('refuses to keep data in the container, with which the data would end', async () => {
    const command = [...image.entrypoint, 'start', '--name=n1', '--data=/var/lib/kvorum'];
    const { code, output } = await run({ ...image, host: await network.plugIn(22), command });
    expect(output).toContain('docker run -v kvorum:/var/lib/kvorum');
    expect(code).toBe(2);
  });

  test('outside a container, its node would begin no cluster while its volume is missing', async () => {
    const home = { source: createDirectory('home', 1000), target: '/home/node' };
    const volume = { source: createDirectory('volume', 1000), target: '/tmp/a volume' };
    const spec = {
      ...image,
      host: await network.plugIn(23),
      environment: {},
      command: [...image.entrypoint, 'start', '--name=n1', `--data=${volume.target}/n1`],
    };
    const node = new Container({ ...spec, mounts: [home, volume] });
    onTestFinished(async () => await node.kill());
    await until('the node', () => node.output.includes('node started'));
    await node.stop();
    chownSync(join(image.root, volume.target), 1000, 1000);
    const { code, output } = await run({ ...spec, mounts: [home] });
    expect(output).toContain('the missing volume at /tmp/a volume');
    expect(code).toBe(2);
  });

  test('runs a node that is not root, passes the health check, and stops on SIGTERM', async () => {
    const data = createDirectory('single', 1000);
    const host = await network.plugIn(20);
    const spec = {
      ...image,
      host,
      isRootReadOnly: true,
      mounts: [{ source: data, target: '/var/lib/kvorum' }],
    };
    const check = async (): Promise<Outcome> => await run({ ...spec, command: image.healthCheck });
    expect(await check()).toMatchObject({ code: 1 });
    const environment = { ...image.environment, KVORUM_NAME: 'n1', KVORUM_DATA: '/var/lib/kvorum' };
    const node = new Container({
      ...spec,
      environment,
      command: [...image.entrypoint, ...image.command],
    });
    onTestFinished(async () => await node.kill());
    await until('the node', () => node.output.includes('node started'));
    expect(await check()).toEqual({ code: 0, output: 'ok\n' });
    expect(statSync(join(data, 'identity')).uid).toBe(1000);
    expect(outputOf(await node.stop())).toContain('"stopped"');
  });
});

test.skipIf(lacksNamespaces || lacksCompose)(
  'the Compose file runs three secure nodes on the files of another user',
  async () => {
    const project = createDirectory('compose', 1234);
    const setUp = `${image.entrypoint.join(' ')} init n1 n2 n3 --san localhost && chmod -R a+rX kvorum-cluster/nodes kvorum-cluster/ca.pem`;
    const mounts = [{ source: project, target: '/project' }];
    outputOf(
      await run({
        ...image,
        user: '1234:1234',
        mounts,
        directory: '/project',
        command: ['sh', '-c', setUp],
      }),
    );
    expect(statSync(join(project, 'kvorum-cluster')).mode & 0o777).toBe(0o700);

    const { cli, ...services } = await readServices(project);
    if (cli === undefined) throw new Error('there is no service cli');
    network.publish({ n1: 11, n2: 12, n3: 13 });
    const checks = [];
    for (const [index, service] of Object.values(services).entries()) {
      expect(service.ports?.map((port) => port.host_ip)).toEqual(['127.0.0.1', '127.0.0.1']);
      const spec = {
        ...containerOf(service, image, project),
        host: await network.plugIn(11 + index),
      };
      const node = new Container(spec);
      onTestFinished(async () => await node.kill());
      checks.push({ node, check: { ...spec, command: service.healthcheck.test?.slice(1) ?? [] } });
    }
    for (const { node, check } of checks) {
      await until('a leader', () => node.output.includes('grants access to everything'));
      outputOf(await run(check));
    }
    const client = { ...containerOf(cli, image, project), host: await network.plugIn(14) };
    const status = outputOf(await run(client));
    expect(status).toContain('tolerates 1 failure');
    expect(status).not.toContain('WARNING');
    const environment = { ...client.environment, KVORUM_TOKEN_FILE: '' };
    expect(await run({ ...client, environment })).toMatchObject({ code: 5 });

    const shop = { source: createDirectory('shop', 1234), target: '/shop' };
    const asOwner = { ...client, user: '1234:1234', mounts: [...client.mounts, shop] };
    outputOf(
      await run({ ...asOwner, command: [...image.entrypoint, 'connect', '/shop', '--db=shop'] }),
    );
    const write = `import '/shop/kvorum.js'; const kv = await Deno.openKv(); console.log((await kv.set(['a'], 1)).ok); kv.close()`;
    const command = ['node', '--env-file=/shop/.env', '--input-type=module', '-e', write];
    expect(
      outputOf(await run({ ...asOwner, mounts: [shop], environment: image.environment, command })),
    ).toBe('true\n');
  },
);

const nameOf = (ordinal: number): string => `kvorum-${ordinal}.kvorum-nodes.shop.svc.cluster.local`;

/** For each line of its input, the program increments a counter and prints it. */
const program = `
import { createInterface } from 'node:readline';
import { openKv } from 'kvorum';
const { endpoints, token, ca } = JSON.parse(process.argv[1]);
const kv = await openKv({ endpoints, token, tls: { ca }, timeoutMs: 120_000 });
for await (const _ of createInterface(process.stdin)) {
  await kv.atomic().sum(['count'], 1n).commit();
  console.log('count', String((await kv.get(['count'])).value.value));
}`;

describe.skipIf(lacksNamespaces || lacksHelm)("the chart's pods", () => {
  const values = {
    backup: { target: '/backups', claimName: 'backups' },
    metrics: { serviceMonitor: true },
  };
  const pods: Pod[] = [];
  let kubelet: Kubelet;
  let outside: Host;
  let app: Container | undefined;

  beforeAll(async () => {
    const manifests = await render(values);
    const secrets = await generateSecrets(manifests);
    kubelet = new Kubelet(createDirectory('volumes'), image, manifests, secrets);
    outside = await network.plugIn(10);
    network.publish({});
  });
  afterAll(async () => {
    await Promise.all([app?.kill(), ...pods.map(async (each) => await each.vanish())]);
  });
  beforeEach(({ onTestFailed }) => {
    onTestFailed(() => {
      for (const { log } of pods) process.stderr.write(`${log.slice(-2000)}\n`);
      process.stderr.write(app?.output ?? '');
    });
  });

  function pod(ordinal: number): Pod {
    const found = pods[ordinal];
    if (found === undefined) throw new Error(`there is no pod ${ordinal}`);
    return found;
  }
  async function start(ordinal: number, address: number): Promise<void> {
    pods[ordinal] = kubelet.startPod(`kvorum-${ordinal}`, await network.plugIn(address));
  }
  function publishNames(): void {
    network.publish(
      Object.fromEntries(pods.map(({ host }, ordinal) => [nameOf(ordinal), host.number])),
    );
  }
  async function allPass(probe: Parameters<Pod['passes']>[0]): Promise<void> {
    for (const each of pods) await until(probe, async () => await each.passes(probe));
  }
  async function kvorum(...args: readonly string[]): Promise<string> {
    return outputOf(await pod(0).exec('kvorum', ...args).ended);
  }
  /** Returns the exit code of a read with this token. */
  async function readWith(token: string): Promise<number | null> {
    const variables = ['KVORUM_TOKEN_FILE=', `DENO_KV_ACCESS_TOKEN=${token}`];
    return (await pod(0).exec('env', ...variables, 'kvorum', 'kv', 'get', 'count').ended).code;
  }
  async function untilVoters(count: number): Promise<void> {
    await allPass('readinessProbe');
    await until(
      'the voters',
      async () => (await kvorum('members')).match(/ (voter|leader)  /g)?.length === count,
    );
  }
  async function untilCount(count: number): Promise<void> {
    await until(`write ${count}`, () => app?.output.endsWith(`count ${count}\n`) === true);
  }

  test('form a cluster although they start in reverse order, before their names resolve', async () => {
    for (const ordinal of [2, 1, 0]) await start(ordinal, ordinal + 1);
    await until('all to wait', () => pods.every(({ log }) => log.includes('waiting for')));
    await allPass('startupProbe');
    expect(await pod(0).passes('readinessProbe')).toBe(false);
    network.publish({ [nameOf(0)]: 1, [nameOf(1)]: 2, [nameOf(2)]: 2 });
    await until('the stale name', () => pod(0).log.includes('a host name leads to another node'));
    publishNames();
    await allPass('readinessProbe');
    await until('the tokens', () => pod(0).log.includes('grants access to everything'));
    expect(await kvorum('status')).not.toContain('WARNING');
    expect(pods.flatMap(({ exits }) => exits)).toEqual([]);
    expect(pod(0).log).not.toMatch(/could not (make the data directory private|write)/);
  });

  test("serve the application's token, but let it administer nothing", async () => {
    const token = kubelet.secret('kvorum-auth', 'token');
    const ca = kubelet.secret('kvorum-tls', 'ca.crt');
    const endpoints = pods.map((_, ordinal) => `https://${nameOf(ordinal)}:4513`);
    const command = [
      'node',
      '--input-type=module',
      '-e',
      program,
      JSON.stringify({ endpoints, token, ca }),
    ];
    app = new Container({ ...image, directory: '/opt/kvorum', host: outside, command });
    app.write('\n');
    await untilCount(1);
    const asApp = pod(0).exec(
      'kvorum',
      'db',
      'create',
      'other',
      '--token-file',
      '/etc/kvorum/auth/token',
    );
    expect(await asApp.ended).toMatchObject({ code: 5 });
  });

  test('can be scraped as the ServiceMonitor says', async () => {
    type Key = { name: string; key: string };
    type Endpoint = {
      scheme: string;
      path: string;
      authorization: { credentials: Key };
      tlsConfig: { serverName: string; ca: { secret: Key } };
    };
    const monitor = kubelet.manifests.find(({ kind }) => kind === 'ServiceMonitor')?.spec;
    const [{ scheme, path, authorization, tlsConfig }] = (monitor as { endpoints: [Endpoint] })
      .endpoints;
    const [token = '', ca = ''] = [authorization.credentials, tlsConfig.ca.secret].map(
      ({ name, key }) => kubelet.secret(name, key),
    );
    const { serverName } = tlsConfig;
    const curl = [
      '-fsS',
      '--resolve',
      `${serverName}:4512:${addressOf(1)}`,
      '--oauth2-bearer',
      token,
      `${scheme}://${serverName}:4512${path}`,
    ];
    const scrape = pod(1).exec(
      'sh',
      '-c',
      'echo "$0" > /tmp/ca && exec curl --cacert /tmp/ca "$@"',
      ca,
      ...curl,
    );
    expect(outputOf(await scrape.ended)).toMatch(/^kvorum_/m);
  });

  test('stay alive without a quorum, and find each other and their client at new addresses', async () => {
    await Promise.all(pods.map(async (each) => await each.vanish()));
    // The name of pod 0 now leads nowhere, and those of the other two to each other.
    for (const [ordinal, address] of [4, 3, 2].entries()) await start(ordinal, address);
    await allPass('livenessProbe');
    await until('a wrong peer', () => pod(0).log.includes('the caller wants'));
    expect(await pod(0).passes('readinessProbe')).toBe(false);
    app?.write('\n');
    publishNames();
    await untilCount(2);
    await allPass('readinessProbe');
    expect(pods.flatMap(({ exits }) => exits)).toEqual([]);
  });

  test('take a pod that lost its volume back, in the place of its old member', async () => {
    expect(outputOf(await pod(0).delete())).toContain('"stopped"');
    kubelet.deleteClaim('data-kvorum-0');
    await start(0, 5);
    publishNames();
    await allPass('readinessProbe');
    expect(pod(0).exits).toEqual([]);
    await untilVoters(3);
    app?.write('\n');
    await untilCount(3);
  });

  test('are backed up by the job, and restored under maintenance after the loss of every volume', async () => {
    expect(outputOf(await kubelet.runBackupJob(outside))).toContain('backing up to /backups');
    await until('a backup', async () => (await kvorum('status')).includes('restores up to'));
    await Promise.all(pods.map(async (each) => await each.vanish()));
    for (const ordinal of pods.keys()) kubelet.deleteClaim(`data-kvorum-${ordinal}`);

    const running = kubelet.manifests;
    kubelet.manifests = await render({ ...values, maintenance: true });
    await start(0, 1);
    await kvorum('backup', 'restore', '/backups', '--data', '/var/lib/kvorum/data');
    expect(await pod(0).delete()).toMatchObject({ code: 0 });

    kubelet.manifests = running;
    for (const ordinal of pods.keys()) await start(ordinal, ordinal + 1);
    publishNames();
    await untilVoters(3);
    expect(await kvorum('kv', 'get', 'count')).toContain(' 3 (u64)');
  });

  test('accept both tokens during a rotation, and revoke the old one when its key is removed', async () => {
    const [old, token] = [kubelet.secret('kvorum-auth', 'token'), 'a-token-after-the-rotation'];
    kubelet.editSecret('kvorum-auth', { token, 'old-token': old });
    await until('the reloads', () => pods.every(({ log }) => log.includes('were renewed')));
    await until('the new token', async () => (await readWith(token)) === 0);
    expect(await readWith(old)).toBe(0);
    kubelet.editSecret('kvorum-auth', { 'old-token': undefined });
    await until('the revocation', async () => (await readWith(old)) === 5);
    expect(await readWith(token)).toBe(0);
  });

  test('join by themselves when replicas is raised', async () => {
    kubelet.manifests = await render({ ...values, replicas: 5 });
    for (const ordinal of [3, 4]) await start(ordinal, ordinal + 1);
    publishNames();
    await untilVoters(5);
    expect(await kvorum('members')).toContain(nameOf(4));
  });

  test('form a further group when groups is raised, which takes a database', async () => {
    kubelet.manifests = await render({ ...values, replicas: 1, groups: 2 });
    const names = Object.fromEntries(pods.map(({ host }, at) => [nameOf(at), host.number]));
    const added = kubelet.startPod('kvorum-g2-0', await network.plugIn(30));
    pods.push(added);
    await until('its start', async () => await added.passes('startupProbe'));
    // The first group cannot resolve its name yet.
    expect(await added.passes('readinessProbe')).toBe(false);
    network.publish({ ...names, [nameOf(0).replace('-0', '-g2-0')]: 30 });
    await allPass('readinessProbe');
    await kvorum('kv', 'set', 'moved', '"along"');
    await kvorum('db', 'move', 'default', '--to', 'g2');
    expect(outputOf(await added.exec('kvorum', 'kv', 'get', 'moved').ended)).toContain('along');
  });
});

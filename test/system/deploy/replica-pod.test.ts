/** Runs the command of a replica's pod with its variables and secrets, next to one node, on loopback ports. */
import { X509Certificate } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { KvorumClient } from '../../../client/core/index.ts';
import { LocalProcess, nodeCommand } from '../../../tools/launcher/index.ts';
import { run } from '../interop/tools.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { freePorts } from '../../support/free-ports.ts';
import { lacksHelm, render } from './helm.ts';
import { generateSecrets } from './jobs.ts';

type PodSpec = {
  volumes: { name: string; secret?: { secretName: string; items: { key: string }[] } }[];
  containers: [
    {
      command: string[];
      env: { name: string; value?: string }[];
      volumeMounts: { name: string; mountPath: string }[];
      readinessProbe: { httpGet: { path: string } };
    },
  ];
};

const waitMs = 60_000;

test.skipIf(lacksHelm)('a replica pod joins, becomes ready, and leaves on SIGTERM', async () => {
  const root = mkdtempSync(join(tmpdir(), 'kvorum-replica-pod-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const manifests = await render({ region: 'eu', zone: 'eu-1a', readReplicas: { enabled: true } });
  const secrets = await generateSecrets(manifests);
  const secret = (name: string, key: string): string =>
    atob(secrets.find(({ metadata }) => metadata.name === name)?.data?.[key] ?? '');
  const deployment = manifests.find(({ kind }) => kind === 'Deployment')?.spec;
  const { volumes, containers } = (deployment as { template: { spec: PodSpec } }).template.spec;
  const [{ command, env, volumeMounts, readinessProbe }] = containers;

  for (const { name, mountPath } of volumeMounts) {
    mkdirSync(join(root, mountPath), { recursive: true });
    const { secretName = '', items = [] } =
      volumes.find((each) => each.name === name)?.secret ?? {};
    for (const { key } of items) writeFileSync(join(root, mountPath, key), secret(secretName, key));
  }
  const program = nodeCommand([]).map((word) => `'${word}'`);
  writeFileSync(join(root, 'kvorum'), `#!/bin/sh\nexec ${program.join(' ')} "$@"`, { mode: 0o755 });
  const systemPath = String((await run('sh', ['-c', 'printf %s "$PATH"'])).stdout);
  // The only variable without a value refers to the pod's address.
  const variables = Object.fromEntries(
    env.map(({ name, value = '127.0.0.1' }) => [name, value.replace(/^\//, `${root}/`)]),
  );
  expect(variables['KVORUM_JOIN']?.split(',')).toEqual(
    [0, 1, 2].map((ordinal) => `kvorum-${ordinal}.kvorum-nodes.shop.svc.cluster.local:4514`),
  );

  const start = async (words: readonly string[], own: Record<string, string | undefined>) => {
    const [http, grpc, peer] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
    const listeners = { KVORUM_HTTP: http, KVORUM_GRPC: grpc, KVORUM_PEER: peer };
    const PATH = `${root}:${systemPath}`;
    const child = new LocalProcess(words, {
      kind: 'captured',
      cwd: root,
      environment: { ...variables, ...listeners, PATH, ...own },
      onOutput: () => undefined,
    });
    onTestFinished(async () => {
      child.signal('SIGKILL');
      await child.exited;
    });
    return { child, http, grpc, peer };
  };
  const node = await start(nodeCommand(['start', '--name', 'n1']), {
    KVORUM_JOIN: undefined,
    KVORUM_DATA: join(root, 'n1'),
  });
  const replica = await start(command, { KVORUM_JOIN: node.peer });

  const caFile = join(root, 'ca.crt');
  writeFileSync(caFile, secret('kvorum-tls', 'ca.crt'));
  const readiness = `https://${replica.http}${readinessProbe.httpGet.path}`;
  const curl = ['-fs', '--noproxy', '*', '--cacert', caFile, readiness];
  await waitFor('readiness', async () => await run('curl', curl), waitMs, 200);

  const endpoint = `https://${node.grpc}`;
  const claims = { token: secret('kvorum-auth', 'admin-token'), tls: { ca: readFileSync(caFile) } };
  const options = { ...claims, endpoints: [endpoint], timeoutMs: waitMs };
  const client = new KvorumClient(options, { clock: new SystemClock() });
  onTestFinished(() => client.close());
  const findReplica = async () =>
    (await client.status(endpoint)).members.find(({ isReplica }) => isReplica === true);
  const member = await waitFor('its region', async () => {
    const found = await findReplica();
    return found?.region === undefined ? undefined : found;
  });
  expect(member).toMatchObject({ region: 'eu', zone: 'eu-1a', peerAddress: replica.peer });
  const [host = ''] = member.grpcAddress.split(':');
  expect(host).toBe('127-0-0-1.shop.pod.cluster.local');
  const certificate = new X509Certificate(secret('kvorum-tls', 'tls.crt'));
  expect(certificate.checkHost(host)).toBeDefined();
  expect(certificate.checkHost('kvorum-reads.shop.svc.cluster.local')).toBeDefined();

  replica.child.signal('SIGTERM');
  expect(await replica.child.exited).toMatchObject({ code: 0 });
  await expect.poll(findReplica, { timeout: 20_000 }).toBeUndefined();
});

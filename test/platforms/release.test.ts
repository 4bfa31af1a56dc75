/** Makes a release from a copy of the checkout, and runs its arm64 archive under QEMU. */
import { execFile } from 'node:child_process';
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { openKv } from '../../client/index.ts';
import { planJoiningNode } from '../../tools/launcher/index.ts';
import { root } from '../system/clients/client-process.ts';
import { findRuntime } from '../system/clients/install/archive.ts';
import { copyCheckout } from '../system/clients/install/lighter-build.ts';
import { TestNode } from '../support/cluster/cluster-process.ts';
import { clusterToken as token, startKvCluster } from '../support/cluster/kv-cluster.ts';
import { freePorts } from '../support/free-ports.ts';

// oxlint-disable-next-line node/no-process-env -- the job `platforms` of .ci/run sets it
const { ARM64_NODE = 'ARM64_NODE is not set' } = process.env;
const home = mkdtempSync(join(tmpdir(), 'kvorum release '));
const checkout = join(home, 'checkout');
const out = join(checkout, 'release/9.8.7');
const read = (path: string): string => readFileSync(join(checkout, path), 'utf8');

async function run(cwd: string, command: string, ...args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(command, args, { cwd })).stdout;
}

const release = (...args: readonly string[]) =>
  run(checkout, 'npm', 'run', 'release', '--', ...args);

beforeAll(async () => {
  copyCheckout(checkout);
  symlinkSync(join(root, 'node_modules'), join(checkout, 'node_modules'));
  writeFileSync(
    join(checkout, 'CHANGELOG.md'),
    read('CHANGELOG.md').replace('## ', '## Unreleased\n\n## '),
  );
  await release('v9.8.7', '--node', ARM64_NODE, '--node', findRuntime());
}, 900_000);
afterAll(() => rmSync(home, { recursive: true }));

test('the release has three packages and two archives, with their checksums', async () => {
  const checked = await run(out, 'sha256sum', '--check', 'SHA256SUMS');
  expect(checked.match(/^.*(?=: OK$)/gm)).toEqual([
    'kvorum-9.8.7.tgz',
    'kvorum-client-9.8.7.tgz',
    'kvorum-web-9.8.7.tgz',
    'kvorum-9.8.7-linux-arm64.tar.gz',
    'kvorum-9.8.7-linux-x64.tar.gz',
  ]);
  expect(readdirSync(join(checkout, 'test/compatibility/releases'))).toContain('9.8.7.txt');
});

test('a missing runtime is refused before the version changes', async () => {
  const changelog = read('CHANGELOG.md').replace('## ', '## Unreleased\n\n## ');
  writeFileSync(join(checkout, 'CHANGELOG.md'), changelog);
  await expect(release('9.9.0', '--node', ARM64_NODE)).rejects.toThrow('one for arm64, not arm64');
  expect(JSON.parse(read('package.json')).version).toBe('9.8.7');
});

test('the arm64 archive joins a cluster of x64, and exports its data to SQLite', async () => {
  await run(home, 'tar', '-xzf', join(out, 'kvorum-9.8.7-linux-arm64.tar.gz'));
  const folder = join(home, 'kvorum-9.8.7-linux-arm64');
  const [runtime, program] = [join(home, 'emulated'), join(folder, 'bin/kvorum.js')];
  const emulate = `exec qemu-aarch64 -L /usr/aarch64-linux-gnu '${folder}/runtime/bin/node' "$@"`;
  writeFileSync(runtime, `#!/bin/sh\n${emulate}\n`, { mode: 0o755 });
  expect(await run(home, runtime, '-p', 'process.arch')).toBe('arm64\n');

  const timing = ['--election-timeout=5s', '--heartbeat=500ms'];
  await using cluster = await startKvCluster({ count: 1, nodeOptions: timing });
  const leader = await cluster.waitForLeader();
  await using kv = await openKv({ endpoints: [leader.endpoint], token });
  await kv.set(['from'], 'x64');

  const [http = 0, grpc = 0, peer = 0] = await freePorts(3);
  const joining = { name: 'arm', ports: [http, grpc, peer], members: cluster.nodes } as const;
  const arm = new TestNode(planJoiningNode(joining, home, timing));
  onTestFinished(() => arm.close());
  arm.start([], { runtime, program });
  const voters = () =>
    run(home, process.execPath, program, 'status', '--endpoint', leader.endpoint);
  await expect
    .poll(voters, { timeout: 300_000, interval: 2000 })
    .toMatch(/^arm +follower +ok .* 9\.8\.7/m);

  // With two voters, this write is also on the disk of the emulated node.
  await using far = await openKv({ endpoints: [arm.endpoint], token, timeoutMs: 60_000 });
  await far.set(['to'], 'arm64');
  expect((await far.get(['from'], { consistency: 'eventual' })).value).toBe('x64');
  await run(
    home,
    runtime,
    program,
    'export',
    'all.sqlite',
    '--endpoint',
    arm.endpoint,
    '--timeout=1m',
  );
  expect(readFileSync(join(home, 'all.sqlite'), 'latin1')).toMatch(/^SQLite.*arm64/s);
}, 600_000);

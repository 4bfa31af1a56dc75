/**
 * Follows docs/operations/upgrade.md over real SSH (machines.ts), on hosts that the `init` and the script of 0.5.0
 * installed. The tests depend on each other and run in order.
 */
// Runs early: it takes minutes, and other files run alongside.
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { readVersion } from '../../../cmd/version.ts';
import { loadReleasedBuild } from '../../support/cluster/released-build.ts';
import { findBlocks } from '../../support/manual.ts';
import { root } from '../client-process.ts';
import { buildArchive, findRuntime } from './archive.ts';
import { Machines } from './machines.ts';

const hosts = [1, 2, 3].map((n) => `node${n}.example`);
const page = readFileSync(join(root, 'docs/operations/upgrade.md'), 'utf8');
const [prepare = '', changeUsers = '', upgrade = '', ...others] = findBlocks(page, 'sh hosts');
const install = 'sh kvorum-cluster/install.sh';
const stepMs = 600_000;
vi.setConfig({ testTimeout: stepMs });

/** Writes until its input ends. */
const load = `
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { openKv } from ${JSON.stringify(join(root, 'dist/client/index.js'))};
const { KVORUM_ENDPOINT, KVORUM_TLS_CA, KVORUM_TOKEN_FILE } = process.env;
const kv = await openKv({
  endpoints: KVORUM_ENDPOINT.split(','),
  token: readFileSync(KVORUM_TOKEN_FILE, 'utf8').trim(),
  tls: { ca: readFileSync(KVORUM_TLS_CA) },
});
const failures = [];
let writes = 0;
for (process.stdin.resume(); !process.stdin.readableEnded; await setTimeout(10)) {
  await kv.atomic().sum(['count'], 1n).commit().then(() => writes++, (error) => failures.push(String(error)));
  if (writes === 1) console.error('started');
}
console.log(JSON.stringify({ failures, writes, stored: Number((await kv.get(['count'])).value.value) }));
kv.close();
`;

let machines: Machines;
let release = '';
let oldRelease = '';

beforeAll(async () => {
  const script = join((await loadReleasedBuild('0.5.0')).program, '../../../scripts/archive.mjs');
  // A long election timeout keeps the leader where the test has put it.
  machines = new Machines(hosts, { NO_COLOR: '1', KVORUM_ELECTION_TIMEOUT: '3s' });
  await machines.start();
  const args = [process.execPath, script, '--node', findRuntime(), '--out', machines.home];
  const [old, current] = await Promise.all([
    promisify(execFile)('env', ['GZIP=-1', ...args]),
    buildArchive(machines.home),
  ]);
  oldRelease = basename(old.stdout.trim(), '.tar.gz');
  release = basename(current, '.tar.gz');
  writeFileSync(join(machines.home, 'load.mjs'), load);
  await machines.must(`tar -xzf ${oldRelease}.tar.gz
    export PATH="$PWD/${oldRelease}/bin:$PATH"
    kvorum init ${hosts.join(' ')}
    ${install} ${oldRelease}.tar.gz
    . kvorum-cluster/env.sh`);
}, stepMs);
afterAll(async () => await machines.close());

/** Returns each host's process and the folder of its command. */
async function readHosts(): Promise<readonly string[]> {
  const script = 'echo $(cat /run/service.pid) $(readlink /usr/local/bin/kvorum)';
  const output = await machines.must(hosts.map((host) => `enter ${host} '${script}'`).join('\n'));
  return output.trim().split('\n');
}

async function expectRefused(args: string, reason: string): Promise<void> {
  const before = await readHosts();
  const { code, output } = await machines.run(`${install} ${args}`);
  expect(output).toContain(reason);
  expect(code).toBe(1);
  expect(await readHosts()).toEqual(before);
}

test('the new script changes nothing unless every host can be upgraded', async () => {
  expect(others).toEqual([]);
  await machines.must(`umask 077\n${prepare}${changeUsers}`);
  await machines.must(`enter node3.example 'sed -i s/NOPASSWD:// /etc/sudoers'`);
  await expectRefused(
    `--upgrade ${release}.tar.gz`,
    'ubuntu cannot use sudo without a password on node3.example',
  );
  await machines.must(`enter node3.example 'echo "ubuntu ALL=(ALL) NOPASSWD:ALL" >> /etc/sudoers'
    mkdir kvorum-1-linux-other; tar -czf other-cpu kvorum-1-linux-other`);
  await expectRefused(
    '--upgrade other-cpu',
    `node1.example needs kvorum-1-linux-${process.arch}.tar.gz`,
  );
  expect(await machines.must('enter node1.example ls -A /opt')).not.toContain(release);
});

test('three hosts are upgraded under load, the leader last, and no write fails', async () => {
  await machines.must('kvorum cluster transfer-leader n1');
  const writer = machines.spawn(`exec '${process.execPath}' load.mjs`);
  expect(String(await once(writer.stderr, 'data'))).toBe('started\n');
  const output = await machines.must(upgrade);
  writer.stdin.end();
  const result = JSON.parse(await text(writer.stdout)) as { readonly writes: number };
  expect(result).toEqual({ failures: [], writes: result.writes, stored: result.writes });
  expect(output.match(/^n\d(?=: restarting)/gm)).toEqual(['n2', 'n3', 'n1']);
  expect(output).toContain(findBlocks(page, 'text')[0]);
  const status = await machines.must('ssh ubuntu@node2.example sudo kvorum status');
  expect(status.split('\n').filter((row) => row.includes(` ${readVersion()} `))).toHaveLength(3);
});

test('without sudo, a user gets no secret, and is told what to do', async () => {
  const { output } = await machines.run('ssh ubuntu@node2.example kvorum status');
  expect(output).toContain('run the command with sudo');
});

test('a second run restarts nothing, and the old release is refused', async () => {
  const before = await readHosts();
  await machines.must(`${install} --upgrade ${release}.tar.gz n1`);
  expect(await readHosts()).toEqual(before);
  await expectRefused(`--upgrade ${oldRelease}.tar.gz n2`, 'does not support cluster version');
});

test('a node whose settings the archive refuses keeps running', async () => {
  const file = '/etc/kvorum/kvorum.yaml';
  await machines.must(`enter node2.example 'echo "no-such-setting: 1" >> ${file}'
    mkdir -p same/${release}/bin
    printf '#!/bin/sh\\nexec /opt/${release}/bin/kvorum "$@"\\n' > same/${release}/bin/kvorum
    chmod +x same/${release}/bin/kvorum
    tar -czf strict -C same ${release}`);
  await expectRefused('--upgrade strict n2', `refuses ${file} on node2.example`);
  await machines.must(`enter node2.example 'sed -i /no-such-setting/d ${file}'`);
  expect(await machines.must('kvorum status')).toContain('healthy');
});

test('an archive of the same name stops at its first node if it is broken, and the node goes back', async () => {
  await machines.must(`kvorum cluster transfer-leader n1
    mkdir -p rebuilt/${release}/bin
    printf '#!/bin/sh\\n[ "$2$4" != --config ] || { echo it is broken; exit 1; }\\n' > rebuilt/${release}/bin/kvorum
    chmod +x rebuilt/${release}/bin/kvorum
    tar -czf broken -C rebuilt ${release}`);
  const before = await readHosts();
  const { code, output } = await machines.run(`${install} --upgrade broken`);
  expect(output).toMatch(/it is broken\nerror: n2 has stopped on node2.example.*OLD_ARCHIVE n2\n$/);
  expect(code).toBe(1);
  const ownFolder = expect.stringMatching(`/opt/${release}-[0-9a-f]{8}/`);
  expect(await readHosts()).toEqual([before[0], ownFolder, before[2]]);
  // The command on a host whose own node is down asks the others.
  const own = `/opt/${release}/bin/kvorum`;
  expect(await machines.must(`ssh ubuntu@node2.example sudo ${own} status`)).toContain('degraded');

  // The last of two options counts, so this shortens the script's wait.
  await machines.must(`mkdir impatient
    printf '#!/bin/sh\\n[ "$2" != safe-to-stop ] || set -- "$@" --wait 1s\\nexec %s "$@"\\n' "$(command -v kvorum)" > impatient/kvorum
    chmod +x impatient/kvorum`);
  const second = await machines.run(`PATH=$PWD/impatient:$PATH ${install} --upgrade broken n3`);
  expect(second.output).toContain(
    'n3 was not restarted, because the other nodes may lack a majority',
  );

  await machines.must(`${install} --upgrade ${release}.tar.gz n2`);
  expect(await readHosts()).toEqual([before[0], expect.stringContaining(own), before[2]]);
  expect(await machines.must('kvorum status')).toContain('healthy');
});

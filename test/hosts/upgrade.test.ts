/**
 * Follows docs/operations/upgrade.md on hosts that 0.6.0 installed, and then recover.md after the loss of all those
 * hosts. The tests depend on each other and run in order.
 */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { systemdUnit } from '../../cmd/init/templates.ts';
import { readVersion } from '../../cmd/version.ts';
import { root } from '../system/clients/client-process.ts';
import { findRuntime } from '../system/clients/install/archive.ts';
import { loadReleasedBuild, releaseCommits } from '../support/cluster/released-build.ts';
import { findBlocks, readSections } from '../support/manual.ts';
import { Hosts, install, s3Endpoint } from './hosts.ts';

const page = readFileSync(join(root, 'docs/operations/upgrade.md'), 'utf8');
const [prepare = '', changeUsers = '', upgrade = '', stopAll = '', ...others] = findBlocks(
  page,
  'sh hosts',
);
const unit = '/etc/systemd/system/kvorum.service';
const run = promisify(execFile);

/** Writes with the client of 0.6.0 until its input ends. */
const load = `
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
const { openKv } = await import(process.argv[2]);
const { KVORUM_ENDPOINT, KVORUM_TLS_CA, KVORUM_TOKEN_FILE } = process.env;
const kv = await openKv({
  endpoints: KVORUM_ENDPOINT.split(','),
  token: readFileSync(KVORUM_TOKEN_FILE, 'utf8').trim(),
  tls: { ca: readFileSync(KVORUM_TLS_CA) },
});
const failures = [];
let writes = 0;
for (process.stdin.resume(); !process.stdin.readableEnded; await setTimeout(10)) {
  await kv.atomic().sum(['count'], 1n).set(['load', crypto.randomUUID()], writes).commit().then(() => writes++, (error) => failures.push(String(error)));
  if (writes === 1) console.error('started');
}
console.log(JSON.stringify({ failures, writes, stored: Number((await kv.get(['count'])).value.value) }));
kv.close();
`;

const hosts = new Hosts(3);
let release = '';
let oldRelease = '';

beforeAll(async () => {
  const script = join((await loadReleasedBuild('0.6.0')).program, '../../../scripts/archive.mjs');
  release = await hosts.start();
  const old = await run(process.execPath, [script, '--node', findRuntime(), '--out', hosts.share]);
  oldRelease = basename(old.stdout.trim(), '.tar.gz');
  await hosts.write('load.mjs', load);
  await hosts.serveS3();
  // A long election timeout keeps the leader where the test has put it.
  const environment = `AWS_ACCESS_KEY_ID=YOUR-KEY-ID AWS_SECRET_ACCESS_KEY=YOUR-SECRET AWS_REGION=eu-central-1
    ${s3Endpoint} KVORUM_ELECTION_TIMEOUT=3s`;
  await hosts.must(`mv /share/*.tar.gz .
    tar -xzf ${oldRelease}.tar.gz
    export PATH="$PWD/${oldRelease}/bin:$PATH"
    kvorum init node1.example node2.example node3.example
    printf '%s\\n' ${environment.replaceAll(/\s+/g, ' ')} > kvorum-cluster/environment
    ${install} ${oldRelease}.tar.gz
    . kvorum-cluster/env.sh
    kvorum backup start s3://backups/kvorum`);
});
afterAll(async () => await hosts.close());
beforeEach(({ onTestFailed }) => onTestFailed(async () => await hosts.printJournals()));

/** Returns each host's process and the folder of its command. */
async function readHosts(): Promise<readonly string[]> {
  const script = 'echo $(systemctl show -p MainPID kvorum) $(readlink /usr/local/bin/kvorum)';
  return await Promise.all(hosts.names.map(async (name) => await hosts.must(script, name)));
}

/** Returns the output of `script`, during which no write may fail or be lost. */
async function underLoad(script: string): Promise<string> {
  await hosts.must('kvorum kv delete count');
  const client = `$PWD/${oldRelease}/dist/client/index.js`;
  const writer = hosts.spawn(`exec ${oldRelease}/runtime/bin/node load.mjs ${client}`);
  expect(String(await once(writer.stderr, 'data'))).toBe('started\n');
  const output = await hosts.must(script).finally(() => writer.stdin.end());
  const result = JSON.parse(await text(writer.stdout)) as { readonly writes: number };
  expect(result).toEqual({ failures: [], writes: result.writes, stored: result.writes });
  return output;
}

async function expectRefused(args: string, reason: string): Promise<string> {
  const before = await readHosts();
  const { code, output } = await hosts.run(`${install} ${args}`);
  expect(output).toContain(reason);
  expect(code).toBe(1);
  expect(await readHosts()).toEqual(before);
  return output;
}

test('the new script changes nothing unless every host can be upgraded', async () => {
  expect(others).toEqual([]);
  await hosts.must(`umask 077\n${prepare}${changeUsers}`);
  await hosts.must('sed -i s/NOPASSWD:// /etc/sudoers.d/ubuntu', 'node3');
  await expectRefused(
    `--upgrade ${release}.tar.gz`,
    'ubuntu cannot use sudo without a password on node3.example',
  );
  await hosts.must('sed -i s/ALL$/NOPASSWD:ALL/ /etc/sudoers.d/ubuntu', 'node3');
  await hosts.must('mkdir kvorum-1-linux-other; tar -czf other-cpu kvorum-1-linux-other');
  await expectRefused(
    '--upgrade other-cpu',
    `node1.example needs kvorum-1-linux-${process.arch}.tar.gz`,
  );
  expect(await hosts.must('ls -A /opt', 'node1')).not.toContain(release);
});

test('a node goes back to the old release, and its unit follows the archive unless it is edited', async () => {
  const { stdout: older } = await run(
    'git',
    ['show', `${releaseCommits['0.3.0']}:deploy/systemd/kvorum.service`],
    { cwd: root },
  );
  await hosts.write('older.service', older);
  await hosts.must(`scp older.service node2.example:${unit}
    ssh node3.example 'sed -i s/^RestartSec=1/RestartSec=2/ ${unit}'
    kvorum cluster transfer-leader n1`);
  const output = await underLoad(`${install} --upgrade ${release}.tar.gz n2 n3`);
  expect(output).toContain(`n2: replaced ${unit}`);
  expect(await hosts.must(`cat ${unit}`, 'node2')).toBe(systemdUnit);
  expect(await hosts.must('systemctl show -p Environment kvorum', 'node2')).toContain('MARKER');
  expect(output).toMatch(/n3: keeping .* edited.*\n-RestartSec=2\n\+RestartSec=1\n/s);

  // As a later release would leave the host.
  await hosts.must(
    `mkdir -p /opt/kvorum-9/deploy/systemd
    echo '# later' >> ${unit}; cp ${unit} /opt/kvorum-9/deploy/systemd/`,
    'node2',
  );
  await underLoad(`${install} --upgrade ${oldRelease}.tar.gz`);
  expect(await readHosts()).toEqual(hosts.names.map(() => expect.stringContaining(oldRelease)));
  await hosts.must(`cmp ${unit} /opt/${oldRelease}/deploy/systemd/kvorum.service`, 'node2');
  await hosts.must(`grep -x RestartSec=2 ${unit}`, 'node3');
});

const dropIn = `${unit}.d/local.conf`;

test.each([
  [
    'an unknown setting',
    'echo "no-such-setting: 1" >> kvorum.yaml',
    'sed -i /no-such/d kvorum.yaml',
    'no-such-setting',
  ],
  [
    'an open peer port',
    'sed -i s/^cluster-secret/#\\&/ kvorum.yaml',
    'sed -i s/^#cluster-secret/cluster-secret/ kvorum.yaml',
    'cluster-secret-file',
  ],
  ['a key that only root can read', 'chmod 600 key.pem', 'chmod 640 key.pem', 'tls-key'],
  [
    'a wrong variable',
    'echo KVORUM_LOG_LEVEL=loud >> environment',
    'sed -i /LOG_LEVEL/d environment',
    'KVORUM_LOG_LEVEL',
  ],
  [
    'a drop-in that names a key outside the sandbox',
    `install -m 644 key.pem /tmp/; mkdir -p ${unit}.d
    printf '%s\\n' [Service] 'Environment="A=b c" \\' '  KVORUM_TLS_KEY=/tmp/key.pem' > ${dropIn}`,
    `rm ${dropIn}`,
    '/tmp/key.pem',
  ],
  [
    'a drop-in that names a missing file',
    `printf '[Service]\\nEnvironmentFile=/missing' > ${dropIn}`,
    `rm ${dropIn}`,
    'environment files',
  ],
])('a node with %s keeps running', async (_, spoil, correct, reason) => {
  await hosts.must(`cd /etc/kvorum; ${spoil}; cd`, 'node2');
  // The leader would be restarted last.
  await hosts.must('kvorum cluster transfer-leader n2');
  const output = await expectRefused(`--upgrade ${release}.tar.gz`, reason);
  expect(output).toContain('refuses /etc/kvorum/kvorum.yaml on node2.example');
  await hosts.must(`cd /etc/kvorum; ${correct}; cd`, 'node2');
  expect(
    await hosts.must(
      'find /run -name "kvorum-task*"; systemctl list-units -aq "kvorum-task*"',
      'node2',
    ),
  ).toBe('');
});

test('three hosts are upgraded from 0.6.0 under load, the leader last, and no write fails', async () => {
  await hosts.must('kvorum cluster transfer-leader n1');
  const output = await underLoad(upgrade);
  expect(output.match(/^n\d(?=: restarting)/gm)).toEqual(['n2', 'n3', 'n1']);
  expect(output).toContain(findBlocks(page, 'text')[0]);
  const status = await hosts.must('ssh ubuntu@node2.example sudo kvorum status');
  expect(status.split('\n').filter((row) => row.includes(` ${readVersion()} `))).toHaveLength(3);
});

test('without sudo, a user gets no secret, and is told what to do', async () => {
  const { output } = await hosts.run('ssh ubuntu@node2.example kvorum status');
  expect(output).toContain('run the command with sudo');
});

test('a second run restarts nothing, and the old release is refused', async () => {
  const before = await readHosts();
  await hosts.must(`${install} --upgrade ${release}.tar.gz n1`);
  expect(await readHosts()).toEqual(before);
  await expectRefused(`--upgrade ${oldRelease}.tar.gz n2`, 'does not support cluster version');
});

test('an archive of the same name stops at its first node if it is broken, and the node goes back', async () => {
  await hosts.must(`kvorum cluster transfer-leader n1
    mkdir -p rebuilt/${release}/bin
    printf '#!/bin/sh\\n[ "$2$4" != --config ] || { echo it is broken; exit 1; }\\n' > rebuilt/${release}/bin/kvorum
    chmod +x rebuilt/${release}/bin/kvorum
    tar -czf broken -C rebuilt ${release}`);
  const before = await readHosts();
  const { code, output } = await hosts.run(`${install} --upgrade broken`);
  expect(output).toMatch(
    /it is broken\n.*error: n2 has stopped on node2.example.*OLD_ARCHIVE n2\n$/s,
  );
  expect(code).toBe(1);
  const ownFolder = expect.stringMatching(`/opt/${release}-[0-9a-f]{8}/`);
  expect(await readHosts()).toEqual([before[0], ownFolder, before[2]]);
  // The command on a host whose own node is down asks the others.
  const own = `/opt/${release}/bin/kvorum`;
  expect(await hosts.must(`ssh ubuntu@node2.example sudo ${own} status`)).toContain('degraded');

  // The last of two options counts, so this shortens the script's wait.
  await hosts.must(`mkdir impatient
    printf '#!/bin/sh\\n[ "$2" != safe-to-stop ] || set -- "$@" --wait 1s\\nexec %s "$@"\\n' "$(command -v kvorum)" > impatient/kvorum
    chmod +x impatient/kvorum`);
  const second = await hosts.run(`PATH=$PWD/impatient:$PATH ${install} --upgrade broken n3`);
  expect(second.output).toContain(
    'n3 was not restarted, because the other nodes may lack a majority',
  );

  await hosts.must(`${install} --upgrade ${release}.tar.gz n2`);
  expect(await readHosts()).toEqual([before[0], expect.stringContaining(own), before[2]]);
  expect(await hosts.must('kvorum status')).toContain('healthy');
});

test('--stop-all stops every node before it starts one', async () => {
  await hosts.must(`mkdir again; tar -xzf ${release}.tar.gz -C again
    touch again/${release}/rebuilt; tar -czf again.tar.gz -C again ${release}`);
  const output = await hosts.must(stopAll.replace(/kvorum-\S+\.tar\.gz/, 'again.tar.gz'));
  expect(output.match(/(?<=^n\d: )(?:stopping|restarting)/gm)?.join()).toBe(
    'stopping,stopping,stopping,restarting,restarting,restarting',
  );
  await hosts.waitForHealth('healthy');
});

test('after the loss of all hosts, the printed commands bring back equal data', async () => {
  const [restore = '', next = '', ...rest] = findBlocks(
    readSections('recover.md').get('recover.md#all-hosts-are-lost') ?? '',
    'sh hosts',
  );
  expect(rest).toEqual([]);
  const token = await hosts.must(
    'kvorum db create shop > /dev/null; kvorum token create --db shop --output raw --quiet',
  );
  const stamp = /[0-9a-f]{20}/.exec(
    await hosts.must('kvorum kv set orders/1 1 --db shop --output json'),
  )?.[0];
  await hosts.waitUntil(
    'the backup',
    `kvorum status --output json | grep -q '"restorable":{[^}]*${stamp}'`,
  );
  const list =
    'for db in default shop; do kvorum kv list --db $db --limit 1000000 --output ndjson; done';
  const before = await hosts.must(list);
  expect(before.match(/"versionstamp"/g)?.length).toBeGreaterThan(100);

  const refused = await hosts.run(restore);
  expect(refused.output).toContain('nothing was restored: n1 runs on node1.example');
  await hosts.power('wipe', ...hosts.names);
  await hosts.power('boot', ...hosts.names);
  expect(await hosts.must('ls -A /opt; find /etc /var/lib -name "kvorum*"', 'node1')).toBe('');

  expect((await hosts.run(`${install} ${release}.tar.gz`)).output).toContain('use --restore');
  expect(await hosts.must(restore)).toContain('The backup is restored.');
  expect((await hosts.must('kvorum members')).match(/^n\d .* (?:voter|leader) /gm)).toHaveLength(3);
  expect(await hosts.must(list)).toBe(before);
  expect(await hosts.must(next)).toContain('healthy');
  await hosts.write('app-token', token);
  await hosts.power('cut', 'node1');
  await hosts.waitForHealth('degraded');
  await hosts.must('KVORUM_TOKEN_FILE=app-token kvorum kv get orders/1');
  expect(await hosts.must(list)).toBe(before);
  await hosts.power('boot', 'node1');
  await hosts.waitForHealth('healthy');
  await hosts.waitUntil('the new backup', `kvorum status --output json | grep -q '"restorable":{'`);
  expect((await hosts.run(restore)).output).toContain('nothing was restored');
});

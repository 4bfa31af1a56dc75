/** The unpacked archive runs through a link, from a path with spaces, as another user, and without the builder's files. Needs root. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { waitFor } from '../../../support/wait-for.ts';
import { archiveScript, findRuntime, unpackArchive } from './archive.ts';

const home = mkdtempSync(join(tmpdir(), 'kvorum archive '));
const options = {
  cwd: home,
  env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' },
  encoding: 'utf8',
} as const;
const asNobody = ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'];
let folder = '';

/** Arguments of unshare: no network, and only a broken OpenSSL configuration where the builder had Node.js. */
function isolated(...command: readonly string[]): readonly string[] {
  const script = 'ip link set lo up && mount --bind builder "$0" && exec "$@"';
  return ['--net', '--mount', 'sh', '-c', script, findRuntime(), ...asNobody, ...command];
}

beforeAll(async () => {
  chmodSync(home, 0o777);
  folder = await unpackArchive(home);
  symlinkSync(join(folder, 'bin/kvorum'), join(home, 'link'));
  mkdirSync(join(home, 'builder/ssl'), { recursive: true });
  writeFileSync(join(home, 'builder/ssl/openssl.cnf'), '[broken');
}, 600_000);
afterAll(() => rmSync(home, { recursive: true, force: true }));

test('every license that it lists is included, and no development dependency is', () => {
  const list = readFileSync(join(folder, 'LICENSES.txt'), 'utf8');
  const paths = list
    .trim()
    .split('\n')
    .flatMap((line) => line.replace(/^.*: /, '').split(', '));
  const missing = paths.filter(
    (path) => path !== 'in the public domain' && !existsSync(join(folder, path)),
  );
  expect(missing).toEqual([]);
  expect(list).toMatch(/^nodejs .*^classic-level .*leveldb.*snappy/ms);
  expect(list).not.toMatch(/^(?:typescript|vitest) /m);
});

test.runIf(existsSync(join(findRuntime(), 'conda-meta')))(
  "without the launcher, conda's Node.js reads the builder's OpenSSL configuration",
  () => {
    const command = isolated(join(folder, 'runtime/bin/node'), '-p', '1');
    expect(spawnSync('unshare', command, options).stderr).toContain('OpenSSL configuration error');
  },
);

test('a cluster, its console and the packages that load on first use work', async () => {
  const up = spawn('unshare', isolated('./link', 'up', '--nodes', '1'), options);
  const closed = once(up, 'close');
  onTestFinished(async () => {
    up.kill();
    await closed;
  });
  let output = '';
  for (const stream of [up.stdout, up.stderr])
    stream.on('data', (chunk) => (output += String(chunk)));
  await waitFor('the console', () => output.includes(':4521') || up.exitCode !== null, 120_000);
  // Outside a project, npx would fetch someone else's package.
  expect(output).toContain(`'${folder}/bin/kvorum' status`);
  const inside = (script: string): string => {
    const enter = ['--target', String(up.pid), '--net', '--mount', '--wd'];
    return execFileSync('nsenter', [...enter, ...asNobody, 'sh', '-ec', script], {
      ...options,
      stdio: 'pipe',
    });
  };
  expect(inside(`./link kv set a '"stored"'; ./link kv get a`)).toContain('stored');
  expect(inside('./link help no-leader')).toMatch(/^## No leader\n/);
  expect(inside('curl -fsS http://127.0.0.1:4521/')).toContain('<html');
  inside(`./link backup keygen key > key.pub
    ./link backup save saved.age --encrypt-to key.pub
    ./link export data.sqlite3`);
  expect(readFileSync(join(home, 'data.sqlite3'), 'latin1')).toMatch(/^SQLite/);
});

test.each([
  [['--arch', 'sparc'], '--arch is x64 or arm64'],
  [['--node', 'nowhere'], 'nowhere/bin/node does not exist'],
])('the builder refuses %j', (args, message) => {
  const { status, stderr } = spawnSync(process.execPath, [archiveScript, ...args], options);
  expect(stderr).toContain(message);
  expect(status).toBe(1);
});

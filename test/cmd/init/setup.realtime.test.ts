/** Tests `kvorum init` and `kvorum cert` on real files. test/hosts/ runs what they write. */
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, createServer } from 'node:tls';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { asWallMs } from '../../../base/brand.ts';
import { UsageError } from '../../../cmd/common/errors.ts';
import { resolveNodeConfig } from '../../../cmd/config/config.ts';
import { systemdUnit } from '../../../cmd/init/templates.ts';
import { releaseCommits } from '../../support/cluster/released-build.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { FakeIo } from '../fake-io.ts';
import { runCommand } from '../run-command.ts';

const dayMs = 86_400_000;
let parent = '';
let dir = '';
let daysLater = 0;
beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), 'kvorum-init-'));
  dir = join(parent, "it's $HOME");
  daysLater = 0;
});
afterEach(() => rmSync(parent, { recursive: true }));

async function kvorum(...args: readonly string[]): Promise<{ code: number; output: string }> {
  const io = new FakeIo();
  io.readFile = async (path) => {
    if (statSync(path, { throwIfNoEntry: false }) === undefined)
      throw new UsageError(`${path} is missing`);
    return await Promise.resolve(readFileSync(path));
  };
  const clock = { ...immediateClock, wall: () => asWallMs(Date.now() + daysLater * dayMs) };
  const { code } = await runCommand([...args, '--dir', dir], { io, clock });
  return { code, output: io.stdout + io.stderr };
}

const read = (...path: readonly string[]): string => readFileSync(join(dir, ...path), 'utf8');
const paths = (): readonly string[] => readdirSync(dir, { recursive: true, encoding: 'utf8' });
const isFile = (path: string): boolean => statSync(join(dir, path)).isFile();
const snapshot = (): Record<string, string> =>
  Object.fromEntries(
    paths()
      .filter(isFile)
      .map((path) => [path, read(path)]),
  );
const certOf = (node: string): X509Certificate =>
  new X509Certificate(read('nodes', node, 'cert.pem'));

function configOf(node: string): unknown {
  const file = { path: 'kvorum.yaml', text: read('nodes', node, 'kvorum.yaml') };
  const resolved = resolveNodeConfig({ flags: new Map(), environment: {}, file });
  return resolved.kind === 'valid' ? resolved.config : resolved.problems;
}

/** Performs a TLS handshake with the node's certificate. Returns `trusted`, or the client's error code. */
async function handshake(node: string, servername: string, ca = read('ca.pem')): Promise<string> {
  const identity = { cert: read('nodes', node, 'cert.pem'), key: read('nodes', node, 'key.pem') };
  const server = createServer(identity, (socket) => socket.on('error', () => undefined));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = connect({
    host: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
    servername,
    ca,
  });
  try {
    await once(client, 'secureConnect');
    return 'trusted';
  } catch (error) {
    return (error as { code: string }).code;
  } finally {
    client.destroy();
    server.close();
  }
}

async function expectRefused(args: readonly string[], reason: string): Promise<void> {
  const before = snapshot();
  const { code, output } = await kvorum(...args);
  expect(output).toContain(reason);
  expect(code).toBe(2);
  expect(snapshot()).toEqual(before);
}

test('init writes valid configurations, even for names that YAML would parse as other types', async () => {
  expect(await kvorum('init', '007=a.example', 'true=10.0.0.2', '1e3=fd00::3')).toMatchObject({
    code: 0,
  });
  const initialCluster = new Map([
    ['007', { host: 'a.example', port: 4514 }],
    ['1e3', { host: 'fd00::3', port: 4514 }],
    ['true', { host: '10.0.0.2', port: 4514 }],
  ]);
  for (const [name, host] of [
    ['007', '0.0.0.0'],
    ['true', '0.0.0.0'],
    ['1e3', '::'],
  ] as const) {
    expect(configOf(name)).toMatchObject({
      name,
      initialCluster,
      http: { host },
      grpc: { host },
      peer: { host },
    });
  }
  expect(certOf('true').checkIP('10.0.0.2')).toBeDefined();
  expect(certOf('1e3').checkIP('fd00::3')).toBeDefined();
});

test("all files are private, nodes share the secrets, and no node has the CA's key", async () => {
  const { output } = await kvorum('init', 'a', 'b', 'c');
  for (const path of ['.', ...paths()]) expect(statSync(join(dir, path)).mode & 0o077).toBe(0);
  for (const secret of ['cluster-secret', 'admin-token', 'metrics-token']) {
    expect(read(secret)).toMatch(/^[\w-]{43}\n$/);
    expect(read('nodes', 'n3', secret)).toBe(read(secret));
    expect(output).not.toContain(read(secret).trim());
  }
  expect(new Set([read('cluster-secret'), read('admin-token'), read('metrics-token')]).size).toBe(
    3,
  );
  const holders = Object.entries(snapshot()).filter(([, text]) =>
    text.includes(read('ca-key.pem')),
  );
  expect(holders.map(([path]) => path)).toEqual(['ca-key.pem']);
});

test('the printed command loads the environment, even from a directory with special characters', async () => {
  const { output } = await kvorum('init', 'a', 'fd00::2');
  const script = `${/^ {2}\. .*$/m.exec(output)?.[0]}\necho "$KVORUM_ENDPOINT $KVORUM_TLS_CA"`;
  expect(execFileSync('sh', ['-c', script], { encoding: 'utf8' })).toBe(
    `https://a:4513,https://[fd00::2]:4513 ${dir}/ca.pem\n`,
  );
  expect(output).toContain('cannot survive the loss of a host');
});

test('a certificate covers its own host and the shared names', async () => {
  await kvorum('init', 'a.example', 'b.example', '--san', 'kv.example', '--san', '*.lb.example');
  for (const name of ['a.example', 'kv.example', 'x.lb.example', 'kvorum.internal']) {
    expect(await handshake('n1', name)).toBe('trusted');
  }
  expect(await handshake('n1', 'b.example')).toBe('ERR_TLS_CERT_ALTNAME_INVALID');
  // With clientAuth it would be a peer credential wherever this CA is used as peer-tls-ca.
  expect(certOf('n1').keyUsage).toEqual(['1.3.6.1.5.5.7.3.1']);
});

test('invalid input writes nothing, and nothing is overwritten', async () => {
  mkdirSync(dir);
  await expectRefused(['init', 'a', 'b:1'], 'without a port');
  await expectRefused(['init', ...'abcdefgh'.split('')], 'at most 7');
  await expectRefused(['init', 'a', '--days', '0'], '--days');
  await expectRefused(['init', 'a', '--output', 'json'], 'text output only');
  await expectRefused(['init', '--add', 'a'], 'was not written by kvorum init');
  await expectRefused(['cert', 'new-ca'], 'was not written by kvorum init');
  expect(await kvorum('init', 'a')).toMatchObject({ code: 0 });
  await expectRefused(['init', 'b'], 'does not overwrite files');
  await expectRefused(['init', '--add', 'b', 'a'], 'already the host of n1');
  await expectRefused(['cert', 'renew', '--san', 'a b'], 'not a host name');
});

test('an added host joins the others, and may have the address of a retired one', async () => {
  await kvorum('init', 'a', 'b', 'c', '--san', 'kv.example');
  rmSync(join(dir, 'nodes', 'n3'), { recursive: true });
  await kvorum('cert', 'renew');
  writeFileSync(join(dir, 'cluster-secret'), `${'rotated'.repeat(6)}\n`);
  expect(await kvorum('init', '--add', 'c')).toMatchObject({ code: 0 });
  expect(configOf('n4')).toMatchObject({ join: { members: [{ host: 'a' }, { host: 'b' }] } });
  expect(read('nodes', 'n4', 'cluster-secret')).toBe(read('cluster-secret'));
  expect(await handshake('n4', 'kv.example')).toBe('trusted');
});

test('renewal changes keys and certificates only', async () => {
  await kvorum('init', 'a', '--san', 'old.example');
  const before = snapshot();
  await kvorum('cert', 'renew', '--days', '30');
  const changed = Object.entries(snapshot()).filter(([path, text]) => before[path] !== text);
  expect(changed.map(([path]) => path).toSorted()).toEqual([
    'nodes/n1/cert.pem',
    'nodes/n1/key.pem',
  ]);
  expect(Math.round((Date.parse(certOf('n1').validTo) - Date.now()) / dayMs)).toBe(30);
  expect(await handshake('n1', 'old.example')).toBe('trusted');
  await kvorum('cert', 'renew', '--san', 'new.example');
  expect(certOf('n1').subjectAltName).toBe('DNS:a, DNS:new.example, DNS:kvorum.internal');
});

test('no certificate outlives its CA, and an expired CA signs nothing', async () => {
  await kvorum('init', 'a');
  daysLater = 3600;
  await kvorum('cert', 'renew');
  expect(certOf('n1').validTo).toBe(new X509Certificate(read('ca.pem')).validTo);
  daysLater = 3651;
  await expectRefused(['cert', 'renew'], 'run kvorum cert new-ca');
});

test.each([true, false])(
  'the node is trusted at every step of a CA rotation (old key available: %s)',
  async (hasKey) => {
    await kvorum('init', 'a');
    const oldCa = read('ca.pem');
    if (!hasKey) rmSync(join(dir, 'ca-key.pem'));
    await kvorum('cert', 'new-ca');
    expect(await handshake('n1', 'a')).toBe('trusted');
    await expectRefused(['cert', 'new-ca'], 'already holds a new CA');
    await expectRefused(['cert', 'drop-old-ca'], 'n1 is not from the new CA');
    await kvorum('cert', 'renew');
    expect(await handshake('n1', 'a')).toBe('trusted');
    expect(await handshake('n1', 'a', oldCa)).not.toBe('trusted');
    await kvorum('cert', 'drop-old-ca');
    expect(await handshake('n1', 'a')).toBe('trusted');
    expect(read('ca.pem')).not.toContain(oldCa.trim());
    expect(read('nodes', 'n1', 'ca.pem')).toBe(read('ca.pem'));
    expect(paths()).not.toContain('old-ca-key.pem');
  },
);

test.each([
  ['hosts.json', '{', 'hosts.json is damaged'],
  ['hosts.json', '{"nodes":["../x=a"],"extraNames":[]}', 'a node name must be'],
  ['ca.pem', '', 'contains no PEM certificate'],
  ['ca-key.pem', 'nothing', 'ca-key.pem is damaged'],
])('a damaged %s is reported', async (file, text, reason) => {
  await kvorum('init', 'a');
  writeFileSync(join(dir, file), text);
  await expectRefused(['cert', 'renew'], reason);
  expect(read(file)).toBe(text);
});

test.each(['utf8', 'utf16le'] as const)(
  'files saved as %s with a BOM, CRLF and trailing spaces still work',
  async (encoding) => {
    await kvorum('init', 'a');
    const ca = read('ca.pem');
    for (const file of ['hosts.json', 'ca.pem', 'ca-key.pem']) {
      writeFileSync(join(dir, file), `\uFEFF${read(file).replaceAll('\n', ' \r\n')}`, encoding);
    }
    expect(await kvorum('cert', 'renew')).toMatchObject({ code: 0 });
    expect(await handshake('n1', 'a', ca)).toBe('trusted');
  },
);

test('--refresh rewrites the scripts and the users, and keeps everything else', async () => {
  await kvorum('init', 'ubuntu@a', 'ubuntu@b', 'c');
  await kvorum('init', '--add', 'admin@d');
  const before = snapshot();
  expect(before['nodes/n4/ca.pem']).toBe(read('ca.pem'));
  // As release 0.4.0 leaves it.
  writeFileSync(join(dir, 'install.sh'), 'an older script');
  rmSync(join(dir, 'nodes/n1/ca.pem'));
  expect(await kvorum('init', '--refresh')).toMatchObject({ code: 0 });
  expect(snapshot()).toEqual(before);
  await expectRefused(['init', '--refresh', 'ubuntu@e'], 'no node is on e');
  await expectRefused(['init', '--refresh', 'a'], 'expected USER@HOST');
  await expectRefused(['init', '--refresh', '--add', 'e'], 'cannot be used with');
  await expectRefused(['init', '--refresh', '--san', 'e'], 'omit --san');
  await kvorum('init', '--refresh', 'root@a', 'ada@c');
  expect(read('install.sh').match(/(?<=\) user=)\w+/g)).toEqual(['root', 'ubuntu', 'ada', 'admin']);
});

test('--refresh replaces the unit of every release, and keeps an edited unit', async () => {
  await kvorum('init', 'a');
  // Release 0.1.0 wrote no unit.
  for (const commit of Object.values(releaseCommits).slice(1)) {
    const args = ['show', `${commit}:deploy/systemd/kvorum.service`];
    writeFileSync(
      join(dir, 'kvorum.service'),
      execFileSync('git', args, { cwd: import.meta.dirname }),
    );
    expect((await kvorum('init', '--refresh')).output).not.toContain('edited');
    expect(read('kvorum.service')).toBe(systemdUnit);
  }
  writeFileSync(join(dir, 'kvorum.service'), `${systemdUnit}# mine\n`);
  expect((await kvorum('init', '--refresh')).output).toContain('which was edited');
  expect(read('kvorum.service')).toContain('# mine');
});

/** Runs install.sh with stubs. Each sleep adds 10 s to the date. The last line of the output is the exit code. */
function runInstall(
  args: string,
  { kvorum: command, sleep = '', ssh = '' }: Record<string, string>,
): string {
  const stubs = {
    ssh: `step=\${2##*kvorum-install }
      ${ssh}
      cat > /dev/null
      case $step in
        (check-release*) echo accepted ;;
        (check*) [ -f "$1" ] || echo other > "$1"; echo installed x86_64 ;;
        (unpack*) echo /opt/new ;;
        (state*) cat "$1" ;;
        (stop*) echo stopped > "$1" ;;
        (restart*) echo current > "$1"; echo restarted ;;
      esac`,
    sleep: `echo $(($(cat now) + 10)) > now; ${sleep}`,
    date: 'cat now',
    kvorum: command,
  };
  for (const [name, script] of Object.entries(stubs))
    writeFileSync(join(parent, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const script = `echo 0 > now; mkdir -p kvorum-1; tar -czf archive kvorum-1; sh "$0/install.sh" ${args} 2>&1; echo $?`;
  return execFileSync('sh', ['-c', script, dir], {
    cwd: parent,
    env: { PATH: `${parent}:/usr/bin:/bin` },
    encoding: 'utf8',
  });
}

test('install.sh waits for a group that joins after the first group is healthy', async () => {
  await kvorum('init', 'a.invalid,b.invalid', '--groups=2');
  writeFileSync(join(parent, 'status'), 'cluster 1234  healthy\nn1  leader  ok  0\n');
  const sleep = '[ $(cat now) -lt 30 ] || echo "n2  leader  ok  0" >> status';
  expect(runInstall('archive', { kvorum: 'cat status', sleep })).toMatch(
    /\nwaiting for n2 on b.invalid\nThe cluster is healthy.\n0\n$/,
  );
});

test('install.sh names the host that a new cluster lacks', async () => {
  await kvorum('init', 'a.invalid,b.invalid,c.invalid');
  const command = `case $* in (*b.invalid*) echo no node responded ;; (*) echo no node serves yet ;; esac; exit 6`;
  expect(runInstall('archive', { kvorum: command })).toMatch(
    /\nwaiting for n2 on b.invalid\n.*error: gave up waiting for n2 on b.invalid;.*\n1\n$/s,
  );
});

test('install.sh upgrades group by group, and pauses writes only with --force', async () => {
  await kvorum('init', 'a.invalid,b.invalid,c.invalid,d.invalid', '--groups=2');
  const rows = [
    'n1  eu  leader  ok  0',
    'n2  eu  replica  ok  0',
    'n3  leader  ok  0',
    'n4  follower  ok  0',
  ];
  const command = `case $1 in (status) echo '${rows.join('\n')}' ;; (members) echo '"role":"leader"' ;; esac`;
  const restarts = /^n\d(?=: restarting)|^error: .*|^\d$/gm;
  expect(runInstall('--upgrade archive', { kvorum: command }).match(restarts)).toEqual([
    'n2',
    expect.stringContaining('n1 was not restarted: with fewer than three voters'),
    '1',
  ]);
  writeFileSync(join(parent, 'root@b.invalid'), 'other');
  const forced = runInstall('archive --upgrade --force', { kvorum: command });
  expect(forced.match(restarts)).toEqual(['n2', 'n1', 'n4', 'n3', '0']);
});

const fiveHosts = ['a', 'b', 'c', 'd', 'e'].map((name) => `${name}.invalid`);
const rowsOf = (names: string): string =>
  names.replaceAll(/n\d ?/g, (name) => `${name} ${name < 'n2' ? 'leader' : 'follower'}  ok  0\n`);

test('install.sh starts all stopped nodes before it restarts a healthy node', async () => {
  await kvorum('init', ...fiveHosts);
  for (const host of fiveHosts.slice(3)) writeFileSync(join(parent, `root@${host}`), 'stopped');
  const command = `echo '${rowsOf('n1 n2 n3')}'; grep -q stopped root@* || echo '${rowsOf('n4 n5')}'`;
  const output = runInstall('--upgrade archive', { kvorum: command });
  expect(output.match(/^n\d(?=: restarting)|^\d$/gm)?.join(' ')).toBe('n4 n5 n2 n3 n1 0');
});

test('install.sh takes no second node down, even if a majority would remain', async () => {
  await kvorum('init', ...fiveHosts);
  const command = `echo '${rowsOf('n1 n2 n3 n4')}'; grep -q current root@* || echo '${rowsOf('n5')}'`;
  const output = runInstall('--upgrade archive', { kvorum: command });
  expect(output.match(/^n\d(?=: restarting)/gm)).toEqual(['n2']);
  expect(output).toContain('gave up waiting for n5 on e.invalid');
});

test('install.sh names a refused token before it changes a host', async () => {
  await kvorum('init', 'a.invalid');
  expect(runInstall('--upgrade archive', { kvorum: 'echo wrong token; exit 5' })).toMatch(
    /a.invalid\nerror: kvorum status failed, so nothing was changed: wrong token\n1\n$/,
  );
});

const healthy = `echo 'cluster 1234  healthy\n${rowsOf('n1 n2 n3')}'`;
/** Runs the real check, with the folder etc/HOST in the place of the host's /etc/kvorum. */
const realCheck = `case $step in
  ('check '*) exec sh -c "$(printf %s "$2" | sed "s|/etc/kvorum|$PWD/etc/\${1#*@}|g")" ;;
  (*) echo "$step" >> steps ;;
esac`;

function installFiles(node: string, host: string): void {
  cpSync(join(dir, 'nodes', node), join(parent, 'etc', host), { recursive: true });
}

test.each(['archive n1', '--upgrade archive', '--certificates', '--restore /backups archive'])(
  'install.sh %s changes no host that has another node, or a node of another cluster',
  async (args) => {
    const stubs = { kvorum: healthy, ssh: realCheck };
    await kvorum('init', 'a.invalid,b.invalid');
    installFiles('n2', 'a.invalid');
    expect(runInstall(args, stubs)).toMatch(/error: a.invalid has the node n2, not n1;.*\n1\n$/);
    installFiles('n1', 'a.invalid');
    rmSync(dir, { recursive: true });
    await kvorum('init', 'a.invalid,b.invalid');
    expect(runInstall(args, stubs)).toMatch(/error: a.invalid has a node of another cl.*\n1\n$/);
    expect(readdirSync(parent)).not.toContain('steps');
  },
);

test('install.sh knows its host after a rotation of the certificates and of two secrets', async () => {
  await kvorum('init', '007=a.invalid');
  installFiles('007', 'a.invalid');
  for (const step of ['new-ca', 'renew', 'drop-old-ca']) await kvorum('cert', step);
  for (const name of ['cluster-secret', 'admin-token'])
    writeFileSync(join(parent, 'etc/a.invalid', name), 'a-rotated-secret\n');
  expect(runInstall('--certificates', { kvorum: healthy, ssh: realCheck })).toMatch(/\n0\n$/);
});

test('install.sh gives an empty host no secret that was replaced', async () => {
  await kvorum('init', 'a.invalid');
  writeFileSync(join(dir, 'admin-token'), 'a-rotated-secret\n');
  expect(runInstall('archive', { kvorum: healthy, ssh: realCheck })).toMatch(
    /nodes\/n1\/admin-token differs from .*\n1\n$/,
  );
});

test('install.sh begins no second cluster after the loss of all hosts, but replaces one host', async () => {
  await kvorum('init', 'a.invalid,b.invalid');
  const stubs = { kvorum: healthy, ssh: realCheck };
  expect(runInstall('archive', stubs)).toMatch(/healthy.\n0\n$/);
  expect(runInstall('archive', stubs)).toMatch(/all its hosts are empty.*--restore.*\n1\n$/);
  installFiles('n1', 'a.invalid');
  expect(runInstall('archive', stubs)).toMatch(/healthy.\n0\n$/);
});

test('install.sh names every host whose settings are refused, before it restarts a node', async () => {
  await kvorum('init', 'a.invalid,b.invalid,c.invalid');
  const ssh = `case $step in ('check-release n'[13]*) echo bad-settings; exit ;; esac`;
  const output = runInstall('--upgrade archive', { kvorum: healthy, ssh });
  expect(output).toMatch(/no node was restarted:\n {2}n1: .* refuses .*\n {2}n3: .*\n1\n$/);
  expect(output).not.toContain('restarting');
});

/** Runs the real check of the version, with an archive that supports the versions 6 and 7. */
function versionStubs(version: number | undefined, installed: string): Record<string, string> {
  mkdirSync(join(parent, 'bin'), { recursive: true });
  writeFileSync(join(parent, 'bin/kvorum'), '#!/bin/sh\n[ "$5" -ge 6 ]\n', { mode: 0o755 });
  const status = JSON.stringify({ name: 'n1', clusterVersion: version, problem: null });
  return {
    kvorum: `case $* in (--version) echo ${installed} ;; (*json) echo '${status}' ;; (*) ${healthy} ;; esac`,
    ssh: `case $step in (check-release*)
      exec sh -c "$(printf %s "$2" | sed "s|/opt/new|$PWD|; s|^PATH=.*||; s|^    prepare_task$|echo accepted; exit|")" ;;
    esac`,
  };
}

test.each([
  [5, '0.6.0', true],
  [undefined, '0.1.0', true],
  [undefined, '0.6.0', false],
  [7, '0.5.0', false],
])(
  'install.sh at cluster version %s, with %s installed, refuses to upgrade: %s',
  async (version, installed, refuses) => {
    await kvorum('init', 'a.invalid,b.invalid,c.invalid');
    const output = runInstall('--upgrade archive', versionStubs(version, installed));
    expect([
      /below cluster version 6.*--upgrade --stop-all archive\n.*release 0.6.0.*\n1\n$/s.test(
        output,
      ),
      output.includes('restarting'),
    ]).toEqual([refuses, !refuses]);
  },
);

test('install.sh --stop-all stops the nodes of all groups before it starts one, and only once', async () => {
  await kvorum('init', 'a.invalid,b.invalid', '--groups=2');
  const stubs = versionStubs(5, '0.5.0');
  const run = () =>
    runInstall('--upgrade --stop-all archive', stubs)
      .match(/^n\d: (?:stopping|restarting)|^\d$/gm)
      ?.join(', ');
  expect(run()).toBe('n1: stopping, n2: stopping, n1: restarting, n2: restarting, 0');
  expect(run()).toBe('0');
});

test('install.sh changes nothing while a node admits callers without a token', async () => {
  await kvorum('init', 'a.invalid,b.invalid,c.invalid');
  const command = `case $KVORUM_TOKEN_FILE:$* in (:db*c.invalid*) echo 'default  1' ;; (*) exit 5 ;; esac`;
  expect(runInstall('--upgrade --force archive', { kvorum: command })).toMatch(
    /c.invalid\nerror: n3 admits gRPC calls without a token.*token create --admin --from-file/s,
  );
});

test.each([
  ['n1', /These nodes run kvorum-1: n1\n0\n$/],
  ['n2', /gave up waiting for n1 on a.invalid, which makes no progress.*\n1\n$/],
])('install.sh waits long for n1 if only %s makes progress', async (advancing, end) => {
  await kvorum('init', 'a.invalid,b.invalid,c.invalid');
  const members = ['n1', 'n2'].map((name) => ({
    name,
    grpcAddress: '',
    status: { appliedIndex: name === advancing ? 'NOW' : 5 },
    problem: null,
  }));
  const command = `case $* in
    (*json) echo '${JSON.stringify({ members })}' | sed "s/.NOW./$(cat now)/" ;;
    (*) [ $(cat now) -lt 700 ] || echo 'n1  follower  ok  0' ;;
  esac`;
  expect(runInstall('--upgrade --force archive n1', { kvorum: command })).toMatch(end);
});

test('groups share the secret and the CA, and each bootstraps or joins its own members', async () => {
  expect((await kvorum('init', 'a,b,c', '--groups=2')).output).toContain('of equal size');
  expect((await kvorum('init', 'a,b,c,d', '--groups=2')).code).toBe(0);
  expect((await kvorum('init', '--add', 'e')).output).toContain('has several groups');
  await kvorum('cert', 'renew', '--san=kv');
  await kvorum('init', '--add', '--group=eu', 'e');
  await kvorum('init', '--add', '--group=g2', 'f');
  const peerAddresses = ['a:4514', 'b:4514'];
  expect(['n1', 'n3', 'n5', 'n6'].map(configOf)).toMatchObject([
    { joinsAsGroup: undefined, initialCluster: { size: 2 } },
    { joinsAsGroup: { name: 'g2', peerAddresses }, initialCluster: { size: 2 } },
    { joinsAsGroup: { name: 'eu', peerAddresses }, initialCluster: { size: 1 } },
    { joinsAsGroup: { name: 'g2' }, join: { members: [{ host: 'c' }, { host: 'd' }] } },
  ]);
  expect(read('nodes', 'n5', 'cluster-secret')).toBe(read('cluster-secret'));
  expect(await handshake('n5', 'e')).toBe('trusted');
});

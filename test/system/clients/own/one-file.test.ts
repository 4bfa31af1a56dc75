/** `kvorum connect` and `kvorum.js`, in projects of each runtime. The three nodes have a private CA and an admin token. */
import { execFile } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseEnv, promisify } from 'node:util';
import { build } from 'vite';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { createCa, issueCertificate } from '../../../../cmd/init/certificates.ts';
import { readVersion } from '../../../../cmd/version.ts';
import { TestCluster, waitFor } from '../../../support/cluster/cluster-process.ts';
import { runKvorum, tryKvorum } from '../../../support/cluster/command.ts';
import { freePorts } from '../../../support/free-ports.ts';
import { bunEnv, findBun } from '../../../support/runtimes.ts';
import { denoPath, root } from '../client-process.ts';

const top = fs.mkdtempSync(join(tmpdir(), 'kvorum-connect-'));
const runtimes = {
  Deno: [denoPath, 'run', '--allow-net', '--allow-env'],
  'Deno with its flags': [denoPath, 'run', '-A', '--unstable-kv', '--unstable-cron'],
  'Node.js': [process.execPath],
  Bun: [findBun(), '--no-install'],
};
const flagged = runtimes['Deno with its flags'];
const environment = {
  ...bunEnv,
  DENO_DIR: join(top, 'deno'),
  DENO_NO_UPDATE_CHECK: '1',
  NO_COLOR: '1',
};
const envFile = '--env-file=.env';
const needsVariables = 'kvorum.js needs DENO_KV_DEFAULT_PATH and DENO_KV_ACCESS_TOKEN';
const firstLine = "import './kvorum.js';\n";
/** Prints "sent true". Deno's own client has no queues for a URL. */
const useQueue = `
const kv = await Deno.openKv();
const { promise, resolve } = Promise.withResolvers();
kv.listenQueue(resolve);
await kv.atomic().sum(['n'], 1n).enqueue('sent').commit();
console.log(await promise, (await kv.get(['n'])).value instanceof Deno.KvU64 && kv instanceof Deno.Kv);
kv.close();`;

let cluster: TestCluster;
let admin: NodeJS.ProcessEnv;
let count = 0;

function save(directory: string, name: string, text: string | Uint8Array): string {
  fs.writeFileSync(join(directory, name), text);
  return join(directory, name);
}

const textOf = (directory: string, name: string) =>
  fs.readFileSync(join(directory, name), 'latin1');
const variablesOf = (directory: string) => parseEnv(textOf(directory, '.env'));

beforeAll(async () => {
  const nowMs = Date.now();
  const ca = await createCa(nowMs);
  const { cert, key } = await issueCertificate(ca, {
    nodeName: 'n1',
    hosts: ['127.0.0.1', 'localhost'],
    nowMs,
    days: 1,
  });
  const tls = {
    certificate: save(top, 'cert.pem', cert + ca.cert),
    key: save(top, 'key.pem', key),
  };
  cluster = await TestCluster.start(3, { tls });
  const open = {
    KVORUM_ENDPOINT: `https://${cluster.node('n1').endpoint}`,
    KVORUM_TLS_CA: save(top, 'ca.pem', ca.cert),
  };
  const tokenFile = save(top, 'admin-token', 'the-token-of-the-operator');
  await runKvorum(['token', 'create', '--admin', '--from-file', tokenFile], open);
  admin = { ...open, KVORUM_TOKEN_FILE: tokenFile };
});
afterAll(async () => {
  await cluster.close();
  fs.rmSync(top, { recursive: true });
});

function project(files: Readonly<Record<string, string | Uint8Array>> = {}): string {
  const directory = join(top, `app${(count += 1)}`);
  fs.mkdirSync(directory);
  for (const [name, text] of Object.entries(files)) save(directory, name, text);
  return directory;
}

async function connect(directory: string, database = `db${count}`, env = admin) {
  return await tryKvorum(['connect', directory, '--db', database, '--timeout=30s'], env);
}

async function connected(files: Parameters<typeof project>[0] = {}): Promise<string> {
  const directory = project(files);
  expect(await connect(directory)).toMatchObject({ code: 0 });
  return directory;
}

function start(cwd: string, [command = '', ...args]: readonly string[], env = {}) {
  const options = {
    cwd,
    env: { ...environment, ...env },
    timeout: 90_000,
    killSignal: 'SIGKILL',
  } as const;
  const running = promisify(execFile)(command, args, options);
  onTestFinished(() => void running.child.kill('SIGKILL'));
  let printed = '';
  running.child.stderr?.on('data', (text) => (printed += text));
  const ended = running
    .catch((error) => error)
    .then(({ code = 0, stdout, stderr }) => ({ code, stdout, stderr }));
  return { ended, stderr: () => printed };
}

const run = async (...args: Parameters<typeof start>) => await start(...args).ended;
const client = (name: string) => JSON.stringify(join(root, 'dist/client', name));
const preload = (name: string) => ['--preload', join(root, 'dist/client', name)];
const sent = { code: 0, stdout: 'sent true\n', stderr: '' };

describe('connect', () => {
  test('keeps other lines and old values, and at a second run the token', async () => {
    const before = 'SHOP=caf\u00E9\r\nDENO_KV_ACCESS_TOKEN=the-token-of-another-server\r\n';
    const app = await connected({ '.env': Buffer.from(before, 'latin1') });
    const first = textOf(app, '.env');
    expect(first).toContain(
      'SHOP=caf\u00E9\r\n# DENO_KV_ACCESS_TOKEN=the-token-of-another-server\r\n',
    );
    expect(fs.statSync(join(app, '.env')).mode & 0o777).toBe(0o600);
    expect(textOf(app, '.gitignore')).toContain('/.env\n');
    const { DENO_KV_ACCESS_TOKEN: token = '', DENO_KV_DEFAULT_PATH: url } = variablesOf(app);
    for (const { endpoint } of cluster.nodes) expect(url).toContain(endpoint);
    const file = textOf(app, 'kvorum.js');
    expect(file).toContain(`Kvorum ${readVersion()}`);
    expect(file).not.toMatch(/classic-level/);
    expect(file.length).toBeLessThan(800_000);

    save(app, '.env', Buffer.from(first.replace(/#nodes=[^']+/, ''), 'latin1'));
    save(app, 'kvorum.js', file.slice(0, 1000));
    const { stdout, stderr } = await connect(app);
    expect([textOf(app, '.env'), textOf(app, 'kvorum.js') === file]).toEqual([first, true]);
    for (const secret of [token, 'ca=']) expect(stdout + stderr).not.toContain(secret);

    await connect(app, 'another');
    expect(variablesOf(app)['DENO_KV_ACCESS_TOKEN']).not.toBe(token);
  });

  test('replaces an admin token', async () => {
    const app = await connected({ '.env': 'DENO_KV_ACCESS_TOKEN=the-token-of-the-operator\n' });
    expect(variablesOf(app)['DENO_KV_ACCESS_TOKEN']).toMatch(/^[\w-]{43}$/);
  });

  test('warns of variables that win over the new ones', async () => {
    const app = project({ '.env': 'KVORUM_ENDPOINT=old.example:4513\n' });
    const { stderr } = await connect(app, 'warned', { ...admin, DENO_KV_DEFAULT_PATH: 'old' });
    expect(stderr).toMatch(
      /KVORUM_ENDPOINT in .*\.env wins.*\n.*DENO_KV_DEFAULT_PATH in this shell/,
    );
    const oneNode = { ...admin, KVORUM_ENDPOINT: `https://${cluster.nodes[0].endpoint}` };
    expect((await connect(app, 'warned', oneNode)).stderr).toContain(
      'KVORUM_ENDPOINT in this shell',
    );
  });

  test.each([
    ['kvorum.js', 'export const mine = 1;', "not Kvorum's file"],
    ['.env', Buffer.from('\uFEFFA=1\r\n', 'utf16le'), 'save it as UTF-8'],
  ])('leaves a %s that it cannot use', async (name, text, problem) => {
    const app = project({ [name]: text });
    expect(await connect(app)).toMatchObject({ code: 2, stderr: expect.stringContaining(problem) });
    expect(fs.readdirSync(app)).toEqual([name]);
    expect(fs.readFileSync(join(app, name))).toEqual(Buffer.from(text));
  });

  test.each(['.env', 'kvorum.js'])('follows no link at %s', async (name) => {
    const [app, elsewhere] = [project(), project({ file: 'A=1\n' })];
    fs.symlinkSync(join(elsewhere, 'file'), join(app, name));
    expect((await connect(app)).stderr).toContain('it is a symbolic link');
    expect(textOf(elsewhere, 'file')).toBe('A=1\n');
  });

  test('writes nothing without the admin token', async () => {
    const app = project();
    expect(await connect(app, 'shop', { ...admin, KVORUM_TOKEN_FILE: '' })).toMatchObject({
      code: 5,
    });
    expect(fs.readdirSync(app)).toEqual([]);
  });

  test.runIf(process.geteuid?.() === 0)(
    "as root, gives the files to the directory's owner",
    async () => {
      const app = project();
      fs.chownSync(app, 1234, 1235);
      await connect(app);
      for (const name of ['.env', '.gitignore', 'kvorum.js'])
        expect(fs.statSync(join(app, name))).toMatchObject({ uid: 1234, gid: 1235 });
      // The program reads this file through its group.
      fs.chownSync(join(app, '.env'), 0, 77);
      fs.chmodSync(join(app, '.env'), 0o640);
      await connect(app);
      expect(fs.statSync(join(app, '.env'))).toMatchObject({ uid: 0, gid: 77, mode: 0o10_0640 });
    },
  );
});

describe.each(Object.entries(runtimes))('in %s', (_, runtime) => {
  let app = '';
  beforeAll(async () => {
    app = await connected({ 'main.mjs': firstLine + useQueue });
  });

  test.each(['module', 'commonjs', undefined])('a project of type %s has queues', async (type) => {
    save(app, 'package.json', JSON.stringify({ type }));
    expect(await run(app, [...runtime, envFile, 'main.mjs'])).toEqual(sent);
  });

  test('missing, damaged and wrong variables are errors', async () => {
    const program = `${firstLine}await Deno.openKv().catch((error) => console.log(error.message));`;
    const bare = project({ 'kvorum.js': textOf(app, 'kvorum.js'), 'main.mjs': program });
    const given = variablesOf(app);
    const url = given['DENO_KV_DEFAULT_PATH'] ?? '';
    const cases = [
      [{}, needsVariables],
      [{ ...given, DENO_KV_DEFAULT_PATH: url.slice(0, -9) }, 'is damaged'],
      [{ ...given, DENO_KV_DEFAULT_PATH: `'${url}'` }, 'remove the quotes'],
      [{ ...given, DENO_KV_ACCESS_TOKEN: 'a-revoked-token' }, 'token'],
    ] as const;
    for (const [env, problem] of cases) {
      const { stdout, stderr } = await run(bare, [...runtime, 'main.mjs'], env);
      expect(stdout).toContain(problem);
      expect(stdout + stderr).not.toContain('ca=');
    }
  });
});

test('for development, the variable holds a path in Deno, and tests in Node.js preload the package', async () => {
  const app = await connected({ 'main.mjs': firstLine + useQueue });
  const memory = { DENO_KV_DEFAULT_PATH: ':memory:' };
  expect(await run(app, [...flagged, 'main.mjs'], { DENO_KV_DEFAULT_PATH: 'dev.db' })).toEqual(
    sent,
  );
  expect(fs.existsSync(join(app, 'dev.db'))).toBe(true);
  expect((await run(app, [...runtimes.Deno, 'main.mjs'], memory)).stderr).toContain(
    "needs Deno's flag --unstable-kv",
  );
  expect((await run(app, [process.execPath, 'main.mjs'], memory)).stderr).toContain(
    'TypeError: kvorum.js opens only',
  );
  const imports = ['--import', join(root, 'dist/client/preload.js')];
  expect(await run(app, [process.execPath, ...imports, 'main.mjs'], memory)).toEqual(sent);
});

test('a Worker gets the cluster or an error, never a local database', async () => {
  const url = "new URL('./worker.js', import.meta.url)";
  const app = await connected({
    'worker.js': `${useQueue} self.close();`,
    'plain.js': `${firstLine}new Worker(${url}, { type: 'module' });`,
    'limited.js': `${firstLine}new Worker(${url}, { type: 'module', deno: { permissions: 'inherit' } });`,
    'thread.js': `${firstLine}import { Worker } from 'node:worker_threads'; new Worker(${url});`,
  });
  expect(await run(app, [...flagged, envFile, 'plain.js'])).toEqual(sent);
  for (const name of ['plain.js', 'limited.js', 'thread.js']) {
    const failure = { code: 1, stderr: expect.stringContaining(needsVariables) };
    expect(await run(app, [...flagged, name])).toMatchObject(failure);
  }
});

test("deno check passes, and Deno's linter and formatter leave the file alone", async () => {
  const app = await connected({
    'deno.json': '{ "unstable": ["kv"], "compilerOptions": { "checkJs": true } }\n',
    'main.ts': 'import "./kvorum.js";\nexport const kv: Deno.Kv = await Deno.openKv();\n',
  });
  for (const args of [['check', '.'], ['lint'], ['fmt', '--check']])
    expect(await run(app, [denoPath, ...args])).toMatchObject({ code: 0 });
});

test("Vite's bundle for deno serve has queues, Workers, and one cron job for all instances", async () => {
  const app = await connected({
    // Vite moves this module into a chunk, which the entry point imports before its own code runs.
    'db.js': 'export const kv = await Deno.openKv();',
    'route.js':
      "import { kv } from './db.js'; export const get = async (key) => String((await kv.get([key])).value);",
    'worker.js': "const kv = await Deno.openKv(); await kv.enqueue('worker'); self.close();",
    'main.js': `${firstLine}import { kv } from './db.js';
      const add = async (key) => void (await kv.atomic().sum([key], 1n).commit());
      kv.listenQueue(add);
      Deno.cron('yearly', '0 0 1 1 *', () => add('runs'));
      new Worker('file://' + Deno.cwd() + '/worker.js', { type: 'module' });
      export default { fetch: async ({ url }) => new Response(await (await import(${JSON.stringify('./route.js')})).get(url.split('/').pop())) };`,
  });
  const output = { entryFileNames: 'server.mjs' };
  await build({
    root: app,
    configFile: false,
    logLevel: 'silent',
    build: { ssr: 'main.js', minify: true, rolldownOptions: { output } },
  });
  fs.rmSync(join(app, 'kvorum.js'));
  const ports = await freePorts(2);
  const servers = ports.map((port) =>
    start(app, [
      denoPath,
      'serve',
      '-A',
      envFile,
      '--host=127.0.0.1',
      `--port=${port}`,
      'dist/server.mjs',
    ]),
  );
  const get = async (key: string) =>
    await (await fetch(`http://127.0.0.1:${ports[0]}/${key}`)).text();
  for (const { stderr } of servers) await expect.poll(stderr).toContain('(schedule cron/');
  await waitFor('the messages of both Workers', async () => (await get('worker')) === '2');

  const database = `--db=db${count}`;
  const { stdout } = await runKvorum(['queue', 'schedule', 'list', database], admin);
  const topics = new Set(stdout.match(/cron\/\S+/g));
  expect(topics.size).toBe(1);
  await runKvorum(['queue', 'send', '"tick"', '--topic', ...topics, database], admin);
  await waitFor('one run', async () => (await get('runs')) === '1');
});

test("with the URL's host dead, every way to open the database starts from the two variables", async () => {
  const app = await connected({
    'file.mjs': firstLine + useQueue,
    'plain.mjs': useQueue,
    'module.mjs': `import * as Deno from ${client('deno-kv.js')};${useQueue}`,
    'client.mjs': `import * as kvorum from ${client('index.js')};
      const Deno = { ...kvorum, openKv: () => kvorum.openKv({ env: process.env, timeoutMs: 60_000 }) };${useQueue}`,
  });
  const first = cluster.node('n1');
  expect(variablesOf(app)['DENO_KV_DEFAULT_PATH']).toContain(
    first.httpUrl.replace('http:', 'https:'),
  );
  await first.kill();
  const commands = [
    ...Object.values(runtimes).map((runtime) => [...runtime, envFile, 'file.mjs']),
    [...flagged, envFile, ...preload('preload.js'), 'plain.mjs'],
    [...flagged, envFile, ...preload('deno.js'), 'plain.mjs'],
    [process.execPath, envFile, 'module.mjs'],
    [process.execPath, envFile, 'client.mjs'],
  ];
  for (const command of commands)
    expect([command, await run(app, command)]).toMatchObject([
      command,
      { code: 0, stdout: sent.stdout },
    ]);

  // A member that is down stays in the list.
  const endpoint = `https://${cluster.node('n2').endpoint}`;
  await connect(app, `db${count}`, { ...admin, KVORUM_ENDPOINT: endpoint });
  expect(variablesOf(app)['DENO_KV_DEFAULT_PATH']).toContain(first.endpoint);
});

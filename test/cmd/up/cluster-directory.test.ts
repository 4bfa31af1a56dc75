import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { tryListen } from '../../../tools/launcher/ports.ts';
import { ClusterDirectory } from '../../../cmd/up/cluster-directory.ts';
import { encodeEnvFile } from '../../../cmd/up/variables.ts';
import { planNodes } from '../../../tools/launcher/index.ts';
import { freeBasePort } from '../../support/free-ports.ts';

let path = '';
beforeEach(() => {
  path = join(mkdtempSync(join(tmpdir(), 'kvorum-directory-')), 'data');
});
afterEach(() => {
  rmSync(join(path, '..'), { recursive: true, force: true });
});

async function freePlan(): Promise<{
  readonly shape: { readonly nodes: number; readonly basePort: number };
  readonly plans: ReturnType<typeof planNodes>;
}> {
  const shape = { nodes: 1, basePort: await freeBasePort() };
  return { shape, plans: planNodes(shape, path) };
}

test('a new directory has no shape, and remembers the one it was claimed for', async () => {
  const directory = new ClusterDirectory(path);
  expect(directory.readShape()).toEqual({ shape: undefined });
  const { shape, plans } = await freePlan();
  directory.claim(shape, plans);
  expect(new ClusterDirectory(path).readShape()).toEqual({ shape });
  expect(existsSync(join(path, 'n1'))).toBe(true);
  directory.release();
  expect(new ClusterDirectory(path).readShape()).toEqual({ shape });
  expect(existsSync(join(path, 'up.json'))).toBe(false);
});

test("a user's own kvorum.env is kept, and that of up is replaced", () => {
  const [directory, file] = [new ClusterDirectory(path), join(path, 'kvorum.env')];
  mkdirSync(path);
  writeFileSync(file, 'MINE=1');
  expect(directory.storeEnvFile(encodeEnvFile([], 'old', {}))).toContain('did not write');
  expect(readFileSync(file, 'utf8')).toBe('MINE=1');
  rmSync(file);
  for (const token of ['old', 'new']) directory.storeEnvFile(encodeEnvFile([], token, {}));
  expect(readFileSync(file, 'utf8')).toContain('TOKEN=new');
});

test('a file that up did not write is not overwritten', async () => {
  const { shape, plans } = await freePlan();
  const directory = new ClusterDirectory(path);
  directory.claim(shape, plans);
  writeFileSync(join(path, 'cluster.json'), 'mine');
  expect(directory.readShape()).toEqual({
    problem: `${join(path, 'cluster.json')} is not what up wrote; restore it, or choose another --dir`,
  });
});

test('a claim rotates the previous log', async () => {
  const { shape, plans } = await freePlan();
  const directory = new ClusterDirectory(path);
  directory.claim(shape, plans);
  writeFileSync(join(path, 'n1', 'log'), 'before');
  directory.claim(shape, plans);
  expect(readFileSync(join(path, 'n1', 'log.1'), 'utf8')).toBe('before');
});

test('a cluster that already runs here is an obstacle, one that died is not', async () => {
  const { shape, plans } = await freePlan();
  const directory = new ClusterDirectory(path);
  directory.claim(shape, plans);
  // Its own process is no obstacle, and the command line of the other one names the program.
  expect(await directory.findProblems(plans)).toEqual([]);
  const script = 'process.stdin.resume(); console.log("ready") // kvorum';
  const other = spawn(process.execPath, ['-e', script], { stdio: ['pipe', 'pipe', 'inherit'] });
  await new Promise((resolve) => {
    other.stdout.once('data', resolve);
  });
  writeFileSync(join(path, 'up.json'), `{"pid":${other.pid}}\n`);
  expect(await directory.findProblems(plans)).toEqual([
    `a cluster is already running on ${path} (process ${other.pid}); stop it first, or use another --dir and --base-port`,
  ]);
  await new Promise((resolve) => {
    other.once('exit', resolve);
    other.stdin.end();
  });
  expect(await directory.findProblems(plans)).toEqual([]);
});

test('without /proc, a process with the recorded id is an obstacle only while a port is in use', async () => {
  const { shape, plans } = await freePlan();
  const directory = new ClusterDirectory(path, join(path, 'no-proc'));
  directory.claim(shape, plans);
  writeFileSync(join(path, 'up.json'), `{"pid":${process.ppid}}\n`);
  expect(await directory.findProblems(plans)).toEqual([]);
  const server = await tryListen(plans[0]?.ports[0] ?? 0);
  const problems = await directory.findProblems(plans);
  server?.close();
  expect(problems).toEqual([expect.stringContaining('a cluster is already running')]);
});

test('all ports in use are named', async () => {
  const { plans } = await freePlan();
  const ports = plans.flatMap((plan) => plan.ports).slice(0, 2);
  const servers = await Promise.all(
    ports.map(
      async (port) =>
        await new Promise<ReturnType<typeof createServer>>((resolve) => {
          const server = createServer().listen(port, '127.0.0.1', () => {
            resolve(server);
          });
        }),
    ),
  );
  expect(await new ClusterDirectory(path).findProblems(plans)).toEqual([
    `ports ${ports.join(', ')} in use by another program; stop it, or choose other ports with --base-port`,
  ]);
  for (const server of servers) server.close();
});

test('the other nodes join a first node that was restored', () => {
  const admissions = () =>
    new ClusterDirectory(path)
      .planNodes({ nodes: 2, basePort: 4512 }, [])
      .map(({ args }) => args.at(-1));
  expect(admissions()[1]).toMatch(/^--initial-cluster=/);
  mkdirSync(join(path, 'n1/state'), { recursive: true });
  writeFileSync(join(path, 'n1/state/SEED'), '');
  expect(admissions()[1]).toBe('--join=127.0.0.1:4514');
});

test('groups are recorded, added without moving a node, and dropped only without their data', () => {
  const directory = new ClusterDirectory(path);
  const three = { nodes: 2, basePort: 5000, regions: ['us', 'eu'], groups: 3 };
  const two = { ...three, groups: 2 };
  const plans = directory.planNodes(three, []);
  expect(plans.map(({ group, region }) => `${group} ${region}`).join()).toBe(
    'g1 us,g1 eu,g2 eu,g2 eu,g3 us,g3 us',
  );
  expect(plans[5]?.args).toContain('--first-group=127.0.0.1:5002,127.0.0.1:5012');
  expect(directory.planNodes(two, [])).toEqual(plans.slice(0, 4));
  directory.claim(three, plans);
  expect(directory.readShape()).toEqual({ shape: three });
  expect(() => directory.requireAllGroups(two, three)).toThrow('kvorum group remove for g3');
  for (const name of ['n5', 'n6']) rmSync(join(path, name), { recursive: true });
  expect(() => directory.requireAllGroups(two, three)).not.toThrow();
});

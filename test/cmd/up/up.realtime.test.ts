import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import type { Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { exitCodes } from '../../../cmd/exit-codes.ts';
import { SystemClock } from '../../../base/system.ts';
import { tryListen } from '../../../tools/launcher/index.ts';
import type { NodePlan, ProcessExit } from '../../../tools/launcher/index.ts';
import type { NodeProcess } from '../../../cmd/up/supervisor.ts';
import { up } from '../../../cmd/up/up.ts';
import type { UpOptions } from '../../../cmd/up/up.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import { signIn } from '../../tools/console/server/sign-in.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { freeBasePort } from '../../support/free-ports.ts';
import { FakeClient } from '../fake-client.ts';
import { FakeIo } from '../fake-io.ts';
import { sampleStatus } from '../node-status.ts';
import { FakeLoadClient } from './fake-load-client.ts';
import { FakeSpawner } from './fake-spawner.ts';
import type { NodeStatus } from '../../../api/index.ts';

/** A spawner whose fake processes listen and report a status while they run. */
class ListeningSpawner extends FakeSpawner {
  readonly #client: FakeClient;
  readonly #servers = new Map<string, Server>();

  constructor(client: FakeClient) {
    super({ obeys: true });
    this.#client = client;
  }

  override spawn(plan: NodePlan, onExit: (exit: ProcessExit) => void): NodeProcess {
    const server = createServer((_, response) => response.end('ok')).listen(
      plan.ports[0],
      '127.0.0.1',
    );
    this.#servers.set(plan.name, server);
    this.#client.statuses.set(plan.grpcAddress, statusOf(plan, plan.name === 'n1'));
    return super.spawn(plan, (exit) => {
      server.close();
      this.#client.statuses.delete(plan.grpcAddress);
      onExit(exit);
    });
  }
}

/** Returns the node's status, with the members at their local addresses. */
function statusOf(plan: NodePlan, leads: boolean): NodeStatus {
  const status = sampleStatus(plan.name, leads ? { role: 'leader' } : {});
  const first = Number(plan.grpcAddress.split(':')[1]) - 10 * (Number(plan.name.slice(1)) - 1);
  const count = plan.args.find((arg) => arg.startsWith('--initial-cluster='))?.split(',').length;
  const members = status.members.slice(0, count).map((member, position) => ({
    ...member,
    grpcAddress: `127.0.0.1:${first + 10 * position}`,
  }));
  return { ...status, members };
}

let directory = '';
let basePort = '';
beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'kvorum-up-'));
  basePort = String(await freeBasePort());
});
afterEach(() => {
  rmSync(directory, { recursive: true, force: true });
});

class Run {
  readonly io = new FakeIo();
  readonly client = new FakeClient();
  readonly loadClient = new FakeLoadClient();
  readonly loadTokens: (string | undefined)[] = [];
  /** The bytes from which tokens are drawn. */
  chance = 7;
  readonly callerTokens: (string | undefined)[] = [];
  readonly spawner: FakeSpawner;
  #press: ((key: string) => void) | undefined;

  /** Nodes that are not able to run never listen. */
  constructor({ able = true } = {}) {
    this.spawner = able ? new ListeningSpawner(this.client) : new FakeSpawner({ obeys: true });
  }

  async start(options: Partial<UpOptions> = {}): Promise<number> {
    const flags = { nodes: undefined, basePort, directory: join(directory, 'data') };
    const switches = {
      quiet: false,
      color: false,
      verbose: false,
      hasReadLeases: true,
    };
    const tokens = { token: undefined, callerToken: undefined };
    return await up(
      { ...flags, ...switches, ...tokens, hasConsole: false, consolePort: undefined, ...options },
      {
        clock: new SystemClock(),
        io: this.io,
        spawner: this.spawner,
        openClient: ({ token }) => {
          this.callerTokens.push(token);
          return this.client;
        },
        openLoadClient: ({ token }) => {
          this.loadTokens.push(token);
          return this.loadClient;
        },
        version: '1.2.3',
        randomBytes: (count) => new Uint8Array(count).fill(this.chance),
        onKey: (listener) => {
          this.#press = listener;
          return () => {
            this.#press = undefined;
          };
        },
      },
    );
  }

  press(key: string): void {
    this.#press?.(key);
  }

  /** Waits until `text` was printed. */
  async sees(text: string): Promise<void> {
    await waitFor(text, () => (this.io.stdout.includes(text) ? true : undefined));
  }
}

function terminal(): Run {
  const run = new Run();
  run.io.stdinIsTerminal = true;
  run.io.stdoutIsTerminal = true;
  return run;
}

test('up runs until interrupted, then stops every node and removes up.json', async () => {
  const run = new Run();
  const code = run.start();
  await run.sees('3 nodes up');
  run.press('k');
  run.io.interrupt();
  expect(await code).toBe(exitCodes.done);
  expect(run.spawner.spawned.map(({ orders }) => orders)).toEqual([['stop'], ['stop'], ['stop']]);
  expect(run.io.stdout).toMatch(/stopping\nstopped; the data stay where they are\n$/);
  expect(run.client.isClosed).toBe(true);
  expect(run.io.interruptListeners).toBe(0);
});

test('the keys kill the leader, show the state, heal and quit', async () => {
  const run = terminal();
  const code = run.start();
  await run.sees('keys: [k]ill leader');
  run.press('h');
  await run.sees('every node runs');
  run.press('k');
  await run.sees('killed n1, the leader; the others elect a new one');
  const plans = run.client.statuses;
  const [address = ''] = [...plans.keys()];
  const follower = plans.get(address);
  if (follower !== undefined) plans.set(address, { ...follower, role: 'leader' });
  await run.sees('n2 leads now');
  run.press('s');
  await run.sees('n1 is killed');
  expect(run.io.stdout).toMatch(/^NODE +ROLE/m);
  expect(run.io.stdout).toMatch(/^n1 +– +unreachable/m);
  run.press('h');
  await run.sees('healed n1');
  expect(run.spawner.countOf('n1')).toBe(2);
  run.press('?');
  run.press('q');
  expect(await code).toBe(exitCodes.done);
});

test('a key starts and stops a load, whose statistics name the last fault', async () => {
  const run = terminal();
  const code = run.start({ token: 'correct-horse-battery', callerToken: 'admin-token' });
  await run.sees('keys: [k]ill leader');
  run.press('l');
  await run.sees('errors 0  leader n1  worst wait: write');
  run.press('p');
  await run.sees('(pause n1); write');
  run.press('l');
  await waitFor('the end', () => (run.loadClient.isClosed ? true : undefined));
  expect(run.loadClient.entries.size).toBe(0);
  expect(run.loadTokens).toEqual(['correct-horse-battery']);
  run.press('l');
  run.press('q');
  expect(await code).toBe(exitCodes.done);
  expect(run.loadClient.entries.size).toBe(0);
});

test('a key partitions the leader and another heals it', async () => {
  const run = terminal();
  const code = run.start();
  await run.sees('[c]ut leader off');
  run.press('c');
  await run.sees('cut n1, the leader, off from the other nodes; the others elect a new one');
  run.press('s');
  await run.sees('n1 is cut off');
  run.press('k');
  await run.sees('killed n1, the leader; the others elect a new one');
  run.press('h');
  await run.sees('healed n1\n');
  const routed = run.spawner.get('n2').messages.map((routes) => Object.keys(routes));
  expect(routed).toEqual([[String(Number(basePort) + 2)], []]);
  run.press('q');
  expect(await code).toBe(exitCodes.done);
});

test('with regions, up sets the placement, and digits cut a region off and reconnect it', async () => {
  const run = terminal();
  const setPlacement = vi.spyOn(run.client, 'setPlacement');
  const code = run.start({ regions: 'US, eu,asia', nodes: '3' });
  await run.sees('cut off or reconnect a region: [1] us  [2] eu  [3] asia');
  const regions = ['us', 'eu', 'asia'];
  expect(setPlacement.mock.calls).toEqual([
    [{ leaderRegions: regions, readLeaseRegions: regions, force: true }],
  ]);
  expect(readFileSync(join(directory, 'data', 'kvorum.env'), 'utf8')).toContain(
    `PATH=http://127.0.0.1:${Number(basePort) + 20}\n`,
  );
  run.press('4');
  run.press('3');
  await run.sees('cut asia off from the other regions; press 3 to reconnect it');
  run.press('2');
  await run.sees('cut eu off from the other regions; no majority is left');
  run.press('s');
  await run.sees('asia is cut off\neu is cut off');
  run.press('2');
  await run.sees('reconnected eu');
  run.press('h');
  await run.sees('healed asia');
  run.press('q');
  expect(await code).toBe(exitCodes.done);

  const again = terminal();
  const setAgain = vi.spyOn(again.client, 'setPlacement');
  const ended = again.start();
  await again.sees('[3] asia');
  again.press('q');
  await ended;
  expect(setAgain).not.toHaveBeenCalled();
});

test('the console is announced with a link, and its buttons act on any node', async () => {
  const run = terminal();
  const code = run.start({ hasConsole: true });
  await run.sees(`  console  http://127.0.0.1:${Number(basePort) + 9}/#secret=`);
  const call = await signIn(/ console +(\S+)/.exec(run.io.stdout)?.[1] ?? '');
  const act = async (action: string, node?: string) =>
    await call('/api/cluster/controls', { action, node });
  for (const action of ['pause', 'resume', 'restart', 'partition', 'kill']) await act(action, 'n2');
  expect(run.spawner.spawned[1]?.orders).toEqual(['pause', 'resume', 'kill']);
  expect(await act('pause', 'n2')).toMatchObject({
    error: { message: 'cannot pause n2: it is killed' },
  });
  expect(await act('kill', 'n9')).toMatchObject({
    error: { message: 'there is no such node; use n1, n2, n3' },
  });
  expect(
    await call('/api/cluster/controls', { action: 'isolate-region', region: 'us' }),
  ).toMatchObject({
    error: { message: 'only a cluster with several regions can lose one; see --regions' },
  });
  expect(await act('load-on')).toMatchObject({
    isLoadOn: true,
    nodes: [{}, { name: 'n2', process: 'killed', isPartitioned: true }, {}],
  });
  await act('restart', 'n2');
  const { KVORUM_UP_ROUTES = '' } = run.spawner.get('n2').launch?.environment ?? {};
  expect(Object.keys(JSON.parse(KVORUM_UP_ROUTES) as object)).toHaveLength(2);
  await act('pause', 'n3');
  await run.sees('console: paused n3');
  run.press('q');
  expect(await code).toBe(exitCodes.done);
  expect(run.spawner.get('n3').orders).toEqual(['pause', 'stop']);
  expect(run.loadClient.isClosed).toBe(true);
});

test("without a terminal the console's link is in a private file, and a busy port is no obstacle", async () => {
  const busy = await tryListen(Number(basePort) + 9);
  const run = new Run();
  const code = run.start({ hasConsole: true });
  const path = join(directory, 'data', 'console-url');
  await run.sees(`sign in with the link in ${path}\n  stop it with`);
  expect(run.io.stdout).not.toContain('secret');
  expect(statSync(path).mode & 0o777).toBe(0o600);
  const call = await signIn(readFileSync(path, 'utf8'));
  expect(await call('/api/session')).toMatchObject({ capabilities: { controls: true } });
  run.io.interrupt();
  expect(await code).toBe(exitCodes.done);
  expect(existsSync(path)).toBe(false);
  busy?.close();
});

test('a fault in the only node reports that no majority is left', async () => {
  const run = terminal();
  const code = run.start({ nodes: '1' });
  await run.sees('1 node up');
  run.press('p');
  await run.sees('paused n1, the leader; no majority is left');
  run.press('\u0003');
  expect(await code).toBe(exitCodes.done);
});

test('quiet mode prints only warnings', async () => {
  const run = new Run();
  const code = run.start({ quiet: true, nodes: '1' });
  await waitFor('a start', () => (run.spawner.spawned.length > 0 ? true : undefined));
  run.spawner.get('n1').end({ code: 1, signal: null });
  await waitFor('the report', () => (run.io.stderr === '' ? undefined : true));
  run.io.interrupt();
  await code;
  expect(run.io.stderr).toMatch(/^n1 ended \(exit code 1\); it is started again in 0.5 s/);
  expect(run.io.stdout).toBe('');
});

test('verbose shows what the nodes log', async () => {
  const run = new Run();
  const code = run.start({ verbose: true, nodes: '1' });
  await run.sees('1 node up');
  appendFileSync(join(directory, 'data', 'n1', 'log'), 'first\nsecond\n');
  await run.sees('n1  first\nn1  second\n');
  run.io.interrupt();
  expect(await code).toBe(exitCodes.done);
});

test('a log that cannot be bounded causes one warning and stops nothing', async () => {
  const run = new Run();
  const code = run.start({ verbose: true });
  await run.sees('3 nodes up');
  const log = join(directory, 'data', 'n1', 'log');
  mkdirSync(`${log}.1`);
  writeFileSync(log, '');
  truncateSync(log, 16 * 1024 * 1024 + 1);
  await waitFor('the warning', () => (run.io.stderr === '' ? undefined : true));
  appendFileSync(join(directory, 'data', 'n2', 'log'), 'later\n');
  await run.sees('n2  later\n');
  run.io.interrupt();
  expect(await code).toBe(exitCodes.done);
  expect(run.io.stderr).toMatch(/^the log of n1 can't be followed: E\w+[^\n]*\n$/);
});

test('when no majority can run, up ends with the exit code of the nodes', async () => {
  const run = new Run({ able: false });
  const code = run.start({ nodes: '1' });
  await waitFor('a start', () => (run.spawner.spawned.length > 0 ? true : undefined));
  run.spawner.get('n1').end({ code: exitCodes.corruption, signal: null });
  expect(await code).toBe(exitCodes.corruption);
  expect(run.io.stderr).toContain("n1 can't run (exit code 9)");
});

test.each([
  [
    { nodes: 'x', basePort: '0' },
    '--nodes: "x" is not a whole number from 1 to 7\n--base-port: "0"',
  ],
  [{ hasConsole: true, consolePort: '70000' }, '--console-port: "70000" must be at most 65535'],
  [{ hasConsole: true, basePort: '4512', consolePort: '4523' }, '4523 is a port of a node'],
  [{ consolePort: '1' }, '--console-port and --no-console exclude each other'],
  [{ hasReadLeases: false }, '--no-read-leases: only a cluster with --regions has read leases'],
  [{ regions: 'us,eu,asia', nodes: '2' }, '--nodes: 3 regions need at least 3 nodes'],
  [{ directory: '' }, '--dir: must not be empty'],
])('%j is refused before anything is started', async (options, problem) => {
  const run = new Run();
  await expect(run.start(options)).rejects.toThrow(problem);
  expect(run.spawner.spawned).toEqual([]);
});

test('a directory that cannot be made, or holds something else, is refused', async () => {
  const run = new Run();
  const file = join(directory, 'file');
  writeFileSync(file, 'text');
  await expect(run.start({ directory: file })).rejects.toThrow(
    "--dir: the directory can't be used",
  );
  const foreign = join(directory, 'foreign');
  mkdirSync(foreign);
  writeFileSync(join(foreign, 'cluster.json'), 'text');
  await expect(run.start({ directory: foreign })).rejects.toThrow('is not what up wrote');
  expect(run.spawner.spawned).toEqual([]);
});

test('a second up on the same ports is refused', async () => {
  const run = new Run();
  const code = run.start();
  await run.sees('3 nodes up');
  const second = new Run().start({ directory: join(directory, 'other') });
  await expect(second).rejects.toMatchObject({ code: 'IN_USE', exitCode: 1 });
  run.io.interrupt();
  await code;
});

test('the first token is stored readable only by its owner, and used again at the next start', async () => {
  const token = Buffer.alloc(32, 7).toString('base64url');
  const path = join(directory, 'data', 'token');
  for (const chance of [7, 8]) {
    const run = terminal();
    run.chance = chance;
    const ended = run.start({ callerToken: 'admin-token' });
    await run.sees('try this');
    expect(readFileSync(join(directory, 'data', 'kvorum.env'), 'utf8')).toContain(token);
    run.press('q');
    expect(await ended).toBe(exitCodes.done);
    expect(run.callerTokens).toEqual(['admin-token']);
  }
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(readFileSync(path, 'utf8')).toBe(`${token}\n`);
});

test.each([false, true])(
  'the token is not printed when stdout is no terminal (stdin is one: %s)',
  async (stdinIsTerminal) => {
    const run = new Run();
    run.io.stdinIsTerminal = stdinIsTerminal;
    const ended = run.start({ token: 'correct-horse-battery' });
    await run.sees('try this');
    run.io.interrupt();
    await ended;
    expect(run.io.stdout + run.io.stderr).not.toContain('correct-horse');
  },
);

test("the user's token replaces the stored one, and a short one is rejected without being echoed", async () => {
  const run = terminal();
  const ended = run.start({ token: 'correct-horse-battery' });
  await run.sees('try this');
  run.press('q');
  await ended;
  expect(readFileSync(join(directory, 'data', 'token'), 'utf8')).toBe('correct-horse-battery\n');
  const refused = new Run().start({ token: 'too-short' });
  await expect(refused).rejects.toThrow('--token: a token must have 12 to 512 characters');
  await expect(refused).rejects.not.toThrow('too-short');
});

test('a cluster that requires an admin token counts as up, although up cannot read its status', async () => {
  const run = terminal();
  const fields = { code: 'UNAUTHENTICATED', retryable: false, outcome: 'not-applied' } as const;
  run.client.statusFailure = new KvorumCallError('no', { ...fields, grpcCode: 16, endpoint: '' });
  const ended = run.start();
  await run.sees('the nodes are up\nthe nodes ask for an admin token');
  for (const key of ['s', 'k', 'p']) {
    const before = run.io.stdout.length;
    run.press(key);
    await waitFor(`a response to ${key}`, () => (run.io.stdout.length > before ? true : undefined));
    expect(run.io.stdout.slice(before)).toBe(
      'the nodes ask for an admin token: start kvorum up again with --token-file FILE, or KVORUM_TOKEN_FILE\n',
    );
  }
  run.press('q');
  expect(await ended).toBe(exitCodes.done);
});

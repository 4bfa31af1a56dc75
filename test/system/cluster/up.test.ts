/** Tests `kvorum up` without a terminal: its output, its nodes and its shutdown. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ClusterSnapshot, Sample } from '../../../tools/console/server/cluster/types.ts';
import { signIn } from '../../tools/console/server/sign-in.ts';
import { TestClient } from '../../support/cluster/cluster-client.ts';
import { program, TestProcess, waitFor } from '../../support/cluster/cluster-process.ts';
import { freeBasePort } from '../../support/free-ports.ts';

const nodes = 3;

/** Returns the processes whose parent is `pid`. */
function childrenOf(pid: number): readonly number[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .filter((name) => {
      try {
        const afterName = readFileSync(`/proc/${name}/stat`, 'utf8').split(') ').at(-1) ?? '';
        return Number(afterName.split(' ')[1]) === pid;
      } catch {
        return false;
      }
    })
    .map(Number);
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

async function waitUntilServing(endpoints: readonly string[]): Promise<void> {
  for (const endpoint of endpoints) {
    const client = new TestClient(endpoint);
    try {
      await waitFor(`a leader known at ${endpoint}`, async () => {
        const status = await client.status();
        return status.leader_id === '' ? undefined : status;
      });
    } finally {
      client.close();
    }
  }
}

let directory = '';
let endpoints: readonly string[] = [];
let up: TestProcess;
let args: readonly string[] = [];

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'kvorum-up-'));
  const base = await freeBasePort();
  endpoints = Array.from({ length: nodes }, (_, node) => `127.0.0.1:${base + 1 + 10 * node}`);
  args = ['up', '--dir', directory, '--base-port', String(base)];
  up = new TestProcess(args);
  await waitUntilServing(endpoints);
});

afterAll(async () => {
  if (up.isRunning) up.signal('SIGTERM');
  await up.exited;
  rmSync(directory, { recursive: true, force: true });
});

test('up without a terminal prints the endpoints as plain text', async () => {
  await waitFor('the first screen', () => (up.output.includes('3 nodes up') ? true : undefined));
  for (const endpoint of endpoints) expect(up.output).toContain(endpoint);
  expect(up.output.includes('\u001B[')).toBe(false);
});

test('a node killed from outside is reported and restarted', async () => {
  const before = childrenOf(up.pid);
  expect(before.length).toBe(nodes);
  const [victim = 0] = before;
  process.kill(victim, 'SIGKILL');
  await waitFor('a new process', () =>
    childrenOf(up.pid).filter((pid) => !before.includes(pid)).length > 0 ? true : undefined,
  );
  await waitUntilServing(endpoints);
  expect(childrenOf(up.pid)).not.toContain(victim);
  expect(up.output).toMatch(/n\d ended \(signal SIGKILL\); it is started again in 0\.5 s/);
});

test('the console shows a failover under load, and stays live without a quorum', async () => {
  const call = await signIn(readFileSync(join(directory, 'console-url'), 'utf8'));
  const act = async (action: string, node?: string | null) =>
    await call('/api/cluster/controls', { action, node });
  const until = async (what: string, holds: (snapshot: ClusterSnapshot) => boolean) =>
    await waitFor(what, async () => {
      const snapshot = await call<ClusterSnapshot>('/api/cluster');
      return holds(snapshot) ? snapshot : undefined;
    });
  const first = await until('health', ({ health }) => health === 'healthy');
  await act('load-on');
  await act('partition', first.leader);
  const second = await until(
    'a successor',
    ({ leader, nodes: shown }) =>
      leader !== null && shown.find(({ name }) => name === first.leader)?.health === 'cut-off',
  );
  await waitFor('writes in the charts', async () =>
    (await call<Sample[]>('/api/cluster/history')).find(
      ({ atMs, writeP99Ms }) => atMs > second.atMs && writeP99Ms !== null,
    ),
  );
  await act('load-off');
  await act('pause', second.leader);
  await until('no quorum', ({ health }) => health === 'unavailable');
  await act('heal');
  const healed = await until('health', ({ health }) => health === 'healthy');
  expect(healed.events.map(({ message }) => message)).toContain(`${second.leader} was paused`);
});

test('the console refuses a directory that a node has open', async () => {
  const refused = new TestProcess(['console', join(directory, 'n1'), '--listen', '127.0.0.1:0']);
  expect(await refused.exited).toEqual({ code: 6, signal: null });
  expect(refused.output).toContain('is open in another process');
});

test('SIGTERM stops every node, even paused or partitioned, and a second start finds the data', async () => {
  const client = new TestClient(endpoints[1] ?? '');
  expect(await client.set('kept', 'over the restart')).toMatchObject({ kind: 'committed' });
  const children = childrenOf(up.pid);
  const call = await signIn(readFileSync(join(directory, 'console-url'), 'utf8'));
  await call('/api/cluster/controls', { action: 'pause', node: 'n1' });
  await call('/api/cluster/controls', { action: 'partition', node: 'n2' });
  up.signal('SIGTERM');
  expect(await up.exited).toEqual({ code: 0, signal: null });
  expect(children.filter(isAlive)).toEqual([]);
  const refused = new TestProcess(['console', join(directory, 'n2'), '--listen', '127.0.0.1:0']);
  expect(await refused.exited).toEqual({ code: 2, signal: null });
  expect(refused.output).toContain('belongs to a node of a cluster');
  up = new TestProcess(args);
  await waitUntilServing(endpoints);
  expect(await client.getText('kept')).toBe('over the restart');
  client.close();
});

test('a second up on the same data is refused, and the first keeps running', async () => {
  const second = new TestProcess(args);
  expect(await second.exited).toEqual({ code: 1, signal: null });
  expect(second.output).toContain(`a cluster is already running on ${directory}`);
  expect(up.isRunning).toBe(true);
});

test('no node outlives a supervisor that was killed, not even a paused one, and the next start takes over', async () => {
  const children = childrenOf(up.pid);
  expect(children).toHaveLength(nodes);
  const link = join(directory, 'console-url');
  const call = await signIn(await waitFor('the link', () => readFileSync(link, 'utf8')));
  await call('/api/cluster/controls', { action: 'pause', node: 'n1' });
  await up.kill();
  await waitFor('the nodes to end', () => (children.some(isAlive) ? undefined : true));
  up = new TestProcess(args);
  await waitUntilServing(endpoints);
});

test('a node exits if its supervisor disconnects during startup', async () => {
  const data = mkdtempSync(join(tmpdir(), 'kvorum-orphan-'));
  const base = await freeBasePort();
  const listeners = ['--http', '--grpc', '--peer'].flatMap((name, at) => [
    name,
    `127.0.0.1:${base + at}`,
  ]);
  const node = fork(program, ['start', '--name', 'n1', '--data', data, ...listeners], {
    stdio: 'ignore',
  });
  try {
    node.disconnect();
    expect(await once(node, 'exit')).toEqual([0, null]);
  } finally {
    node.kill('SIGKILL');
    rmSync(data, { recursive: true, force: true });
  }
});

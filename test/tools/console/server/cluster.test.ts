import { expect, test } from 'vitest';
import type { NodeStatus } from '../../../../api/index.ts';
import { asTerm } from '../../../../base/brand.ts';
import { KvorumCallError } from '../../../../client/core/index.ts';
import { connectToCluster } from '../../../../tools/console/server/backend.ts';
import type { Controls } from '../../../../tools/console/server/backend.ts';
import { eventsMax } from '../../../../tools/console/server/cluster/event-log.ts';
import { historyMs } from '../../../../tools/console/server/cluster/history.ts';
import type { ClusterSnapshot } from '../../../../tools/console/server/cluster/types.ts';
import { addressOf, idOf, sampleLeader, sampleStatus } from '../../../cmd/node-status.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { eventsOf, openTestConsole } from './test-console.ts';

function callError(code: string, message: string) {
  const fields = { code, retryable: true, grpcCode: 14, endpoint: '' };
  return new KvorumCallError(message, { ...fields, outcome: 'not-applied' });
}

/** A cluster of three, of which the console is given only n1. A paused node never responds. */
async function open(controls?: Controls) {
  const clock = new ManualClock();
  const nodes = new Map<string, NodeStatus | KvorumCallError | 'paused'>([
    ['n1', sampleLeader({ n3: 90 })],
    ['n2', sampleStatus('n2')],
    ['n3', sampleStatus('n3')],
  ]);
  const asked: string[] = [];
  const status = async (endpoint: string, timeoutMs: number) => {
    asked.push(endpoint);
    const node = nodes.get(endpoint.slice(0, 2)) ?? callError('UNREACHABLE', 'no connection');
    if (node instanceof Error) throw node;
    if (node !== 'paused') return node;
    return await new Promise<never>((_, reject) => {
      clock.after(timeoutMs, () => reject(callError('DEADLINE_EXCEEDED', 'too late')));
    });
  };
  const real = connectToCluster({ endpoints: [addressOf('n1')], timeoutMs: 1 }, clock);
  const cluster = () => ({ ...real.cluster(), status });
  const { request } = await openTestConsole({ ...real, cluster, ...(controls && { controls }) });
  const look = async () => (await (await request('GET', '/api/cluster')).json()) as ClusterSnapshot;
  const lookAfter = async (ms: number) => {
    await clock.advance(ms);
    return await look();
  };
  return { clock, nodes, asked, request, look, lookAfter };
}

const summaryOf = ({ nodes }: ClusterSnapshot) =>
  nodes.map(({ name, role, health }) => `${name} ${role} ${health}`);
const messagesOf = ({ events }: ClusterSnapshot) => events.map(({ message }) => message);

const newLeader = (): NodeStatus => {
  const own = { name: 'n2', nodeId: idOf('n2'), leaderId: idOf('n2'), term: asTerm(4) };
  return { ...sampleLeader(), ...own };
};

test('one endpoint is enough to show every member, with its role and lag', async () => {
  const snapshot = await (await open()).look();
  expect(snapshot).toMatchObject({
    health: 'healthy',
    leader: 'n1',
    term: 3,
    toleratedFailures: 1,
  });
  expect(summaryOf(snapshot)).toEqual([
    'n1 leader healthy',
    'n2 follower healthy',
    'n3 follower healthy',
  ]);
  expect(snapshot.nodes.map(({ lagEntries }) => lagEntries)).toEqual([0, 0, 10]);
});

test('a paused leader does not delay the news of its successor, though it is the only endpoint', async () => {
  const { nodes, asked, look, lookAfter } = await open();
  await look();
  nodes.set('n1', 'paused').set('n2', newLeader());
  expect((await lookAfter(700)).leader).toBe('n2');
  const later = await lookAfter(1000);
  expect(later.health).toBe('degraded');
  expect(summaryOf(later).slice(0, 2)).toEqual(['n1 null unreachable', 'n2 leader healthy']);
  expect(messagesOf(later)).toEqual(['n1 does not respond', 'n2 leads in term 4']);
  expect(asked.filter((endpoint) => endpoint === addressOf('n1'))).toHaveLength(2);
});

test('without a quorum the survivor is shown, with findings', async () => {
  const { nodes, look, lookAfter } = await open();
  await look();
  nodes.clear();
  nodes.set('n3', sampleStatus('n3', { role: 'preCandidate', leaderId: undefined }));
  const snapshot = await lookAfter(500);
  expect(snapshot).toMatchObject({ health: 'unavailable', leader: null, toleratedFailures: -1 });
  expect(summaryOf(snapshot)[2]).toBe('n3 candidate cut-off');
  expect(snapshot.findings[0]?.severity).toBe('critical');
});

test('an unreachable cluster keeps its last known members, and is found again', async () => {
  const { nodes, look, lookAfter } = await open();
  const saved = new Map(nodes);
  nodes.clear();
  const problem = 'no node responds at n1:4513';
  expect(await look()).toMatchObject({ health: 'unreachable', problem, nodes: [] });
  for (const [name, node] of saved) nodes.set(name, node);
  expect((await lookAfter(500)).health).toBe('healthy');
  nodes.clear();
  expect(summaryOf(await lookAfter(500))).toEqual(
    ['n1', 'n2', 'n3'].map((name) => `${name} null unreachable`),
  );
});

test('a token that may not see the status is told apart from an outage', async () => {
  const { nodes, look } = await open();
  nodes.set('n1', callError('PERMISSION_DENIED', 'this needs an admin token'));
  expect(await look()).toMatchObject({ health: 'refused', problem: 'this needs an admin token' });
});

test("a node's events appear once, by the console's clock, are bounded, and outlive the node", async () => {
  const { clock, nodes, look, lookAfter } = await open();
  const wallTimeMs = clock.wall() + 3_600_000;
  const events = Array.from({ length: 150 }, (_, at) => ({
    timeMs: wallTimeMs - 150 + at,
    kind: 'admin',
    message: `action ${at}`,
    actor: 'token 1',
  }));
  const details = { wallTimeMs, events, totals: undefined, certificates: [] };
  nodes.set('n2', sampleStatus('n2', { details: { ...details, backupSavedAtMs: undefined } }));
  const first = await look();
  expect(first.events).toHaveLength(eventsMax);
  expect(first.events[0]).toMatchObject({ node: 'n2', atMs: first.atMs - 1 });
  nodes.delete('n2');
  expect(messagesOf(await lookAfter(500)).slice(0, 3)).toEqual([
    'n2 does not respond',
    'action 149 (token 1)',
    'action 148 (token 1)',
  ]);
});

test('an election is one event, and what a node does at its start is none', async () => {
  const { clock, nodes, look, lookAfter } = await open();
  await look();
  const wallTimeMs = clock.wall();
  const audit = { action: 'token.load', outcome: 'done', code: '', fields: [] };
  for (const [at, status] of [newLeader(), sampleStatus('n3')].entries()) {
    const events = [
      { timeMs: wallTimeMs, kind: 'admin', message: 'token.load done', actor: 'this node', audit },
      { timeMs: wallTimeMs + 20 - at, kind: 'election', message: 'n2 leads in term 4' },
    ];
    const details = { wallTimeMs, events, totals: undefined, certificates: [] };
    nodes.set(status.name, { ...status, details: { ...details, backupSavedAtMs: undefined } });
  }
  expect((await lookAfter(1000)).events).toMatchObject([
    { message: 'n2 leads in term 4', node: null, atMs: wallTimeMs + 19 },
  ]);
});

test('what a node does to heal is shown, as a sentence', async () => {
  const { clock, nodes, look } = await open();
  const wallTimeMs = clock.wall();
  const fields = [
    { name: 'dead', json: '"n3"' },
    { name: 'spare', json: '"n4"' },
  ];
  const audit = { action: 'member.swap', outcome: 'done', code: '', fields };
  const events = [{ timeMs: wallTimeMs, kind: 'admin', message: '', actor: 'this node', audit }];
  const details = { wallTimeMs, events, totals: undefined, certificates: [] };
  nodes.set('n2', sampleStatus('n2', { details: { ...details, backupSavedAtMs: undefined } }));
  expect(messagesOf(await look())).toEqual([
    'replaced the failed voter n3 with the spare n4 (this node)',
  ]);
});

test('a membership is one event, however many nodes report it and however often', async () => {
  const { clock, nodes, look } = await open();
  const wallTimeMs = clock.wall();
  for (const [delayMs, name] of ['n2', 'n3'].entries()) {
    const events = ['a', 'a', 'a, b', 'a'].map((voters, at) => ({
      timeMs: wallTimeMs - 100 + 10 * at + delayMs,
      kind: 'membership',
      message: `voters: ${voters}`,
    }));
    const details = { wallTimeMs, events, totals: undefined, certificates: [] };
    nodes.set(name, sampleStatus(name, { details: { ...details, backupSavedAtMs: undefined } }));
  }
  expect(messagesOf(await look())).toEqual(['voters: a', 'voters: a, b', 'voters: a']);
});

test('the live stream sends the history, then snapshots and samples as they come', async () => {
  const { clock, request } = await open();
  const seen: string[] = [];
  const reading = (async () => {
    for await (const { event } of eventsOf(await request('GET', '/api/cluster/live'))) {
      seen.push(event);
    }
  })();
  await clock.advance(2000);
  await request('DELETE', '/api/session');
  await reading;
  expect(seen[0]).toBe('history');
  expect(seen.filter((event) => event === 'sample')).toHaveLength(3);
  expect(seen.filter((event) => event === 'snapshot').length).toBeGreaterThanOrEqual(5);
});

test('the nodes are polled only while somebody looks, and for a while after', async () => {
  const { clock, nodes, asked, look } = await open();
  await clock.advance(5000);
  expect(asked).toEqual([]);
  await look();
  clock.jump(historyMs);
  await clock.advance(5000);
  expect(asked).toHaveLength(3);
  nodes.delete('n3');
  expect((await look()).health).toBe('degraded');
});

test('controls exist only under up, are validated, and show at once', async () => {
  const path = '/api/cluster/controls';
  expect((await (await open()).request('POST', path, { action: 'heal' })).status).toBe(404);
  let process: 'running' | 'killed' = 'running';
  const { request, nodes, look, lookAfter } = await open({
    state: () => ({
      isLoadOn: false,
      canPartition: true,
      nodes: [{ name: 'n1', process, isPartitioned: false }],
    }),
    act: async () => {
      const result = process === 'killed' ? { problem: 'it is dead' } : { done: 'killed' };
      process = 'killed';
      return await Promise.resolve(result);
    },
  });
  await look();
  for (const body of [{ action: 'explode' }, { action: 'kill' }, { action: 'kill', node: 1 }]) {
    expect((await request('POST', path, body)).status).toBe(400);
  }
  expect((await request('POST', path, { action: 'kill', node: 'n1' })).status).toBe(200);
  expect(messagesOf(await look())).toEqual(['n1 was killed']);
  const again = await request('POST', path, { action: 'kill', node: 'n1' });
  expect(await again.json()).toEqual({ error: { code: 'CONFLICT', message: 'it is dead' } });
  nodes.delete('n1');
  expect((await lookAfter(500)).findings[0]).toMatchObject({
    code: 'LEADER_UNREACHABLE',
    advice: 'Press Heal to undo the faults.',
    command: null,
  });
});

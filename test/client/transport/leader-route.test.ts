import { expect, test } from 'vitest';
import { LeaderRoute } from '../../../client/transport/leader-route.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import type { ClientChannel, NodeState } from '../../../client/core/transport.ts';

class FakeChannel implements ClientChannel {
  readonly endpoint: string;
  nodeState: NodeState | undefined;
  isReachable = true;
  connects = 0;
  isClosed = false;

  constructor(endpoint: string) {
    this.endpoint = endpoint;
  }

  async connect(): Promise<boolean> {
    this.connects += 1;
    return await Promise.resolve(this.isReachable);
  }

  async unary(): Promise<Uint8Array> {
    return await Promise.resolve(new Uint8Array());
  }

  async *stream(): AsyncGenerator<Uint8Array, void, undefined> {
    yield new Uint8Array();
  }

  close(): void {
    this.isClosed = true;
  }

  report(nodeState: Partial<NodeState>): void {
    this.nodeState = {
      isLeader: false,
      leader: undefined,
      term: 1,
      isStopping: false,
      ...nodeState,
    };
  }
}

function setUp() {
  const clock = new ManualClock();
  const a = new FakeChannel('a:1');
  const b = new FakeChannel('b:1');
  const named: FakeChannel[] = [];
  const openChannel = (endpoint: string): FakeChannel => {
    const channel = new FakeChannel(endpoint);
    named.push(channel);
    return channel;
  };
  const route = new LeaderRoute({ clock, endpoints: [a, b], openChannel });
  return { clock, a, b, named, route };
}

const settled = async (): Promise<void> => {
  for (let turn = 0; turn < 5; turn++) await Promise.resolve();
};

test("a follower's leader hint is used once it is connected", async () => {
  const { a, b, route } = setUp();
  a.report({ leader: 'b:1' });
  route.learn(a);
  expect(route.leader).toBeUndefined();
  await settled();
  expect(route.leader).toBe(b);
});

test('a node that reports being leader is used until it fails or stops', () => {
  const { a, route } = setUp();
  a.report({ isLeader: true, leader: 'elsewhere:1' });
  route.learn(a);
  expect(route.leader).toBe(a);
  route.forget(a);
  expect(route.leader).toBeUndefined();
  route.learn(a);
  expect(route.leader).toBe(a);
  a.report({ isLeader: true, leader: 'elsewhere:1', isStopping: true });
  route.learn(a);
  expect(route.leader).toBeUndefined();
});

test('reports from a stale or partitioned node are ignored', async () => {
  const { clock, a, b, route } = setUp();
  a.report({ isLeader: true, leader: 'a:1', term: 5 });
  route.learn(a);
  b.report({ leader: 'b:1', term: 4 });
  route.learn(b);
  b.report({ term: 5 });
  route.learn(b);
  await settled();
  expect(route.leader).toBe(a);
  a.report({ leader: 'b:1', term: 6 });
  route.learn(a);
  await clock.advance(160);
  expect(route.leader).toBe(b);
});

/** Returns a route whose leader has just transferred leadership. */
async function afterTransfer(atMs: number) {
  const made = setUp();
  const { clock, a, route } = made;
  await clock.advance(atMs);
  a.report({ isLeader: true, leader: 'a:1' });
  route.learn(a);
  a.report({ leader: 'b:1', term: 2 });
  route.learn(a);
  return made;
}

test.each([
  [7, 40],
  [7.5, 100],
  [7.75, 130],
])('a leader replaced at %d ms is used for %i ms more', async (atMs, delayMs) => {
  const { clock, a, b, route } = await afterTransfer(atMs);
  await clock.advance(delayMs - 1);
  expect([route.leader, b.connects]).toEqual([a, 0]);
  await clock.advance(1);
  expect(route.leader).toBe(b);
});

test('a former leader that is stopping is dropped immediately', async () => {
  const { clock, a, b, route } = await afterTransfer(0);
  a.report({ leader: 'b:1', term: 2, isStopping: true });
  route.learn(a);
  await settled();
  expect(route.leader).toBe(b);
  await clock.advance(1000);
  expect(b.connects).toBe(1);
});

test.each(['forget', 'close'] as const)('the new leader is not dialed after %s', async (method) => {
  const { clock, a, b, route } = await afterTransfer(0);
  route[method](a);
  await clock.advance(1000);
  expect(b.connects).toBe(0);
});

test('an unreachable leader is not redialed for 5 s', async () => {
  const { clock, a, named, route } = setUp();
  const report = async (term: number): Promise<void> => {
    a.report({ leader: 'inside:1', term });
    route.learn(a);
    await settled();
  };
  await report(1);
  expect(route.leader?.endpoint).toBe('inside:1');
  const [inside] = named;
  if (inside === undefined) throw new Error('no channel was opened');
  route.forget(inside);
  inside.isReachable = false;
  await report(2);
  await report(3);
  expect([route.leader, inside.connects]).toEqual([undefined, 2]);
  inside.isReachable = true;
  await clock.advance(5000);
  await report(4);
  expect(route.leader).toBe(inside);
  route.close();
  expect([inside.isClosed, a.isClosed]).toEqual([true, false]);
});

test('a leader hint received over TLS is dialed with TLS', async () => {
  const clock = new ManualClock();
  const secure = new FakeChannel('https://a:1');
  const openChannel = (endpoint: string): FakeChannel => new FakeChannel(endpoint);
  const route = new LeaderRoute({ clock, endpoints: [secure], openChannel });
  secure.report({ leader: 'inside:1' });
  route.learn(secure);
  await settled();
  expect(route.leader?.endpoint).toBe('https://inside:1');
  secure.report({ leader: 'a:1', term: 2 });
  route.learn(secure);
  await settled();
  expect(route.leader).toBe(secure);
});

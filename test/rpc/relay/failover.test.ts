/** Calls enter at node 1a, and node 2a gets their first attempt. A `commit` has no identity of its own, and `once` has. */
import { beforeEach, describe, expect, test } from 'vitest';
import {
  DatabaseMovingError,
  DeadlineExceededError,
  listStallMs,
  MutationRejectedError,
  NoLeaderError,
  OutcomeUnknownError,
  OverloadedError,
  SessionExpiredError,
  TooStaleError,
  UnauthenticatedError,
} from '../../../api/index.ts';
import type { ServerCall } from '../../../net/index.ts';
import { failureOf } from '../../../rpc/relay/failures.ts';
import { sessionIdleMs, sessionWritesMax } from '../../../rpc/relay/limits.ts';
import { World, type RelayNode } from './world.ts';

let world: World;
let first: RelayNode;
let second: RelayNode;
beforeEach(() => {
  world = new World();
  [first, second] = [world.node('2a'), world.node('2b')];
  world.set(2, { leader: '2a' });
});

const ignore = (): void => undefined;
const never = async (): Promise<never> => await new Promise(ignore);
const failWith = (error: Error) => (call: ServerCall) => call.fail(failureOf(error));
const emit = (text: string) => (call: ServerCall) => call.tryWrite(Buffer.from(text), ignore);
const idsAt = ({ calls }: RelayNode) =>
  calls.map(({ writeId }) => writeId && `${writeId.id}.${writeId.seq}`);

function failOnce(node: RelayNode, error: Error): void {
  const { handle } = node;
  node.handle = (call) => {
    node.handle = handle;
    failWith(error)(call);
  };
}

/** Returns what the call sees within `ms` of the fault. */
async function interrupt(path: string, fault = () => first.kill(), ms = 500): Promise<string[]> {
  first.handle = ignore;
  const seen = await world.ask(path);
  fault();
  await world.clock.advance(ms);
  return seen;
}

describe('a write whose response is lost', () => {
  test.each<[string, () => void]>([
    ['dies', () => first.kill()],
    ['is cut off from its group', () => first.setReady(false)],
    [
      'stops',
      () => {
        void first.relay.drain(2000);
        first.calls.forEach(failWith(new OutcomeUnknownError('stopped')));
      },
    ],
  ])('is repeated under its identity when its node %s', async (_, fault) => {
    expect(await interrupt('commit', fault)).toEqual(['2b']);
    expect([idsAt(first), idsAt(second)]).toEqual([['1.1'], ['1.1']]);
  });

  test('needs no session if it has an identity', async () => {
    expect(await interrupt('once')).toEqual(['2b']);
    expect(world.sessionCount).toBe(0);
  });

  test.each([1, 3])('keeps its identity when its database moves to group %i', async (owner) => {
    const seen = await interrupt('commit', () => {
      first.kill();
      for (const group of [1, 2, 3]) world.set(group, { owner });
    });
    expect([seen, idsAt(world.node(`${owner}a`))]).toEqual([[`${owner}a`], ['1.1']]);
  });

  test('stays unknown if its repetition finds nothing left to do', async () => {
    second.handle = (call) => call.tryRespond(Buffer.from('gone'));
    expect(await interrupt('once')).toEqual(['OUTCOME_UNKNOWN unknown']);
    expect(await world.ask('once')).toEqual(['gone']);
  });

  test('waits out a long election', async () => {
    const { handle } = second;
    second.handle = failWith(new NoLeaderError());
    const seen = await interrupt('commit', undefined, 8000);
    second.handle = handle;
    await world.clock.advance(100);
    expect(seen).toEqual(['2b']);
  });

  test('is repeated again after a refusal that passes', async () => {
    failOnce(second, new OverloadedError('full'));
    expect(await interrupt('commit')).toEqual(['2b']);
    expect(idsAt(second)).toEqual(['1.1', '1.1']);
  });

  describe.each(['commit', 'once'])('%s', (path) => {
    test.each([
      [new NoLeaderError(), 'OUTCOME_UNKNOWN unknown'],
      [new DatabaseMovingError(), 'OUTCOME_UNKNOWN unknown'],
      [new OverloadedError('full'), 'OUTCOME_UNKNOWN unknown'],
      [new UnauthenticatedError('revoked'), 'OUTCOME_UNKNOWN unknown'],
      [new SessionExpiredError(), 'OUTCOME_UNKNOWN unknown'],
      [new DeadlineExceededError('not-applied'), 'DEADLINE_EXCEEDED unknown'],
      [new MutationRejectedError('not a number'), 'MUTATION_REJECTED not-applied'],
    ])('whose repetitions fail with "%s" gets: %s', async (error, result) => {
      second.handle = failWith(error);
      expect(await interrupt(path, undefined, 10_000)).toEqual([result]);
    });
  });

  test('stays unknown if the entry stops between two attempts', async () => {
    const seen = await interrupt('commit', () => {
      first.kill();
      world.node('1a').relay.close();
    });
    expect(seen).toEqual(['OUTCOME_UNKNOWN unknown']);
  });
});

describe('sessions', () => {
  test('commits share one, and acknowledge only the results that have arrived', async () => {
    await world.ask('commit');
    const { handle } = first;
    await interrupt('commit', ignore);
    first.handle = handle;
    await world.ask('commit');
    await world.ask('commit');
    expect(first.calls.at(-1)?.writeId).toEqual({ id: 1, seq: 4, ackedUpTo: 1 });
  });

  test('a full window, or another database, takes another', async () => {
    for (let count = 0; count <= sessionWritesMax; count++) world.call('commit');
    world.call('commit', { database: 2 });
    await world.clock.run();
    expect([world.sessionCount, new Set(idsAt(first)).size]).toEqual([3, sessionWritesMax + 2]);
  });

  test('one that the owner has lost is replaced without an error', async () => {
    failOnce(first, new SessionExpiredError());
    expect(await world.ask('commit', 100)).toEqual(['2a']);
    expect(idsAt(first)).toEqual(['1.1', '2.1']);
  });

  test('none takes a commit when it may soon expire', async () => {
    await world.ask('commit');
    for (let step = 0; step < 6; step++) await world.ask('read', sessionIdleMs / 6);
    await world.ask('commit');
    expect(idsAt(first).at(-1)).toBe('2.1');
  });

  test('none takes a commit on a new connection, where its id may belong to another caller', async () => {
    second.kill();
    await world.ask('commit');
    first.kill();
    first.isDown = false;
    await world.ask('commit', 1000);
    expect(idsAt(first)).toEqual(['1.1', '2.1']);
  });

  test('a commit that waits for one follows a failover', async () => {
    first.openSession = never;
    expect(await interrupt('commit')).toEqual(['2b']);
  });

  test('a commit that waits for one follows a move', async () => {
    for (const group of [2, 3]) world.set(group, { owner: 3 });
    expect(await world.ask('commit')).toEqual(['3a']);
  });

  test('a commit that gets none fails as not applied, before its deadline', async () => {
    first.openSession = never;
    expect(await world.ask('commit', 9900)).toEqual(['NO_LEADER not-applied']);
  });
});

describe('a node that is not ready', () => {
  test('gets no call until it is ready again', async () => {
    first.setReady(false);
    expect(await world.ask('read')).toEqual(['2b']);
    first.setReady(true);
    await world.clock.run();
    expect(await world.ask('read')).toEqual(['2a']);
  });

  test.each([
    ['watch', ['old', 'new']],
    ['feed', ['old', 'NO_LEADER not-applied']],
    ['read', ['old']],
  ])('leaves a begun %s with: %j', async (path, result) => {
    [first.handle, second.handle] = [emit('old'), emit('new')];
    const seen = await world.ask(path, 60_000);
    first.setReady(false);
    await world.clock.advance(1000);
    expect(seen).toEqual(result);
  });

  test('keeps a write that cannot be repeated', async () => {
    expect(await interrupt('write', () => first.setReady(false))).toEqual([]);
  });

  test('serves while no other is ready', async () => {
    [first.handle, second.handle] = [emit('old'), emit('new')];
    world.set(2, { isReady: false });
    const seen = await world.ask('watch', 5000);
    expect(seen).toEqual(['old']);
    second.setReady(true);
    await world.clock.advance(500);
    expect(seen).toEqual(['old', 'new']);
  });
});

describe('TOO_STALE', () => {
  const tooStale = failWith(TooStaleError.notReached());

  test.each([
    [undefined, '2b'],
    ['2a', 'TOO_STALE not-applied'],
  ])('from 2a, with the leader %s, gives: %s', async (leader, result) => {
    world.set(2, { leader });
    first.handle = tooStale;
    expect(await world.ask('read', 100)).toEqual([result]);
  });

  test('from every node reaches the client', async () => {
    world.set(2, { leader: undefined, handle: tooStale });
    expect(await world.ask('read', 2200)).toEqual(['TOO_STALE not-applied']);
  });
});

test.each<[string, boolean, (call: { cancel(): void }) => unknown]>([
  ['the client cancels', false, (call) => call.cancel()],
  ['the client goes silent', true, (call) => Object.assign(call, { isLost: true }).cancel()],
  ['the entry stops', true, async () => await world.node('1a').relay.drain(2000)],
  ['the connection breaks', true, () => first.kill()],
  ['the entry leaves the node', true, () => first.setReady(false)],
])('when %s, the owner takes a consumer for lost: %s', async (_, isLost, end) => {
  first.handle = emit('subscribed');
  const { call, requests } = world.call('listen');
  void requests.onMessage(Buffer.from('subscribe'));
  await world.clock.run();
  await end(call);
  await world.clock.advance(500);
  expect(first.calls).toMatchObject([{ isCancelled: true, isLost }]);
});

test.each([
  [6, 'UPGRADE_REQUIRED not-applied'],
  [7, '2a'],
])('a method of version 7, on a node of version %i, gives: %s', async (latestVersion, result) => {
  first.latestVersion = latestVersion;
  expect(await world.ask('newer')).toEqual([result]);
});

test('the owner learns that a slow client reads', async () => {
  first.handle = emit('large');
  const { call } = world.call('feed', { reads: false });
  call.client = { isReading: true };
  await world.clock.advance(listStallMs);
  expect(first.calls[0]?.isReading).toBe(true);
  call.client = { isReading: false };
  await world.clock.advance(listStallMs);
  expect(first.calls[0]?.isReading).toBe(false);
});

/** A token that is a function (U-5). */
import { describe, expect, test, vi } from 'vitest';
import { pause } from '../../../base/clock.ts';
import { OutcomeUnknownError, type Kv, type KvTokenFunction } from '../../../client/exports.ts';
import { seededRandom } from '../../../verify/sim/seeded-random.ts';
import { TokenNode } from './token-node.ts';

const hourMs = 3_600_000;
const served = { key: ['a'] };
const outage = new Error('the backend is down');
const fail = () => Promise.reject(outage);
const hang = () => new Promise<never>(() => undefined);

function setUp(options?: Parameters<TokenNode['open']>[1]) {
  const node = new TokenNode();
  const issue = () => node.issue(4000, 'ada');
  const ask = vi.fn<KvTokenFunction>(issue);
  const { kv, client } = node.open(ask, options);
  const get = (ms?: number) => node.settle(kv.get(['a']), ms);
  return { node, clock: node.clock, issue, ask, kv, client, get };
}

function follow(kv: Kv, options = {}) {
  const seen = { states: 0 };
  const ended = (async () => {
    for await (const _ of kv.watch([['a']], options)) seen.states += 1;
  })().catch((error: unknown) => error);
  return { seen, ended };
}

test.each([0, 5, -5])(
  'renews before the expiry with a clock that is %d hours off',
  async (hours) => {
    const { node, clock, ask, get } = setUp();
    clock.wallOffsetMs += hours * hourMs;
    for (let count = 0; count < 20; count += 1) expect(await get(1000)).toMatchObject(served);
    expect([node.refusals, ask.mock.calls.length]).toEqual([0, 10]);
  },
);

test.each([0, 5, -5])(
  'a token without iat works with a clock that is %d hours off',
  async (hours) => {
    const { node, clock, ask, get } = setUp();
    ask.mockImplementation(() => ` ${node.issue(4000, 'ada', false)}\n`);
    clock.wallOffsetMs += hours * hourMs;
    for (let count = 0; count < 20; count += 1) expect(await get(1000)).toMatchObject(served);
    expect(node.refusals > 0).toBe(hours !== 0);
    expect(ask.mock.calls.length).toBeLessThanOrEqual(10);
  },
);

test('an idle client has no timer, and renews first after the device slept', async () => {
  const { node, clock, get } = setUp();
  await get();
  expect(clock.pending.size).toBe(0);
  clock.wallOffsetMs += hourMs;
  node.offsetMs += hourMs;
  expect(await get()).toMatchObject(served);
  expect(node.refusals).toBe(0);
});

test('calls that are refused together share one slow renewal', async () => {
  const { node, clock, issue, ask, kv, get } = setUp();
  await get();
  node.valid.clear();
  ask.mockImplementation(() => pause(clock, 3000).then(issue));
  const gets = Promise.all(Array.from({ length: 10 }, () => kv.get(['a'])));
  expect(await node.settle(gets, 3100)).toHaveLength(10);
  expect(ask).toHaveBeenCalledTimes(2);
});

const unavailable = { code: 'TOKEN_UNAVAILABLE' };
const malformed = { ...unavailable, cause: { name: 'TypeError' } };
const unsigned = `head.${btoa('{"sub":"ada"}')}.wrong`;
const refused = { code: 'UNAUTHENTICATED', retryable: false };

describe.each<[string, (node: TokenNode) => unknown, object]>([
  ['throws', fail, { ...unavailable, cause: outage }],
  ['hangs', hang, unavailable],
  ['returns an object', () => ({ token: 'a' }), malformed],
  ['returns a page', () => '<h1>Bad Gateway</h1>', malformed],
  ['returns a blank', () => '\n', malformed],
  ['returns null', () => null, refused],
  ['repeats a wrong token', () => unsigned, refused],
  ['returns expired tokens', (node) => node.issue(-1, 'ada'), refused],
])('a function that %s', (name, bad, error) => {
  test.each([false, true])('fails a write in time (sessions: %s)', async (usesSessions) => {
    const { node, issue, ask, kv, get } = setUp({ usesSessions });
    ask.mockImplementation(() => bad(node) as string);
    const failure = await node.settle(kv.set(['a'], 1), 10_000);
    expect(failure).toMatchObject({ ...error, outcome: 'not-applied' });
    expect(ask.mock.calls.length).toBeLessThanOrEqual(10);
    ask.mockImplementation(issue);
    expect(await get(2200)).toMatchObject(served);
  });

  test('ends any watch if it has never worked', async () => {
    const { node, ask, kv } = setUp();
    ask.mockImplementation(() => bad(node) as string);
    expect(await node.settle(follow(kv).ended, 10_100)).toMatchObject(error);
  });

  // A null drops the token; see current-user.test.ts.
  if (name === 'returns null') return;

  test('leaves a valid token in use, and ends a watch by its timeout', async () => {
    const { node, ask, kv, get } = setUp();
    const { ended } = follow(kv, { timeoutMs: 30_000 });
    await get();
    ask.mockImplementation(() => bad(node) as string);
    for (let count = 0; count < 38; count += 1) expect(await get()).toMatchObject(served);
    expect(await node.settle(ended, 31_000)).toMatchObject(error);
    expect(ask.mock.calls.length).toBeLessThanOrEqual(22);
  });
});

test('a watch sees every state once, and has the next token before it needs it', async () => {
  const { clock, issue, ask, kv } = setUp();
  ask.mockImplementationOnce(issue).mockImplementation(() => pause(clock, 1500).then(issue));
  const { seen } = follow(kv);
  await clock.advance(19_500);
  expect(seen.states).toBe(20);
});

test.each([
  ['of the backend', 600_000, false],
  ['of the whole network', 90_000, true],
])('a watch survives an outage %s', async (_, outageMs, isOffline) => {
  const { node, clock, issue, ask, kv } = setUp();
  const { seen, ended } = follow(kv);
  ask.mockImplementation(fail);
  node.isLost = () => isOffline;
  await clock.advance(outageMs);
  expect(ask.mock.calls.length).toBeLessThan(10 + outageMs / 2000);
  seen.states = 0;
  ask.mockImplementation(issue);
  node.isLost = () => false;
  expect(await node.settle(ended, 4000)).toBe('pending');
  expect(seen.states).toBeGreaterThan(0);
});

test('a list and a download outlast stored tokens', async () => {
  const { node, ask, kv, client, get } = setUp();
  ask.mockImplementation(() => node.issue(3500));
  await get(2000);
  const keys = kv.listKeys({ prefix: [] });
  expect(await node.settle(keys.next(), 5000)).toMatchObject({ done: false });
  expect(node.refusals).toBeGreaterThan(0);
  const download = async () => {
    let bytes = '';
    for await (const { data } of client.blobs.read(Uint8Array.of(1))) bytes += data.join('');
    return bytes;
  };
  expect(await node.settle(download(), 10_000)).toBe('012345678');
});

test('close ends the waits and their timers', async () => {
  const { node, clock, ask, kv, get } = setUp();
  ask.mockImplementation(hang);
  const { ended } = follow(kv);
  await get();
  kv.close();
  expect(await node.settle(ended, 0)).toBeUndefined();
  expect(clock.pending.size).toBe(0);
});

test('in a worker, a call does not depend on the renewal of a request that has ended', async () => {
  const { ask, get } = setUp({ isolatesRequests: true });
  await get(2500);
  ask.mockImplementationOnce(hang);
  await get(2000);
  expect(await get()).toMatchObject(served);
});

describe.each([false, true])('with lost messages (sessions: %s)', (usesSessions) => {
  test.each<[string, (count: number) => string | undefined, unknown[]]>([
    ['of one subject', () => 'ada', [1]],
    ['of changing subjects', (count) => `user${count % 3}`, [1, 'unknown']],
    ['that are stored', () => undefined, [1, 'unknown']],
  ])('tokens %s apply no write twice', async (name, subjectOf, outcomes) => {
    const { node, ask, kv } = setUp({ usesSessions });
    const random = seededRandom(7);
    ask.mockImplementation(() => node.issue(700, subjectOf(ask.mock.calls.length)));
    node.latencyMs = 60;
    node.isLost = () => random.next() < 0.25;
    const writes: Promise<unknown>[] = [];
    for (let id = 1n; id <= 200n; id += 1n) {
      writes.push(
        kv.set([id], 1).then(
          () => 1,
          (error: unknown) => (error instanceof OutcomeUnknownError ? 'unknown' : 0),
        ),
      );
      await node.clock.advance(100);
    }
    await node.clock.advance(20_000);
    const reported = await Promise.all(writes);
    const wrong = reported.filter((times, at) => {
      const { length } = node.applied.filter((id) => id === at + 1);
      return times === 'unknown' ? length > 1 : length !== times;
    });
    expect(wrong).toEqual([]);
    // A change of user fails a write that was not sent.
    const isExpected = (times) => times !== 0 || !name.includes('changing');
    expect(new Set(reported.filter(isExpected))).toEqual(new Set(outcomes));
  });
});

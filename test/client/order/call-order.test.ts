/** Which calls wait for which, by the requests that a client has in flight. The route cannot carry chains. */
import { describe, expect, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { deadlineError } from '../../../client/core/call-failures.ts';
import { notApplied } from '../../../client/core/errors.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { caught, openFake as openChained, times } from './fake-store.ts';

const openFake = (options) => openChained({ isUnchained: true, ...options });

const [a, b] = [
  ['k', 'a'],
  ['k', 'b'],
];
const versionstamp = '00000000000000050000';
const put = (kv, key, value = 0) => kv.atomic().set(key, value).commit();
const swap = (kv, value) => kv.atomic().check({ key: a, versionstamp }).set(a, value).commit();
const add = (kv, ...args) =>
  kv
    .atomic()
    .increment(a, ...args)
    .commit();
const send = (kv, orderingKey) => kv.enqueue(0, { orderingKey });

test.each([
  ['writes of one key', (kv) => [put(kv, a, 1), put(kv, a, 2)], [[1], [1]]],
  ['writes of two keys', (kv) => [put(kv, a), put(kv, b)], [[1, 1]]],
  ['a read after a write', (kv) => [put(kv, a), kv.get(a), kv.get(b)], [[1, 'get'], ['get']]],
  ['an eventual read', (kv) => [put(kv, a), kv.get(a, { consistency: 'eventual' })], [[1, 'get']]],
  [
    'a write after reads',
    (kv) => [kv.get(a), kv.getMany([a, b]), put(kv, a)],
    [['get', 'get'], [1]],
  ],
  [
    'sets that wait',
    (kv) => [put(kv, a), times(50, (n) => kv.set(a, n, { expireIn: 9 }))],
    [[1], [50]],
  ],
  ['a set behind a read', (kv) => [kv.set(a, 1), kv.get(a), kv.set(a, 2)], [[1], ['get'], [1]]],
  ['options that are no object', (kv) => [kv.set(a, 1, true), kv.get(a, 7)], [[1], ['get']]],
  ['sums', (kv) => [add(kv, 1), add(kv, 2), kv.get(a), add(kv, 3)], [[1, 1], ['get'], [1]]],
  ['bounded sums', (kv) => [add(kv, 5), times(2, () => add(kv, -1, { min: 0 }))], [[1], [1], [1]]],
  ['equal sets', (kv) => times(2, () => put(kv, a)), [[1, 1]]],
  ['equal checks', (kv) => times(4, (n) => swap(kv, n)), [[1], [1, 1, 1]]],
  [
    'a check of a written key',
    (kv) => [put(kv, a), kv.atomic().check({ key: a, versionstamp }).set(b, 0).commit()],
    [[1], [1]],
  ],
  [
    'a range deletion',
    (kv) => [kv.set(a, 1), kv.deleteRange({ prefix: ['k'] }), kv.set(b, 1), kv.set(['z'], 1)],
    [[1, 1], [1], [1]],
  ],
  ['sets with options', (kv) => [kv.set(a, 1, {}), kv.set(b, 1), kv.set(b, 2, {})], [[1, 1], [1]]],
  ['range deletions', (kv) => [1, 2, 1].map((n) => kv.deleteRange({ prefix: [n] })), [[1, 1, 1]]],
  [
    'appends',
    (kv) => times(3, (n) => kv.set(['log', kv.commitVersionstamp()], n)),
    [[1], [1], [1]],
  ],
  [
    'ordered messages',
    (kv) => ['x', 'y', 'x', undefined].map((key) => send(kv, key)),
    [[0, 0, 0], [0]],
  ],
  [
    'keys with one fingerprint',
    (kv) => [
      put(kv, ['k57593']),
      put(kv, ['k80858'], 1),
      kv.deleteRange({ start: ['k8'], end: ['k9'] }),
    ],
    [[1], [1], [1]],
  ],
])('the round trips of %s', async (_, call, rounds) => {
  const { kv, calls, drain } = openFake();
  call(kv);
  expect(await drain()).toEqual(rounds);
  expect(calls.order.lines.size).toBe(0);
});

test('a write and then a read of a busy key do not fall behind', async () => {
  const { kv, flush, drain } = openFake();
  for (let request = 0; request < 200; request += 1) {
    void Promise.all([add(kv, 1), kv.get(a)]);
    await flush();
  }
  expect((await drain()).length).toBeLessThan(15);
});

test('reads and writes that alternate on a busy key do not fall behind', async () => {
  const { kv, clock, gets, commits, flush, drain } = openFake();
  for (let request = 0; request < 200; request += 1) {
    void Promise.all([kv.get(a), add(kv, 1)]);
    await flush();
  }
  expect((await drain()).length).toBeLessThan(15);
  // The key is still busy in the next burst, and no longer after a pause.
  for (const [pauseMs, rounds] of [
    [0, [[1, 1], ['get']]],
    [2000, [[1], ['get'], [1]]],
  ]) {
    await clock.advance(pauseMs);
    [gets.length, commits.length] = [0, 0];
    void Promise.all([add(kv, 1), kv.get(a), add(kv, 1)]);
    expect(await drain()).toEqual(rounds);
  }
});

test("a transaction's own check waits for earlier writes of its key", async () => {
  const { kv, drain } = openFake();
  void put(kv, a);
  void kv.transaction((tx) => tx.check({ key: a, versionstamp: null }).set(a, 1));
  expect(await drain()).toEqual([[1], [1]]);
});

test('a set that waits times out, although further sets join it', async () => {
  const { kv, clock } = openFake();
  void put(kv, a);
  let failure;
  kv.set(a, 0).catch((error) => (failure = error));
  for (let value = 1; value <= 10; value += 1) {
    void caught(kv.set(a, value));
    await clock.advance(100);
  }
  expect(failure).toMatchObject({ code: 'DEADLINE_EXCEEDED' });
});

test('calls that gave up behind an upload hold up neither other keys nor a view', async () => {
  const { kv, calls, clock, gets, flush } = openFake();
  calls.placeWrites([encodeKey(a)], 'upload');
  void [kv.delete(a), kv.deleteRange({ prefix: ['k'] }), kv.set(b, 1)].map(caught);
  await clock.advance(1000);
  void [kv.get(b), calls.reads.touchView({})].map(caught);
  await flush();
  expect(gets).toHaveLength(2);
});

test('a failed write does not fail the next', async () => {
  const { kv, commits, drain } = openFake();
  const results = [put(kv, a, 1), put(kv, a, 2)].map(caught);
  commits[0].fail(notApplied('TOO_LARGE', 'refused'));
  await drain();
  expect(await Promise.all(results)).toMatchObject([{ code: 'TOO_LARGE' }, { ok: true }]);
});

test('a call that gives up its place lets no later call overtake', async () => {
  const { kv, clock, commits, drain } = openFake();
  const stop = new AbortController();
  const results = [{}, { timeoutMs: 200 }, { signal: stop.signal }, {}].map((options, value) =>
    caught(kv.atomic().set(a, value).commit(options)),
  );
  stop.abort(new RangeError('stop'));
  await clock.advance(300);
  expect(await drain()).toEqual([[1], [1]]);
  expect(commits).toHaveLength(2);
  expect(await Promise.all(results)).toMatchObject([
    { ok: true },
    { code: 'DEADLINE_EXCEEDED', outcome: 'not-applied' },
    { message: 'stop' },
    { ok: true },
  ]);
});

test('a call does not time out while the calls before it succeed', async () => {
  const { kv, clock, commits } = openFake();
  const results = times(5, (value) => put(kv, a, value));
  for (let at = 0; at < 5; at += 1) {
    await clock.advance(700);
    commits[at].respond();
  }
  expect(await Promise.all(results)).toHaveLength(5);
});

test('a set does not join a batch that has used much of its timeout', async () => {
  const { kv, clock, commits, flush } = openFake();
  void [put(kv, a), kv.set(a, 1)].map(caught);
  await clock.advance(900);
  void kv.set(a, 2);
  await clock.advance(200);
  commits[0].fail(notApplied('UNREACHABLE', 'offline'));
  await flush();
  expect(commits[1]).toMatchObject({ mutations: [{}], limits: { timeoutMs: 800 } });
});

test('closing fails the calls that wait, as not sent', async () => {
  const { kv, commits, flush } = openFake();
  const results = [put(kv, a, 1), kv.set(a, 2), kv.get(a)].map(caught);
  kv.close();
  await flush();
  const names = (await Promise.all(results)).map(({ name }) => name);
  expect([names, commits.length]).toEqual([
    ['OutcomeUnknownError', 'BadResource', 'BadResource'],
    1,
  ]);
});

test('a line of any length ends at once', () => {
  const { calls } = openFake();
  const tickets = times(100_000, () => calls.placeWrites([Uint8Array.of(1)], 'write'));
  for (const ticket of tickets.toReversed()) calls.order.end(ticket);
  expect(calls.order.lines.size).toBe(0);
});

test('a commit that gives up holds up none of its other keys', async () => {
  const { kv, calls, clock, gets } = openFake();
  calls.placeWrites([encodeKey(a)], 'upload');
  void caught(kv.atomic().set(a, 1).set(b, 1).commit({ timeoutMs: 200 }));
  void kv.get(b);
  await clock.advance(200);
  expect(gets).toHaveLength(1);
});

test('only the progress of its own predecessors renews a call', async () => {
  const { kv, calls, clock, commits } = openFake();
  calls.placeWrites([encodeKey(['stuck'])], 'upload');
  const stuck = caught(kv.get(['stuck']));
  times(6, (value) => put(kv, a, value));
  // This get follows a commit that itself only waits.
  void kv.atomic().set(a, 9).set(b, 9).commit();
  let failure;
  kv.get(b).catch((error) => (failure = error));
  for (let at = 0; at < 6; at += 1) {
    await clock.advance(700);
    commits[at].respond();
  }
  expect(await Promise.race([stuck, Promise.resolve('waiting')])).toMatchObject({
    code: 'DEADLINE_EXCEEDED',
  });
  expect(failure).toBeUndefined();
});

async function lose() {
  const fake = openFake();
  const lost = caught(put(fake.kv, a));
  fake.commits[0].fail(deadlineError('', true));
  await lost;
  return fake;
}

describe('after an unknown outcome', () => {
  test('the next call on the key waits for a barrier, and others do not', async () => {
    const { kv, clock, commits, barrier } = await lose();
    void put(kv, b);
    expect([commits.length, barrier.mock.calls.length]).toEqual([2, 0]);
    barrier.mockRejectedValueOnce(notApplied('UNREACHABLE', 'offline'));
    void put(kv, a, 1);
    await clock.advance(50);
    expect(commits).toHaveLength(2);
    await clock.advance(200);
    expect([commits.length, barrier.mock.calls.length]).toEqual([3, 2]);
  });

  test('of a transaction, a read of its key waits for the barrier', async () => {
    const { kv, commits, gets, barrier, flush } = openFake();
    const lost = caught(kv.transaction(async (tx) => tx.set(a, (await tx.get(a)).value)));
    await flush();
    gets[0].respond();
    await flush();
    commits[0].fail(deadlineError('', true));
    await lost;
    barrier.mockReturnValue(new Promise(() => undefined));
    void kv.get(a);
    await flush();
    expect([gets.length, barrier.mock.calls.length > 0]).toEqual([1, true]);
  });

  test('the barrier is sent however late the next call comes', async () => {
    const { kv, clock, barrier, flush } = await lose();
    await clock.advance(3_600_000);
    void put(kv, a, 1);
    await flush();
    expect(barrier).toHaveBeenCalledTimes(1);
  });
});

test('where requests are isolated, a call waits for a live request and passes a dead request', async () => {
  const clock = new ManualClock();
  const { kv, commits } = openFake({ isolatesRequests: true, clock });
  void put(kv, a, 1);
  // The timers of a request that has ended never fire.
  clock.after = () => ({ cancel() {} });
  void put(kv, b, 1);
  delete clock.after;
  void Promise.all([put(kv, a, 2), put(kv, b, 2)]);
  await clock.advance(700);
  expect(commits).toHaveLength(3);
  commits[0].respond();
  await clock.advance(100);
  expect(commits).toHaveLength(4);
});

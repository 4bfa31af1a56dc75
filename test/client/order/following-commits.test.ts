/** Which commits a client sends while their predecessors are in flight, and which they name. */
import { expect, test } from 'vitest';
import { pause } from '../../../base/clock.ts';
import { deadlineError } from '../../../client/core/call-failures.ts';
import { CoreClient } from '../../../client/core/client.ts';
import { notApplied } from '../../../client/core/errors.ts';
import { Calls } from '../../../client/internal/calls.ts';
import { Kv } from '../../../client/kv.ts';
import { nativeRuntime } from '../../../client/native/runtime.ts';
import { AtomicRequest, AtomicResponse, OpenSessionResponse } from '../../../protos/gen/kv.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { failure } from '../core/scripted-channel.ts';
import { caught, openFake, refusal, times } from './fake-store.ts';

const put = (kv, keys, value, options) =>
  keys.reduce((commit, key) => commit.set(['k', key], value), kv.atomic()).commit(options);
const add = (kv) => kv.atomic().sum(['k', 'a'], 1n).commit();
const namesOf = (commits) => commits.map(({ after }) => after.toSorted((x, y) => x - y));
const chain = (kv, count) => times(count, (value) => caught(put(kv, ['a'], value)));

test.each([
  ['one key', (kv) => chain(kv, 3), [[], [0], [1]]],
  [
    'two keys that meet',
    (kv) => [['a'], ['b'], ['a', 'b'], ['c']].map((keys, n) => put(kv, keys, n)),
    [[], [], [0, 1], []],
  ],
  ['appends', (kv) => times(3, (n) => kv.set(['log', kv.commitVersionstamp()], n)), [[], [0], [1]]],
  ['equal appends', (kv) => times(2, () => kv.set(['log', kv.commitVersionstamp()], 0)), [[], [0]]],
  [
    'equal increments with bounds',
    (kv) => times(3, () => kv.atomic().increment(['seats'], -1, { min: 0 }).commit()),
    [[], [0], [1]],
  ],
  [
    'equal changes of an expiry',
    (kv) => times(2, () => kv.atomic().setExpiry(['k'], null).commit()),
    [[], [0]],
  ],
  ['ordered messages', (kv) => times(2, (n) => kv.enqueue(n, { orderingKey: 'x' })), [[], [0]]],
  [
    'sums, and a set',
    (kv) => [add(kv), add(kv), put(kv, ['a'], 0), add(kv), add(kv)],
    [[], [], [0, 1], [2], [3]],
  ],
  [
    'a range deletion',
    (kv) => [
      put(kv, ['a'], 0),
      put(kv, ['b'], 0),
      kv.deleteRange({ prefix: ['k'] }),
      put(kv, ['c'], 0),
    ],
    [[], [], [0, 1], [2]],
  ],
])('the commits of %s leave at once', async (_, call, names) => {
  const { kv, calls, commits, drain } = openFake();
  call(kv);
  expect(await drain()).toHaveLength(1);
  expect(namesOf(commits)).toEqual(names);
  expect(calls.order.lines.size).toBe(0);
});

test('commits with equal checks keep their order after the first has failed', async () => {
  const { kv, commits, flush } = openFake();
  const claim = (value) =>
    caught(
      kv
        .atomic()
        .check({ key: ['seat'], versionstamp: null })
        .set(['seat'], value)
        .commit(),
    );
  void [claim(0), claim(1)];
  commits[0].fail(refusal('UNIQUE_VIOLATION'));
  await flush();
  void claim(2);
  expect(commits[2].after).toEqual([1]);
});

test('the commits that wait for a get leave together, however many', async () => {
  const { kv, drain } = openFake();
  void [kv.get(['k', 'a']), chain(kv, 5000)];
  expect((await drain()).map((round) => round.length)).toEqual([1, 5000]);
});

test('a commit with too many predecessors waits until they are over', async () => {
  const { kv, commits, drain } = openFake();
  void [times(101, (key) => put(kv, [key], 0)), kv.deleteRange({ prefix: ['k'] })];
  expect((await drain()).map((round) => round.length)).toEqual([101, 1]);
  expect(commits[101].after).toEqual([]);
});

test('a commit that gave up breaks no chain', async () => {
  const { kv, commits, drain } = openFake();
  const stop = new AbortController();
  void [
    kv.get(['k', 'a']),
    put(kv, ['a'], 0),
    caught(put(kv, ['a'], 1, { signal: stop.signal })),
    put(kv, ['a'], 2),
  ];
  stop.abort();
  expect(await drain()).toEqual([['get'], [1, 1]]);
  expect(namesOf(commits)).toEqual([[], [0]]);
});

test('commits that are refused as out of order are sent again, in order', async () => {
  const { kv, commits, flush, drain } = openFake();
  const results = chain(kv, 4);
  for (const commit of commits.slice(1).toReversed()) commit.fail(refusal('OUT_OF_ORDER'));
  await flush();
  expect(commits).toHaveLength(4);
  await drain();
  expect(await Promise.all(results)).toMatchObject(times(4, () => ({ ok: true })));
  expect(commits.slice(4).map(({ mutations }) => mutations)).toEqual(
    commits.slice(1, 4).map(({ mutations }) => mutations),
  );
  expect(namesOf(commits.slice(4))).toEqual([[], [4], [5]]);
});

test('no commit names a commit that will be refused', async () => {
  const { kv, commits, flush } = openFake();
  void chain(kv, 3);
  commits[1].fail(refusal('OUT_OF_ORDER'));
  await flush();
  void times(5, (key) => put(kv, [key], 0));
  for (const commit of commits.slice(3)) commit.respond();
  await flush();
  void put(kv, ['a'], 9);
  expect(commits).toHaveLength(8);
});

test('denied commits in a long line waste only a few others', async () => {
  const { kv, commits, flush } = openFake();
  const results = times(1000, (n) => caught(put(kv, n % 10 === 5 ? ['a', 'denied'] : ['a'], n)));
  const executed = new Set();
  for (let at = 0; at < commits.length; at += 1) {
    const { mutations, after, respond, fail } = commits[at];
    if (mutations.length > 1) fail(refusal('PERMISSION_DENIED'));
    else if (after.every((name) => executed.has(name))) respond(void executed.add(at));
    else fail(refusal('OUT_OF_ORDER'));
    if (at === commits.length - 1) await flush();
  }
  expect((await Promise.all(results)).filter(({ ok }) => ok)).toHaveLength(900);
  expect(commits.length).toBeLessThan(4000);
});

test('a barrier waits for the predecessors of its write', async () => {
  const { kv, clock, commits, barrier } = openFake();
  void chain(kv, 3);
  commits[1].fail(deadlineError('', true));
  commits[2].fail(refusal('OUT_OF_ORDER'));
  await clock.advance(300);
  expect(barrier).not.toHaveBeenCalled();
  commits[0].respond();
  await clock.advance(300);
  expect([barrier.mock.calls.length, commits[3].after]).toEqual([1, []]);
});

test('a commit that is refused as out of order, and then runs out of time, was not applied', async () => {
  const { kv, clock, commits } = openFake();
  const [, late] = chain(kv, 2);
  commits[1].fail(refusal('OUT_OF_ORDER'));
  await clock.advance(1000);
  expect(await late).toMatchObject({ code: 'DEADLINE_EXCEEDED', outcome: 'not-applied' });
});

test('after a proxy has refused a chain, commits wait for a minute', async () => {
  const { kv, clock, commits, drain } = openFake();
  const results = chain(kv, 3);
  for (const commit of commits.slice(1)) commit.fail(notApplied('UPGRADE_REQUIRED', 'unshared'));
  await drain();
  expect(await Promise.all(results)).toMatchObject(times(3, () => ({ ok: true })));
  expect(namesOf(commits.splice(0).slice(3))).toEqual([[], []]);
  void chain(kv, 2);
  expect(await drain()).toEqual([[1], [1]]);
  await clock.advance(60_000);
  commits.length = 0;
  void chain(kv, 2);
  expect(await drain()).toEqual([[1, 1]]);
});

test('under a limit on rate, a line that takes longer than the timeout does not fail', async () => {
  const clock = new ManualClock();
  const executed = new Set();
  let [sessions, freeAt] = [0, 0];
  // The node admits one commit in 20 ms.
  const unary = async (path, bytes) => {
    await pause(clock, 1);
    if (path.endsWith('OpenSession'))
      return OpenSessionResponse.encode({ session: (sessions += 1) }).finish();
    if (clock.monotonic() < freeAt) throw failure('RATE_LIMITED');
    freeAt = clock.monotonic() + 20;
    const { session, checks } = AtomicRequest.decode(bytes);
    if (!checks.every(({ after }) => executed.has(`${after.session} ${after.seq}`)))
      throw refusal('OUT_OF_ORDER');
    executed.add(`${session.id} ${session.seq}`);
    return AtomicResponse.encode({ committed: { versionstamp: new Uint8Array(10) } }).finish();
  };
  const openChannel = (endpoint) => ({ endpoint, isConnected: true, unary });
  const client = new CoreClient({ endpoints: ['a'], timeoutMs: 1000 }, { clock, openChannel });
  const results = chain(
    new Kv(new Calls({ timeoutMs: 1000 }, { ...nativeRuntime, client, clock })),
    100,
  );
  await clock.advance(10_000);
  expect(await Promise.all(results)).toMatchObject(times(100, () => ({ ok: true })));
});

test('where requests are isolated, a line that has waited for long moves at full speed', async () => {
  const { kv, clock, commits, gets } = openFake({ isolatesRequests: true });
  void kv.get(['k', 'a'], { timeoutMs: 60_000 });
  for (let value = 0; value < 300; value += 1) {
    void put(kv, ['a'], value, { timeoutMs: 60_000 });
    await clock.advance(10);
  }
  gets[0].respond();
  await clock.advance(1000);
  expect(commits).toHaveLength(300);
});

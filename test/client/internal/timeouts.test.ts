/** When a call fails that waits in the client: for earlier calls on its key, for room in the window, or for a session. */
import { describe, expect, test } from 'vitest';
import { versionstampAt } from '../../../api/model/index.ts';
import { pause } from '../../../base/clock.ts';
import { deadlineError } from '../../../client/core/call-failures.ts';
import { notApplied } from '../../../client/core/errors.ts';
import { ClientSession } from '../../../client/core/session.ts';
import { Calls } from '../../../client/internal/calls.ts';
import { Kv } from '../../../client/kv.ts';
import { nativeRuntime } from '../../../client/native/runtime.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { times } from '../order/fake-store.ts';

const timeoutMs = 1000;
const forLong = { timeoutMs: 60_000 };

/** No request gets a response until the test gives one. Only one session can be opened. */
function open({ sessions = 1 } = {}) {
  const clock = new ManualClock();
  const requests = [];
  let openCount = 0;
  const request = (result, limits) =>
    new Promise((resolve, reject) => {
      requests.push(() => resolve(result));
      clock.after(limits.timeoutMs, () => reject(deadlineError('', true)));
    });
  const committed = { kind: 'committed', versionstamp: versionstampAt(7) };
  const client = {
    movedAt: -Infinity,
    get: (keys, limits) =>
      request(
        keys.map((key) => ({ key })),
        limits,
      ),
    async openSession(ttlMs, limits) {
      if (openCount++ < sessions) {
        const calls = {
          open: () => Promise.resolve(1),
          atomic: (_, __, own) => request(committed, own),
        };
        return await ClientSession.open(ttlMs, calls, {});
      }
      await pause(clock, Math.min(limits.timeoutMs, 100));
      throw notApplied('UNREACHABLE', 'offline');
    },
  };
  const kv = new Kv(new Calls({ timeoutMs }, { ...nativeRuntime, client, clock }));
  return { kv, clock, client, requests };
}

const put = (kv, key, value, options) => kv.atomic().set([key], value).commit(options);
const putLarge = (kv, key, options) => {
  const commit = kv.atomic();
  for (let part = 0; part < 10; part += 1) commit.set([key, part], new Uint8Array(60_000));
  return commit.commit(options);
};

/** Each starts the calls ahead, and then the call under test. */
const queues = {
  'its key': {
    code: 'DEADLINE_EXCEEDED',
    ahead: (kv) => times(20, (n) => [put(kv, 'k', n, forLong), kv.get(['k'], forLong)]).flat(),
    call: (kv, options) => put(kv, 'k', -1, options),
  },
  'the window': {
    code: 'OVERLOADED',
    ahead: (kv) => times(40, (n) => putLarge(kv, n, forLong)),
    call: (kv, options) => put(kv, 'k', -1, options),
  },
  'a session': {
    code: 'OVERLOADED',
    ahead: (kv) => times(100, (n) => put(kv, n, n, forLong)),
    call: (kv, options) => put(kv, 'k', -1, options),
  },
};

/** Calls `step` every 500 ms of the first 3 s. Returns the error and its time. */
async function runUntilFailure(world, call, step = () => undefined) {
  const { clock } = world;
  const beganAt = clock.monotonic();
  let failure;
  call.catch(
    ({ code, outcome }) => (failure = { code, outcome, atMs: clock.monotonic() - beganAt }),
  );
  for (let ms = 500; ms <= 6000; ms += 500) {
    await clock.advance(500);
    if (ms <= 3000) step(world);
    await clock.advance(0);
  }
  return failure;
}

const respond = ({ requests }) => requests.shift()();
const move = ({ client, clock }) => (client.movedAt = clock.monotonic());

describe.each(Object.entries(queues))('a call that waits for %s', (_, { code, ahead, call }) => {
  test.each([
    ['fails after the default timeout', {}, undefined, 1000],
    ['fails after its own timeout', { timeoutMs: 700 }, undefined, 700],
    ['gets the default timeout anew when a call ahead succeeds', {}, respond, 4000],
    ['gets the default timeout anew while a transfer advances', {}, move, 4000],
    ['keeps its own timeout when a call ahead succeeds', { timeoutMs: 1700 }, respond, 1700],
    ['keeps its own timeout while a transfer advances', { timeoutMs: 1700 }, move, 1700],
  ])('%s', async (__, options, step, dueMs) => {
    const world = open();
    void Promise.allSettled(ahead(world.kv));
    await world.clock.advance(0);
    const failure = await runUntilFailure(world, call(world.kv, options), step);
    expect(failure).toMatchObject({ code, outcome: 'not-applied' });
    // A call is not started with less than 50 ms left.
    expect(failure.atMs).toBeGreaterThanOrEqual(dueMs - 50);
    expect(failure.atMs).toBeLessThanOrEqual(dueMs);
  });
});

test('a commit that gets no session fails with the cause', async () => {
  const world = open({ sessions: 0 });
  const failure = await runUntilFailure(world, put(world.kv, 'k', 0));
  expect(failure).toMatchObject({ code: 'UNREACHABLE', outcome: 'not-applied' });
  expect(failure.atMs).toBeGreaterThanOrEqual(950);
  expect(failure.atMs).toBeLessThanOrEqual(1000);
});

test.each([
  ['the whole default timeout', {}, 1500],
  ['the rest of its own timeout', { timeoutMs: 800 }, 800],
])('a call that has waited is sent with %s', async (_, options, atMs) => {
  const world = open();
  void world.kv.get(['k'], forLong);
  const once = () => world.clock.monotonic() - beganAt === 500 && respond(world);
  const beganAt = world.clock.monotonic();
  const failure = await runUntilFailure(world, put(world.kv, 'k', 0, options), once);
  expect(failure).toMatchObject({ outcome: 'unknown', atMs });
});

test('a call that has waited for its key gets no new timeout in the next queue', async () => {
  const world = open({ sessions: 0 });
  void world.kv.get(['k'], { timeoutMs: 600 }).catch(() => undefined);
  const failure = await runUntilFailure(world, put(world.kv, 'k', 0));
  expect(failure.atMs).toBeLessThanOrEqual(1000);
});

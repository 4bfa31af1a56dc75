/** The retry loop of a transaction, on a manual clock and a store with one key. */
import { expect, test, vi } from 'vitest';
import type { Value } from '../../../api/model/index.ts';
import { pause } from '../../../base/clock.ts';
import { deadlineError } from '../../../client/core/call-failures.ts';
import type { CoreClient } from '../../../client/core/client.ts';
import type { AtomicOutcome, AtomicWrite } from '../../../client/core/codec/kv-codec.ts';
import { notApplied } from '../../../client/core/errors.ts';
import {
  BadResource,
  Kv,
  OutcomeUnknownError,
  type KvTransaction,
} from '../../../client/exports.ts';
import { Calls } from '../../../client/internal/calls.ts';
import type { Sender } from '../../../client/internal/sender.ts';
import { nativeRuntime } from '../../../client/native/runtime.ts';
import { seededRandom } from '../../../verify/sim/seeded-random.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const never = () => new Promise<never>(() => undefined);
const conflict = { kind: 'conflict', failedChecks: [0] } as const;

function setUp(latencyMs = 1) {
  const clock = new ManualClock();
  let stored: { value?: Value; versionstamp?: Uint8Array } = {};
  const get = vi.fn<(keys: Uint8Array[], options: object) => Promise<unknown>>(async (keys) => {
    const entries = keys.map((key) => ({ key, ...stored }));
    await pause(clock, latencyMs);
    return entries;
  });
  const commit = vi.fn<(write: AtomicWrite) => Promise<AtomicOutcome>>(async (write) => {
    await pause(clock, latencyMs);
    if (write.checks[0]?.versionstamp !== stored.versionstamp) return conflict;
    const versionstamp = new Uint8Array(10);
    stored = { value: (write.mutations[0] as { value: Value }).value, versionstamp };
    return { kind: 'committed', versionstamp };
  });
  const client = { get, close: () => undefined } as unknown as CoreClient;
  const sender = (): Sender => ({
    commit: (write, _, send) => send({ session: 1, seq: 1 }, never, () => commit(write)),
  });
  const deps = { ...nativeRuntime, client, clock, sender, random: seededRandom(1) };
  const settle = async (work: Promise<unknown>, ms = 10_000) => {
    const settled = work.catch((error: unknown) => error);
    await clock.run();
    await clock.advance(ms);
    return await settled;
  };
  return { kv: new Kv(new Calls({ timeoutMs: 10_000 }, deps)), clock, get, commit, settle };
}

async function addOne(tx: KvTransaction) {
  const count = ((await tx.get<number>(['n'])).value ?? 0) + 1;
  tx.set(['n'], count);
  return count;
}

test.each([0.5, 5, 40])('50 rivals need at most 100 commits, at %d ms a request', async (ms) => {
  const { kv, commit, settle } = setUp(ms);
  const all = Promise.all(Array.from({ length: 50 }, () => kv.transaction(addOne)));
  expect(await settle(all.then((counts) => new Set(counts).size))).toBe(50);
  expect(commit.mock.calls.length).toBeLessThanOrEqual(100);
});

test('callers that come back at once do not overtake those in line', async () => {
  const { kv, settle } = setUp(5);
  const finished = [];
  const loop = async (caller) => {
    while (finished.length < 100) await kv.transaction(addOne).then(() => finished.push(caller));
  };
  await settle(Promise.all([0, 1, 2, 3, 4].map(loop)));
  const counts = [0, 1, 2, 3, 4].map((caller) => finished.filter((each) => each === caller).length);
  expect(Math.min(...counts)).toBeGreaterThanOrEqual(18);
});

const buy = async (tx) => !(await tx.get(['n'])).value && tx.set(['n'], 1);

test('once the seats are sold out, the line empties in a few round trips', async () => {
  const { kv, settle } = setUp(10);
  const all = Promise.all(Array.from({ length: 500 }, () => kv.transaction(buy)));
  let isDone = false;
  await settle(Promise.race([all.then(() => (isDone = true)), Promise.resolve()]), 200);
  expect(isDone).toBe(true);
});

test('a callback that hangs at the head of the line holds the others up for a second', async () => {
  const { kv, settle } = setUp();
  let attempts = 0;
  const hanging = (tx) => (++attempts === 1 ? addOne(tx) : never());
  const all = [addOne, hanging, addOne].map((callback) => kv.transaction(callback).catch(() => 0));
  expect(await settle(all[2], 1100)).toBe(2);
});

test('the timeout ends conflicts, and a callback that hangs', async () => {
  const { kv, commit, settle } = setUp();
  commit.mockResolvedValue(conflict);
  const outcome = 'not-applied';
  expect(await settle(kv.transaction(addOne, { timeoutMs: 200 }), 200)).toMatchObject({
    code: 'TRANSACTION_CONFLICT',
    message: expect.stringContaining('the last on ["n"]'),
    conflicts: [{ key: ['n'] }],
    outcome,
  });
  expect(await settle(kv.transaction(never))).toMatchObject({ code: 'DEADLINE_EXCEEDED', outcome });
});

test('a commit that was sent may finish after the timeout', async () => {
  const { kv, settle } = setUp(60);
  expect(await settle(kv.transaction(addOne, { timeoutMs: 100 }))).toBe(1);
});

test('an unknown outcome is reported, and nothing runs again', async () => {
  const { kv, get, commit, settle } = setUp();
  commit.mockRejectedValue(deadlineError('', true));
  expect(await settle(kv.transaction(addOne))).toBeInstanceOf(OutcomeUnknownError);
  expect([get.mock.calls.length, commit.mock.calls.length]).toEqual([1, 1]);
});

test.each(['signal', 'close'])('a %s ends the callback, the pause and the commit', async (how) => {
  const { kv, clock, commit, settle } = setUp();
  const stop = new AbortController();
  commit.mockImplementationOnce(never).mockResolvedValue(conflict);
  const all = [never, addOne, addOne].map((callback) =>
    kv.transaction(callback, { signal: stop.signal }).catch((error: unknown) => error),
  );
  await clock.run();
  await clock.advance(1);
  if (how === 'close') kv.close();
  else stop.abort(new RangeError('stop'));
  const reason = expect.any(how === 'close' ? BadResource : RangeError);
  expect(await settle(Promise.all(all))).toEqual([reason, expect.any(OutcomeUnknownError), reason]);
  expect(commit).toHaveBeenCalledTimes(2);
});

test.each([deadlineError('', true), notApplied('UNAUTHENTICATED', 'refused')])(
  'a read that fails with $code fails the transaction, although it was caught',
  async (failure) => {
    const { kv, get, commit, settle } = setUp();
    get.mockRejectedValueOnce(failure);
    const run = kv.transaction((tx) => addOne(tx).catch(() => tx.set(['n'], 1)));
    expect(await settle(run)).toMatchObject({ code: failure.code, outcome: 'not-applied' });
    expect(commit).not.toHaveBeenCalled();
  },
);

test('reads are strong, and only those of several snapshots are validated', async () => {
  const { kv, get, commit, settle } = setUp();
  const eventual = Object.create({ consistency: 'eventual' });
  await settle(kv.transaction((tx) => tx.getMany([['a'], ['b']], eventual)));
  expect(get.mock.calls).toMatchObject([[expect.anything(), { consistency: 'strong' }]]);
  await settle(kv.transaction(async (tx) => [await tx.get(['a']), await tx.get(['b'])]));
  expect(get).toHaveBeenCalledTimes(4);
  expect(commit).not.toHaveBeenCalled();
});

test('after two conflicts, commits ask for a turn and use it, without a pause between', async () => {
  const { kv, commit, settle } = setUp(10);
  for (let left = 5; left > 0; left -= 1) commit.mockResolvedValueOnce(conflict);
  expect(await settle(kv.transaction(addOne))).toBe(1);
  const turns = commit.mock.calls.map(([{ turn }]) => turn);
  expect(turns.map((turn) => turn?.keepMs)).toEqual([undefined, undefined, 230, 0, 230, 0]);
  expect(turns[3]).toMatchObject({ id: turns[2]?.id, ageMs: (turns[2]?.ageMs ?? 0) + 10 });
});

test('a view is kept alive during a slow callback, and a lost view means another attempt', async () => {
  const { kv, clock, get, settle } = setUp();
  const lost = Object.assign(notApplied('LIMIT_EXCEEDED', ''), { code: 'VIEW_NOT_FOUND' });
  let views = 0;
  get.mockImplementation(async (keys, { view }) => {
    view.versionstamp ??= Uint8Array.of((views += 1));
    if (keys.length > 0 && views === 1) throw lost;
    return await Promise.resolve(keys.map((key) => ({ key })));
  });
  const report = async (tx) => {
    await tx.get(['a']).catch(() => undefined);
    if (views > 1) await pause(clock, 5000);
    return views;
  };
  expect(await settle(kv.transaction(report, { readOnly: true }), 60_000)).toBe(2);
  expect(get.mock.calls.filter(([keys]) => keys.length === 0)).toHaveLength(4);
});

test('work that outlives the callback prevents the commit', async () => {
  const { kv, commit, settle } = setUp();
  const run = kv.transaction((tx) => {
    addOne(tx).catch(() => undefined);
    tx.set(['done'], true);
  });
  expect(String(await settle(run))).toContain('has ended');
  expect(commit).not.toHaveBeenCalled();
});

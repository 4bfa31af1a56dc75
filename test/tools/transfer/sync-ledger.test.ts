/** Who may run a pass, what a pass may delete, and when a lifetime begins again. */
import { assert, describe, expect, test, vi } from 'vitest';
import { kvMethods } from '../../../api/methods.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { serialize } from '../../../api/values/index.ts';
import { listEntries } from '../../../tools/transfer/database.ts';
import { Marker } from '../../../tools/transfer/import/marker.ts';
import { syncItems } from '../../../tools/transfer/index.ts';
import type { Entry, Item, Message } from '../../../tools/transfer/item.ts';
import { indexOf } from '../../../tools/transfer/sync/ledger.ts';
import type { SyncOptions } from '../../../tools/transfer/sync/options.ts';
import { flagsOf } from '../../../tools/transfer/sync/survey.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { collect } from './fixtures.ts';
import { openMemoryDatabase } from './memory-database.ts';

const hourMs = 3_600_000;
const all = new Uint8Array();
const noRewrites = { expiries: [], mappedPrefixes: [], keepsVersionstamps: true };
const sessions = { expiries: [{ prefix: encodeKey(['s']), ms: hourMs }] };
const value = { encoding: 'v8', bytes: serialize(1) } as const;

function entry(
  name: string,
  id: number,
  { version = 1, ...more }: Partial<Entry> & { version?: number } = {},
): Entry {
  const versionstamp = Buffer.from(`01${version.toString(16).padStart(14, '0')}0000`, 'hex');
  return {
    kind: 'entry',
    key: encodeKey([name, id]),
    value,
    expireAtMs: undefined,
    versionstamp,
    ...more,
  };
}

function message(id: number, dueMs = 1): Message {
  return {
    kind: 'message',
    topic: '',
    payload: serialize(id),
    dueMs,
    backoffMs: [],
    keysIfUndelivered: [],
  };
}

const many = <T>(length: number, make: (id: number) => T) =>
  Array.from({ length }, (_, id) => make(id));
const users = (count: number) => many(count, (id) => entry('u', id));

/** A step of a source is a page, or something that happens between two pages. */
type Step = readonly Item[] | (() => Promise<unknown>);

const fail = async () => await Promise.reject(new Error('gone'));

/** Advances the clocks together until `running` has settled. */
async function turn<T>(running: Promise<T>, ...clocks: ManualClock[]) {
  const state = { isSettled: false };
  void Promise.allSettled([running]).then(() => (state.isSettled = true));
  while (!state.isSettled) for (const clock of clocks) await clock.advance(250);
  return await running;
}

async function start() {
  const database = await openMemoryDatabase();
  const { kv, time } = database;
  assert(time);
  /** Its timers fire only if the test advances it. */
  const newClock = () => Object.assign(new ManualClock(), { wall: () => time.now() });
  const pass = async (steps: readonly Step[], options: Partial<SyncOptions> = {}, traits = {}) => {
    const read = async function* () {
      for (const step of steps)
        if (typeof step === 'function') await step();
        else yield step.map((item) => ({ ...item }));
    };
    const [close, onWrite] = [vi.fn<() => void>(), vi.fn<() => void>()];
    const source = { name: 'old', isRepeatable: false, read, readSorted: read, close, ...traits };
    return await syncItems(source, database, {
      ...noRewrites,
      prefix: all,
      mode: 'write',
      deletes: true,
      discardsChanges: false,
      notes: new Set(),
      clock: newClock(),
      onProgress: () => undefined,
      onWrite,
      ...options,
    });
  };
  /** Starts a pass that waits after the page `first`, until `resume` is called. */
  const pause = async (first: readonly Item[], rest: readonly Item[], options = {}) => {
    const [paused, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const clock = newClock();
    const wait = async () => (paused.resolve(), await resumed.promise);
    const ended = pass([first, wait, rest], { clock, ...options });
    await paused.promise;
    return { clock, resume: async () => (resumed.resolve(), await ended) };
  };
  return {
    ...database,
    newClock,
    pass,
    pause,
    now: () => time.now(),
    advance: async (ms: number) => await time.advance(ms, 30_000),
    stored: async () => await collect(listEntries(database, all)),
    queued: async () => (await database.queues.stats())[0]?.messages ?? 0,
    remove: async ({ key }: Entry) =>
      await kv.atomic({ checks: [], mutations: [{ kind: 'delete', key }] }),
  };
}

describe('one pass at a time', () => {
  test.each([{}, { discardsChanges: true }, { mode: 'dryRun' }] as const)(
    'a pass with %o is refused while another runs',
    async (options) => {
      const { pass, pause, newClock, queued } = await start();
      await pass([users(3)]);
      const first = await pause(users(3), [message(1)]);
      const clock = newClock();
      const second = pass([users(3), [message(1)]], { ...options, clock });
      await expect(turn(second, first.clock, clock)).rejects.toThrow('another pass is running');
      expect(await first.resume()).toMatchObject({ missingMessages: 1 });
      expect(await queued()).toBe(1);
    },
  );

  test('of two passes that begin together, one runs', async () => {
    const { pass, queued, kv } = await start();
    const results = await Promise.allSettled(many(2, async () => await pass([[message(1)]])));
    expect(results.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected']);
    expect(await queued()).toBe(1);
    const pages = await Array.fromAsync(kv.list({ prefix: all }));
    expect(pages.flatMap(({ entries }) => entries)).toEqual([]);
  });

  test('a silent pass delays the next by ten seconds, and then commits nothing', async () => {
    const { pass, pause, newClock, queued } = await start();
    const first = await pause(users(3), [message(1)]);
    const clock = newClock();
    const [beganAt, times] = [clock.monotonic(), [] as number[]];
    const note = async () => await Promise.resolve(times.push(clock.monotonic() - beganAt));
    await turn(pass([note, users(3), [message(1)]], { clock }), clock);
    expect(times[0]).toBeGreaterThanOrEqual(10_000);
    await expect(first.resume()).rejects.toMatchObject({ code: 'SUPERSEDED' });
    expect(await queued()).toBe(1);
    expect(await pass([users(3), [message(1)]])).toMatchObject({ missingMessages: 0 });
  });

  test('a heartbeat whose response is lost does not end the pass', async () => {
    const { pause, kv, stored } = await start();
    const first = await pause(users(3), []);
    const atomic = kv.atomic.bind(kv);
    const spy = vi.spyOn(kv, 'atomic').mockImplementationOnce(async (write) => {
      await atomic(write);
      throw new Error('lost');
    });
    await first.clock.advance(2000);
    expect(spy).toHaveBeenCalledOnce();
    await first.resume();
    expect(await stored()).toHaveLength(3);
  });
});

describe('no pass after the switch', () => {
  test('natural expiry does not count, but the deletion of an entry with an expiry does', async () => {
    const { pass, now, advance, remove, stored } = await start();
    // Enough groups to fill several import records.
    const items = many(200, (id) =>
      entry('s', id, { expireAtMs: now() + Math.round(60_000 * 1.06 ** id) }),
    );
    await pass([items]);
    for (const ms of [90_000, hourMs, 24 * hourMs]) {
      await advance(ms);
      expect((await pass([items])).missing.count).toBe(0);
    }
    await advance(hourMs);
    const before = await stored();
    await remove(before[3] as Entry);
    await expect(pass([items])).rejects.toThrow('since the last pass, others deleted keys: 1');
    expect(await stored()).toHaveLength(before.length - 1);
  });

  test('a deletion counts until just before the expiry, also of the only entry', async () => {
    const { pass, advance, remove } = await start();
    await pass([[entry('s', 1)]], sessions);
    await advance(hourMs - 60_000);
    await remove(entry('s', 1));
    await expect(pass([[entry('s', 1)]], sessions)).rejects.toThrow('others deleted keys: 1');
  });

  test.each([
    ['changes', [entry('s', 1, { version: 2 }), entry('s', 2)]],
    ['keeps', [entry('s', 1), entry('s', 2, { version: 2 })]],
  ])('a session that the pass %s stays deleted', async (_, items) => {
    const { pass, remove, stored } = await start();
    await pass([[entry('a', 1), entry('s', 1), entry('s', 2)]], sessions);
    const steps = [[entry('a', 1)], async () => await remove(entry('s', 1)), items];
    await expect(pass(steps, sessions)).rejects.toMatchObject({ code: 'TARGET_CHANGED' });
    await expect(pass([items], sessions)).rejects.toMatchObject({ code: 'TARGET_CHANGED' });
    expect(await stored()).toHaveLength(2);
  });

  test('a session that is overwritten during a pass that then fails counts', async () => {
    const { pass, kv } = await start();
    await pass([[entry('s', 1)]], sessions);
    const expiry = { kind: 'in', ms: hourMs } as const;
    const mutations = [{ kind: 'set', key: entry('s', 1).key, value, expiry }] as const;
    const write = async () => await kv.atomic({ checks: [], mutations });
    const steps = [[entry('s', 1)], write, users(1500), fail];
    await expect(pass(steps, { ...sessions, deletes: false })).rejects.toThrow('gone');
    await expect(pass([[entry('s', 1)], users(1500)], sessions)).rejects.toThrow('others wrote');
  });

  test('a new message counts, although the source has no queues', async () => {
    const { pass, queues } = await start();
    const send = async () => await queues.send({ payload: value.bytes, topic: '', delayMs: 0 });
    await send();
    for (const _ of [1, 2]) await pass([users(1)], {}, { hasNoQueues: true });
    await send();
    await expect(pass([users(1)], {}, { hasNoQueues: true })).rejects.toThrow('others enqueued');
  });

  test('the record of release 0.6.0 admits a pass with the same flags, and no other', async () => {
    const { pass, kv, stored } = await start();
    const items = [entry('s', 1), entry('u', 1)];
    await pass([items], sessions);
    const index = indexOf((await stored())[1] as Entry);
    const flags = flagsOf({ ...noRewrites, ...sessions });
    expect(flags).toBe('45faf392b8c917ba21a91a4e5d3b3b849bd49dd1fea4108c38f15a7d59459da8');
    const old = { source: 'old', flags, count: 1, sum: String(index), index, messages: '0' };
    const { id } = new Marker(kv, { name: '\0sync', prefix: all }, { units: 0 });
    await kv.call(kvMethods.SetImportRecord, { id, record: Buffer.from(JSON.stringify(old)) });
    await expect(pass([items])).rejects.toThrow('the last pass had other --expire');
    expect((await pass([items], sessions)).changed.count).toBe(0);
  });
});

describe('a pass that would delete more than half', () => {
  test.each([
    ['goes blank after a page', [users(49)], 'delete 51 of 100 entries'],
    ['has only a message', [[message(1)]], 'delete 100 of 100 entries'],
    ['has other keys', [many(200, (id) => entry('a', id))], 'delete 100 of 100 entries'],
    ['is empty', [], 'the source is empty'],
  ])('writes nothing if the source %s', async (_, steps, problem) => {
    const { pass, items } = await start();
    await pass([users(100)]);
    const before = await items();
    for (const mode of ['dryRun', 'write'] as const)
      await expect(pass(steps, { mode })).rejects.toThrow(
        new RegExp(`${problem}.*--allow-mass-delete`),
      );
    expect(await items()).toEqual(before);
    expect((await pass(steps, { allowsMassDelete: true })).extra.count).toBeGreaterThan(50);
  });

  test('half may go, and so may all messages that were due', async () => {
    const { pass, stored, queued } = await start();
    await pass([users(4), many(10, message)]);
    await pass([users(2)]);
    expect([(await stored()).length, await queued()]).toEqual([2, 0]);
  });

  test('messages that are not yet due count with the entries', async () => {
    const { pass, now, queued } = await start();
    await pass([users(4), many(10, (id) => message(id, now() + hourMs))]);
    await expect(pass([users(4)])).rejects.toThrow('would delete 10 of 10 queued messages');
    expect(await queued()).toBe(10);
  });
});

describe('a lifetime from a rule', () => {
  test.each([2, 1500])(
    'begins again for the one of %i entries that the source has written',
    async (count) => {
      const { pass, advance, now, stored } = await start();
      const items = many(count, (id) => entry('s', id, { version: 10 + 2 * id }));
      await pass([items], sessions);
      await advance(hourMs / 2);
      // As if it was renewed just after the last pass had read it, and before that pass read its last entry.
      items[0] = entry('s', 0, { version: 7 + 2 * count });
      for (const changed of [1, 0])
        expect((await pass([items], sessions)).changed.count).toBe(changed);
      const left = (await stored()).slice(0, 2).map(({ expireAtMs = 0 }) => expireAtMs - now());
      expect(left.map((ms) => Math.round(ms / (hourMs / 2)))).toEqual([2, 1]);
    },
  );

  test('follows another rule, also after a pass that has failed halfway', async () => {
    const { pass, now, stored } = await start();
    const items = many(2500, (id) => entry('s', id));
    await pass([items], sessions);
    const longer = { expiries: [{ prefix: all, ms: 9 * hourMs }], deletes: false };
    await expect(pass([items.slice(0, 1500), fail], longer)).rejects.toThrow('gone');
    await pass([items], longer);
    expect(
      (await stored()).filter(({ expireAtMs = 0 }) => expireAtMs < now() + 8 * hourMs),
    ).toEqual([]);
  });
});

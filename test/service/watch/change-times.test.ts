/** Feeds that start at a time or end at the present, over a real state machine. Entry N has the time 1000 + N. */
import { describe, expect, test, vi } from 'vitest';
import { NoLeaderError } from '../../../api/errors.ts';
import { encodeKey, featureVersions } from '../../../api/model/index.ts';
import { asLogIndex, asTerm } from '../../../base/brand.ts';
import type { ChangesParams, ChangeStreamEvent } from '../../../service/index.ts';
import { readsOf } from '../../../service/kv/state-reads.ts';
import { ChangesHub } from '../../../service/watch/changes-hub.ts';
import { TextFiles } from '../../../storage/engine/text-files.ts';
import type { Command } from '../../../storage/index.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { replacementOf, uuidOf } from '../../support/rpc/catalog-fixture.ts';
import { atomic, entryOf, openMachine, setOf } from '../../support/storage/kv-fixture.ts';
import { metaOf, readAll, receive } from '../../support/storage/machine-snapshots.ts';
import { MemoryDirectory } from '../../support/storage/memory-directory.ts';

const raise = (version: number): Command => ({
  kind: 'raiseClusterVersion',
  term: asTerm(1),
  version,
});
const withTimes = raise(featureVersions.changeTimes);
const nothing = atomic({});
const setTo = (length: number): Command =>
  atomic({ mutations: [setOf(['a'], { bytes: new Uint8Array(length), encoding: 'bytes' })] });
const set = setTo(1);

async function setUp(
  options: Parameters<typeof openMachine>[2] = {},
  directory = new MemoryDirectory(),
) {
  const machine = await openMachine(directory, immediateClock, options);
  const reads = {
    add: () => undefined,
    addAdmitted: () => undefined,
    admit: () => undefined,
    streamDelayMs: () => 0,
  };
  const hub = new ChangesHub({
    clock: immediateClock,
    gateway: { state: readsOf(machine), isDiverged: false, lacksState: false, reads },
    watchedRanges: machine.watchedRanges,
    changes: () => machine.changes,
    catalog: () => machine.catalog,
  });
  const apply = (...commands: readonly Command[]): void => {
    for (const command of commands) machine.apply([entryOf(machine.lastApplied + 1, command)]);
  };
  const open = (params: Partial<ChangesParams>, database = 0) =>
    hub.read({
      range: { database, start: encodeKey(['a']), end: encodeKey(['m']) },
      user: undefined,
      since: undefined,
      untilNow: true,
      isCaughtUp: true,
      signal: new AbortController().signal,
      ...params,
    }).events;
  const read = async (sinceMs: number, database = 0) =>
    await Array.fromAsync(open({ sinceMs }, database));
  const restart = async () => {
    await machine.close();
    return await setUp(options, directory.reopen());
  };
  return { machine, apply, open, read, restart };
}

const timesIn = (events: readonly ChangeStreamEvent[]) =>
  events.flatMap((event) =>
    event.kind === 'commits' ? event.commits.map(({ timeMs }) => timeMs) : [event.reason],
  );

test('a feed starts with the first commit at or after any time, in files and in memory', async () => {
  const { machine, apply, read } = await setUp();
  apply(withTimes);
  const times: number[] = [];
  for (let count = 1; count <= 60; count += 1) {
    apply(nothing, setTo(1900));
    times.push(1000 + machine.lastApplied);
    if (count === 2 || count === 50 || count === 52) await machine.checkpoint();
  }
  for (let sinceMs = 999; sinceMs < 1125; sinceMs += 1)
    expect(timesIn(await read(sinceMs))).toEqual(times.filter((time) => time >= sinceMs));
});

test('finding a time reads one chunk', async () => {
  const { machine, apply } = await setUp();
  apply(withTimes, ...Array.from({ length: 300 }, () => setTo(1900)));
  await machine.checkpoint();
  using read = vi.spyOn(TextFiles.prototype, 'read');
  expect(machine.changes.findTime(1200)).toBe(199);
  expect(read).toHaveBeenCalledOnce();
});

test('separate commits have the time of their entry', async () => {
  const { apply, read } = await setUp();
  const mutations = ['a', 'b'].map((key) => ({ kind: 'delete', key: encodeKey([key]) }) as const);
  apply(withTimes, { ...atomic({ mutations }), areSeparate: true });
  expect(timesIn(await read(0))).toEqual([1002, 1002]);
});

test('commits from before the upgrade have no time, and none that may be late enough is skipped', async () => {
  const before = await setUp();
  before.apply(raise(6), set, set);
  const { apply, read } = await before.restart();
  apply(set, withTimes, set, set);
  expect(timesIn(await read(1003))).toEqual([undefined, undefined, undefined, 1006, 1007]);
  expect(timesIn(await read(1004))).toEqual([undefined, 1006, 1007]);
  expect(timesIn(await read(1007))).toEqual([1007]);
});

describe('a feed until now', () => {
  test('ends at the position of its start, also without commits and while writes go on', async () => {
    const { apply, open } = await setUp();
    apply(withTimes, set, nothing);
    expect(await Array.fromAsync(open({}))).toMatchObject([{ upTo: 3, isLast: true }]);
    expect(await Array.fromAsync(open({ since: asLogIndex(2) }))).toMatchObject([
      { upTo: 2, isLast: false, retained: { oldest: 0, oldestMs: 0, newest: 3 } },
      { upTo: 3, isLast: true, commits: [] },
    ]);
    let count = 0;
    for await (const _ of open({ sinceMs: 0 })) {
      apply(set);
      count += 1;
    }
    expect(count).toBe(2);
  });

  test('fails without a read barrier, like a start at a time that the node has not reached', async () => {
    const { apply, open } = await setUp();
    apply(withTimes, set);
    await expect(open({ isCaughtUp: false }).next()).rejects.toThrow(NoLeaderError);
    const live = { isCaughtUp: false, untilNow: false };
    await expect(open({ ...live, sinceMs: 1003 }).next()).rejects.toThrow(NoLeaderError);
    expect(await open({ ...live, sinceMs: 1002 }).next()).toMatchObject({ value: { upTo: 1 } });
  });
});

describe('the retained history begins', () => {
  test('after the last trimmed commit, however long ago that was, and also after a restart', async () => {
    const before = await setUp({ changeLogAgeMsMax: 5 });
    before.apply(withTimes, set, nothing);
    await before.machine.checkpoint();
    before.apply(...Array.from({ length: 10 }, () => nothing), set);
    await before.machine.checkpoint();
    const expectBegin = async ({ read }: Pick<typeof before, 'read'>): Promise<void> => {
      expect(await read(1002)).toEqual([
        { kind: 'resync', reason: 'windowPassed', oldest: 2, oldestMs: 1003, newest: 14 },
      ]);
      expect(timesIn(await read(1003))).toEqual([1014]);
    };
    await expectBegin(before);
    await expectBegin(await before.restart());
  });

  test('after an installed snapshot, except in a database that was created later', async () => {
    const sender = await setUp();
    sender.apply(withTimes, { kind: 'createDatabase', id: uuidOf(1), name: 'old' }, set);
    const { machine, apply, read } = await setUp();
    const source = sender.machine.openSnapshot(metaOf(sender.machine));
    const sink = await machine.receiveSnapshot(source.meta);
    await receive(sink, await readAll(source));
    await sink.install();
    source.close();
    apply({ kind: 'createDatabase', id: uuidOf(2), name: 'new' }, set);
    for (const database of [0, 1])
      expect(await read(0, database)).toMatchObject([{ kind: 'resync', oldestMs: 1004 }]);
    expect(timesIn(await read(1004))).toEqual([1005]);
    expect((await read(0, 2))[0]).toMatchObject({ retained: { oldestMs: 0 } });
  });

  test('at a replacement, also after a restart', async () => {
    const before = await setUp();
    before.apply(withTimes, { kind: 'createDatabase', id: uuidOf(1), name: 'copy' }, set);
    before.apply(replacementOf(0, 1, 2), nothing, nothing, set);
    const expectBegin = async ({ read }: Pick<typeof before, 'read'>): Promise<void> => {
      expect(await read(1004)).toMatchObject([{ reason: 'replaced', oldest: 4, oldestMs: 1005 }]);
      expect(timesIn(await read(1005))).toEqual([1007]);
    };
    await expectBegin(before);
    await expectBegin(await before.restart());
  });
});

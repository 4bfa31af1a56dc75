import { describe, expect, test } from 'vitest';
import { asLogIndex, asTerm } from '../../../../base/brand.ts';
import { CorruptionError } from '../../../../storage/errors.ts';
import type { Command } from '../../../../storage/kv/model/command.ts';
import type { Mutation } from '../../../../api/model/index.ts';
import { bytesOfText } from '../../../../storage/kv/model/keyspace.ts';
import { decodeRecord } from '../../../../storage/kv/model/record.ts';
import { decodeTombstone, visibleParts } from '../../../../storage/kv/ranges/tombstone.ts';
import type { ListEncoding } from '../../../../storage/kv/read/list-page.ts';
import type { ReadView } from '../../../../storage/kv/read/reader.ts';
import { seededRandom } from '../../../support/seeded-random.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { atomic, bytesValue } from '../../../support/storage/kv-fixture.ts';

const keyOf = (number: number) => Uint8Array.of(number >> 8, number & 0xff);
const numberOf = (key: string) => key.charCodeAt(0) * 256 + key.charCodeAt(1);
const set = (number: number, value = 1): Mutation => ({
  kind: 'set',
  key: keyOf(number),
  value: bytesValue(value),
});
const deleteRange = (start: number, end: number): Mutation => ({
  kind: 'deleteRange',
  key: keyOf(start),
  end: keyOf(end),
});
const everything = { database: 0, start: keyOf(0), end: keyOf(0xff_ff), reverse: false };
const encoding: ListEncoding = { bytesOf: () => 1, write: (_, at) => at + 1 };

async function listIn(view: ReadView, range = {}, countMax = 7) {
  const scan = view.scan({ ...everything, ...range });
  const found: [number, number | undefined][] = [];
  for (;;) {
    const entries = await scan.next({ countMax, bytesMax: Infinity });
    if (entries.length === 0) break;
    for (const { key, record } of entries)
      found.push([numberOf(key), decodeRecord(record).value.bytes[0]]);
  }
  await scan.close();
  return found;
}

async function list({ machine }: DrivenMachine, range = {}) {
  const view = machine.openView();
  return await listIn(view, range).finally(() => view.close());
}

async function filled(count: number) {
  const driven = await DrivenMachine.open();
  driven.commit(...Array.from({ length: count }, (_, number) => set(number)));
  await driven.machine.checkpoint();
  return driven;
}

test('a list crosses long deleted ranges in the memtable, in both directions', async () => {
  const driven = await filled(1000);
  for (const first of [1000, 2000, 3000])
    driven.commit(...Array.from({ length: 1000 }, (_, at) => set(first + at)));
  driven.commit(deleteRange(1, 2500), deleteRange(2501, 3999));
  driven.commit(set(1200));
  const left = [0, 1200, 2500, 3999].map((number) => [number, 1]);
  expect([await list(driven), await list(driven, { reverse: true })]).toEqual([
    left,
    left.toReversed(),
  ]);
});

test('a range is gone for gets, checks and lists at once, and its records after reclamation', async () => {
  const driven = await filled(1000);
  driven.commit(deleteRange(1, 999));
  expect(driven.machine.get(0, keyOf(500))).toBeUndefined();
  expect(
    driven.apply(atomic({ checks: [{ key: keyOf(500), versionstamp: undefined }] }))?.kind,
  ).toBe('committed');
  expect((await list(driven)).map(([key]) => key)).toEqual([0, 999]);
  expect(await driven.storedKeys('dr')).toHaveLength(1001);
  await driven.cleanUp();
  expect(await driven.storedKeys('dr')).toHaveLength(2);
});

test('a deletion takes its place among the mutations of its commit', async () => {
  const driven = await filled(3);
  driven.commit(set(10), deleteRange(0, 20), set(1, 7));
  expect(await list(driven)).toEqual([[1, 7]]);
  const result = driven.commit(deleteRange(0, 20), { kind: 'setExpiry', key: keyOf(1) });
  expect(result).toEqual({ kind: 'conflict', failedChecks: [], missingEntries: [1] });
  expect(await list(driven)).toEqual([[1, 7]]);
});

test('reclamation spares a key that was set after the leader scanned, and does nothing in another term', async () => {
  const driven = await filled(5);
  driven.commit(deleteRange(0, 5));
  const commands = await driven.findCleanup();
  for (const command of commands) driven.apply({ ...command, term: asTerm(2) } as Command);
  expect(driven.machine.tombstoneCount).toBe(1);
  driven.commit(set(3, 9));
  for (const command of commands) driven.apply(command);
  expect([await list(driven), driven.machine.tombstoneCount]).toEqual([[[3, 9]], 0]);
});

test('a list that is cached, or is read from an older view, does not bring deleted entries back', async () => {
  const driven = await filled(5);
  const limit = { countMax: 5, bytesMax: Infinity };
  await list(driven, { encoding });
  expect(driven.machine.findList({ ...everything, encoding }, limit)?.count).toBe(5);
  const older = driven.machine.openView();
  driven.commit(deleteRange(1, 3));
  expect(await listIn(older, { encoding })).toHaveLength(5);
  older.close();
  expect(driven.machine.findList({ ...everything, encoding }, limit)).toBeUndefined();
});

test('watches of the range are woken by its deletion, and not by its reclamation', async () => {
  const driven = await filled(10);
  const { watchedKeys, watchedRanges } = driven.machine;
  const woken: string[] = [];
  for (const number of [3, 8]) {
    watchedKeys.watch(0, [keyOf(number)], () => woken.push(`key ${number}`));
    watchedRanges.watch({ slot: 0, start: keyOf(number), end: keyOf(9) }, () =>
      woken.push(`from ${number}`),
    );
  }
  const take = () => {
    watchedKeys.takeMarks();
    watchedRanges.takeMarks();
    return woken.splice(0);
  };
  driven.commit(deleteRange(0, 5));
  expect(take()).toEqual(['key 3', 'from 3']);
  await driven.cleanUp();
  expect(take()).toEqual([]);
});

test('the number of tombstones is bounded, and clients are told to wait at half of it', async () => {
  const driven = await DrivenMachine.open();
  const deleteFrom = (first: number) =>
    driven.commit(
      ...Array.from({ length: 100 }, (_, at) => deleteRange(first + at, first + at + 1)),
    )?.kind;
  for (let first = 0; first < 3900; first += 100) {
    expect(driven.machine.mustAwaitReclaim(0)).toBe(first >= 2048);
    expect(deleteFrom(first)).toBe('committed');
  }
  expect(deleteFrom(3900)).toBe('rejected');
  await driven.cleanUp();
  expect(deleteFrom(3900)).toBe('committed');
});

test('a scan skips all of a deleted range but the part that was set since', () => {
  const tombstone = {
    start: 'b',
    end: 'y',
    versionstamp: '',
    next: 'b',
    written: { start: 'm', end: 'n' },
  };
  expect(visibleParts([tombstone], { start: 'a', end: 'z' })).toEqual([
    { start: 'a', end: 'b' },
    { start: 'm', end: 'n' },
    { start: 'y', end: 'z' },
  ]);
});

test.each(['', `${'0'.repeat(20)} ZA`, `${'0'.repeat(19)} ZA ZA`, `${'0'.repeat(20)} ZA ZA ZA`])(
  'the malformed tombstone %j is reported as damage',
  (record) => {
    expect(() => decodeTombstone('r', record)).toThrow(CorruptionError);
  },
);

describe('against a map that really deletes', () => {
  const keyCount = 700;

  test.each([1, 2])('seed %i: reads, old views and the change log agree', async (seed) => {
    const random = seededRandom(seed);
    const below = (bound: number) => Math.floor(random.next() * bound);
    const driven = await DrivenMachine.open();
    const model = new Map<number, { value: number; deadline: number }>();
    const expected = () =>
      [...model]
        .filter(([, { deadline }]) => deadline > driven.machine.now)
        .map(([key, { value }]) => [key, value])
        .toSorted(([a = 0], [b = 0]) => a - b);
    const mirror = new Map<number, number | undefined>();
    let mirrored = asLogIndex(1);
    let pending: Command[] = [];
    let held: { view: ReadView; entries: unknown } | undefined;

    const mutate = (): Mutation[] => {
      const first = below(keyCount);
      if (below(4) === 0) {
        const end = first + below(below(2) === 0 ? 20 : keyCount);
        for (const key of model.keys()) if (key >= first && key < end) model.delete(key);
        return [deleteRange(first, end)];
      }
      const [value, ms] = [below(256), below(5) === 0 ? 1 + below(200) : Infinity];
      return Array.from({ length: below(2) === 0 ? 1 : 150 }, (_, at) => {
        model.set(first + at, { value, deadline: driven.now + ms });
        return {
          ...set(first + at, value),
          ...(ms !== Infinity && { expiry: { kind: 'in', ms } }),
        };
      });
    };
    const follow = () => {
      while (mirrored < driven.machine.lastApplied) {
        const read = driven.machine.changes.read({ ...everything, slot: 0 }, mirrored);
        if (read.kind !== 'changes') throw new Error('the change log was trimmed');
        for (const { deletedRanges = [], changes } of read.commits) {
          for (const { start, end } of deletedRanges) {
            for (const key of mirror.keys())
              if (key >= numberOf(start) && key < numberOf(end)) mirror.delete(key);
          }
          for (const { key, record, isExpired } of changes) {
            if (isExpired && !mirror.has(numberOf(key))) throw new Error('a deleted entry expired');
            if (record === undefined) mirror.delete(numberOf(key));
            else mirror.set(numberOf(key), decodeRecord(record).value.bytes[0]);
          }
        }
        mirrored = read.upTo;
      }
    };

    for (let step = 0; step < 60; step += 1) {
      driven.now += below(20);
      const mutations = [...mutate(), ...(below(2) === 0 ? mutate() : [])];
      const canSeparate =
        mutations.length === 150 && mutations.every((each) => each.kind === 'set' && !each.expiry);
      driven.apply({ ...atomic({ mutations }), ...(canSeparate && { areSeparate: true }) });
      // Commands arrive late and twice, as after a slow commit.
      for (const command of pending) driven.apply(command);
      if (below(2) === 0) pending = await driven.findCleanup();
      if (below(4) === 0) await driven.machine.checkpoint();
      expect(held && (await listIn(held.view, {}, 1000))).toEqual(held?.entries);
      held?.view.close();
      if (below(10) === 0) await driven.restart();
      const entries = expected();
      held = { view: driven.machine.openView(), entries };
      expect(await list(driven, { reverse: true })).toEqual(entries.toReversed());
      const probe = below(keyCount);
      expect(driven.machine.get(0, keyOf(probe))?.value.bytes[0]).toBe(
        entries.find(([key]) => key === probe)?.[1],
      );
      follow();
    }
    held?.view.close();
    driven.now += 1000;
    driven.apply({ kind: 'sweepSessions', term });
    await driven.cleanUp();
    follow();
    expect([...mirror].toSorted(([a], [b]) => a - b)).toEqual(expected());
    const stored = await driven.storedKeys('der');
    expect(stored.map((key) => [...bytesOfText(key.slice(5))])).toEqual(
      expected().map(([key = 0]) => [...keyOf(key)]),
    );
  });
});

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { callerOf, findLoadProblem, hasAllResults } from '../../../../storage/index.ts';
import { toLoadedResult } from '../../../../storage/kv/load/load-results.ts';
import {
  decodeResult,
  encodeResult,
  resultsPrefix,
} from '../../../../storage/kv/results/result-record.ts';
import { recordsInSpace } from '../../../../storage/kv/results/space-change.ts';
import { decodeSpace, encodeSpace } from '../../../../storage/kv/catalog/result-spaces.ts';
import { encodeRecords } from '../../../../storage/kv/snapshot/snapshot-format.ts';
import { replacementOf, uuidOf } from '../../../support/rpc/catalog-fixture.ts';
import { DrivenMachine } from '../../../support/storage/driven-machine.ts';
import { atomic } from '../../../support/storage/kv-fixture.ts';
import { backUp, countOf, load, pay, raise, replaced } from './results-fixture.ts';

const open = async (version = 5) => raise(await DrivenMachine.openOld(), version);

function replace(driven: DrivenMachine, copy: number): void {
  expect(driven.apply(replacementOf(0, copy, copy + 1, `old${copy}`))).toMatchObject({
    outcome: 'done',
  });
}

function replaceWithEmpty(driven: DrivenMachine, copy: number): void {
  driven.apply({ kind: 'createDatabase', id: uuidOf(copy), name: `empty${copy}` });
  replace(driven, copy);
}

const cases = [4, 5].flatMap((version) =>
  [undefined, 0].flatMap((only) =>
    [false, true].map((inOtherSlot) => ({ version, only, inOtherSlot })),
  ),
);

test.each(cases)(
  'results follow their data through a restore, a replacement and its undo: %j',
  async ({ version, only, inOtherSlot }) => {
    const driven = await open(version);
    if (inOtherSlot) replaceWithEmpty(driven, 1);
    const early = driven.apply(pay('early', 0, 'ada'));
    const backup = await backUp(driven, only);
    expect(hasAllResults(backup.machine, only !== undefined)).toBe(true);
    const late = driven.apply(pay('late'));
    await load(raise(driven), backup, 3);
    const copy = driven.machine.catalog.findByName('copy3')?.number;
    expect([driven.apply(pay('early', copy)), backup.apply(pay('early'))]).toEqual([early, early]);

    const names = ['early', 'late', 'between'];
    replace(driven, 3);
    await driven.restart();
    expect(names.map((name) => driven.apply(pay(name)))[0]).toEqual(early);
    expect(names.map((name) => countOf(driven, name))).toEqual([1, 1, 1]);
    expect(driven.apply({ ...pay('early'), mutations: [] })).toEqual({ kind: 'keyReused' });

    replace(driven, 4);
    expect(names.map((name) => driven.apply(pay(name))).slice(0, 2)).toEqual([early, late]);
    expect(names.map((name) => countOf(driven, name))).toEqual([1, 1, 1]);

    driven.apply({ kind: 'dropDatabase', id: uuidOf(5) });
    driven.now += 86_400_000;
    await driven.cleanUp();
    expect(await driven.storedKeys('eiu')).toEqual([]);
  },
);

test('a result from before a replacement in cluster version 4 is refused, also in a restored copy', async () => {
  const driven = await open(4);
  driven.apply(pay('gone'));
  replaceWithEmpty(driven, 1);
  const kept = driven.apply(pay('kept'));
  const names = ['gone', 'kept'];
  const backup = await backUp(driven);
  await load(raise(driven), backup, 3);
  await driven.restart();
  for (const database of [0, 3])
    expect(names.map((name) => driven.apply(pay(name, database)))).toEqual([replaced, kept]);
  // The undo brings the first effect back, and takes the second away.
  driven.apply(replacementOf(0, 2, 4, 'undone'));
  expect(names.map((name) => driven.apply(pay(name)))).toEqual([replaced, replaced]);
});

test('after copies without results, earlier commits are refused, since a copy may have their effects', async () => {
  const driven = await open();
  driven.apply(pay('early'));
  const backup = await backUp(driven);
  for (const copy of [1, 3]) {
    await load(driven, backup, copy, false);
    replace(driven, copy);
    expect([driven.apply(pay('early')), countOf(driven, 'early')]).toEqual([replaced, 1]);
  }
  driven.apply(pay('new', 2));
  expect([driven.apply(pay('new'))?.kind, countOf(driven, 'new')]).toEqual(['committed', 1]);
});

test.each([undefined, 0])(
  'such a refusal outlasts a backup of database %s and its restores',
  async (only) => {
    const driven = await open();
    driven.apply(pay('early'));
    await load(driven, await backUp(driven), 1, false);
    replace(driven, 1);
    driven.apply({ kind: 'dropDatabase', id: uuidOf(2) });
    await driven.cleanUp();
    const backup = await backUp(driven, only);
    driven.apply(pay('late'));
    await load(driven, backup, 3);
    replace(driven, 3);
    for (const restored of [driven, backup]) {
      expect([restored.apply(pay('early')), countOf(restored, 'early')]).toEqual([replaced, 1]);
      expect([restored.apply(pay('late'))?.kind, countOf(restored, 'late')]).toEqual([
        'committed',
        1,
      ]);
      restored.now = driven.now + 86_400_000;
      await restored.cleanUp();
      expect(await restored.storedKeys('eiu')).toEqual([]);
    }
  },
);

test("a backup of the default database's old data keeps its results from the new default database", async () => {
  const driven = await open();
  const first = driven.apply(pay('a'));
  replaceWithEmpty(driven, 1);
  const restored = await backUp(driven, 2);
  restored.apply(pay('a'));
  expect([restored.apply(pay('a', 2)), countOf(restored, 'a')]).toEqual([first, 1]);
});

test('a session outlives a replacement, but does not repeat a success from the old data', async () => {
  const driven = await open();
  const { session: id } = driven.apply({ kind: 'openSession', ttlMs: 60_000 });
  const send = (seq: number) =>
    driven.apply({ ...pay('a'), idempotency: undefined, session: { id, seq, ackedUpTo: 0 } });
  send(1);
  replaceWithEmpty(driven, 1);
  const second = send(2);
  expect([send(1), send(2), countOf(driven, 'a')]).toEqual([replaced, second, 1]);
});

test("a queue's deduplication keys follow their messages", async () => {
  const driven = await open();
  const message = {
    payload: Buffer.of(1),
    delayMs: 0,
    deadlineMs: 0,
    keysIfUndelivered: [],
    backoffMs: [],
  };
  const enqueue = (...names: string[]) =>
    driven.apply({
      ...atomic({}),
      enqueues: names.map((name) => ({
        ...message,
        deduplication: { key: Buffer.from(name), windowMs: 5000 },
      })),
    });
  enqueue('early');
  const backup = await backUp(driven, 0);
  enqueue('late');
  await load(driven, backup, 1);
  replace(driven, 1);
  expect(enqueue('early', 'late')).toMatchObject({ duplicates: [0] });
});

const key = `${resultsPrefix(0)}k`;
const versionstamp = '0'.repeat(20);
const plain = {
  database: 0,
  caller: '',
  isDoubtful: false,
  response: `0:1:2:c${versionstamp}`,
  versionstamp,
  expiresAt: 1,
};

test('a result that does not fit in a step of a load is sent as a refusal', () => {
  const record = encodeResult(key, {
    ...plain,
    response: `${plain.response};3${'A'.repeat(2 ** 20)}`,
  });
  const loaded = toLoadedResult({ key, record }, 0);
  expect(findLoadProblem({ kind: 'records', chunk: encodeRecords([loaded]) })).toBeUndefined();
  expect(decodeResult(...loaded).isDoubtful).toBe(true);
});

test.each([
  [key, ''],
  [key, encodeResult(key, { ...plain, caller: 'short' })],
  [key, encodeResult(key, { ...plain, response: '0:1:2:?' })],
  [key + 'k'.repeat(256), encodeResult(key, plain)],
  [`${resultsPrefix(1)}k`, encodeResult(key, plain)],
])('a load refuses the malformed result %#', (...record) => {
  expect(findLoadProblem({ kind: 'records', chunk: encodeRecords([record]) })).toBeDefined();
});

test('a result means the same in every space, and returns to the same bytes', async () => {
  const number = fc.constantFrom(0, 1, 0xc0_00_00_01);
  const caller = fc.oneof(fc.constantFrom('', '*'), fc.string().map(callerOf));
  await fc.assert(
    fc.property(
      fc.record({ database: number, caller, isDoubtful: fc.boolean() }),
      number,
      (head, to) => {
        const records = new Map([[key, encodeResult(key, { ...plain, ...head })]]);
        const moved = recordsInSpace(records, { to });
        expect([...moved].map((each) => decodeResult(...each))).toEqual([{ ...plain, ...head }]);
        expect(recordsInSpace(moved, { to: 0 })).toEqual(records);
      },
    ),
    { seed: 1 },
  );
});

test('the record of a space survives its encoding', async () => {
  const count = fc.maxSafeNat();
  const fields = {
    space: fc.nat(),
    isComplete: fc.boolean(),
    replacedAt: count,
    doubtfulBefore: count,
    earlier: fc.array(fc.nat()),
  };
  await fc.assert(
    fc.property(fc.record(fields), (space) => {
      expect(decodeSpace(encodeSpace(space))).toEqual(space);
    }),
    { seed: 1 },
  );
  expect(() => decodeSpace('1 2 0 0')).toThrow('malformed');
});

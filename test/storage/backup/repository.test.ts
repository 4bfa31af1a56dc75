import { renameSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ArchiveHeader } from '../../../storage/backup/format/header.ts';
import { writeFull, writeLog } from '../../../storage/backup/format/write-archive.ts';
import {
  findIntervals,
  findMissingEntries,
  planRestore,
} from '../../../storage/backup/intervals.ts';
import {
  listRepository,
  nameOfArchive,
  nameOfGap,
  parseName,
} from '../../../storage/backup/repository.ts';
import type { RepositoryObject } from '../../../storage/backup/repository.ts';
import { DirectoryStore } from '../../../storage/backup/stores/directory-store.ts';
import { verifyRepository } from '../../../storage/backup/verify.ts';
import {
  bytesOf,
  clusterId,
  entriesOf,
  flipped,
  fullHeader,
  logHeader,
  pointAt,
  records,
  streamOf,
  temporaryDirectory,
} from './samples.ts';

function named(name: string): RepositoryObject {
  const parsed = parseName(name);
  if (parsed === undefined) throw new Error(`cannot parse ${name}`);
  return { ...parsed, name, bytes: 1 };
}

const shop = { name: 'shop.age', number: 1 };
const full = (index: number) => named(nameOfArchive(fullHeader(index), false));
const shopAt = (index: number) =>
  named(nameOfArchive({ ...fullHeader(index), database: shop }, false));
const log = (first: number, last: number) => named(nameOfArchive(logHeader(first, last), true));
const gap = (first: number, last: number) =>
  named(nameOfGap({ clusterId, first: pointAt(first), last: pointAt(last) }));
const spans = (objects: readonly RepositoryObject[], database?: string) =>
  findIntervals(objects, database).map(({ first, last }) => `${first.index}-${last.index}`);

test('names carry indexes and times, and other names are not ours', () => {
  expect([shopAt(7), log(8, 10), gap(11, 12)].map(({ name }) => name.slice(33))).toEqual([
    'full/0000000000000007-20300131T180007.000Z-20300131T180007.500Z@shop.age.kvbackup',
    'log/0000000000000008-0000000000000010-20300131T180008.000Z-20300131T180010.000Z.kvlog.age',
    'gap/0000000000000011-0000000000000012-20300131T180011.000Z-20300131T180012.000Z',
  ]);
  expect(shopAt(7)).toMatchObject({ last: pointAt(7), database: 'shop.age', isEncrypted: false });
  expect(log(8, 10)).toMatchObject({ first: pointAt(8), last: pointAt(10), isEncrypted: true });
  const { name } = full(7);
  const others = [
    'notes.txt',
    `${name}.bak`,
    `x/${name}`,
    name.replace('0131', '0231'),
    name.replace('full', 'log'),
  ];
  expect(others.filter((other) => parseName(other) !== undefined)).toEqual([]);
});

test('an interval runs from a full backup along the segments, which may overlap', () => {
  const objects = [
    log(1, 4),
    full(5),
    log(5, 8),
    log(7, 12),
    log(9, 10),
    full(11),
    log(15, 16),
    full(20),
    shopAt(14),
  ];
  expect(spans(objects)).toEqual(['5-12', '20-20']);
  expect(spans(objects, shop.name)).toEqual(['5-12', '14-14', '20-20']);
  expect(planRestore(findIntervals(objects), { kind: 'end' })).toEqual({
    full: full(20),
    segments: [],
  });
  expect(planRestore([], { kind: 'end' })).toBeUndefined();
});

test('a full backup alone restores the times up to its saving', () => {
  const intervals = findIntervals([full(5)]);
  const at = (ms: number) => planRestore(intervals, { kind: 'time', time: pointAt(5).time + ms });
  expect([-1, 0, 500, 501].map((ms) => at(ms) !== undefined)).toEqual([false, true, true, false]);
});

test('a plan exists exactly for the entries that a full backup and segments reach', async () => {
  const fulls = fc.array(fc.integer({ min: 1, max: 25 }), { maxLength: 3 });
  const logs = fc.array(fc.tuple(fc.integer({ min: 1, max: 25 }), fc.nat(4)), { maxLength: 12 });
  const property = fc.property(fulls, logs, (indexes, runs) => {
    const intervals = findIntervals([
      ...indexes.map(full),
      ...runs.map(([first, more]) => log(first, first + more)),
    ]);
    let isReachable = false;
    for (let index = 1; index <= 30; index += 1) {
      const isLogged = runs.some(([first, more]) => first <= index && index <= first + more);
      isReachable = indexes.includes(index) || (isReachable && isLogged);
      const plan = planRestore(intervals, { kind: 'index', index });
      expect(plan !== undefined).toBe(isReachable);
      if (plan === undefined) continue;
      expect(plan.full.last.index).toBe(Math.max(...indexes.filter((each) => each <= index)));
      let reached: number = plan.full.last.index;
      for (const { first, last } of plan.segments) {
        expect(reached < index && first.index <= reached + 1).toBe(true);
        reached = last.index;
      }
      expect(reached).toBeGreaterThanOrEqual(index);
      expect(planRestore(intervals, { kind: 'time', time: pointAt(index).time })?.full).toEqual(
        plan.full,
      );
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 150 });
});

test('entries are missing unless a gap, a full backup or retention explains them', () => {
  expect(findMissingEntries([full(5), log(6, 8), shopAt(10), log(11, 12)])).toEqual([
    { first: 9, last: 10 },
  ]);
  expect(findMissingEntries([full(5), log(6, 8), gap(9, 12), log(11, 12)])).toEqual([]);
  expect(findMissingEntries([full(5), log(6, 8), full(10), log(11, 12)])).toEqual([]);
  expect(findMissingEntries([log(1, 1), log(3, 6), full(5), full(20)])).toEqual([]);
});

test('verifying a repository finds damaged, misnamed, contradicting and missing objects', async () => {
  const store = new DirectoryStore(temporaryDirectory());
  const put = async (header: ArchiveHeader, damageAt?: number) => {
    const bytes = await bytesOf(
      header.kind === 'full'
        ? writeFull(header, [records])
        : writeLog(header, [entriesOf(header.first.index, header.last.index)]),
    );
    await store.put(
      nameOfArchive(header, false),
      streamOf(damageAt === undefined ? bytes : flipped(bytes, damageAt)),
    );
  };
  const problems = async () =>
    (await verifyRepository(store, await listRepository(store), { identities: [] })).join('\n');
  for (const header of [logHeader(6, 8), logHeader(9, 10)]) await put(header);
  expect(await problems()).toContain('has no full backup to start from');
  for (const header of [fullHeader(5), fullHeader(8)]) await put(header);
  expect(await problems()).toBe('');

  await put(logHeader(13, 14), 300);
  await put({ ...logHeader(7, 8), hash: '0000000000000000' });
  renameSync(store.locate(full(5).name), store.locate(full(6).name));
  const found = await problems();
  for (const text of [
    'match its checksum',
    'lacks the entries 11 to 12',
    'disagree on the state at entry 8',
    `has the content of ${full(5).name}`,
  ])
    expect(found).toContain(text);
});

const continuousAt = (index: number) => named(nameOfArchive(fullHeader(index), false, true));

test('a restore prefers a full backup of continuous backup, whose key also opens the log', () => {
  const objects = [full(3), log(4, 5), continuousAt(5), log(6, 9), full(8), full(12)];
  const from = (index: number) => planRestore(findIntervals(objects), { kind: 'index', index });
  expect(from(9)).toEqual({ full: continuousAt(5), segments: [log(6, 9)] });
  expect([from(4)?.full, from(12)?.full]).toEqual([full(3), full(12)]);
});

test('the log that retention removed after a saved backup is not missing', () => {
  const objects = [full(3), log(8, 11), continuousAt(10), log(14, 15)];
  expect(findMissingEntries(objects)).toEqual([{ first: 12, last: 13 }]);
});

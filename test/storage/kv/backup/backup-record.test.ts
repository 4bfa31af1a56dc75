import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { asLogIndex, asTerm } from '../../../../base/brand.ts';
import { decodeCommand, encodeCommand } from '../../../../storage/index.ts';
import type { Command } from '../../../../storage/index.ts';
import {
  decodeBackupState,
  encodeBackupState,
} from '../../../../storage/kv/backup/backup-codec.ts';
import { BackupRecord } from '../../../../storage/kv/backup/backup-record.ts';
import { MemoryEngine } from '../../../../storage/engine/memory-engine.ts';
import { CheckedEngine } from '../../../../storage/kv/checked-engine.ts';
import { metaAppliedKey } from '../../../../storage/kv/model/keyspace.ts';
import { detachState, writeState } from '../../../../storage/kv/seeded-state.ts';
import { progressOf } from '../../../../service/backup/progress.ts';

const count = fc.maxSafeNat();
const text = fc.string({ unit: 'grapheme' });
const optional = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined });
const point = fc.record({ index: count.map(asLogIndex), timeMs: count });
const anySetting = fc.record({
  target: text,
  everyMs: count,
  keepMs: count,
  recipients: fc.array(text),
});
const anyProgress = fc.record({
  clusterId: text,
  shipped: optional(point),
  segmentStart: count,
  full: optional(point),
  fullTakenAtMs: count,
  gaps: fc.array(fc.record({ after: point, until: optional(point) })),
  hasUnstoredGap: fc.boolean(),
  problem: optional(fc.record({ message: text, sinceMs: count })),
});

test('the commands and the record decode to what was encoded', async () => {
  await fc.assert(
    fc.property(anySetting, anyProgress, count.map(asLogIndex), (setting, progress, setAt) => {
      const commands: Command[] = [
        { kind: 'setBackup', setting },
        { kind: 'setBackup', setting: undefined },
        { kind: 'recordBackup', term: asTerm(3), setAt, progress },
      ];
      expect(commands.map((command) => decodeCommand(encodeCommand(command)))).toEqual(commands);
      const state = { setting, setAt, progress };
      expect(decodeBackupState(encodeBackupState(state))).toEqual(state);
    }),
    { seed: 1, numRuns: 50 },
  );
});

test('a malformed record is corruption', () => {
  for (const record of ['', '____']) expect(() => decodeBackupState(record)).toThrow('malformed');
});

const setting = { target: '/a', everyMs: 1000, keepMs: 2000, recipients: [] };
const at = (index: number) => ({ index, term: 1, now: 0 }) as Parameters<BackupRecord['set']>[1];
const progress = progressOf({ setting, setAt: asLogIndex(1), progress: undefined }, 'id');

function started(): BackupRecord {
  const record = new BackupRecord(() => undefined);
  record.set({ kind: 'setBackup', setting }, at(1));
  record.record({ kind: 'recordBackup', term: asTerm(1), setAt: asLogIndex(1), progress }, at(2));
  return record;
}

test('a repeated setting changes nothing, and only another target resets the progress', () => {
  const record = started();
  expect(record.set({ kind: 'setBackup', setting }, at(3)).writes.size).toBe(0);
  const { writes } = record.set({ kind: 'setBackup', setting: { ...setting, keepMs: 1 } }, at(4));
  const stored = new BackupRecord((key) => writes.get(key)).state;
  expect([stored?.setAt, stored?.progress]).toEqual([4, progress]);
  record.set({ kind: 'setBackup', setting: { ...setting, target: '/b' } }, at(5));
  expect(record.state?.progress).toBeUndefined();
});

test.each([
  [2, 1],
  [1, 2],
])('progress of term %i for the setting at %i is ignored', (term, setAt) => {
  const record = started();
  const late = {
    term: asTerm(term),
    setAt: asLogIndex(setAt),
    progress: { ...progress, segmentStart: 9 },
  };
  expect(record.record({ kind: 'recordBackup', ...late }, at(3)).writes.size).toBe(0);
  expect(record.state?.progress).toEqual(progress);
});

test.each([
  [6, undefined],
  [7, setting],
])('a stop at cluster version %i keeps the setting %j until the next start', (version, kept) => {
  const stored = new Map();
  const set = (given, index) => {
    const record = new BackupRecord((key) => stored.get(key));
    const { writes } = record.set({ kind: 'setBackup', setting: given }, at(index), version);
    for (const [key, value] of writes) stored.set(key, value);
    return [record.stopped, [...stored.values()].filter(Boolean).length];
  };
  expect(set(setting, 1)).toEqual([undefined, 1]);
  for (const index of [2, 3]) expect(set(undefined, index)).toEqual([kept, Number(version === 7)]);
  expect(set({ ...setting, keepMs: 1 }, 4)).toEqual([undefined, 1]);
});

test('the record of a stopped backup stays readable', () => {
  const golden = new Map([['mbackupstopped', 'ChEKAi9hEOgHGNAPIgVhZ2UxYRAA']]);
  expect(new BackupRecord((key) => golden.get(key)).stopped).toEqual({
    ...setting,
    recipients: ['age1a'],
  });
});

test.each([
  [6, undefined, setting],
  [7, setting, undefined],
])(
  'a restore at cluster version %i trusts its setting only if a later start would replace it',
  async (version, stopped, restored) => {
    const engine = new MemoryEngine();
    const state = encodeBackupState({ setting, setAt: asLogIndex(1), progress: undefined });
    const records = [['mbackup', state] as const, ['mversion', String(version)] as const];
    const mark = { index: 9, term: 1, now: 0, hash: { chain: 0, compared: 0 } } as never;
    await writeState(engine, { mark, clusterVersion: version }, Readable.from([records]));
    await detachState(engine, { indexAfter: (last) => last, stopsBackup: true });
    const checked = new CheckedEngine(engine, metaAppliedKey);
    const written = new Map<string, string | undefined>();
    const record = new BackupRecord((key) => (written.has(key) ? written : checked).get(key));
    const set = (given, clusterVersion) => {
      const { writes } = record.set({ kind: 'setBackup', setting: given }, at(10), clusterVersion);
      for (const [key, value] of writes) written.set(key, value);
    };
    expect([record.stopped, record.restored]).toEqual([stopped, restored]);
    const later = { ...setting, recipients: ['age1new'] };
    for (const given of [later, undefined]) set(given, version);
    expect(record.stopped).toEqual(version === 7 ? later : undefined);
    for (const given of [later, undefined]) set(given, 7);
    expect([record.stopped, record.restored]).toEqual([later, undefined]);
  },
);

test('the record of a restored setting stays readable', () => {
  const golden = new Map([['mbackuprestored', 'ChEKAi9hEOgHGNAPIgVhZ2UxYRAA']]);
  expect(new BackupRecord((key) => golden.get(key)).restored?.recipients).toEqual(['age1a']);
});

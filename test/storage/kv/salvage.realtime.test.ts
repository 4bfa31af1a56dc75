import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { asLogIndex } from '../../../base/brand.ts';
import { CorruptionError, DamagedRecordError } from '../../../storage/errors.ts';
import { CheckedEngine } from '../../../storage/kv/checked-engine.ts';
import { metaAppliedKey } from '../../../storage/kv/model/keyspace.ts';
import type { KvStateMachine } from '../../../storage/kv/state-machine.ts';
import {
  neighbour,
  openEmpty,
  openGroups,
  salvage,
  storeOf,
  sweep,
  tokenOf,
} from '../../support/storage/every-record.ts';
import { applyHistory, entriesOf, LAST } from '../../support/storage/format-5.ts';
import { openLevelEngine } from '../../support/storage/level-directory.ts';
import { metaOf, readAll } from '../../support/storage/machine-snapshots.ts';
import { damageRecord, makeCheckedState } from '../../support/storage/record-damage.ts';

test.each([
  ['a missing file', async (path: string) => await rm(join(path, 'changes'), { recursive: true })],
  ['a damaged chunk record', async (path: string) => await damageRecord(path, 'wp')],
  ['a damaged window record', async (path: string) => await damageRecord(path, 'wb')],
])('a change log with %s is dropped, and the entries stay', async (_, damage) => {
  const { path, use, entries } = await makeCheckedState();
  await damage(path);
  await use(async (machine) => {
    expect(await entriesOf(machine)).toEqual(entries);
    expect(machine.changes.oldest).toBe(LAST);
    applyHistory(machine, LAST + 2);
  });
  await use((machine) => {
    const range = { slot: 0, start: new Uint8Array(), end: Uint8Array.of(255) };
    expect(machine.changes.read(range, asLogIndex(LAST - 1))).toEqual({ kind: 'compacted' });
    expect(machine.changes.read(range, asLogIndex(LAST))).toMatchObject({ commits: { length: 2 } });
  });
});

test.each(['j', 's'])(
  'a damaged record in key space %s does not stop a salvage',
  async (prefix) => {
    const { path, use, entries } = await makeCheckedState();
    await damageRecord(path, prefix);
    await expect(use(() => undefined)).rejects.toThrow(CorruptionError);
    expect(await use(entriesOf, { toleratesDamage: true })).toEqual(entries);
  },
);

const send = async (machine: KvStateMachine) =>
  await readAll(machine.openSnapshot(metaOf(machine)));

test('a list in a salvage skips and logs a damaged entry, and a snapshot still fails', async () => {
  const { path, use, entries, warnings } = await makeCheckedState();
  const key = await damageRecord(path, 'd', 9);
  await expect(use(entriesOf)).rejects.toThrow(CorruptionError);
  expect(await use(entriesOf, { toleratesDamage: true })).toEqual(entries.toSpliced(9, 1));
  expect(warnings).toEqual([{ key }]);
  await expect(use(send, { toleratesDamage: true })).rejects.toThrow(CorruptionError);
});

test('a page of only damaged entries does not end the list', async () => {
  const { path } = await makeCheckedState();
  await damageRecord(path, 'd');
  const engine = new CheckedEngine(await openLevelEngine(path), metaAppliedKey, {
    skip: () => undefined,
  });
  const snapshot = engine.snapshot();
  const iterator = snapshot.iterate({ start: 'd', end: 'd\x01', reverse: false });
  const page = await iterator.next(1);
  await iterator.close();
  snapshot.close();
  await engine.close();
  expect(page).toHaveLength(1);
});

test('a salvage applies further entries over damaged ones', async () => {
  const { path, use, entries } = await makeCheckedState();
  for (let nth = 0; nth < entries.length; nth += 4) await damageRecord(path, 'd', nth);
  await use(
    async (machine) => {
      await entriesOf(machine);
      expect([...machine.lostKeys]).not.toEqual([]);
      applyHistory(machine, LAST + 50);
      expect(machine.lastApplied).toBe(LAST + 50);
    },
    { toleratesDamage: true },
  );
});

test('a salvage replays the expiry of idempotency keys whose count is damaged', async () => {
  const { owner } = await openGroups();
  const salvaged = await salvage(await storeOf(owner), 'midempotency');
  await sweep(salvaged);
  expect(salvaged.machine.hasIdempotencyKey(neighbour.database, Buffer.from('once'))).toBe(false);
});

test('a new upload does not replace a blob when the count of ids is damaged', async () => {
  const { owner } = await openGroups();
  const salvaged = await salvage(await storeOf(owner), 'mnext');
  salvaged.apply({ kind: 'beginBlob', database: neighbour.database });
  expect(salvaged.machine.findBlob(neighbour.database, encodeKey(['blob']))?.bytes).toBe(5);
});

test('a revoked token stays revoked when the record of its id is damaged', async () => {
  const [driven, token] = [await openEmpty(), tokenOf(4, 0)];
  driven.apply(token);
  driven.apply({ kind: 'revokeToken', id: token.id });
  const salvaged = await salvage(await storeOf(driven), `mr${'\x44'.repeat(8)}`);
  salvaged.apply(token);
  expect(salvaged.machine.catalog.findToken(token.hash)).toBeUndefined();
});

test('a group whose record is damaged still counts, so its databases are not taken for local ones', async () => {
  const { first } = await openGroups();
  const { machine } = await salvage(await storeOf(first), 'mg\0\0\0\x01');
  expect([...machine.catalog.directory.groups.keys()]).toEqual([0, 1]);
});

test.each(['mself', 'mh\0\0\0\x02', 'mp\0\0\0\x03'])(
  'a salvage does not guess which databases its group owns when %j is damaged',
  async (key) => {
    const { owner } = await openGroups();
    const opening = salvage(await storeOf(owner), key).then(() => 'opened');
    await expect(opening).rejects.toThrow(DamagedRecordError);
  },
);

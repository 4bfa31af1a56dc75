import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { asSlot } from '../../../../base/brand.ts';
import { CorruptionError } from '../../../../storage/errors.ts';
import { CheckedEngine } from '../../../../storage/kv/checked-engine.ts';
import { metaAppliedKey } from '../../../../storage/kv/model/keyspace.ts';
import { decodeKnownSize, encodeKnownSize } from '../../../../storage/kv/usage/known-size.ts';
import { atomic, bytesValue, setOf } from '../../../support/storage/kv-fixture.ts';
import { databaseIdOf, openMetered } from '../../../support/storage/metered-machine.ts';

const entry = (database: number, key = 0) =>
  atomic({ database, mutations: [setOf([key], bytesValue(1))] });

async function openMeasured() {
  const world = await openMetered(20);
  for (let database = 0; database <= 20; database += 1) world.driven.apply(entry(database));
  await world.driven.machine.checkpoint();
  world.sizeOf();
  await world.clock.advance(100);
  expect(world.steps).toBe(21);
  world.steps = 0;
  return world;
}

test('after a restart, only a database that has changed is scanned', async () => {
  const world = await openMeasured();
  await world.restart();
  world.driven.apply(entry(3, 1));
  await world.restart();
  expect(world.sizeOf(2)).toEqual({ entries: 1, bytes: 10, measuredMs: world.clock.wall() });
  expect(world.sizeOf(3)?.measuredMs).toBeLessThan(world.clock.wall());
  await world.clock.advance(30_000);
  expect([world.steps, world.sizeOf(3)?.entries]).toEqual([1, 2]);
});

test('an idle meter visits no database', async () => {
  const { clock, driven, meter } = await openMeasured();
  meter.largestOfSeveral();
  await clock.advance(10_000);
  const visits = vi.spyOn(driven.machine.sizes, 'of');
  await clock.advance(60_000);
  meter.largestOfSeveral();
  expect(visits).not.toHaveBeenCalled();
});

test.each([
  ['are of another checkpoint', 'lsize', '1'],
  ['are malformed', 'lsize\0\0\0\x02', 'x'],
])('stored sizes that %s are measured again', async (_, key, value) => {
  const world = await openMeasured();
  await world.restart();
  await new CheckedEngine(world.driven.directory.engine, metaAppliedKey).write([
    { kind: 'put', key, value },
  ]);
  await world.restart();
  expect(world.sizeOf(5)).toBeUndefined();
  await world.clock.advance(100);
  expect([world.steps, world.sizeOf(5)?.entries]).toEqual([21, 1]);
});

test('a size follows its data through a replacement, and ends with a drop', async () => {
  const world = await openMeasured();
  const { driven } = world;
  driven.apply(entry(2, 1));
  await world.clock.advance(10_000);
  const [id, copyId, keptId] = [databaseIdOf(1), databaseIdOf(2), databaseIdOf(21)];
  driven.apply({ kind: 'replaceDatabase', id, copyId, keptId, keptName: 'old' });
  expect([world.sizeOf(1)?.entries, world.sizeOf(21)?.entries]).toEqual([2, 1]);
  for (let number = 1; number <= 21; number += 1)
    driven.apply({ kind: 'dropDatabase', id: databaseIdOf(number) });
  await driven.cleanUp();
  expect(await driven.storedKeys('l')).toEqual(['lsize', 'lsize\0\0\0\0']);
});

const stored = '1 1700000000000 2 30;3 2 -30 64;0 1700000000001 4 5 6 7 5 8 9 10 11 640000000702';

test('the stored form of a size is stable', () => {
  expect(decodeKnownSize(asSlot(7), stored, 9)).toMatchObject({
    measured: { index: 9, startedMs: 1_700_000_000_000, size: { entries: 2, bytes: 30 } },
    estimate: { records: 3, entries: 2, bytes: -30, changes: 64 },
    scanning: {
      index: -1,
      behind: { records: 4, entries: 5, bytes: 6, changes: 7 },
      scan: { entries: 8, bytes: 9, storedEntries: 10, records: 11, nextKey: 'd\0\0\0\x07\x02' },
    },
  });
});

test('any parts survive a round trip, and a foreign character is refused', async () => {
  await fc.assert(
    fc.property(fc.nat(7), fc.nat(stored.length), (mask, at) => {
      const record = stored
        .split(';')
        .map((part, bit) => ((mask >> bit) & 1 ? part : ''))
        .join(';');
      expect(encodeKnownSize(decodeKnownSize(asSlot(7), record, 9), 9)).toBe(record);
      const damaged = `${record.slice(0, at)}x${record.slice(at)}`;
      expect(() => decodeKnownSize(asSlot(7), damaged, 9)).toThrow(CorruptionError);
    }),
    { seed: 1 },
  );
});

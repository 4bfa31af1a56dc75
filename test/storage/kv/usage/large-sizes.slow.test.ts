import { expect, test } from 'vitest';
import { encodeKey, type Mutation } from '../../../../api/model/index.ts';
import type { DrivenMachine } from '../../../support/storage/driven-machine.ts';
import { atomic, setOf } from '../../../support/storage/kv-fixture.ts';
import { openMetered } from '../../../support/storage/metered-machine.ts';

/** A key has 9 bytes. */
const sized =
  (bytes: number) =>
  (key: number): Mutation =>
    setOf([key], { encoding: 'bytes', bytes: new Uint8Array(bytes - 9) });
const deleted = (key: number): Mutation => ({ kind: 'delete', key: encodeKey([key]) });

async function write(
  driven: DrivenMachine,
  from: number,
  to: number,
  mutationOf: (key: number) => Mutation,
) {
  for (let first = from; first < to; first += 500)
    driven.commit(...Array.from({ length: 500 }, (_, at) => mutationOf(first + at)));
  await driven.machine.checkpoint();
}

function expectAbout(
  size: { entries: number; bytes: number } | undefined,
  entries: number,
  bytes: number,
) {
  expect(size).toMatchObject({ isEstimate: true });
  expect(Math.abs((size?.entries ?? 0) / entries - 1)).toBeLessThan(0.02);
  expect(Math.abs((size?.bytes ?? 0) / bytes - 1)).toBeLessThan(0.02);
}

test('a large database has a current size without a scan, until half of it has changed', async () => {
  const world = await openMetered();
  const { driven, clock } = world;
  await write(driven, 0, 30_000, sized(20));
  expectAbout(world.sizeOf(), 30_000, 600_000);
  await clock.advance(10_000);
  expect(world.sizeOf()).toEqual({ entries: 30_000, bytes: 600_000, measuredMs: clock.wall() });

  world.steps = 0;
  await write(driven, 0, 30_000, sized(20));
  await write(driven, 0, 5000, sized(100));
  await write(driven, 25_000, 30_000, deleted);
  await world.restart();
  expectAbout(world.sizeOf(), 25_000, 900_000);
  await clock.advance(60_000);
  expect([world.steps, world.sizeOf()?.measuredMs]).toEqual([0, clock.wall()]);

  await write(driven, 20_000, 25_000, deleted);
  await clock.advance(20_000);
  expect(world.sizeOf()).toEqual({ entries: 20_000, bytes: 800_000, measuredMs: clock.wall() });
});

test('a scan continues after a restart, and includes the writes behind it', async () => {
  const world = await openMetered();
  const { driven, clock } = world;
  await write(driven, 0, 20_000, sized(20));
  world.stepMs = 10;
  world.sizeOf();
  while (world.steps < 10) await clock.advance(500);
  await world.restart();
  await write(driven, 0, 3000, sized(100));
  await write(driven, 20_000, 22_000, sized(20));
  world.sizeOf();
  await clock.advance(60_000);
  expect(world.steps).toBe(23);
  expectAbout(world.sizeOf(), 22_000, 680_000);
});

test('one listing measures 10,000 small databases', async () => {
  const world = await openMetered(10_000);
  const { driven, clock, meter } = world;
  const databases = driven.machine.catalog.numbers;
  for (const database of databases) driven.apply(atomic({ database, mutations: [sized(20)(0)] }));
  world.stepMs = 0.5;
  for (let first = 0; first < databases.length; first += 1000) {
    const page = databases.slice(first, first + 1000);
    const listed = meter.refresh(page, 2000).then(() => page.filter((each) => !world.sizeOf(each)));
    await clock.advance(2000);
    expect(await listed).toEqual([]);
  }
  expect(world.steps).toBe(10_001);
});

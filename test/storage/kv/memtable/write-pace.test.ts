import { expect, it } from 'vitest';
import { asMonotonicMs } from '../../../../base/brand.ts';
import { proposalDelayMsMax, WritePace } from '../../../../storage/kv/memtable/write-pace.ts';

function setUp() {
  const world = { now: 0, tables: 0, fullness: 0, writing: undefined as Promise<void> | undefined };
  const pace = new WritePace({
    clock: { monotonic: () => asMonotonicMs(world.now) },
    countLevel0: () => Math.floor(world.tables),
    fullness: () => world.fullness,
    writing: () => world.writing,
  });
  /** Returns how long the write waited. */
  const write = (memtables: number): number => {
    const began = (world.now += 10);
    for (let ms = pace.delayMs(); ms > 0; ms = pace.delayMs()) world.now += ms;
    pace.onApplied(memtables);
    return world.now - began;
  };
  return { world, write };
}

it('delays nothing while LevelDB keeps up', () => {
  const { world, write } = setUp();
  world.tables = 3;
  expect([write(5), write(5), write(5)]).toEqual([0, 0, 0]);
});

it.each([2000, 20_000, 60_000])('makes level 0 last through compactions of %i ms', (waitMs) => {
  const { world, write } = setUp();
  for (let cycle = 0; cycle < 3; cycle += 1) {
    let longestMs = 0;
    world.tables = 0;
    for (const end = world.now + waitMs; world.now < end; world.tables += 1 / 16)
      longestMs = Math.max(longestMs, write(1 / 16));
    // Beyond twelve tables, LevelDB's memtable and our two still take writes.
    expect(world.tables).toBeLessThan(cycle === 0 ? 14.5 : 12);
    expect(world.tables).toBeGreaterThan(7);
    expect(longestMs).toBeLessThan(waitMs / 15);
  }
});

it('makes the memtable last through a slow checkpoint', () => {
  const { world, write } = setUp();
  world.writing = Promise.resolve();
  for (; world.now < 5000; world.fullness += 1 / 256) write(1 / 256);
  expect(world.fullness).toBeLessThan(1);
});

it('bounds a delay, and ends it with the compaction', () => {
  const { world, write } = setUp();
  world.tables = 12;
  write(100);
  expect(write(100)).toBeCloseTo(proposalDelayMsMax, -2);
  world.tables = 0;
  expect(write(100)).toBeLessThanOrEqual(20);
});

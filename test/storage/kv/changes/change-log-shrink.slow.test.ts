import { expect, test } from 'vitest';
import { asWallMs } from '../../../../base/brand.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { atomic, entryOf, openMachine, setOf } from '../../../support/storage/kv-fixture.ts';
import { MemoryDirectory } from '../../../support/storage/memory-directory.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';

const mib = 1024 * 1024;

test('an idle node shrinks its change log with the state, but keeps the last minute', async () => {
  const time = new ManualClock();
  const clock = { ...immediateClock, wall: () => time.wall() };
  const directory = new MemoryDirectory();
  const machine = await openMachine(directory, clock);
  const value = { bytes: new Uint8Array(60_000), encoding: 'bytes' } as const;
  for (let index = 1; index <= 600; index += 1) {
    const entry = entryOf(index, atomic({ mutations: [setOf(['k'], value)] }));
    machine.apply([{ ...entry, stampedAt: asWallMs(time.wall()) }]);
  }
  await machine.checkpoint();
  const fileCount = async () => (await directory.files.disk.list(directory.files.directory)).length;
  const shrink = async (stateBytes: number) => {
    machine.history.shrink(stateBytes, time.wall());
    await machine.trimHistory();
  };
  const before = await fileCount();
  await shrink(mib);
  expect(machine.changes.oldest).toBe(0);
  time.jump(61_000);
  await shrink(1024 * mib);
  expect(machine.changes.oldest).toBe(0);
  await shrink(mib);
  const { oldest } = machine.changes;
  expect(oldest).toBeGreaterThan(300);
  expect(await fileCount()).toBeLessThan(before);
  await machine.close();
  const reopened = await openMachine(directory.reopen(), clock);
  expect([reopened.changes.oldest, reopened.changes.newest]).toEqual([oldest, 600]);
  await reopened.close();
});

test('a long history is trimmed in bounded steps', async () => {
  const machine = await openMachine(new MemoryDirectory(), immediateClock);
  // Each of these commits takes a chunk.
  const value = { bytes: new Uint8Array(33_000), encoding: 'bytes' } as const;
  for (let index = 1; index <= 2100; index += 1)
    machine.apply([entryOf(index, atomic({ mutations: [setOf(['k'], value)] }))]);
  await machine.checkpoint();
  machine.history.shrinkTo(0);
  await machine.trimHistory();
  expect(machine.changes.oldest).toBe(2048);
  expect(machine.history.excessBytes).toBeGreaterThan(0);
  await machine.trimHistory();
  expect([machine.changes.oldest, machine.history.excessBytes]).toEqual([2100, 0]);
  await machine.close();
});

import { expect, test } from 'vitest';
import { asTerm, asSlot } from '../../../../base/brand.ts';
import { Scheduler } from '../../../../base/scheduler.ts';
import { MemoryEngine } from '../../../../storage/engine/memory-engine.ts';
import { ViewEndedError } from '../../../../storage/errors.ts';
import { decodeCommand } from '../../../../storage/kv/command-codec.ts';
import { DatabaseClearing } from '../../../../storage/kv/catalog/database-clearing.ts';
import { userDataPrefix } from '../../../../storage/kv/model/keyspace.ts';
import type { RangeScan, Span } from '../../../../storage/kv/scan/range-scan.ts';
import type { StateView } from '../../../../storage/kv/read/reader.ts';
import { diskBudget } from '../../../../storage/space/disk-budget.ts';
import { startSweepers } from '../../../../storage/kv/sweepers.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import {
  atomic,
  bytesValue,
  entryOf,
  openMachine,
  setOf,
} from '../../../support/storage/kv-fixture.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const id = '01234567-89ab-4cde-8f01-000000000001';

test('a leader clears a database in steps, each after the previous one settles', async () => {
  const machine = await openMachine(new MemoryEngine(), immediateClock);
  const apply = (command: Parameters<typeof entryOf>[1]): void => {
    machine.apply([entryOf(machine.lastApplied + 1, command)]);
  };
  apply({ kind: 'createDatabase', id, name: 'a' });
  apply(atomic({ database: 1, mutations: [setOf(['k'], bytesValue(1))] }));
  apply({ kind: 'dropDatabase', id });
  const clock = new ManualClock();
  const proposed: (() => void)[] = [];
  let term: number | undefined;
  const sweeper = startSweepers(machine, {
    clock,
    budget: () => diskBudget(Infinity),
    leaderTerm: () => (term === undefined ? undefined : asTerm(term)),
    propose: (_, bytes, settle) => {
      proposed.push(() => {
        apply(decodeCommand(bytes));
        settle();
      });
    },
    scheduler: new Scheduler({
      clock,
      onFatal: (error) => {
        throw error;
      },
    }),
  });
  const advance = async (ms: number): Promise<void> => {
    await clock.advance(ms);
    // A poll scans a view, which takes several turns.
    for (let turn = 0; turn < 20; turn += 1) await new Promise((resolve) => setImmediate(resolve));
  };
  await advance(5000);
  expect(proposed).toHaveLength(0);
  term = 1;
  for (const count of [1, 2]) {
    await advance(1000);
    await advance(10_000);
    expect(proposed).toHaveLength(count);
    proposed[count - 1]?.();
  }
  await advance(10_000);
  expect(proposed).toHaveLength(2);
  expect(await machine.sweeps.findClearingStep()).toBeUndefined();
  await sweeper.stop();
  await machine.close();
});

test('a view that ends during the scan yields no step', async () => {
  const view: Pick<StateView, 'scanStored'> = {
    scanStored: () => {
      throw new ViewEndedError('a snapshot was installed');
    },
  };
  const found = { view, find: () => undefined, slot: asSlot(1), tokenKeysOf: () => [] };
  expect(await new DatabaseClearing().findStep(1, found)).toBeUndefined();
});

test('each step resumes after the last one that was applied', async () => {
  const all = Array.from({ length: 20_000 }, (_, at) => `${userDataPrefix(1)}${100_000 + at}`);
  const live = new Set(all);
  let passedMarkers = 0;
  const scanStored = ({ start, end }: Span): RangeScan => ({
    next: async ({ countMax }) => {
      const span = all.filter((key) => key >= start && key < end);
      passedMarkers += span.filter((key) => !live.has(key)).length;
      const keys = span.filter((key) => live.has(key)).slice(0, countMax);
      return await Promise.resolve(keys.map((key) => ({ key, record: '' })));
    },
    close: async () => await Promise.resolve(),
  });
  const find = (key: string) => (live.has(key) ? '' : undefined);
  const source = { view: { scanStored }, find, slot: asSlot(1), tokenKeysOf: () => [] };
  const clearing = new DatabaseClearing();
  for (;;) {
    const step = await clearing.findStep(1, source);
    if (step === undefined || step.isLast) break;
    // As after a lost proposal.
    expect((await clearing.findStep(1, source))?.keys[0]).toBe(step.keys[0]);
    for (const key of step.keys) live.delete(key);
  }
  expect([live.size, passedMarkers]).toEqual([0, all.length]);
});

import { expect, test, vi } from 'vitest';
import { silentLogger } from '../../../base/logger.ts';
import { Scheduler } from '../../../base/scheduler.ts';
import { decodeCommand } from '../../../storage/kv/command-codec.ts';
import { QuotaKeeper } from '../../../storage/kv/usage/quota-keeper.ts';
import { UsageMeter } from '../../../storage/kv/usage-meter.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { DrivenMachine, term } from '../../support/storage/driven-machine.ts';
import { atomic, bytesValue, setOf } from '../../support/storage/kv-fixture.ts';

const onFatal = (error: unknown) => expect.unreachable(String(error));

/** Each step of a scan takes `stepMs`. */
async function open({ isOnDemand = false, stepMs = 0 } = {}) {
  const driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 3 });
  driven.apply({ kind: 'createDatabase', id: '11111111-1111-4111-8111-111111111111', name: 'a' });
  const clock = new ManualClock();
  const deps = { clock, logger: silentLogger, scheduler: new Scheduler({ clock, onFatal }) };
  const openView = driven.machine.openSizeView.bind(driven.machine);
  const steps = vi.spyOn(driven.machine, 'openSizeView').mockImplementation(() => {
    clock.jump(stepMs);
    return openView();
  });
  const meter = new UsageMeter(driven.machine, { ...deps, isOnDemand });
  let written = 0;
  const write = (count: number, database = 0) => {
    const mutations = Array.from({ length: count }, () => setOf([(written += 1)], bytesValue(1)));
    return driven.apply(atomic({ database, mutations }));
  };
  return { driven, clock, deps, steps, meter, write };
}

test('measures in the background, and only what has changed', async () => {
  const { clock, steps, meter, write } = await open();
  write(3);
  expect(meter.usageOf(0)).toEqual({ reads: 0, writes: 3, messages: 0, size: undefined });
  await clock.advance(1);
  const stepCount = steps.mock.calls.length;
  await clock.advance(60_000);
  expect(steps).toHaveBeenCalledTimes(stepCount);
  expect(meter.usageOf(0).size).toEqual({ entries: 3, bytes: 30, measuredMs: clock.wall() });
  write(1);
  expect(meter.usageOf(0).size?.measuredMs).toBeLessThan(clock.wall());
  await clock.advance(10_000);
  expect(meter.usageOf(0).size?.entries).toBe(4);
});

test('a refresh includes the writes before it, and a stop ends it', async () => {
  const { clock, meter, write } = await open({ isOnDemand: true, stepMs: 10 });
  write(1);
  meter.usageOf(0);
  await clock.advance(20_000);
  expect(meter.usageOf(0).size).toBeUndefined();
  void meter.refresh([0], 0);
  await clock.advance(15);
  write(1);
  const refreshed = meter.refresh([0, 1, 99], 5000).then(() => meter.usageOf(0).size?.entries);
  await clock.advance(1000);
  expect(await refreshed).toBe(2);
  write(1);
  await Promise.all([meter.refresh([0], 5000), meter.stop()]);
});

test.each([
  ['in the background', false, 0.011],
  ['for a poll', true, 0.11],
])('slow scans take a bounded share of the time %s', async (_, isPolled, share) => {
  const [stepMs, totalMs] = [500, 500_000];
  const { clock, steps, meter, write } = await open({ stepMs });
  meter.usageOf(0);
  for (const end = clock.monotonic() + totalMs; clock.monotonic() < end;) {
    write(1);
    if (isPolled) void meter.refresh([0], 1000);
    await clock.advance(5000);
  }
  expect((steps.mock.calls.length * stepMs) / totalMs).toBeLessThanOrEqual(share);
  expect((steps.mock.calls.length * stepMs) / totalMs).toBeGreaterThan(share / 2);
});

test('the largest database is singled out only if another has data', async () => {
  const { clock, meter, write } = await open();
  const findLargest = async () => {
    meter.largestOfSeveral();
    await clock.advance(1000);
    const largest = [0, 1].filter((database) => meter.largestOfSeveral() === database);
    await clock.advance(1000);
    return largest;
  };
  write(5, 1);
  expect(await findLargest()).toEqual([]);
  write(1);
  expect(await findLargest()).toEqual([1]);
});

test('the leader measures a new limit exactly, despite writes and checkpoints during its scan', async () => {
  const { driven, clock, deps, write } = await open();
  write(1100);
  driven.apply({ kind: 'setQuota', database: 0, quota: { bytes: 15_000 } });
  const keeper = new QuotaKeeper(driven.machine, {
    ...deps,
    leaderTerm: () => {
      write(1);
      void driven.machine.checkpoint();
      return term;
    },
    propose: (_term, command, settle) => {
      driven.apply(decodeCommand(command));
      settle();
    },
  });
  await clock.advance(150);
  await keeper.stop();
  const { usage } = driven.machine;
  const { base = 0, added = 0 } = usage.trackedSizeOf(0) ?? {};
  expect(usage.findUnmeasured()).toEqual([]);
  expect(base + added).toBe(10 * usage.countsOf(0).writes);
});

test('the leader corrects a size that overwrites have raised to half of the limit', async () => {
  const { driven, clock, deps } = await open();
  driven.apply({ kind: 'setQuota', database: 0, quota: { bytes: 10_000 } });
  const keeper = new QuotaKeeper(driven.machine, {
    ...deps,
    leaderTerm: () => term,
    propose: (_term, command, settle) => {
      driven.apply(decodeCommand(command));
      settle();
    },
  });
  const tracked = () => {
    const { base = 0, added = 0 } = driven.machine.usage.trackedSizeOf(0) ?? {};
    return base + added;
  };
  await clock.advance(150);
  for (let count = 0; count < 1000; count += 1) driven.commit(setOf([1], bytesValue(1)));
  expect(tracked()).toBe(5000);
  await clock.advance(2000);
  await keeper.stop();
  expect(tracked()).toBe(10);
});

/** A state machine of the latest cluster version with a usage meter, which counts the steps of its scans. */
import { expect, vi } from 'vitest';
import { latestClusterVersion } from '../../../api/model/index.ts';
import { silentLogger } from '../../../base/logger.ts';
import { Scheduler } from '../../../base/scheduler.ts';
import { UsageMeter } from '../../../storage/kv/usage-meter.ts';
import { ManualClock } from '../manual-clock.ts';
import { DrivenMachine, term } from './driven-machine.ts';

export function databaseIdOf(number: number): string {
  return `11111111-1111-4111-8111-${String(number).padStart(12, '0')}`;
}

export async function openMetered(databaseCount = 0) {
  const driven = await DrivenMachine.open();
  driven.apply({ kind: 'raiseClusterVersion', term, version: latestClusterVersion });
  for (let number = 1; number <= databaseCount; number += 1)
    driven.apply({ kind: 'createDatabase', id: databaseIdOf(number), name: `d${number}` });
  const clock = new ManualClock();
  const scheduler = new Scheduler({ clock, onFatal: (error) => expect.unreachable(String(error)) });
  const start = () => {
    const openView = driven.machine.openSizeView.bind(driven.machine);
    vi.spyOn(driven.machine, 'openSizeView').mockImplementation(() => {
      world.steps += 1;
      clock.jump(world.stepMs);
      return openView();
    });
    return new UsageMeter(driven.machine, {
      clock,
      scheduler,
      logger: silentLogger,
      isOnDemand: false,
    });
  };
  const world = {
    driven,
    clock,
    steps: 0,
    stepMs: 0,
    meter: start(),
    sizeOf: (database = 0) => world.meter.usageOf(database).size,
    restart: async () => {
      await world.meter.stop();
      await driven.restart();
      world.meter = start();
    },
  };
  return world;
}

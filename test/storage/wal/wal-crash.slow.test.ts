/** Crashes or fails the disk at every operation of a log workload. */
import { describe, expect, test } from 'vitest';
import type { Disk } from '../../../storage/disk/disk.ts';
import { Wal } from '../../../storage/wal/wal.ts';
import { FillingDisk, passThrough } from '../../support/wal/faulty-disks.ts';
import { sweepCrashes, sweepFaults } from '../../support/wal/log-crash-sweep.ts';
import type { Crash, Fault } from '../../../verify/sim/disk/sim-disk.ts';

/** Seeds 10 and 15 are regression cases. */
const CRASH_SEEDS = [1, 2, 10, 15];
const FAULT_SEEDS = [1, 2];
const CRASHES: readonly Crash[] = ['process crash', 'power loss'];
const FAULTS: readonly Fault[] = ['I/O error', 'no space', 'short write', 'failed sync'];
const subject = { Wal, onDisk: passThrough };

describe('after a crash at any operation, every acknowledged batch survives and no torn one is visible', () => {
  for (const crash of CRASHES) {
    test.each(CRASH_SEEDS)(`${crash}, seed %i`, async (seed) => {
      const { violations, interruptions } = await sweepCrashes(subject, { seed, crash });
      expect(violations).toEqual([]);
      expect(interruptions).toBeGreaterThan(30);
    });
  }
});

describe('after a fault at any operation, every acknowledged batch survives a power loss', () => {
  for (const fault of FAULTS) {
    test.each(FAULT_SEEDS)(`${fault}, seed %i`, async (seed) => {
      const { violations, interruptions } = await sweepFaults(subject, { seed, fault });
      expect(violations).toEqual([]);
      expect(interruptions).toBeGreaterThan(30);
    });
  }
});

describe.each(FAULT_SEEDS)(
  'a bulk load on a disk that keeps filling up loses nothing (W-3), seed %i',
  (seed) => {
    const bulk = { Wal, onDisk: (disk: Disk) => new FillingDisk(disk), isBulk: true };

    test.each(CRASHES)('%s', async (crash) => {
      expect((await sweepCrashes(bulk, { seed, crash })).violations).toEqual([]);
    });

    test.each(FAULTS)('%s', async (fault) => {
      expect((await sweepFaults(bulk, { seed, fault })).violations).toEqual([]);
    });
  },
);

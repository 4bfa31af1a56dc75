import { expect, test } from 'vitest';
import type { Logger } from '../../../base/logger.ts';
import { silentLogger } from '../../../base/logger.ts';
import { DiskMonitor } from '../../../storage/space/disk-monitor.ts';
import type { DiskSpace } from '../../../storage/disk/disk.ts';
import { IoError } from '../../../storage/errors.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const mib = 1024 * 1024;
const gib = 1024 * mib;

/** Monitors a fake disk whose free space the test sets. With undefined, `space` fails. */
async function monitorDisk(totalBytes: number, freeBytes: number, isHeld = () => false) {
  const clock = new ManualClock();
  const fake: { freeBytes: number | undefined; polls: number } = { freeBytes, polls: 0 };
  const changes: boolean[] = [];
  const lines: string[] = [];
  const logger: Logger = {
    ...silentLogger,
    error: (_, message) => lines.push(`error: ${message}`),
    warn: (fields) => lines.push(`warn: ${JSON.stringify(fields)}`),
    info: (_, message) => lines.push(`info: ${message}`),
  };
  const disk = {
    space: async (path: string): Promise<DiskSpace> => {
      fake.polls += 1;
      if (fake.freeBytes === undefined) throw new IoError('statfs failed', { path });
      return await Promise.resolve({ freeBytes: fake.freeBytes, totalBytes });
    },
  };
  const onChange = (isLow: boolean): void => {
    changes.push(isLow);
  };
  const monitor = DiskMonitor.start('/data', { disk, clock, logger, onChange, isHeld });
  await clock.run();
  const pollWith = async (free: number | undefined): Promise<boolean> => {
    fake.freeBytes = free;
    await clock.advance(1000);
    return monitor.status.isLow;
  };
  return { clock, monitor, fake, changes, lines, pollWith };
}

test('raises the alarm below the reserve and clears it only well above', async () => {
  const { monitor, changes, lines, pollWith } = await monitorDisk(100 * gib, 512 * mib);
  expect(monitor.status).toEqual({ freeBytes: 512 * mib, isLow: false });
  expect(await pollWith(512 * mib - 1)).toBe(true);
  expect(await pollWith(0)).toBe(true);
  expect(await pollWith(600 * mib)).toBe(true);
  expect(await pollWith(639 * mib)).toBe(true);
  expect(await pollWith(640 * mib)).toBe(false);
  expect(await pollWith(513 * mib)).toBe(false);
  expect(changes).toEqual([true, false]);
  expect(lines).toEqual([
    'error: the disk of this node is nearly full: free some space, and writes resume automatically',
    `warn: {"freeBytes":${600 * mib},"neededBytes":${640 * mib}}`,
    'info: the disk of this node has enough free space again',
  ]);
});

test('raises the alarm immediately if the disk is low at startup', async () => {
  const { monitor, changes } = await monitorDisk(100 * gib, 0);
  expect([monitor.status.isLow, changes]).toEqual([true, [true]]);
});

// Each step is [free MiB, held, seconds, crowded]. The reserve is 100 MiB.
test.each([
  [
    'the largest database is refused until a little more space is free',
    [
      [120, false, 1, false],
      [119, false, 1, true],
      [124, true, 1, true],
      [125, false, 1, false],
      [121, false, 1, false],
    ],
  ],
  [
    'a peak that the tight budget takes back causes no refusal',
    [
      [145, false, 1, false],
      [130, false, 3, false],
      [170, false, 1, false],
    ],
  ],
  [
    'a backup causes no refusal',
    [
      [110, true, 100, false],
      [110, false, 20, false],
      [150, false, 100, false],
    ],
  ],
  [
    'a backup causes refusals only near the reserve',
    [
      [104, true, 1, true],
      [150, false, 1, false],
    ],
  ],
  [
    'space that stays used after a backup causes refusals',
    [
      [110, true, 1, false],
      [110, false, 30, true],
    ],
  ],
] as const)('%s', async (_, steps) => {
  let isHeld = false;
  const { monitor, fake, clock } = await monitorDisk(400 * mib, 200 * mib, () => isHeld);
  for (const [freeMiB, held, seconds, isCrowded] of steps) {
    fake.freeBytes = freeMiB * mib;
    isHeld = held;
    await clock.advance(seconds * 1000);
    expect([freeMiB, monitor.isCrowded]).toEqual([freeMiB, isCrowded]);
  }
});

test('notices a fast writer before the reserve is reached', async () => {
  const { monitor, fake, clock } = await monitorDisk(400 * mib, 170 * mib);
  while (!monitor.isCrowded && !monitor.status.isLow) {
    fake.freeBytes -= 10 * mib;
    await clock.advance(100);
  }
  expect(monitor.status.isLow).toBe(false);
});

test('reserves a quarter of a small disk', async () => {
  const { monitor, pollWith } = await monitorDisk(1 * gib, 256 * mib);
  expect(monitor.status.isLow).toBe(false);
  expect(await pollWith(256 * mib - 1)).toBe(true);
});

test('keeps its last result when a poll fails, and polls again', async () => {
  const { monitor, pollWith } = await monitorDisk(100 * gib, 0);
  expect(await pollWith(undefined)).toBe(true);
  expect(monitor.status.freeBytes).toBe(0);
  expect(await pollWith(50 * gib)).toBe(false);
  expect(await pollWith(undefined)).toBe(false);
  const sizeless = await monitorDisk(0, 0);
  expect(sizeless.monitor.status).toEqual({ freeBytes: undefined, isLow: false });
});

test('stops polling once closed', async () => {
  const { clock, monitor, fake } = await monitorDisk(100 * gib, 50 * gib);
  monitor.close();
  monitor.close();
  await clock.advance(5000);
  expect(fake.polls).toBe(1);
});

test('the budget tightens before the alarm, and relaxes only with room to spare', async () => {
  const clock = new ManualClock();
  const free = [500, 350, 250, 300, 330, 400, 470];
  const pressures: string[] = [];
  const monitor = DiskMonitor.start('/data', {
    disk: { space: async () => ({ totalBytes: gib, freeBytes: (free.shift() ?? 0) * mib }) },
    clock,
    logger: silentLogger,
    onChange: () => undefined,
    onMeasured: ({ budget }) => pressures.push(budget.pressure),
  });
  while (free.length > 0) await clock.advance(50);
  monitor.close();
  expect(pressures).toEqual(['none', 'tight', 'full', 'full', 'tight', 'tight', 'none']);
});

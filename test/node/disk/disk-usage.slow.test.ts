import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, onTestFinished, test, vi } from 'vitest';
import { DiskUsage, systemStats } from '../../../node/disk/disk-usage.ts';
import { NodeDisk } from '../../../storage/disk/node-disk.ts';
import { openDiskEngine } from '../../../storage/engine/value-log/value-log-engine.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { ManualClock } from '../../support/manual-clock.ts';

test('the size of a large directory is kept without a walk over its files', async () => {
  const directory = mkdtempSync(`${tmpdir()}/kvorum-usage-`);
  const [path, copy, disk] = [`${directory}/state`, `${directory}/copy`, new NodeDisk()];
  const value = 'v'.repeat(8192);
  const engine = await openDiskEngine({ path, fileBytesMax: 1 }, { disk, clock: immediateClock });
  onTestFinished(async () => {
    await engine.close();
    rmSync(directory, { recursive: true });
  });
  const put = (key: string) => ({ kind: 'put', key, value, isRaw: true }) as const;
  const names = Array.from({ length: 150 }, (_, at) => String(at));
  await engine.write(names.map(put));
  await engine.linkFiles(`${directory}/outgoing`);
  mkdirSync(copy);
  for (const name of names) writeFileSync(`${copy}/${name}`, value);

  const clock = new ManualClock();
  const after = vi.spyOn(clock, 'after');
  const generations = { engine, files: { disk, directory: `${path}/changes` } };
  const usage = new DiskUsage({ directory, generations }, clock, systemStats);
  const whenMeasured = (count: number) =>
    expect.poll(() => after.mock.calls.length, { timeout: 20_000 }).toBe(count);
  await whenMeasured(1);
  const before = usage.bytes;
  expect(before / (await systemStats.directoryBytes(directory))).toBeCloseTo(1, 1);
  // Only a walk would notice these two.
  for (const file of [`${copy}/0`, `${path}/000001.values`]) appendFileSync(file, value);
  await engine.write([put('more')]);
  await clock.advance(5000);
  await whenMeasured(2);
  usage.close();
  expect(usage.bytes - before).toBe(value.length);
});

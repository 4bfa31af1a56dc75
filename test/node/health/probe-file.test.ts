import { expect, test, vi } from 'vitest';
import { ProbeFile } from '../../../node/health/probe-file.ts';
import { MemoryDisk } from '../../../storage/disk/memory-disk.ts';
import { IoError } from '../../../storage/index.ts';

test.each([
  ['no space left on device', true],
  ['input/output error', false],
])('after "%s" the disk works: %s; the next probe starts over', async (message, works) => {
  const disk = new MemoryDisk();
  await disk.makeDirectory('/node');
  await disk.open('/node/probe', { create: true });
  const probe = new ProbeFile('/node', disk);
  const error = new IoError(`cannot open /node/probe: ${message}`, {
    path: '/node/probe',
    cause: new Error(message),
  });
  vi.spyOn(disk, 'open').mockRejectedValueOnce(error);
  expect(await probe.write()).toBe(works);
  expect([await probe.write(), await probe.write()]).toEqual([true, true]);
  expect(await disk.read('/node/probe')).toHaveLength(1);
});

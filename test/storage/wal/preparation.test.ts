import { expect, test, vi } from 'vitest';
import { createTemporary, fillWithZeros, publish } from '../../../storage/wal/preparation.ts';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';

const NAME = 'file.wal';
const TEMPORARY = '/wal/file.wal.tmp';
const MIB = 1024 * 1024;

async function newDisk(): Promise<SimDisk> {
  const disk = new SimDisk(1);
  await disk.makeDirectory('/wal');
  return disk;
}

test('a temporary file starts empty, even if a crash left one behind', async () => {
  const disk = await newDisk();
  disk.place(TEMPORARY, Uint8Array.of(1, 2, 3));
  const file = await createTemporary(disk, '/wal', NAME);
  expect([file.path, await file.size()]).toEqual([TEMPORARY, 0]);
});

test('zeros are written durably, in chunks, over exactly the range', async () => {
  const disk = await newDisk();
  const file = await createTemporary(disk, '/wal', NAME);
  await file.writeDurable(Uint8Array.of(9), 0);
  const before = disk.operationCount;
  await fillWithZeros(file, { start: 1, end: 2 * MIB + 10 }, () => false);
  // 33 writes, and one sync per started MiB.
  expect(disk.operationCount - before).toBe(36);
  await disk.syncDirectory('/wal');
  disk.crash('power loss', 1);
  const bytes = disk.contents(TEMPORARY) ?? new Uint8Array();
  expect(bytes.length).toBe(2 * MIB + 10);
  expect(bytes.findLastIndex((byte) => byte !== 0)).toBe(0);
});

test('a hurried fill makes one write per sync', async () => {
  const disk = await newDisk();
  const file = await createTemporary(disk, '/wal', NAME);
  const before = disk.operationCount;
  await fillWithZeros(
    file,
    { start: 1, end: 2 * MIB + 10 },
    () => false,
    () => true,
  );
  expect([disk.operationCount - before, await file.size()]).toEqual([6, 2 * MIB + 10]);
});

test('filling stops between syncs on request', async () => {
  const disk = await newDisk();
  const file = await createTemporary(disk, '/wal', NAME);
  let calls = 0;
  await fillWithZeros(file, { start: 0, end: 10 * MIB }, () => {
    calls += 1;
    return calls > 2;
  });
  expect(await file.size()).toBe(2 * MIB);
});

test('a published file durably has only its final name', async () => {
  const disk = await newDisk();
  const temporary = await createTemporary(disk, '/wal', NAME);
  await temporary.writeDurable(Uint8Array.of(1), 0);
  const file = await publish(disk, temporary, { directory: '/wal', name: NAME });
  await file.writeDurable(Uint8Array.of(2), 1);
  disk.crash('power loss', 1);
  expect(disk.paths()).toEqual([`/wal/${NAME}`]);
  expect(disk.contents(`/wal/${NAME}`)).toEqual(Uint8Array.of(1, 2));
});

test('a failed sync of the directory fails the publication, and leaves no file open', async () => {
  const disk = await newDisk();
  const temporary = await createTemporary(disk, '/wal', NAME);
  const close = vi.spyOn(temporary, 'close');
  vi.spyOn(disk, 'open').mockResolvedValue(temporary);
  vi.spyOn(disk, 'syncDirectory').mockRejectedValue(new Error('injected'));
  await expect(publish(disk, temporary, { directory: '/wal', name: NAME })).rejects.toThrow(
    'injected',
  );
  // Once under each name.
  expect(close).toHaveBeenCalledTimes(2);
});

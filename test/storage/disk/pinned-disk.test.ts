import { cpSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { LevelEngine } from '../../../storage/engine/level-engine.ts';
import { IoError, NodeDisk, PinnedDisk } from '../../../storage/index.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { contentsIn } from '../../support/storage/file-damage.ts';

const byte = Uint8Array.of(1);

async function open() {
  const root = mkdtempSync(join(tmpdir(), 'kvorum-pinned-'));
  const data = join(root, 'data');
  const reported: Error[] = [];
  const disk = new PinnedDisk(data, new NodeDisk(), (error) => void reported.push(error));
  for (const name of ['lock', 'state', 'wal']) mkdirSync(join(data, name), { recursive: true });
  const file = await disk.open(join(data, 'wal/segment'), { create: true });
  onTestFinished(async () => {
    await file.close();
    rmSync(root, { recursive: true });
  });
  const swapForCopy = (name: string): void => {
    renameSync(join(data, name), join(root, 'old'));
    cpSync(join(root, 'old'), join(data, name), { recursive: true });
  };
  return { data, disk, file, reported, swapForCopy };
}

test.each(['.', 'lock', 'state', 'wal'])('changes nothing once %s is replaced', async (name) => {
  const { data, disk, file, reported, swapForCopy } = await open();
  swapForCopy(name);
  const before = contentsIn(data);
  const ends = await Promise.allSettled([
    file.writeDurable(byte, 0),
    file.sync(),
    disk.open(join(data, 'new'), { create: true }),
    disk.makeDirectory(join(data, 'folder')),
    disk.rename(file.path, join(data, 'moved')),
    disk.read(file.path),
    disk.list(data),
    disk.syncDirectory(data),
    disk.space(data),
    disk.remove(file.path),
    disk.removeDirectory(join(data, 'wal')),
  ]);
  expect(reported).toHaveLength(1);
  for (const end of ends) expect(end).toEqual({ status: 'rejected', reason: reported[0] });
  expect(contentsIn(data)).toEqual(before);
});

test.each(['.', 'wal', 'wal/segment'])('a write fails once %s is removed', async (name) => {
  const { data, file } = await open();
  await file.writeDurable(byte, 0);
  rmSync(join(data, name), { recursive: true });
  await expect(file.writeDurable(byte, 1)).rejects.toThrow('was removed or replaced');
});

test('a write fails once a file has taken the place of its folder', async () => {
  const { data, file } = await open();
  await file.writeDurable(byte, 0);
  rmSync(join(data, 'wal'), { recursive: true });
  writeFileSync(join(data, 'wal'), '');
  await expect(file.writeDurable(byte, 1)).rejects.toThrow('was removed or replaced');
});

test('the node may replace a folder itself, and the new folder is pinned', async () => {
  const { data, disk, swapForCopy } = await open();
  await disk.rename(join(data, 'state'), join(data, 'damaged'));
  await disk.makeDirectory(join(data, 'state'));
  expect(disk.isReplaced()).toBe(false);
  swapForCopy('state');
  expect(disk.isReplaced()).toBe(true);
});

test('LevelDB starts no work in a copy of its folder', async () => {
  const { data, disk, swapForCopy } = await open();
  const path = join(data, 'state');
  const engine = await LevelEngine.open({ path }, { disk, clock: immediateClock });
  const writes = [{ kind: 'put', key: 'k', value: 'v' }] as const;
  await engine.write(writes);
  swapForCopy('.');
  const before = contentsIn(data);
  await expect(engine.endTable()).rejects.toThrow(IoError);
  await engine.compact({ first: 'a', last: 'z' });
  await expect(engine.write(writes)).rejects.toThrow(IoError);
  await engine.close();
  expect(contentsIn(data)).toEqual(before);
});

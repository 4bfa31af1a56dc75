/** `NodeDisk` on a real file, with system calls that fail or do only a part of their work. */
import fs, { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { isNoSpace } from '../../../storage/disk/no-space.ts';
import { NodeDisk } from '../../../storage/disk/node-disk.ts';
import { IoError, UnreadableError } from '../../../storage/errors.ts';

const disk = new NodeDisk('linux');
const bytes = Buffer.from('abcdef');
const systemError = (code: string): Error => Object.assign(new Error(code), { code });

async function createFile() {
  const root = mkdtempSync(join(tmpdir(), 'kvorum-calls-'));
  const file = await disk.open(`${root}/f`, { create: true });
  onTestFinished(async () => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
    await file.close();
    rmSync(root, { recursive: true });
  });
  return file;
}

/** Each of the next writes takes that many bytes, or fails with that code. */
function scriptWrites(...results: readonly (number | string)[]): void {
  const { write } = fs;
  const spy = vi.spyOn(fs, 'write');
  for (const result of results) {
    spy.mockImplementationOnce((...[descriptor, source, offset, _length, position, done]) => {
      if (typeof result === 'string') done(systemError(result));
      else write(descriptor, source, offset, result, position, done);
    });
  }
  syncBuiltinESMExports();
}

test('a short write continues where it stopped', async () => {
  const file = await createFile();
  scriptWrites(2, 1);
  await file.write(bytes, 1);
  expect(readFileSync(file.path, 'utf8')).toBe('\0abcdef');
});

test('a short write on a full disk fails for lack of space', async () => {
  const file = await createFile();
  scriptWrites(2, 'ENOSPC');
  await expect(file.write(bytes, 0)).rejects.toSatisfy(isNoSpace);
});

test('a write that makes no progress fails', async () => {
  const file = await createFile();
  scriptWrites(2, 0);
  await expect(file.write(bytes, 0)).rejects.toThrow('only 2 of 6 bytes');
});

test('a short durable write fails, and is not continued (W-12)', async () => {
  const file = await createFile();
  scriptWrites(2);
  await expect(file.writeDurable(bytes, 0)).rejects.toThrow(IoError);
  expect(readFileSync(file.path, 'utf8')).toBe('ab');
});

test.each([
  ['EIO', UnreadableError],
  ['ENOMEM', IoError],
])('only EIO marks a bad sector (W-16): %s', async (code, type) => {
  const { path } = await createFile();
  vi.spyOn(fs, 'readSync').mockImplementationOnce(() => {
    throw systemError(code);
  });
  const close = vi.spyOn(fs, 'closeSync');
  syncBuiltinESMExports();
  expect(() => disk.readSync(path, 0, 1)).toThrow(type);
  expect(close).toHaveBeenCalledOnce();
});

test('a blocking read distinguishes a missing file from a failed open', async () => {
  const { path } = await createFile();
  expect(disk.readSync(`${path}-missing`, 0, 1)).toBeUndefined();
  expect(() => disk.readSync(`${path}/below`, 0, 1)).toThrow(IoError);
});

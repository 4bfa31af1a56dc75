/** `NodeDisk` with an injected platform name. The system calls are real. */
import fs, { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { NodeDisk } from '../../../storage/disk/node-disk.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'kvorum-platform-'));
});
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  rmSync(root, { recursive: true });
});

function spyOn(name: 'open' | 'fsync' | 'fdatasync' | 'statfs') {
  const spy = vi.spyOn(fs, name as 'open');
  syncBuiltinESMExports();
  return spy;
}

test.each([
  { platform: 'linux', usesDsync: true, syncs: 0 },
  { platform: 'darwin', usesDsync: false, syncs: 1 },
  { platform: 'win32', usesDsync: false, syncs: 1 },
])('a durable write on $platform: O_DSYNC $usesDsync, $syncs fdatasync', async (expected) => {
  const [open, fdatasync] = [spyOn('open'), spyOn('fdatasync')];
  const file = await new NodeDisk(expected.platform).open(`${root}/f`, { create: true });
  await file.writeDurable(Buffer.from('durable'), 0);
  const usesDsync = open.mock.calls.some((call) => (Number(call[1]) & fs.constants.O_DSYNC) !== 0);
  expect({ ...expected, usesDsync, syncs: fdatasync.mock.calls.length }).toEqual(expected);
  await file.close();
  expect(readFileSync(`${root}/f`, 'utf8')).toBe('durable');
});

test.each([
  ['linux', 2],
  ['darwin', 2],
  ['win32', 0],
])('two new directories on %s take %d directory syncs', async (platform, count) => {
  const fsync = spyOn('fsync');
  await new NodeDisk(platform).makeDirectory(`${root}/a/b`);
  expect(fsync).toHaveBeenCalledTimes(count);
});

test('space is counted in fragments, not in blocks', async () => {
  const stats = { bsize: 1_048_576, frsize: 4096, blocks: 1000, bavail: 10 };
  spyOn('statfs').mockImplementation(((_: string, done: (...result: unknown[]) => void) =>
    done(null, stats)) as never);
  expect(await new NodeDisk().space(root)).toEqual({ freeBytes: 40_960, totalBytes: 4_096_000 });
});

import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { DiskRoom } from '../../storage/space/disk-room.ts';
import { isNoSpace } from '../../storage/disk/no-space.ts';
import { NodeDisk } from '../../storage/disk/node-disk.ts';
import { IoError } from '../../storage/errors.ts';
import { ManualClock } from '../support/manual-clock.ts';

test('a sync that fails for lack of space is not repeated (W-12)', async () => {
  const directory = fs.mkdtempSync(join(tmpdir(), 'kvorum-sync-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  const clock = new ManualClock();
  const room = new DiskRoom({ directory, hasBallast: false }, { disk: new NodeDisk(), clock });
  room.endStart();
  // A second attempt would find the directory, and report success although its name is not durable.
  room.onShortage(() => setImmediate(() => void clock.advance(1000)));
  const fsync = vi
    .spyOn(fs, 'fsync')
    .mockImplementationOnce((_, done) => done(new Error('ENOSPC')));
  syncBuiltinESMExports();
  onTestFinished(() => {
    fsync.mockRestore();
    syncBuiltinESMExports();
  });
  await expect(room.disk.makeDirectory(join(directory, 'new'))).rejects.toSatisfy(isNoSpace);
});

test("the words of Kvorum's own message do not report a full disk", () => {
  expect(isNoSpace(new IoError('cannot write /ENOSPC', { path: '/ENOSPC' }))).toBe(false);
});

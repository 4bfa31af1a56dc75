import { chownSync, existsSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import {
  inDataDirectory,
  inTemporaryDirectory,
} from '../../../../cmd/backup/restore/directories.ts';
import { temporaryDirectory } from '../../../storage/backup/samples.ts';

let root = '';

beforeEach(() => {
  root = temporaryDirectory();
  vi.stubEnv('TMPDIR', root);
});
afterEach(() => void vi.unstubAllEnvs());

const fillDisk = async () =>
  await Promise.reject(
    new Error('writing failed', { cause: new Error('No space left on device') }),
  );

test("a killed restore's directory is removed, but not a running one's, nor any other", async () => {
  mkdirSync(join(root, 'kvorum-restore-killed/restoring'), { recursive: true });
  mkdirSync(join(root, 'kvorum-restore-my-own/state'), { recursive: true });
  await inTemporaryDirectory(async (running) => {
    await inTemporaryDirectory(async () => await Promise.resolve());
    expect(existsSync(running)).toBe(true);
  });
  expect(readdirSync(root)).toEqual(['kvorum-restore-my-own']);
});

test('a full disk is named, with the way out', async () => {
  await expect(inTemporaryDirectory(fillDisk)).rejects.toThrow(/free space.*TMPDIR/);
  await expect(inDataDirectory(root, fillDisk)).rejects.toThrow(/free space.*--data/);
});

test.each(['', 'new/n1'])(
  "a restore into the node's directory/%s takes its owner",
  async (below) => {
    if (process.getuid?.() === 0) chownSync(root, 1234, 1235);
    const { uid, gid } = statSync(root);
    const directory = join(root, below);
    await inDataDirectory(
      directory,
      async () => await mkdir(join(directory, 'state/1'), { recursive: true }),
    );
    for (const name of readdirSync(root, { recursive: true, encoding: 'utf8' }))
      expect(statSync(join(root, name))).toMatchObject({ uid, gid });
  },
);

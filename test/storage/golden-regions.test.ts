import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import {
  openRegionalLog,
  regionalMembership,
  writeRegionalLog,
} from '../support/storage/golden-regions.ts';

const golden = join(import.meta.dirname, 'golden/wal-regions');

test.each([
  ['an earlier build', async (to: string) => await cp(golden, to, { recursive: true })],
  ['this build', writeRegionalLog],
])('a log of %s has its regions, replicas and placement', async (_writer, write) => {
  const directory = await mkdtemp(join(tmpdir(), 'kvorum-golden-'));
  onTestFinished(async () => await rm(directory, { recursive: true }));
  await write(directory);
  const log = await openRegionalLog(directory);
  expect(log.firstIndex).toBe(3);
  expect(log.stored.memberships).toEqual(
    [2, 3].map((index) => ({ index, membership: regionalMembership })),
  );
  await log.close();
});

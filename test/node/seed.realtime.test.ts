import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { SystemClock } from '../../base/system.ts';
import { openKv } from '../../client/index.ts';
import { seedDataDirectory } from '../../node/seed.ts';
import { NodeDisk } from '../../storage/index.ts';

const deps = { disk: new NodeDisk(), clock: new SystemClock() };
const blob = new Uint8Array(900_000).fill(7);

let root: string;
let directory: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'kvorum-seed-'));
  directory = join(root, 'new');
});
afterEach(() => {
  rmSync(root, { recursive: true });
});

async function copyOldState(path: string) {
  await Promise.resolve(cpSync(join(root, 'old/state'), path, { recursive: true }));
}

async function writeOldState() {
  const old = await openKv(join(root, 'old'));
  const { versionstamp } = await old.set(['kept'], 1);
  await old[Symbol.asyncDispose]();
  return versionstamp;
}

test('a seeded directory keeps its versionstamps, and continues far above them across restarts', async () => {
  const versionstamp = await writeOldState();
  const { index } = await seedDataDirectory({ directory, build: copyOldState }, deps);
  expect(index).toBeGreaterThan(2 ** 50);
  expect(readdirSync(directory)).toEqual(['state']);

  let kv = await openKv(directory);
  expect(await kv.get(['kept'])).toMatchObject({ value: 1, versionstamp });
  const written = await kv
    .atomic()
    .check({ key: ['kept'], versionstamp })
    .set(['n'], 2)
    .commit();
  expect(written.ok && Number.parseInt(written.versionstamp.slice(0, 16), 16)).toBeGreaterThan(
    index,
  );
  await kv.setBlob(['blob'], blob);
  await kv[Symbol.asyncDispose]();

  kv = await openKv(directory);
  expect((await kv.get(['n'])).value).toBe(2);
  expect(Buffer.from((await kv.getBlob(['blob'])).value ?? []).equals(blob)).toBe(true);
  await kv[Symbol.asyncDispose]();
});

test('the log continues above an old log that is ahead of the clock', async () => {
  await writeOldState();
  const seed = { directory, lastIndex: 2 ** 52, build: copyOldState };
  const lead = (await seedDataDirectory(seed, deps)).index - 2 ** 52;
  expect(lead).toBeGreaterThanOrEqual(2 ** 32);
  expect(lead).toBeLessThan(2 ** 32 + 2 ** 36);
});

test('a failure leaves a missing directory missing, and an empty one empty', async () => {
  const build = async (path: string) => {
    await deps.disk.makeDirectory(`${path}/half`);
    throw new Error('damaged');
  };
  const nested = { directory: join(directory, 'n1'), build };
  await expect(seedDataDirectory(nested, deps)).rejects.toThrow('damaged');
  expect(existsSync(directory)).toBe(false);
  mkdirSync(directory);
  await expect(seedDataDirectory({ directory, build }, deps)).rejects.toThrow('damaged');
  expect(readdirSync(directory)).toEqual([]);
});

test('a directory with data is refused, and the remains of a killed seeding are not', async () => {
  await writeOldState();
  const used = { directory: join(root, 'old'), build: copyOldState };
  await expect(seedDataDirectory(used, deps)).rejects.toThrow('is not empty');
  mkdirSync(join(directory, 'seeding/half'), { recursive: true });
  await seedDataDirectory({ directory, build: copyOldState }, deps);
  expect(readdirSync(join(directory, 'state'))).not.toContain('half');
});

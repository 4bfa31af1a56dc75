import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { NodeDisk } from '../../../storage/disk/node-disk.ts';
import { checkLevelFiles } from '../../../storage/engine/level-files.ts';
import { readLevelLog } from '../../../storage/engine/leveldb/level-log.ts';
import { readManifest } from '../../../storage/engine/leveldb/level-manifest.ts';
import { CorruptionError } from '../../../storage/errors.ts';
import { contentsIn, flipBits } from '../../support/storage/file-damage.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { openLevelEngine } from '../../support/storage/level-directory.ts';

/** More than twice the length of the apply journal, which therefore cannot detect an early hole. */
const BATCHES = 150;
let root = '';
let original = '';
let copies = 0;

/** Builds two tables, one added by the MANIFEST's last edit, and a log whose last batch spans three blocks. */
beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), 'kvorum-level-files-'));
  original = join(root, 'whole');
  const engine = await openLevelEngine(original);
  for (const key of ['a', 'b']) {
    await engine.write([{ kind: 'put', key, value: key.repeat(1000) }]);
    await engine.endTable();
  }
  for (let number = 1; number <= BATCHES; number += 1) {
    const value = 'v'.repeat(number === BATCHES ? 70_000 : 700);
    await engine.write([{ kind: 'put', key: `k${number}`, value }]);
  }
  await engine.close();
});
afterAll(() => rmSync(root, { recursive: true }));

function copy() {
  copies += 1;
  const path = join(root, String(copies));
  cpSync(original, path, { recursive: true });
  const find = (pattern: RegExp) =>
    readdirSync(path)
      .filter((name) => pattern.test(name))
      .toSorted()
      .map((name) => join(path, name));
  const [log = ''] = find(/\.log$/);
  const [manifest = ''] = find(/^MANIFEST/);
  const [older = '', newer = ''] = find(/\.ldb$/);
  return { path, log, manifest, older, newer };
}

async function check(path: string, tableBytesMax = Infinity) {
  await checkLevelFiles({ path, tableBytesMax }, { disk: new NodeDisk(), clock: immediateClock });
}

const fileOf = (bytes: Uint8Array) => ({
  readSync: (position: number, length: number) => bytes.subarray(position, position + length),
});
const positionsIn = (path: string) =>
  Array.from(readLevelLog(fileOf(readFileSync(path))), ({ position }) => position);

test('accepts an intact database, and a directory without one', async () => {
  const { path, log } = copy();
  expect(positionsIn(log)).toHaveLength(BATCHES);
  await check(path);
  await check(join(root, 'none'));
});

test('accepts any torn last batch', async () => {
  const { path, log } = copy();
  const bytes = readFileSync(log);
  const last = positionsIn(log).at(-1) ?? 0;
  const place = fc.integer({ min: last, max: bytes.length });
  const property = fc.property(fc.array(place, { maxLength: 4 }), place, async (holes, end) => {
    const torn = Buffer.from(bytes);
    for (const at of holes) torn.fill(0, at, Math.min(at + 512, torn.length));
    writeFileSync(log, torn.subarray(0, end));
    await expect(check(path)).resolves.toBeUndefined();
  });
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

type Copy = ReturnType<typeof copy>;
test.each<[string, (files: Copy) => void, string]>([
  [
    'a flipped bit in the first batch',
    ({ log }) => flipBits(log, 300),
    'at byte 0: a write is damaged',
  ],
  ['a flipped bit in a later block', ({ log }) => flipBits(log, 60_000), 'a write is damaged'],
  [
    'a zeroed page',
    ({ log }) => writeFileSync(log, readFileSync(log).fill(0, 32_768, 36_864)),
    'a write is damaged',
  ],
  ['a missing log', ({ log }) => rmSync(log), '.log is missing'],
  ['a missing CURRENT', ({ path }) => rmSync(join(path, 'CURRENT')), 'CURRENT is missing'],
  ['an empty CURRENT', ({ path }) => truncateSync(join(path, 'CURRENT')), 'names no MANIFEST'],
  ['a missing MANIFEST', ({ manifest }) => rmSync(manifest), 'MANIFEST-000002 is missing'],
  [
    'a flipped bit in the MANIFEST',
    ({ manifest }) => flipBits(manifest, 10),
    'has an invalid record',
  ],
  [
    'a MANIFEST without its last edit',
    ({ manifest }) => truncateSync(manifest, positionsIn(manifest).at(-1)),
    '.log is missing',
  ],
  ['a missing table', ({ older }) => rmSync(older), '.ldb is missing'],
  ['a short table', ({ older }) => truncateSync(older, 100), 'has 100 bytes instead of'],
  ['a flipped bit in a table', ({ older }) => flipBits(older, 100), '.ldb at byte 0'],
])('rejects %s, and changes nothing', async (_, damage, message) => {
  const files = copy();
  damage(files);
  const before = contentsIn(files.path);
  const checking = check(files.path);
  await expect(checking).rejects.toThrow(CorruptionError);
  await expect(checking).rejects.toThrow(message);
  expect(contentsIn(files.path)).toEqual(before);
});

test('rejects an older log that is truncated at a batch boundary', async () => {
  const { path, log } = copy();
  const bytes = readFileSync(log);
  const [, second, third, fourth] = positionsIn(log);
  writeFileSync(join(path, '000099.log'), bytes.subarray(third, fourth));
  truncateSync(log, third);
  await check(path);
  for (const length of [second, 0]) {
    truncateSync(log, length);
    await expect(check(path)).rejects.toThrow('the writes before this one are missing');
  }
});

test('spends its budget on the newest tables', async () => {
  const { path, older, newer } = copy();
  const budget = statSync(newer).size / 2;
  flipBits(older, 100);
  await check(path, budget);
  flipBits(newer, 100);
  await expect(check(path, budget)).rejects.toThrow(newer);
});

test('a MANIFEST with a flipped bit is rejected, or read as of an earlier edit', () => {
  const { manifest } = copy();
  const bytes = readFileSync(manifest);
  const earlier = positionsIn(manifest).map((end) => readManifest(fileOf(bytes.subarray(0, end))));
  expect(readManifest(fileOf(bytes))?.tables.size).toBe(2);
  for (let bit = 0; bit < bytes.length * 8; bit += 1) {
    const flipped = Buffer.from(bytes);
    flipped.writeUInt8(bytes.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3);
    expect(earlier).toContainEqual(readManifest(fileOf(flipped)));
  }
});

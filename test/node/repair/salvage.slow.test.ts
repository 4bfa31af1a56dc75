import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { NodeDisk, UnreadableError } from '../../../storage/index.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import { contentsIn, filesIn } from '../../support/storage/file-damage.ts';
import {
  compare,
  copyForSalvage,
  exportLastCopy,
  writeLastCopy,
} from '../../support/storage/last-copy.ts';
import { generationIn } from '../../support/storage/level-directory.ts';
import { damageRecord } from '../../support/storage/record-damage.ts';

/** The Raft log is whole, covers LevelDB's log, or begins at the last checkpoint. */
const logBases = { whole: 0, long: 4, short: 7 };
const models = {};
let root = '';
beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), 'kvorum-last-copy-'));
  for (const [name, base] of Object.entries(logBases))
    models[name] = await writeLastCopy(join(root, name), base);
});
afterAll(() => rmSync(root, { recursive: true }));

const pathsIn = (directory: string, pattern: RegExp) =>
  filesIn(directory)
    .filter((path) => pattern.test(path))
    .map((path) => join(directory, path));

/** Returns a copy in which `damage` has changed the first matching file, or removed the file by returning nothing. */
function damaged(log: string, pattern: RegExp, damage): string {
  const directory = copyForSalvage(join(root, log));
  const [path = ''] = pathsIn(directory, pattern);
  change(path, damage);
  return directory;
}

function change(path: string, damage): void {
  const bytes = damage(readFileSync(path));
  if (bytes === undefined) rmSync(path);
  else writeFileSync(path, bytes);
}

const [table, levelLog, manifest] = [/^state.*\.ldb$/, /^state.*\.log$/, /^state.*MANIFEST/];
const zeroSector = (bytes: Buffer) => bytes.fill(0, 20_480, 24_576);
const zeroAll = (bytes: Buffer) => bytes.fill(0);
const halve = (bytes: Buffer) => bytes.subarray(0, bytes.length / 2);
const originals = (path: string) => ['state', 'wal'].map((name) => contentsIn(join(path, name)));
const remove = () => undefined;

test.each([
  ['a flipped bit', 'short', table, (bytes) => bytes.fill(bytes[9000] ^ 4, 9000, 9001)],
  [
    'a lost footer, index and filter',
    'short',
    table,
    (bytes) => bytes.fill(0, bytes.length - 1500),
  ],
  ['a missing table, with a whole Raft log', 'whole', table, remove],
  ["a hole in LevelDB's log that the Raft log covers", 'long', levelLog, zeroSector],
  ['a missing log of LevelDB that the Raft log covers', 'long', levelLog, remove],
  ["LevelDB's CURRENT", 'short', /^state\/.*\/CURRENT/, zeroAll],
  ["the state's CURRENT", 'short', /^state\/CURRENT/, remove],
  ['the identity', 'short', /^identity/, zeroAll],
  ['applied entries of the Raft log', 'whole', /\.wal$/, zeroAll],
])('nothing is lost with %s', async (_, log, pattern, damage) => {
  const saved = await exportLastCopy(damaged(log, pattern, damage));
  expect(saved.losses).toEqual([]);
  expect(compare(models[log], saved)).toEqual({ wrongCount: 0, unnamed: [] });
});

test.each([
  ['a zeroed sector', table, zeroSector, 30, /damage: entries from the key \[\d+\] to the key \[/],
  ['a truncated table', table, halve, 250, /in database salvaged-1: entries from .* the last key/],
  ['a missing table', table, remove, 400, /damage: entries from the key \[0\] to the last key/],
  ["a hole in LevelDB's log", levelLog, zeroSector, 40, /some writes after 1970/],
  ['a missing MANIFEST', manifest, remove, 0, /the list of the state's files/],
  ['a truncated MANIFEST', manifest, halve, 0, /the list of the state's files/],
  ['a missing value file', /\.values$/, remove, 150, /in database shop: the key \[/],
])('%s is named, and costs little', async (_, pattern, damage, wrongMax, note) => {
  const saved = await exportLastCopy(damaged('short', pattern, damage));
  expect(saved.losses.join('\n')).toMatch(note);
  const { wrongCount, unnamed } = compare(models.short, saved);
  expect(unnamed).toEqual([]);
  expect(wrongCount).toBeLessThanOrEqual(wrongMax);
  // The comparison notices a loss without a note.
  expect(compare(models.short, { ...saved, losses: [] }).unnamed.length > 0).toBe(wrongMax > 0);
});

test.each([
  ['md', { name: 'salvaged-1', lacksAdminToken: false }],
  ['mapplied', { losses: [expect.stringContaining('the applied log index')] }],
  ['mjumps', { losses: expect.arrayContaining([expect.stringContaining('the key [0]')]) }],
  ['mversion', { losses: [] }],
  ['q\0\0\0\0\x02', { hasMessage: true }],
])('the data outlives a damaged record %j', async (prefix, expected) => {
  const directory = copyForSalvage(join(root, 'short'));
  await damageRecord(generationIn(directory), prefix);
  const saved = await exportLastCopy(directory);
  expect(saved).toMatchObject(expected);
  expect(compare(models.short, saved).unnamed).toEqual([]);
});

test('a restart keeps the data, the notes and the originals, also without the marker', async () => {
  const directory = damaged('short', table, halve);
  const before = originals(directory);
  const saved = await exportLastCopy(directory);
  expect(saved.lacksAdminToken).toBe(true);
  rmSync(join(directory, 'salvage'));
  expect(await exportLastCopy(directory)).toEqual(saved);
  expect(readdirSync(join(directory, 'before-salvage'))).toEqual(['1']);

  change(pathsIn(directory, table)[0], zeroSector);
  expect(compare(models.short, await exportLastCopy(directory)).unnamed).toEqual([]);
  expect(originals(join(directory, 'before-salvage/1'))).toEqual(before);
});

test('a salvage that stops at any rename has the same result at the next start', async () => {
  const expected = await exportLastCopy(damaged('short', table, zeroSector));
  const renamed = new Set<string>();
  for (let allowed = 0; !renamed.has('state'); allowed += 1) {
    const directory = damaged('short', table, zeroSector);
    let left = allowed;
    class Stopping extends NodeDisk {
      override async rename(source: string, target: string) {
        if ((left -= 1) < 0) throw new Error('stopped');
        renamed.add(relative(directory, target));
        await super.rename(source, target);
      }
      override async removeDirectory(path: string) {
        if (left >= 0) await super.removeDirectory(path);
      }
    }
    await expect(exportLastCopy(directory, { disk: new Stopping() })).rejects.toThrow('stopped');
    expect(await exportLastCopy(directory)).toEqual(expected);
  }
});

test.each([
  [
    /needs \d+ bytes, and 100 are free.*larger disk/,
    {
      disk: Object.assign(new NodeDisk(), {
        space: () => Promise.resolve({ freeBytes: 100, totalBytes: 1e9 }),
      }),
    },
  ],
  [/aborted/, { signal: AbortSignal.abort() }],
])('a salvage that ends with %s changes nothing', async (message, deps) => {
  const directory = damaged('short', table, zeroSector);
  const before = contentsIn(join(directory, 'state'));
  await expect(exportLastCopy(directory, deps)).rejects.toThrow(message);
  expect(contentsIn(join(directory, 'state'))).toEqual(before);
  expect(pathsIn(directory, /^salvaging/)).toEqual([]);
});

test('a directory without a readable state is refused', async () => {
  const directory = copyForSalvage(join(root, 'short'));
  for (const path of pathsIn(directory, /^state/)) change(path, zeroAll);
  await expect(exportLastCopy(directory)).rejects.toThrow(/cannot salvage .* no record of a state/);
});

/** Fails the reads of one page in each of these files, also through a link. */
function withBadPages(pages: ReadonlyMap<string, number>): NodeDisk {
  const check = (path: string, at = 0, length = Infinity) => {
    const page = pages.get(path.endsWith('.values') ? basename(path) : path) ?? Infinity;
    if (at < page + 4096 && page < at + length) throw new UnreadableError(`cannot read ${path}`);
  };
  return new (class extends NodeDisk {
    override async read(path: string) {
      check(path);
      return await super.read(path);
    }
    override async open(path: string, options) {
      const file = await super.open(path, options);
      const read = file.readSync.bind(file);
      return Object.assign(file, {
        readSync: (...range) => (check(path, ...range), read(...range)),
      });
    }
    override async rename(source: string, target: string) {
      for (const path of pages.keys()) if (path.startsWith(source)) pages.delete(path);
      await super.rename(source, target);
    }
  })();
}

test.each(Array.from({ length: 60 }, (_, seed) => seed))(
  'with the damage of seed %i, all that no note names is exported and current (S-20)',
  async (seed) => {
    const random = seededRandom(seed);
    const below = (end: number) => Math.floor(random.next() * end);
    const oneOf = (choices) => choices[below(choices.length)];
    const log = oneOf(['whole', 'long', 'long', 'short', 'short']);
    const directory = copyForSalvage(join(root, log));
    const pages = new Map<string, number>();
    const kinds = [table, table, table, table, levelLog, manifest, /\.values$/, /^wal/];
    const tableCount = pathsIn(directory, table).length;
    for (let count = 1 + below(4); count > 0; count -= 1) {
      const path = oneOf(pathsIn(directory, oneOf(kinds)));
      if (path === undefined) continue;
      change(path, (bytes: Buffer) => {
        const size = oneOf([1, 512, 4096, 32_768]);
        // The catalog and the applied index are near the end of a table.
        const at = below(2) === 0 ? below(bytes.length) : Math.max(0, bytes.length - below(12_000));
        const sector = bytes.subarray(at - (at % size)).subarray(0, size);
        const fault = oneOf(['zeros', 'zeros', 'garbage', 'stray', 'EIO', 'truncated', 'missing']);
        if (fault === 'zeros') sector.fill(0);
        if (fault === 'garbage') sector.set(sector.map(() => below(256)));
        if (fault === 'stray') bytes.copy(sector, 0, below(bytes.length));
        if (fault === 'EIO')
          pages.set(path.endsWith('.values') ? basename(path) : path, at - (at % 4096));
        if (fault === 'missing') pages.delete(path);
        return fault === 'missing'
          ? undefined
          : bytes.subarray(0, fault === 'truncated' ? at : undefined);
      });
    }
    const lacksTable = pathsIn(directory, table).length < tableCount;
    const saved = await exportLastCopy(directory, { disk: withBadPages(pages) });
    const isAdmitted =
      lacksTable && saved.losses.join().includes('a missing file cannot be noticed');
    const unnamed = isAdmitted ? [] : compare(models[log], saved).unnamed.slice(0, 5);
    expect({ unnamed, losses: saved.losses }).toEqual({ unnamed: [], losses: saved.losses });
  },
);

/**
 * Pins how classic-level treats a damaged compressed block. If a test fails after an upgrade, reconsider "Tables are not
 * compressed" in docs/internals/decisions.md.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { expect, onTestFinished, test } from 'vitest';
import { filesIn, flipBits } from '../../support/storage/file-damage.ts';

const phrase = 'a phrase that every record repeats';
const keys = Array.from({ length: 1000 }, (_, at) => `key${1000 + at}`);

/** Opens a database of one compressed table, with one bit flipped at the position that `locate` returns. */
async function openDamaged(locate: (table: Buffer) => number, mask: number) {
  const path = mkdtempSync(join(tmpdir(), 'kvorum-compression-'));
  const level = new ClassicLevel(path, { compression: true, blockSize: 4096 });
  onTestFinished(async () => {
    await level.close();
    rmSync(path, { recursive: true });
  });
  await level.batch(keys.map((key) => ({ type: 'put', key, value: phrase })));
  // The range holds no key, so this only flushes the memtable.
  await level.compactRange('z', 'z');
  await level.close();
  const table = join(path, filesIn(path).find((name) => name.endsWith('.ldb')) ?? '');
  flipBits(table, locate(readFileSync(table)), mask);
  await level.open();
  return { level, path, table };
}

test('a read skips an undecodable block, and fails only at the end of its range', async () => {
  // A compressed block begins with its decoded length.
  const { level } = await openDamaged(() => 0, 0x01);
  const iterator = level.keys();
  const page = await iterator.nextv(10);
  expect(page).toHaveLength(10);
  expect(page).not.toContain(keys[0]);
  await expect(iterator.nextv(keys.length)).rejects.toMatchObject({ code: 'LEVEL_CORRUPTION' });
});

test('a compaction copies one flipped bit into many records, without an error', async () => {
  const { level, path, table } = await openDamaged((bytes) => bytes.indexOf(phrase), 0x01);
  // An overlapping table makes LevelDB rewrite the damaged table.
  await level.put('key1500', phrase);
  await level.compactRange('key', 'kez');
  expect(filesIn(path).map((name) => join(path, name))).not.toContain(table);
  const values = await level.values().all();
  expect(values).toHaveLength(keys.length);
  expect(values.filter((value) => value !== phrase).length).toBeGreaterThan(10);
});

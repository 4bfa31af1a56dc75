import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import { LevelEngine } from '../../../storage/engine/level-engine.ts';
import { readManifest } from '../../../storage/engine/leveldb/level-manifest.ts';
import { TableSet } from '../../../storage/engine/table-set.ts';
import { seededRandom } from '../../../verify/sim/seeded-random.ts';
import { immediateClock } from '../../support/immediate-clock.ts';

/** Long keys make the edits span the blocks of the MANIFEST. */
const keyOf = (number: number) => `\u00e9${1000 + number}`.padEnd(900);

test('follows a MANIFEST that grows by any amounts, and finds the tables of any range', async () => {
  const path = mkdtempSync(`${tmpdir()}/kvorum-table-set-`);
  onTestFinished(() => rmSync(path, { recursive: true }));
  const random = seededRandom(1);
  const below = (limit: number) => Math.floor(random.next() * limit);
  const engine = await LevelEngine.open({ path }, { clock: immediateClock });
  for (let round = 0; round < 60; round += 1) {
    const first = below(500);
    await engine.write(
      [first, first + below(30)].map((number) => ({ kind: 'put', key: keyOf(number), value: 'v' })),
    );
    await engine.endTable();
  }
  await engine.close();
  const bytes = readFileSync(`${path}/${readFileSync(`${path}/CURRENT`, 'latin1').trim()}`);
  let size = 0;
  const file = {
    readSync: (at: number, length: number) => bytes.subarray(at, Math.min(size, at + length)),
  };
  const set = new TableSet(path, file);
  while (size < bytes.length) {
    size += below(3000);
    const tables = [...(readManifest(file)?.tables ?? [])];
    const start = below(500);
    const [first, last] = [keyOf(start), keyOf(start + below(100))];
    const found = set.update().overlapping({ first, last });
    const expected = tables.filter(([, { bounds }]) => bounds[0] <= last && first <= bounds[1]);
    expect(new Map(found.map(({ number, level }) => [number, level]))).toEqual(
      new Map(expected.map(([number, { level }]) => [number, level])),
    );
    expect(set.sizeBytes).toBe(tables.reduce((sum, [, { sizeBytes }]) => sum + sizeBytes, 0));
  }
  expect([bytes.length > 100_000, set.byNumber.size > 10]).toEqual([true, true]);
});

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { silentLogger } from '../../../base/logger.ts';
import { NodeDisk } from '../../../storage/disk/node-disk.ts';
import { withEnvelope } from '../../../storage/kv/record-checksum.ts';
import { repairTables } from '../../../storage/repair/table-repair.ts';
import { TurningClock } from '../../support/manual-clock.ts';
import { flipBits } from '../../support/storage/file-damage.ts';
import { openLevelEngine } from '../../support/storage/level-directory.ts';

const footerBytes = 48;
const put = (value: string) => withEnvelope({ kind: 'put', key: 'dkey', value });

async function makeTable() {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-tables-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'state', '0000000000000001');
  mkdirSync(path, { recursive: true });
  const engine = await openLevelEngine(path);
  await engine.write([put('value 1')]);
  await engine.endTable();
  const table = engine.tables()[0]?.path ?? '';
  await engine.close();
  const deps = { disk: new NodeDisk(), clock: new TurningClock(), logger: silentLogger };
  const repair = async (...copies: string[]): Promise<number> =>
    await repairTables(directory, {
      ...deps,
      copiesOf: async () => await Promise.resolve(copies.map((copy) => put(copy).value)),
    });
  return { table, intact: readFileSync(table), repair };
}

test('one flipped bit in any block is restored without a peer, and two are left alone', async () => {
  const { table, intact, repair } = await makeTable();
  for (let at = 0; at < intact.length - footerBytes; at += 3) {
    flipBits(table, at, 1 << (at % 8));
    expect([at, await repair(), readFileSync(table)]).toEqual([at, 1, intact]);
    flipBits(table, at, 0x81);
    const damaged = readFileSync(table);
    expect([at, await repair(), readFileSync(table)]).toEqual([at, 0, damaged]);
    writeFileSync(table, intact);
  }
});

test("wider damage in a value is restored only from a peer's copy of the same version", async () => {
  const { table, intact, repair } = await makeTable();
  flipBits(table, intact.indexOf('value'), 0xff);
  expect(await repair('value 2')).toBe(0);
  expect(await repair('value 2', 'value 1')).toBe(1);
  expect(readFileSync(table)).toEqual(intact);
});

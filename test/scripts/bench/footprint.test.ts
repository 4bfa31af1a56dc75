import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { deflateRawSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { makePackages } from '../../../scripts/bench/footprint/packages.ts';
import { WriteCauses } from '../../../scripts/bench/footprint/write-causes.ts';
import { seededRandom } from '../../../verify/sim/seeded-random.ts';

test('the generated documents have the size of real packages, and compress as they do', () => {
  const texts = makePackages(4000, seededRandom(1)).map((each) => JSON.stringify(each));
  const all = Buffer.from(texts.join(''));
  expect(all.length / texts.length).toBeCloseTo(840, -2);
  expect(texts.filter(({ length }) => length > 2048).length / texts.length).toBeCloseTo(0.01, 2);
  expect(deflateRawSync(all).length / all.length).toBeCloseTo(0.29, 1);
});

test('each cause counts its files at their largest, also after their removal', () => {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-causes-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const causes = new WriteCauses(directory);
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
    causes.sample();
  };
  write('state/01/000003.log', 'a');
  write('state/01/000003.log', 'abc');
  rmSync(join(directory, 'state/01/000003.log'));
  write('state/01/000005.log', 'ab');
  write('wal/spare.tmp', '0000');
  renameSync(join(directory, 'wal/spare.tmp'), join(directory, 'wal/02-09.wal'));
  write('state/01/changes/1', 'abcdef');
  write(
    'state/01/LOG',
    'Level-0 table #4: started\nLevel-0 table #4: 70 bytes OK\nGenerated table #7@0: 9 keys, 80 bytes\n',
  );
  expect(Object.fromEntries(causes.totals())).toMatchObject({
    compactions: 80,
    flushes: 70,
    "LevelDB's log": 5,
    'the Raft log': 4,
    'zeros for the Raft log': 4,
    'the change log': 6,
  });
});

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readKnownSeeds } from '../support/sim/known-seeds.ts';

const runner = join(import.meta.dirname, '../../dist/test/mutants/main.js');
const chosen = 'P-3: an acknowledgement leaves before the entry is durable';
const other = 'P-1: a vote leaves before it is durable';

test('only --refresh stores the seed that catches a mutant, and the other mutants keep their seeds', () => {
  const folder = mkdtempSync(join(tmpdir(), 'kvorum-seeds-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'seeds.json');
  const before = { [other]: 77, [chosen]: 9999, 'a deleted mutant': 5 };
  writeFileSync(path, JSON.stringify(before));
  const search = (...flags: string[]): number => {
    const args = [runner, 'sim', '--only', chosen, '--known', path, ...flags];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    expect(status, `${stdout}${stderr}`).toBe(0);
    return Number(/caught \| (\d+)/.exec(stdout)?.[1]);
  };
  const seed = search('--first', '20');
  expect(readKnownSeeds(path)).toEqual(before);
  search('--first', '20', '--refresh');
  expect(readKnownSeeds(path)).toEqual({ [other]: 77, [chosen]: seed });
  expect(search()).toBe(seed);
});

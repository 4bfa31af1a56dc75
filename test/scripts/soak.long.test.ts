/** A short run of `npm run soak -- storage`, and the proof that it finds its mutants. */
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import * as soak from '../soak/storage/run.ts';
import { applyMutant } from '../support/sim/apply-mutant.ts';

const root = join(import.meta.dirname, '..', '..');
const short = { dataMiB: 24, rounds: 240, hasSmallTables: true };
const timeoutMs = 600_000;

function makeDirectory(parent: string): string {
  mkdirSync(parent, { recursive: true });
  const directory = mkdtempSync(join(parent, 'kvorum-soak-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

test('the state machine on LevelDB agrees with the model', { timeout: timeoutMs }, async () => {
  const totals = soak.noTotals();
  await soak.runSoak({ ...short, seed: 1, directory: makeDirectory(tmpdir()) }, totals);
  // Only a run with full-size tables has a value log.
  await soak.runSoak(
    { ...short, hasSmallTables: false, seed: 4, directory: makeDirectory(tmpdir()) },
    totals,
  );
  expect(Object.entries(totals).filter(([, count]) => count === 0)).toEqual([]);
  expect(totals.writtenBytes).toBeGreaterThan(400 * 1024 * 1024);
  expect(totals.deepestLevel).toBeGreaterThanOrEqual(2);
});

const mutants = [
  {
    rule: 'LevelDB snapshots stay registered across writes',
    file: 'storage/engine/level-engine',
    find: '#unregisterSnapshots(): void {',
    replace: '#unregisterSnapshots(): void { return;',
    options: short,
    // A list sees the older version too, once a compaction has dropped the deletion below it.
    failure: /^a (?:get of key|list as of entry) \d+ returned|with failed checks of keys/,
  },
  {
    rule: 'unsynced: the files of a snapshot',
    file: 'storage/kv/snapshot/files/file-sink',
    find: 'this.#files.sync(slice.name)',
    replace: 'Promise.resolve()',
    options: { dataMiB: 16, rounds: 90, hasSmallTables: false },
    // A cut after the files' check leaves the damage for a read to find.
    failure: /the received files fail their check|does not match its checksum/,
  },
  {
    rule: 'unsynced: large values',
    file: 'storage/engine/value-log/value-files',
    find: 'await file.sync();',
    replace: '',
    options: { dataMiB: 4, rounds: 30, hasSmallTables: false },
    failure: /does not match its checksum|stored record .* is malformed/,
  },
];

test.each(mutants)(
  'catches a mutant: $rule',
  { timeout: timeoutMs },
  async ({ options, failure, ...change }) => {
    // In the checkout, so that packages are found.
    const folder = makeDirectory(join(root, '.tmp'));
    for (const part of ['storage', 'test/soak/storage']) {
      cpSync(join(root, part), join(folder, part), { recursive: true });
    }
    for (const part of ['api', 'base', 'protos', 'raft', 'verify', 'test/support']) {
      symlinkSync(join(root, part), join(folder, part));
    }
    const mutant = { ...change, seedsMax: 10 };
    applyMutant(mutant, { folder, ending: '.ts' });
    const faulty = (await import(join(folder, 'test/soak/storage/run.ts'))) as typeof soak;
    // Where tables end depends on the timing of compactions, so no single seed is certain to show it.
    const runSeeds = async (): Promise<void> => {
      for (let seed = 1; seed <= mutant.seedsMax; seed += 1) {
        const directory = makeDirectory(tmpdir());
        await faulty.runSoak({ ...options, seed, directory }, faulty.noTotals());
      }
    };
    await expect(runSeeds()).rejects.toThrow(failure);
  },
);

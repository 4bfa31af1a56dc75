/**
 * Damages, truncates and removes each file of a real data directory in turn. The node must keep all its data, or refuse
 * to start and destroy nothing.
 */
import { cpSync, mkdtempSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { silentLogger } from '../../../base/logger.ts';
import { openKv } from '../../../client/index.ts';
import { openNode } from '../../../cmd/serve/compose.ts';
import { exitCodeOfNode, exitCodes } from '../../../cmd/exit-codes.ts';
import { QuickStartClock, singleNodeConfig } from '../../cmd/single-node.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { contentsIn, filesIn, flipBits } from '../../support/storage/file-damage.ts';
import { seededRandom } from '../../support/seeded-random.ts';

const ROUND = 60;
const valueOf = (number: number) => `value ${number} `.padEnd(700, '.');

/** Starts three times, so that LevelDB has tables and several checkpoints in its log. Returns the number of entries. */
async function fill(directory: string, compactAfterEntries: number): Promise<number> {
  const config = { ...(await singleNodeConfig(directory)), compactAfterEntries };
  const logBytes = () =>
    filesIn(directory)
      .filter((path) => /^state.*\.log$/.test(path))
      .reduce((sum, path) => sum + readFileSync(join(directory, path)).length, 0);
  let count = 0;
  for (const rounds of [1, 1, 3]) {
    const node = await openNode(config, {
      clock: new QuickStartClock(),
      random: seededRandom(1),
      logger: silentLogger,
      onFatal: (error) => expect.unreachable(String(error)),
      signal: new AbortController().signal,
    });
    const kv = await openKv({ endpoints: [`127.0.0.1:${config.grpc.port}`], timeoutMs: 30_000 });
    for (let round = 1; round <= rounds; round += 1) {
      const before = logBytes();
      for (const end = count + ROUND; count < end; count += 1)
        await kv.set([count], valueOf(count));
      if (round < rounds) await waitFor('a checkpoint', () => logBytes() > before || undefined);
    }
    await kv[Symbol.asyncDispose]();
    await node.close();
  }
  return count;
}

/** Rejects if the node does not start. */
async function countRight(directory: string, count: number): Promise<number> {
  await using kv = await openKv({ path: directory, timeoutMs: 30_000 });
  let listed = 0;
  for await (const { key, value } of kv.list({ prefix: [] })) {
    if (value === valueOf(Number(key[0]))) listed += 1;
  }
  const entries = await Promise.all(
    Array.from({ length: count }, async (_, at) => await kv.get([at])),
  );
  return Math.min(listed, entries.filter(({ value }, at) => value === valueOf(at)).length);
}

/** WAL segments are preallocated with zeros. */
const usedBytes = (path: string) => readFileSync(path).findLastIndex((byte) => byte !== 0) + 1;
const at = (path: string, part: number) => Math.floor((usedBytes(path) - 1) * part);
const faults: Record<string, (path: string) => void> = {
  removed: (path) => rmSync(path),
  emptied: (path) => truncateSync(path),
  halved: (path) => truncateSync(path, at(path, 0.5)),
  'flipped early': (path) => flipBits(path, at(path, 0.1)),
  'flipped late': (path) => flipBits(path, at(path, 0.95)),
};

describe.concurrent.each([
  { name: 'a compacted log', compactAfterEntries: 100, isRebuilt: false },
  { name: 'a log that begins at the first entry', compactAfterEntries: 100_000, isRebuilt: true },
])('a single node with $name', ({ compactAfterEntries, isRebuilt }) => {
  let root = '';
  let count = 0;
  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'kvorum-damaged-'));
    count = await fill(join(root, 'whole'), compactAfterEntries);
  }, 180_000);
  afterAll(() => rmSync(root, { recursive: true }));

  /** Returns 'whole', 'refused', or a description of the problem. */
  async function outcomeOf(file: string, fault: (path: string) => void): Promise<string> {
    const directory = mkdtempSync(join(root, 'copy-'));
    cpSync(join(root, 'whole'), directory, { recursive: true });
    fault(join(directory, file));
    const before = contentsIn(join(directory, 'state'));
    try {
      const right = await countRight(directory, count);
      return right === count ? 'whole' : `${right} of ${count} entries`;
    } catch (error) {
      if (exitCodeOfNode(error) !== exitCodes.corruption) return String(error);
      if (!/runbook|restore|put back/i.test(String(error))) return `no advice: ${String(error)}`;
      // An intact state is opened, and so rewritten, before the log is read. Restoring the damaged file must then
      // recover everything.
      const isUntouched =
        JSON.stringify(contentsIn(join(directory, 'state'))) === JSON.stringify(before);
      if (file.startsWith('state') && isUntouched) return 'refused';
      // LevelDB has replayed what was left of its log; the broken remainder is kept beside it.
      if (String(error).includes('the state is behind the log') && file.endsWith('.log')) {
        const damaged = before[file.slice('state/'.length)];
        const kept = Object.values(contentsIn(join(directory, 'state')));
        return damaged === '' || kept.includes(damaged ?? '') ? 'refused' : 'destroyed';
      }
      cpSync(join(root, 'whole', file), join(directory, file));
      const right = await countRight(directory, count).catch(String);
      return right === count ? 'refused' : `destroyed: ${right}`;
    } finally {
      rmSync(directory, { recursive: true });
    }
  }

  test('has all its data or refuses, whichever file is damaged', async () => {
    const files = filesIn(join(root, 'whole')).filter(
      // With an uncompacted log, only damage to the state behaves differently.
      (file) => !isRebuilt || (file.startsWith('state') && !/(LOG|LOG\.old|LOCK)$/.test(file)),
    );
    expect(files.join(' ')).toMatch(/\.ldb.*\.log.*CURRENT.*MANIFEST/);
    const outcomes: string[] = [];
    for (const file of files) {
      const isEmpty = usedBytes(join(root, 'whole', file)) === 0;
      for (const [name, fault] of Object.entries(faults).slice(0, isEmpty ? 1 : undefined)) {
        outcomes.push(`${file} ${name}: ${await outcomeOf(file, fault)}`);
      }
    }
    const allowed = isRebuilt ? /: whole$/ : /: (whole|refused)$/;
    expect(outcomes.filter((outcome) => !allowed.test(outcome))).toEqual([]);
    expect(outcomes.some((outcome) => outcome.endsWith('refused'))).toBe(!isRebuilt);
  }, 600_000);
});

/** The faults that flip bits, on fake nodes with real files. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { catalog } from '../../../../verify/chaos/faults/catalog.ts';
import type { FaultKind } from '../../../../verify/chaos/faults/catalog.ts';
import type { FaultContext } from '../../../../verify/chaos/faults/fault.ts';
import { seededRandom } from '../../../support/seeded-random.ts';

const [oldLog, newLog, table] = ['wal/1.wal', 'wal/2.wal', 'state/ab/000005.ldb'];
const files = [oldLog, newLog, table, 'wal/durable.hint', 'state/ab/LOG'];
const content = 'a frame with the probe key'.padStart(200);
const nothing = (): void => undefined;

/** Returns the files that have changed. */
async function inject(kind: FaultKind, logged: string): Promise<readonly string[]> {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-flips-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const nodes = ['n1', 'n2', 'n3'].map((name) => {
    const dataDirectory = join(directory, name);
    for (const path of files.map((file) => join(dataDirectory, file))) {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, content);
    }
    return {
      name,
      dataDirectory,
      logFromNow: () => () => logged,
      kill: nothing,
      stop: nothing,
      start: nothing,
      appendToLog: nothing,
    };
  });
  const cluster = {
    nodes,
    leader: () => ({ node: nodes[0] }),
    recovered: nothing,
    allVote: nothing,
    scrub: nothing,
    ready: nothing,
  };
  await catalog[kind].fault({
    cluster,
    random: seededRandom(1),
    note: nothing,
  } as unknown as FaultContext);
  return nodes.flatMap(({ dataDirectory }) =>
    files.filter((file) => readFileSync(join(dataDirectory, file), 'latin1') !== content),
  );
}

test('each kind changes one file of its targets', async () => {
  expect(await inject('damaged-old-logs', 'the log is damaged')).toEqual([oldLog, oldLog]);
  expect(await inject('damaged-log', 'the log is damaged')).toEqual([
    expect.stringMatching(/\.wal$/),
  ]);
  expect(await inject('damaged-state', 'the state is damaged')).toEqual([table]);
});

test('detects nodes that never notice their damage', async () => {
  await expect(inject('damaged-log', 'node started')).rejects.toThrow('no node noticed');
});

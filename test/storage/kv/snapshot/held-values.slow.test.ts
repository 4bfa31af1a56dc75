/** A copy of the state keeps its value files on disk, so collecting them would take space and free none. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { silentLogger } from '../../../../base/logger.ts';
import type { ValueLogEngine } from '../../../../storage/engine/value-log/value-log-engine.ts';
import { KvStateMachine, stateMachineDefaults } from '../../../../storage/kv/state-machine.ts';
import { TurningClock } from '../../../support/manual-clock.ts';
import { applyHistory, finishMigration, LAST } from '../../../support/storage/format-5.ts';
import { atomic, entryOf, setOf } from '../../../support/storage/kv-fixture.ts';
import { openLevelDirectory } from '../../../support/storage/level-directory.ts';
import { metaAt } from '../../../support/storage/machine-snapshots.ts';

async function openWithGarbage() {
  const path = mkdtempSync(join(tmpdir(), 'kvorum-held-'));
  const clock = new TurningClock();
  const directory = await openLevelDirectory(path);
  const deps = { directory, clock, logger: silentLogger, onFatal: () => undefined };
  const machine = await KvStateMachine.open(stateMachineDefaults, deps);
  onTestFinished(async () => {
    await machine.close();
    rmSync(path, { recursive: true });
  });
  applyHistory(machine, LAST);
  await finishMigration(machine, clock);
  const value = { bytes: Buffer.alloc(3000), encoding: 'bytes' } as const;
  for (const key of ['kept', 'replaced', 'replaced']) {
    machine.apply([entryOf(machine.lastApplied + 1, atomic({ mutations: [setOf([key], value)] }))]);
    await machine.checkpoint();
  }
  const engine = directory.engine as ValueLogEngine;
  await engine.survey([...engine.fileLengths.keys()]);
  return { path, machine, engine };
}

type Node = Awaited<ReturnType<typeof openWithGarbage>>;

test.each<[string, (node: Node) => Promise<() => unknown> | (() => unknown)]>([
  [
    'linked files',
    async ({ engine, path }) => {
      const links = await engine.linkFiles(join(path, 'links'));
      return () => links.release?.();
    },
  ],
  [
    'the records of a backup',
    ({ machine }) => {
      const records = machine.openRecords();
      return () => records.close();
    },
  ],
  [
    'a snapshot of records',
    ({ machine }) => {
      const source = machine.openSnapshot(metaAt({ index: machine.lastApplied }));
      return () => source.close();
    },
  ],
])('a copy as %s spares the value files from its first moment to its end', async (_, begin) => {
  const node = await openWithGarbage();
  const { files } = node.engine.garbage;
  expect(files).not.toEqual([]);
  const end = await begin(node);
  expect(node.engine.garbage.files).toEqual([]);
  await end();
  expect(node.engine.garbage.files).toEqual(files);
});

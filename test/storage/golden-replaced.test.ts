/** golden/state-5-replaced has a replaced default database, and the log entry that undoes that. It is never regenerated. */
import { cp, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { decodeCommand } from '../../storage/index.ts';
import { encodeKey } from '../../api/model/index.ts';
import { DrivenMachine } from '../support/storage/driven-machine.ts';
import { openLevelDirectory } from '../support/storage/level-directory.ts';

test('a replacement that an earlier build stored is in force, and can be undone', async () => {
  const golden = join(import.meta.dirname, 'golden', 'state-5-replaced');
  const directory = await mkdtemp(join(tmpdir(), 'kvorum-golden-'));
  onTestFinished(async () => await rm(directory, { recursive: true }));
  await cp(join(golden, 'state'), directory, { recursive: true });
  const driven = await DrivenMachine.open(await openLevelDirectory(directory));
  const read = (database: number) => driven.machine.get(database, encodeKey(['k']))?.value.bytes[0];
  expect([read(0), read(2)]).toEqual([11, 10]);
  driven.apply(decodeCommand(await readFile(join(golden, 'undo-entry'))));
  expect([read(0), read(3)]).toEqual([10, 11]);
  await driven.machine.close();
});

/** golden/hold.json has the load of a held copy, its release, and the stored hold. The file is never regenerated. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { clusterVersionOf, decodeCommand, encodeCommand } from '../../storage/index.ts';
import { versionOfRecords } from '../../storage/kv/load/load-version.ts';
import { decodeHold, encodeHold } from '../../storage/kv/queue/hold-record.ts';
import { isValidRecord } from '../../storage/kv/validation/record-checks.ts';
import { DrivenMachine, term } from '../support/storage/driven-machine.ts';
import { storeOf } from '../support/storage/every-record.ts';

test('a hold of cluster version 7 is stored, read and released as it was written', async () => {
  const path = join(import.meta.dirname, 'golden/hold.json');
  const { load, release, key, record } = JSON.parse(await readFile(path, 'utf8'));
  const driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 7 });
  const replay = (text) => {
    const bytes = Buffer.from(text, 'base64');
    const command = decodeCommand(bytes);
    expect(Buffer.from(encodeCommand(command))).toEqual(bytes);
    expect(driven.apply(command)).toMatchObject({ outcome: 'done' });
    return clusterVersionOf(command);
  };
  expect(load.map(replay)).toEqual([6, 7, 6]);
  await driven.restart();
  expect((await storeOf(driven)).get(key)).toBe(record);
  expect(driven.machine.holdOf(1)).toEqual({ stamp: 42, schedules: ['billing', 'é'] });
  // A move takes the record only to a group that holds the jobs back too.
  expect([isValidRecord(key, record), versionOfRecords([[key, record]])]).toEqual([true, 7]);
  expect(replay(release)).toBe(7);
  expect((await storeOf(driven)).has(key)).toBe(false);
});

test('a hold with an origin is read as it was written', () => {
  const record = '42 YQ Yg,c2hvcA,7 YQ';
  const origin = { name: 'shop', stamp: 7, schedules: ['a'] };
  expect(decodeHold(record)).toEqual({ stamp: 42, schedules: ['a', 'b'], origin });
  expect(encodeHold(decodeHold(record))).toBe(record);
});

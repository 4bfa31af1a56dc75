/** golden/groups.json has the log of a group that joins and takes a database, and its records. It is never regenerated. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { decodeCommand, decodeMessage, groupWire } from '../../storage/index.ts';
import { DrivenMachine, term } from '../support/storage/driven-machine.ts';

test('the log of a move that an earlier build wrote gives the same records, which open', async () => {
  const { log, records } = JSON.parse(
    await readFile(join(import.meta.dirname, 'golden', 'groups.json'), 'utf8'),
  );
  const driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 3 });
  for (const [now, command] of log) {
    driven.now = now;
    driven.apply(decodeCommand(Buffer.from(command, 'base64')));
  }
  await driven.restart();
  expect(records.map(([key]) => [key, driven.machine.findStored(key)])).toEqual(records);
  const { directory, slots } = driven.machine.catalog;
  expect([directory.serves(0), directory.serves(1), directory.groups.get(1).name]).toEqual([
    false,
    true,
    'g2',
  ]);
  expect(slots.offsetOf(1)).toBeGreaterThan(40);
});

test('at version 4, so does the log of a first group that was put back, reconnected and replaced', async () => {
  const { log, records } = JSON.parse(
    await readFile(join(import.meta.dirname, 'golden', 'groups-4.json'), 'utf8'),
  );
  const driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 4 });
  for (const [now, ownTerm, command] of log) {
    Object.assign(driven, { now, term: ownTerm });
    driven.apply(decodeCommand(Buffer.from(command, 'base64')));
  }
  await driven.restart();
  expect(records.map(([key]) => [key, driven.machine.findStored(key)])).toEqual(records);
  const { directory } = driven.machine.catalog;
  expect(directory.identity.fence).toBe('replaced');
  expect(directory.ownershipOf(0).asideMs).toBeGreaterThan(0);
});

test("at version 5, so does the log of an interrupted move, with the sender's position", async () => {
  const { log, records } = JSON.parse(
    await readFile(join(import.meta.dirname, 'golden', 'groups-5.json'), 'utf8'),
  );
  const driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 5 });
  for (const [now, command] of log) {
    driven.now = now;
    driven.apply(decodeCommand(Buffer.from(command, 'base64')));
  }
  await driven.restart();
  expect(records.map(([key]) => [key, driven.machine.findStored(key)])).toEqual(records);
  const { position } = driven.machine.catalog.directory.ownershipOf(0);
  expect(decodeMessage(groupWire.ScanPosition, position).entries).toBe(8);
});

/** An index or a schedule of cluster version 4 reaches a group whose nodes may not know how to maintain it (Y-3). */
import { expect, test } from 'vitest';
import { encodeKey, encodeWhere } from '../../../../api/model/index.ts';
import { readForLoad } from '../../../../storage/index.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { GroupWorld } from '../group-world.ts';

const definition = { name: 'by', prefix: encodeKey(['u']), fields: ['hash'], unique: true };
const raise = (group, version) => group.apply({ kind: 'raiseClusterVersion', term, version });

const schedule = {
  name: 'night',
  timeZone: 'UTC',
  topic: '',
  payload: Uint8Array.of(1),
  backoffMs: [],
  skipIfQueued: false,
};

test.each([
  { kind: 'createIndex', ...definition },
  { kind: 'createIndex', ...definition, depth: 1, where: encodeWhere({ deletedAt: null }) },
  { kind: 'setSchedule', cron: '0 22-2 * * *', ...schedule },
])('after $kind, the database moves only once the target has that version', async (command) => {
  const world = await GroupWorld.open(2, 3);
  const database = await world.create('shop', 'g1');
  raise(world.g1, 4);
  world.g1.apply({ database, ...command });
  let sentCount = 0;
  world.beforeCall = ({ step }) => (sentCount += step?.copy ? 1 : 0);
  await world.g1.administer({ move: { database, group: 'g2' } });
  await world.pass(1000);
  // A target of an earlier release would not refuse the batch.
  expect([world.ownersOf(database), sentCount]).toEqual([['g1'], 0]);
  raise(world.g2, 4);
  await world.whenSettled(database);
  expect(await world.g2.records('nq')).toEqual(await world.g1.records('nq'));
});

test.each([
  [4, 4, true],
  [4, 3, undefined],
  [3, 4, undefined],
])('restored from version %i into %i, it reads buffers: %s', async (from, to, readsBuffers) => {
  const [source, target] = [await DrivenMachine.open(), await DrivenMachine.open()];
  raise(source, from);
  raise(target, to);
  source.apply({ kind: 'createIndex', database: 0, ...definition });
  const actions = [{ kind: 'begin', name: 'copy' }];
  for await (const { action } of readForLoad(source.machine, 0)) actions.push(action);
  const id = '11111111-1111-4111-8111-111111111111';
  for (const [step, action] of actions.entries())
    target.apply({ kind: 'loadDatabase', id, step, action });
  expect(target.machine.indexes.all.map((index) => index.readsBuffers)).toEqual([readsBuffers]);
});

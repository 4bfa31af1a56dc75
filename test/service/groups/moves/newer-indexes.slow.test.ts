/** A restored index keeps its rule for buffers (Y-3). */
import { expect, test } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { readForLoad } from '../../../../storage/index.ts';
import { DrivenMachine } from '../../../support/storage/driven-machine.ts';

const definition = { name: 'by', prefix: encodeKey(['u']), fields: ['hash'], unique: true };

test.each([
  [4, 4, true],
  [4, 3, undefined],
  [3, 4, undefined],
])('restored from version %i into %i, it reads buffers: %s', async (from, to, readsBuffers) => {
  const source = await DrivenMachine.open(undefined, from);
  const target = await DrivenMachine.open(undefined, to);
  source.apply({ kind: 'createIndex', database: 0, ...definition });
  const actions = [{ kind: 'begin', name: 'copy' }];
  for await (const { action } of readForLoad(source.machine, 0)) actions.push(action);
  const id = '11111111-1111-4111-8111-111111111111';
  for (const [step, action] of actions.entries())
    target.apply({ kind: 'loadDatabase', id, step, action });
  expect(target.machine.indexes.all.map((index) => index.readsBuffers)).toEqual([readsBuffers]);
});

import { expect, test } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { DrivenMachine } from '../../../support/storage/driven-machine.ts';
import { atomic, bytesValue, setOf } from '../../../support/storage/kv-fixture.ts';

test('a long range does not hold up the ranges after it', async () => {
  const driven = await DrivenMachine.open();
  for (let number = 0; number < 3000; number += 1) driven.commit(setOf([0, number], bytesValue(1)));
  for (let first = 0; first <= 100; first += 1)
    driven.commit({ kind: 'deleteRange', key: encodeKey([first]), end: encodeKey([first, true]) });
  for (let step = 0; step < 3; step += 1)
    for (const command of await driven.findCleanup()) driven.apply(command);
  expect(driven.machine.tombstoneCount).toBe(1);
  await driven.cleanUp();
  expect(await driven.storedKeys('ur')).toEqual([]);
});

test('dropped databases take turns too', async () => {
  const driven = await DrivenMachine.open();
  const mutations = Array.from({ length: 1500 }, (_, number) => setOf([number], bytesValue(1)));
  for (const database of [1, 2]) {
    const id = `01234567-89ab-4cde-8f01-00000000000${database}`;
    driven.apply({ kind: 'createDatabase', id, name: `d${database}` });
    driven.apply(atomic({ database, mutations }));
    driven.apply({ kind: 'dropDatabase', id });
  }
  for (const database of [1, 2, 1, 2]) {
    const commands = await driven.findCleanup();
    expect(commands).toMatchObject([{ database }]);
    for (const command of commands) driven.apply(command);
  }
  expect(await driven.storedKeys('u')).toEqual([]);
});

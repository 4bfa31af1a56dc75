import { serialize } from 'node:v8';
import { expect, test } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { userDataPrefix } from '../../../../storage/index.ts';
import { IndexModel } from '../../../../verify/sim/indexes/index-model.ts';
import { modelKey, textOf } from '../../../../verify/sim/oracle/model/model-key.ts';

const own = (name) => textOf(encodeKey(['people', name]));

test('a build that meets two duplicates in one entry names the owner of the first value', () => {
  const tags = { a: ['x'], b: ['y', 'x'], c: ['y'] };
  const values = new Map(
    Object.entries(tags).map(([name, each]) => [
      modelKey(0, own(name)),
      { value: serialize({ tags: each }).toString('latin1') },
    ]),
  );
  const model = new IndexModel({ keys: [...values.keys()], latest: (key) => values.get(key) });
  const apply = (command) => model.apply(command, 1, () => true);
  const prefix = encodeKey(['people']);
  apply({ kind: 'createIndex', database: 0, name: 't', prefix, fields: ['tags[]'], unique: true });
  const [index] = model.all;
  model.onWritten(modelKey(0, own('c')));
  const keys = ['a', 'b'].map((name) => userDataPrefix(0) + own(name));
  apply({ kind: 'advanceIndex', id: index.id, term: 1, from: index.next, next: '', keys });
  expect(index.failedKeys).toEqual(['c', 'b'].map((name) => modelKey(0, own(name))));
});

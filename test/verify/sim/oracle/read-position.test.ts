import { expect, test } from 'vitest';
import { KvModel } from '../../../../verify/sim/oracle/model/kv-model.ts';
import { positionOf } from '../../../../verify/sim/oracle/read-position.ts';

test('a read at a versionstamp that no entry has matches no position', () => {
  const seen = [{ key: 'a', value: undefined, index: undefined }];
  expect(positionOf(new KvModel(), seen, 0)).toBe(0);
  expect(positionOf(new KvModel(), seen, Number.NaN)).toBeUndefined();
  expect(positionOf(new KvModel(), [], Number.NaN)).toBeUndefined();
});

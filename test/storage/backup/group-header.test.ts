import { expect, test } from 'vitest';
import { isGroupHeader } from '../../../storage/backup/format/group-header.ts';

test('the header of a group has the fields that releases 0.3.0 and 0.4.0 store', () => {
  const stored = `{"rootId":"${'a'.repeat(32)}","number":1,"name":"g2","version":7,"names":["g1","g2"],"residences":[[1,1]],"owned":[1]}`;
  expect(isGroupHeader(JSON.parse(stored))).toBe(true);
});

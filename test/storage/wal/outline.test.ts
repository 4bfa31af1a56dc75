import { expect, test } from 'vitest';
import { LogOutline, membershipRun } from '../../../storage/wal/outline.ts';
import { makeHardState, makeMembership } from '../../support/wal/log-fixtures.ts';

test('a compaction does not hide that the stored outline lacks memberships (W-17)', () => {
  const membership = makeMembership();
  const outline = new LogOutline({
    hardState: makeHardState(1, 9),
    base: { index: 0, term: 0 },
    lastIndex: 9,
    terms: [[1, 1]],
    memberships: [membershipRun({ index: 6, membership })],
  });
  outline.moveBase({
    base: { index: 2, term: 1 },
    membership: { index: 1, membership },
    isRebase: false,
  });
  expect(outline.findStart(5)).toBeUndefined();
  expect(outline.findStart(6)?.membership.index).toBe(6);
});

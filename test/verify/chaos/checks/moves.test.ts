import { expect, test } from 'vitest';
import { GroupStatus, MoveStatus } from '../../../../protos/gen/admin.ts';
import {
  checkVersionstamps,
  findUnfinished,
  OwnerChecker,
  resultOf,
} from '../../../../verify/chaos/checks/moves.ts';

test.each([
  ['a move', ['g1', 'g2', 'g2'], true],
  ['a source that goes on serving', ['g2', 'g1'], false],
  ['a third owner', ['g3'], false],
  ['no move at all', ['g1'], false],
])('the owner checker decides on %s', (_, claims, passed) => {
  const checker = new OwnerChecker('g1');
  checker.permit('g2');
  for (const group of claims) checker.onClaim(group, 0);
  expect(checker.result().passed).toBe(passed);
});

test.each([
  [Infinity, false],
  [30, true],
  [15, false],
])(
  'after a rest, only a request that may still arrive permits a move (until %d)',
  (until, passed) => {
    const checker = new OwnerChecker('g1');
    checker.permit('g2', until);
    checker.onRest(10);
    checker.onClaim('g2', 20);
    expect(checker.result().passed).toBe(passed);
  },
);

test('a versionstamp that repeats or falls is caught', () => {
  const verdicts = ['03', '02', '01'].map((next) => checkVersionstamps(['02', next]).passed);
  expect(verdicts).toEqual([true, false, false]);
});

test('a stuck move, a lost owner, a silent group and a leftover copy are caught', () => {
  const group = { ...GroupStatus.decode(new Uint8Array()), name: 'g2' };
  const move = {
    ...MoveStatus.decode(new Uint8Array()),
    database: 'a',
    to: 'g2',
    phase: 'copying',
  };
  expect(findUnfinished({ groups: [group], moves: [], ownerless: [] })).toEqual([]);
  const groups = [
    { ...group, copies: 2 },
    { ...group, problem: 'no leader' },
  ];
  const findings = findUnfinished({ groups, moves: [move], ownerless: ['b'] });
  expect(findings).toEqual([
    'a still moves to g2 (copying)',
    'b has no owner',
    'g2 keeps 2 copies',
    'no leader',
  ]);
  expect(resultOf('moves end', findings, [2, 'groups']).passed).toBe(false);
});

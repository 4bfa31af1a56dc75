import { expect, test } from 'vitest';
import { findIntervals, type RepositoryObject } from '../../../../storage/backup/index.ts';
import { upToLogEnd, WriteHistory } from '../../../../verify/chaos/checks/restores.ts';
import type { Atomic, Mutation, Operation } from '../../../../verify/sim/linearizability/index.ts';

const add = { kind: 'sum', key: 'count', operand: 1 } as const;
const entry = (key: string, value: string | number, versionstamp: string) => ({
  key,
  value,
  versionstamp,
});

function write(client: number, mutation: Mutation, outcome: Atomic['outcome']): Operation {
  const marker = { kind: 'set', key: `m${client}`, value: 'v' } as const;
  return {
    kind: 'atomic',
    client,
    invokedAt: 0,
    checks: [],
    mutations: [mutation, marker],
    outcome,
  };
}

const history = new WriteHistory();
history.add([
  write(1, add, { kind: 'committed', completedAt: 1, versionstamp: '01' }),
  write(2, add, { kind: 'unknown' }),
  write(3, add, { kind: 'notApplied', completedAt: 1 }),
  write(4, add, { kind: 'unknown' }),
  {
    kind: 'get',
    client: 5,
    invokedAt: 2,
    keys: ['m2'],
    outcome: { kind: 'read', completedAt: 3, entries: [entry('m2', 'v', '02')] },
  },
]);
const first = [entry('count', 1, '01'), entry('m1', 'v', '01')];
const second = [entry('count', 2, '02'), entry('m1', 'v', '01'), entry('m2', 'v', '02')];

test('the state at each versionstamp passes, with the unknown writes that were applied', () => {
  expect(history.findDifference('01', first)).toBeUndefined();
  expect(history.findDifference('02', second)).toBeUndefined();
  const late = [entry('count', 3, '03'), ...second.slice(1), entry('m4', 'v', '03')];
  expect(history.findDifference('03', late)).toBeUndefined();
});

test.each([
  ['stops one commit early', '02', first],
  ['goes one commit too far', '01', second],
  ['applies a commit twice', '01', [entry('count', 2, '01'), entry('m1', 'v', '01')]],
  ['changes a versionstamp', '01', [entry('count', 1, '00'), entry('m1', 'v', '01')]],
  ['has a write that failed', '01', [...first, entry('m3', 'v', '01')]],
])('a restore that %s is caught', (_, versionstamp, restored) => {
  expect(history.findDifference(versionstamp, restored)).toMatch('but is restored as');
});

const stored = (kind: string, from: number, to = from) =>
  ({
    kind,
    savedAt: 0,
    first: { index: from, time: 0 },
    last: { index: to, time: 0 },
  }) as RepositoryObject;

test('a full backup ahead of the log is a gap only once the log goes on without joining it', () => {
  expect(upToLogEnd([stored('full', 7)])).toHaveLength(1);
  const ahead = [stored('full', 7), stored('log', 8, 20), stored('full', 22)];
  expect(findIntervals(ahead)).toHaveLength(2);
  expect(findIntervals(upToLogEnd(ahead))).toHaveLength(1);
  expect(findIntervals(upToLogEnd([...ahead, stored('log', 21, 30)]))).toHaveLength(1);
  expect(findIntervals(upToLogEnd([...ahead, stored('log', 23, 30)]))).toHaveLength(2);
});

import { expect, test } from 'vitest';
import { latestClusterVersion } from '../../../../api/model/index.ts';
import { chooseFloor } from '../../../../storage/backup/restore/floor.ts';
import {
  canContinue,
  chooseQuota,
  versionstampOf,
} from '../../../../storage/backup/restore/index.ts';

const later = 2 ** 32;
const hourMs = 3_600_000;
const savedAt = Date.UTC(2030, 0);

/** A backup of g1 up to entry 100. With `jumps`, its group jumped last at `savedAt`. */
function backupOf({ offset = 0, group = 0, sealedIndex = 0, jumps = false } = {}) {
  const slots = {
    offsetOf: () => offset,
    ownOffsetOf: () => offset,
    groupOffset: 0,
    jumps: { clockMs: savedAt, anchor: 100, steps: [{ index: 0, offset: 0 }] },
  };
  const directory = {
    ownNumber: group,
    serves: () => sealedIndex === 0,
    ownershipOf: () => ({ sealedIndex }),
  };
  const machine = {
    lastApplied: 100,
    clusterVersion: jumps ? latestClusterVersion : 4,
    catalog: { slots, directory },
  };
  return {
    machine,
    header: { clusterId: 'own' },
    versionstamp: '00000000000000640002',
    time: savedAt,
  };
}

test.each([
  ['the same log', {}, {}, undefined],
  ['another cluster', {}, { clusterId: 'other' }, 100 + later],
  ['a cluster that was put back', {}, { commitIndex: 99 }, 100 + later],
  ['another group', {}, { group: 'g2' }, 100 + later],
  ['the first group, from another group', { group: 1 }, {}, 100 + later],
  ['the same log, after a move', { offset: 5000 }, {}, 5100 + later],
  ['another group, within a move', { sealedIndex: 41 }, { group: 'g2' }, 40 + later],
  [
    'another cluster, an hour of elections later',
    { jumps: true },
    { clusterId: 'other' },
    100 + 1024 * hourMs + later,
  ],
])('the floor of a restore into %s', (_, backup, { group = 'g1', ...changes }, floor) => {
  const cluster = {
    clusterId: 'own',
    commitIndex: 100,
    ...changes,
  };
  const clock = { wall: () => savedAt + hourMs };
  expect(chooseFloor(backupOf(backup), 1, { cluster, group, clock })).toBe(floor);
});

test("the restored point has the database's offset, and keeps its order", () => {
  expect(versionstampOf(backupOf({ offset: 0x1000 }), 1)).toBe('00000000000010640002');
});

test.each([
  ['neither command has a floor', { floor: undefined }, undefined, true],
  ['only the second command needs a floor', { floor: undefined }, later, false],
  ['the state has advanced a little', { floor: 90 + later }, 100 + later, true],
  ['the state has used half of the margin', { floor: later / 2 }, 100 + later, false],
  ['the load has another name', { floor: later, name: 'other' }, later, false],
  ['the load is in another group', { floor: later, group: 'g2' }, later, false],
])('whether a load continues if %s', (_, begun, floor, continues) => {
  const target = { name: 'copy', group: 'g1' };
  const source = { machine: backupOf().machine, database: 1, floor };
  expect(canContinue({ ...target, ...begun }, source, target)).toBe(continues);
});

const [limited, unlimited] = [{ bytes: 5 }, { bytes: 0 }];

test.each([
  [limited, undefined, 'set'],
  [unlimited, undefined, 'leave'],
  [limited, { quota: unlimited }, 'set'],
  [limited, { quota: { bytes: 9 } }, 'leave'],
  [limited, { quota: undefined }, 'unknown'],
])('the quota %j over %j', (saved, served, choice) => {
  expect(chooseQuota(saved, served)).toBe(choice);
});

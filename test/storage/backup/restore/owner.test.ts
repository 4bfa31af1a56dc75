import { expect, test } from 'vitest';
import { chooseOwner, type Sighting } from '../../../../storage/backup/restore/index.ts';
import { neverHeld, type Ownership } from '../../../../storage/index.ts';

/** Database 5 moves from group 0 to group 1. */
function seen(group: number, state: Ownership['state'], rest: Partial<Sighting> = {}): Sighting {
  const held = { ...neverHeld, state, epoch: 1, peer: 1 };
  const location = { database: 5, group: 0, target: 1 };
  return { group, held, location, isCovered: true, time: 100 + group, version: 1, ...rest };
}

const settled = { version: 2, location: { database: 5, group: 1, target: undefined } };
const early = { isCovered: false };

test.each([
  ['during the copy', [seen(0, 'leaving'), seen(1, 'arriving')], 0],
  ['between seal and activation', [seen(0, 'sealed'), seen(1, 'arriving')], 0],
  ["if the target's clock is ahead", [seen(0, 'departed', settled), seen(1, 'arriving')], 0],
  ['after an abort', [seen(0, 'sealed'), seen(1, 'stale')], 0],
  ['after the activation', [seen(0, 'sealed'), seen(1, 'owned')], 1],
  ["if the source's backup lags", [seen(0, 'leaving'), seen(1, 'owned')], 1],
  ["if the target's backup lags", [seen(0, 'sealed'), seen(1, 'arriving', early)], undefined],
  ["without the target's backup", [seen(0, 'departed')], undefined],
  ["without the source's backup", [seen(1, 'arriving')], undefined],
  ["if the owner's backup ends before", [seen(0, 'departed'), seen(1, 'owned', early)], undefined],
  [
    'if only a third group knows the move',
    [seen(0, 'owned'), seen(2, 'absent', settled)],
    undefined,
  ],
  [
    'after a drop',
    [seen(0, 'owned'), seen(1, 'absent', { version: 2, location: undefined })],
    undefined,
  ],
  [
    'with a later backup of it alone',
    [seen(0, 'owned'), seen(2, 'owned', { version: undefined })],
    2,
  ],
])('the group to restore from, %s', (_, all, group) => {
  expect(chooseOwner(all)?.group).toBe(group);
});

import * as wire from '../../../protos/gen/groups.ts';
import { decodeTerm, unknown } from '../codec-fields.ts';
import {
  createResident,
  enlist,
  mirror,
  putGroup,
  putResidence,
  swapData,
} from '../groups/directory-changes.ts';
import { fenceReplaced, fenceStale } from '../groups/fence.ts';
import { merge } from '../groups/merge.ts';
import { ended, executeMoveStep } from '../groups/move-steps.ts';
import { dropLoad, listLoaded } from '../groups/placed-load.ts';
import { everything, nothing, wholeDatabase, type Touches } from '../touches/touches.ts';
import type { Definitions } from './definition.ts';

export const groupCommands: Definitions<'changeGroups'> = {
  changeGroups: {
    encode: (command) => command,
    decode: ({ term, change }) => ({ kind: 'changeGroups', term: decodeTerm(term), change }),
    touches: ({ change }) => touchesOf(decodeChange(change)),
    apply(command, at, state) {
      const change = decodeChange(command.change);
      if (command.term !== at.term) return ended('notFound');
      switch (change.kind) {
        case 'enlist':
          return enlist(change.enlist, state);
        case 'putGroup':
          return putGroup(change.putGroup, state);
        case 'putResidence':
          return putResidence(change.putResidence, state);
        case 'create':
          return createResident(change.create, at, state);
        case 'listLoaded':
          return listLoaded(change.listLoaded, at, state);
        case 'dropLoad':
          return dropLoad(change.dropLoad, at, state);
        case 'mirror':
          return mirror(change.mirror, at, state);
        case 'merge':
          return merge(change.merge, state);
        case 'stale':
          return fenceStale(change.stale, state.catalog.directory);
        case 'replaced':
          return fenceReplaced(change.replaced, state.catalog.directory);
        case 'swap':
          return swapData(change.swap, at, state);
        case 'step':
          return executeMoveStep(change.step, at, state);
        case undefined:
          throw unknown('an unknown change of groups');
      }
    },
  },
};

function touchesOf({ kind, step }: wire.GroupChange): Touches {
  if (kind === 'swap' || step?.action === 'activate' || step?.action === 'claim')
    return { ...everything, movesSlots: true };
  // After a seal, no holder of a read lease may serve the database (Z-10).
  if (step?.action === 'seal' || step?.action === 'surrender') return wholeDatabase(step.database);
  // These may revoke a token, drop a database or stop the group.
  return ['mirror', 'merge', 'enlist', 'stale', 'replaced'].includes(kind ?? '')
    ? everything
    : nothing;
}

function decodeChange(bytes: Uint8Array): wire.GroupChange {
  try {
    return wire.GroupChange.decode(bytes);
  } catch (error) {
    throw unknown('a malformed change of groups', error);
  }
}

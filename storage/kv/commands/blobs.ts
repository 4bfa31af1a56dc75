/** These touch no read: they write only to blobs that no key owns. */
import { refused } from '../atomic.ts';
import { isBlobIdTaken } from '../blobs/blob-record.ts';
import { decodeCount, decodeTerm, encodeCount } from '../codec-fields.ts';
import type { Effects } from '../effects.ts';
import type { Executor } from '../executor.ts';
import type { BlobCommand } from '../model/blob.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import { nothing } from '../touches/touches.ts';
import type { Definitions } from './definition.ts';
import { withNewId } from '../groups/group-ids.ts';

export const blobCommands: Definitions<BlobCommand['kind'] | 'removeBlobs'> = {
  beginBlob: {
    storesMore: true,
    cost: () => ({ writes: 1, checks: 0, bytes: 0 }),
    encode: (command) => command,
    decode: (wire) => ({ kind: 'beginBlob', ...wire }),
    touches: () => nothing,
    apply,
  },
  writeBlob: {
    storesMore: true,
    cost: ({ data }) => ({ writes: 1, checks: 0, bytes: data.length }),
    encode: (command) => ({ ...command, blob: encodeCount(command.blob) }),
    decode: (wire) => ({ kind: 'writeBlob', ...wire, blob: decodeCount(wire.blob) }),
    touches: () => nothing,
    apply,
  },
  abortBlob: {
    storesMore: false,
    cost: () => 'exempt',
    encode: (command) => ({ ...command, blob: encodeCount(command.blob) }),
    decode: (wire) => ({ kind: 'abortBlob', ...wire, blob: decodeCount(wire.blob) }),
    touches: () => nothing,
    apply,
  },
  removeBlobs: {
    encode: (command) => ({ ...command, blobs: command.blobs.map(encodeCount) }),
    decode: ({ term, blobs, endsGrace }) => ({
      kind: 'removeBlobs',
      term: decodeTerm(term),
      blobs: blobs.map(decodeCount),
      ...(endsGrace && { endsGrace }),
    }),
    touches: () => nothing,
    apply: (command, at, { blobs }) => blobs.removeDue(command, at),
  },
};

function apply(command: BlobCommand, at: ApplyPosition, state: Executor): Effects {
  const { blobs, catalog } = state;
  const full = command.kind === 'abortBlob' ? undefined : state.findSizeRefusal(command.database);
  if (full !== undefined) return refused(full);
  const slot = catalog.slots.of(command.database);
  const execute = (newId?: number): Effects =>
    blobs.execute(command, slot, at, catalog.isLive(command.database), newId);
  const isTaken = (id: number): boolean => isBlobIdTaken(slot, id, state.findHead);
  return command.kind === 'beginBlob' ? withNewId(state, at.index, isTaken, execute) : execute();
}

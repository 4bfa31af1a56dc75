/** The leader's upkeep. It touches no read: it removes only what log time or a tombstone already hides. */
import { decodeTerm } from '../codec-fields.ts';
import { joinWrites } from '../effects.ts';
import { decodeReclaim, encodeReclaim } from '../ranges/reclaim-codec.ts';
import { nothing, onlyJumps } from '../touches/touches.ts';
import type { Definitions } from './definition.ts';
import { hasJumps, jumpForTerm } from '../apply-jumps.ts';
import { spacesAtRise } from '../results/old-replacements.ts';
import { countResults } from '../results/shares.ts';

export const maintenanceCommands: Definitions<
  'raiseClusterVersion' | 'expireEntries' | 'reclaimRanges'
> = {
  raiseClusterVersion: {
    encode: (command) => command,
    decode: (wire) => ({ kind: 'raiseClusterVersion', ...wire, term: decodeTerm(wire.term) }),
    touches: ({ reading }) => (reading === undefined ? nothing : onlyJumps),
    apply(command, at, state) {
      const reading = hasJumps(state) ? undefined : command.reading;
      const hadFullQuotas = state.hasFullQuotas;
      const spaces = state.hasResultSpaces
        ? undefined
        : spacesAtRise(state.catalog, state.version.current);
      const effects = state.version.raise(command, at);
      // Earlier measurements left out the idempotency keys.
      if (state.hasFullQuotas && !hadFullQuotas) state.usage.measureAgain(at.index);
      const jumped = jumpForTerm(reading, { ...at, sinceMs: 0 }, state);
      const writes = joinWrites(effects.writes, jumped);
      if (spaces === undefined || !state.hasResultSpaces) return { ...effects, writes };
      return { ...effects, writes: joinWrites(writes, state.catalog.assignResultSpaces(spaces)) };
    },
  },
  expireEntries: {
    encode: (command) => command,
    decode: (wire) => ({ kind: 'expireEntries', ...wire, term: decodeTerm(wire.term) }),
    touches: () => nothing,
    apply(command, at, state) {
      const pointers = state.draftPointers(at.now);
      const { result, writes } = state.expiries.expire(command, at, pointers);
      const counted = joinWrites(writes, countResults(writes, state.findUncached));
      const all = joinWrites(counted, state.blobs.track(writes.keys(), at.now));
      return state.withoutHidden({ result, writes: joinWrites(all, pointers?.writes) });
    },
  },
  reclaimRanges: {
    encode: encodeReclaim,
    decode: decodeReclaim,
    touches: () => nothing,
    apply(command, at, state) {
      const pointers = state.draftPointers(at.now);
      const { writes } = state.deletedRanges.reclaim(command, at, state.findHead, pointers);
      const unreported = joinWrites(state.track(writes, at.now), pointers?.writes);
      return { result: undefined, writes: new Map(), unreported };
    },
  },
};

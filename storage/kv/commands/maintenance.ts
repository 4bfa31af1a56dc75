/** The leader's upkeep. It touches no read: it removes only what log time or a tombstone already hides. */
import { decodeCount, decodeTerm } from '../codec-fields.ts';
import { joinWrites } from '../effects.ts';
import { nothing, onlyJumps } from '../touches/touches.ts';
import type { Definitions } from './definition.ts';
import { hasJumps, jumpForTerm } from '../apply-jumps.ts';
import { spacesAtRise } from '../migrations/old-replacements.ts';
import { countResults } from '../results/shares.ts';
import { asTerm } from '../../../base/brand.ts';
import type * as wire from '../../../protos/gen/storage.ts';
import type { ReclaimRangesCommand } from '../model/command.ts';
import { asBuffer, bytesOfText, textOfBytes } from '../model/keyspace.ts';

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

function encodeReclaim({ term, steps }: ReclaimRangesCommand): wire.IReclaimRanges {
  return {
    term,
    steps: steps.map(({ versionstamp, from, next, keys }) => ({
      versionstamp: Buffer.from(versionstamp, 'hex'),
      from: bytesOfText(from),
      next: bytesOfText(next),
      keys: keys.map((key) => bytesOfText(key)),
    })),
  };
}

function decodeReclaim({ term, steps }: wire.ReclaimRanges): ReclaimRangesCommand {
  return {
    kind: 'reclaimRanges',
    term: asTerm(decodeCount(term)),
    steps: steps.map(({ versionstamp, from, next, keys }) => ({
      versionstamp: asBuffer(versionstamp).toString('hex'),
      from: textOfBytes(from),
      next: textOfBytes(next),
      keys: keys.map((key) => textOfBytes(key)),
    })),
  };
}

/** The leader's upkeep. It touches no read: it removes only what log time or a tombstone already hides. */
import { decodeTerm } from '../codec-fields.ts';
import { joinWrites } from '../effects.ts';
import { decodeReclaim, encodeReclaim } from '../ranges/reclaim-codec.ts';
import { nothing } from '../touches/touches.ts';
import type { Definitions } from './definition.ts';

export const maintenanceCommands: Definitions<
  'raiseClusterVersion' | 'expireEntries' | 'reclaimRanges'
> = {
  raiseClusterVersion: {
    encode: (command) => command,
    decode: (wire) => ({ kind: 'raiseClusterVersion', ...wire, term: decodeTerm(wire.term) }),
    touches: () => nothing,
    apply: (command, at, { version }) => version.raise(command, at),
  },
  expireEntries: {
    encode: (command) => command,
    decode: (wire) => ({ kind: 'expireEntries', ...wire, term: decodeTerm(wire.term) }),
    touches: () => nothing,
    apply(command, at, state) {
      const { result, writes } = state.expiries.expire(command, at);
      const all = joinWrites(writes, state.blobs.track(writes.keys(), at.now));
      return state.withoutHidden({ result, writes: all });
    },
  },
  reclaimRanges: {
    encode: encodeReclaim,
    decode: decodeReclaim,
    touches: () => nothing,
    apply(command, at, state) {
      const { writes } = state.deletedRanges.reclaim(command, at, state.findHead);
      return { result: undefined, writes: new Map(), unreported: state.track(writes, at.now) };
    },
  },
};

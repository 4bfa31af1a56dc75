/** The effects of applying one entry: computed first as values, then written to the state. */
import type { CommandResult } from './model/command.ts';
import type { EncodedWrites } from './memtable/encoded-writes.ts';
import type { KeyText } from './model/keyspace.ts';
import type { Span } from './scan/range-scan.ts';
import type { RecordText } from './model/record.ts';

/** The new record per storage key, undefined for a deletion. The order is the same on every node. */
export type Writes = ReadonlyMap<KeyText, RecordText | undefined>;

export type Effects = {
  /** Undefined for an entry that carries no command. */
  readonly result: CommandResult | undefined;
  readonly writes: Writes;
  /** Ranges of user keys that are deleted, before `writes`. */
  readonly deletedRanges?: readonly Span[] | undefined;
  /** Further writes, which watches and change feeds do not see. */
  readonly unreported?: Writes;
};

/** Effects in encoded form. `writes` is reused, so receivers must not retain it. */
export type EncodedEffects = Pick<Effects, 'result' | 'deletedRanges'> & {
  readonly writes: EncodedWrites;
};

export const noWrites: Writes = new Map();

/** Looks up a storage key as of the last applied entry. */
export type FindRecord = (key: KeyText) => RecordText | undefined;

/** For a key in both, `later` wins. */
export function joinWrites(earlier: Writes, later: Writes = noWrites): Writes {
  if (earlier.size === 0) return later;
  return later.size === 0 ? earlier : new Map([...earlier, ...later]);
}

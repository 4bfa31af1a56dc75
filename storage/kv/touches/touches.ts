/**
 * What a log entry may change for the readers of a live database, found without applying it (G-7). Checks, sessions and
 * terms are ignored, so an entry also touches what it turns out not to write. Log time is left to unapplied-entries.ts.
 */
import type { DatabaseNumber } from '../../../base/brand.ts';
import type { KeyText } from '../model/keyspace.ts';
import { keysEnd, touchedPrefix } from '../model/keyspace.ts';
import type { Span } from '../scan/range-scan.ts';

/** Storage keys and ranges of them, with the database's number in place of its slot, as in a footprint. */
export type Touches = {
  readonly keys: readonly KeyText[];
  readonly spans: readonly Span[];
  readonly movesSlots?: true;
};

export const nothing: Touches = { keys: [], spans: [] };
/** A jump of versionstamps changes the keys that later entries write (N-10). */
export const onlyJumps: Touches = { ...nothing, movesSlots: true };
export const everything: Touches = { keys: [], spans: [{ start: '', end: keysEnd }] };

export function wholeDatabase(database: DatabaseNumber): Touches {
  const start = touchedPrefix(database);
  // Keys are latin1.
  return { keys: [], spans: [{ start, end: `${start}\u0100` }] };
}

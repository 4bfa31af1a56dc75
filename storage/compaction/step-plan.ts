/** Plans one step of compaction. LevelDB merges the tables that overlap a range into the next level, level by level. */
import { levelCount } from '../engine/table-set.ts';
import type { KeyRange, Table, TableSet } from '../engine/table-set.ts';
import { bytesOf } from './garbage-share.ts';

/** A step takes a table's whole range only if at most this much lies below it. */
const belowBytesMax = 32 * 1024 * 1024;
const allKeys = { first: '', last: '\uffff' };

export type Step = {
  readonly range: KeyRange;
  /** The tables that LevelDB is expected to rewrite. */
  readonly inputs: readonly Table[];
};

/** Returns a step that rewrites `table`, which is one of `tables`. Only its keys `within` need to go all the way down. */
export function planStep(table: Table, tables: TableSet, within: KeyRange = table): Step {
  const deeper = (keys: KeyRange): readonly Table[] => tables.overlapping(keys, table.level + 1);
  const part = {
    first: within.first > table.first ? within.first : table.first,
    last: within.last < table.last ? within.last : table.last,
  };
  // With nothing to merge into, a narrow range may leave the table as it is.
  const keys = deeper(part).length > 0 ? part : table;
  // A table of an upper level can span the whole state. One key of it is enough to move it down a level.
  const isWide = bytesOf(deeper(keys)) > belowBytesMax;
  const range = { first: keys.first, last: isWide ? keys.first : keys.last };
  // The tables of level 0 overlap each other, and go down together.
  let moved = tables.inLevel(0, allKeys);
  const inputs = [moved];
  for (let level = 1; level < levelCount; level += 1) {
    inputs.push(
      tables.inLevel(
        level,
        moved.reduce<KeyRange>((a, b) => hullOf(a, b), range),
      ),
    );
    moved = tables.inLevel(level, range);
  }
  return { range, inputs: inputs.flat() };
}

function hullOf(a: KeyRange, b: KeyRange): KeyRange {
  return { first: a.first < b.first ? a.first : b.first, last: a.last > b.last ? a.last : b.last };
}

/** Plans one step of compaction. LevelDB merges the tables that overlap a range into the next level, level by level. */
import type { KeyRange, SurveyedTable } from './table-survey.ts';

/** A step takes a table's whole range only if at most this much lies below it. */
const belowBytesMax = 32 * 1024 * 1024;
const levelCount = 7;

export type Step = {
  readonly range: KeyRange;
  /** The tables that LevelDB is expected to rewrite. */
  readonly inputs: readonly SurveyedTable[];
};

/** Returns a step that rewrites `table`, which is one of `tables`. */
export function planStep(table: SurveyedTable, tables: readonly SurveyedTable[]): Step {
  const below = tables.filter((each) => each.level > table.level && overlaps(each, table));
  // A table of an upper level can span the whole state. One key of it is enough to move it down a level.
  const isWide = below.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) > belowBytesMax;
  const range = { first: table.first, last: isWide ? table.first : table.last };
  const inputs: SurveyedTable[] = [];
  let above: readonly KeyRange[] = [];
  for (let level = 0; level < levelCount; level += 1) {
    const ofLevel = tables.filter((each) => each.level === level);
    // The tables of level 0 overlap each other, and go down together.
    const moved = ofLevel.filter((each) => level === 0 || overlaps(each, range));
    const merged = [range, ...above];
    inputs.push(...ofLevel.filter((each) => level === 0 || overlapsHull(each, merged)));
    above = moved;
  }
  return { range, inputs };
}

function overlaps(a: KeyRange, b: KeyRange): boolean {
  return a.first <= b.last && b.first <= a.last;
}

function overlapsHull(table: KeyRange, ranges: readonly KeyRange[]): boolean {
  return (
    ranges.some(({ last }) => table.first <= last) &&
    ranges.some(({ first }) => first <= table.last)
  );
}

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

/** Returns a step that rewrites `table`, which is one of `tables`. Only its keys `within` need to go all the way down. */
export function planStep(
  table: SurveyedTable,
  tables: readonly SurveyedTable[],
  within: KeyRange = table,
): Step {
  const deeper = tables.filter(({ level }) => level > table.level);
  const part = {
    first: within.first > table.first ? within.first : table.first,
    last: within.last < table.last ? within.last : table.last,
  };
  // With nothing to merge into, a narrow range may leave the table as it is.
  const keys = deeper.some((each) => overlaps(each, part)) ? part : table;
  const below = deeper.filter((each) => overlaps(each, keys));
  // A table of an upper level can span the whole state. One key of it is enough to move it down a level.
  const isWide = below.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) > belowBytesMax;
  const range = { first: keys.first, last: isWide ? keys.first : keys.last };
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

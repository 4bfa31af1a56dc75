/** Mutants of the repair of a damaged log. */
import type { SimMutant } from './apply-mutant.ts';
import { rottingLogs } from './stages.ts';

const common = { stage: rottingLogs, seedsMax: 400 };

export const logRepairMutants: readonly SimMutant[] = [
  {
    rule: 'W-17: a log whose end is erased is repaired',
    file: 'storage/wal/damaged-log',
    find: `(await log.#isEndKnown())`,
    replace: `true`,
    ...common,
  },
  {
    rule: 'W-17: the frames after the summary are ignored',
    file: 'storage/wal/damaged-log',
    find: `this.outline.applyBatch(`,
    replace: `void (`,
    ...common,
  },
  {
    rule: 'W-17: a repair forgets the vote',
    file: 'storage/wal/log-repair',
    find: `votedFor: undefined } : own;`,
    replace: `votedFor: undefined } : { term: own.term, votedFor: undefined };`,
    ...common,
  },
  {
    rule: 'W-18: the log is cut beyond the checkpoint',
    file: 'storage/wal/log-repair',
    find: `Math.max(included, outline.base.index)`,
    replace: `outline.lastIndex`,
    ...common,
  },
  {
    rule: 'W-19: an entry of another term counts as a copy',
    file: 'storage/wal/log-repair',
    find: `holds(outline, entry) &&`,
    replace: `entry.index <= outline.lastIndex &&`,
    ...common,
  },
  {
    rule: 'W-19: an entry is dropped because no peer sends it',
    file: 'storage/wal/log-repair',
    find: `parts.some((part) => rulesOut(part, lost))`,
    replace: `true`,
    ...common,
  },
];

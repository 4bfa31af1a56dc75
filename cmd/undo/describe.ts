/** The text of an undo's preview and result. */
import { longCountOf } from '../../base/format.ts';
import type { Keys, UndoReport } from '../../tools/undo/index.ts';

/** More examples get a line each. */
export const examplesInLine = 3;

const changeLabels = {
  restored: ['to restore', 'restored'],
  reverted: ['to revert', 'reverted'],
  removed: ['to delete', 'deleted'],
} as const;

const leftLabels = {
  writtenSince: 'written since',
  tied: 'committed with such a key',
  tooLarge: 'too large for one commit',
  refused: 'refused',
} as const;

/** `place` completes "a key …", as in "under orders/". */
export function describeReport(report: UndoReport, place: string): string {
  const { commits, database, from, to, isWritten, alreadyUndone, expired, left } = report;
  const span = `to keys ${place} in the database ${database}, from ${from} to ${to}`;
  if (commits === 0) return `No commit ${span} matches.`;
  const changesOf = (changes: UndoReport['inside']): readonly string[] =>
    (['restored', 'reverted', 'removed'] as const).flatMap((kind) =>
      linesOf(changeLabels[kind][isWritten ? 1 : 0], changes[kind]),
    );
  const stays = (['writtenSince', 'tied', 'tooLarge', 'refused'] as const).flatMap((reason) =>
    linesOf(leftLabels[reason], left[reason]),
  );
  const notes = [
    alreadyUndone > 0 && `An earlier undo has taken back ${longCountOf(alreadyUndone, 'commit')}.`,
    expired > 0 && `Not brought back, because expired by now: ${longCountOf(expired, 'entry')}.`,
    left.tied.count + left.tooLarge.count > 0 &&
      `--partial splits these commits, and undoes up to ${longCountOf(left.tied.count + left.tooLarge.count, 'more key')}.`,
  ].filter((note) => note !== false);
  return [
    [`${isWritten ? 'Undo' : 'Preview'} of ${longCountOf(commits, 'commit')} ${span}`],
    section(`Keys ${place}:`, changesOf(report.inside)),
    section('Other keys of the same commits:', changesOf(report.outside)),
    section(`Not undone, in ${longCountOf(report.commitsLeft, 'commit')}:`, stays),
    notes,
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

function section(heading: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [heading, ...lines];
}

function linesOf(label: string, { count, examples }: Keys): readonly string[] {
  if (count === 0) return [];
  const head = `${count.toLocaleString('en-US').padStart(9)}  ${label}:`;
  const more = count > examples.length ? ['…'] : [];
  const isShort = examples.length <= examplesInLine && examples.every(({ message }) => !message);
  if (isShort) return [`${head} ${[...examples.map(({ path }) => path), ...more].join(', ')}`];
  const lines = examples.map(({ path, versionstamp, message }) =>
    [path, versionstamp, message ?? []].flat().join('  '),
  );
  return [head, ...[...lines, ...more].map((line) => `${' '.repeat(13)}${line}`)];
}

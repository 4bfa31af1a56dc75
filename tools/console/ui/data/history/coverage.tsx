import type { ReactNode } from 'react';
import type { Covered } from '../../../server/history/types.ts';
import { formatDateTime, Notice } from '../../components/index.ts';

export function Gaps({ coverage }: { coverage: Covered }): ReactNode {
  return coverage.gaps.map(({ fromMs, toMs, cause }, at) => (
    <Notice key={at} tone="warning" title="The history has a gap.">
      Changes {fromMs === null ? 'before' : `from ${formatDateTime(fromMs)} to`}{' '}
      {formatDateTime(toMs)} may be missing: {cause}.
    </Notice>
  ));
}

export function Retained({ coverage }: { coverage: Covered }): ReactNode {
  const { retainedFromMs, toMs } = coverage;
  return (
    <p className="muted history-note">
      {describeBeginning(retainedFromMs)} Read up to {formatDateTime(toMs)}.
    </p>
  );
}

function describeBeginning(retainedFromMs: number | null): string {
  if (retainedFromMs === null) return 'The node has not said where its history begins.';
  if (retainedFromMs === 0) return 'The retained history begins at the creation of the database.';
  return `The retained history begins at ${formatDateTime(retainedFromMs)}.`;
}

/** Never says more than was read. */
export function describeSilence({ fromMs, gaps }: Covered): string {
  if (gaps.length > 0) return 'No changes outside the gap';
  return fromMs === null ? 'No changes' : `No changes since ${formatDateTime(fromMs)}`;
}

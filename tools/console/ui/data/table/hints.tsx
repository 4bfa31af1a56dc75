/** Why a filter may have matched nothing. */
import type { ReactNode } from 'react';
import type { Hint } from '../../../server/search/types.ts';
import { Visible } from '../text.tsx';
import { nameOf } from './filters.tsx';

const causes: Readonly<Record<Hint['kind'], string>> = {
  numbersAsText:
    'holds numbers as text, which is not compared as a number. Import the file again with the type number for it.',
  emptyText: 'holds the empty text "", which counts as set. To find those entries, filter by = "".',
  otherSpelling:
    'holds that text in another letter case, or with spaces around it. Try “contains”.',
  absent: 'is in none of the first entries. Check its spelling and letter case.',
};

export function Hints({ hints }: { hints: readonly Hint[] }): ReactNode {
  return hints.map(({ field, kind }, at) => (
    <p key={at}>
      <code>
        <Visible text={nameOf(field)} />
      </code>{' '}
      {causes[kind]}
    </p>
  ));
}

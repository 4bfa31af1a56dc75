import type { ReactNode } from 'react';
import type { Index } from '../../server/indexes/types.ts';
import { formatDuration } from '../components/index.ts';

type Props = Pick<Index, 'permille' | 'remainingMs'> & { label: string };

export function ProgressBar({ label, permille, remainingMs }: Props): ReactNode {
  if (permille === undefined) return null;
  return (
    <>
      <progress aria-label={label} value={permille} max={1000} />
      {remainingMs !== undefined && (
        <span className="muted">
          about {formatDuration(1000 * Math.ceil(remainingMs / 1000))} left
        </span>
      )}
    </>
  );
}

/**
 * The one way to show a reading (api/reading.ts): a spinner, a steady error, or the children with the data. Old data
 * stays, below a notice with its age and the reason, and none of its badges is green.
 *
 *   <Show reading={issuers}>{(rows) => …}</Show>
 *
 * Whatever says "none" or "healthy" belongs in the children.
 */
import { use } from 'react';
import type { ReactNode } from 'react';
import { ConsoleErrorContext } from '../api/reading.ts';
import type { Reading } from '../api/reading.ts';
import { IsOldContext } from './badge.tsx';
import { formatClock } from './format.ts';
import { ErrorState, Loading, Notice, titleOf } from './states.tsx';
import { RelativeTime } from './time.tsx';

type Props<Data> = { reading: Reading<Data>; children: (data: Data) => ReactNode };

export function Show<Data>({ reading, children }: Props<Data>): ReactNode {
  const isWithinOld = use(IsOldContext);
  if (reading.state === 'loading') return <Loading />;
  if (reading.state === 'failed')
    return <ErrorState error={reading.error} onRetry={reading.refresh} />;
  return (
    <IsOldContext value={isWithinOld || reading.state === 'old'}>
      {reading.state === 'old' && !isWithinOld && <OldNotice {...reading} />}
      {children(reading.data)}
    </IsOldContext>
  );
}

function OldNotice({ error, atMs }: { error: Error; atMs: number }): ReactNode {
  // The frame reports a console that does not respond.
  if (use(ConsoleErrorContext) !== undefined) return null;
  return (
    <Notice tone="warning" title={titleOf(error)}>
      <AsOf atMs={atMs} /> {error.message}
    </Notice>
  );
}

export function AsOf({ atMs }: { atMs: number }): ReactNode {
  return (
    <>
      This may be out of date: it is from {formatClock(atMs)}
      {/* A screen reader would repeat the whole alert each second. */}
      <span aria-hidden="true">
        , <RelativeTime atMs={atMs} />
      </span>
      .
    </>
  );
}

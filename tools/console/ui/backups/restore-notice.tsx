import type { ReactNode } from 'react';
import { Link } from 'wouter';
import type { Restore } from '../../server/backups/types.ts';
import { withQuery } from '../api/index.ts';
import { formatDateTime, Notice, plural, sentence, withLocalTimes } from '../components/index.ts';

type Props = { restore: Restore; onDismiss?: () => void };

export function RestoreNotice({ restore, onDismiss }: Props): ReactNode {
  const { name, startedMs } = restore;
  if (restore.state === 'running') {
    return (
      <Notice tone="accent" title={`Restoring as ${name}.`}>
        It began at {formatDateTime(startedMs)}. You can leave this page, but not stop the console.
      </Notice>
    );
  }
  if (restore.state === 'done') {
    return (
      <Notice tone="ok" title="Restored." onDismiss={onDismiss}>
        {plural(restore.entries, 'entry', 'entries')} as of{' '}
        {formatDateTime(Date.parse(restore.time))}.{' '}
        {restore.completeUntil !== undefined &&
          `The backup ends at ${formatDateTime(Date.parse(restore.completeUntil))}, before the chosen moment. If anything was written in between, the copy lacks it. `}
        {restore.isHeldBack && (
          <>
            The copy holds back {plural(restore.messages, 'queued message')} and{' '}
            {plural(restore.schedules, 'schedule')}. To run these jobs:{' '}
            <code>kvorum queue release --db {name}</code>.{' '}
          </>
        )}
        <Link href={withQuery('/data', { db: name })}>Open {name}</Link>
      </Notice>
    );
  }
  const isUnknown = restore.state === 'unknown';
  return (
    <Notice
      tone={isUnknown ? 'warning' : 'danger'}
      title={
        isUnknown ? `See under Databases whether ${name} exists.` : `${name} was not restored.`
      }
      onDismiss={onDismiss}
    >
      {withLocalTimes(sentence(restore.message))}
    </Notice>
  );
}

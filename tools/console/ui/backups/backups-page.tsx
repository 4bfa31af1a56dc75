/** The state of continuous backup, what can be restored, and the latest restore. */
import './backups.css';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import type { Backups, Continuous, GroupBackup, Restore } from '../../server/backups/types.ts';
import { api, withQuery } from '../api/index.ts';
import { Badge, Card, Copyable, EmptyState, Loaded, Notice } from '../components/index.ts';
import { formatDateTime, formatDuration, PageHeader, plural } from '../components/index.ts';
import { RelativeTime, sentence } from '../components/index.ts';
import { RepositoryCards } from './repository.tsx';

const refreshMs = 1000;

export function BackupsPage(): ReactNode {
  const query = useQuery({
    queryKey: ['backups'],
    queryFn: async ({ signal }) => await api.get<Backups>('/backups', signal),
    refetchInterval: refreshMs,
  });
  return (
    <>
      <PageHeader
        title="Backups"
        description="A restore makes a new database, and overwrites nothing."
      />
      <Loaded query={query}>
        {({ source, continuous, groups, restore }) => (
          <>
            {restore && <RestoreNotice restore={restore} />}
            {continuous ? (
              groups.map((group) => <GroupCard key={group.name} {...group} />)
            ) : (
              <BackupIsOff />
            )}
            {source !== null && (
              <RepositoryCards
                source={source}
                lastFullMs={Math.max(...groups.map((group) => group.continuous?.lastFullMs ?? 0))}
                isBusy={restore?.state === 'running'}
              />
            )}
          </>
        )}
      </Loaded>
    </>
  );
}

function BackupIsOff(): ReactNode {
  return (
    <Card flush>
      <EmptyState
        icon="backup"
        tone="warning"
        title="Continuous backup is off"
        action={<Copyable text="kvorum backup start s3://BUCKET/PREFIX" />}
      >
        Replication does not undo a mistake. Back up to S3 or a shared directory, and you can go
        back to any moment.
      </EmptyState>
    </Card>
  );
}

function stateOf({ hasLeader, continuous }: GroupBackup): {
  label: string;
  tone: 'ok' | 'warning' | 'danger';
  problem?: string;
} {
  if (continuous?.problem) return { label: 'Failing', tone: 'danger', problem: continuous.problem };
  if (!hasLeader)
    return {
      label: 'Unknown',
      tone: 'warning',
      problem: 'no leader responds, and only a leader takes backups',
    };
  if (continuous === null)
    return { label: 'Off', tone: 'warning', problem: 'this group takes no backup' };
  return { label: 'On', tone: 'ok' };
}

function GroupCard(group: GroupBackup): ReactNode {
  const { name, continuous } = group;
  const { label, tone, problem } = stateOf(group);
  const state = (
    <Badge dot tone={tone}>
      {label}
    </Badge>
  );
  return (
    <Card title={`Continuous backup${name === null ? '' : ` of group ${name}`}`} actions={state}>
      {problem !== undefined && <Notice tone={tone}>{sentence(problem)}</Notice>}
      {continuous && <Facts {...continuous} />}
    </Card>
  );
}

function Facts(props: Continuous): ReactNode {
  const { target, everyMs, keepMs, isEncrypted, newestMs, lastFullMs } = props;
  const facts: Record<string, ReactNode> = {
    Target: <code>{target}</code>,
    'Newest restorable commit': newestMs === null ? 'none yet' : <RelativeTime atMs={newestMs} />,
    'Last full backup': lastFullMs === null ? 'none yet' : <RelativeTime atMs={lastFullMs} />,
    Schedule: `every ${formatDuration(everyMs)}, kept for ${formatDuration(keepMs)}`,
    Encryption: isEncrypted ? 'age' : 'none',
  };
  return (
    <dl className="backup-facts">
      {Object.entries(facts).map(([name, value]) => (
        <div key={name}>
          <dt className="muted">{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

function RestoreNotice({ restore }: { restore: Restore }): ReactNode {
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
      <Notice tone="ok" title="Restored.">
        {plural(restore.entries, 'entry', 'entries')} as of{' '}
        {formatDateTime(Date.parse(restore.time))}.{' '}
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
    >
      {sentence(restore.message)}
    </Notice>
  );
}

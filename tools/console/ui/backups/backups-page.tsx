/** The state of continuous backup, what can be restored, and the latest restore. */
import './backups.css';
import type { ReactNode } from 'react';
import type { Backups, Continuous, GroupBackup } from '../../server/backups/types.ts';
import { api, useReading } from '../api/index.ts';
import { Badge, Card, Copyable, EmptyState, formatDuration, Notice } from '../components/index.ts';
import { PageHeader, RelativeTime, sentence, Show, toast } from '../components/index.ts';
import { RepositoryCards } from './repository.tsx';
import { RestoreNotice } from './restore-notice.tsx';

const refreshMs = 1000;

export function BackupsPage(): ReactNode {
  const backups = useReading({
    queryKey: ['backups'],
    queryFn: async ({ signal }) => await api.get<Backups>('/backups', signal),
    refetchInterval: refreshMs,
  });
  const dismiss = (): void =>
    void api
      .delete('/backups/restore')
      .then(backups.refresh, (error: Error) => toast(error.message, 'danger'));
  return (
    <>
      <PageHeader
        title="Backups"
        description="A restore makes a new database, and overwrites nothing."
      />
      <Show reading={backups}>
        {({ source, continuous, groups, restore }) => (
          <>
            {restore && <RestoreNotice restore={restore} onDismiss={dismiss} />}
            {continuous || groups.some(({ hasLeader }) => !hasLeader) ? (
              groups.map((group) => <GroupCard key={group.name} {...group} />)
            ) : (
              <BackupIsOff source={source} />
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
      </Show>
    </>
  );
}

function BackupIsOff({ source }: Pick<Backups, 'source'>): ReactNode {
  return (
    <Card flush>
      <EmptyState
        icon="backup"
        tone="warning"
        title="Continuous backup is off"
        action={<Copyable text="kvorum backup start s3://BUCKET/PREFIX" />}
      >
        Replication does not undo a mistake. Back up to S3 or a shared directory, and you can go
        back to any moment.{' '}
        {source === null ? (
          'The console knows of no earlier backup.'
        ) : (
          <>
            The earlier backups in <code>{source}</code> are below.
          </>
        )}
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

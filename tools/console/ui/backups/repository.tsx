/** What the backup's store holds. */
import { keepPreviousData } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import type { ClusterBackups, FullBackup, Repository, Span } from '../../server/backups/types.ts';
import { api, useReading } from '../api/index.ts';
import { Badge, Button, Card, EmptyState, Show, Table } from '../components/index.ts';
import { formatBytes, formatDateTime, useOpenDialog } from '../components/index.ts';
import type { Column } from '../components/index.ts';
import { RestoreDialog } from './restore-dialog.tsx';
import type { RestoreStart } from './restore-dialog.tsx';

/** A listing reads the whole store. */
const refreshMs = 30_000;
const fullsMax = 50;

type Props = { source: string; lastFullMs: number | null; isBusy: boolean };

export function RepositoryCards({ source, lastFullMs, isBusy }: Props): ReactNode {
  const open = useOpenDialog();
  const restore = (start: RestoreStart): void =>
    open((onClose) => <RestoreDialog start={start} onClose={onClose} />);
  const repository = useReading({
    queryKey: ['repository', source, lastFullMs],
    queryFn: async ({ signal }) => await api.get<Repository>('/backups/repository', signal),
    refetchInterval: refreshMs,
    patienceMs: refreshMs,
    placeholderData: keepPreviousData,
  });
  return (
    <Show reading={repository}>
      {({ clusters }) =>
        clusters.length === 0 ? (
          <Card flush>
            <EmptyState icon="backup" title="The console sees no backup yet">
              It looks in <code>{source}</code>. If that is a directory of other machines,
              <code>kvorum help console</code> shows how to name another place.
            </EmptyState>
          </Card>
        ) : (
          clusters.map((cluster) => (
            <ClusterCards
              key={cluster.clusterId}
              cluster={cluster}
              suffix={suffixOf(cluster, clusters)}
              onRestore={isBusy ? undefined : restore}
            />
          ))
        )
      }
    </Show>
  );
}

/** Shows an id only where a name is not enough: the store may hold other clusters, or a group that was replaced. */
function suffixOf(
  { clusterId, group, rootId }: ClusterBackups,
  all: Repository['clusters'],
): string {
  const others = all.filter((other) => other.clusterId !== clusterId);
  if (group === undefined) return others.length > 0 ? ` of cluster ${clusterId}` : '';
  const isAmbiguous = others.some(
    (other) => other.group === group || (other.rootId ?? other.clusterId) !== rootId,
  );
  return ` of group ${group}${isAmbiguous ? ` (${clusterId})` : ''}`;
}

type ClusterProps = {
  cluster: ClusterBackups;
  suffix: string;
  onRestore: ((start: RestoreStart) => void) | undefined;
};

function timeOf(time: string): string {
  return formatDateTime(Date.parse(time));
}

function ClusterCards({ cluster, suffix, onRestore }: ClusterProps): ReactNode {
  const { clusterId, group, fulls, restorable, gaps } = cluster;
  const spans = [...restorable, ...gaps].toSorted((a, b) => b.from.time.localeCompare(a.from.time));
  const spanColumns: Column<Span>[] = [
    { header: 'From', render: ({ from }) => timeOf(from.time) },
    { header: 'To', render: ({ to }) => timeOf(to.time) },
    {
      header: 'State',
      render: (span) =>
        gaps.includes(span) ? (
          <Badge tone="warning">Gap</Badge>
        ) : (
          <Badge tone="ok">Restorable</Badge>
        ),
    },
  ];
  const fullColumns: Column<FullBackup>[] = [
    { header: 'Saved', render: ({ savedAt }) => timeOf(savedAt) },
    {
      header: 'Databases',
      render: ({ database }) =>
        database ?? (group === undefined ? 'all' : `those in ${group} at that time`),
    },
    { header: 'Encrypted', render: ({ encrypted }) => (encrypted ? 'yes' : 'no') },
    { header: 'Size', numeric: true, render: ({ bytes }) => formatBytes(bytes) },
    {
      header: 'Actions',
      hideHeader: true,
      numeric: true,
      render: (full) => (
        <Button
          small
          variant="ghost"
          icon="backup"
          disabled={!onRestore}
          onClick={() => onRestore?.({ clusterId, group, full })}
        >
          Restore
        </Button>
      ),
    },
  ];
  const restore = (
    <Button
      small
      variant="primary"
      icon="backup"
      disabled={!onRestore}
      onClick={() => onRestore?.({ clusterId, group })}
    >
      Restore a moment
    </Button>
  );
  const newest = fulls.toSorted((a, b) => b.savedAt.localeCompare(a.savedAt)).slice(0, fullsMax);
  const share = fulls.length > fullsMax && `Newest ${fullsMax} of ${fulls.length}`;
  return (
    <>
      {restorable.length > 0 && (
        <Card title={`What can be restored${suffix}`} flush actions={restore}>
          <Table
            label="Restorable periods"
            columns={spanColumns}
            rows={spans}
            rowKey={({ from, to }) => `${from.versionstamp} ${to.versionstamp}`}
          />
        </Card>
      )}
      <Card title={`Full backups${suffix}`} flush actions={<span className="muted">{share}</span>}>
        <Table
          label="Full backups"
          columns={fullColumns}
          rows={newest}
          rowKey={({ name }) => name}
        />
      </Card>
    </>
  );
}

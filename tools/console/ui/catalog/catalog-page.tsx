/** The databases of the cluster, and its tokens. */
import './catalog.css';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import type { DatabaseInfo, TokenInfo, TokenPage } from '../../server/catalog/types.ts';
import type { Page } from '../../server/types.ts';
import { hasData, withQuery } from '../api/index.ts';
import {
  Badge,
  Button,
  Card,
  DateTime,
  EmptyState,
  formatDateTime,
  Show,
} from '../components/index.ts';
import {
  formatBytes,
  formatCount,
  plural,
  Notice,
  PageHeader,
  Table,
} from '../components/index.ts';
import { Pager, SearchBox, useOpenDialog, type Column } from '../components/index.ts';
import { urlsOf, useAddresses } from '../connect/addresses.ts';
import { ConnectDialog } from '../connect/connect.tsx';
import { Visible } from '../data/text.tsx';
import { DropDatabaseDialog, NewDatabaseDialog } from './database-dialogs.tsx';
import { GroupCards, MoveDialog } from './groups.tsx';
import { describeResults, QuotaDialog } from './quota-dialog.tsx';
import { accessNames, NewTokenDialog, RevokeTokenDialog } from './token-dialogs.tsx';
import { useCatalogPage, useNames, type Listed } from './use-catalog.ts';

type Task =
  | { readonly kind: 'new database' }
  | { readonly kind: 'new token'; readonly initialDatabase?: string }
  | { readonly kind: 'connect' | 'quota' | 'move' | 'drop'; readonly database: DatabaseInfo }
  | { readonly kind: 'revoke'; readonly token: TokenInfo };

type Props = { onTask: (task: Task) => void };

export function CatalogPage(): ReactNode {
  const databases = useCatalogPage<Page<DatabaseInfo>>('databases');
  const tokens = useCatalogPage<TokenPage>('tokens');
  // The first admin token may lock this console out, so an old response proves nothing.
  const lacksAdminToken = tokens.reading.state === 'current' && !tokens.reading.data.hasAdminToken;
  // A search may leave no row that shows a group.
  const hasGroups =
    useNames('').some(({ group }) => group !== undefined) ||
    (hasData(databases.reading) && databases.reading.data.rows.some(isInGroup));
  const open = useOpenDialog();
  const onTask = (task: Task): void =>
    open((onClose) => {
      if (task.kind === 'new database')
        return <NewDatabaseDialog hasGroups={hasGroups} onClose={onClose} />;
      if (task.kind === 'new token')
        return <NewTokenDialog {...task} hasAdminToken={!lacksAdminToken} onClose={onClose} />;
      if (task.kind === 'revoke') return <RevokeTokenDialog {...task} onClose={onClose} />;
      if (task.kind === 'move') return <MoveDialog {...task} onClose={onClose} />;
      if (task.kind === 'drop') return <DropDatabaseDialog {...task} onClose={onClose} />;
      if (task.kind === 'quota') return <QuotaDialog {...task} onClose={onClose} />;
      const onNewToken = (): void =>
        onTask({ kind: 'new token', initialDatabase: task.database.name });
      return <ConnectDialog {...task} onNewToken={onNewToken} onClose={onClose} />;
    });
  return (
    <>
      <PageHeader
        title="Databases"
        description="Each database has its own keys, queues and tokens."
      />
      {lacksAdminToken && (
        <Notice title="There is no admin token.">
          Any program on the nodes' machines may have full access.
        </Notice>
      )}
      <Databases {...databases} onTask={onTask} />
      {hasGroups && <GroupCards />}
      {hasData(databases.reading) && <Tokens {...tokens} onTask={onTask} />}
    </>
  );
}

function isInGroup({ group }: DatabaseInfo): boolean {
  return group !== undefined;
}

const groupColumn: Column<DatabaseInfo> = {
  header: 'Group',
  render: ({ group, region }) => (
    <>
      {group} {region !== undefined && <Badge>{region} only</Badge>}
    </>
  ),
};

const createdColumn: Column<{ createdMs: number }> = {
  header: 'Created',
  render: ({ createdMs }) => (createdMs === 0 ? '–' : <DateTime atMs={createdMs} />),
};

function countColumn(
  header: string,
  count: 'reads' | 'writes' | 'messages',
  limit?: 'readsPerSecond' | 'writesPerSecond',
): Column<DatabaseInfo> {
  const render = ({ usage, quota }: DatabaseInfo): ReactNode => {
    const perSecond = (limit && quota?.[limit]) ?? 0;
    return (
      <>
        {usage ? formatCount(usage[count]) : '–'}
        {perSecond > 0 && <div className="database-limit">limit {formatCount(perSecond)}/s</div>}
      </>
    );
  };
  return { header, numeric: true, render };
}

function about({ usage }: DatabaseInfo): string {
  return usage?.size?.isEstimate === true ? '≈ ' : '';
}

function Size({ database }: { database: DatabaseInfo }): ReactNode {
  const { usage, quota } = database;
  const size = usage?.size;
  const bytesMax = quota?.bytes ?? 0;
  return (
    <span title={size ? `As of ${formatDateTime(size.measuredMs)}` : 'Not measured yet'}>
      {size && bytesMax > 0 && size.bytes >= bytesMax && <Badge tone="danger">Full</Badge>}{' '}
      {size ? about(database) + formatBytes(size.bytes) : '–'}
      {bytesMax > 0 && <span className="muted"> of {formatBytes(bytesMax)}</span>}
      {usage?.resultBytes !== undefined && (
        <div className="muted" title={describeResults(database)}>
          + {formatBytes(usage.resultBytes)} of results
        </div>
      )}
    </span>
  );
}

function TokenCount({ name, tokenCount = 0, issuerCount }: DatabaseInfo): ReactNode {
  return (
    <>
      {formatCount(tokenCount)}
      {issuerCount !== undefined && (
        <div>
          <Link href={withQuery('/issuers', { db: name })}>+ {plural(issuerCount, 'issuer')}</Link>
        </div>
      )}
    </>
  );
}

function Name({
  database: { name, id, refusedCount },
  url,
}: {
  database: DatabaseInfo;
  url: string | undefined;
}): ReactNode {
  return (
    <>
      <Link href={withQuery('/data', { db: name })} title={`Id ${id}`}>
        {name}
      </Link>{' '}
      {refusedCount !== undefined && (
        <span title="Requests over a limit on rate, since the nodes that respond have started">
          <Badge tone="warning">{formatCount(refusedCount)} refused</Badge>
        </span>
      )}
      <div className="database-url truncate" title={url}>
        {url ?? '…'}
      </div>
    </>
  );
}

type ActionProps = Props & { database: DatabaseInfo };

function Actions({ database, onTask }: ActionProps): ReactNode {
  const { name, quota } = database;
  const style = { small: true, variant: 'ghost' } as const;
  return (
    <div className="database-actions">
      <Button
        small
        icon="link"
        aria-label={`Connect to ${name}`}
        onClick={() => onTask({ kind: 'connect', database })}
      >
        Connect
      </Button>
      {isInGroup(database) && (
        <Button
          {...style}
          aria-label={`Move ${name}`}
          onClick={() => onTask({ kind: 'move', database })}
        >
          Move
        </Button>
      )}
      <Button
        {...style}
        disabled={!quota}
        aria-label={`Limits of ${name}`}
        onClick={() => onTask({ kind: 'quota', database })}
      >
        Limits
      </Button>
      <Button
        {...style}
        icon="trash"
        disabled={name === 'default'}
        aria-label={`Drop ${name}`}
        onClick={() => onTask({ kind: 'drop', database })}
      >
        Drop
      </Button>
    </div>
  );
}

function Databases({ reading, paging, onTask }: Props & Listed<Page<DatabaseInfo>>): ReactNode {
  const addresses = useAddresses();
  const isPrevious = hasData(reading) && reading.isPrevious;
  const columns: Column<DatabaseInfo>[] = [
    {
      header: 'Name',
      render: (database) => (
        <Name
          database={database}
          url={hasData(addresses) ? urlsOf(database, addresses.data)[0] : undefined}
        />
      ),
    },
    ...(hasData(reading) && reading.data.rows.some(isInGroup) ? [groupColumn] : []),
    createdColumn,
    {
      header: 'Entries',
      numeric: true,
      render: (each) =>
        each.usage?.size ? about(each) + formatCount(each.usage.size.entries) : '–',
    },
    { header: 'Size', numeric: true, render: (database) => <Size database={database} /> },
    countColumn('Reads', 'reads', 'readsPerSecond'),
    countColumn('Writes', 'writes', 'writesPerSecond'),
    countColumn('Messages', 'messages'),
    { header: 'Tokens', numeric: true, render: (database) => <TokenCount {...database} /> },
    {
      header: 'Actions',
      hideHeader: true,
      numeric: true,
      render: (database) => <Actions database={database} onTask={onTask} />,
    },
  ];
  const actions = (
    <>
      <SearchBox label="Search databases" placeholder="Name, id or group" {...paging} />
      <Button small icon="plus" onClick={() => onTask({ kind: 'new database' })}>
        New database
      </Button>
    </>
  );
  return (
    <Card title="Databases" flush actions={actions}>
      <Show reading={reading}>
        {({ rows, next }) => (
          <div className="database-list">
            <Pager
              noun="databases"
              paging={paging}
              rowCount={rows.length}
              next={next}
              isLoading={isPrevious}
            />
            <Table label="Databases" columns={columns} rows={rows} rowKey={({ id }) => id} />
          </div>
        )}
      </Show>
    </Card>
  );
}

function Tokens({ reading, paging, onTask }: Props & Listed<TokenPage>): ReactNode {
  const columns: Column<TokenInfo>[] = [
    { header: 'Label', render: ({ label }) => (label === '' ? '–' : <Visible text={label} />) },
    {
      header: 'Access',
      render: ({ kind }) => (
        <Badge tone={kind === 'admin' ? 'accent' : 'neutral'}>{accessNames[kind]}</Badge>
      ),
    },
    {
      header: 'Database',
      render: ({ database }) => database ?? <span className="muted">all</span>,
    },
    {
      header: 'Keys',
      render: ({ prefixes }) =>
        prefixes.length === 0 ? (
          <span className="muted">all</span>
        ) : (
          prefixes.map((prefix) => (
            <div key={prefix}>
              <code>{prefix}/</code>
            </div>
          ))
        ),
    },
    { header: 'Id', render: ({ id }) => <code className="muted">{id}</code> },
    createdColumn,
    {
      header: 'Expires',
      render: ({ expiresMs }) => (expiresMs === 0 ? '–' : <DateTime atMs={expiresMs} />),
    },
    {
      header: 'Actions',
      hideHeader: true,
      numeric: true,
      render: (token) => (
        <Button
          small
          variant="ghost"
          icon="trash"
          aria-label={`Revoke ${token.label || token.id}`}
          onClick={() => onTask({ kind: 'revoke', token })}
        >
          Revoke
        </Button>
      ),
    },
  ];
  const actions = (
    <>
      <SearchBox label="Search tokens" placeholder="Label, database or id" {...paging} />
      <Button small icon="plus" onClick={() => onTask({ kind: 'new token' })}>
        New token
      </Button>
    </>
  );
  const isPrevious = hasData(reading) && reading.isPrevious;
  const isUnfiltered = paging.place.search === '' && paging.starts.length === 0 && !isPrevious;
  return (
    <Card title="Tokens" flush actions={actions}>
      <Show reading={reading}>
        {({ rows, next }) => {
          if (rows.length === 0 && isUnfiltered)
            return (
              <EmptyState icon="key" title="No tokens">
                A program needs a token to open a database over KV Connect.
              </EmptyState>
            );
          // Pages go by id, so only a single page can be in order of age.
          const isWhole = next === null && paging.starts.length === 0;
          const sorted = isWhole ? rows.toSorted((a, b) => a.createdMs - b.createdMs) : rows;
          return (
            <>
              <Pager
                noun="tokens"
                paging={paging}
                rowCount={rows.length}
                next={next}
                isLoading={isPrevious}
              />
              <Table label="Tokens" columns={columns} rows={sorted} rowKey={({ id }) => id} />
            </>
          );
        }}
      </Show>
    </Card>
  );
}

/** The signing keys of a database. */
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { navigate } from 'wouter/use-browser-location';
import type { SigningKey } from '../../server/signing-keys/types.ts';
import { api, hasData, useReading, withQuery } from '../api/index.ts';
import { Button, Card, EmptyState, DateTime, Show } from '../components/index.ts';
import { Notice, PageHeader, plural, Table, useOpenDialog } from '../components/index.ts';
import type { Column } from '../components/index.ts';
import { DatabaseSelect } from '../data/database-select.tsx';
import { Visible } from '../data/text.tsx';
import { useView } from '../data/view.ts';
import { NewKeyDialog, RemoveKeyDialog } from './key-dialogs.tsx';

const refreshMs = 5000;

export function SigningKeysPage(): ReactNode {
  const { db } = useView();
  const path = withQuery('/signing-keys', { db });
  const keys = useReading({
    queryKey: ['signing keys', db],
    queryFn: async ({ signal }) => await api.get<SigningKey[]>(path, signal),
    refetchInterval: refreshMs,
  });
  const issuers = useReading({
    queryKey: ['issuers', db, 'count'],
    queryFn: async ({ signal }) =>
      (await api.get<unknown[]>(withQuery('/issuers', { db }), signal)).length,
    refetchInterval: refreshMs,
  });
  const open = useOpenDialog();
  const openNew = (kind: 'create' | 'add'): void =>
    open((onClose) => <NewKeyDialog kind={kind} db={db} onClose={onClose} />);
  const columns: Column<SigningKey>[] = [
    {
      header: 'Id',
      render: ({ id }) => (
        <code>
          <Visible text={id} />
        </code>
      ),
    },
    { header: 'Algorithm', render: ({ algorithm }) => algorithm },
    { header: 'Label', render: ({ label }) => (label === '' ? '–' : <Visible text={label} />) },
    { header: 'Created', render: ({ createdMs }) => <DateTime atMs={createdMs} /> },
    {
      header: 'Actions',
      hideHeader: true,
      numeric: true,
      render: ({ id }) => (
        <Button
          small
          variant="ghost"
          icon="trash"
          aria-label={`Remove ${id}`}
          onClick={() => open((onClose) => <RemoveKeyDialog db={db} id={id} onClose={onClose} />)}
        >
          Remove
        </Button>
      ),
    },
  ];
  const select = (
    <DatabaseSelect
      db={db}
      onChange={(name) => navigate(withQuery('/signing-keys', { db: name }))}
    />
  );
  return (
    <>
      <PageHeader title="Signing keys" badge={select}>
        <Button disabled={!hasData(keys)} onClick={() => openNew('add')}>
          Add public key
        </Button>
        <Button
          variant="primary"
          icon="plus"
          disabled={!hasData(keys)}
          onClick={() => openNew('create')}
        >
          New key
        </Button>
      </PageHeader>
      {hasData(issuers) && issuers.data > 0 && (
        <Notice>
          This database also accepts the tokens of{' '}
          <Link href={withQuery('/issuers', { db })}>{plural(issuers.data, 'issuer')}</Link>.
        </Notice>
      )}
      <Card flush>
        <Show reading={keys}>
          {(rows) =>
            rows.length === 0 ? (
              <EmptyState icon="key" title="This database has no signing keys">
                With a key, an application signs a token for each of its users.
              </EmptyState>
            ) : (
              <Table label="Signing keys" columns={columns} rows={rows} rowKey={({ id }) => id} />
            )
          }
        </Show>
      </Card>
    </>
  );
}

/** The indexes of a database. */
import './indexes.css';
import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { navigate } from 'wouter/use-browser-location';
import type { Index, NewIndex } from '../../server/indexes/types.ts';
import { api, hasData, withQuery } from '../api/index.ts';
import { Badge, Button, Card, ConfirmDialog, EmptyState, Show } from '../components/index.ts';
import {
  Notice,
  PageHeader,
  plural,
  sentence,
  Table,
  toast,
  useOpenDialog,
} from '../components/index.ts';
import type { Column } from '../components/index.ts';
import { DatabaseSelect } from '../data/database-select.tsx';
import { useIsReadOnly } from '../data/queries.ts';
import { Key, unescapeField, Visible } from '../data/text.tsx';
import { hrefOf, pathOf, useView } from '../data/view.ts';
import type { Db } from '../data/view.ts';
import { CreateIndexDialog } from './create-dialog.tsx';
import { useIndexes } from './use-indexes.ts';
import { VerifyDialog } from './verify-dialog.tsx';
import { ProgressBar } from './progress.tsx';

export function IndexesPage(): ReactNode {
  const { db } = useView();
  const indexes = useIndexes(db);
  const isReadOnly = useIsReadOnly(db);
  const open = useOpenDialog();
  const rebuild = useMutation({
    mutationFn: async (index: NewIndex) => await api.post(withQuery('/indexes', { db }), index),
    onSuccess: () => toast('Build started'),
    onError: ({ message }) => toast(message, 'danger'),
    onSettled: indexes.refresh,
  });
  const columns: Column<Index>[] = [
    {
      header: 'Name',
      render: ({ name, path, state }) => (
        <span className="index-name truncate" title={name}>
          {state === 'ready' ? (
            <Link href={hrefOf({ db, prefix: path, sort: '' })}>{name}</Link>
          ) : (
            name
          )}
        </span>
      ),
    },
    { header: 'State', render: (index) => <State index={index} /> },
    {
      header: 'Prefix',
      render: ({ prefix }) => (
        <Link href={hrefOf({ db, prefix: pathOf(prefix) })}>
          <Key parts={prefix} />
        </Link>
      ),
    },
    {
      header: 'Covers',
      render: ({ depth, leadingParts, where }) => (
        <span className="row">
          {depth === undefined ? <span className="muted">Any depth</span> : `Depth ${depth}`}
          {leadingParts !== undefined && <span>Leading parts: {leadingParts}</span>}
          {where !== undefined && (
            <code className="conditions">
              <Visible text={where} />
            </code>
          )}
        </span>
      ),
    },
    {
      header: 'Fields',
      render: ({ fields, unique }) => (
        <span className="row">
          <code>
            <Visible
              text={fields
                .map((field) => (field === '.' ? '(whole value)' : unescapeField(field)))
                .join(', ')}
            />
          </code>
          {unique && <Badge>Unique</Badge>}
        </span>
      ),
    },
    {
      header: 'Actions',
      hideHeader: true,
      numeric: true,
      render: (index) => (
        <>
          <Button
            small
            variant="ghost"
            icon="check"
            aria-label={`Verify ${index.name}`}
            disabled={index.state !== 'ready'}
            onClick={() =>
              open((onClose) => <VerifyDialog db={db} name={index.name} onClose={onClose} />)
            }
          >
            Verify
          </Button>
          <Button
            small
            variant="ghost"
            icon="trash"
            aria-label={`Drop ${index.name}`}
            disabled={isReadOnly}
            onClick={() =>
              open((onClose) => <DropDialog db={db} index={index} onClose={onClose} />)
            }
          >
            Drop
          </Button>
        </>
      ),
    },
  ];
  const select = (
    <DatabaseSelect db={db} onChange={(name) => navigate(withQuery('/indexes', { db: name }))} />
  );
  return (
    <div className="indexes stack">
      <PageHeader title="Indexes" badge={select}>
        <Button
          variant="primary"
          icon="plus"
          disabled={isReadOnly}
          onClick={() => open((onClose) => <CreateIndexDialog db={db} onClose={onClose} />)}
        >
          New index
        </Button>
      </PageHeader>
      <Card flush>
        <Show reading={indexes}>
          {(rows) =>
            rows.length === 0 ? (
              <EmptyState icon="bolt" title="This database has no indexes">
                An index finds and sorts the entries under a prefix by their fields. Programs read
                it as ordinary keys.
              </EmptyState>
            ) : (
              <Table label="Indexes" columns={columns} rows={rows} rowKey={({ name }) => name} />
            )
          }
        </Show>
      </Card>
      {(hasData(indexes) ? indexes.data : []).map(
        ({ name, prefix, fields, unique, depth, leadingParts, where, failure }) =>
          failure && (
            <Card
              key={name}
              title={`The build of ${name} failed`}
              actions={
                <Button
                  small
                  icon="refresh"
                  disabled={isReadOnly}
                  busy={rebuild.isPending}
                  onClick={() =>
                    rebuild.mutate({
                      name,
                      prefix: pathOf(prefix),
                      fields,
                      unique,
                      depth,
                      leadingParts,
                      where,
                    })
                  }
                >
                  Build again
                </Button>
              }
            >
              <Notice tone="danger">
                <Visible text={sentence(failure.reason)} /> Correct the entries, then build it
                again.
              </Notice>
              <ul className="key-list">
                {failure.keys.map((parts, at) => (
                  <li key={at}>
                    <Link
                      href={hrefOf({ db, prefix: pathOf(parts.slice(0, -1)), key: pathOf(parts) })}
                    >
                      <Key parts={parts} />
                    </Link>
                  </li>
                ))}
              </ul>
            </Card>
          ),
      )}
    </div>
  );
}

function State({ index }: { index: Index }): ReactNode {
  const { name, state, scanned } = index;
  const tone = ({ building: 'accent', ready: 'ok', failed: 'danger' } as const)[state];
  return (
    <span className="row">
      <output>
        <Badge tone={tone} dot>
          {{ building: 'Building', ready: 'Ready', failed: 'Failed' }[state]}
        </Badge>
      </output>
      {state === 'building' && (
        <span className="muted">{plural(scanned, 'entry', 'entries')} read</span>
      )}
      <ProgressBar label={`Build of ${name}`} {...index} />
    </span>
  );
}

function DropDialog({
  db,
  index,
  onClose,
}: {
  db: Db;
  index: Index;
  onClose: () => void;
}): ReactNode {
  const { name, state, unique } = index;
  const { refresh } = useIndexes(db);
  const drop = async (): Promise<void> => {
    await api.delete(withQuery('/indexes', { db }), { name }).finally(refresh);
    toast('Index dropped');
  };
  return (
    <ConfirmDialog
      title={`Drop the index ${name}?`}
      db={db}
      action="Drop index"
      danger
      {...(state === 'ready' && { typeToConfirm: name })}
      onConfirm={drop}
      onClose={onClose}
    >
      <p>
        The entries stay. Programs that read the index will find nothing
        {unique && ', and duplicates will be accepted'}.
      </p>
    </ConfirmDialog>
  );
}

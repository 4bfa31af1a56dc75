/** The identity providers whose tokens a database accepts. */
import './issuers.css';
import { Fragment, useState } from 'react';
import type { ReactNode } from 'react';
import { navigate } from 'wouter/use-browser-location';
import type { Issuer } from '../../server/issuers/types.ts';
import { withQuery } from '../api/index.ts';
import { Button, Card, EmptyState, formatDateTime, Loaded } from '../components/index.ts';
import { Notice, PageHeader, plural } from '../components/index.ts';
import { DatabaseSelect } from '../data/database-select.tsx';
import { Visible } from '../data/text.tsx';
import { useView } from '../data/view.ts';
import { IssuerDialog, RemoveIssuerDialog } from './issuer-dialogs.tsx';
import { useIssuers } from './use-issuers.ts';

/** A dialog keeps the path that it was opened for, whatever the browser's Back button does. */
type Task = { readonly path: string } & (
  | { readonly kind: 'set'; readonly issuer: Issuer | undefined }
  | { readonly kind: 'remove'; readonly name: string }
);

export function IssuersPage(): ReactNode {
  const { db } = useView();
  const path = withQuery('/issuers', { db });
  const query = useIssuers(db);
  const [task, setTask] = useState<Task>();
  const onClose = (): void => {
    setTask(undefined);
    void query.refetch();
  };
  const select = (
    <DatabaseSelect db={db} onChange={(name) => navigate(withQuery('/issuers', { db: name }))} />
  );
  return (
    <div className="issuers stack">
      <PageHeader title="Issuers" badge={select}>
        <Button
          variant="primary"
          icon="plus"
          disabled={!query.data}
          onClick={() => setTask({ kind: 'set', path, issuer: undefined })}
        >
          New issuer
        </Button>
      </PageHeader>
      {query.data?.length && !query.isError ? (
        query.data.map((issuer) => (
          <IssuerCard
            key={issuer.name}
            issuer={issuer}
            onEdit={() => setTask({ kind: 'set', path, issuer })}
            onRemove={() => setTask({ kind: 'remove', path, name: issuer.name })}
          />
        ))
      ) : (
        <Card flush>
          <Loaded query={query}>
            {() => (
              <EmptyState icon="user" title="This database trusts no issuer">
                With an issuer, users reach their data with the tokens of an identity provider.
              </EmptyState>
            )}
          </Loaded>
        </Card>
      )}
      {task?.kind === 'set' && <IssuerDialog {...task} onClose={onClose} />}
      {task?.kind === 'remove' && <RemoveIssuerDialog {...task} onClose={onClose} />}
    </div>
  );
}

type CardProps = { issuer: Issuer; onEdit: () => void; onRemove: () => void };

function IssuerCard({ issuer, onEdit, onRemove }: CardProps): ReactNode {
  const { name, audiences, read, write, require, refuse, keysUrl, keyCount, warnings } = issuer;
  const admitted = [
    issuer.allowAnonymous && 'anonymous users',
    issuer.allowPending && 'pending sessions',
  ];
  const lists = {
    Audiences: [audiences, ''],
    'May read': [read, 'nothing'],
    'May write': [write, 'nothing'],
    Requires: [require, ''],
    Refuses: [refuse, ''],
    'Trusted claims': [issuer.trustedClaims, ''],
    'Also admits': [[], admitted.filter((text) => text !== false).join(' and ')],
  } as const;
  const actions = (
    <>
      <Button small icon="edit" aria-label={`Edit ${name}`} onClick={onEdit}>
        Edit
      </Button>
      <Button small variant="ghost" icon="trash" aria-label={`Remove ${name}`} onClick={onRemove}>
        Remove
      </Button>
    </>
  );
  return (
    <Card title={name} actions={actions}>
      {warnings.map((warning) => (
        <Notice key={warning} tone="warning">
          {warning}
        </Notice>
      ))}
      <dl className="issuer-terms">
        {Object.entries(lists)
          .filter(([, [items, empty]]) => items.length > 0 || empty !== '')
          .map(([term, [items, empty]]) => (
            <Fragment key={term}>
              <dt>{term}</dt>
              <dd>
                {items.length === 0 && empty}
                {items.map((item, at) => (
                  <div key={at}>
                    <code>
                      <Visible text={item} />
                    </code>
                  </div>
                ))}
              </dd>
            </Fragment>
          ))}
        <dt>Keys</dt>
        <dd>
          {plural(keyCount, 'key')}, {keysUrl === '' ? 'fixed' : `fetched from ${keysUrl}`}
        </dd>
        <dt>Changed</dt>
        <dd>{formatDateTime(issuer.createdMs)}</dd>
      </dl>
    </Card>
  );
}

/** The identity providers whose tokens a database accepts. */
import './issuers.css';
import { Fragment } from 'react';
import type { ReactNode } from 'react';
import { navigate } from 'wouter/use-browser-location';
import type { Issuer, IssuerRights } from '../../server/issuers/types.ts';
import { api, hasData, useReading, withQuery } from '../api/index.ts';
import { Button, Card, EmptyState, formatDateTime, Show } from '../components/index.ts';
import { Notice, PageHeader, plural, useOpenDialog } from '../components/index.ts';
import { DatabaseSelect } from '../data/database-select.tsx';
import { Visible } from '../data/text.tsx';
import { useView } from '../data/view.ts';
import { IssuerDialog, RemoveIssuerDialog } from './issuer-dialogs.tsx';

const refreshMs = 5000;

export function IssuersPage(): ReactNode {
  const { db } = useView();
  const open = useOpenDialog();
  const issuers = useReading({
    queryKey: ['issuers', db, 'checked'],
    queryFn: async ({ signal }) =>
      await api.get<Issuer[]>(withQuery('/issuers', { db, check: true }), signal),
    refetchInterval: refreshMs,
  });
  const rights = useReading({
    queryKey: ['issuer rights'],
    queryFn: async ({ signal }) => await api.get<IssuerRights>('/issuers/rights', signal),
  });
  // The node has the last word.
  const mayFetchKeys = !hasData(rights) || rights.data.mayFetchKeys;
  const edit = (issuer?: Issuer): void =>
    open((onClose) => (
      <IssuerDialog db={db} issuer={issuer} mayFetchKeys={mayFetchKeys} onClose={onClose} />
    ));
  const remove = ({ name }: Issuer): void =>
    open((onClose) => <RemoveIssuerDialog db={db} name={name} onClose={onClose} />);
  const select = (
    <DatabaseSelect db={db} onChange={(name) => navigate(withQuery('/issuers', { db: name }))} />
  );
  return (
    <div className="issuers stack">
      <PageHeader title="Issuers" badge={select}>
        <Button
          variant="primary"
          icon="plus"
          disabled={!hasData(issuers) || rights.state === 'loading'}
          onClick={() => edit()}
        >
          New issuer
        </Button>
      </PageHeader>
      <Show reading={issuers}>
        {(rows) =>
          rows.length === 0 ? (
            <Card flush>
              <EmptyState icon="user" title="This database trusts no issuer">
                With an issuer, users reach their data with the tokens of an identity provider.
              </EmptyState>
            </Card>
          ) : (
            rows.map((issuer) => (
              <IssuerCard
                key={issuer.name}
                issuer={issuer}
                onEdit={() => edit(issuer)}
                onRemove={() => remove(issuer)}
              />
            ))
          )
        }
      </Show>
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

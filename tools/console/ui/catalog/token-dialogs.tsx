import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import type { ReactNode } from 'react';
import type { CreatedToken, TokenInfo, TokenKind } from '../../server/catalog/types.ts';
import { api } from '../api/index.ts';
import { Button, ConfirmDialog, Copyable, Dialog, Field, FormDialog } from '../components/index.ts';
import { Notice, TextField, toast } from '../components/index.ts';
import type { Destination } from '../connect/addresses.ts';
import { Instructions } from '../connect/connect.tsx';
import { useCatalogRefresh, useNames } from './use-catalog.ts';
import { DatabasePicker } from '../data/database-select.tsx';
import { Visible } from '../data/text.tsx';

export const accessNames = { full: 'Read and write', readOnly: 'Read only', admin: 'Admin' };
const kinds: readonly TokenKind[] = ['full', 'readOnly', 'admin'];

/** A hundred years. */
const hoursMax = 876_000;

type Created = CreatedToken & { kind: TokenKind; database: Destination };
type NewProps = { hasAdminToken: boolean; initialDatabase?: string; onClose: () => void };

export function NewTokenDialog({
  hasAdminToken,
  initialDatabase = 'default',
  onClose,
}: NewProps): ReactNode {
  const [label, setLabel] = useState('');
  const [kind, setKind] = useState<TokenKind>('full');
  const [database, setDatabase] = useState(initialDatabase);
  const [prefixes, setPrefixes] = useState('');
  const [hours, setHours] = useState('');
  const name = kind === 'admin' ? 'default' : database;
  const group = useNames(name).find((each) => each.name === name)?.group;
  const create = useMutation({
    mutationFn: async (): Promise<Created> => {
      const created = await api.post<CreatedToken>('/catalog/tokens', {
        kind,
        database,
        label,
        prefixes: prefixes.split('\n').filter((line) => line.trim() !== ''),
        expireInMs: Math.round(Number(hours) * 3_600_000),
      });
      return { ...created, kind, database: { name } };
    },
    onSettled: useCatalogRefresh(),
    gcTime: 0,
  });
  if (create.data)
    return (
      <CreatedDialog
        {...create.data}
        {...(group && name === create.data.database.name && { database: { name, group } })}
        onClose={onClose}
      />
    );
  const isFirstAdmin = kind === 'admin' && !hasAdminToken;
  return (
    <FormDialog title="New token" action="Create" submit={create} onClose={onClose}>
      <TextField
        label="Label"
        hint="Who or what uses it. The audit log shows this."
        value={label}
        onChange={setLabel}
      />
      <Field label="Access">
        {(control) => (
          <select
            {...control}
            value={kind}
            onChange={(event) => setKind(kinds[event.target.selectedIndex] ?? kind)}
          >
            {kinds.map((each) => (
              <option key={each} value={each}>
                {accessNames[each]}
              </option>
            ))}
          </select>
        )}
      </Field>
      {kind !== 'admin' && (
        <Field label="Database">
          {(control) => <DatabasePicker {...control} value={database} onChange={setDatabase} />}
        </Field>
      )}
      {kind !== 'admin' && (
        <>
          <Field
            label="Key prefixes"
            hint="One on each line, such as users/ada. With any, the token cannot use queues."
          >
            {(control) => (
              <textarea
                {...control}
                rows={2}
                placeholder="All keys"
                spellCheck={false}
                autoCapitalize="off"
                value={prefixes}
                onChange={(event) => setPrefixes(event.target.value)}
              />
            )}
          </Field>
          <TextField
            label="Expires in hours"
            type="number"
            min={0.01}
            max={hoursMax}
            step="any"
            placeholder="Never"
            value={hours}
            onChange={setHours}
          />
        </>
      )}
      {isFirstAdmin && (
        <Notice tone="warning" title="This is the first admin token.">
          From then on every gRPC client needs a token. To manage the cluster here, start the
          console again with <code>--token-file</code>.
        </Notice>
      )}
    </FormDialog>
  );
}

function CreatedDialog({
  token,
  prefix,
  kind,
  database,
  onClose,
}: Created & { onClose: () => void }): ReactNode {
  return (
    <Dialog
      title="Token created"
      wide
      {...(kind !== 'admin' && { db: database.name })}
      loss="The token cannot be shown again."
      onClose={onClose}
      footer={<Button onClick={onClose}>Done</Button>}
    >
      <p>Copy it now. The cluster keeps only its hash, so it cannot be shown again.</p>
      <Copyable text={token} label="Copy token" />
      {kind === 'admin' && (
        <Notice tone="warning">
          This token controls the whole cluster. Give an application a token of its own database.
        </Notice>
      )}
      <Instructions
        database={database}
        access={{ token, prefix, isReadOnly: kind === 'readOnly' }}
      />
    </Dialog>
  );
}

type RevokeProps = { token: TokenInfo; onClose: () => void };

export function RevokeTokenDialog({ token, onClose }: RevokeProps): ReactNode {
  const { id, label, kind, database } = token;
  const refresh = useCatalogRefresh();
  const revoke = async (): Promise<void> => {
    await api.delete('/catalog/tokens', { id }).finally(refresh);
    toast('Token revoked');
  };
  return (
    <ConfirmDialog
      title="Revoke this token?"
      {...(database !== undefined && { db: database })}
      action="Revoke token"
      danger
      onConfirm={revoke}
      onClose={onClose}
    >
      <p>
        Whatever uses the {kind === 'admin' && 'admin '}token{' '}
        {label !== '' && (
          <>
            <strong>
              <Visible text={label} />
            </strong>{' '}
          </>
        )}
        (<code>{id}</code>) loses its access at once. That includes this console, if the token is
        its own.
      </p>
    </ConfirmDialog>
  );
}

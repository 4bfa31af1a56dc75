import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import type { ReactNode } from 'react';
import type { Catalog, CreatedToken, TokenInfo, TokenKind } from '../../server/catalog/types.ts';
import { api } from '../api/index.ts';
import { Button, ConfirmDialog, Copyable, Dialog, Field, FormDialog } from '../components/index.ts';
import { Notice, TextField, toast } from '../components/index.ts';
import { useCatalogRefresh } from './use-catalog.ts';

export const accessNames = { full: 'Read and write', readOnly: 'Read only', admin: 'Admin' };
const kinds: readonly TokenKind[] = ['full', 'readOnly', 'admin'];

type NewProps = { catalog: Catalog; onClose: () => void };

export function NewTokenDialog({ catalog, onClose }: NewProps): ReactNode {
  const [label, setLabel] = useState('');
  const [kind, setKind] = useState<TokenKind>('full');
  const [database, setDatabase] = useState('default');
  const [prefixes, setPrefixes] = useState('');
  const [hours, setHours] = useState('');
  const create = useMutation({
    mutationFn: async () =>
      await api.post<CreatedToken>('/catalog/tokens', {
        kind,
        database,
        label,
        prefixes: prefixes.split('\n').filter((line) => line.trim() !== ''),
        expireInMs: Math.round(Number(hours) * 3_600_000),
      }),
    onSettled: useCatalogRefresh(),
    gcTime: 0,
  });
  if (create.data) return <CreatedDialog token={create.data.token} onClose={onClose} />;
  const isFirstAdmin = kind === 'admin' && !catalog.tokens.some((token) => token.kind === 'admin');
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
          {(control) => (
            <select
              {...control}
              value={database}
              onChange={(event) => setDatabase(event.target.value)}
            >
              {catalog.databases.map(({ name }) => (
                <option key={name}>{name}</option>
              ))}
            </select>
          )}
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

function CreatedDialog({ token, onClose }: { token: string; onClose: () => void }): ReactNode {
  return (
    <Dialog
      title="Token created"
      guarded
      onClose={onClose}
      footer={<Button onClick={onClose}>Done</Button>}
    >
      <p>Copy it now. The cluster keeps only its hash, so it cannot be shown again.</p>
      <Copyable text={token} label="Copy token" />
    </Dialog>
  );
}

type RevokeProps = { token: TokenInfo; onClose: () => void };

export function RevokeTokenDialog({ token: { id }, onClose }: RevokeProps): ReactNode {
  const refresh = useCatalogRefresh();
  const revoke = async (): Promise<void> => {
    await api.delete('/catalog/tokens', { id }).finally(refresh);
    toast('Token revoked');
  };
  return (
    <ConfirmDialog
      title="Revoke this token?"
      action="Revoke token"
      danger
      onConfirm={revoke}
      onClose={onClose}
    >
      <p>
        Whatever uses the token <code>{id}</code> loses its access at once. That includes this
        console, if the token is its own.
      </p>
    </ConfirmDialog>
  );
}

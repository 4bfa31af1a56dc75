/** A private key never leaves the browser. */
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import type { ReactNode } from 'react';
import type { NewSigningKey, SigningKey } from '../../server/signing-keys/types.ts';
import { api, withQuery } from '../api/index.ts';
import { Button, ConfirmDialog, Copyable, Dialog, Field, FormDialog } from '../components/index.ts';
import { TextField, toast } from '../components/index.ts';
import { Visible } from '../data/text.tsx';

type Props = { db: string | undefined; onClose: () => void };

/** Returns the address of the keys, and what to call after a change, also a failed one. */
function useKeys(db: Props['db']): { path: string; refresh: () => void } {
  const client = useQueryClient();
  const refresh = (): void => void client.invalidateQueries({ queryKey: ['signing keys', db] });
  return { path: withQuery('/signing-keys', { db }), refresh };
}

/** Private PEM, or a JWK with the member `d` or `k` in any kind of quotes. */
const secretPattern = /PRIVATE|\b[dk]\\*["']?\s*:/;
const publicPattern = /PUBLIC KEY|CERTIFICATE|\bkty\b/;

export function NewKeyDialog({ kind, db, onClose }: Props & { kind: 'create' | 'add' }): ReactNode {
  const { path, refresh } = useKeys(db);
  const [publicKey, setPublicKey] = useState('');
  const [id, setId] = useState('');
  const [label, setLabel] = useState('');
  const submit = useMutation({
    mutationFn: async () => {
      if (kind === 'create') return await createKey(path, { id, label });
      requirePublicKey(publicKey);
      await api.post(path, { publicKey, id, label } satisfies NewSigningKey);
      toast('Key added');
      onClose();
      return undefined;
    },
    onSettled: refresh,
    gcTime: 0,
  });
  if (submit.data !== undefined) {
    return (
      <Dialog
        title="Key created"
        db={db}
        loss="The private key cannot be shown again."
        onClose={onClose}
        footer={<Button onClick={onClose}>Done</Button>}
      >
        <p>
          Copy the private key now. The cluster has only the public key, so it cannot be shown
          again.
        </p>
        <Copyable text={submit.data} label="Copy private key" />
      </Dialog>
    );
  }
  const names =
    kind === 'add'
      ? { title: 'Add a public key', action: 'Add' }
      : { title: 'New signing key', action: 'Create' };
  return (
    <FormDialog {...names} db={db} submit={submit} onClose={onClose}>
      {kind === 'add' && (
        <Field label="Public key" hint="A P-256, Ed25519 or RSA key, as a JWK or PEM.">
          {(control) => (
            <textarea
              {...control}
              rows={6}
              spellCheck={false}
              autoCapitalize="off"
              value={publicKey}
              onChange={(event) => setPublicKey(event.target.value)}
            />
          )}
        </Field>
      )}
      <TextField
        label="Label"
        hint="Who or what signs with it."
        value={label}
        onChange={setLabel}
      />
      <TextField
        label="Id"
        hint='The "kid" of its tokens.'
        placeholder="From the key"
        value={id}
        onChange={setId}
      />
    </FormDialog>
  );
}

export function requirePublicKey(text: string): void {
  if (secretPattern.test(text) || !publicPattern.test(text))
    throw new Error(
      'This is not a public key, so it was not sent. Paste a JWK without "d", or PEM with "BEGIN PUBLIC KEY".',
    );
}

/** Returns the private JWK, as `kvorum signing-key create` prints it. */
async function createKey(path: string, names: Omit<NewSigningKey, 'publicKey'>): Promise<string> {
  if (!isSecureContext)
    throw new Error(
      'Browsers create keys only over HTTPS or on localhost. Use kvorum signing-key create.',
    );
  const { subtle } = crypto;
  const pair = await subtle.generateKey({ name: 'ECDSA', namedCurve: 'P-256' }, true, ['sign']);
  const { kty, crv, x, y, d } = await subtle.exportKey('jwk', pair.privateKey);
  const publicKey = JSON.stringify({ kty, crv, x, y });
  const added = await api.post<Pick<SigningKey, 'id' | 'algorithm'>>(path, { publicKey, ...names });
  return JSON.stringify({ kty, crv, x, y, d, kid: added.id, alg: added.algorithm });
}

export function RemoveKeyDialog({ db, id, onClose }: Props & { id: string }): ReactNode {
  const { path, refresh } = useKeys(db);
  const remove = async (): Promise<void> => {
    await api.delete(path, { id }).finally(refresh);
    toast('Key removed');
  };
  return (
    <ConfirmDialog
      title="Remove this signing key?"
      db={db}
      action="Remove key"
      danger
      onConfirm={remove}
      onClose={onClose}
    >
      <p>
        Every token that the key{' '}
        <code>
          <Visible text={id} />
        </code>{' '}
        has signed ends at once, with its streams.
      </p>
    </ConfirmDialog>
  );
}

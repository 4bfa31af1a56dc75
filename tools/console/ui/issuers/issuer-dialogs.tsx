import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import type { ReactNode } from 'react';
import type { Issuer, IssuerChange, IssuerSettings } from '../../server/issuers/types.ts';
import { api, withQuery } from '../api/index.ts';
import { ConfirmDialog, Field, FormDialog, Notice, TextField, toast } from '../components/index.ts';
import { requirePublicKey } from '../signing-keys/key-dialogs.tsx';

type Props = { db: string | undefined; onClose: () => void };

/** Sends a change, and reads the list again whatever the outcome. */
function useChange(db: Props['db']): (method: 'post' | 'delete', body: unknown) => Promise<void> {
  const client = useQueryClient();
  return async (method, body) => {
    await api[method](withQuery('/issuers', { db }), body).finally(
      () => void client.invalidateQueries({ queryKey: ['issuers', db] }),
    );
  };
}

function isWholeDatabase(prefix: string): boolean {
  return /^\s*(?:\/|\[\s*\])\s*$/.test(prefix);
}

const blank: IssuerSettings = {
  name: '',
  audiences: [],
  read: ['users/$sub/'],
  write: ['users/$sub/'],
  require: [],
  refuse: [],
  trustedClaims: [],
  allowAnonymous: false,
  allowPending: false,
  keysUrl: '',
  keys: '',
};

const lists = [
  ['read', 'May read', 'A prefix on each line. $sub stands for the claim "sub".'],
  ['write', 'May write', 'Writing does not imply reading.'],
  ['require', 'Require', 'A rule on each line, such as aal=aal2. null means absent.'],
  ['refuse', 'Refuse', 'Tokens that match, such as email_verified=false.'],
  ['trustedClaims', 'Trusted claims', 'Claims like custom:tenant, if your users cannot edit them.'],
] as const;

const allowances = [
  ['allowAnonymous', 'Admit anonymous users'],
  ['allowPending', 'Admit pending sessions'],
] as const;

export function IssuerDialog({
  db,
  issuer,
  mayFetchKeys,
  onClose,
}: Props & { issuer: Issuer | undefined; mayFetchKeys: boolean }): ReactNode {
  const send = useChange(db);
  const [draft, setDraft] = useState<IssuerSettings>(issuer ?? blank);
  const [isFixed, setIsFixed] = useState(issuer ? issuer.keysUrl === '' : !mayFetchKeys);
  const change = (changes: Partial<IssuerSettings>): void => setDraft({ ...draft, ...changes });
  const submit = useMutation({
    mutationFn: async () => {
      if (isFixed) requirePublicKey(draft.keys);
      const unused = isFixed ? { keysUrl: '' } : { keys: '' };
      const body: IssuerChange = { ...draft, ...unused, createdMs: issuer?.createdMs };
      await send('post', body);
      toast('Issuer saved');
      onClose();
    },
  });
  const title = issuer === undefined ? 'New issuer' : 'Edit issuer';
  const wholeRights = [
    draft.read.some(isWholeDatabase) && 'read',
    draft.write.some(isWholeDatabase) && 'change and delete',
  ].filter((right) => right !== false);
  const warning = wholeRights.length > 0 && (
    <Notice tone="warning">
      Every user of this issuer may {wholeRights.join(', ')} the whole database. For each user’s own
      data, write <code>users/$sub/</code>.
    </Notice>
  );
  const keysHint = [
    isFixed ? 'Repeat this after each rotation.' : 'The nodes follow each rotation.',
    !mayFetchKeys && 'For fetched keys, start the console with an admin token.',
  ].filter((hint) => hint !== false);
  return (
    <FormDialog
      title={title}
      db={db}
      outcome={warning}
      action="Save"
      wide
      submit={submit}
      onClose={onClose}
    >
      <div className="issuer-fields">
        <TextField
          label="Issuer"
          hint='The "iss" of its tokens.'
          placeholder="https://id.example/"
          readOnly={issuer !== undefined}
          value={draft.name}
          onChange={(name) => change({ name })}
        />
        <Lines
          label="Audiences"
          hint='The "aud" of its tokens, one on each line.'
          lines={draft.audiences}
          onChange={(audiences) => change({ audiences })}
        />
        {lists.map(([list, label, hint]) => (
          <Lines
            key={list}
            label={label}
            hint={hint}
            lines={draft[list]}
            onChange={(lines) => change({ [list]: lines })}
          />
        ))}
        <Field label="Keys" hint={keysHint.join(' ')}>
          {(control) => (
            <select
              {...control}
              value={isFixed ? 'fixed' : 'fetched'}
              onChange={(event) => setIsFixed(event.target.value === 'fixed')}
            >
              <option value="fetched">Fetched by the nodes</option>
              <option value="fixed">Fixed</option>
            </select>
          )}
        </Field>
        {isFixed ? (
          <Lines
            label="Public keys"
            hint="A JWK Set, a JWK or PEM."
            lines={draft.keys.split('\n')}
            onChange={(lines) => change({ keys: lines.join('\n') })}
          />
        ) : (
          <TextField
            label="URL of the keys"
            placeholder="Found by OpenID discovery"
            value={draft.keysUrl}
            onChange={(keysUrl) => change({ keysUrl })}
          />
        )}
      </div>
      {allowances.map(([setting, label]) => (
        <label key={setting} className="row">
          <input
            type="checkbox"
            checked={draft[setting]}
            onChange={(event) => change({ [setting]: event.target.checked })}
          />
          {label}
        </label>
      ))}
    </FormDialog>
  );
}

type LinesProps = {
  label: string;
  hint: string;
  lines: readonly string[];
  onChange: (lines: readonly string[]) => void;
};

function Lines({ label, hint, lines, onChange }: LinesProps): ReactNode {
  return (
    <Field label={label} hint={hint} mono>
      {(control) => (
        <textarea
          {...control}
          rows={Math.min(Math.max(lines.length, 2), 6)}
          spellCheck={false}
          autoCapitalize="off"
          value={lines.join('\n')}
          onChange={(event) => onChange(event.target.value.split('\n'))}
        />
      )}
    </Field>
  );
}

export function RemoveIssuerDialog({ db, name, onClose }: Props & { name: string }): ReactNode {
  const send = useChange(db);
  const remove = async (): Promise<void> => {
    await send('delete', { name });
    toast('Issuer removed');
  };
  return (
    <ConfirmDialog
      title="Remove this issuer?"
      db={db}
      action="Remove issuer"
      danger
      onConfirm={remove}
      onClose={onClose}
    >
      <p>
        Every token of <code>{name}</code> ends at once, with its streams. The users’ data stays.
      </p>
    </ConfirmDialog>
  );
}

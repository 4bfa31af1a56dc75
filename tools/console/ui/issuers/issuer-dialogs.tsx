import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import type { ReactNode } from 'react';
import type { Issuer, IssuerChange, IssuerSettings } from '../../server/issuers/types.ts';
import { api } from '../api/index.ts';
import { ConfirmDialog, Field, FormDialog, TextField, toast } from '../components/index.ts';
import { requirePublicKey } from '../signing-keys/key-dialogs.tsx';

type Props = { path: string; onClose: () => void };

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
  path,
  issuer,
  onClose,
}: Props & { issuer: Issuer | undefined }): ReactNode {
  const [draft, setDraft] = useState<IssuerSettings>(issuer ?? blank);
  const [isFixed, setIsFixed] = useState(issuer?.keysUrl === '');
  const change = (changes: Partial<IssuerSettings>): void => setDraft({ ...draft, ...changes });
  const submit = useMutation({
    mutationFn: async () => {
      if (isFixed) requirePublicKey(draft.keys);
      const unused = isFixed ? { keysUrl: '' } : { keys: '' };
      const body: IssuerChange = { ...draft, ...unused, createdMs: issuer?.createdMs };
      await api.post(path, body);
      toast('Issuer saved');
      onClose();
    },
  });
  const title = issuer === undefined ? 'New issuer' : 'Edit issuer';
  return (
    <FormDialog title={title} action="Save" wide submit={submit} onClose={onClose}>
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
        <Field
          label="Keys"
          hint={isFixed ? 'Repeat this after each rotation.' : 'This needs an admin token.'}
        >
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

export function RemoveIssuerDialog({ path, name, onClose }: Props & { name: string }): ReactNode {
  const remove = async (): Promise<void> => {
    await api.delete(path, { name });
    toast('Issuer removed');
  };
  return (
    <ConfirmDialog
      title="Remove this issuer?"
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

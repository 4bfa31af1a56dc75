import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import type { ReactNode } from 'react';
import type { NewIndex } from '../../server/indexes/types.ts';
import { api, withQuery } from '../api/index.ts';
import { FormDialog, TextField, toast } from '../components/index.ts';
import { keySyntax } from '../data/go-to.tsx';
import type { Db } from '../data/view.ts';
import { useIndexes } from './use-indexes.ts';

const suggestedCharactersMax = 60;

type Props = { db: Db; prefix?: string; fields?: readonly string[]; onClose: () => void };

export function CreateIndexDialog({ db, onClose, ...start }: Props): ReactNode {
  const { refresh } = useIndexes(db);
  const [prefix, setPrefix] = useState(start.prefix ?? '');
  const [typedFields, setFields] = useState<string>();
  const [typedName, setName] = useState<string>();
  const [unique, setUnique] = useState(false);
  const [depth, setDepth] = useState('');
  const [leadingParts, setLeadingParts] = useState('');
  const [where, setWhere] = useState('');
  const fields =
    typedFields
      ?.split(',')
      .map((field) => field.trim())
      .filter(Boolean) ??
    start.fields ??
    [];
  const name = typedName ?? (fields.length > 0 ? suggestName(prefix, fields) : '');
  const create = useMutation({
    mutationFn: async () => {
      const index: NewIndex = {
        name: name.trim(),
        prefix: prefix.trim(),
        fields,
        unique,
        depth: readCount(depth, 'The depth'),
        leadingParts: readCount(leadingParts, 'The number of leading parts'),
        where: where.trim() || undefined,
      };
      return await api
        .post<{ created: boolean }>(withQuery('/indexes', { db }), index)
        .finally(refresh);
    },
    onSuccess: ({ created }) => {
      toast(created ? 'Index created' : 'The index already exists');
      onClose();
    },
  });
  return (
    <FormDialog title="New index" db={db} action="Create index" submit={create} onClose={onClose}>
      <TextField
        label="Prefix"
        hint={keySyntax}
        placeholder="users"
        required
        value={prefix}
        onChange={setPrefix}
      />
      <TextField
        label="Fields"
        required
        placeholder="email"
        value={typedFields ?? fields.join(', ')}
        onChange={setFields}
        hint={
          <>
            In order, with commas between them: <code>address.city</code>, <code>tags[]</code> for
            each element, or <code>.</code> for the whole value.
          </>
        }
      />
      <TextField
        label="Depth"
        placeholder="Any"
        value={depth}
        onChange={setDepth}
        hint={
          <>
            Key parts after the prefix: 1 for <code>users/ada</code>.
          </>
        }
      />
      <TextField
        label="Leading parts"
        placeholder="None"
        value={leadingParts}
        onChange={setLeadingParts}
        hint={
          <>
            Key parts before the fields: 1 keeps each board of <code>tasks/board/7</code> apart.
          </>
        }
      />
      <TextField
        label="Where"
        placeholder="All entries"
        value={where}
        onChange={setWhere}
        hint={
          <>
            Such as <code>status=open, deletedAt=null</code> (null or absent).
          </>
        }
      />
      <TextField
        label="Name"
        required
        hint="Programs read the index under this key prefix, and can no longer write there."
        value={name}
        onChange={setName}
      />
      <div className="choice">
        <label>
          <input
            type="checkbox"
            checked={unique}
            onChange={(event) => setUnique(event.target.checked)}
          />
          Unique
          <span className="muted">Refuse a write that gives two entries the same values.</span>
        </label>
      </div>
      <p className="muted">
        While the index exists, a write is refused if these fields do not fit in a key, or have too
        many elements.
      </p>
    </FormDialog>
  );
}

function readCount(text: string, what: string): number | undefined {
  if (!/^\d*$/.test(text.trim())) throw new Error(`${what} must be a whole number.`);
  return text.trim() === '' ? undefined : Number(text);
}

/** `users_by_email` */
function suggestName(prefix: string, fields: readonly string[]): string {
  const text = [prefix, 'by', ...fields.map((field) => (field === '.' ? 'value' : field))].join(
    ' ',
  );
  return (text.match(/\w+/g) ?? []).join('_').slice(0, suggestedCharactersMax);
}

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useId, useState } from 'react';
import type { ReactNode } from 'react';
import type { FullBackup, RestoreRequest } from '../../server/backups/types.ts';
import { api } from '../api/index.ts';
import { nameHint } from '../catalog/database-dialogs.tsx';
import { useDatabaseNames } from '../data/database-select.tsx';
import { formatDateTime, FormDialog, TextField } from '../components/index.ts';

/** Without `full`, the user chooses the moment. */
export type RestoreStart = {
  readonly clusterId: string;
  readonly group: string | undefined;
  readonly full?: FullBackup;
};

type Props = { start: RestoreStart; onClose: () => void };

export function RestoreDialog({ start: { clusterId, group, full }, onClose }: Props): ReactNode {
  const client = useQueryClient();
  const namesId = useId();
  const [typed, setTyped] = useState<string>();
  const found = useDatabaseNames(typed?.slice(0, 64) ?? group ?? '');
  const names = found.names.filter((_, at) => group === undefined || found.groups?.[at] === group);
  const database =
    typed ?? full?.database ?? (names.includes('default') ? undefined : names[0]) ?? 'default';
  const [name, setName] = useState('');
  const [moment, setMoment] = useState('');
  const restore = useMutation({
    mutationFn: async () => {
      const at = full?.versionstamp ?? (moment === '' ? null : new Date(moment).toISOString());
      const body: RestoreRequest = { clusterId, database, name, at };
      await api.post('/backups/restore', body);
    },
    onSuccess: onClose,
    onSettled: () => void client.invalidateQueries({ queryKey: ['backups'] }),
  });
  const zone = new Intl.DateTimeFormat().resolvedOptions().timeZone;
  return (
    <FormDialog title="Restore a database" action="Restore" submit={restore} onClose={onClose}>
      {full ? (
        <p>From the full backup of {formatDateTime(Date.parse(full.savedAt))}.</p>
      ) : (
        <TextField
          label="Moment"
          hint={`In the time zone ${zone}. Leave it empty for the newest commit.`}
          type="datetime-local"
          step={1}
          value={moment}
          onChange={setMoment}
        />
      )}
      <TextField
        label="Database in the backup"
        hint={
          group === undefined
            ? 'It may have been dropped since.'
            : `It must have been in ${group} then, and may have moved or been dropped since.`
        }
        list={namesId}
        required
        value={database}
        onChange={setTyped}
      />
      <datalist id={namesId}>
        {names.map((each) => (
          <option key={each}>{each}</option>
        ))}
      </datalist>
      <TextField
        label="Name of the new database"
        hint={nameHint}
        required
        value={name}
        onChange={setName}
      />
    </FormDialog>
  );
}

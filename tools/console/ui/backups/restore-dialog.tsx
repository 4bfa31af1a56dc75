/** The form of a restore. It stays open while the restore runs, so that a refusal appears beside its cause. */
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useEffect, useEffectEvent, useId, useState } from 'react';
import type { ReactNode } from 'react';
import type { Backups, FullBackup, RestoreRequest } from '../../server/backups/types.ts';
import { api, hasData, useReading } from '../api/index.ts';
import { nameHint } from '../catalog/database-dialogs.tsx';
import { useNames } from '../catalog/use-catalog.ts';
import { Button, Dialog, formatDateTime, lossOf, Show, TextField } from '../components/index.ts';
import { RestoreNotice } from './restore-notice.tsx';

const pollMs = 500;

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
  const names = useNames(typed?.slice(0, 64) ?? group ?? '')
    .filter((each) => group === undefined || each.group === group)
    .map(({ name }) => name);
  const database =
    typed ?? full?.database ?? (names.includes('default') ? undefined : names[0]) ?? 'default';
  const [name, setName] = useState('');
  const [moment, setMoment] = useState('');
  const start = useMutation({
    mutationFn: async () => {
      // The suggestion would change when the list gets the new database.
      setTyped(database);
      const at = full?.versionstamp ?? (moment === '' ? null : new Date(moment).toISOString());
      const body: RestoreRequest = { clusterId, database, name, at };
      await api.post('/backups/restore', body);
    },
    onSettled: () => void client.invalidateQueries({ queryKey: ['backups'] }),
  });
  const progress = useReading<Backups['restore']>({
    queryKey: ['restore', start.submittedAt],
    queryFn: async ({ signal }) => await api.get('/backups/restore', signal),
    enabled: start.isSuccess,
    refetchInterval: ({ state: { data } }) =>
      (data === undefined || data?.state === 'running') && pollMs,
  });
  const state = hasData(progress) ? progress.data?.state : 'running';
  const isRunning = start.isPending || (start.isSuccess && state === 'running');
  const close = useEffectEvent(onClose);
  useEffect(() => {
    if (state === 'done') close();
  }, [state]);
  const isFilled = name !== '' || moment !== '' || typed !== undefined;
  const zone = new Intl.DateTimeFormat().resolvedOptions().timeZone;
  return (
    <Dialog
      title="Restore a database"
      loss={isRunning ? undefined : lossOf(start, isFilled)}
      error={start.error}
      outcome={
        start.isSuccess && (
          <Show reading={progress}>
            {(restore) => restore && <RestoreNotice restore={restore} />}
          </Show>
        )
      }
      isBusy={isRunning}
      onSubmit={async () => await start.mutateAsync()}
      onClose={onClose}
      footer={
        <>
          <Button onClick={onClose}>{isRunning ? 'Close' : 'Cancel'}</Button>
          <Button type="submit" variant="primary" busy={isRunning}>
            Restore
          </Button>
        </>
      }
    >
      {full ? (
        <p>From the full backup of {formatDateTime(Date.parse(full.savedAt))}.</p>
      ) : (
        <TextField
          label="Moment"
          hint={`In the time zone ${zone}. Leave it empty for the newest commit.`}
          type="datetime-local"
          step={1}
          min="2000-01-01T00:00"
          max="2999-12-31T00:00"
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
    </Dialog>
  );
}

/** The selected span as fields, and the way into an undo. */
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import type { ReactNode } from 'react';
import type { Span, Undo, UndoRequest } from '../../../server/history/types.ts';
import { api, hasData, useSession, withQuery } from '../../api/index.ts';
import { Button, Field, formatDateTime, Notice, TextField } from '../../components/index.ts';
import { Scope } from '../text.tsx';
import type { Db } from '../view.ts';
import { undoKey, useUndo } from './queries.ts';
import { UndoDialog } from './undo-dialog.tsx';

/** A time is NaN while its field is incomplete. */
export type Choice = Span & Pick<UndoRequest, 'only'>;

type Props = {
  db: Db;
  prefix: string;
  isReadOnly: boolean;
  choice: Choice;
  onChange: (choice: Choice) => void;
  /** Called when the dialog closes after a write. */
  onClosed: () => void;
};

const endings = { running: 'is running', done: 'has ended', failed: 'has failed' };

export function UndoForm({ db, prefix, isReadOnly, choice, onChange, onClosed }: Props): ReactNode {
  const client = useQueryClient();
  const hasBackups = useSession().capabilities.backups;
  const reading = useUndo();
  const latest = hasData(reading) ? reading.data : undefined;
  /** The id of the undo in the dialog. */
  const [shown, setShown] = useState<string>();
  const start = useMutation({
    mutationFn: async ({ path, body }: { path: string; body?: UndoRequest }) => {
      const undo = await api.post<Undo>(path, body);
      // A poll in flight would bring back the state before this request.
      await client.cancelQueries({ queryKey: undoKey });
      client.setQueryData(undoKey, undo);
      setShown(undo.id);
    },
    // The undo may have started all the same.
    onError: reading.refresh,
  });
  const preview = (body: UndoRequest): void =>
    start.mutate({ path: withQuery('/history/undo', { db }), body });
  const close = (): void => {
    if (latest?.isPreview === false) onClosed();
    else void api.delete(`/history/undo/${shown}`).catch(() => undefined);
    start.reset();
    setShown(undefined);
  };
  if (!hasBackups)
    return (
      <p className="muted history-note">
        An undo needs a server with continuous backup, and an admin token.
      </p>
    );
  const timeField = (label: string, name: keyof Span): ReactNode => (
    <TextField
      label={label}
      type="datetime-local"
      step={1}
      required
      value={toField(choice[name])}
      onChange={(text) => onChange({ ...choice, [name]: new Date(text).getTime() })}
    />
  );
  return (
    <>
      <form
        className="undo-form"
        aria-label="Undo"
        onSubmit={(event) => {
          event.preventDefault();
          preview({ ...choice, prefix, isPartial: false });
        }}
      >
        {timeField('From', 'fromMs')}
        {timeField('To', 'toMs')}
        <Field label="Commits to undo">
          {(control) => (
            <select
              {...control}
              value={choice.only ?? ''}
              onChange={({ target: { value } }) =>
                onChange({
                  ...choice,
                  only: value === 'deletes' || value === 'sets' ? value : null,
                })
              }
            >
              <option value="">All</option>
              <option value="deletes">Those that deleted</option>
              <option value="sets">Those that set</option>
            </select>
          )}
        </Field>
        <Button type="submit" icon="backup" disabled={isReadOnly} busy={start.isPending}>
          Preview undo
        </Button>
      </form>
      {shown === undefined && start.error && <Notice tone="danger">{start.error.message}</Notice>}
      {latest?.isPreview === false && (
        <Notice tone={latest.state === 'failed' && shown === undefined ? 'warning' : 'neutral'}>
          The undo <Scope db={latest.db ?? undefined} parts={latest.prefix} />{' '}
          {latest.state === 'running' && reading.state === 'old'
            ? 'was running when the console last responded'
            : endings[latest.state]}
          .{' '}
          <Button small onClick={() => setShown(latest.id)}>
            Show details
          </Button>
        </Notice>
      )}
      {shown !== undefined && (
        <UndoDialog
          undo={latest?.id === shown ? latest : undefined}
          isBusy={start.isPending}
          error={start.error ?? ('error' in reading ? reading.error : null)}
          onPreview={preview}
          onConfirm={() => start.mutate({ path: `/history/undo/${shown}/confirm` })}
          onClose={close}
        />
      )}
    </>
  );
}

/** A year that is still being typed has fewer than four digits. */
function toField(atMs: number): string {
  return Number.isNaN(atMs) ? '' : formatDateTime(atMs).replace(' ', 'T').padStart(19, '0');
}

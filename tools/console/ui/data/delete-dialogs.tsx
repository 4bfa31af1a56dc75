import type { ReactNode } from 'react';
import type { Entry, Part } from '../../server/data/types.ts';
import { api, withQuery } from '../api/index.ts';
import { Button, ConfirmDialog, Dialog, Loading, Notice, toast } from '../components/index.ts';
import { describeCount } from './folder-bars.tsx';
import { countAddressOf, useCount, useRefresh } from './queries.ts';
import { Key, Scope } from './text.tsx';
import { pathOf } from './view.ts';
import type { Db } from './view.ts';

/** Deleting this many entries, or a whole database, needs a typed word. */
const typedCountMin = 1000;

type Props = { db: Db; parts: readonly Part[]; onClose: () => void };

export function DeleteEntryDialog(
  props: Props & { entry: Entry; onDeleted: () => void },
): ReactNode {
  const { db, parts, entry, onDeleted, onClose } = props;
  const refresh = useRefresh(db);
  const remove = async (): Promise<void> => {
    const body = { key: pathOf(parts), versionstamp: entry.versionstamp };
    await api.delete(withQuery('/data/entry', { db }), body).finally(() => void refresh());
    toast('Entry deleted');
    onDeleted();
  };
  return (
    <ConfirmDialog
      title="Delete this entry?"
      db={db}
      action="Delete entry"
      danger
      onConfirm={remove}
      onClose={onClose}
    >
      <p>
        The entry at <Key parts={parts} /> is deleted permanently. Keys under it stay.
      </p>
    </ConfirmDialog>
  );
}

export function DeleteFolderDialog({ db, parts, onClose }: Props): ReactNode {
  const prefix = pathOf(parts);
  const isAll = parts.length === 0;
  const counted = useCount(countAddressOf({ db, prefix }));
  const { count, isDone, error } = counted;
  const refresh = useRefresh(db);
  const title = isAll ? 'Delete every entry?' : 'Delete this prefix?';
  const where = <Scope db={undefined} parts={parts} />;
  if (count === undefined || count === 0) {
    return (
      <Dialog
        title={title}
        db={db}
        error={error}
        onClose={onClose}
        footer={<Button onClick={onClose}>Close</Button>}
      >
        {count === 0 ? (
          <p>There are no entries {where}.</p>
        ) : (
          !error && <Loading label="Counting" />
        )}
      </Dialog>
    );
  }
  const remove = async (): Promise<void> => {
    const body = { prefix, all: isAll };
    await api.delete(withQuery('/data/folder', { db }), body).finally(() => void refresh());
    toast('Entries deleted');
  };
  return (
    <ConfirmDialog
      title={title}
      db={db}
      outcome={
        error && (
          <Notice tone="warning" title="Counting stopped">
            {error.message}
          </Notice>
        )
      }
      action={isDone ? `Delete ${describeCount(counted)}` : 'Delete all of them'}
      danger
      {...((isAll || count >= typedCountMin) && { typeToConfirm: 'delete' })}
      onConfirm={remove}
      onClose={onClose}
    >
      <p>
        This permanently deletes <strong>{describeCount(counted)}</strong> {where}, and any that are
        written there meanwhile.{' '}
        {isAll ? 'Queued messages stay.' : 'An entry at the prefix itself stays.'}
      </p>
      {!isDone && !error && (
        <p className="row muted">
          <span className="spinner" /> Still counting. You need not wait.
        </p>
      )}
    </ConfirmDialog>
  );
}

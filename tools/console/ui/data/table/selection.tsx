/** The selected rows of one page, and what can be done with them. */
import { useEffect, useRef, useState } from 'react';
import type { ReactNode } from 'react';
import { api, ApiError, withQuery } from '../../api/index.ts';
import { Button, ConfirmDialog, copy, plural, toast } from '../../components/index.ts';
import { useRefresh } from '../queries.ts';
import type { Db } from '../view.ts';
import type { Line, Sheet } from './lines.ts';

const namedKeysMax = 8;

export type Selection = {
  /** Only rows that are shown count, so nothing is deleted unseen. */
  readonly lines: readonly Line[];
  readonly set: (lines: readonly Line[], isSelected: boolean) => void;
};

export function useSelection(sheet: Sheet | undefined): Selection {
  const { address, lines: all = [] } = sheet ?? {};
  const [state, setState] = useState({ address, paths: new Set<string>() });
  if (state.address !== address) setState({ address, paths: new Set() });
  const lines = all.filter(({ path, entry }) => entry !== null && state.paths.has(path));
  const set: Selection['set'] = (changed, isSelected) => {
    const paths = new Set(lines.map(({ path }) => path));
    for (const { path } of changed) paths[isSelected ? 'add' : 'delete'](path);
    setState({ address, paths });
  };
  return { lines, set };
}

export function focusTable(): void {
  const row = document.querySelector<HTMLElement>('.row-link[tabindex="0"]');
  (row ?? document.querySelector<HTMLElement>('.filter-bar button'))?.focus();
}

type Props = { db: Db; selection: Selection; isReadOnly: boolean };

export function SelectionActions({ db, selection, isReadOnly }: Props): ReactNode {
  const { lines } = selection;
  const entries = lines.map(({ path, entry }) => ({
    key: entry?.primaryKey ?? path,
    versionstamp: entry?.versionstamp,
  }));
  /** The entries as they were when the user chose to delete them. */
  const [doomed, setDoomed] = useState<typeof entries>();
  const refresh = useRefresh(db);
  const remove = async (): Promise<void> => {
    await api
      .delete(withQuery('/data/entries', { db }), { entries: doomed })
      .catch((error: unknown) => {
        void refresh();
        const hasChanged = error instanceof ApiError && error.code === 'CHECK_FAILED';
        throw hasChanged
          ? new Error(
              'One of the entries has changed meanwhile, so none was deleted. Cancel, and look at them again.',
            )
          : error;
      });
    await refresh();
    toast('Entries deleted');
  };
  const isShown = lines.length > 0 || doomed !== undefined;
  const wasShown = useRef(false);
  useEffect(() => {
    // The button that had the focus goes with the selection.
    if (wasShown.current && !isShown && document.activeElement === document.body) focusTable();
    wasShown.current = isShown;
  }, [isShown]);
  const copyAll = (): void => {
    const keys = entries.map(({ key }) => key);
    if (lines.some(({ entry }) => entry?.isBlob))
      toast('A blob cannot be copied. Download or export it.', 'danger');
    else void copy(api.post<string>(withQuery('/data/entries/text', { db }), { keys }));
  };
  const action = `Delete ${plural(doomed?.length ?? 0, 'entry', 'entries')}`;
  return (
    <div className="selection row">
      <output>{lines.length > 0 && `${lines.length} selected`}</output>
      {lines.length > 0 && (
        <>
          <Button small icon="copy" onClick={copyAll}>
            Copy
          </Button>
          <Button small icon="trash" disabled={isReadOnly} onClick={() => setDoomed(entries)}>
            Delete selected
          </Button>
          <Button
            small
            variant="ghost"
            icon="close"
            aria-label="Clear selection"
            onClick={() => {
              selection.set(lines, false);
              focusTable();
            }}
          />
        </>
      )}
      {doomed && (
        <ConfirmDialog
          title={`${action}?`}
          db={db}
          action={action}
          danger
          onConfirm={remove}
          onClose={() => setDoomed(undefined)}
        >
          <p>The entries at these keys are deleted permanently. Keys under them stay.</p>
          <ul className="key-list mono">
            {doomed.slice(0, namedKeysMax).map(({ key }, at) => (
              <li key={at} className="truncate">
                {key}
              </li>
            ))}
            {doomed.length > namedKeysMax && (
              <li className="muted">and {doomed.length - namedKeysMax} more</li>
            )}
          </ul>
        </ConfirmDialog>
      )}
    </div>
  );
}

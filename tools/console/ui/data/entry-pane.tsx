/** The open entry, beside the table. */
import { useState } from 'react';
import type { ReactNode } from 'react';
import { Link, Redirect } from 'wouter';
import type { Entry, EntryView } from '../../server/data/types.ts';
import { downloadUrl, hasData } from '../api/index.ts';
import {
  Button,
  CopyButton,
  EmptyState,
  formatBytes,
  Icon,
  Notice,
  RelativeTime,
  Show,
} from '../components/index.ts';
import { DeleteEntryDialog } from './delete-dialogs.tsx';
import type { EditorStart } from './editor.tsx';
import { describeExpiry } from './expiry-field.tsx';
import { EntryHistory } from './history/entry-history.tsx';
import { useEntry } from './queries.ts';
import { Key, keyLiteral } from './text.tsx';
import { ValueTree } from './value.tsx';
import { hrefOf, parentOf } from './view.ts';
import type { Db, View } from './view.ts';

type Props = {
  view: View;
  path: string;
  isReadOnly: boolean;
  onEdit: (start: EditorStart) => void;
  onClose: () => void;
};

export function EntryPane({ view, path, isReadOnly, onEdit, onClose }: Props): ReactNode {
  const { db, history } = view;
  const reading = useEntry(db, path);
  /** The entry as it was when the user chose to delete it. */
  const [doomed, setDoomed] = useState<Entry>();
  const { key, entry } = hasData(reading) ? reading.data : {};
  const edit = (): void => onEdit({ db, path, entry: entry ?? null });
  const tab = (label: string, shows: View['history']): ReactNode => (
    <Link
      replace
      href={hrefOf({ ...view, history: shows })}
      aria-current={(shows === undefined) === (history === undefined) ? 'page' : undefined}
    >
      {label}
    </Link>
  );
  // The key of an index cannot be written, so the entry that it points at is opened.
  if (entry?.primaryKey !== undefined) {
    return (
      <Redirect
        replace
        to={hrefOf({ db, prefix: parentOf(entry.primaryKey), key: entry.primaryKey, history })}
      />
    );
  }
  return (
    <section className="entry" aria-label="Entry">
      <div className="entry-header">
        <h2>{key ? <Key parts={key} /> : 'Entry'}</h2>
        {key && <CopyButton text={keyLiteral(key)} label="Copy key as JavaScript" />}
        <Button variant="ghost" small icon="close" aria-label="Close entry" onClick={onClose} />
      </div>
      {entry && (
        <div className="entry-actions row">
          <Button small icon="edit" disabled={isReadOnly} onClick={edit}>
            {'text' in entry.source ? 'Edit' : 'Edit expiry'}
          </Button>
          <Button small icon="trash" disabled={isReadOnly} onClick={() => setDoomed(entry)}>
            Delete
          </Button>
          <Download db={db} path={path} entry={entry} />
        </div>
      )}
      <nav className="entry-tabs" aria-label="Views of the entry">
        {tab('Value', undefined)}
        {tab('History', '1')}
      </nav>
      {history === undefined ? (
        <Show reading={reading}>
          {(data) =>
            data.entry ? (
              <Details entry={data.entry} />
            ) : (
              <Missing view={data} onCreate={isReadOnly ? undefined : edit} />
            )
          }
        </Show>
      ) : (
        <EntryHistory db={db} path={path} />
      )}
      {doomed && key && (
        <DeleteEntryDialog
          db={db}
          parts={key}
          entry={doomed}
          onDeleted={onClose}
          onClose={() => setDoomed(undefined)}
        />
      )}
    </section>
  );
}

/** Offered for what is of no use as text. */
function Download({ db, path, entry }: { db: Db; path: string; entry: Entry }): ReactNode {
  if ('text' in entry.source && entry.value.type !== 'Uint8Array') return null;
  return (
    <a
      className="button button-small"
      href={downloadUrl('/data/entry/content', { db, key: path })}
      download
    >
      <Icon name="download" size={14} />
      Download
    </a>
  );
}

function Details({ entry }: { entry: Entry }): ReactNode {
  const { value, bytes, isBlob, versionstamp, expireAtMs, source } = entry;
  return (
    <>
      <dl className="entry-facts">
        <div>
          <dt>Type</dt>
          <dd>{isBlob ? 'Blob' : value.type}</dd>
        </div>
        <div>
          <dt>Size</dt>
          <dd>{formatBytes(bytes)}</dd>
        </div>
        <div>
          <dt>Expires</dt>
          <dd>
            {typeof expireAtMs === 'number' ? (
              <RelativeTime atMs={expireAtMs} />
            ) : (
              describeExpiry(expireAtMs)
            )}
          </dd>
        </div>
        <div>
          <dt>Versionstamp</dt>
          <dd className="mono">{versionstamp}</dd>
        </div>
      </dl>
      <section className="entry-value stack" aria-label="Value">
        {'readOnlyReason' in source && (
          <Notice title="Read-only value">{source.readOnlyReason}</Notice>
        )}
        {'text' in source && <CopyButton text={source.text} label="Copy value as tagged JSON" />}
        {!isBlob && <ValueTree root={value} />}
      </section>
    </>
  );
}

function Missing({
  view,
  onCreate,
}: {
  view: EntryView;
  onCreate: (() => void) | undefined;
}): ReactNode {
  const numeral = view.key.find(({ type, text }) => type === 'string' && /^\d+$/.test(text));
  const action = onCreate && (
    <Button icon="plus" onClick={onCreate}>
      Create it
    </Button>
  );
  return (
    <EmptyState icon="search" title="This key has no entry" action={action}>
      {numeral
        ? `The part "${numeral.text}" is a string. For the number, write #${numeral.text}.`
        : 'It was never set, was deleted, or has expired. Its history may say which.'}
    </EmptyState>
  );
}

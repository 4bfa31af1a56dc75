/** The keys of a database as a table, with the open entry beside it. */
import './data.css';
import './table/table.css';
import './value.css';
import './dialogs.css';
import './history/history.css';
import { useRef } from 'react';
import type { ReactNode } from 'react';
import { navigate } from 'wouter/use-browser-location';
import { hasData, useSession } from '../api/index.ts';
import { Badge, Button, EmptyState, Icon, PageHeader, Show } from '../components/index.ts';
import { useOpenDialog } from '../components/index.ts';
import { ConnectDialog } from '../connect/connect.tsx';
import { CreateIndexDialog } from '../indexes/create-dialog.tsx';
import { useIndexes } from '../indexes/use-indexes.ts';
import { DatabaseSelect } from './database-select.tsx';
import { DeleteFolderDialog } from './delete-dialogs.tsx';
import { Editor } from './editor.tsx';
import { EntryPane } from './entry-pane.tsx';
import { Breadcrumbs, Pager } from './folder-bars.tsx';
import { GoTo } from './go-to.tsx';
import { PrefixHistory } from './history/prefix-history.tsx';
import { useKeyDown } from './key-down.ts';
import { useFolder, useIsReadOnly, useLiveUpdates } from './queries.ts';
import { FilterBar } from './table/filters.tsx';
import { Hints } from './table/hints.tsx';
import { KeyTable } from './table/key-table.tsx';
import { pathsIn, sheetOf } from './table/lines.ts';
import type { Sheet } from './table/lines.ts';
import { SearchStatus } from './table/search-status.tsx';
import { focusTable, SelectionActions, useSelection } from './table/selection.tsx';
import { useSearch } from './table/use-search.ts';
import type { SearchProgress } from './table/use-search.ts';
import { ExportDialog, ImportDialog } from './transfer-dialogs.tsx';
import { fieldsOf, hrefOf, isSearch, pathOf, useView } from './view.ts';
import type { View } from './view.ts';

export function DataPage(): ReactNode {
  const view = useView();
  const { db, prefix } = view;
  const isReadOnly = useIsReadOnly(db);
  const session = useSession();
  const open = useOpenDialog();
  const connect = (): void => {
    const database = { name: db ?? session.database ?? undefined };
    open((onClose) => (
      <ConnectDialog database={database} isReadOnly={isReadOnly} onClose={onClose} />
    ));
  };
  const create = (): void =>
    open((onClose) => (
      <Editor start={{ db, path: prefix && `${prefix}/`, entry: null }} onClose={onClose} />
    ));
  const badges = (
    <>
      <DatabaseSelect db={db} onChange={(name) => navigate(hrefOf({ db: name, prefix: '' }))} />
      {isReadOnly && (
        <Badge>
          <Icon name="lock" size={12} />
          Read-only token
        </Badge>
      )}
    </>
  );
  return (
    <div className="data stack">
      <PageHeader title="Data" badge={badges}>
        <GoTo db={db} />
        {session.target.kind === 'cluster' && (
          <Button icon="link" onClick={connect}>
            Connect
          </Button>
        )}
        <Button
          icon="upload"
          disabled={isReadOnly}
          onClick={() => open((onClose) => <ImportDialog db={db} onClose={onClose} />)}
        >
          Import
        </Button>
        <Button variant="primary" icon="plus" disabled={isReadOnly} onClick={create}>
          New entry
        </Button>
      </PageHeader>
      <Browser key={db} view={view} isReadOnly={isReadOnly} />
    </div>
  );
}

function Browser({ view, isReadOnly }: { view: View; isReadOnly: boolean }): ReactNode {
  const { db, prefix, key } = view;
  const open = useOpenDialog();
  const listed = useIndexes(db);
  const indexes = hasData(listed) ? listed.data : [];
  const usable = indexes.filter(
    (index) =>
      pathOf(index.prefix) === prefix && fieldsOf(view).some((field) => field === index.fields[0]),
  );
  const folder = useFolder(view);
  const search = useSearch(view, usable.map(({ name, state }) => `${name} ${state}`).join());
  const { progress } = search;
  const folderSheet = hasData(folder) ? sheetOf(folder.data) : undefined;
  // The folder stays while the first search loads, so that the sorted column keeps the focus.
  const showsSearch = isSearch(view) && !(search.reading.state === 'loading' && folderSheet);
  const { reading, sheet } = showsSearch ? search : { reading: folder, sheet: folderSheet };
  const selection = useSelection(sheet);
  /** The index whose own keys are shown. They change with its entries. */
  const shownIndex = indexes.find(
    ({ path, state }) => state === 'ready' && path === prefix.split('/')[0],
  );
  const watched = shownIndex ? pathOf(shownIndex.prefix) : prefix;
  const updates = useLiveUpdates({ db, prefix: watched });
  const isLive = updates === 'open' && reading.state === 'current' && progress?.isLive !== false;
  const isStarting =
    updates === 'connecting' || (updates === 'open' && reading.state === 'loading');
  const cameFromRef = useRef<string>(undefined);
  const { prefix: parts = [], lines = [], previous = null, next = null } = sheet ?? {};
  const hasRows = lines.some((line) => line.parts.length > 0);
  const hasKeys = hasRows || (previous ?? next) !== null;
  // These actions take the whole prefix, which is not what a filtered table shows.
  const isFiltered = (view.filters ?? []).length > 0;
  const isWhole = hasKeys && !isFiltered && shownIndex === undefined;
  const hint = isFiltered ? 'This takes the whole prefix. Clear the filters first.' : undefined;
  const showsHistory = view.history !== undefined && key === undefined;
  const closeEntry = (): void => {
    focusTable();
    navigate(hrefOf({ ...view, key: undefined, history: undefined }));
  };
  useKeyDown((event) => {
    const isTaken = event.target instanceof Element && event.target.closest('dialog, form');
    if (event.key === 'Escape' && key !== undefined && !isTaken) closeEntry();
  });
  return (
    <div className="browser card">
      <div className="browser-header">
        <Breadcrumbs view={view} parts={sheet?.prefix} />
        {shownIndex && <Badge tone="accent">Index</Badge>}
        {!showsHistory && (
          <Badge tone={isLive ? 'ok' : isStarting ? 'neutral' : 'warning'} dot>
            {isLive ? 'Live' : isStarting ? 'Connecting' : 'Not live'}
          </Badge>
        )}
        <Button
          small
          variant="ghost"
          icon="backup"
          aria-pressed={showsHistory}
          disabled={shownIndex !== undefined && !showsHistory}
          onClick={() => navigate(hrefOf({ db, prefix, history: showsHistory ? undefined : '1' }))}
        >
          History
        </Button>
        <Button
          small
          variant="ghost"
          icon="download"
          title={hint}
          disabled={!isWhole}
          onClick={() =>
            open((onClose) => <ExportDialog db={db} parts={parts} onClose={onClose} />)
          }
        >
          Export
        </Button>
        <Button
          small
          variant="ghost"
          icon="trash"
          title={hint}
          disabled={!isWhole || isReadOnly}
          onClick={() =>
            open((onClose) => <DeleteFolderDialog db={db} parts={parts} onClose={onClose} />)
          }
        >
          {parts.length === 0 ? 'Delete all' : 'Delete prefix'}
        </Button>
      </div>
      {showsHistory && (
        <PrefixHistory key={prefix} db={db} prefix={prefix} isReadOnly={isReadOnly} />
      )}
      <div
        className="folder"
        hidden={showsHistory}
        aria-busy={(hasData(reading) && reading.isPrevious) || showsSearch !== isSearch(view)}
      >
        <FilterBar
          key={prefix}
          view={view}
          paths={pathsIn(lines)}
          hasFolders={lines.some(({ isFolder }) => isFolder)}
        >
          <SelectionActions db={db} selection={selection} isReadOnly={isReadOnly} />
        </FilterBar>
        {progress && (
          <SearchStatus
            view={view}
            progress={progress}
            indexes={usable}
            isReadOnly={isReadOnly}
            onCreateIndex={(fields) =>
              open((onClose) => (
                <CreateIndexDialog db={db} prefix={prefix} fields={fields} onClose={onClose} />
              ))
            }
          />
        )}
        <Show<unknown> reading={reading}>
          {() =>
            sheet && (
              <>
                <div key={pathOf(parts)} className="folder-rows">
                  {lines.length > 0 && (
                    <KeyTable
                      view={view}
                      sheet={sheet}
                      selection={selection}
                      isLive={isLive}
                      cameFromRef={cameFromRef}
                    />
                  )}
                  {!hasRows && <NoKeys sheet={sheet} progress={progress} />}
                </div>
                {hasKeys && (
                  <Pager
                    view={{ ...view, prefix: pathOf(parts) }}
                    sheet={sheet}
                    isWhole={progress?.state === 'done' && (previous ?? next) === null}
                  />
                )}
              </>
            )
          }
        </Show>
      </div>
      {key !== undefined && (
        <EntryPane
          key={key}
          view={view}
          path={key}
          isReadOnly={isReadOnly}
          onEdit={(start) => open((onClose) => <Editor start={start} onClose={onClose} />)}
          onClose={closeEntry}
        />
      )}
    </div>
  );
}

function NoKeys({
  sheet,
  progress,
}: {
  sheet: Sheet;
  progress: SearchProgress | undefined;
}): ReactNode {
  const { prefix, previous, next } = sheet;
  if (progress) {
    const title = (previous ?? next) === null ? 'No entries match' : 'No matches on this page';
    return (
      <EmptyState icon="search" title={progress.state === 'done' ? title : 'No matches so far'}>
        <Hints hints={progress.hints} />
      </EmptyState>
    );
  }
  if (previous !== null) return <EmptyState icon="folder" title="No keys from here on" />;
  if (prefix.length > 0) return <EmptyState icon="folder" title="No keys under this prefix" />;
  return (
    <EmptyState icon="database" title="This database is empty">
      Create an entry or import a file. What your program writes appears here as it happens.
    </EmptyState>
  );
}

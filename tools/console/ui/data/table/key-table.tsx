/** One page of rows. They are a single tab stop, in which the arrow keys move as in a file manager. */
import { useEffect, useRef, useState } from 'react';
import type { KeyboardEvent, ReactNode, RefObject } from 'react';
import { navigate } from 'wouter/use-browser-location';
import { Icon } from '../../components/index.ts';
import { Visible } from '../text.tsx';
import { hrefOf, isSearch, parentOf, pathOf, searching } from '../view.ts';
import type { View } from '../view.ts';
import { nameOf } from './filters.tsx';
import { KeyRow } from './key-row.tsx';
import { columnsOf } from './lines.ts';
import type { Columns, Line, Sheet } from './lines.ts';
import type { Selection } from './selection.tsx';

type Props = {
  view: View;
  sheet: Sheet;
  selection: Selection;
  isLive: boolean;
  /** The prefix of the table before this one, if there was one. */
  cameFromRef: RefObject<string | undefined>;
};

type RowsProps = Props & { columns: Columns };

export function KeyTable(props: Props): ReactNode {
  const {
    view,
    sheet: { lines, address },
    selection,
  } = props;
  const columns = columnsOf(lines, view);
  const entries = lines.filter(({ entry }) => entry !== null);
  const count = selection.lines.length;
  return (
    <table className="table keys" aria-label="Keys">
      <caption className="visually-hidden">
        Arrow keys move, Enter opens a row, and Space selects it.
      </caption>
      <thead>
        <tr>
          <td className="row-select">
            <label>
              <input
                type="checkbox"
                aria-label="Select all rows on this page"
                disabled={entries.length === 0}
                ref={(input) => {
                  if (input) input.indeterminate = count > 0 && count < entries.length;
                }}
                checked={count > 0 && count === entries.length}
                onChange={(event) => selection.set(entries, event.target.checked)}
              />
            </label>
          </td>
          {['', ...columns.fields].map((field) => (
            <Header key={field} view={view} field={field} />
          ))}
          <th scope="col" className="numeric detail">
            Size
          </th>
          <th scope="col" className="numeric detail">
            Expires
          </th>
          <th scope="col">
            <span className="visually-hidden">Keys under it</span>
          </th>
        </tr>
      </thead>
      <Rows key={address} {...props} columns={columns} />
    </table>
  );
}

/** Each click takes the next of ascending, descending and unsorted. */
function Header({ view, field }: { view: View; field: string }): ReactNode {
  const isSorted = (view.sort ?? '') === field;
  const isDescending = isSorted && view.desc !== undefined;
  const next = {
    sort: isDescending ? undefined : field,
    desc: isSorted && !isDescending ? '1' : undefined,
  };
  return (
    <th
      scope="col"
      className={field === '' ? 'sortable row-key' : 'sortable'}
      aria-sort={isDescending ? 'descending' : isSorted ? 'ascending' : undefined}
    >
      <button
        type="button"
        title="Sort by this column"
        onClick={() => navigate(hrefOf(searching(view, next)))}
      >
        <span className="truncate">
          <Visible text={nameOf(field)} />
        </span>
        <Icon name="arrow-up" size={12} />
      </button>
    </th>
  );
}

function Rows({ view, sheet, selection, columns, isLive, cameFromRef }: RowsProps): ReactNode {
  const prefix = pathOf(sheet.prefix);
  const { lines } = sheet;
  const anchor = useRef<string>(undefined);
  const body = useRef<HTMLTableSectionElement>(null);
  const [focused, setFocused] = useState(view.key);
  const stop = lines.find(({ path }) => path === focused) ?? lines[0];
  // Versionstamps grow, so a greater one was written while the table was shown.
  const [newest] = useState(() =>
    lines
      .map(({ entry }) => entry?.versionstamp ?? '')
      .toSorted()
      .at(-1),
  );
  useEffect(() => {
    const links = [...(body.current?.querySelectorAll<HTMLElement>('.row-link') ?? [])];
    const link =
      links.find(
        ({ dataset }) => dataset['path'] === cameFromRef.current && cameFromRef.current !== prefix,
      ) ?? links.find(({ tabIndex }) => tabIndex === 0);
    // Its row spans the table, so the sorted column stays in view.
    link?.closest('tr')?.scrollIntoView({ block: 'nearest' });
    // The link that led here is gone, and the focus with it.
    if (cameFromRef.current !== undefined && document.activeElement === document.body)
      link?.focus();
    cameFromRef.current = prefix;
  }, [cameFromRef, prefix]);

  const select = (line: Line, isRange: boolean): void => {
    const at = lines.indexOf(line);
    const from = isRange ? lines.findIndex(({ path }) => path === anchor.current) : -1;
    selection.set(from < 0 ? [line] : span(lines, from, at), !selection.lines.includes(line));
    anchor.current = line.path;
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (stop === undefined || event.altKey) return;
    const { key, shiftKey } = event;
    const at = lines.indexOf(stop);
    const target = {
      ArrowUp: Math.max(0, at - 1),
      ArrowDown: at + 1,
      Home: 0,
      End: lines.length - 1,
    }[key];
    if (event.ctrlKey || event.metaKey) {
      if (key !== 'a') return;
      selection.set(lines, true);
    } else if (target !== undefined) {
      if (shiftKey) selection.set(span(lines, at, target), true);
      const row = body.current?.rows[target];
      row?.querySelector('a')?.focus({ preventScroll: true });
      row?.scrollIntoView({ block: 'nearest' });
    } else if (key === ' ' && event.target instanceof HTMLAnchorElement) select(stop, shiftKey);
    else if (key === 'ArrowRight' && stop.isFolder) open(view, stop.path);
    else if (key === 'ArrowLeft' && prefix !== '' && !isSearch(view) && !isScrolled(body.current))
      open(view, parentOf(prefix));
    else return;
    event.preventDefault();
  };

  return (
    <tbody ref={body}>
      {lines.map((line) => (
        <KeyRow
          key={line.path}
          line={line}
          view={{ ...view, prefix }}
          columns={columns}
          isStop={line === stop}
          isFresh={isLive && (line.entry?.versionstamp ?? '') > (newest ?? '')}
          isSelected={selection.lines.includes(line)}
          onSelect={(isRange) => select(line, isRange)}
          onFocus={() => setFocused(line.path)}
          onKeyDown={onKeyDown}
        />
      ))}
    </tbody>
  );
}

function span(lines: readonly Line[], one: number, other: number): readonly Line[] {
  return lines.slice(Math.min(one, other), Math.max(one, other) + 1);
}

/** The left arrow scrolls a wide table back before it leaves the folder. */
function isScrolled(body: Element | null): boolean {
  return (body?.closest('.folder-rows')?.scrollLeft ?? 0) > 0;
}

function open({ db }: View, prefix: string): void {
  navigate(hrefOf({ db, prefix }));
}

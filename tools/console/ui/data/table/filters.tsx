/** The filters and the order of the table. */
import { useEffect, useId, useRef, useState } from 'react';
import type { ReactNode } from 'react';
import { navigate } from 'wouter/use-browser-location';
import { filtersMax, operators } from '../../../server/search/types.ts';
import type { Filter, Operator } from '../../../server/search/types.ts';
import { Button } from '../../components/index.ts';
import { useKeyDown } from '../key-down.ts';
import { unescapeField, Visible } from '../text.tsx';
import { hrefOf, isSearch, searching } from '../view.ts';
import type { View } from '../view.ts';

const labels: Readonly<Record<Operator, string>> = {
  eq: '=',
  ne: '≠',
  lt: '<',
  le: '≤',
  gt: '>',
  ge: '≥',
  starts: 'starts with',
  contains: 'contains',
  set: 'is set',
  unset: 'is not set',
};
/** No field has this path. */
const otherField = '[';
/** The filters are a part of the address, which has at most 16 KiB. */
const textCharactersMax = 500;

export function nameOf(field: string): string {
  return field === '' ? 'Key' : field === '.' ? 'Value' : unescapeField(field);
}

type Props = { view: View; paths: readonly string[]; hasFolders: boolean; children: ReactNode };

export function FilterBar({ view, paths: shown, hasFolders, children }: Props): ReactNode {
  const { filters = [], sort, desc } = view;
  /** The position of the filter in the form. */
  const [edited, setEdited] = useState<number>();
  // The fields stay on offer while no row matches.
  const [paths, setPaths] = useState(shown);
  if (shown.length > 0 && shown.join() !== paths.join()) setPaths(shown);
  const add = useRef<HTMLButtonElement>(null);
  const close = (): void => {
    setEdited(undefined);
    add.current?.focus();
  };
  const change = (changes: Partial<View>): void => {
    close();
    navigate(hrefOf(searching(view, changes)));
  };
  const unsorted = { sort: undefined, desc: undefined };
  const isFull = filters.length >= filtersMax;
  return (
    <>
      <div className="filter-bar row">
        <Button
          ref={add}
          small
          icon="filter"
          aria-expanded={edited !== undefined}
          aria-disabled={isFull}
          onClick={() =>
            setEdited(isFull || edited === filters.length ? undefined : filters.length)
          }
        >
          Filter
        </Button>
        {filters.map(({ field, op, value }, at) => (
          <Chip
            key={at}
            text={`${nameOf(field)} ${labels[op]} ${value}`.trimEnd()}
            onClick={() => setEdited(at)}
            onRemove={() => change({ filters: filters.toSpliced(at, 1) })}
          />
        ))}
        {sort !== undefined && (
          <Chip
            text={`${nameOf(sort)}, ${desc === undefined ? 'ascending' : 'descending'}`}
            onClick={() => change({ desc: desc === undefined ? '1' : undefined })}
            onRemove={() => change(unsorted)}
          />
        )}
        {isSearch(view) ? (
          <Button small variant="ghost" onClick={() => change({ filters: [], ...unsorted })}>
            Clear
          </Button>
        ) : (
          hasFolders && (
            <Button small variant="ghost" icon="table" onClick={() => change({ sort: '' })}>
              Show nested entries
            </Button>
          )
        )}
        {children}
      </div>
      {edited !== undefined && (
        <FilterForm
          key={edited}
          start={filters[edited] ?? { field: paths[0] ?? '', op: 'eq', value: '' }}
          paths={paths}
          onApply={(filter) => change({ filters: filters.toSpliced(edited, 1, filter) })}
          onClose={close}
        />
      )}
    </>
  );
}

function Chip({
  text,
  onClick,
  onRemove,
}: {
  text: string;
  onClick: () => void;
  onRemove: () => void;
}): ReactNode {
  return (
    <span className="filter-chip">
      <button type="button" className="truncate" onClick={onClick}>
        <Visible text={text} />
      </button>
      <Button small variant="ghost" icon="close" aria-label={`Remove ${text}`} onClick={onRemove} />
    </span>
  );
}

type FormProps = {
  start: Filter;
  paths: readonly string[];
  onApply: (filter: Filter) => void;
  onClose: () => void;
};

function FilterForm({ start, paths, onApply, onClose }: FormProps): ReactNode {
  const [choice, setChoice] = useState(start.field);
  const [path, setPath] = useState('');
  const [op, setOp] = useState(start.op);
  const [value, setValue] = useState(start.value);
  const form = useRef<HTMLFormElement>(null);
  const hintId = useId();
  useEffect(() => form.current?.querySelector('select')?.focus(), []);
  useKeyDown(({ key }) => key === 'Escape' && form.current?.matches(':focus-within') && onClose());
  const hasValue = op !== 'set' && op !== 'unset';
  const input = {
    className: 'input mono',
    required: true,
    maxLength: textCharactersMax,
    autoComplete: 'off',
    autoCapitalize: 'off',
    spellCheck: false,
  };
  return (
    <form
      ref={form}
      className="filter-form row"
      aria-label="Filter"
      onSubmit={(event) => {
        event.preventDefault();
        onApply({
          field: choice === otherField ? path.trim() : choice,
          op,
          value: hasValue ? value.trim() : '',
        });
      }}
    >
      <select
        className="input"
        aria-label="Field"
        value={choice}
        onChange={(event) => setChoice(event.target.value)}
      >
        {[...new Set(['', ...paths, '.', choice, otherField])].map((field) => (
          <option key={field} value={field}>
            {field === otherField ? 'Another field…' : nameOf(field)}
          </option>
        ))}
      </select>
      {choice === otherField && (
        <input
          {...input}
          aria-label="Path"
          placeholder="address.city"
          value={path}
          onChange={(event) => setPath(event.target.value)}
        />
      )}
      <select
        className="input"
        aria-label="Operator"
        value={op}
        onChange={(event) => setOp(operators[event.target.selectedIndex] ?? op)}
      >
        {operators.map((each) => (
          <option key={each} value={each}>
            {labels[each]}
          </option>
        ))}
      </select>
      {hasValue && (
        <input
          {...input}
          aria-label="Value"
          aria-describedby={hintId}
          value={value}
          onChange={(event) => setValue(event.target.value)}
        />
      )}
      <Button type="submit" variant="primary">
        Apply
      </Button>
      <Button onClick={onClose}>Cancel</Button>
      <p id={hintId} className="muted">
        {choice === '' && 'The key is compared after the prefix. '}
        Write text, <code>42</code>, <code>true</code> or <code>2030-01-31</code> (UTC).{' '}
        <code>"42"</code> matches only the string.
      </p>
    </form>
  );
}

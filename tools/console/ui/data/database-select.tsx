import { keepPreviousData } from '@tanstack/react-query';
import { useState } from 'react';
import type { ComponentProps, ReactNode } from 'react';
import type { Databases } from '../../server/data/types.ts';
import { api, hasData, useReading, useSession, withQuery } from '../api/index.ts';
import { Badge, plural, SearchBox, useTyped } from '../components/index.ts';

/** The first databases that match `text`. */
export function useDatabaseNames(text: string): Databases {
  const search = useTyped(text);
  const found = useReading({
    queryKey: ['database names', search],
    queryFn: async ({ signal }) =>
      await api.get<Databases>(withQuery('/data/databases', { search }), signal),
    placeholderData: keepPreviousData,
  });
  return hasData(found) ? found.data : { names: [] };
}

type PickerProps = Omit<ComponentProps<'select'>, 'value' | 'onChange'> & {
  value: string;
  onChange: (db: string) => void;
};

/** With many databases, a search narrows the choices. */
export function DatabasePicker({ value, onChange, ...select }: PickerProps): ReactNode {
  const [text, setText] = useState('');
  const areMany = useDatabaseNames('').hasMore === true;
  const { names, hasMore = false } = useDatabaseNames(areMany ? text : '');
  const found = hasMore ? 'Many matches' : plural(names.length, 'match', 'matches');
  return (
    <>
      <select {...select} value={value} onChange={(event) => onChange(event.target.value)}>
        {[...new Set([...names, value])].map((name) => (
          <option key={name}>{name}</option>
        ))}
        {hasMore && <option disabled>Search for more</option>}
      </select>
      {areMany && (
        <span className="row">
          <SearchBox
            label="Search the choices"
            placeholder="Search by name"
            text={text}
            setText={setText}
          />
          <output className="muted">{text !== '' && found}</output>
        </span>
      )}
    </>
  );
}

type Props = { db: string | undefined; onChange: (db: string) => void };

/** Offers a choice only if there is one: a token that is not an admin's opens one database. */
export function DatabaseSelect({ db, onChange }: Props): ReactNode {
  const { database } = useSession();
  const { names } = useDatabaseNames('');
  const chosen = db ?? database;
  if (names.length === 0) return chosen !== null && <Badge>{chosen}</Badge>;
  return (
    <DatabasePicker
      className="input"
      aria-label="Database"
      value={chosen ?? 'default'}
      onChange={onChange}
    />
  );
}

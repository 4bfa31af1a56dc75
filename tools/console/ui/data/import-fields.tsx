/** The fields that say how an import reads JSON and CSV. The server's errors name them by their labels. */
import type { ReactNode } from 'react';
import type { FileOptions } from '../../server/data/types.ts';
import { TextField } from '../components/index.ts';

type Name = keyof FileOptions;

const descriptions: Readonly<Record<Name, readonly [label: string, hint: string]>> = {
  key: ['Key', 'Only for documents and rows without keys, such as users/{id}.'],
  records: [
    'Records',
    'Where a JSON document has them, such as data.items. A dot is the whole object; {$id} in the key is the name of each.',
  ],
  valueField: ['Value field', 'The field or column to store. By default, the whole record.'],
  expiryField: ['Expiry field', 'The field or column with the time when the entry expires.'],
  type: [
    'Type',
    'Such as age=number, born=date. Also bigint, boolean, unix-seconds, unix-ms, json and text. A cell without a type stays text.',
  ],
  timeZone: ['Time zone', 'For times that have none, such as UTC or Europe/Berlin.'],
  format: ['Format', 'The word json, ndjson, csv or sqlite. By default, the name shows it.'],
  encoding: [
    'Encoding',
    'Such as windows-1252, if the file is not UTF-8 and has no byte order mark.',
  ],
  columns: ['Columns', 'For a table without a header, such as id,name.'],
  separator: ['Separator', 'One character, or tab. By default, the header shows it.'],
  quoting: ['Quoting', 'The word double, none, or backslash for the text format of PostgreSQL.'],
  decimal: ['Decimal', 'The word point or comma. By default, the numbers show it.'],
};

export type TextFields = Readonly<Partial<Record<Name, string | undefined>>>;

export function ImportFields(props: {
  fields: TextFields;
  onChange: (fields: TextFields) => void;
}): ReactNode {
  const { fields, onChange } = props;
  const field = (name: Name): ReactNode => (
    <TextField
      label={descriptions[name][0]}
      hint={descriptions[name][1]}
      value={fields[name] ?? ''}
      onChange={(text) => onChange({ ...fields, [name]: text === '' ? undefined : text })}
    />
  );
  return (
    <>
      {field('key')}
      <details className="import-fields">
        <summary>Records, values and expiries</summary>
        {field('records')}
        {field('valueField')}
        {field('expiryField')}
      </details>
      <details className="import-fields">
        <summary>Types, encoding and separators</summary>
        {field('type')}
        {field('timeZone')}
        {field('format')}
        {field('encoding')}
        {field('columns')}
        {field('separator')}
        {field('quoting')}
        {field('decimal')}
      </details>
    </>
  );
}

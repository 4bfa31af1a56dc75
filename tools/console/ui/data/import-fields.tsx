/** The fields that say how an import reads JSON and CSV. The server's errors name them by their labels. */
import type { ReactNode } from 'react';
import { TextField } from '../components/index.ts';

const descriptions = {
  key: ['Key', 'Only for documents and rows without keys, such as users/{id}.'],
  type: [
    'Type',
    'Such as age=number, born=date. Also bigint, boolean, json and text. A cell without a type stays text.',
  ],
  encoding: ['Encoding', 'Such as windows-1252, if the file is not UTF-8 or UTF-16.'],
  separator: ['Separator', 'One character, or tab. By default, the header shows it.'],
  decimal: ['Decimal', 'The word point or comma. By default, the numbers show it.'],
} as const;

type Name = keyof typeof descriptions;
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
        <summary>Types, encoding and separators</summary>
        {field('type')}
        {field('encoding')}
        {field('separator')}
        {field('decimal')}
      </details>
    </>
  );
}

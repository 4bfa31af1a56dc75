/** The formats of files, and the options that say how a file is read. The command line and the console share these. */

/** `json` is only read. */
export const formats = ['sqlite', 'ndjson', 'csv', 'json'] as const;
export type Format = (typeof formats)[number];

type Declaration = {
  readonly argument: string;
  readonly help: string;
  readonly choices?: readonly string[];
  /** Without it, the option applies to JSON and to tables. */
  readonly only?: 'json' | 'csv';
};

/** Each is named after its flag: `timeZone` is `--time-zone`. An export takes `separator` too. */
const textOptions = {
  key: { argument: 'template', help: "key of each document or row, such as 'users/{id}'" },
  records: {
    argument: 'path',
    help: 'where a JSON document has its records, such as data.items, or . for an object of documents by id',
    only: 'json',
  },
  valueField: { argument: 'name', help: 'field or column to store (default: the whole record)' },
  expiryField: { argument: 'name', help: 'field or column with the time when the entry expires' },
  type: {
    argument: 'name=type',
    help: 'type of a column or field: text, number, bigint, boolean, date, unix-seconds, unix-ms or json; repeatable',
  },
  timeZone: {
    argument: 'zone',
    help: 'zone of times that have none, such as UTC or Europe/Berlin',
  },
  encoding: {
    argument: 'name',
    help: 'encoding of a file without a byte order mark, such as windows-1252 (default: UTF-8)',
  },
  columns: {
    argument: 'names',
    help: 'columns of a table without a header, such as id,name',
    only: 'csv',
  },
  separator: {
    argument: 'character',
    help: 'separator of a table, or tab (default: by its header)',
    only: 'csv',
  },
  quoting: {
    argument: 'style',
    help: "how a table writes special characters: in double quotes, as they are, or with backslashes as PostgreSQL's text format does",
    choices: ['double', 'none', 'backslash'],
    only: 'csv',
  },
  decimal: {
    argument: 'mark',
    help: 'decimal mark of a table (default: by its numbers)',
    choices: ['point', 'comma'],
    only: 'csv',
  },
} as const satisfies Readonly<Record<string, Declaration>>;

export type TextOptionName = keyof typeof textOptions;

/** How to read JSON and tables, as the user typed it. All are strings, so that a pass can remember them. */
export type TextOptions = { readonly [Name in TextOptionName]?: string | undefined };
export type FileOptions = TextOptions & { readonly format?: Format | undefined };

export const textOptionNames: readonly TextOptionName[] = Object.keys(textOptions).filter(
  (name): name is TextOptionName => name in textOptions,
);

export function declarationOf(name: TextOptionName): Declaration {
  return textOptions[name];
}

export function flagOf(name: string): string {
  return `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

/** The format that a file's name shows, also before `.gz`. */
export function formatOfName(name: string): Format | undefined {
  const extension = /\.(\w+)$/.exec(name.toLowerCase().replace(/\.gz$/, ''))?.[1] ?? '';
  if (/^(?:sqlite3?|db|kv)$/.test(extension)) return 'sqlite';
  if (/^(?:csv|tsv|txt)$/.test(extension)) return 'csv';
  if (/^(?:ndjson|jsonl)$/.test(extension)) return 'ndjson';
  return extension === 'json' ? 'json' : undefined;
}

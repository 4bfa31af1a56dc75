/** The options that say how a file is read or written. */
import type { Command } from 'commander';
import type { Format, TextOptions } from '../../tools/transfer/index.ts';
import { choiceOption } from '../common/choice-option.ts';
import { UsageError } from '../common/errors.ts';
import { parseChoice } from '../input/choice.ts';
import { valueOf } from '../input/parsed.ts';

const targetFormats = ['sqlite', 'ndjson', 'csv'] as const;
const formats = [...targetFormats, 'json'] as const;

export type RawFileOptions = TextOptions & { readonly format?: string };
export type FileOptions = TextOptions & { readonly format: Format | undefined };

export const sourceFilesHelp = `  a SQLite file    of Deno's local KV or denokv, even while it is open
  an NDJSON file   from kvorum export, kv list, @deno/kv-utils or kv-toolbox
  a JSON file      an array of entries, or the output of kv list --output json
  a CSV file       from kvorum export
  documents        JSON lines, a JSON array or CSV without keys; needs --key
  -                any of them on standard input`;

export const targetFilesHelp = `  .sqlite3 .sqlite .db .kv   a file that Deno.openKv and denokv open
  .ndjson .jsonl             as @deno/kv-utils and kv-toolbox read it
  .csv                       a table for spreadsheets, without messages
  -                          NDJSON on standard output`;

export function addSourceOptions(command: Command): Command {
  return command
    .addOption(
      choiceOption('--format <format>', 'format of a file (default: by its content)', formats),
    )
    .option('--key <template>', "key of each document or row, such as 'users/{id}'")
    .option(
      '--type <name=type>',
      'type of a column or field: text, number, bigint, boolean, date or json; repeatable',
      (text: string, earlier?: string) => (earlier === undefined ? text : `${earlier},${text}`),
    )
    .option('--encoding <name>', 'encoding of JSON or CSV, such as windows-1252 (default: Unicode)')
    .option('--separator <character>', 'separator of CSV, or tab (default: by its header)')
    .addOption(
      choiceOption('--decimal <mark>', 'decimal mark of CSV (default: by its numbers)', [
        'point',
        'comma',
      ]),
    );
}

export function addTargetOptions(command: Command): Command {
  return command.addOption(
    choiceOption('--format <format>', 'format of the file (default: by its name)', targetFormats),
  );
}

/** The options of text are parsed when the file is opened, as those of the console are. */
export function readFileOptions(raw: RawFileOptions): FileOptions {
  const { format, key, type, encoding, separator, decimal } = raw;
  return {
    key,
    type,
    encoding,
    separator,
    decimal,
    format: format === undefined ? undefined : valueOf('--format', parseChoice(format, formats)),
  };
}

export function requireNoFileOptions(options: FileOptions): void {
  const [name] = Object.entries(options).find(([, value]) => value !== undefined) ?? [];
  if (name !== undefined)
    throw new UsageError(`--${name} applies to files; a URL is read with KV Connect`);
}

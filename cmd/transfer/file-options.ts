/** The options that say how a file is read or written. */
import { Option, type Command } from 'commander';
import { declarationOf, flagOf, formats, textOptionNames } from '../../tools/transfer/format.ts';
import type { Format, TextOptions } from '../../tools/transfer/format.ts';
import { choiceOption } from '../common/choice-option.ts';
import { UsageError } from '../common/errors.ts';
import { parseChoice } from '../input/choice.ts';
import { valueOf } from '../input/parsed.ts';

export type RawFileOptions = TextOptions & { readonly format?: string };
export type FileOptions = TextOptions & { readonly format: Format | undefined };

export const sourceFilesHelp = `  a SQLite file    of Deno's local KV or denokv, even while it is open
  an NDJSON file   from kvorum export, kv list, @deno/kv-utils or kv-toolbox
  a JSON file      an array of entries, or the output of kv list --output json
  a CSV file       from kvorum export
  documents        .json, .jsonl, .csv, .tsv or .txt without keys; needs --key
  -                any of them on standard input`;

export const targetFilesHelp = `  .sqlite3 .sqlite .db .kv   a file that Deno.openKv and denokv open
  .ndjson .jsonl             as @deno/kv-utils and kv-toolbox read it
  .csv .tsv                  a table for spreadsheets, without messages
  -                          NDJSON on standard output`;

export function addSourceOptions(command: Command): Command {
  command.addOption(
    choiceOption('--format <format>', 'format of a file (default: by its name)', formats),
  );
  for (const name of textOptionNames) {
    const { argument, help, choices } = declarationOf(name);
    const flags = `${flagOf(name)} <${argument}>`;
    const option = choices ? choiceOption(flags, help, choices) : new Option(flags, help);
    if (name === 'type') option.argParser(joinTypes);
    command.addOption(option);
  }
  return command;
}

function joinTypes(text: string, earlier?: string): string {
  return earlier === undefined ? text : `${earlier},${text}`;
}

export function addTargetOptions(command: Command): Command {
  const written = formats.filter((format) => format !== 'json');
  return command
    .addOption(
      choiceOption('--format <format>', 'format of the file (default: by its name)', written),
    )
    .option('--separator <character>', 'separator of a table, or tab (default: a comma)');
}

/** The options of text are parsed when the file is opened, as those of the console are. */
export function readFileOptions(raw: RawFileOptions): FileOptions {
  const { format } = raw;
  return {
    ...Object.fromEntries(textOptionNames.map((name) => [name, raw[name]])),
    format: format === undefined ? undefined : valueOf('--format', parseChoice(format, formats)),
  };
}

export function requireNoFileOptions(options: FileOptions): void {
  const [name] = Object.entries(options).find(([, value]) => value !== undefined) ?? [];
  if (name !== undefined)
    throw new UsageError(`${flagOf(name)} applies to files; a URL is read with KV Connect`);
}

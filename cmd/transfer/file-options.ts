/** The options that say how a file is read or written. */
import type { Command } from 'commander';
import type { Format } from '../../tools/transfer/index.ts';
import { choiceOption } from '../common/choice-option.ts';
import { UsageError } from '../common/errors.ts';
import { parseChoice } from '../input/choice.ts';
import { valueOf } from '../input/parsed.ts';

const formats = ['sqlite', 'ndjson'] as const;

export type RawFileOptions = { readonly format?: string };
export type FileOptions = { readonly format: Format | undefined };

export const sourceFilesHelp = `  a SQLite file    of Deno's local KV or denokv, even while it is open
  an NDJSON file   from kvorum export, kv list, @deno/kv-utils or kv-toolbox
  -                either of them on standard input`;

export const targetFilesHelp = `  .sqlite3 .sqlite .db .kv   a file that Deno.openKv and denokv open
  .ndjson .jsonl             as @deno/kv-utils and kv-toolbox read it
  -                          NDJSON on standard output`;

export function addSourceOptions(command: Command): Command {
  return command.addOption(
    choiceOption('--format <format>', 'format of a file (default: by its content)', formats),
  );
}

export function addTargetOptions(command: Command): Command {
  return command.addOption(
    choiceOption('--format <format>', 'format of the file (default: by its name)', formats),
  );
}

export function readFileOptions({ format }: RawFileOptions): FileOptions {
  return {
    format: format === undefined ? undefined : valueOf('--format', parseChoice(format, formats)),
  };
}

export function requireNoFileOptions({ format }: FileOptions): void {
  if (format !== undefined)
    throw new UsageError('--format applies to files; a URL is read with KV Connect');
}

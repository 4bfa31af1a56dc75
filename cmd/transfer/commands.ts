/** Declares `import` and `export`. Their actions are loaded on demand. */
import { Command } from 'commander';
import type { Clock } from '../../base/clock.ts';
import { choiceOption } from '../common/choice-option.ts';
import { collect } from '../common/collect.ts';
import type { CommandIo } from '../common/command-io.ts';
import { withHostDefaults } from '../common/host-defaults.ts';
import {
  addSourceOptions,
  addTargetOptions,
  sourceFilesHelp,
  targetFilesHelp,
} from './file-options.ts';
import { conflictChoices, type RawExport, type RawImport } from './options.ts';
import { addRewriteOptions } from './rewrite-options.ts';

const importHelp = `
SOURCE is one of these; a file may be compressed with gzip:
${sourceFilesHelp}
  a URL            of any KV Connect server

A file is checked before anything is written. To resume an import that was
stopped, run the same command again. A pass of --sync remembers how it reads
its source, for later passes and --verify.

Examples:
  kvorum import app.sqlite3 --dry-run
  kvorum import users.ndjson.gz --db shop --if-exists skip
  kvorum import https://kv.example --source-token-file old.token
  kvorum import app.sqlite3 --sync --delete
  kvorum import app.sqlite3 --verify`;

const exportHelp = `
The name of TARGET chooses the format; add .gz to compress it:
${targetFilesHelp}

Examples:
  kvorum export app.sqlite3
  kvorum export users.ndjson.gz --db shop --prefix users/
  kvorum export rescue.ndjson --consistency eventual
  kvorum export old.sqlite3 --from https://kv.example --source-token-file old.token`;

export function transferCommands(deps: {
  readonly io: CommandIo;
  readonly clock: Clock;
}): readonly Command[] {
  const importCommand = addRewriteOptions(addSourceOptions(new Command('import')))
    .description('copy entries and messages from a file or another server')
    .argument('<source>', 'file, KV Connect URL, or - for standard input')
    .option('--prefix <key>', 'only the entries under this prefix, and no messages or schedules')
    .addOption(
      choiceOption(
        '--if-exists <action>',
        'what to do with a key that exists (default: fail)',
        conflictChoices,
      ),
    )
    .option('--restart', 'start over instead of resuming an unfinished import')
    .option('--sync', 'write only what differs, so that the import can be repeated')
    .option('--delete', 'with --sync: also delete what the source lacks')
    .option('--allow-mass-delete', 'with --delete: go on although more than half would be deleted')
    .option('--discard-changes', 'with --sync: go on although others have written to the database')
    .option('--verify', 'compare the source with the database, and exit with 4 if they differ')
    .option(
      '--forget <option>',
      'drop an option that the last pass remembered, such as expire, or all; can be repeated',
      collect,
    )
    .option('--dry-run', 'check the source and count, but write nothing')
    .addHelpText('after', importHelp)
    .action(async (source: string, _: unknown, command: Command) => {
      const { runImport } = await import('./import.ts');
      await runImport(
        source,
        await withHostDefaults(command.optsWithGlobals<RawImport>(), deps.io),
        deps,
      );
    });
  const exportCommand = addTargetOptions(new Command('export'))
    .description('copy entries and messages to a file that Deno can read')
    .argument('<target>', 'file, or - for standard output')
    .option('--prefix <key>', 'only the entries under this prefix, and no messages or schedules')
    .option('--from <url>', 'read this KV Connect server instead of a cluster')
    .addOption(
      choiceOption(
        '--consistency <level>',
        "eventual reads one node's copy, which needs no leader (default: strong)",
        ['strong', 'eventual'],
      ),
    )
    .option('--indexes', 'write the indexes as ordinary keys that Deno can read')
    .option('--yes', 'replace an existing file without asking')
    .option('--dry-run', 'read and count, but write nothing')
    .addHelpText('after', exportHelp)
    .action(async (target: string, _: unknown, command: Command) => {
      const { runExport } = await import('./export.ts');
      await runExport(
        target,
        await withHostDefaults(command.optsWithGlobals<RawExport>(), deps.io),
        deps,
      );
    });
  return [importCommand, exportCommand].map((command) =>
    command
      .option(
        '--source-token-file <file>',
        'file with the access token of the URL (env: the token itself in KVORUM_SOURCE_TOKEN)',
      )
      .option('--source-wait <time>', 'how long to wait for a URL that fails (default: no limit)'),
  );
}

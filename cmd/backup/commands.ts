/** Declares the `backup` commands. Each loads its action when it runs. */
import { Command } from 'commander';
import type { RunBackup } from './context.ts';
import { startCommand, stopCommand } from './continuous/commands.ts';
import type { InspectOptions } from './inspect.ts';
import { encryptToOption, identityOption, sourceArgument } from './key-options.ts';
import { restoreCommand } from './restore/command.ts';
import type { SaveOptions } from './save/save.ts';

const saveHelp = `
A target is a file, a directory (existing, or written with a final slash), s3://BUCKET/PREFIX,
or - for standard output. A directory or prefix collects many backups. S3 uses the usual AWS_*
variables. With --db, only that database is saved. Several groups need a directory or prefix.
If a large save is interrupted, the same command continues it.

Examples:
  kvorum backup save today.kvbackup
  kvorum backup save s3://backups/kvorum --encrypt-to age1…
  kvorum backup save shop.kvbackup --db shop`;

export function backupCommand(run: RunBackup): Command {
  const backup = new Command('backup').description('save, verify, list and restore backups');
  const commands = [
    saveCommand,
    listCommand,
    verifyCommand,
    keygenCommand,
    restoreCommand,
    startCommand,
    stopCommand,
  ];
  for (const declare of commands) backup.addCommand(declare(run));
  return backup;
}

function saveCommand(run: RunBackup): Command {
  return new Command('save')
    .description('save a consistent backup of the running cluster')
    .argument('<target>', 'file, directory, s3://BUCKET/PREFIX, or - for standard output')
    .option('--group <name>', 'save only this group')
    .option('--resume', 'continue an interrupted save, even if it lacks later writes')
    .option('--fresh', 'begin a new backup, although an interrupted save could continue')
    .addOption(encryptToOption())
    .option('--no-encrypt', 'save in clear, although the target holds encrypted backups')
    .addHelpText('after', saveHelp)
    .action(async (target: string, raw: SaveOptions, command: Command) => {
      const { saveBackup } = await import('./save/save.ts');
      await run(command, async (context) => await saveBackup(context, target, raw));
    });
}

function listCommand(run: RunBackup): Command {
  return inspectCommand(run, 'list').description('show the backups and what they can restore');
}

function verifyCommand(run: RunBackup): Command {
  return inspectCommand(run, 'verify')
    .description('check every byte of a backup, and that continuous backup keeps up')
    .option('--replay', 'also restore it into TMPDIR, and compare the state hashes')
    .option('--nightly', "on a node's host: restore only the newest point, and tell doctor")
    .option('--fail-on-gap', 'has no effect: a gap always fails the check');
}

function inspectCommand(run: RunBackup, name: 'list' | 'verify'): Command {
  return new Command(name)
    .addArgument(sourceArgument())
    .addOption(identityOption())
    .action(async (source: string | undefined, raw: InspectOptions, command: Command) => {
      if (raw.nightly === true) {
        const { verifyNightly } = await import('./nightly.ts');
        await run(command, async (context) => await verifyNightly(context, source, raw));
        return;
      }
      const { inspectBackup, list, verify } = await import('./inspect.ts');
      const inspect = name === 'list' ? list : verify;
      await run(command, async (context) => await inspectBackup(context, source, raw, inspect));
    });
}

function keygenCommand(run: RunBackup): Command {
  return new Command('keygen')
    .description('create a key for encrypted backups, and print its public part')
    .argument('<file>', 'new file for the private key')
    .action(async (file: string, _: unknown, command: Command) => {
      const { makeKey } = await import('./keygen.ts');
      await run(command, async (context) => await makeKey(context, file));
    });
}

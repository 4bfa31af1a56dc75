/** Declares `backup restore`. */
import { Command } from 'commander';
import type { RunBackup } from '../context.ts';
import { identityOption, sourceArgument } from '../key-options.ts';
import type { RawRestoreOptions } from './restore.ts';

const examples = `
Examples:
  kvorum backup restore --db shop --at 14:03 --as before-the-mistake
  kvorum backup restore s3://backups/kv --at 14:03 --replace shop
  kvorum backup restore monday.kvbackup --data /var/lib/kvorum

--db names the database in the backup: --as needs it if there are several. A restore deletes nothing.
If a large restore is interrupted, the same command continues it.`;

export function restoreCommand(run: RunBackup): Command {
  return new Command('restore')
    .description('restore a backup as a new database, in place of one, or into a new cluster')
    .addArgument(sourceArgument())
    .option('--as <name>', 'restore one database into the running cluster, under this new name')
    .option(
      '--replace <name>',
      'restore one database in place of this one, even if it is dropped or lost',
    )
    .option('--keep-as <name>', 'with --replace: the database for the old data (default: NAME-old)')
    .option('--to <group>', 'the group for a new or a lost database (default: a group that fits)')
    .option(
      '--data <directory>',
      'restore everything into this empty data directory of a new cluster',
    )
    .option(
      '--at <point>',
      'stop at a versionstamp or a time: 14:03, "10m ago", 2030-01-31T14:03Z (default: the end)',
    )
    .option(
      '--expiries <change>',
      'keep, clear, shift (by the time since the point), or a delay such as 7d (default: keep)',
    )
    .option('--no-queues', 'with --as or --replace: leave out queued messages and schedules')
    .option('--cluster <id>', 'the cluster to restore, if the repository holds several')
    .option(
      '--group <name>',
      'the group to restore with --data, or the only one to read a database from',
    )
    .option('--history <number>', 'an abandoned history to restore, as backup list shows it')
    .addOption(identityOption())
    .option(
      '--force',
      'load a database outside its region; with --data, restore without the key of later revocations',
    )
    .option('--skip-space-check', 'load a database that seems too large, but compresses well')
    .option('--fresh', 'begin anew, although an interrupted restore could continue')
    .option('--dry-run', 'verify the backup, check the cluster, and change nothing')
    .addHelpText('after', examples)
    .action(async (source: string | undefined, options: RawRestoreOptions, command: Command) => {
      const { restore } = await import('./restore.ts');
      await run(command, async (context) => await restore(context, source, options));
    });
}

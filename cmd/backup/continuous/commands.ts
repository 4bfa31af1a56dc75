/** Declares `backup start` and `backup stop`. Their actions are in `continuous.ts`. */
import { Command } from 'commander';
import type { RunBackup } from '../context.ts';
import type { StartOptions, StopOptions } from './continuous.ts';
import { encryptToOption } from '../key-options.ts';

const startHelp = `
The leader takes full backups and ships every commit within seconds. The nodes do the writing:
a directory must be shared by all of them, and each needs the AWS_* settings in its environment.
Run it again to change the setting: omitted options keep their values, also after a stop or a restore.
kvorum status shows what can be restored.

Examples:
  kvorum backup start s3://acme-backups/kvorum
  kvorum backup start /mnt/nfs/kvorum --every 6h --keep 30d --encrypt-to backup.key`;

export function startCommand(run: RunBackup): Command {
  return new Command('start')
    .description('turn continuous backup on, or change its setting')
    .argument('<target>', 's3://BUCKET/PREFIX, or a directory that all nodes share')
    .option('--every <duration>', 'time between full backups (at first: 24h)')
    .option(
      '--keep <duration>',
      "how far back a restore can go; the cluster's older backups in the target are removed (at first: 7d)",
    )
    .addOption(encryptToOption())
    .option('--no-encrypt', 'write new backups in clear, although earlier ones are encrypted')
    .option('--dry-run', 'only try the target from every node')
    .addHelpText('after', startHelp)
    .action(async (target: string, options: StartOptions, command: Command) => {
      const { startBackup } = await import('./continuous.ts');
      await run(command, async (context) => await startBackup(context, target, options));
    });
}

export function stopCommand(run: RunBackup): Command {
  return new Command('stop')
    .description('ship the last commits, turn continuous backup off, and keep what it has stored')
    .option(
      '--wait <duration>',
      'fail if shipping makes no progress for this long; 0 stops at once, without the last commits (default: 20s)',
    )
    .action(async (options: StopOptions, command: Command) => {
      const { stopBackup } = await import('./continuous.ts');
      await run(command, async (context) => await stopBackup(context, options));
    });
}

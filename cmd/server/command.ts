/** Declares `kvorum setup`. Its action is in `setup.ts`. */
import { Command } from 'commander';
import { encryptToOption, identityOption } from '../backup/key-options.ts';
import { requireTextOutput } from '../common/global-options.ts';
import type { ServerDeps, ServerOptions } from './setup.ts';

const help = `
Run it with sudo, from the unpacked archive. The node listens only on loopback, and every call needs a token.
Run it again to change an option: omitted options keep their values. From a newer archive, it upgrades the node.
For S3, it asks for the store's credentials, unless --credentials names a file with the AWS_* variables.

Examples:
  sudo kvorum-0.7.0-linux-x64/bin/kvorum setup --backup s3://backups/kv --alert https://hooks.example/1
  sudo kvorum-0.7.0-linux-x64/bin/kvorum setup --backup s3://backups/kv --restore
  sudo kvorum setup --ping https://checks.example/1`;

export function serverCommand(deps: ServerDeps): Command {
  return new Command('setup')
    .description('install, upgrade or restore a single node as a service on this host')
    .option('--backup <target>', 'back up to s3://BUCKET/PREFIX, or to a directory on another disk')
    .option('--no-backup', 'take no backups, so that the loss of this host loses the data')
    .addOption(encryptToOption())
    .option('--credentials <file>', "file with the AWS_* variables of the backup's store")
    .option('--alert <url>', 'webhook that is told when a problem begins or ends')
    .option('--no-alert', 'remove the webhook')
    .option('--ping <url>', 'URL that is called each minute while all is well')
    .option('--no-ping', 'remove that URL')
    .option(
      '--restore [source]',
      'begin with the data of a backup (default: the target of --backup)',
    )
    .option('--at <point>', 'with --restore: stop at a versionstamp or a time (default: the end)')
    .option('--cluster <id>', 'with --restore: the cluster, if the source holds several')
    .addOption(identityOption())
    .addHelpText('after', help)
    .action(async (options: ServerOptions, command: Command) => {
      requireTextOutput(command);
      const { setUpServer } = await import('./setup.ts');
      await setUpServer(options, deps);
    });
}

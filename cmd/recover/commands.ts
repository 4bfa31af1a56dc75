/** Declares `cluster recover` and `token reset-admin`. Their actions load the server's code, so they load lazily. */
import { Command, Option } from 'commander';
import { nodeSettings } from '../config/settings.ts';
import { expandHome } from '../input/path.ts';
import type { OfflineContext } from './context.ts';

type ContextOf = (command: Command) => OfflineContext;
type RawOptions = Readonly<Record<string, string | boolean | undefined>>;

const recoverHelp = `
Use this only when a majority of the voters is gone for good. Stop the survivors first. The most advanced one becomes
the only member of a new cluster, and keeps its old files. If the survivors are on different machines, compare them
with --dry-run, then recover only the most advanced. An interrupted command is safe to run again.

Examples:
  kvorum cluster recover /var/lib/kvorum --dry-run
  kvorum cluster recover /mnt/n1 /mnt/n4`;

const resetAdminHelp = `
Needs no token and no restart, but a leader. Prove that you control the cluster with a peer credential, or, if the peer
port accepts clear text, with write access to the node's data directory. Settings are read as by kvorum start.

Examples:
  kvorum token reset-admin --config node.yaml --revoke-others
  kvorum token reset-admin --peer node1.example --cluster-secret-file cluster-secret`;

const resetAdminSettings = new Set([
  'data',
  'peer',
  'cluster-secret-file',
  'peer-tls-cert',
  'peer-tls-key',
  'peer-tls-ca',
]);

export function recoverCommand(contextOf: ContextOf): Command {
  return new Command('recover')
    .description('make a new cluster from the data directories that survive the loss of a majority')
    .argument('<dir...>', 'data directories of stopped members')
    .option('--dry-run', 'compare the survivors and show what would happen')
    .option('--yes', 'skip the confirmation prompt')
    .option(
      '--force',
      'proceed even if a majority seems to survive, or the cluster was already recovered',
    )
    .option('--rehearsal', 'recover a copy: stop no old member, and turn continuous backup off')
    .addHelpText('after', recoverHelp)
    .action(async (directories: readonly string[], raw: RawOptions, command: Command) => {
      const context = contextOf(command);
      const { runRecover } = await import('./recover.ts');
      await runRecover(
        {
          directories: directories.map((directory) => expandHome(directory)),
          dryRun: raw['dryRun'] === true,
          yes: raw['yes'] === true,
          force: raw['force'] === true,
          rehearsal: raw['rehearsal'] === true,
        },
        context,
      );
    });
}

export function resetAdminCommand(contextOf: ContextOf): Command {
  const command = new Command('reset-admin')
    .description('create an admin token when all of them are lost')
    .option('--config <file>', "a node's YAML file (env: KVORUM_CONFIG)");
  const settings = nodeSettings
    .filter(({ name }) => resetAdminSettings.has(name))
    .map(({ name, argument }) => new Option(`--${name} ${argument}`, `the node's setting ${name}`));
  for (const option of settings) command.addOption(option);
  return command
    .option('--revoke-others', 'also revoke every other admin token')
    .option('--dry-run', 'show what would happen without doing it')
    .option('--yes', 'skip the confirmation prompt of --revoke-others')
    .addHelpText('after', resetAdminHelp)
    .action(async (raw: RawOptions) => {
      const context = contextOf(command);
      const flags = new Map<string, string>();
      for (const option of settings) {
        const value = raw[option.attributeName()];
        if (typeof value === 'string') flags.set(option.name(), value);
      }
      const { runResetAdmin } = await import('./reset-admin.ts');
      await runResetAdmin(
        {
          flags,
          configPath: typeof raw['config'] === 'string' ? raw['config'] : undefined,
          revokeOthers: raw['revokeOthers'] === true,
          dryRun: raw['dryRun'] === true,
          yes: raw['yes'] === true,
        },
        context,
      );
    });
}

/** Declares the `db` and `token` commands. */
import { Command, Option } from 'commander';
import { collect } from '../common/collect.ts';
import type { Run } from '../common/context.ts';
import {
  databaseHelp,
  databaseReplaceHelp,
  dropHelp,
  quotaHelp,
  tokenCreateHelp,
  tokenHelp,
} from '../help.ts';
import { parseRegion } from '../config/settings.ts';
import { moveCommand } from '../group/group-commands.ts';
import { readGroupOption } from '../group/group-option.ts';
import { valueOf } from '../input/parsed.ts';
import { withExpiryOptions, type RawExpiry } from '../kv/expiry-syntax.ts';
import { createDatabase, dropDatabase, replaceDatabase } from './databases.ts';
import type { ReplaceOptions } from './databases.ts';
import { createToken, listTokens, revokeToken } from './tokens.ts';
import { listDatabases, setQuota, type QuotaOptions } from './usage.ts';

export function databaseCommand(run: Run): Command {
  const database = new Command('db')
    .description('create, list, limit, move, replace and drop databases')
    .addHelpText('after', databaseHelp);
  database.addCommand(
    new Command('create')
      .description('create a database')
      .argument('<name>', '1 to 64 characters of a-z, 0-9, ".", "_" and "-"')
      .option('--region <region>', 'keep its data in groups whose nodes are all in this region')
      .option('--group <name>', 'the group that it starts in (default: the least loaded)')
      .action(async (name: string, raw: { readonly region?: string }, command: Command) => {
        const region =
          raw.region === undefined ? undefined : valueOf('--region', parseRegion(raw.region));
        const group = readGroupOption(command);
        await run(command, (context) => createDatabase(context, name, { region, group }));
      }),
  );
  database.addCommand(
    new Command('list')
      .description('list the databases, with their usage and limits')
      .action((_: unknown, command: Command) => run(command, listDatabases)),
  );
  database.addCommand(
    new Command('quota')
      .description('show or change the limits of a database')
      .argument('<name>', 'name of the database')
      .option('--size <size>', 'most that it may store, such as 10GiB, or none')
      .option('--reads <rate>', 'most reads per second on each node, or none')
      .option('--writes <rate>', 'most writes per second, or none')
      .addHelpText('after', quotaHelp)
      .action((name: string, raw: QuotaOptions, command: Command) =>
        run(command, (context) => setQuota(context, name, raw)),
      ),
  );
  database.addCommand(moveCommand(run));
  database.addCommand(
    new Command('replace')
      .description('give a database the data of a copy, and keep its old data')
      .argument('<name>', 'name of the database')
      .requiredOption('--with <copy>', 'the database whose data takes its place')
      .option('--keep-as <name>', 'the new database for the old data (default: NAME-old)')
      .option('--dry-run', 'show what would happen without doing it')
      .option('--yes', 'skip the confirmation prompt for a copy that has tokens')
      .addHelpText('after', databaseReplaceHelp)
      .action((name: string, raw: ReplaceOptions, command: Command) =>
        run(command, (context) => replaceDatabase(context, name, raw)),
      ),
  );
  database.addCommand(
    new Command('drop')
      .description('permanently delete a database with its data and tokens')
      .argument('<name>', 'name of the database')
      .option('--dry-run', 'show what would happen without doing it')
      .option('--yes', 'skip the confirmation prompt')
      .addHelpText('after', dropHelp)
      .action(withConfirmation(run, dropDatabase)),
  );
  return database;
}

export function tokenCommand(run: Run): Command {
  const token = new Command('token')
    .description('create, list and revoke access tokens')
    .addHelpText('after', tokenHelp);
  token.addCommand(
    withExpiryOptions(new Command('create'))
      .description('create a token and print it once')
      .option(
        '--prefix <key>',
        'grant access only to this key and those under it; repeat it for several',
        collect,
      )
      .option('--read-only', 'grant read-only access to the database')
      .option('--admin', 'grant access to all databases and to cluster administration')
      .option('--label <label>', 'description to show in the token list', '')
      .option('--from-file <file>', 'register the token in this file instead of generating one')
      .addHelpText('after', tokenCreateHelp)
      .action(
        async (
          raw: RawExpiry & {
            readonly prefix?: readonly string[];
            readonly readOnly?: boolean;
            readonly admin?: boolean;
            readonly label: string;
            readonly fromFile?: string;
          },
          command: Command,
        ) => {
          const { readOnly: isReadOnly = false, admin: isAdmin = false, label, fromFile } = raw;
          await run(command, (context) =>
            createToken(context, {
              database: context.options.database,
              isReadOnly,
              isAdmin,
              label,
              prefixes: raw.prefix ?? [],
              expiry: raw,
              fromFile,
            }),
          );
        },
      ),
  );
  token.addCommand(
    new Command('list')
      .description('list the tokens, or those of --db (ids and labels, never the secrets)')
      .action((_: unknown, command: Command) => run(command, listTokens)),
  );
  token.addCommand(
    new Command('revoke')
      .description('revoke a token')
      .argument('<id>', 'token id, as shown by kvorum token list')
      .option('--dry-run', 'show what would happen without doing it')
      .addOption(new Option('--yes').hideHelp())
      .action(withConfirmation(run, revokeToken)),
  );
  return token;
}

/** Builds the action of a command that takes one argument, `--dry-run` and `--yes`. */
export function withConfirmation(run: Run, act: typeof dropDatabase) {
  return async (
    subject: string,
    raw: { readonly dryRun?: boolean; readonly yes?: boolean },
    command: Command,
  ): Promise<void> => {
    const { dryRun = false, yes = false } = raw;
    await run(command, (context) => act(context, subject, { dryRun, yes }));
  };
}

/** Declares `connect`. Its action is loaded on demand. */
import { Command } from 'commander';
import type { OpenClient, Run } from '../common/context.ts';

const help = `
Creates the database of --db if it is missing, and a token for it. Writes
DENO_KV_DEFAULT_PATH and DENO_KV_ACCESS_TOKEN to DIRECTORY/.env, whose other
lines stay, and writes kvorum.js for the program to import on its first line.

Run it again after an upgrade, or a change of the hosts or the CA. It keeps a
token that works. Under sudo, the files belong to the owner of DIRECTORY.

Examples:
  kvorum connect . --db shop
  sudo kvorum connect /srv/shop --db shop`;

export function connectCommand(run: Run, openClient: OpenClient): Command {
  return new Command('connect')
    .description('give a Deno KV program a database, a token and kvorum.js')
    .argument('<directory>', 'directory of the program')
    .addHelpText('after', help)
    .action(async (directory: string, _: unknown, command: Command) => {
      const { connect } = await import('./connect.ts');
      await run(command, (context) => connect(context, directory, openClient));
    });
}

/** Declares the `signing-key` commands. */
import { Command } from 'commander';
import { signingAlgorithms } from '../../api/model/index.ts';
import { choiceOption } from '../common/choice-option.ts';
import type { Run } from '../common/context.ts';
import { signingKeyHelp } from '../help.ts';
import { withConfirmation } from './catalog-commands.ts';
import {
  addKey,
  createKey,
  listKeys,
  removeKey,
  type CreateOptions,
  type KeyOptions,
} from './signing-keys.ts';

export function signingKeyCommand(run: Run): Command {
  const create = withKeyOptions(new Command('create'))
    .description('create a key pair, store its public key, and print its private key once')
    .addOption(
      choiceOption('--algorithm <name>', 'algorithm of its tokens', signingAlgorithms).default(
        'ES256',
      ),
    )
    .action((raw: CreateOptions, command: Command) =>
      run(command, (context) => createKey(context, raw)),
    );
  const add = withKeyOptions(new Command('add'))
    .description('store the public key of a pair that you have')
    .argument('<file>', 'a JWK or PEM file, or - for standard input')
    .action((file: string, raw: KeyOptions, command: Command) =>
      run(command, (context) => addKey(context, file, raw)),
    );
  const list = new Command('list')
    .description('list the signing keys of a database')
    .action((_: unknown, command: Command) => run(command, listKeys));
  const remove = new Command('remove')
    .description('remove a key, which ends its tokens and their streams')
    .argument('<id>', 'key id, as shown by kvorum signing-key list')
    .option('--dry-run', 'show what would happen without doing it')
    .option('--yes', 'skip the confirmation prompt of a terminal')
    .action(withConfirmation(run, removeKey));
  const keys = new Command('signing-key')
    .description("manage the keys that verify users' signed tokens")
    .addHelpText('after', signingKeyHelp);
  for (const each of [create, add, list, remove]) keys.addCommand(each);
  return keys;
}

function withKeyOptions(command: Command): Command {
  return command
    .option(
      '--id <id>',
      'the "kid" of its tokens (default: that of a JWK, or derived from the key)',
    )
    .option('--label <label>', 'description to show in the list', '');
}

/** Declares the `index` commands. Their actions are in `indexes.ts`. */
import { Command } from 'commander';
import { collect } from '../common/collect.ts';
import type { Run } from '../common/context.ts';
import { indexCreateHelp, indexHelp } from '../help.ts';
import { createIndex, dropIndex, listIndexes, verifyIndex } from './indexes.ts';
import type { CreateOptions, DropOptions } from './indexes.ts';

export function indexCommand(run: Run): Command {
  const create = new Command('create')
    .description('create an index, and wait until it is ready')
    .argument('<name>', 'first part of the keys of the index')
    .requiredOption('--on <prefix>', 'prefix of the entries to index, such as users/')
    .requiredOption(
      '--field <path>',
      'field of the value; repeat it for several, in sort order',
      collect,
    )
    .option('--depth <parts>', 'index only keys with exactly this many parts after the prefix')
    .option('--leading-parts <parts>', 'put this many key parts after the prefix before the fields')
    .option(
      '--where <field=value>',
      'index only entries with this value; repeat it for several',
      collect,
    )
    .option('--unique', 'refuse a write that would give two entries the same values')
    .option('--no-wait', 'return while the index is building')
    .addHelpText('after', indexCreateHelp)
    .action((name: string, options: CreateOptions, command: Command) =>
      run(command, (context) => createIndex(context, name, options)),
    );
  const list = new Command('list')
    .description('list the indexes and the state of their builds')
    .action((_: unknown, command: Command) => run(command, listIndexes));
  const verify = new Command('verify')
    .description('compare an index with its entries; exits with 10 if they differ')
    .argument('[name]', 'name of the index (default: all that are ready)')
    .action((name: string | undefined, _: unknown, command: Command) =>
      run(command, (context) => verifyIndex(context, name)),
    );
  const drop = new Command('drop')
    .description('drop an index; the indexed entries stay')
    .argument('<name>', 'name of the index')
    .option('--dry-run', 'show what would happen without doing it')
    .option('--yes', 'skip the confirmation prompt')
    .action((name: string, options: DropOptions, command: Command) =>
      run(command, (context) => dropIndex(context, name, options)),
    );
  return new Command('index')
    .description('manage indexes, which find entries by a field')
    .addHelpText('after', indexHelp)
    .addCommand(create)
    .addCommand(list)
    .addCommand(verify)
    .addCommand(drop);
}

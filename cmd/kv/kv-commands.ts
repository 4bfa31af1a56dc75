/** Declares the `kv` command and those of its subcommands that read. Their actions are in `kv-reads.ts`. */
import { Command } from 'commander';
import type { Run } from '../common/context.ts';
import { exitCodes } from '../exit-codes.ts';
import { countHelp, getHelp, keyHelp, listHelp, watchHelp, watchListHelp } from '../help.ts';
import { UsageError } from '../common/errors.ts';
import { browseCommands } from './browse-commands.ts';
import { kvChanges, kvCount, kvGet, kvList, kvWatch, kvWatchList } from './kv-reads.ts';
import type { ChangesSelection, PageSelection, Selection } from './kv-reads.ts';
import { choosePrefix } from './range-syntax.ts';
import { withReadOptions, parseReadOptions, type RawReadOptions } from './read-options.ts';
import { writeCommands, type KvDeps } from './write-commands.ts';

export function kvCommand(run: Run, deps: KvDeps): Command {
  const kv = new Command('kv').description('read and write entries').addHelpText('after', keyHelp);
  for (const command of [
    ...readCommands(run),
    ...browseCommands(run),
    ...writeCommands(run, deps),
  ]) {
    kv.addCommand(command);
  }
  return kv;
}

function readCommands(run: Run): readonly Command[] {
  const get = withReadOptions(new Command('get'))
    .description('read entries; exits with 3 if a key does not exist')
    .addHelpText('after', getHelp)
    .argument('<key...>', 'keys, such as users/ada')
    .option('--with-expiry', 'show when each entry expires')
    .option('--with-primary-key', 'in an index, show the key under which each entry is stored')
    .action(async (keys: string[], options: RawReadOptions, command: Command) => {
      const readOptions = parseReadOptions(options);
      await run(command, (context) => kvGet(context, { keys, ...readOptions }));
    });
  const list = withRangeOptions(new Command('list'))
    .description('list entries in key order')
    .addHelpText('after', listHelp)
    .option('--keys-only', 'omit the values')
    .option('--with-expiry', 'show when each entry expires')
    .option('--with-primary-key', 'in an index, show the key under which each entry is stored')
    .action(async (prefix: string | undefined, options: RawSelection, command: Command) => {
      const selection = toSelection(prefix, options);
      await run(command, (context) => kvList(context, selection));
    });
  const count = withRangeOptions(new Command('count'))
    .description('count entries')
    .addHelpText('after', countHelp)
    .action(async (prefix: string | undefined, options: RawSelection, command: Command) => {
      const selection = toSelection(prefix, options);
      await run(command, (context) => kvCount(context, selection));
    });
  const watch = new Command('watch')
    .description('watch keys, or stream every change in a range')
    .addHelpText('after', watchHelp)
    .argument('[key...]', 'keys, such as users/ada')
    .option('--prefix <prefix>', 'stream the changes under this prefix; "" for all keys')
    .option('--start <key>', 'first key of the range')
    .option('--end <key>', 'end of the range (exclusive)')
    .option(
      '--since <when>',
      'start a range watch at a time, as in 14:00 or 2h, or after a versionstamp',
    )
    .action(async (keys: string[], options: ChangesSelection, command: Command) => {
      const { signal, onInterrupt } = interruptible();
      const isRange = Object.keys(options).length > 0;
      if (isRange === keys.length > 0) {
        throw new UsageError('specify either keys, or a range with --prefix, --start or --end');
      }
      await run(
        command,
        async (context) =>
          isRange
            ? await kvChanges(context, options, signal)
            : await kvWatch(context, { keys, signal }),
        { onInterrupt },
      );
    });
  return [get, list, count, watch, watchListCommand(run)];
}

function watchListCommand(run: Run): Command {
  return withPageOptions(new Command('watch-list'))
    .description('print the first entries of a range or an index whenever they change')
    .addHelpText('after', watchListHelp)
    .option('--with-expiry', 'show when each entry expires')
    .option('--with-primary-key', 'in an index, show the key under which each entry is stored')
    .action(async (prefix: string | undefined, options: PageSelection, command: Command) => {
      const { signal, onInterrupt } = interruptible();
      const selection = { ...options, prefix: choosePrefix(prefix, options) };
      await run(command, (context) => kvWatchList(context, selection, signal), { onInterrupt });
    });
}

type RawSelection = RawReadOptions & {
  readonly prefix?: string;
  readonly start?: string;
  readonly end?: string;
  readonly limit?: string;
  readonly cursor?: string;
  readonly reverse?: boolean;
  readonly keysOnly?: boolean;
};

function withPageOptions(command: Command): Command {
  return command
    .argument('[prefix]', 'key prefix, such as users/ (default: all keys)')
    .option('--prefix <prefix>', 'the same as the argument')
    .option('--start <key>', 'first key of the range')
    .option('--end <key>', 'end of the range (exclusive)')
    .option('--limit <count>', 'maximum number of entries')
    .option('--reverse', 'use descending key order');
}

function withRangeOptions(command: Command): Command {
  const selected = withPageOptions(command).option(
    '--cursor <cursor>',
    'resume from the cursor that a previous list printed',
  );
  return withReadOptions(selected);
}

/** Returns a signal that Ctrl-C aborts, for commands that run until interrupted. */
function interruptible(): { readonly signal: AbortSignal; readonly onInterrupt: () => number } {
  const end = new AbortController();
  return {
    signal: end.signal,
    onInterrupt: () => {
      end.abort();
      return exitCodes.interrupted;
    },
  };
}

function toSelection(argument: string | undefined, raw: RawSelection): Selection {
  const prefix = choosePrefix(argument, raw);
  const { start, end, limit, cursor, reverse = false, keysOnly = false } = raw;
  return { prefix, start, end, limit, cursor, reverse, keysOnly, ...parseReadOptions(raw) };
}

/** Declares the `kv` commands that summarize keys. Their actions are loaded on first use. */
import { Command } from 'commander';
import type { Run } from '../common/context.ts';
import { UsageError } from '../common/errors.ts';
import type { RawGlobalOptions } from '../common/global-options.ts';
import { exitCodes } from '../exit-codes.ts';
import { historyHelp, sizeHelp } from '../help.ts';
import { parseInteger } from '../input/number.ts';
import { valueOf } from '../input/parsed.ts';
import { choosePrefix } from './range-syntax.ts';

const rowsMax = 1000;

type RawSize = { readonly prefix?: string; readonly limit: string };
type RawHistory = RawSize & { readonly since?: string; readonly until?: string };

export function browseCommands(run: Run): readonly Command[] {
  return [sizeCommand(run), historyCommand(run)];
}

function sizeCommand(run: Run): Command {
  return new Command('size')
    .description('show the entries and bytes under each next key part, largest first')
    .addHelpText('after', sizeHelp)
    .argument('[prefix]', 'key prefix, such as users/ (default: all keys)')
    .option('--prefix <prefix>', 'the same as the argument')
    .option('--limit <count>', 'maximum number of key parts to show', '20')
    .action(async (argument: string | undefined, options: RawSize, command: Command) => {
      const prefix = choosePrefix(argument, options) ?? '';
      const limit = parseLimit(options.limit);
      const stop = new AbortController();
      const { signal } = stop;
      // The first Ctrl-C lets the command print what it has counted.
      const onInterrupt = (): number | undefined => {
        if (signal.aborted) return exitCodes.interrupted;
        stop.abort();
        return undefined;
      };
      const { kvSize } = await import('./kv-size.ts');
      await run(command, (context) => kvSize(context, { prefix, limit, signal }), { onInterrupt });
    });
}

function historyCommand(run: Run): Command {
  return new Command('history')
    .description("show a key's past changes, or count those under a prefix for each minute")
    .addHelpText('after', historyHelp)
    .argument('[key]', 'a key, such as users/ada')
    .option('--prefix <prefix>', 'count the changes under this prefix; "" for all keys')
    .option('--since <time>', 'start at this time, such as 14:00 or 2h, or after a versionstamp')
    .option('--until <time>', 'end before this time, or with a versionstamp')
    .option('--limit <count>', 'how many of the latest changes or minutes to show', '30')
    .action(async (key: string | undefined, options: RawHistory, command: Command) => {
      const { prefix, since, until } = options;
      if ((key === undefined) === (prefix === undefined))
        throw new UsageError('specify either a key or --prefix');
      const request = { since, until, limit: parseLimit(options.limit) };
      const connection = connectionOf(command);
      const { kvKeyHistory, kvPrefixHistory } = await import('./kv-history.ts');
      await run(command, async (context) =>
        key === undefined
          ? await kvPrefixHistory(context, prefix ?? '', { ...request, connection })
          : await kvKeyHistory(context, key, request),
      );
    });
}

/** Without these options, a printed command would go to another database or cluster. */
function connectionOf(command: Command): readonly string[] {
  const { db, endpoint, tlsCa, tokenFile } = command.optsWithGlobals<RawGlobalOptions>();
  const given = {
    '--db': db,
    '--endpoint': endpoint,
    '--tls-ca': tlsCa,
    '--token-file': tokenFile,
  };
  return Object.entries(given).flatMap(([flag, text]) => (text === undefined ? [] : [flag, text]));
}

function parseLimit(text: string): number {
  return valueOf('--limit', parseInteger(text, { min: 1, max: rowsMax }));
}

/** Declares the `kv` commands that summarize keys. Their actions are loaded on first use. */
import { Command } from 'commander';
import type { Run } from '../common/context.ts';
import { exitCodes } from '../exit-codes.ts';
import { sizeHelp } from '../help.ts';
import { parseInteger } from '../input/number.ts';
import { valueOf } from '../input/parsed.ts';
import { choosePrefix } from './range-syntax.ts';

const rowsMax = 1000;

type RawSize = { readonly prefix?: string; readonly limit: string };

export function browseCommands(run: Run): readonly Command[] {
  return [sizeCommand(run)];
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

function parseLimit(text: string): number {
  return valueOf('--limit', parseInteger(text, { min: 1, max: rowsMax }));
}

/** The `top` command: shows which key prefixes take the calls, the entries, the bytes and the time. */
import { Command } from 'commander';
import { trafficPrefixPartsMax, trafficSampleMsMax } from '../../api/index.ts';
import { encodeKey } from '../../api/model/index.ts';
import { pause } from '../../base/clock.ts';
import { choiceOption } from '../common/choice-option.ts';
import type { Context, Run } from '../common/context.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { topHelp } from '../help.ts';
import { parseChoice } from '../input/choice.ts';
import { parseDuration } from '../input/duration.ts';
import { parseInteger } from '../input/number.ts';
import { valuesOf } from '../input/parsed.ts';
import { formatKey, parsePrefix } from '../kv/key-syntax.ts';
import { formatSample, measures, sampleToJson, type View } from './report.ts';
import { Sampler } from './sampler.ts';

type Flags = Readonly<Record<'sort' | 'limit' | 'interval', string>> & { readonly once?: true };

const clearScreen = '\u001B[H\u001B[J';

export function topCommand(run: Run): Command {
  return new Command('top')
    .description('show which key prefixes take the calls, the bytes and the time')
    .argument('[prefix]', 'show only the keys under this prefix, by their next part', '')
    .addOption(choiceOption('--sort <measure>', 'order of the rows', measures).default('calls'))
    .option('--limit <count>', 'number of rows', '15')
    .option('--interval <duration>', 'length of a sample', '2s')
    .option('--once', 'print one sample, also in a terminal')
    .addHelpText('after', topHelp)
    .action(async (prefix: string, flags: Flags, command: Command) => {
      const state = { isLive: false, isStopped: false };
      const onInterrupt = (): ExitCode => {
        state.isStopped = true;
        return state.isLive ? exitCodes.done : exitCodes.interrupted;
      };
      await run(command, (context) => showTop(context, prefix, flags, state), { onInterrupt });
    });
}

async function showTop(
  context: Context,
  text: string,
  flags: Flags,
  state: { isLive: boolean; readonly isStopped: boolean },
): Promise<ExitCode> {
  const { io, clock, options, output } = context;
  const { sort, limit, interval } = valuesOf({
    sort: parseChoice(flags.sort, measures),
    limit: parseInteger(flags.limit, { min: 1 }),
    interval: parseDuration(flags.interval, { min: 100, max: trafficSampleMsMax }),
  });
  const parts = parsePattern(text);
  const view: View = { prefix: parts.map(({ path }) => `${path}/`).join(''), sort, limit };
  const request = { durationMs: interval, prefix: parts.map(({ bytes }) => bytes) };
  const sampler = await Sampler.open(context);
  state.isLive = io.stdoutIsTerminal && options.format === 'table' && flags.once !== true;
  if (state.isLive) await io.writeOut(`${clearScreen}sampling; press Ctrl-C to stop\n`);
  while (state.isLive) {
    // The pause keeps the loop slow while all nodes refuse at once.
    const [sample] = await Promise.all([sampler.sample(request), pause(clock, interval / 10)]);
    if (state.isStopped) return exitCodes.done;
    await io.writeOut(`${clearScreen}${formatSample(sample, view, options)}\n`);
  }
  const sample = await sampler.sample(request);
  if (state.isStopped) return exitCodes.interrupted;
  await output.printResult(formatSample(sample, view, options), sampleToJson(sample, view));
  if (sample.missing.length === 0) return exitCodes.done;
  const names = sample.missing.map(({ name, address }) => `${name} (${address})`).join(', ');
  throw new CommandError(`the sample lacks the calls of ${names}`, {
    exitCode: exitCodes.unavailable,
    code: 'UNAVAILABLE',
  });
}

/** A part `*` matches any part, and has no bytes. The string "*" is written `%2A`, as in every printed key. */
function parsePattern(text: string): { readonly path: string; readonly bytes: Uint8Array }[] {
  const parts = parsePrefix(text);
  if (parts.length > trafficPrefixPartsMax)
    throw new UsageError(`the prefix may have at most ${trafficPrefixPartsMax} parts`);
  const segments = text.startsWith('[') ? [] : text.replace(/^\//, '').split('/');
  return parts.map((part, at) =>
    segments[at] === '*'
      ? { path: '*', bytes: new Uint8Array() }
      : { path: formatKey([part]), bytes: encodeKey([part]) },
  );
}

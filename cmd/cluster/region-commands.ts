/** Declares `cluster regions`, `cluster prefer-leader` and `cluster read-leases`. */
import { Command } from 'commander';
import { regionsMax } from '../../base/region.ts';
import type { Run } from '../common/context.ts';
import { parseRegion } from '../config/settings.ts';
import { exitCodes } from '../exit-codes.ts';
import { parseBoolean } from '../input/choice.ts';
import { parseList, valueOf } from '../input/parsed.ts';
import { UsageError } from '../common/errors.ts';
import { preferLeader, switchReadLeases } from './placement.ts';
import type { PlacementOptions } from './placement.ts';
import { formatRegions, regionsToJson } from './regions.ts';
import { findCluster } from './status.ts';

const regionsHelp = `
A node gets its region and zone from kvorum start --region and --zone. This command needs no leader.

Examples:
  kvorum cluster regions
  kvorum cluster regions --json`;

const preferHelp = `
Leadership moves by itself to the first of these regions that has a healthy voter, and returns there after a failure.

Examples:
  kvorum cluster prefer-leader us,eu
  kvorum cluster prefer-leader none`;

const leasesHelp = `
A node with a read lease serves strong reads without a message to any other. The cost: every write waits for the
farthest holder, and a holder that dies delays writes once, for at most one lease. "on" prints both figures, and
refuses if the election timeout is too short for the distances. Other regions stay as they are.

Examples:
  kvorum cluster read-leases on eu asia --dry-run
  kvorum cluster read-leases on eu,asia
  kvorum cluster read-leases off asia
  kvorum cluster read-leases off`;

type RawOptions = Partial<PlacementOptions>;

export function regionCommands(run: Run): readonly Command[] {
  return [regionsCommand, preferCommand, leasesCommand].map((declare) => declare(run));
}

function regionsCommand(run: Run): Command {
  return new Command('regions')
    .description('show the regions, the round trips between them, and whose loss is survived')
    .addHelpText('after', regionsHelp)
    .action(async (_: unknown, command: Command) => {
      await run(command, async (context) => {
        const { output, options } = context;
        const view = await findCluster(context);
        await output.printResult(formatRegions(view, options), regionsToJson(view));
        return exitCodes.done;
      });
    });
}

function preferCommand(run: Run): Command {
  return new Command('prefer-leader')
    .description('choose the regions in which the leader should be')
    .argument('<regions...>', 'the best first, separated by commas or spaces; or "none"')
    .option('--dry-run', 'show what would happen without doing it')
    .option('--force', 'accept a region that has no voter yet')
    .addHelpText('after', preferHelp)
    .action(async (words: readonly string[], raw: RawOptions, command: Command) => {
      const given = readRegions(words);
      const isNone = given.includes('none');
      if (isNone && given.length > 1) throw new UsageError('give either regions or "none"');
      await run(command, (context) => preferLeader(context, isNone ? [] : given, readOptions(raw)));
    });
}

function leasesCommand(run: Run): Command {
  return new Command('read-leases')
    .description('serve strong reads locally in some regions, at the cost of slower writes')
    .argument('<on|off>', 'whether the nodes in the regions get read leases')
    .argument('[regions...]', 'separated by commas or spaces (default for off: all)')
    .option('--dry-run', 'show what would happen without doing it')
    .option('--force', 'accept a region without a member, or an election timeout that is too short')
    .addHelpText('after', leasesHelp)
    .action(async (state: string, words: readonly string[], raw: RawOptions, command: Command) => {
      const parsed = parseBoolean(state);
      if ('problem' in parsed) {
        throw new UsageError(`"${state}" is not on or off; write read-leases on|off REGION...`);
      }
      const isOn = parsed.value;
      if (isOn && words.length === 0) {
        throw new UsageError('name the regions that get read leases; see kvorum cluster regions');
      }
      const regions = words.length === 0 ? [] : readRegions(words);
      await run(command, (context) =>
        switchReadLeases(context, { isOn, regions }, readOptions(raw)),
      );
    });
}

function readOptions({ dryRun = false, force = false }: RawOptions): PlacementOptions {
  return { dryRun, force };
}

function readRegions(words: readonly string[]): readonly string[] {
  const regions = [...new Set(valueOf('regions', parseList(words.join(' '), parseRegion)))];
  if (regions.length > regionsMax) throw new UsageError(`regions: give at most ${regionsMax}`);
  return regions;
}

/** The `sim` command: one deterministic simulation of a cluster under faults. */
import {
  describeFailure,
  describeStats,
  parseFaults,
  parseNumbers,
  shrink,
  simulate,
} from '../../verify/sim/index.ts';
import type { RunChoice } from '../../verify/sim/index.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { tidyList } from '../input/choice.ts';
import { parseDecimal, parseInteger } from '../input/number.ts';
import { attempt, valuesOf } from '../input/parsed.ts';
import { describeBuild } from '../version.ts';
import type { CommandIo } from '../common/command-io.ts';
import type { RawSimOptions } from './sim-options.ts';

const seedMax = 2 ** 31;
const secondsMax = 3600;

/** Runs the simulation and prints any violation, after shrinking the run if `--shrink` is set. */
export async function runSim(
  raw: RawSimOptions,
  { io }: { readonly io: CommandIo },
): Promise<ExitCode> {
  const choice = readSimOptions(raw);
  const lines: string[] = [];
  const onTraceLine = (line: string): void => void lines.push(line);
  let result = await simulate({ ...choice, ...(raw.trace === true && { onTraceLine }) });
  if (lines.length > 0) await io.writeOut(`${lines.join('\n')}\n`);
  if (result.finding === undefined) {
    await io.writeOut(
      `seed ${choice.seed}: no violation found. ${describeStats(result.stats, result.counts)}\n`,
    );
    return exitCodes.done;
  }
  if (raw.shrink === true) result = await shrink(result, simulate);
  await io.writeOut(`${describeFailure(result, describeBuild())}\n`);
  return exitCodes.violation;
}

/** Throws one `UsageError` that lists every invalid option. */
function readSimOptions(raw: RawSimOptions): RunChoice {
  const { seed, seconds, faults, skip } = valuesOf({
    seed: parseInteger(raw.seed, { max: seedMax }),
    seconds: parseDecimal(raw.seconds, { max: secondsMax }),
    faults: attempt(() => parseFaults(tidyList(raw.faults))),
    skip: attempt(() =>
      raw.skip === undefined ? new Set<number>() : parseNumbers(tidyList(raw.skip)),
    ),
  });
  return {
    seed,
    seconds,
    faults: { without: faults, skip },
    regions: raw.regions,
    groups: raw.groups,
    transfers: raw.transfers,
  };
}

/** The `chaos` command: injects faults into a cluster of real processes and writes a report. */
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import {
  writeArtifacts,
  parseFaultKinds,
  portsOfRun,
  runChaos,
  verdictOf,
} from '../../verify/chaos/index.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { tidyList } from '../input/choice.ts';
import { parseDecimal, parseInteger } from '../input/number.ts';
import { attempt, valuesOf } from '../input/parsed.ts';
import { expandHome } from '../input/path.ts';
import { describeUsedPorts } from '../up/used-ports.ts';
import type { CommandIo } from '../common/command-io.ts';
import type { RawChaosOptions } from './chaos-options.ts';
import { UsageError } from '../common/errors.ts';

const seedMax = 2 ** 31;
const minutesDefault = '3';
const minutesMin = 0.2;
const minutesMax = 24 * 60;
const nodesMin = 3;
const nodesMax = 7;
const groupsMax = 5;
const databasesMax = 20;
const clientsMax = 64;
const bulkMiBDefault = '4';
const bulkMiBMax = 128;
const basePortMax = 65_000;

export type ChaosContext = {
  readonly io: CommandIo;
  readonly clock: Clock;
  readonly random: Random;
  readonly version: string;
};

/** Prints progress and writes a report. Ctrl-C stops the faults; the history so far is still checked. */
export async function runChaosCommand(
  raw: RawChaosOptions,
  { io, clock, random, version }: ChaosContext,
): Promise<ExitCode> {
  if (process.platform === 'win32')
    throw new UsageError('chaos needs POSIX signals, which Windows lacks; run it in WSL');
  const options = readOptions(raw, Math.floor(random.next() * seedMax));
  const { directory, seed } = options;
  const used = await describeUsedPorts(portsOfRun(options));
  if (used !== undefined) throw new UsageError(used);
  const interrupt = new AbortController();
  const stopListening = io.onInterrupt(() => interrupt.abort());
  const beganAt = clock.monotonic();
  // A closed stdout does not end the run, because the report is a file.
  const say = async (text: string): Promise<void> =>
    await io.writeOut(`${text}\n`).catch(() => undefined);
  const report = (line: string): void => {
    const seconds = ((clock.monotonic() - beganAt) / 1000).toFixed(1);
    void say(`${seconds.padStart(7)} s  ${line}`);
  };
  mkdirSync(directory, { recursive: true });
  const nodesPath = join(directory, 'nodes');
  try {
    report(`seed ${seed}; writing results to ${directory}`);
    const command = commandOf(raw, options);
    const result = await runChaos(
      { ...options, directory: nodesPath, version, command, signal: interrupt.signal },
      { clock, report },
    );
    const { passed } = verdictOf(result.record.checks);
    try {
      await writeArtifacts(result, { directory, say });
    } catch (error) {
      if (passed) throw error;
      // Not rethrown: the exit code must still report the violation.
      io.writeError(`failed to write the full report: ${String(error)}\n`);
    }
    if (passed) removeData(nodesPath);
    return passed ? exitCodes.done : exitCodes.violation;
  } finally {
    stopListening();
  }
}

/** Deletes the nodes' data, which is needed only to debug a failure. Keeps their logs. */
function removeData(nodesPath: string): void {
  for (const name of readdirSync(nodesPath)) {
    if (!name.endsWith('.log')) rmSync(join(nodesPath, name), { recursive: true, force: true });
  }
}

/** Returns the command that repeats the run, except for its timing. */
function commandOf(
  raw: RawChaosOptions,
  {
    seed,
    nodes,
    groups,
    databases,
  }: Readonly<Record<'seed' | 'nodes' | 'groups' | 'databases', number>>,
): string {
  const { minutes, faults, clients, bulkMib } = raw;
  const bulk = bulkMib === undefined ? '' : ` --bulk-mib ${bulkMib}`;
  const backup = raw.backup === true ? ' --backup' : '';
  const regions = raw.regions === true ? ' --regions' : '';
  const moves = groups > 1 ? ` --groups ${groups} --databases ${databases}` : '';
  const length = minutes === undefined ? '' : ` --minutes ${minutes}`;
  return `kvorum chaos --seed ${seed}${length} --nodes ${nodes} --clients ${clients} --faults ${tidyList(faults)}${bulk}${backup}${regions}${moves}`;
}

/** Throws one `UsageError` that lists every invalid option. */
function readOptions(raw: RawChaosOptions, randomSeed: number) {
  const seed = parseInteger(raw.seed ?? String(randomSeed), { max: seedMax });
  const directory = resolve(
    expandHome(raw.dir ?? `kvorum-chaos-${'value' in seed ? seed.value : randomSeed}`),
  );
  const hasRegions = raw.regions === true;
  const hasGroups = raw.groups !== undefined;
  const flags = valuesOf({
    minutes: parseDecimal(raw.minutes ?? minutesDefault, { min: minutesMin, max: minutesMax }),
    seed,
    dir: existsSync(directory)
      ? { problem: `${directory} already exists; choose a new directory` }
      : { value: directory },
    nodes: parseInteger(raw.nodes ?? (hasRegions ? '5' : '3'), { min: nodesMin, max: nodesMax }),
    groups:
      hasGroups && hasRegions
        ? { problem: 'cannot be combined with --regions' }
        : parseInteger(typeof raw.groups === 'string' ? raw.groups : '2', {
            min: 2,
            max: groupsMax,
          }),
    databases:
      !hasGroups && raw.databases !== undefined
        ? { problem: 'needs --groups' }
        : parseInteger(raw.databases ?? '2', { min: 1, max: databasesMax }),
    clients: parseInteger(raw.clients, { min: 1, max: clientsMax }),
    'bulk-mib': parseInteger(raw.bulkMib ?? (hasGroups ? '1' : bulkMiBDefault), {
      min: 1,
      max: bulkMiBMax,
    }),
    'base-port': parseInteger(raw.basePort, { min: 1024, max: basePortMax }),
    faults: attempt(() => parseFaultKinds(tidyList(raw.faults), { hasRegions, hasGroups })),
  });
  return {
    durationMs: flags.minutes * 60_000,
    awaitsEveryKind: raw.minutes === undefined,
    seed: flags.seed,
    directory,
    nodes: flags.nodes,
    groups: hasGroups ? flags.groups : 1,
    databases: flags.databases,
    clients: flags.clients,
    bulkMiB: flags['bulk-mib'],
    hasBackup: raw.backup === true,
    hasRegions,
    basePort: flags['base-port'],
    kinds: flags.faults,
  };
}

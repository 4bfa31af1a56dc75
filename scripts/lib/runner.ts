/**
 * Dispatch and option parsing for `npm run bench`, `soak` and `mutants`.
 *
 * Exit codes: 0 passed, 2 wrong usage, 10 a check failed (see `fail` in report.ts), 1 any other error.
 */
import { Command, CommanderError, InvalidArgumentError } from 'commander';
import { dayMs, parseDuration } from '../../cmd/input/duration.ts';
import { print } from './report.ts';

const usageExitCode = 2;

type Scenario = { readonly command: Command };
/** By name. Only the chosen scenario is loaded, so that the others cannot affect a measurement. */
type Scenarios = Readonly<
  Record<string, readonly [summary: string, load: () => Promise<Scenario>]>
>;

/** Runs the scenario that the first argument names, or lists the scenarios. */
export async function runScenario(script: string, scenarios: Scenarios): Promise<void> {
  const [name = '--help', ...args] = process.argv.slice(2);
  const all = new Map(Object.entries(scenarios));
  const [summary = '', load] = all.get(name) ?? [];
  if (load === undefined) {
    print(`usage: npm run ${script} -- <name> [options]; <name> --help lists the options\n`);
    for (const [each, [text]] of all) print(`  ${each.padEnd(22)}${text}`);
    if (name !== '--help') process.exitCode = usageExitCode;
    return;
  }
  const { command } = await load();
  command.name(`npm run ${script} -- ${name}`).description(summary).exitOverride();
  try {
    await command.parseAsync(args, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode !== 0) process.exitCode = usageExitCode;
  }
}

/** Returns a scenario for a program that parses `process.argv` itself. `run` finds `prefix` and then the scenario's arguments there. */
export function delegateTo(run: () => unknown, prefix: readonly string[] = []): Scenario {
  const command = new Command().helpOption(false).allowUnknownOption().allowExcessArguments();
  command.action(async () => {
    process.argv.splice(2, 1, ...prefix);
    await run();
  });
  return { command };
}

/** Returns the parser of an integer option. */
export function integer(min = 1, max = Infinity): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (Number.isSafeInteger(value) && value >= min && value <= max) return value;
    throw new InvalidArgumentError(
      `Expected an integer from ${min}${max === Infinity ? '' : ` to ${max}`}.`,
    );
  };
}

export function positiveNumber(text: string): number {
  const value = Number(text);
  if (value > 0 && Number.isFinite(value)) return value;
  throw new InvalidArgumentError('Expected a positive number.');
}

/** Parses a duration such as `5s` into milliseconds. */
export function duration(text: string): number {
  const ms = parseDuration(text, { min: 1, max: dayMs });
  if ('value' in ms) return ms.value;
  throw new InvalidArgumentError(ms.problem);
}

export function randomSeed(): number {
  return Date.now() % 2 ** 31;
}

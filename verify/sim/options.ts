/** Parses and formats the options of a run, so that one command line replays it exactly. */
import { faultKinds } from './faults/schedule.ts';
import type { FaultChoice } from './faults/schedule.ts';

/** Default length of the fault phase, in simulated seconds. */
export const secondsDefault = 15;

export const noChoice: FaultChoice = { without: new Set(), skip: new Set() };

/** Everything that determines a run. */
export type RunChoice = {
  readonly seed: number;
  readonly seconds: number;
  readonly faults: FaultChoice;
  /** Spreads the cluster over regions, with read leases on. */
  readonly regions?: boolean | undefined;
  /** Moves databases between several Raft groups. Not with `regions`. */
  readonly groups?: boolean | undefined;
  /** One node joins for hours. Not with `regions` or `groups`; ignores `seconds`. */
  readonly transfers?: boolean | undefined;
};

/** Returns the command that replays the run. */
export function replayLine(choice: RunChoice): string {
  const { seed, seconds, faults } = choice;
  const { without, skip } = faults;
  const all = faultKinds.map(({ name }) => name);
  const left = all.filter((name) => !without.has(name));
  const kinds =
    without.size === 0 ? '' : ` --faults ${left.length === 0 ? 'none' : left.join(',')}`;
  const skipped = skip.size === 0 ? '' : ` --skip ${formatNumbers([...skip])}`;
  const length = seconds === secondsDefault ? '' : ` --seconds ${seconds}`;
  const flag = (['groups', 'transfers', 'regions'] as const).find((name) => choice[name] === true);
  const mode = flag === undefined ? '' : ` --${flag}`;
  return `kvorum sim --seed ${seed}${mode}${length}${kinds}${skipped}`;
}

/** Returns the fault kinds that `text` disables; see `chooseFaults`. */
export function parseFaults(text: string): ReadonlySet<string> {
  const all = faultKinds.map(({ name }) => name);
  const chosen = chooseFaults(text, all);
  return new Set(all.filter((name) => !chosen.includes(name)));
}

/**
 * Returns the kinds that `text` enables: `all`, `none`, `crash,drop`, or all except `-crash,-drop`. Throws RangeError.
 */
export function chooseFaults<Kind extends string>(
  text: string,
  all: readonly Kind[],
): readonly Kind[] {
  if (text === 'all') return all;
  if (text === 'none') return [];
  const words = text.split(',').map((word) => word.trim());
  const names = words.map((word) => word.replace(/^-/, ''));
  const unknown = names.find((name) => !all.some((kind) => kind === name));
  if (unknown !== undefined) {
    throw new RangeError(`no kind of fault is called "${unknown}"; there are ${all.join(', ')}`);
  }
  const isExclusion = words.every((word) => word.startsWith('-'));
  if (!isExclusion && words.some((word) => word.startsWith('-'))) {
    throw new RangeError('list either the kinds to enable or, with -, those to disable, not both');
  }
  return all.filter((kind) => names.includes(kind) !== isExclusion);
}

/** Parses numbers and ranges such as `1,4-9`. Throws RangeError. */
export function parseNumbers(text: string): ReadonlySet<number> {
  const numbers = new Set<number>();
  for (const word of text.split(',')) {
    const [, first = '', last = first] = /^(\d+)(?:-(\d+))?$/.exec(word.trim()) ?? [];
    const [from, to] = [Number(first), Number(last)];
    if (first === '' || from > to || to - from > numbersMax) {
      throw new RangeError(`"${word}" is not a number or a range such as 4-9`);
    }
    for (let number = from; number <= to; number += 1) numbers.add(number);
  }
  return numbers;
}

/** Far more faults than a run injects. */
const numbersMax = 1_000_000;

function formatNumbers(numbers: readonly number[]): string {
  const sorted = numbers.toSorted((a, b) => a - b);
  const parts: string[] = [];
  for (let at = 0; at < sorted.length;) {
    let end = at;
    while ((sorted[end + 1] ?? NaN) === (sorted[end] ?? NaN) + 1) end += 1;
    parts.push(end === at ? `${sorted[at]}` : `${sorted[at]}-${sorted[end]}`);
    at = end + 1;
  }
  return parts.join();
}

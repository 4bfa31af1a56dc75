/** Statistics and output of the benchmarks and soak tests. Results go to stdout, progress to stderr. */
export const failedExitCode = 10;

export function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

export function progress(line: string): void {
  process.stderr.write(`${line}\n`);
}

/** Reports a failed check and sets the exit code. */
export function fail(message: string): void {
  print(message);
  process.exitCode = failedExitCode;
}

/** Formats a Markdown table, without a final newline. */
export function table(
  head: readonly string[],
  rows: readonly (readonly (string | number | undefined)[])[],
): string {
  const lines = [head, head.map(() => '---'), ...rows.map((row) => row.map((cell) => cell ?? '–'))];
  return lines.map((line) => `| ${line.join(' | ')} |`).join('\n');
}

export function passOrMiss(isMet: boolean): string {
  return isMet ? 'pass' : 'MISS';
}

/** Formats the time since `startedAt`, a reading of `performance.now()`. */
export function elapsedSince(startedAt: number): string {
  return `${((performance.now() - startedAt) / 1000).toFixed(1)} s`;
}

export function sum(values: Iterable<number>): number {
  return [...values].reduce((total, value) => total + value, 0);
}

/** Returns the middle value, or the lower of two; undefined if there is none. */
export function median(values: readonly number[]): number | undefined {
  return values.toSorted((a, b) => a - b)[Math.floor((values.length - 1) / 2)];
}

/** Returns the value at `share` (0 to 1) of the sorted values; NaN if there is none. */
export function percentile(values: readonly number[], share: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? Number.NaN;
}

export type Target = { readonly text: string; readonly isMet: boolean };

/** Prints each target, and fails if one is missed. */
export function reportTargets(targets: readonly Target[]): void {
  for (const { text, isMet } of targets) {
    if (isMet) print(`met     ${text}`);
    else fail(`MISSED  ${text}`);
  }
}

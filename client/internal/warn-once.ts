/** Different warnings that a process prints. */
const warningsMax = 1000;

const warned = new Set<string>();

/** Warns once in a process, because a worker may open a database for each request. */
export function warnOnce(problem: string): void {
  if (warned.has(problem) || warned.size >= warningsMax) return;
  warned.add(problem);
  // oxlint-disable-next-line no-console -- there is no logger in a user's program
  console.warn(`kvorum: ${problem}`);
}

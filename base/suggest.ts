/** Finds the name that a mistyped word stands for. */

/** Returns `; did you mean NAME?` for the name that is closest to a mistyped word, or '' if none is close. */
export function suggest(word: string, names: readonly string[]): string {
  const typed = fold(word).slice(0, 64);
  const [best] = names
    .map((name) => ({ name, edits: countEdits(typed, fold(name)) }))
    .filter(
      ({ name, edits }) =>
        edits <= Math.min(2, name.length / 2) ||
        typed.startsWith(fold(name)) ||
        (typed.length > 3 && fold(name).includes(typed)),
    )
    .toSorted((a, b) => a.edits - b.edits);
  return best === undefined ? '' : `; did you mean ${best.name}?`;
}

/** Whether `word` is `name`, or a misspelling of it. */
export function isNear(word: string, name: string, editsMax = 2): boolean {
  return countEdits(fold(word).slice(0, 64), fold(name)) <= editsMax;
}

/** The Levenshtein distance. */
function countEdits(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, at) => at);
  for (let i = 0; i < from.length; i += 1) {
    const next = [i + 1];
    for (let j = 0; j < to.length; j += 1) {
      const replaced = (row[j] ?? 0) + Number(from[i] !== to[j]);
      next.push(Math.min(replaced, (row[j + 1] ?? 0) + 1, (next[j] ?? 0) + 1));
    }
    row = next;
  }
  return row[to.length] ?? 0;
}

/** Makes `log-level`, `log_level`, `LOG_LEVEL` and `logLevel` equal. */
export function fold(text: string): string {
  return text
    .trim()
    .toLowerCase()
    .replaceAll(/(?<=\w)[-_](?=\w)/g, '');
}

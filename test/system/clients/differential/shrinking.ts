/** Shrinks a sequence of steps on which two targets differ. */
import type { Step } from './step.ts';

/** Bounds the search, since each try runs the remaining steps on both targets. */
const triesMax = 400;

/**
 * Removes chunks of `steps`, from halves down to single steps, and then parts of single steps, as long as `differs`
 * holds. The result need not be minimal.
 */
export async function shrink(
  steps: readonly Step[],
  differs: (steps: readonly Step[]) => Promise<boolean>,
): Promise<readonly Step[]> {
  const search = new Search(steps, differs);
  for (let size = Math.ceil(steps.length / 2); size >= 1; size = Math.floor(size / 2)) {
    for (let from = 0; from < search.smallest.length;) {
      const without = [...search.smallest.slice(0, from), ...search.smallest.slice(from + size)];
      if (!(await search.accepts(without))) from += size;
    }
  }
  for (let index = 0; index < search.smallest.length; index += 1) {
    for (let part = 0; ;) {
      const step = search.smallest[index];
      const smaller = step === undefined ? undefined : withoutPart(step, part);
      if (smaller === undefined) break;
      if (!(await search.accepts(search.smallest.with(index, smaller)))) part += 1;
    }
  }
  return search.smallest;
}

class Search {
  #smallest: readonly Step[];
  #tries = 0;
  readonly #differs: (steps: readonly Step[]) => Promise<boolean>;

  constructor(steps: readonly Step[], differs: (steps: readonly Step[]) => Promise<boolean>) {
    this.#smallest = steps;
    this.#differs = differs;
  }

  get smallest(): readonly Step[] {
    return this.#smallest;
  }

  /** Keeps `candidate` and returns true if it still differs. Always returns false once the tries are used up. */
  async accepts(candidate: readonly Step[]): Promise<boolean> {
    if (this.#tries >= triesMax) return false;
    this.#tries += 1;
    const isAccepted = await this.#differs(candidate);
    if (isAccepted) this.#smallest = candidate;
    return isAccepted;
  }
}

/** Returns `step` without its check, mutation or key at index `part`, or undefined if there is none. */
function withoutPart(step: Step, part: number): Step | undefined {
  switch (step.kind) {
    case 'get':
    case 'list':
      return undefined;
    case 'getMany':
      return part < step.keys.length ? { ...step, keys: step.keys.toSpliced(part, 1) } : undefined;
    case 'commit': {
      const { checks, mutations } = step;
      if (part < checks.length) return { ...step, checks: checks.toSpliced(part, 1) };
      const index = part - checks.length;
      if (index >= mutations.length) return undefined;
      return { ...step, mutations: mutations.toSpliced(index, 1) };
    }
  }
}

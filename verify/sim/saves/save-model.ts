/**
 * Checks that the log has each client's saves of a key once and in the order of the calls, whatever their outcomes. The
 * log must have no save that was reported as not applied (I-23).
 */
import type { Mutation } from '../../../api/model/index.ts';
import { textOf } from '../oracle/model/model-key.ts';
import type { Findings } from '../world/findings.ts';

/** Each key has one writer, who numbers its saves. */
export function textOfSave(number: number): string {
  return `save ${number}`;
}

export function numberOfSave(bytes: Uint8Array): number | undefined {
  const [, digits] = /^save (\d+)$/.exec(textOf(bytes)) ?? [];
  return digits === undefined ? undefined : Number(digits);
}

export class SaveModel {
  readonly #findings: Findings;
  readonly #latest = new Map<string, number>();
  /** The index of each committed save. */
  readonly #indexes = new Map<number, number>();
  readonly #notApplied = new Set<number>();

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  isCommitted(number: number): boolean {
    return this.#indexes.has(number);
  }

  onNotApplied(number: number): void {
    this.#notApplied.add(number);
    this.#checkOutcome(number);
  }

  /** `index` is that of the versionstamp, which a repeat shares. Returns false for a commit of another workload. */
  onCommitted(mutations: readonly Mutation[], index: number): boolean {
    // An empty commit is the barrier for a write of unknown outcome.
    let isOurs = mutations.length === 0;
    for (const mutation of mutations) {
      const number = mutation.kind === 'set' ? numberOfSave(mutation.value.bytes) : undefined;
      if (number === undefined) continue;
      isOurs = true;
      if (this.#indexes.get(number) === index) continue;
      this.#indexes.set(number, index);
      this.#checkOutcome(number);
      const latest = this.#latest.get(textOf(mutation.key)) ?? 0;
      if (number <= latest)
        this.#findings.report('A-12', `save ${number} commits at ${index}, after save ${latest}`);
      this.#latest.set(textOf(mutation.key), number);
    }
    return isOurs;
  }

  #checkOutcome(number: number): void {
    if (this.#notApplied.has(number) && this.isCommitted(number))
      this.#findings.report('I-23', `save ${number} commits, but was reported as not applied`);
  }
}

/** What the database must hold: a checksum for each entry, blob and message. */
import type { WriteOutcome } from '../../../base/errors.ts';

const uncertainMax = 1_000_000;
const differencesShownMax = 10;

/** A checksum of undefined removes the item. */
export type Effect = readonly [name: string, checksum: number | undefined];
export type Item = readonly [name: string, checksum: number];

/** Writes to one name must be recorded in the order of their commits. */
export class Model {
  readonly acknowledged = new Map<string, number>();
  /** A write with an unknown outcome may be applied at any later time, so a later write does not rule it out. */
  readonly uncertain = new Map<string, readonly (number | undefined)[]>();

  record(effects: readonly Effect[], outcome: WriteOutcome | 'applied'): void {
    if (outcome === 'not-applied') return;
    for (const [name, checksum] of effects) {
      if (outcome === 'unknown')
        this.uncertain.set(name, [...(this.uncertain.get(name) ?? []), checksum]);
      else if (checksum === undefined) this.acknowledged.delete(name);
      else this.acknowledged.set(name, checksum);
    }
    if (this.uncertain.size > uncertainMax)
      throw new Error(`over ${uncertainMax} items had a write with an unknown outcome`);
  }
}

export function checkContents(model: Model, items: readonly Item[]): readonly string[] {
  const found = new Map(items);
  const differences = found.size < items.length ? ['an item occurs twice'] : [];
  for (const name of new Set([...model.acknowledged.keys(), ...found.keys()])) {
    const [expected, actual] = [model.acknowledged.get(name), found.get(name)];
    if (actual === expected || model.uncertain.get(name)?.includes(actual) === true) continue;
    differences.push(`${name} is ${actual ?? 'absent'}, not ${expected ?? 'absent'}`);
  }
  if (differences.length === 0) return [];
  const shown = differences.slice(0, differencesShownMax).join('; ');
  return [`${differences.length} differences from the model: ${shown}`];
}

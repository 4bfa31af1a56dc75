/** Lets `toEqual` compare byte arrays natively. By itself it takes 10 µs for each byte. */
import { expect } from 'vitest';

/** Leaves every other pair to Vitest, so a `Buffer` still differs from a `Uint8Array`. */
function areSameBytes(a: unknown, b: unknown): true | undefined {
  if (!(a instanceof Uint8Array && b instanceof Uint8Array)) return undefined;
  return (a.constructor === b.constructor && Buffer.compare(a, b) === 0) || undefined;
}

let isAdded = false;

/** Test files share a process, and Vitest would keep one tester for each. */
export function compareBytesNatively(): void {
  if (!isAdded) expect.addEqualityTesters([areSameBytes]);
  isAdded = true;
}

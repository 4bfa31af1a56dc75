/** What each kind of mutation does. The compiler rejects a kind without a complete row. */
import type { Mutation } from './atomic.ts';

type Traits = {
  /**
   * What the mutation changes: its `key`, the `range` from its key up to its `end`, or a `newKey` that is its key followed
   * by the commit's versionstamp.
   */
  readonly target: 'key' | 'range' | 'newKey';
  /** True if the effect or the result depends on the stored entry. Otherwise the mutation replaces its target. */
  readonly readsOld: boolean;
  /**
   * True if two mutations of this kind, with equal expiries and without bounds, may be applied in either order. Bounds
   * make the order matter even for equal mutations: the first one takes the last seat, and the second one fails.
   */
  readonly commutes: boolean;
};

export const mutationTraits = {
  set: { target: 'key', readsOld: false, commutes: false },
  setBlob: { target: 'key', readsOld: false, commutes: false },
  setVersionstampedKey: { target: 'newKey', readsOld: false, commutes: false },
  delete: { target: 'key', readsOld: false, commutes: false },
  deleteRange: { target: 'range', readsOld: false, commutes: false },
  setExpiry: { target: 'key', readsOld: true, commutes: false },
  sum: { target: 'key', readsOld: true, commutes: true },
  min: { target: 'key', readsOld: true, commutes: true },
  max: { target: 'key', readsOld: true, commutes: true },
  increment: { target: 'key', readsOld: true, commutes: true },
  boundedIncrement: { target: 'key', readsOld: true, commutes: false },
} as const satisfies Record<Mutation['kind'], Traits>;

/** The kinds that have these traits, such as `KindWith<{ target: 'range' }>`. */
export type KindWith<Wanted extends Partial<Traits>> = {
  [Kind in Mutation['kind']]: (typeof mutationTraits)[Kind] extends Wanted ? Kind : never;
}[Mutation['kind']];

/** Reads the column `target`, and narrows the mutation's type, so that a range has its `end`. */
export function hasTarget<Each extends Pick<Mutation, 'kind'>, Target extends Traits['target']>(
  mutation: Each,
  target: Target,
): mutation is Each & { readonly kind: KindWith<{ target: Target }> } {
  return mutationTraits[mutation.kind].target === target;
}

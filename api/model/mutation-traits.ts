/** What each kind of mutation does. The compiler rejects a kind without a complete row. */
import type { Mutation } from './atomic.ts';

type Traits = {
  /**
   * What the mutation changes: its `key`, the `range` from its key up to its `end`, or a `newKey` that is its key followed
   * by the commit's versionstamp.
   */
  readonly target: 'key' | 'range' | 'newKey';
  /** What becomes the entry's new value: the mutation's own `value`, a `number` computed from it, an uploaded `blob`, or `nothing`. */
  readonly stores: 'value' | 'number' | 'blob' | 'nothing';
  /** True if the effect or the result depends on the stored entry. Otherwise the mutation replaces its target. */
  readonly readsOld: boolean;
  /**
   * True if two mutations of this kind, with equal expiries and without bounds, may be applied in either order. Bounds
   * make the order matter even for equal mutations: the first one takes the last seat, and the second one fails.
   */
  readonly commutes: boolean;
  /** True if the mutation may be one of a request's separate commits, which storage/kv/separate-commits.ts applies. */
  readonly isSeparable: boolean;
};

// prettier-ignore
export const mutationTraits = {
  set: { target: 'key', stores: 'value', readsOld: false, commutes: false, isSeparable: true },
  setBlob: { target: 'key', stores: 'blob', readsOld: false, commutes: false, isSeparable: false },
  setVersionstampedKey: { target: 'newKey', stores: 'value', readsOld: false, commutes: false, isSeparable: false },
  delete: { target: 'key', stores: 'nothing', readsOld: false, commutes: false, isSeparable: true },
  deleteRange: { target: 'range', stores: 'nothing', readsOld: false, commutes: false, isSeparable: false },
  setExpiry: { target: 'key', stores: 'nothing', readsOld: true, commutes: false, isSeparable: false },
  sum: { target: 'key', stores: 'number', readsOld: true, commutes: true, isSeparable: false },
  min: { target: 'key', stores: 'number', readsOld: true, commutes: true, isSeparable: false },
  max: { target: 'key', stores: 'number', readsOld: true, commutes: true, isSeparable: false },
  increment: { target: 'key', stores: 'number', readsOld: true, commutes: true, isSeparable: false },
  boundedIncrement: { target: 'key', stores: 'number', readsOld: true, commutes: false, isSeparable: false },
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

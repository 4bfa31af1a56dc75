/** Lets an operation of several requests keep one place in the order of calls. Adapters are bundled apart, hence `Symbol.for`. */
import type { KvCallOptions, KvKey } from '../types.ts';
import type { Commit } from './commit.ts';
import type { Ticket } from './ticket.ts';

/** Marks the options of a call that has its place already. `null` is for a call that needs none. The symbol's name is released. */
export const heldTicket = Symbol.for('kvorum.inTurn');
export type Placed = { readonly [heldTicket]?: Ticket<Commit> | null };
export const unordered: KvCallOptions & Placed = { [heldTicket]: null };

/** Deno's methods accept any value as their options. */
export function isPlaced(options: KvCallOptions & Placed): boolean {
  return options[heldTicket] !== undefined;
}

/** Names a method of `Kv`. A client before 0.5.0 lacks it. */
export const holdsKeys = Symbol.for('kvorum.holdsKeys');

/** Runs `work` after the earlier calls on `keys`, and before the later ones. Its calls on them must pass `options`. */
export function holdingKeys<T>(
  kv: object,
  keys: readonly KvKey[],
  limits: KvCallOptions,
  work: (options: KvCallOptions) => Promise<T>,
): Promise<T> {
  const holder: { [holdsKeys]?(...args: [typeof keys, KvCallOptions, typeof work]): Promise<T> } =
    kv;
  return holder[holdsKeys]?.(keys, limits, work) ?? work(limits);
}

/** Lets an operation of several requests keep one place in the order of calls. Adapters are bundled apart, hence `Symbol.for`. */
import type { KvCallOptions } from '../types.ts';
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

/** Names the method of `Kv` that holds keys. */
export const holdsKeys = Symbol.for('kvorum.holdsKeys');

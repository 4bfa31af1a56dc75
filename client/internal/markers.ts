/** What an adapter uses of a client beyond the public API. Adapters are bundled apart, and may get a client before 0.5.0. */

/** Marks a `Kv` that sends the bounds of `increment`. An older client drops them. */
export const sendsBounds = Symbol.for('kvorum.sendsBounds');

/** Names the method of `Kv` that returns the wall time, which `advanceTime` moves too. */
export const readsTime = Symbol.for('kvorum.readsTime');

export function localTime(kv: object): number {
  const timed: { [readsTime]?(): number } = kv;
  return timed[readsTime]?.() ?? Date.now();
}

/** On the error of an `openKv` that reached no node: a function that opens the same database with `lazy`. */
export const opensLazily = Symbol.for('kvorum.opensLazily');

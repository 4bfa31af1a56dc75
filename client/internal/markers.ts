/** What an adapter uses of a client beyond the public API. Adapters are bundled apart, and may be of another release than the client. */

/** Without this mark on a `Kv`, the rate limiter of 0.6.0 does not use the bounds of `increment`. */
export const sendsBounds = Symbol.for('kvorum.sendsBounds');

/** Names the method of `Kv` that returns the wall time, which `advanceTime` moves too. */
export const readsTime = Symbol.for('kvorum.readsTime');

/** On the error of an `openKv` that reached no node: a function that opens the same database with `lazy`. */
export const opensLazily = Symbol.for('kvorum.opensLazily');

/** On the web client's `openKv`: the same function without the promise, so that a provider has its client in the first render. */
export const opensNow = Symbol.for('kvorum.opensNow');

/** An option of `watch` and `watchList` whose value is a `HookState`. The client's writes then wait for the stream. The symbol's name is released. */
export const forHook = Symbol.for('kvorum.isShown');

/** The client keeps a live list's last page here. A longer list that starts with that page fetches only the rest. */
export type HookState = { page?: object | undefined };

/** An option of `list`: a function that is told of a range beyond an index, which the client would refuse (Y-7). */
export const onSkippedIndex = Symbol.for('kvorum.onSkippedIndex');

/** An option of `setBlob` with a stream: the commit fails, with a `TypeError`, if the key is absent. */
export const ifPresent = Symbol.for('kvorum.ifPresent');

/**
 * Makes it safe to abort a `fetch` that has a body. In Node.js 26.6 to 26.14, an abort while HTTP/2 still holds a part of
 * the body starts an endless loop that takes all memory. So those releases use HTTP/1.1, as Node.js 24 does.
 */
import { toObject } from './realms.ts';

type Dispatcher = { dispatch(options: object, handler: unknown): unknown };

const globalDispatcher: unique symbol = Symbol.for('undici.globalDispatcher.2');

const runtime: {
  readonly process?: { readonly version?: string };
  readonly [globalDispatcher]?: Dispatcher;
} = toObject(globalThis);

/** Goes through the program's global dispatcher, which may be a proxy. */
const dispatcher: Dispatcher = {
  dispatch: (options, handler) =>
    runtime[globalDispatcher]?.dispatch({ ...options, allowH2: false }, handler),
};

/** Options for the global `fetch`. 26.3.1 and 26.15.1 are known to work. */
export const abortable: object = /^v26\.([4-9]|1[0-5])\./.test(runtime.process?.version ?? '')
  ? { dispatcher }
  : {};

/**
 * Makes it safe to abort a `fetch` that has a body. In Node.js 26.6 to 26.14, an abort while HTTP/2 still holds a part of
 * the body starts an endless loop that takes all memory. So those releases use HTTP/1.1, as Node.js 24 does.
 */
import { builtIn } from './real-time.ts';
import { toObject } from './realms.ts';

type Dispatcher = { dispatch(options: object, handler: object): unknown };

/** Goes through the program's global dispatcher, which may be a proxy. */
const dispatcher: Dispatcher = {
  dispatch(options, handler) {
    // Jest's sandbox has a global object of its own, without the dispatcher.
    const host = builtIn('vm')?.runInThisContext('globalThis') ?? globalThis;
    // A program may have installed the `fetch` of an older undici, whose handlers have other methods.
    const name = Symbol.for(`undici.globalDispatcher.${'onRequestStart' in handler ? 2 : 1}`);
    // oxlint-disable-next-line typescript/no-unsafe-assignment -- fetch has set both before it dispatches
    const global: Dispatcher = Reflect.get(host, name);
    return global.dispatch({ ...options, allowH2: false }, handler);
  },
};

const { process }: { readonly process?: { readonly version?: string } } = toObject(globalThis);

/** Options for the global `fetch`. 26.3.1 and 26.15.1 are known to work. */
export const abortable: object = /^v26\.([4-9]|1[0-5])\./.test(process?.version ?? '')
  ? { dispatcher }
  : {};

/** Tells which callback a call comes from, across `await`, where the runtime has `AsyncLocalStorage`. */
import { builtIn } from '../../base/real-time.ts';
import { toObject } from '../../base/realms.ts';
import { realDeno } from '../../base/runtime.ts';

export type CallerContext = {
  /** Each call needs one `release`. */
  run<T>(caller: object, callback: () => T): T;
  release(): void;
  current(): object | undefined;
};

/** Node.js before 24 slows every promise of the process while a storage is enabled. */
function usesPromiseHooks(): boolean {
  const { process }: { process?: { versions?: { node?: string } } } = toObject(globalThis);
  const isImitation =
    realDeno !== undefined || 'Bun' in globalThis || 'WebSocketPair' in globalThis;
  return !isImitation && Number.parseInt(process?.versions?.node ?? '', 10) < 24;
}

function create(): CallerContext | undefined {
  const hooks = builtIn('async_hooks');
  if (typeof hooks?.AsyncLocalStorage !== 'function') return undefined;
  const storage = new hooks.AsyncLocalStorage();
  const mustDisable = usesPromiseHooks();
  let count = 0;
  return {
    run(caller, callback) {
      count += 1;
      return storage.run(caller, callback);
    },
    release() {
      if (--count === 0 && mustDisable) storage.disable();
    },
    current: () => storage.getStore(),
  };
}

export const callerContext: CallerContext | undefined = /* @__PURE__ */ create();

/**
 * V8 and Node.js settings whose defaults do not suit a node. The price is that an idle node keeps its garbage longer.
 *
 * A node serves at once: a warm-up on a scratch cluster would cost more CPU time than it saves. Less inlining would shorten
 * the compiler's work, but would make a warm node slower.
 */
import { setFlagsFromString } from 'node:v8';
import type { Clock } from '../../base/clock.ts';

/**
 * How much the heap may grow between full collections; V8 picks 10 to 300 percent. A node retains few objects, so V8
 * picks a low limit, but counts transient buffers against it. Under load that causes a useless full collection every
 * second.
 */
export const heapGrowingPercent = 200;

/** A smaller memory budget has no room for the dead buffers that wait for a rare full collection. */
const roomyBudgetBytesMin = 512 * 1024 * 1024;

/**
 * Call this after the modules are loaded, because Node.js uses its code cache only with the flags that it was built
 * with. Each flag is set only on V8 versions known to have it; others would print an error.
 */
export function tuneV8(
  version: string,
  budgetBytes = Infinity,
  setFlags = setFlagsFromString,
): void {
  // Otherwise buffers have a low limit of their own, and large values or lists cause one full collection after another.
  if (version.startsWith('14.6.') && budgetBytes >= roomyBudgetBytesMin)
    setFlags('--external-memory-accounted-in-global-limit');
  const major = Number.parseInt(version, 10);
  if (major > 14) return;
  setFlags(`--heap-growing-percent=${heapGrowingPercent}`);
  // After many watches or slow requests, V8 would allocate the objects of every later request in the old generation.
  // They and all that they refer to would then stay until a full collection.
  setFlags('--no-allocation-site-pretenuring');
  // In a quiet moment, the memory reducer frees the hidden classes of requests, and with them the optimized code of the
  // hot paths.
  if (major >= 12) setFlags('--memory-reducer-gc-count=0');
}

/** After this many seconds of load, Maglev, V8's quick compiler, has compiled the hot paths. */
const loadedSecondsMin = 5;
/** A second counts as loaded from this much work in the event loop. */
const loadedMsMin = 200;

/**
 * Lowers the thresholds of TurboFan, V8's best compiler. Most code runs once per replication round, so with the defaults
 * it stays unoptimized for many seconds under load: after each start, and again when a follower becomes leader.
 * This waits for some seconds of load: without spare cores, both compilers at once would halve the node's first rate.
 * `activeMs` returns the total time that the event loop has worked.
 */
export function optimizeUnderLoad(
  version: string,
  deps: { readonly clock: Pick<Clock, 'after'>; readonly activeMs: () => number },
  setFlags = setFlagsFromString,
): void {
  if (!/^1[34]\./.test(version)) return;
  let loadedSeconds = 0;
  const watchSecond = (): void => {
    const before = deps.activeMs();
    deps.clock.after(1000, () => {
      if (deps.activeMs() - before >= loadedMsMin) loadedSeconds += 1;
      if (loadedSeconds < loadedSecondsMin) watchSecond();
      else
        setFlags('--invocation-count-for-turbofan=400 --minimum-invocations-after-ic-update=200');
    });
  };
  watchSecond();
}

/** Replaces these globals' getters with plain values. V8 calls a getter on every use and cannot constant-fold it. */
export function pinGlobals(scope: Pick<typeof globalThis, 'Buffer' | 'process'>): void {
  for (const name of ['Buffer', 'process'] as const) {
    Object.defineProperty(scope, name, { value: scope[name], writable: true, configurable: true });
  }
}

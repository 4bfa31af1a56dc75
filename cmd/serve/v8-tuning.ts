/** V8 and Node.js settings whose defaults do not suit a node. */
import { setFlagsFromString } from 'node:v8';

/**
 * Bytes of bytecode that a function executes between V8's tier-up checks; V8 11 defaults to 67 584. Most code runs once
 * per replication round, so with the default it stays unoptimized for many seconds under load: after each start, and
 * again when a follower becomes leader.
 */
const interruptBudget = 12_000;

/**
 * How much the heap may grow between full collections; V8 picks 10 to 300 percent. A node retains few objects, so V8
 * picks a low limit, but counts transient buffers against it. Under load that causes a useless full collection every
 * second.
 */
export const heapGrowingPercent = 200;

/**
 * Call this after the modules are loaded, because Node.js uses its code cache only with the flags that it was built
 * with. Each flag is set only on V8 versions known to have it; others would print an error.
 */
export function tuneV8(version: string, setFlags = setFlagsFromString): void {
  if (version.startsWith('11.3.')) {
    setFlags(`--interrupt-budget=${interruptBudget}`);
    // Most small functions are soon inlined into their callers, so compiling them early is wasted.
    setFlags('--max-bytecode-size-for-early-opt=0');
    // Peeling compiles the body of each loop twice.
    setFlags('--no-turbo-loop-peeling');
  }
  const major = Number.parseInt(version, 10);
  if (major <= 14) setFlags(`--heap-growing-percent=${heapGrowingPercent}`);
  // In a quiet moment, the memory reducer frees the hidden classes of requests, and with them the optimized code of the
  // hot paths. Node.js 20 lacks this flag: see bin/kvorum.js.
  if (major >= 12 && major <= 14) setFlags('--memory-reducer-gc-count=0');
}

/** Replaces these globals' getters with plain values. V8 calls a getter on every use and cannot constant-fold it. */
export function pinGlobals(scope: Pick<typeof globalThis, 'Buffer' | 'process'>): void {
  for (const name of ['Buffer', 'process'] as const) {
    Object.defineProperty(scope, name, { value: scope[name], writable: true, configurable: true });
  }
}

/** For the processes that count: loads bundles, and runs them on a manual clock. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import timers from 'node:timers';
import { compileFunction } from 'node:vm';
import type { Timer } from '../../../base/clock.ts';
import type { EmbeddedNode } from '../../../node/embedded/embedded-services.ts';
import { ManualClock } from '../manual-clock.ts';
import type { Bundles } from './bundles.ts';

/** Defined before the program's text. */
declare const bundles: Bundles;

/** `embedded` is what the main client gets for `:memory:`. */
export const sandbox: { clock: ManualClock; embedded?: EmbeddedNode } = {
  clock: new ManualClock(),
};

export function useManualTime(): void {
  Object.assign(timers, {
    setTimeout: (callback: () => void, delayMs: number) => ({
      ...sandbox.clock.after(delayMs, callback),
      ref: () => undefined,
      unref: () => undefined,
    }),
    clearTimeout: (timer?: Timer) => timer?.cancel(),
    setImmediate: (callback: () => void) => sandbox.clock.soon(callback),
  });
  Object.assign(Object.getPrototypeOf(performance), { now: () => sandbox.clock.monotonic() });
}

export function codeOf(bundle: 'clients' | 'node'): string {
  return bundles[bundle];
}

/** Returns the exports of a new copy of the bundle, whose URL ends with `name`. */
export function load(bundle: 'clients' | 'node', name = `${bundle}.cjs`) {
  const filename = join(bundles.root, name);
  const module = { exports: Object.create(null) };
  const requireFile = createRequire(filename);
  const require = (id: string): unknown =>
    id === '../node/index.ts' ? { openMemoryNode: () => sandbox.embedded } : requireFile(id);
  const scope = { module, require, __filename: filename, manualNow: () => sandbox.clock.wall() };
  compileFunction(codeOf(bundle), Object.keys(scope), { filename })(...Object.values(scope));
  return module.exports;
}

/**
 * Gives each store a slow client of its own. The other clients pick stores at random, so all of them can be waiting
 * for one hung node. A transport that nobody calls meanwhile would look like an outage.
 */
import { Loops } from './pacing.ts';
import type { Store } from './store.ts';

export const probeKey = 'probe';
const pauseMs = 1000;
export const probeWrite = {
  checks: [],
  mutations: [{ kind: 'set', key: probeKey, value: 'x' }],
} as const;

export function startProbes(stores: readonly Store[]): Loops {
  const loops = new Loops();
  for (const store of stores) loops.repeat(async () => await probe(store), pauseMs);
  return loops;
}

async function probe(store: Store): Promise<void> {
  if ((await store.atomic(probeWrite)).kind === 'committed') await store.get([probeKey]);
}

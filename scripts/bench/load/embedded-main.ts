/**
 * Measures a local database in this Deno process: `embedded-main.js sqlite|kvorum PATH PLAN`, where PLAN is JSON. Prints
 * the calls per second of each case as a JSON array.
 */
import { SystemRandom } from '../../../base/system.ts';
import { openKv, type Kv } from '../../../client/index.ts';
import { print } from '../../lib/report.ts';
import { callOf, keyOf } from './client-load.ts';
import type { EmbeddedPlan } from './embedded-plan.ts';
import { makeMixedValues } from './workloads.ts';

declare const Deno: { openKv(path: string): Promise<Kv> };

const setsPerCommit = 100;
const random = new SystemRandom();

async function fill(kv: Kv, keys: number): Promise<void> {
  const nextValue = makeMixedValues(random);
  for (let first = 0; first < keys; first += setsPerCommit) {
    const commit = kv.atomic();
    for (let key = first; key < Math.min(keys, first + setsPerCommit); key += 1)
      commit.set(keyOf(key), nextValue().slice());
    await commit.commit();
  }
}

/** Reads the clock instead of setting a timer, which calls that never leave the process would starve. */
async function rateOf(call: () => Promise<unknown>, callers: number, ms: number): Promise<number> {
  const startedAt = performance.now();
  let count = 0;
  const keepCalling = async (): Promise<void> => {
    for (; performance.now() < startedAt + ms; count += 1) await call();
  };
  await Promise.all(Array.from({ length: callers }, keepCalling));
  return Math.round((count * 1000) / (performance.now() - startedAt));
}

const [database, path = '', text = ''] = process.argv.slice(2);
// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- written by scenarios/embedded.ts.
const { keys, cases, durationMs } = JSON.parse(text) as EmbeddedPlan;
const kv = database === 'sqlite' ? await Deno.openKv(path) : await openKv(path);
await fill(kv, keys);
const rates: number[] = [];
for (const { workload, concurrency, valueBytes } of cases) {
  const call = callOf({ workload, shape: { keys, valueBytes } }, { kv, random });
  await rateOf(call, concurrency, durationMs / 2);
  rates.push(await rateOf(call, concurrency, durationMs));
}
kv.close();
print(JSON.stringify(rates));

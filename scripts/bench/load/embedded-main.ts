/**
 * Measures a local database in this Deno process: `embedded-main.js sqlite|kvorum PATH PLAN`, where PLAN is JSON. Prints
 * the calls per second of each case as a JSON array.
 */
import { openKv, type Kv } from '../../../client/index.ts';
import type { WorkloadName } from '../../../cmd/bench/index.ts';
import { print } from '../../lib/report.ts';
import { callOf, keyOf } from './client-load.ts';
import { random } from './grpc-load.ts';
import { commitAll, elapsed, keepCalling } from './kv-load.ts';
import { makeMixedValues } from './workloads.ts';

/** What it measures, in order. */
export type EmbeddedPlan = {
  readonly keys: number;
  readonly durationMs: number;
  readonly cases: readonly {
    readonly label: string;
    readonly workload: WorkloadName;
    readonly concurrency: number;
    /** Of the values that it writes. */
    readonly valueBytes: number;
  }[];
};

declare const Deno: { openKv(path: string): Promise<Kv> };

const [database, path = '', text = ''] = process.argv.slice(2);
// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- written by scenarios/embedded.ts.
const { keys, cases, durationMs } = JSON.parse(text) as EmbeddedPlan;
const kv = database === 'sqlite' ? await Deno.openKv(path) : await openKv(path);
const nextValue = makeMixedValues(random);
await commitAll(kv, { to: keys, perCommit: 100, callers: 1 }, (commit, key) =>
  commit.set(keyOf(key), nextValue().slice()),
);
const rates: number[] = [];
for (const { workload, concurrency, valueBytes } of cases) {
  const call = callOf(workload, { keys, valueBytes }, kv);
  await keepCalling(concurrency, elapsed(durationMs / 2), call);
  rates.push(Math.round(await keepCalling(concurrency, elapsed(durationMs), call)));
}
kv.close();
print(JSON.stringify(rates));

/**
 * An application of the move benchmark. In Deno it uses `Deno.openKv` and nothing of our clients. Its argument is a
 * `CallerOptions` as JSON, and it prints its `CallerResult` as JSON.
 */
import { existsSync } from 'node:fs';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import type * as Client from '../../../client/index.ts';

export type CallerOptions = {
  /** The key of its counter. */
  readonly name: string;
  /** The client to import; absent in Deno. */
  readonly module?: string;
  readonly endpoints: readonly string[];
  readonly token: string;
  /** It ends once this file exists. */
  readonly stopPath: string;
};

export type CallerResult = {
  /** The end of each call by the wall clock, and its duration. */
  readonly calls: readonly (readonly [at: number, ms: number])[];
  readonly failures: readonly string[];
};

declare const Deno: { openKv(url: string | undefined): Promise<Client.Kv> };

const pauseMs = 10;

// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- written by the benchmark
const options = JSON.parse(process.argv[2] ?? '') as CallerOptions;
const { name, module, endpoints, token, stopPath } = options;
// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- every client has this function
const client = module === undefined ? undefined : ((await import(module)) as typeof Client);
const kv = await (client?.openKv({ endpoints, token }) ?? Deno.openKv(endpoints[0]));
const calls: [number, number][] = [];
const failures: string[] = [];
let count = 0n;

async function add(): Promise<void> {
  await kv.atomic().sum([name], 1n).commit();
  count += 1n;
}

async function read(): Promise<void> {
  const found = (await kv.get<Client.KvU64>([name])).value?.value;
  if (found !== count) throw new Error(`the counter is ${found} after ${count} sums`);
}

async function list(): Promise<void> {
  for await (const _ of kv.list({ prefix: ['entries'] }, { limit: 10 })) return;
  throw new Error('the list is empty');
}

while (!existsSync(stopPath)) {
  for (const call of [add, read, list]) {
    const startedAt = performance.now();
    await call().catch((error: unknown) => failures.push(String(error)));
    calls.push([Date.now(), performance.now() - startedAt]);
    await sleep(pauseMs);
  }
}
kv.close();
process.stdout.write(JSON.stringify({ calls, failures } satisfies CallerResult));

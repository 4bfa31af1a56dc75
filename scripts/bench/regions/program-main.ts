/**
 * An application of the regions benchmark. In Deno it uses `Deno.openKv` and nothing of our client; in Node.js, our
 * client. Its argument is a `ProgramOptions` as JSON, and it prints its `Samples` as JSON.
 */
import process from 'node:process';
import { SystemClock } from '../../../base/system.ts';
import type { Kv } from '../../../client/index.ts';
import { runMixedLoad } from './mixed-load.ts';
import type { MixedLoad } from './mixed-load.ts';

export type ProgramOptions = MixedLoad & {
  /** A URL for Deno, gRPC endpoints for our client. */
  readonly target: readonly string[];
  readonly valueBytes: number;
};

type Database = Pick<Kv, 'get' | 'set' | 'close'>;
declare const Deno: { openKv(url: string | undefined): Promise<Database> } | undefined;

async function open(endpoints: readonly string[]): Promise<Database> {
  if (typeof Deno !== 'undefined') return await Deno.openKv(endpoints[0]);
  const { openKv } = await import('../../../client/index.ts');
  return await openKv({ endpoints });
}

// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- written by the benchmark
const options = JSON.parse(process.argv[2] ?? '') as ProgramOptions;
const kv = await open(options.target);
const value = new Uint8Array(options.valueBytes);
const store = {
  read: async (key: number): Promise<void> => {
    if ((await kv.get(['bench', key])).value === null) throw new Error('a key is absent');
  },
  write: async (key: number): Promise<void> => {
    await kv.set(['bench', key], value);
  },
};
const samples = await runMixedLoad(options, store, new SystemClock());
kv.close();
process.stdout.write(JSON.stringify(samples));

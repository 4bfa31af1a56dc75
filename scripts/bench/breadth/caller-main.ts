/** Holds one interface open in one runtime. Each line of its input asks for a run, and each line of its output is a rate. */
import { execFile } from 'node:child_process';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import type { Kv, KvU64 as U64 } from '../../../client/index.ts';
import { print } from '../../lib/report.ts';
import { elapsed, keepCalling } from '../load/kv-load.ts';
import { interfaces, type InterfaceName, type Target } from './interfaces.ts';
import { fill, workloads, type Call } from './workloads.ts';

export type Setup = { readonly name: InterfaceName; readonly bareUrl: string } & Target;

/** Beside the workloads there are `fill`, and the floors `fetch` and `process`. */
export type Run = {
  readonly workload: string;
  readonly keys: number;
  readonly callers: number;
  readonly ms: number;
};

// oxlint-disable-next-line typescript/no-unsafe-assignment -- callers.ts writes it
const setup: Setup = JSON.parse(process.argv.at(-1) ?? '');
const { open, KvU64 } = await interfaces[setup.name].load(setup);
const kv = await open();

const floors: Readonly<Record<string, Call>> = {
  fetch: async () => await (await fetch(setup.bareUrl)).arrayBuffer(),
  process: () => promisify(execFile)(process.execPath, ['--eval', '']),
};

function u64(value: bigint): U64 {
  if (KvU64 === undefined) throw new Error(`${setup.name} has no KvU64`);
  return new KvU64(value);
}

async function measure({ workload, keys, callers, ms }: Run): Promise<number> {
  if (workload === 'fill') return await fill({ kv, keys }).then(() => 0);
  const opened: Kv[] = [];
  const openAgain = async (): Promise<Kv> => {
    const again = await open();
    opened.push(again);
    return again;
  };
  const call =
    floors[workload] ?? (await workloads[workload]?.start({ kv, openAgain, u64, keys, callers }));
  if (call === undefined) throw new Error(`there is no workload ${workload}`);
  const rate = await keepCalling(callers, elapsed(ms), call);
  for (const again of opened) again.close();
  return rate;
}

for await (const line of createInterface({ input: process.stdin }))
  // oxlint-disable-next-line typescript/no-unsafe-argument -- callers.ts writes it
  print(String(await measure(JSON.parse(line))));
kv.close();
process.exit();

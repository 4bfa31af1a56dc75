/**
 * Runs one program through every interface and runtime, against one node. The sides of a row take turns. A row's score
 * compares it with a call of Deno's local database plus the interface's floor, such as a bare round trip.
 */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

import { Command, InvalidArgumentError } from 'commander';

import { openKv } from '../../../client/index.ts';
import { nodeCommand, planNodes } from '../../../tools/launcher/index.ts';
import { median, print, progress, reportTargets, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import type { Run } from '../breadth/caller-main.ts';
import { Caller } from '../breadth/callers.ts';
import { interfaces, runtimes } from '../breadth/interfaces.ts';
import type { InterfaceName, Runtime, Target } from '../breadth/interfaces.ts';
import { measureStartUp } from '../breadth/start-up.ts';
import { fill, levels, workloads } from '../breadth/workloads.ts';
import { Processes } from '../processes.ts';

type Options = {
  readonly bars?: true;
  readonly interfaces: readonly InterfaceName[];
  readonly runtimes: readonly Runtime[];
  readonly workloads: readonly string[];
  readonly callers: readonly number[];
  readonly keys: readonly number[];
  readonly rounds: number;
  readonly duration: number;
  readonly warmup: number;
  readonly basePort: number;
};

type Case = Omit<Run, 'ms'> & { readonly name: InterfaceName; readonly runtime: Runtime };
/** The rates are per second. Without a floor, `ofFloor` is undefined. */
type Row = Case & Record<'rate' | 'ofLocal' | 'score', number> & { ofFloor: number | undefined };

const token = 'the-token-of-the-benchmark';
const worstCount = 10;
const names = Object.keys(interfaces).filter(
  (name): name is InterfaceName => name in interfaces && name !== 'sqlite',
);

/** All in Node.js, on the smallest data. A row with a floor is compared with that floor. */
const bars = [
  { name: 'embedded', workload: 'set', callers: 1, ratioMin: 0.7 },
  { name: 'embedded', workload: 'get', callers: 1, ratioMin: 1 },
  { name: 'embedded', workload: 'load', callers: 1, ratioMin: 0.7 },
  { name: 'embedded', workload: 'set-60k', callers: 1, ratioMin: 0.6 },
  { name: 'web', workload: 'get', callers: 32, ratioMin: 2 },
  { name: 'web', workload: 'set', callers: 32, ratioMin: 1 },
] as const;

function casesOf(options: Options, keys: number): Case[] {
  if (options.bars) return bars.map((bar) => ({ ...bar, runtime: 'node', keys }));
  return options.workloads.flatMap((workload) =>
    options.callers.flatMap((callers) =>
      options.interfaces.flatMap((name) => {
        const { level, runtimes: own, floor } = interfaces[name];
        const isServed =
          levels.indexOf(workloads[workload]?.level ?? 'own') <= levels.indexOf(level);
        // Many commands at once would measure only the number of cores.
        if (!isServed || (floor === 'process' && callers > 1)) return [];
        return options.runtimes
          .filter((runtime) => own.some((each) => each === runtime))
          .map((runtime) => ({ name, runtime, workload, callers, keys }));
      }),
    ),
  );
}

async function measure(one: Case, own: Caller, local: Caller, options: Options): Promise<Row> {
  const { floor } = interfaces[one.name];
  const sides = [
    { caller: own, workload: one.workload },
    { caller: local, workload: workloads[one.workload]?.inDeno ?? one.workload },
    ...(floor === 'none' ? [] : [{ caller: own, workload: floor }]),
  ].map((side) => ({ ...side, rates: new Array<number>() }));
  for (const { caller, workload } of sides)
    await caller.run({ ...one, workload, ms: options.warmup });
  for (let round = 0; round < options.rounds; round += 1)
    for (const { caller, workload, rates } of round % 2 === 0 ? sides : sides.toReversed())
      rates.push(await caller.run({ ...one, workload, ms: options.duration }));
  const [rates = [], ...others] = sides.map((side) => side.rates);
  const [ofLocal = 0, ofFloor] = others.map((theirs) =>
    median(rates.map((rate, round) => rate / (theirs[round] ?? Number.NaN))),
  );
  return { ...one, rate: median(rates) ?? 0, ofLocal, ofFloor, score: ofLocal + (ofFloor ?? 0) };
}

function format(rows: readonly Row[]): string {
  const head = ['workload', 'interface', 'runtime', 'callers', 'keys', 'per second'];
  return table(
    [...head, "of Deno's SQLite", 'of the floor', 'score'],
    rows.map(({ workload, name, runtime, callers, keys, rate, ofLocal, ofFloor, score }) => [
      workload,
      name,
      runtime,
      callers,
      keys,
      rate.toFixed(0),
      ...[ofLocal, ofFloor, score].map((ratio) => ratio?.toFixed(2)),
    ]),
  );
}

async function main(options: Options): Promise<void> {
  await using processes = new Processes();
  const tokenFile = processes.folder('token');
  writeFileSync(tokenFile, token, { mode: 0o600 });
  const flags = ['--log-level=error', `--token-file=${tokenFile}`];
  const [node] = planNodes({ ...options, nodes: 1 }, processes.folder('cluster'), flags);
  if (node === undefined) throw new Error('no node is planned');
  processes.start(nodeCommand(node.args));
  const { httpUrl: url, grpcAddress: endpoint } = node;
  const kv = processes.own(await openKv({ endpoints: [endpoint], token }));
  const barePort = options.basePort + 5;
  const bare = processes.own(createServer((_, response) => response.end()));
  await once(bare.listen(barePort, '127.0.0.1'), 'listening');

  const target: Target = {
    folder: '',
    caches: processes.folder(''),
    url,
    endpoint,
    token,
    tokenFile,
  };
  const startUpBars = options.bars ? await measureStartUp(target) : [];
  const rows: Row[] = [];
  for (const keys of options.bars ? options.keys.slice(0, 1) : options.keys) {
    await fill({ kv, keys });
    const callers = new Map<string, Caller>();
    const callerOf = async (name: InterfaceName, runtime: Runtime): Promise<Caller> => {
      const id = `${name}-${runtime}-${keys}`;
      const known = callers.get(id);
      if (known) return known;
      const setup = { name, folder: processes.folder(id), bareUrl: `http://127.0.0.1:${barePort}` };
      const caller = processes.own(new Caller(runtime, { ...target, ...setup }));
      callers.set(id, caller);
      if (interfaces[name].floor === 'none')
        await caller.run({ workload: 'fill', keys, callers: 1, ms: 0 });
      return caller;
    };
    for (const one of casesOf(options, keys)) {
      const own = await callerOf(one.name, one.runtime);
      const row = await measure(one, own, await callerOf('sqlite', 'deno'), options);
      progress(format([row]).split('\n').at(-1) ?? '');
      rows.push(row);
    }
    for (const caller of callers.values()) await caller.close();
  }

  print(format(rows));
  if (!options.bars) {
    const worst = rows.toSorted((a, b) => a.score - b.score).slice(0, worstCount);
    print(`\nThe worst:\n\n${format(worst)}`);
    return;
  }
  const rateBars = bars.map(({ name, workload, ratioMin }, at) => ({
    text: `${workload} through ${name}: at least ${ratioMin}`,
    isMet: (rows[at]?.ofFloor ?? rows[at]?.ofLocal ?? 0) >= ratioMin,
  }));
  reportTargets([...startUpBars, ...rateBars]);
}

function someOf<Name extends string>(all: readonly Name[]): (list: string) => Name[] {
  return (list) =>
    list.split(',').map((name) => {
      const found = all.find((each) => each === name);
      if (found !== undefined) return found;
      throw new InvalidArgumentError(`Expected some of ${all.join(', ')}.`);
    });
}

const integers = (min: number) => (list: string) => list.split(',').map(integer(min));
const allWorkloads = Object.keys(workloads);

export const command = new Command()
  .option('--bars', 'only the start of a program and the six rows that have a target')
  .option('--interfaces <list>', 'to measure', someOf(names), names)
  .option('--runtimes <list>', 'to measure in', someOf(runtimes), [...runtimes])
  .option('--workloads <list>', 'to measure', someOf(allWorkloads), allWorkloads)
  .option('--callers <list>', 'calls in flight', integers(1), [1, 32])
  .option('--keys <list>', 'sizes of the data', integers(1000), [10_000, 500_000])
  .option('--rounds <n>', 'runs of each side of a row', integer(), 3)
  .option('--duration <time>', 'of a run', duration, 300)
  .option('--warmup <time>', 'of each side of a row', duration, 1000)
  .option('--base-port <port>', 'start of the range of ports', integer(1024, 64_000), 25_790)
  .action(main);

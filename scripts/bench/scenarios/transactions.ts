/** Measures `kv.transaction` on three nodes: against a loop by hand, under contention, and beside writers of an index. */
import { Command } from 'commander';

import type { Kv, KvTransaction } from '../../../client/index.ts';
import { fail, median, print, progress, reportTargets } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { elapsed, keepCalling, timeOf } from '../load/kv-load.ts';
import { Processes } from '../processes.ts';

type Options = { readonly rounds: number; readonly duration: number; readonly basePort?: number };
/** Returns how many transactions of this name came before it. */
type Work = (tx: KvTransaction, name: string) => Promise<number>;

const writers = 64;
const rivals = 50;
const contestRounds = 3;
const quietTransactions = 20;

const addOne: Work = async (tx, name) => {
  const { key, value } = await tx.get<number>(['counts', name]);
  tx.set(key, (value ?? 0) + 1);
  return value ?? 0;
};

const bookSeat: Work = async (tx, name) => {
  const taken = await tx.count({ prefix: ['seats', name] });
  tx.set(['seats', name, crypto.randomUUID()], true);
  return taken;
};

/** Each caller has a key of its own. The two ways take turns at going first, after two rounds to warm up. */
async function compareRates(kv: Kv, callers: number, options: Options): Promise<void> {
  const byHand = async (name: string): Promise<void> => {
    const entry = await kv.get<number>(['counts', name]);
    const count = (entry.value ?? 0) + 1;
    const { ok } = await kv.atomic().check(entry).set(entry.key, count).commit();
    if (!ok) throw new Error(`the update of ${name} conflicted`);
  };
  const own = { call: (name: string) => kv.transaction((tx) => addOne(tx, name)), rate: 0 };
  const hand = { call: byHand, rate: 0 };
  const rounds = [];
  for (let round = -2; round < options.rounds; round += 1) {
    for (const way of round % 2 === 0 ? [own, hand] : [hand, own])
      way.rate = await keepCalling(callers, elapsed(options.duration), (_, caller) =>
        way.call(`caller ${caller}`),
      );
    if (round >= 0) rounds.push({ rate: own.rate, ratio: own.rate / hand.rate });
  }
  const rate = median(rounds.map((round) => round.rate)) ?? 0;
  const ratio = median(rounds.map((round) => round.ratio)) ?? 0;
  const text = `${callers} at a time: ${rate.toFixed(0)} transactions/s, ${ratio.toFixed(2)} of the rate by hand, at least 0.9`;
  reportTargets([{ text, isMet: ratio >= 0.9 }]);
}

/** Starts one transaction in each client at once. Every attempt sends one commit. */
async function contend(what: string, clients: readonly Kv[], work: Work): Promise<void> {
  const [commits, times]: [number[], number[]] = [[], []];
  for (let round = 0; round < contestRounds; round += 1) {
    let attempts = 0;
    const attempt = (tx: KvTransaction): Promise<number> => {
      attempts += 1;
      return work(tx, `${what} ${round}`);
    };
    const ms = await timeOf(async () => {
      const results = await Promise.allSettled(clients.map((kv) => kv.transaction(attempt)));
      const places = results.flatMap((result) => ('value' in result ? [result.value] : []));
      const failure = results.find((result) => result.status === 'rejected');
      if (failure) fail(`MISSED  only ${places.length} finished: ${String(failure.reason)}`);
      if (new Set(places).size < places.length) throw new Error(`${what}: an update was lost`);
    });
    commits.push(attempts);
    times.push(Math.round(ms));
  }
  const text = `${clients.length} callers on ${what}: ${commits.join(', ')} commits in ${times.join(', ')} ms, at most 300`;
  reportTargets([{ text, isMet: Math.max(...commits) <= 300 }]);
}

/** The writers keep their scores positive, and the transactions list and add negative scores. */
async function besideWriters(kv: Kv, write: 'set' | 'increment'): Promise<void> {
  let attempts = 0;
  const attempt = async (tx: KvTransaction): Promise<void> => {
    attempts += 1;
    const count = await tx.count({ prefix: ['ranking'], end: ['ranking', 0] });
    tx.set(['scores', 'quiet', count], -1);
  };
  const quiet = timeOf(async () => {
    for (let done = 0; done < quietTransactions; done += 1) await kv.transaction(attempt);
  });
  const rate = await keepCalling(writers, quiet, (count, caller) =>
    kv[write](['scores', caller], count + 1),
  );
  const text = `${quietTransactions} transactions on a quiet range of an index finished, in ${attempts} attempts`;
  reportTargets([{ text, isMet: true }]);
  print(
    `        each took ${((await quiet) / quietTransactions).toFixed(1)} ms, beside ${rate.toFixed(0)} ${write}s/s of ${writers} callers`,
  );
}

async function main(options: Options): Promise<void> {
  await using processes = new Processes();
  const cluster = new BenchCluster('kvorum', { processes, basePort: options.basePort });
  await using kv = await cluster.openKv();
  progress('against get, check and commit by hand');
  for (const callers of [writers, 1]) await compareRates(kv, callers, options);
  progress('contention');
  const shared = Array.from({ length: rivals }, () => kv);
  const separate: Kv[] = [];
  try {
    while (separate.length < rivals) separate.push(await cluster.openKv());
    await contend('one key, sharing a Kv', shared, addOne);
    await contend('one key, each with a Kv', separate, addOne);
    await contend('one range, sharing a Kv', shared, bookSeat);
    await contend('one range, each with a Kv', separate, bookSeat);
  } finally {
    await Promise.all(separate.map((client) => client[Symbol.asyncDispose]()));
  }
  progress('a busy index');
  await kv.createIndex('ranking', { on: ['scores'], fields: ['.'] });
  await besideWriters(kv, 'set');
  await besideWriters(kv, 'increment');
}

export const command = new Command()
  .option('--rounds <n>', 'runs of each way in the comparison', integer(), 15)
  .option('--duration <time>', 'of a run', duration, 500)
  .option('--base-port <port>', 'start of the range of ports', integer(1024, 64_000))
  .action(main);

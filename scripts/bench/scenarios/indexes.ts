/**
 * Measures what indexes cost on three nodes, through the client: builds at two sizes, gets, and updates against keys kept
 * by hand. Every update changes both indexed fields. Last, it compares a cluster without indexes with etcd.
 */
import { Command } from 'commander';

import type { Kv, KvKey } from '../../../client/index.ts';
import { elapsedSince, fail, median, print, progress, reportTargets } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { chooseCases } from '../cases.ts';
import { BenchCluster } from '../cluster.ts';
import { commitAll, elapsed, keepCalling, timeOf } from '../load/kv-load.ts';
import { Processes, residentMiB } from '../processes.ts';
import { compareWithEtcd, command as etcd } from './etcd.ts';

type Options = {
  readonly entries: number;
  readonly callers: number;
  readonly rounds: number;
  readonly duration: number;
  readonly timeLimit: number;
  readonly etcd: boolean;
};
type User = { readonly email: string; readonly city: string; readonly note: string };
type Call = (count: number, caller: number) => Promise<unknown>;
type Commit = ReturnType<Kv['atomic']>;

const note = 'x'.repeat(40);
const sampleIntervalMs = 250;

/** The users under one prefix. */
class Users {
  readonly #kv: Kv;
  readonly #name: string;
  readonly #callers: number;
  /** How often each was updated. */
  readonly #updates: Uint32Array;

  constructor(kv: Kv, name: string, count: number, callers: number) {
    this.#kv = kv;
    this.#name = name;
    this.#callers = callers;
    this.#updates = new Uint32Array(count);
  }

  async fill(): Promise<void> {
    await commitAll(this.#kv, { to: this.#updates.length }, (commit, id) =>
      commit.set([this.#name, id], this.#user(id)),
    );
  }

  async fillByHand(): Promise<void> {
    await commitAll(this.#kv, { to: this.#updates.length, perCommit: 333 }, (commit, id) =>
      this.#setByHand(commit, id, this.#user(id)),
    );
  }

  /** Returns the seconds that it took. */
  async build(field: 'email' | 'city'): Promise<number> {
    const index = { on: [this.#name], fields: [field], unique: field === 'email' };
    return (await timeOf(() => this.#kv.createIndex(`${this.#name}_by_${field}`, index))) / 1000;
  }

  readonly get: Call = (_, caller) => this.#find([this.#name, this.#pick(caller)]);

  readonly getByEmail: Call = (_, caller) =>
    this.#find(this.#emailKey(this.#user(this.#pick(caller))));

  readonly update: Call = (_, caller) => {
    const id = this.#pick(caller);
    return this.#kv.set([this.#name, id], this.#changed(id));
  };

  readonly updateByHand: Call = async (_, caller) => {
    const id = this.#pick(caller);
    const [old, user] = [await this.#kv.get<User>([this.#name, id]), this.#changed(id)];
    if (old.value === null) throw new Error(`user ${id} is missing`);
    const commit = this.#kv
      .atomic()
      .check(old, { key: this.#emailKey(user), versionstamp: null })
      .delete(this.#emailKey(old.value))
      .delete(this.#cityKey(old.value, id));
    const { ok } = await this.#setByHand(commit, id, user).commit();
    if (!ok) throw new Error(`the update of user ${id} conflicted`);
  };

  #setByHand(commit: Commit, id: number, user: User): Commit {
    return commit
      .set([this.#name, id], user)
      .set(this.#emailKey(user), id)
      .set(this.#cityKey(user, id), id);
  }

  #emailKey({ email }: User): KvKey {
    return [`${this.#name}_by_email`, email];
  }

  #cityKey({ city }: User, id: number): KvKey {
    return [`${this.#name}_by_city`, city, id];
  }

  async #find(key: KvKey): Promise<void> {
    if ((await this.#kv.get(key)).value === null) throw new Error(`${key.join('/')} is missing`);
  }

  /** Each caller has users of its own, so that updates by hand never have to retry. */
  #pick(caller: number): number {
    const share = Math.floor(this.#updates.length / this.#callers);
    return Math.floor(Math.random() * share) * this.#callers + caller;
  }

  #changed(id: number): User {
    this.#updates[id] = (this.#updates[id] ?? 0) + 1;
    return this.#user(id);
  }

  /** The order of the addresses is unrelated to that of the ids. */
  #user(id: number): User {
    const updates = this.#updates[id] ?? 0;
    const hash = Math.imul(id + updates, 0x9e_37_79_b1) >>> 0;
    return { email: `${hash.toString(36)}.${id}@example.com`, city: `city ${hash % 1000}`, note };
  }
}

function reportRatio(
  what: string,
  [one = Number.NaN, other = Number.NaN]: readonly (number | undefined)[],
  bound: 'at least' | 'at most',
  target: number,
): void {
  const ratio = one / other;
  const text = `${what}: ${one.toFixed(1)} / ${other.toFixed(1)} = ${ratio.toFixed(2)}, ${bound} ${target}`;
  reportTargets([{ text, isMet: bound === 'at least' ? ratio >= target : ratio <= target }]);
}

/** Returns the median rate of each call. They take turns, after a round to warm up. */
async function ratesOf(options: Options, ...calls: Call[]): Promise<(number | undefined)[]> {
  const runs = calls.map((call) => ({ call, rates: new Array<number>() }));
  for (let round = 0; round <= options.rounds; round += 1) {
    for (const { call, rates } of runs)
      rates.push(await keepCalling(options.callers, elapsed(options.duration), call));
  }
  return runs.map(({ rates }) => median(rates.slice(1)));
}

/** Builds the unique index while its entries are updated, and samples the anonymous memory of the largest node. */
async function buildUnderLoad(
  users: Users,
  { pids }: BenchCluster,
  callers: number,
): Promise<{ seconds: number; writesPerSecond: number; memoryMiB: number[] }> {
  const sample = (): number => Math.max(...pids.map((pid) => residentMiB(pid, 'RssAnon')));
  const memoryMiB = [sample()];
  const timer = setInterval(() => memoryMiB.push(sample()), sampleIntervalMs);
  const build = users.build('email').finally(() => clearInterval(timer));
  const writesPerSecond = await keepCalling(callers, build, users.update);
  return { seconds: await build, writesPerSecond, memoryMiB: [...memoryMiB, sample()] };
}

function begin(phase: string): void {
  progress(`${elapsedSince(0)}  ${phase}`);
}

async function measureIndexes(options: Options): Promise<void> {
  const { entries, callers } = options;
  if (entries < 10 * callers) throw new Error('--entries must be at least ten times --callers');
  await using processes = new Processes();
  const cluster = new BenchCluster('kvorum', { processes });
  await using kv = await cluster.openKv({ timeoutMs: 60_000 });
  const few = new Users(kv, 'few', Math.floor(entries / 10), callers);
  const users = new Users(kv, 'users', entries, callers);
  const byHand = new Users(kv, 'hand', entries, callers);

  begin('a tenth of the entries, and their builds');
  await few.fill();
  await keepCalling(callers, elapsed(2 * options.duration), few.update);
  const small = await buildUnderLoad(few, cluster, callers);
  const smallIdleSeconds = await few.build('city');
  begin('all entries, and writers without an index');
  await users.fill();
  const [usual] = await ratesOf(options, users.update);
  begin('the unique build, under writers');
  const { seconds, writesPerSecond, memoryMiB } = await buildUnderLoad(users, cluster, callers);
  reportRatio('writes/s, during a build / before', [writesPerSecond, usual], 'at least', 0.5);
  reportRatio('seconds of that build, all / a tenth', [seconds, small.seconds], 'at most', 12);
  const half = memoryMiB.length >> 1;
  const peaks = [memoryMiB.slice(half), memoryMiB.slice(0, half)].map((some) => Math.max(...some));
  reportRatio('peak MiB of a node, second half of it / first', peaks, 'at most', 1.25);
  print(`        the peak with a tenth was ${Math.max(...small.memoryMiB).toFixed(1)} MiB`);
  const [after = Number.NaN] = await ratesOf(options, users.update);
  print(`        once the index was ready, there were ${after.toFixed(1)} writes/s`);
  begin('the other build, without writers');
  const idle = [await users.build('city'), smallIdleSeconds];
  reportRatio('seconds of an idle build, all / a tenth', idle, 'at most', 12);
  begin('gets');
  const gets = await ratesOf(options, users.getByEmail, users.get);
  reportRatio('gets/s, unique index / plain', gets, 'at least', 0.7);
  begin('the same entries with keys kept by hand');
  await byHand.fillByHand();
  begin('updates');
  const updates = await ratesOf(options, users.update, byHand.updateByHand);
  reportRatio('updates/s, two indexes / by hand', updates, 'at least', 1.5);
}

async function main(options: Options): Promise<void> {
  setTimeout(() => {
    fail('stopped at the time limit; raise --time-limit to measure the rest');
    process.exit();
  }, options.timeLimit).unref();
  await measureIndexes(options);
  if (!options.etcd) return;
  begin('no indexes, against etcd');
  const cases = chooseCases('put:64,get:64');
  const { rounds, duration: writeDuration } = options;
  await compareWithEtcd({ ...etcd.opts(), cases, grpcOnly: true, rounds, writeDuration });
}

export const command = new Command()
  .option('--entries <n>', 'entries under the indexed prefix', integer(), 1_000_000)
  .option('--callers <n>', 'writers or readers', integer(), 64)
  .option('--rounds <n>', 'runs of each workload', integer(), 3)
  .option('--duration <time>', 'measured time of a run', duration, 3000)
  .option('--time-limit <time>', 'of the whole benchmark', duration, 480_000)
  .option('--no-etcd', 'leave out the comparison with etcd, which takes two minutes')
  .action(main);

/**
 * One seed of the soak: two replicas on LevelDB, of which one takes writes and reads and sends snapshots to the other. The seed decides
 * every command, checkpoint, read and restart; only the timing of LevelDB's compactions is left to the machine.
 */
import { join } from 'node:path';
import { asTerm, asWallMs } from '../../../base/brand.ts';
import type { Random } from '../../../base/random.ts';
import type { Entry, SnapshotSink, SnapshotSource } from '../../../raft/index.ts';
import { between, chance, streamOf } from '../../../verify/sim/seeded-random.ts';
import type { Command, CommandResult } from '../../../storage/index.ts';
import { entryOf } from '../../support/storage/kv-fixture.ts';
import { metaOf } from '../../support/storage/machine-snapshots.ts';
import { CheckedList } from './list.ts';
import { keyOf, Model, Violation } from './model.ts';
import { Replica } from './replica.ts';
import { bytesPerKey, Writer } from './writer.ts';
import { latestClusterVersion } from '../../../api/model/index.ts';

export type SoakOptions = {
  readonly seed: number;
  /** Empty; the caller removes it. */
  readonly directory: string;
  /** Size of the live data once every key was written. */
  readonly dataMiB: number;
  /** A round writes about 1 MiB and begins a checkpoint. */
  readonly rounds: number;
  readonly hasSmallTables: boolean;
  /** Checked before each round. */
  readonly shouldStop?: () => boolean;
};

const zeros = {
  rounds: 0,
  writtenBytes: 0,
  commits: 0,
  checks: 0,
  expired: 0,
  gets: 0,
  listedEntries: 0,
  slowLists: 0,
  snapshots: 0,
  fileSnapshots: 0,
  powerCuts: 0,
  restarts: 0,
  crashes: 0,
  migrations: 0,
  collectedFiles: 0,
  deepestLevel: 0,
};

export type SoakTotals = typeof zeros;

export function noTotals(): SoakTotals {
  return { ...zeros };
}

type SlowList = { readonly list: CheckedList; readonly endsInRound: number };

type Transfer = {
  readonly source: SnapshotSource;
  /** As of the snapshot. */
  readonly model: Model;
  /** The chunks that are left in this round are sent at once. */
  readonly endsInRound: number;
  sink: SnapshotSink;
};

const mib = 1024 * 1024;
const writesPerRound = 10;
const listsMax = 4;
/** Bounds how long a view is held, and so the tables that it keeps on disk and the log that is kept in memory. */
const slowRoundsMax = 60;
const fileRoundsMax = 10;
/** An inverted pair of versions may last only until the next compaction, so every round looks up many keys. */
const getsPerRound = 1000;

/** Adds to `totals` as it goes. Rejects with `Violation` at the first wrong result. */
export async function runSoak(options: SoakOptions, totals: SoakTotals): Promise<void> {
  const open = async (name: string): Promise<Replica> =>
    await Replica.open({ ...options, directory: join(options.directory, name) });
  const soak = new Soak(options, totals, [await open('a'), await open('b')]);
  try {
    await soak.run();
  } catch (error) {
    // A failure to close must not hide the first error.
    await soak.close().catch(() => undefined);
    throw error;
  }
  await soak.close();
}

class Soak {
  readonly #options: SoakOptions;
  readonly #totals: SoakTotals;
  readonly #random: Random;
  readonly #power: Random;
  readonly #model: Model;
  readonly #writer: Writer;
  #leader: Replica;
  #follower: Replica;
  /** The entries that a crash or the snapshot in transfer would have to replay. */
  #log: Entry[] = [];
  #lists: SlowList[] = [];
  #transfer: Transfer | undefined;
  #checkpoint: Promise<void> = Promise.resolve();
  #round = 0;
  #nextGet = 0;

  constructor(options: SoakOptions, totals: SoakTotals, replicas: readonly [Replica, Replica]) {
    this.#options = options;
    this.#totals = totals;
    this.#random = streamOf(options.seed, 'schedule');
    this.#power = streamOf(options.seed, 'power');
    const keyCount = Math.ceil((options.dataMiB * mib) / bytesPerKey);
    this.#model = new Model(Array.from({ length: keyCount }, () => undefined));
    this.#writer = new Writer(this.#model, options.seed);
    [this.#leader, this.#follower] = replicas;
  }

  async run(): Promise<void> {
    const options = this.#options;
    for (; this.#round < options.rounds && options.shouldStop?.() !== true; this.#round += 1)
      await this.#runRound();
    await this.#stepTransfer(Infinity);
    await this.#restart('clean');
    await this.#verifyAll(this.#leader, this.#model);
    if (this.#leader.machine.format === 'checked') this.#totals.migrations += 1;
  }

  async close(): Promise<void> {
    await this.#closeViews();
    await Promise.all([this.#leader.machine.close(), this.#follower.machine.close()]);
  }

  async #runRound(): Promise<void> {
    const random = this.#random;
    const totals = this.#totals;
    if (this.#round === Math.floor(this.#options.rounds / 3)) this.#raiseVersion();
    for (const { clock } of [this.#leader, this.#follower]) clock.tick();
    // The first writes and reads overlap with the checkpoint of the round before, and with a step of the migration.
    for (let count = 0; count < writesPerRound; count += 1) {
      this.#write();
      // Lists that begin together share their view of LevelDB.
      for (let share = 0.04; chance(random, share); share = 0.4) this.#openList();
      await this.#stepLists();
    }
    if (this.#round % 2 === 0 && (await this.#leader.collectValues())) totals.collectedFiles += 1;
    await this.#checkpoint;
    if (chance(random, 0.3)) await this.#expire();
    this.#getSome();
    // A transfer or a restart reads all data, so they are rarer where there is more.
    const share = 1 / this.#options.dataMiB;
    if (this.#transfer !== undefined) await this.#stepTransfer(Math.floor(between(random, 0, 4)));
    else if (chance(random, (this.#leader.machine.findFiles() === undefined ? 1 : 3) * share))
      await this.#beginTransfer();
    // A restart abandons the transfer, and most should get to their end.
    if (chance(random, share / (this.#transfer === undefined ? 1 : 5)))
      await this.#restart(chance(random, 0.5) ? 'crash' : 'clean');
    else if (chance(this.#power, share / (this.#transfer === undefined ? 0.5 : 5)))
      await this.#cutLeader();
    const { machine } = this.#leader;
    const needed = Math.min(
      machine.durableIndex,
      this.#transfer?.source.meta.last.index ?? Infinity,
    );
    this.#log = this.#log.filter(({ index }) => index > needed);
    this.#checkpoint = machine.checkpoint();
    // The next round awaits it.
    this.#checkpoint.catch(() => undefined);
    totals.rounds += 1;
    if (this.#round % 10 > 0) return;
    totals.deepestLevel = Math.max(totals.deepestLevel, this.#leader.deepestLevel);
  }

  #apply(command: Command): CommandResult | undefined {
    const { machine } = this.#leader;
    const index = machine.lastApplied + 1;
    this.#model.now = timeOf(index);
    const entry = { ...entryOf(index, command), stampedAt: asWallMs(this.#model.now) };
    this.#log.push(entry);
    return machine.apply([entry])[0]?.result;
  }

  /** After a third of the run, so that several levels of the old format are there to migrate. Lists and a transfer may be open. */
  #raiseVersion(): void {
    this.#apply({ kind: 'raiseClusterVersion', term: asTerm(1), version: latestClusterVersion });
  }

  #write(): void {
    const index = this.#leader.machine.lastApplied + 1;
    this.#model.now = timeOf(index);
    const { command, checked, failedChecks, valueBytes } = this.#writer.next(index);
    const result = this.#apply(command);
    const failed = result?.kind === 'conflict' ? result.failedChecks : [];
    const kind = failedChecks.length === 0 ? 'committed' : 'conflict';
    if (result?.kind !== kind || failed.join() !== failedChecks.join()) {
      const keys = (positions: readonly number[]): string =>
        positions.map((at) => checked[at]).join();
      throw new Violation(
        `entry ${index} was ${result?.kind} with failed checks of keys [${keys(failed)}], expected [${keys(failedChecks)}]`,
      );
    }
    this.#totals.commits += kind === 'committed' ? 1 : 0;
    this.#totals.checks += checked.length;
    this.#totals.writtenBytes += valueBytes;
  }

  /** Removes what is due, as the leader's sweeper does. */
  async #expire(): Promise<void> {
    const { machine } = this.#leader;
    for (;;) {
      const command = (await machine.sweeps.findExpiry(machine.now, asTerm(1)))?.commands[0];
      if (command === undefined) break;
      const result = this.#apply(command);
      if (result?.kind !== 'entriesExpired' || result.count === 0)
        throw new Violation(
          `entry ${machine.lastApplied} removed none of the entries that were due`,
        );
      this.#totals.expired += result.count;
    }
    const expected = this.#model.countExpiring();
    if (machine.expiringCount !== expected)
      throw new Violation(`${machine.expiringCount} entries have a deadline, expected ${expected}`);
  }

  /** Cycles through the key space. */
  #getSome(): void {
    for (let count = 0; count < getsPerRound; count += 1) {
      const key = this.#nextGet++ % this.#model.keyCount;
      this.#model.verify('a get', key, this.#leader.machine.get(0, keyOf(key)));
    }
    this.#totals.gets += getsPerRound;
  }

  #openList(): void {
    if (this.#lists.length === listsMax) return;
    const random = this.#random;
    const [start = 0, end = 0] = [this.#anyKey(), this.#anyKey()].toSorted((a, b) => a - b);
    const range = { start, end, reverse: chance(random, 0.3) };
    const list = new CheckedList(this.#leader.machine.openView(), this.#model.copy(), range);
    this.#lists.push({ list, endsInRound: this.#round + between(random, 1, slowRoundsMax) });
    this.#totals.slowLists += 1;
  }

  async #stepLists(): Promise<void> {
    for (const slow of this.#lists) {
      if (!chance(this.#random, 0.1)) continue;
      const count = await slow.list.step(Math.ceil(between(this.#random, 0.5, 40)));
      this.#totals.listedEntries += count;
      if (count > 0 && this.#round < slow.endsInRound) continue;
      await slow.list.close();
      this.#lists = this.#lists.filter((other) => other !== slow);
    }
  }

  async #beginTransfer(): Promise<void> {
    const { machine } = this.#leader;
    const isFiles = machine.findFiles()?.index === machine.lastApplied && chance(this.#power, 0.9);
    const source = machine.openSnapshot({ ...metaOf(machine, `soak-${this.#round}`), isFiles });
    const rounds = chance(this.#random, 0.7)
      ? between(this.#random, 1, isFiles ? fileRoundsMax : slowRoundsMax)
      : 0;
    const model = this.#model.copy();
    const sink = await this.#follower.machine.receiveSnapshot(source.meta);
    this.#transfer = { source, sink, model, endsInRound: this.#round + rounds };
  }

  async #stepTransfer(chunks: number): Promise<void> {
    const transfer = this.#transfer;
    if (transfer === undefined) return;
    if (chance(this.#random, 0.03)) {
      this.#follower = await this.#follower.restart('clean');
      transfer.sink = await this.#follower.machine.receiveSnapshot(transfer.source.meta);
      this.#totals.restarts += 1;
    }
    const { meta } = transfer.source;
    const count = this.#round < transfer.endsInRound ? chunks : Infinity;
    const isInstalled = (): boolean => this.#follower.machine.lastApplied === meta.last.index;
    for (let sent = 0; sent < count && !isInstalled(); sent += 1) {
      await this.#sendChunk(transfer).catch(this.#follower.ignoreCut);
      if (!this.#follower.disk.isCut) continue;
      this.#follower = await this.#follower.losePower(this.#power);
      this.#totals.powerCuts += 1;
      if (!isInstalled()) transfer.sink = await this.#follower.machine.receiveSnapshot(meta);
    }
    if (isInstalled()) await this.#onInstalled(transfer);
  }

  /** Installs the snapshot after the last one. The receiver may lose power at any step. */
  async #sendChunk({ source, sink }: Transfer): Promise<void> {
    const { disk } = this.#follower;
    const chunk = await source.read(sink.next);
    const [share, stepsMax] = chunk === undefined ? [0.7, 30 + this.#options.dataMiB] : [0.04, 6];
    if (chance(this.#power, share)) disk.cutAfter(Math.floor(between(this.#power, 0, stepsMax)));
    if (chunk === undefined) {
      await sink.finish();
      await sink.install();
    } else await sink.write(chunk);
    disk.cutAfter(Infinity);
  }

  /** Cuts the power during a checkpoint and a collection, or after them. */
  async #cutLeader(): Promise<void> {
    const { machine, disk, ignoreCut } = this.#leader;
    const hash = machine.hashAt(machine.lastApplied);
    disk.cutAfter(Math.floor(between(this.#power, 0, 24)));
    await Promise.all([
      machine.checkpoint().catch(ignoreCut),
      this.#leader.collectValues().catch(ignoreCut),
    ]);
    await this.#closeViews();
    this.#leader = await this.#leader.losePower(this.#power);
    this.#replay(this.#leader, hash);
    await this.#verifyAll(this.#leader, this.#model);
    this.#totals.powerCuts += 1;
  }

  /** Compares the follower with the model as of the snapshot, and with the leader after it has caught up. */
  async #onInstalled({ source, model }: Transfer): Promise<void> {
    this.#transfer = undefined;
    source.close();
    if (source.meta.isFiles === true) this.#totals.fileSnapshots += 1;
    await this.#verifyAll(this.#follower, model);
    this.#replay(this.#follower, this.#leader.machine.hashAt(this.#leader.machine.lastApplied));
    await this.#follower.machine.checkpoint();
    this.#totals.snapshots += 1;
    // Not always: a state from records has one version of each key, and its levels take time to fill again.
    if (!chance(this.#random, 0.25)) return;
    await this.#closeViews();
    [this.#leader, this.#follower] = [this.#follower, this.#leader];
  }

  async #restart(how: 'clean' | 'crash'): Promise<void> {
    await this.#checkpoint;
    await this.#closeViews();
    const { machine } = this.#leader;
    const hash = machine.hashAt(machine.lastApplied);
    this.#leader = await this.#leader.restart(how);
    this.#replay(this.#leader, hash);
    this.#totals[how === 'crash' ? 'crashes' : 'restarts'] += 1;
  }

  #replay({ machine }: Replica, expectedHash: string | undefined): void {
    const from = machine.lastApplied;
    machine.apply(this.#log.filter(({ index }) => index > from));
    const hash = machine.hashAt(machine.lastApplied);
    if (hash === undefined || hash !== expectedHash) {
      throw new Violation(
        `replaying entries ${from + 1} to ${machine.lastApplied} gave the state hash ${hash}, expected ${expectedHash}`,
      );
    }
  }

  /** By look-ups and by a list, which take different paths through LevelDB. */
  async #verifyAll({ machine }: Replica, model: Model): Promise<void> {
    const { keyCount } = model;
    for (let key = 0; key < keyCount; key += 1)
      model.verify('a get', key, machine.get(0, keyOf(key)));
    this.#totals.gets += keyCount;
    const list = new CheckedList(machine.openView(), model, {
      start: 0,
      end: keyCount,
      reverse: false,
    });
    for (let count = 1; count > 0; this.#totals.listedEntries += count)
      count = await list.step(1000);
    await list.close();
  }

  /** What was staged of a snapshot stays on the follower, as when a sender is lost. */
  async #closeViews(): Promise<void> {
    for (const { list } of this.#lists.splice(0)) await list.close();
    this.#transfer?.source.close();
    this.#transfer = undefined;
  }

  #anyKey(): number {
    return Math.floor(this.#random.next() * this.#model.keyCount);
  }
}

/** Log time of the entry at `index`. */
function timeOf(index: number): number {
  return 1000 + index;
}

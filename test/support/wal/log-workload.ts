/**
 * A seeded log workload: open-to-close sessions with single and grouped appends, truncations, votes, unsynced commit
 * indexes, membership changes, concurrent compactions and rebases, over several segments.
 */
import type { Random } from '../../../base/random.ts';
import { asLogIndex, asTerm } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import type { HardState, LogWrite } from '../../../raft/index.ts';
import type { Wal } from '../../../storage/wal/wal.ts';
import type { OnDisk } from './faulty-disks.ts';
import {
  CLUSTER_ID,
  NODE_ID,
  FrozenClock,
  makeEntry,
  makeFirstEntry,
  makeHardState,
  makeMembership,
  makeMembershipEntry,
  makeWrite,
} from './log-fixtures.ts';
import { LogModel, uncompactedLog } from './log-model.ts';
import { seededRandom } from '../seeded-random.ts';
import type { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';

export const LOG_OPTIONS = {
  directory: '/node/wal',
  clusterId: CLUSTER_ID,
  nodeId: NODE_ID,
  incarnation: 1,
  segmentBytes: 1024,
};

/** The log under test and a wrapper for its disk. A mutant replaces either. */
export type LogUnderTest = {
  readonly Wal: Pick<typeof Wal, 'create' | 'open'>;
  readonly onDisk: OnDisk;
  /** Makes the workload one long session of a bulk load (W-3). */
  readonly isBulk?: boolean;
};

/** One log on a simulated disk, with its model. */
export class LogWorkload {
  readonly disk: SimDisk;
  readonly model = new LogModel(uncompactedLog([makeFirstEntry()], makeHardState(1, 1)));
  readonly #random: Random;
  readonly #subject: LogUnderTest;
  #isCreated = false;
  #seq = 0;

  constructor(disk: SimDisk, subject: LogUnderTest, seed: number) {
    this.disk = disk;
    this.#subject = subject;
    this.#random = seededRandom(seed);
  }

  /** False until `Wal.create` has completed. A node that crashes earlier joins again. */
  get isCreated(): boolean {
    return this.#isCreated;
  }

  /** Runs the whole workload. Rejects with the first error. */
  async run(): Promise<void> {
    await this.create();
    for (const bursts of this.#subject.isBulk === true ? [14] : [3, 3, 3]) {
      await this.session(bursts);
    }
  }

  async create(): Promise<void> {
    const first = { hardState: this.model.latest.hardState, entries: this.model.latest.entries };
    const disk = this.#subject.onDisk(this.disk);
    await this.#subject.Wal.create({ ...LOG_OPTIONS, first }, { disk });
    this.#isCreated = true;
  }

  /** Opens, appends `bursts` times, and closes. Rejects with the first error once all calls have settled. */
  async session(bursts: number): Promise<void> {
    const log = await this.open();
    const problem = this.model.recover(log);
    if (problem !== undefined) throw new Error(problem);
    for (let burst = 0; burst < bursts; burst += 1) {
      const roll = this.#random.next();
      if (roll < 0.12) {
        await this.#rebase(log);
      }
      const compacting = roll > 0.4 ? this.#compact(log) : Promise.resolve();
      const outcomes = await Promise.allSettled([this.appendBurst(log), compacting]);
      for (const outcome of outcomes) {
        if (outcome.status === 'rejected') throw outcome.reason;
      }
    }
    this.model.close();
    await log.close();
  }

  /** Opens the log with a clock that writes the hint as often as it can. */
  async open(): Promise<Wal> {
    const clock = new FrozenClock();
    this.disk.onOperation = () => {
      clock.fire();
    };
    const disk = this.#subject.onDisk(this.disk);
    this.#seq = 0;
    const options = {
      ...LOG_OPTIONS,
      bulkWriteBytes: this.#subject.isBulk === true ? 8 : undefined,
    };
    return await this.#subject.Wal.open(options, { disk, clock, logger: silentLogger });
  }

  /** Issues a few concurrent batches, records the acknowledged ones, and rejects if any failed. */
  async appendBurst(log: Wal): Promise<void> {
    const count = 1 + Math.floor(this.#random.next() * 4);
    const appends = Array.from({ length: count }, async () => {
      const write = this.#nextWrite();
      const onDurable = this.model.issue(write);
      await log.append(write);
      onDurable();
    });
    const outcomes = await Promise.allSettled(appends);
    const failed = outcomes.find(({ status }) => status === 'rejected');
    if (failed?.status === 'rejected') throw failed.reason;
  }

  /** Compacts to a random index between the base and the commit index. */
  async #compact(log: Wal): Promise<void> {
    const { base, memberships } = this.model.latest;
    const reach = Math.min(log.lastIndex, this.model.latestHardState.commitIndex) - base.index;
    const index = base.index + Math.ceil(reach * this.#random.next());
    const membership = memberships.findLast((each) => each.index <= index);
    if (index <= base.index || membership === undefined) return;
    const onDurable = this.model.compact(index);
    await log.compact({ index: asLogIndex(index), membership });
    onDurable();
  }

  /** Rebases to an index above the commit index, inside or past the log, as a snapshot install does. */
  async #rebase(log: Wal): Promise<void> {
    const { term, commitIndex } = this.model.latestHardState;
    const index = commitIndex + 1 + Math.floor(this.#random.next() * 8);
    const to = {
      hardState: makeHardState(term + 1, index),
      membership: { index: asLogIndex(index - 1), membership: makeMembership() },
    };
    const last = { index: asLogIndex(index), term: asTerm(term + 1) };
    const onDurable = this.model.rebase({
      base: last,
      hardState: to.hardState,
      memberships: [to.membership],
    });
    await log.rebase({ ...to, last });
    onDurable();
  }

  #nextWrite(): LogWrite {
    this.#seq += 1;
    const { base, entries } = this.model.latest;
    const { term, commitIndex } = this.model.latestHardState;
    const lastIndex = base.index + entries.length;
    const choice = this.#random.next();
    if (choice < 0.15) {
      return { seq: this.#seq, entries: [], mustSync: false, hardState: this.#commitMore() };
    }
    if (choice < 0.3) {
      const hardState = makeHardState(term + 1, commitIndex);
      return makeWrite(this.#seq, [], { hardState });
    }
    if (choice < 0.5 && lastIndex > commitIndex) {
      const range = lastIndex - commitIndex;
      const truncateFrom = lastIndex - Math.floor(this.#random.next() * range);
      const entry = makeEntry({ index: truncateFrom, term: term + 1, command: this.#command() });
      const hardState = makeHardState(term + 1, commitIndex);
      return makeWrite(this.#seq, [entry], { truncateFrom, hardState });
    }
    const length = 1 + Math.floor(this.#random.next() * 3);
    const added = Array.from({ length }, (_, at) =>
      this.#random.next() < 0.1
        ? makeMembershipEntry(lastIndex + 1 + at, term)
        : makeEntry({ index: lastIndex + 1 + at, term, command: this.#command() }),
    );
    const more = choice > 0.85 ? { hardState: this.#commitMore() } : {};
    return makeWrite(this.#seq, added, more);
  }

  #commitMore(): HardState {
    const { base, entries } = this.model.latest;
    const last = this.model.latestHardState;
    const range = base.index + entries.length - last.commitIndex + 1;
    const added = Math.floor(range * this.#random.next() * 0.7);
    return { ...last, commitIndex: asLogIndex(last.commitIndex + added) };
  }

  #command(): string {
    return 'c'.repeat(Math.floor(this.#random.next() ** 3 * 400));
  }
}

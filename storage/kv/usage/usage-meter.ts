/**
 * Measures the entries and bytes of each database on this node, without a log entry. It starts when it is first asked,
 * and scans only databases that have changed. Each step takes a new view, so a scan pins nothing, and under writes its
 * result mixes the moments between its start and its end.
 */
import type { MeasuredSize, Usage } from '../../../api/model/index.ts';
import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import type { RunningTask, Scheduler, Step } from '../../../base/scheduler.ts';
import { CorruptionError, ViewEndedError } from '../../errors.ts';
import type { KvStateMachine } from '../state-machine.ts';
import { backendCaller } from '../results/result-record.ts';
import { Shares } from '../results/shares.ts';
import { resultBytesOf } from './account.ts';
import { SizeScan } from './size-scan.ts';

/** The least time between two rounds over all databases. */
const roundIntervalMs = 10_000;
/** The shares of the time that scans take in the long run, and what those for `refresh` may take at once. */
const backgroundShare = 0.01;
const refreshShare = 0.1;
const refreshBurstMs = 2000;

export type UsageMeterDeps = {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly scheduler: Pick<Scheduler, 'start'>;
  /** Only `refresh` makes it measure. */
  readonly isOnDemand: boolean;
};

/** The size has all writes up to `index`. It is undefined if damage stopped the scan. */
type Measurement = { readonly index: number; readonly size: MeasuredSize | undefined };
type Scanning = { readonly scan: SizeScan; readonly index: number; readonly startedMs: number };
/** `indexes` has the write that each database's measurement must include. */
type Waiter = { readonly indexes: Map<number, number>; readonly end: () => void };

export class UsageMeter {
  readonly #machine: KvStateMachine;
  readonly #deps: UsageMeterDeps;
  /** These four have at most one item for each database. */
  readonly #measurements = new Map<number, Measurement>();
  readonly #scans = new Map<number, Scanning>();
  /** The first database of each has the next turn. */
  readonly #requested = new Set<number>();
  readonly #round = new Set<number>();
  readonly #waiters = new Set<Waiter>();
  #task: RunningTask | undefined;
  #isStopped = false;
  /** Monotonic times. At the last two, the work so far is within its share. */
  #nextRoundAt = 0;
  #backgroundPaidAt = 0;
  #refreshPaidAt = 0;
  #largest: { readonly database: number | undefined; readonly until: number } | undefined;

  constructor(machine: KvStateMachine, deps: UsageMeterDeps) {
    this.#machine = machine;
    this.#deps = deps;
  }

  /** Returns what is known now. The stored results cost two lookups. */
  usageOf(database: number, { withResults = false } = {}): Usage {
    if (!this.#deps.isOnDemand) this.#start();
    const { reads, writes, messages } = this.#machine.usage.countsOf(database);
    const size = this.#measurements.get(database)?.size;
    const isCurrent = size !== undefined && !this.#isStale(database);
    const measuredMs = this.#deps.clock.wall();
    return {
      reads,
      writes,
      messages,
      ...(withResults && this.#resultsOf(database)),
      size: isCurrent ? { ...size, measuredMs } : size,
    };
  }

  #resultsOf(database: number): Pick<Usage, 'resultBytes' | 'userResultBytes'> {
    const { catalog, usage } = this.#machine;
    const { space } = catalog.slots.results.of(database);
    const shares = new Shares(space, (key) => this.#machine.findStored(key));
    const userResultBytes = shares.users.bytes;
    // Only the ledger counts the results from before cluster version 5.
    const tracked = resultBytesOf(usage.trackedSizeOf(database));
    const resultBytes = Math.max(tracked, userResultBytes + shares.bytesOf(backendCaller));
    return {
      ...(resultBytes > 0 && { resultBytes }),
      ...(userResultBytes > 0 && { userResultBytes }),
    };
  }

  /** Measures those that have changed. Resolves when that is done or after `waitMs`, and never rejects. */
  async refresh(databases: Iterable<number>, waitMs: number): Promise<void> {
    const stale = this.#request(databases);
    if (stale.length === 0 || waitMs <= 0) return;
    const indexes = new Map(stale.map((each) => [each, this.#machine.lastWriteOf(each)]));
    await new Promise<void>((resolve) => {
      const end = (): void => {
        timer.cancel();
        this.#waiters.delete(waiter);
        resolve();
      };
      const waiter = { indexes, end };
      const timer = this.#deps.clock.after(waitMs, end);
      this.#waiters.add(waiter);
    });
  }

  /** Returns true if the database is the largest of several that hold data, as far as is known. Cheap. */
  isLargestOfSeveral(database: number): boolean {
    const now = this.#deps.clock.monotonic();
    if (this.#largest === undefined || now >= this.#largest.until)
      this.#largest = { database: this.#findLargest(), until: now + 1000 };
    return this.#largest.database === database;
  }

  readonly stop = async (): Promise<void> => {
    this.#isStopped = true;
    for (const { end } of this.#waiters) end();
    await this.#task?.stop();
  };

  #findLargest(): number | undefined {
    const databases = this.#databases;
    if (databases.length < 2) return undefined;
    this.#request(databases);
    const [first, second] = databases
      .map((database) => ({ database, bytes: this.#measurements.get(database)?.size?.bytes ?? 0 }))
      .toSorted((a, b) => b.bytes - a.bytes);
    return (second?.bytes ?? 0) > 0 ? first?.database : undefined;
  }

  get #databases(): readonly number[] {
    const named = this.#machine.catalog.databasesAfter('', Infinity);
    return [0, ...named.map(({ number }) => number)].filter((each) => this.#isLive(each));
  }

  #isLive(database: number): boolean {
    const { catalog } = this.#machine;
    return catalog.isLive(database) && catalog.directory.serves(database);
  }

  #isStale(database: number): boolean {
    return (this.#measurements.get(database)?.index ?? -1) < this.#machine.lastWriteOf(database);
  }

  #request(databases: Iterable<number>): readonly number[] {
    if (this.#isStopped) return [];
    const stale = [...databases].filter((each) => this.#isLive(each) && this.#isStale(each));
    for (const database of stale) this.#requested.add(database);
    if (stale.length > 0) this.#start()?.wake();
    return stale;
  }

  #start(): RunningTask | undefined {
    if (this.#isStopped) return undefined;
    this.#task ??= this.#deps.scheduler.start({
      name: 'usage',
      backlog: () => ({ amount: Math.max(this.#requested.size, this.#round.size), ratio: 0 }),
      step: async () => await this.#step(),
    });
    return this.#task;
  }

  async #step(): Promise<Step> {
    const { clock } = this.#deps;
    const now = clock.monotonic();
    if (this.#round.size === 0 && now >= this.#nextRoundAt) this.#beginRound(now);
    const isRequested = this.#requested.size > 0;
    const queue = isRequested ? this.#requested : this.#round;
    const [database] = queue;
    if (database === undefined) return { done: 0, idleMs: this.#nextRoundAt - now };
    const allowedAt = isRequested
      ? this.#refreshPaidAt - refreshBurstMs / refreshShare
      : this.#backgroundPaidAt;
    if (now < allowedAt) return { done: 0, idleMs: allowedAt - now };

    const isDone = await this.#advance(database);
    queue.delete(database);
    if (isDone) this.#onMeasured(database);
    else queue.add(database);
    const tookMs = clock.monotonic() - now;
    if (isRequested)
      this.#refreshPaidAt = Math.max(this.#refreshPaidAt, now) + tookMs / refreshShare;
    else this.#backgroundPaidAt = now + tookMs / backgroundShare;
    return { done: 1 };
  }

  #beginRound(now: number): void {
    this.#nextRoundAt = now + roundIntervalMs;
    for (const database of this.#measurements.keys())
      if (!this.#isLive(database)) this.#measurements.delete(database);
    if (this.#deps.isOnDemand) return;
    for (const database of this.#databases) if (this.#isStale(database)) this.#round.add(database);
  }

  /** Returns true if the database's scan has ended. */
  async #advance(database: number): Promise<boolean> {
    const machine = this.#machine;
    if (!this.#isLive(database) || !this.#isStale(database)) return true;
    const slot = machine.catalog.slots.of(database);
    let scanning = this.#scans.get(database);
    if (scanning?.scan.slot !== slot) {
      const startedMs = this.#deps.clock.wall();
      scanning = { scan: new SizeScan(slot), index: machine.lastApplied, startedMs };
      this.#scans.set(database, scanning);
    }
    const { scan, index, startedMs: measuredMs } = scanning;
    const source = machine.openSizeView();
    try {
      if (!(await scan.step(source))) return false;
      const { entries, bytes } = scan;
      this.#measurements.set(database, { index, size: { entries, bytes, measuredMs } });
    } catch (error) {
      if (error instanceof ViewEndedError) return false;
      if (!(error instanceof CorruptionError)) throw error;
      this.#deps.logger.warn({ err: error, database }, 'could not measure a database');
      this.#measurements.set(database, { index, size: undefined });
    } finally {
      source.view.close();
    }
    return true;
  }

  #onMeasured(database: number): void {
    this.#scans.delete(database);
    this.#round.delete(database);
    const index = this.#isLive(database)
      ? (this.#measurements.get(database)?.index ?? 0)
      : Infinity;
    for (const { indexes, end } of this.#waiters) {
      // A scan that began before the request may have missed its writes.
      if ((indexes.get(database) ?? 0) > index) this.#requested.add(database);
      else if (indexes.delete(database) && indexes.size === 0) end();
    }
  }
}

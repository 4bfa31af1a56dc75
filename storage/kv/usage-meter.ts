/**
 * Measures the entries and bytes of each database on this node, without a log entry. It starts when it is first asked,
 * and scans only databases that have changed. Each step takes a new view, so a scan pins nothing, and under writes its
 * result mixes the moments between its start and its end.
 *
 * A large database has an estimate instead (known-sizes.ts). It is scanned again only when half of its records have
 * changed their size, so its scans read at most two records for each record that is written.
 */
import type { DatabaseNumber } from '../../base/brand.ts';
import type { MeasuredSize, Usage } from '../../api/model/index.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { RunningTask, Scheduler, Step } from '../../base/scheduler.ts';
import { CorruptionError, ViewEndedError } from '../errors.ts';
import type { KvStateMachine } from './state-machine.ts';
import { backendCaller } from './results/result-record.ts';
import { Shares } from './results/shares.ts';
import { resultBytesOf } from './usage/account.ts';
import { SizeScan } from './usage/size-scan.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { Ranking } from '../../base/ranking.ts';
import { fetchesAtOnceMax } from '../engine/engine.ts';
import { ChangeCursor } from './directory/change-journal.ts';
import { estimateOf, type KnownSize } from './usage/known-size.ts';

/** The least time between two rounds over the changed databases. */
const roundIntervalMs = 10_000;
/** The shares of the time that scans take in the long run, and what those for `refresh` may take at once. */
const backgroundShare = 0.01;
const refreshShare = 0.1;
const refreshBurstMs = 2000;
/** What a waiting request may take for each database beyond that share: enough for a small database on a busy machine. */
const freeMsPerDatabase = 5;
/** Up to this many records, any change is worth a scan: in the background, and for `refresh`. */
const backgroundRecordsMax = 10_000;
const refreshRecordsMax = 250_000;

export type UsageMeterDeps = {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly scheduler: Pick<Scheduler, 'start'>;
  /** Only `refresh` makes it measure. */
  readonly isOnDemand: boolean;
};

/** `indexes` has the write that each database's measurement must include. */
type Waiter = { readonly indexes: Map<number, number>; readonly end: () => void };

export class UsageMeter {
  readonly #machine: KvStateMachine;
  readonly #deps: UsageMeterDeps;
  /** The first database of each has the next turn. */
  readonly #requested = new Set<number>();
  readonly #round = new Set<number>();
  readonly #waiters = new Set<Waiter>();
  readonly #roundCursor = new ChangeCursor();
  readonly #largestCursor = new ChangeCursor();
  readonly #bySize = new Ranking<number>(2);
  #task: RunningTask | undefined;
  #isStopped = false;
  /** Monotonic times. At the last two, the work so far is within its share. */
  #nextRoundAt = 0;
  #backgroundPaidAt = 0;
  #refreshPaidAt = 0;
  #largest: { readonly database: DatabaseNumber | undefined; readonly until: number } | undefined;

  constructor(machine: KvStateMachine, deps: UsageMeterDeps) {
    this.#machine = machine;
    this.#deps = deps;
  }

  /** Returns what is known now. The stored results cost two lookups. */
  usageOf(database: DatabaseNumber, { withResults = false } = {}): Usage {
    if (!this.#deps.isOnDemand) this.#start();
    const { reads, writes, messages } = this.#machine.usage.countsOf(database);
    return {
      reads,
      writes,
      messages,
      ...(withResults && this.#resultsOf(database)),
      size: this.#sizeOf(database),
    };
  }

  #sizeOf(database: DatabaseNumber): MeasuredSize | undefined {
    if (!this.#machine.catalog.isLive(database)) return undefined;
    const known = this.#knownOf(database);
    const measuredMs = this.#deps.clock.wall();
    if (known === undefined) return { entries: 0, bytes: 0, measuredMs };
    const { measured, estimate } = known;
    if (!isStale(known)) return measured?.size && { ...measured.size, measuredMs };
    if (estimate === undefined || estimate.records <= backgroundRecordsMax)
      return measured?.size && { ...measured.size, measuredMs: measured.startedMs };
    // Only a scan shows that a database is empty.
    const [entries, bytes] = [Math.max(0, estimate.entries), Math.max(1, estimate.bytes)];
    return { entries, bytes, measuredMs, isEstimate: true };
  }

  #resultsOf(database: DatabaseNumber): Pick<Usage, 'resultBytes' | 'userResultBytes'> {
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

  /** Measures those that have changed. Waits up to `waitMs`, but not for a database that is known to be large. Never rejects. */
  async refresh(databases: Iterable<number>, waitMs: number): Promise<void> {
    const indexes = new Map<number, number>();
    for (const database of this.#request(databases)) {
      const { writtenAt = 0, estimate } = this.#knownOf(database) ?? {};
      if ((estimate?.records ?? 0) <= refreshRecordsMax) indexes.set(database, writtenAt);
    }
    if (indexes.size === 0 || waitMs <= 0) return;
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

  /** The largest database, if several hold data, as far as is known. Cheap. */
  largestOfSeveral(): number | undefined {
    const now = this.#deps.clock.monotonic();
    if (this.#largest === undefined || now >= this.#largest.until)
      this.#largest = { database: this.#findLargest(), until: now + 1000 };
    return this.#largest.database;
  }

  readonly stop = async (): Promise<void> => {
    this.#isStopped = true;
    for (const { end } of this.#waiters) end();
    if (this.#task === undefined) return;
    await this.#task.stop();
    this.#machine.storeSizes();
  };

  #findLargest(): number | undefined {
    const { catalog } = this.#machine;
    if (catalog.databaseCount === 0) return undefined;
    const changed = this.#largestCursor.take(catalog.usageChanges);
    if (changed === undefined) this.#bySize.clear();
    const databases = changed ?? catalog.numbers;
    this.#request(databases);
    for (const each of databases)
      this.#bySize.set(each, (this.#isLive(each) && this.#sizeOf(each)?.bytes) || undefined);
    const [first, second] = this.#bySize.highest();
    return second === undefined ? undefined : first;
  }

  #isLive(database: DatabaseNumber): boolean {
    const { catalog } = this.#machine;
    return catalog.isLive(database) && catalog.directory.serves(database);
  }

  #knownOf(database: DatabaseNumber): KnownSize | undefined {
    return this.#machine.sizes.of(this.#machine.catalog.slots.of(database));
  }

  #isDue(database: DatabaseNumber, recordsMax: number): boolean {
    const known = this.#knownOf(database);
    if (known === undefined || !isStale(known) || !this.#isLive(database)) return false;
    const { records = 0, changes = 0 } = known.estimate ?? {};
    return known.scanning !== undefined || records <= Math.max(recordsMax, 2 * changes);
  }

  #request(databases: Iterable<number>): readonly number[] {
    if (this.#isStopped) return [];
    const stale = [...databases].filter((each) => this.#isDue(each, refreshRecordsMax));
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
    if (now >= this.#nextRoundAt) this.#beginRound(now);
    const isRequested = this.#requested.size > 0;
    const queue = isRequested ? this.#requested : this.#round;
    if (queue.size === 0) return { done: 0, idleMs: this.#nextRoundAt - now };
    const allowedAt = isRequested
      ? this.#refreshPaidAt - refreshBurstMs / refreshShare
      : this.#backgroundPaidAt;
    if (now < allowedAt) return { done: 0, idleMs: allowedAt - now };

    const batch: number[] = [];
    for (const database of queue) if (batch.push(database) === fetchesAtOnceMax) break;
    let freeMs = 0;
    await mapConcurrently(batch, fetchesAtOnceMax, async (database) => {
      const isDone = await this.#advance(database);
      queue.delete(database);
      if (isDone) this.#onMeasured(database);
      else queue.add(database);
      if (isDone && this.#waiters.size > 0) freeMs += freeMsPerDatabase;
    });
    const tookMs = Math.max(0, clock.monotonic() - now - freeMs);
    if (isRequested)
      this.#refreshPaidAt = Math.max(this.#refreshPaidAt, now) + tookMs / refreshShare;
    else this.#backgroundPaidAt = now + tookMs / backgroundShare;
    return { done: batch.length, ...(this.#waiters.size > 0 && { idleMs: 0 }) };
  }

  #beginRound(now: number): void {
    const { catalog } = this.#machine;
    this.#nextRoundAt = now + roundIntervalMs;
    this.#machine.storeSizes();
    if (this.#deps.isOnDemand) return;
    for (const database of this.#roundCursor.take(catalog.usageChanges) ?? catalog.numbers)
      if (this.#isDue(database, backgroundRecordsMax)) this.#round.add(database);
  }

  /** Returns true if the database's scan has ended. */
  async #advance(database: DatabaseNumber): Promise<boolean> {
    const { sizes, catalog, lastApplied } = this.#machine;
    const slot = catalog.slots.of(database);
    const known = sizes.of(slot);
    if (known === undefined || !this.#isDue(database, refreshRecordsMax)) return true;
    const { scan, behind, ...started } = (known.scanning ??= {
      scan: new SizeScan(slot),
      behind: estimateOf(),
      index: lastApplied,
      startedMs: this.#deps.clock.wall(),
    });
    const source = this.#machine.openSizeView();
    try {
      if (!(await scan.step(source))) return false;
      known.measured = { size: { entries: scan.entries, bytes: scan.bytes }, ...started };
      // The same object, because samples that await their checkpoint refer to it.
      known.estimate = behind;
      behind.records += scan.records;
      behind.entries += scan.storedEntries;
      behind.bytes += scan.bytes;
    } catch (error) {
      if (error instanceof ViewEndedError) return false;
      if (!(error instanceof CorruptionError)) throw error;
      this.#deps.logger.warn({ err: error, database }, 'could not measure a database');
      known.measured = started;
    } finally {
      source.view.close();
      sizes.markChanged(slot);
    }
    known.scanning = undefined;
    return true;
  }

  #onMeasured(database: DatabaseNumber): void {
    this.#round.delete(database);
    const index = this.#isDue(database, refreshRecordsMax)
      ? (this.#knownOf(database)?.measured?.index ?? 0)
      : Infinity;
    for (const { indexes, end } of this.#waiters) {
      // A scan that began before the request may have missed its writes.
      if ((indexes.get(database) ?? index) > index) this.#requested.add(database);
      else if (indexes.delete(database) && indexes.size === 0) end();
    }
  }
}

function isStale({ measured, writtenAt }: KnownSize): boolean {
  return (measured?.index ?? -1) < writtenAt;
}

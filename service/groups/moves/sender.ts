/**
 * The source's leader hands a database over (Z-4). This rests on one invariant: every record that the comparison has
 * passed is the same on the target, in flight, or among the changed keys. So the sender holds no view for long, and
 * checks the whole copy before the seal, while clients are still served.
 */
import { GroupConflictError } from '../../../api/index.ts';
import { ProgressMeter } from '../../../base/progress-meter.ts';
import {
  bytesOfText,
  chunkKeysOf,
  digestWrites,
  inheritResults,
  isCompared,
  keyInSpace,
  measurePage,
  neverHeld,
  readEarlierResults,
  textOfBytes,
  toStoredRecords,
  type groupWire as wire,
  type RecordPage,
  type Writes,
} from '../../../storage/index.ts';
import { batchBytesMax, MovePausedError, outrun, stepMsMax, type Attempt } from './attempt.ts';
import { CallWindow } from './call-window.ts';
import { Comparison, type Position } from './comparison.ts';
import type { GroupContext } from '../context.ts';
import { findSkew } from '../balancing/fitness.ts';
import { asSource, offsetOf } from '../balancing/survey.ts';

/** Writes wait once the copy has fallen behind them for this many batches. */
const vainBatchesMax = 3;

/** The records that a scan must pass for each that is written ahead of it. */
const leadMin = 1.25;

/** The longest that writes wait at a time, and the least that they then run, so that a slow target cannot stop them. */
const holdMsMax = 250;
const releaseMsMin = 100;

/** A sender that writes have outrun for this long ends, so that other moves get a worker. */
const outrunMsMax = 60_000;

/** The rounds of changes that may precede the seal. */
const lastRoundsMax = 8;

const aborted = 'the attempt was aborted';

const start: Position = { after: '', entries: 0, bytes: 0 };

export class Sender {
  phase: 'copying' | 'verifying' | 'switching' = 'copying';
  /** Of this phase. */
  position = start;
  /** When less was last left to do. */
  advancedAt: number;
  readonly #context: GroupContext;
  readonly #attempt: Attempt;
  readonly #limit: { readonly countMax: number; readonly bytesMax: number };
  /** Only one of these has calls at a time: a comparison must see all earlier batches, and no later batch. */
  readonly #copies: CallWindow;
  readonly #comparison: Comparison;
  readonly #meter: ProgressMeter;
  #batches: number;
  #digest: string;
  #heldUntil = -Infinity;

  constructor(context: GroupContext, attempt: Attempt) {
    const { clock, limits } = context.deps;
    const { batches, digest } = attempt.facts.received ?? neverHeld;
    this.#context = context;
    this.#attempt = attempt;
    this.#limit = { countMax: limits.batchRecords, bytesMax: batchBytesMax };
    this.#copies = new CallWindow(clock, aborted);
    this.#comparison = new Comparison(context, attempt);
    this.#meter = new ProgressMeter(clock);
    this.#batches = batches;
    this.#digest = digest;
    this.advancedAt = clock.monotonic();
  }

  /** Why the attempt has not advanced since `advancedAt`. */
  get hindrance(): string {
    const { outage, facts } = this.#attempt;
    if (outage !== undefined) return outage;
    return this.#heldUntil > this.advancedAt + holdMsMax
      ? outrun
      : `group ${this.#context.nameOfGroup(facts.target)} is slow to respond`;
  }

  /** True while the database's writes outrun the copy. */
  get holdsWrites(): boolean {
    return this.#context.deps.clock.monotonic() < this.#heldUntil;
  }

  /** Of this phase. Undefined while unknown. */
  get remainingMs(): number | undefined {
    const total = this.#measuredBytes;
    return this.phase !== 'switching' && total > this.position.bytes
      ? this.#meter.remainingMs(total)
      : undefined;
  }

  /** Resolves once the target has activated the database. After a rejection, only the target knows whether it has. */
  async run(): Promise<void> {
    try {
      await this.#copy();
      await this.#verify();
      if (this.#attempt.results.earlier.length > 0) await this.#sendInherited();
      await this.#requireClock();
      await this.#closeIn();
    } finally {
      this.#attempt.stopRepeating();
    }
    await this.#switch();
  }

  get #measuredBytes(): number {
    return this.#context.deps.usage.usageOf(this.#attempt.facts.records.database).size?.bytes ?? 0;
  }

  async #copy(): Promise<void> {
    const { changed, received } = this.#attempt.facts;
    const stored = received?.position;
    if (stored !== undefined) this.position = { ...stored, after: textOfBytes(stored.after) };
    if (this.#attempt.isResumed) {
      await this.#requireClock();
      // No activation of an earlier sender fits the digest after this batch.
      await this.#sendBatch(new Map());
    }
    if (stored?.isComplete === true) return;
    await this.#scan(async (page, next) => {
      for (const [key, record] of page.records)
        for (const chunk of chunkKeysOf(key, record)) changed.add(chunk);
      const position = { ...next, after: bytesOfText(next.after), isComplete: next.after === '' };
      if (page.records.size > 0) await this.#sendBatch(page.records, received && position);
      return next;
    });
  }

  async #verify(): Promise<void> {
    const comparison = this.#comparison;
    this.phase = 'verifying';
    this.position = start;
    await this.#scan(async (page, next) => {
      await this.#copies.drain();
      await comparison.add(page, this.position);
      if (next.after === '' || comparison.unfinished !== undefined) await comparison.calls.drain();
      const { unfinished = next } = comparison;
      comparison.unfinished = undefined;
      return unfinished;
    });
  }

  /** Clients will wait for the changes that are made during the last round, so that round should be short. */
  async #closeIn(): Promise<void> {
    const { clock } = this.#context.deps;
    for (let round = 0; round < lastRoundsMax; round += 1) {
      const startedAt = clock.monotonic();
      await this.#catchUp();
      await this.#copies.drain();
      if (clock.monotonic() - startedAt <= holdMsMax) return;
    }
  }

  async #switch(): Promise<void> {
    const context = this.#context;
    const { results, facts } = this.#attempt;
    const { term, epoch, records, changed } = facts;
    const { database } = records;
    this.phase = 'switching';
    this.#advance();
    requireDone(await context.change(term, { step: { database, epoch, seal: true } }));
    while (changed.keys.size > 0)
      await this.#send((await changed.take(this.#limit, context.fetch)).writes);
    await this.#copies.drain();
    const { sealedIndex, sealedMs } = context.directory.ownershipOf(database);
    const activate = {
      digest: this.#digest,
      sealedIndex,
      sealedMs,
      account: context.deps.machine.usage.recordOf(database),
      replacedAt: results.replacedAt,
      hasAllResults: results.isComplete,
    };
    requireDone(await this.#attempt.call({ step: { database, epoch, activate } }));
  }

  /** Scans from `position` to the end. `use` gets the position after the page, and returns where to continue. */
  async #scan(use: (page: RecordPage, next: Position) => Promise<Position>): Promise<void> {
    const { records, changed } = this.#attempt.facts;
    const expectedBytes = this.#measuredBytes;
    // Writes ahead of the scan may lengthen it, so an overdue scan must pass more records than they change.
    let deficit = 0;
    let pageCount = 0;
    do {
      const { after, entries, bytes } = this.position;
      this.#meter.record(bytes);
      const request = { ...this.#limit, after };
      const page = await this.#context.read(async (view) => await records.readPage(view, request));
      const size = measurePage(page);
      const next = { after: page.last, entries: entries + size.entries, bytes: bytes + size.bytes };
      this.position = await use(page, next);
      // Changes interrupt the comparisons for two round trips, so they wait for two windows of those.
      pageCount += 1;
      const mayCatchUp = this.phase === 'copying' || pageCount >= 2 * this.#comparison.calls.size;
      const isDue =
        changed.isFilling || (mayCatchUp && changed.keys.size >= this.#limit.countMax / 4);
      if (isDue) pageCount = 0;
      const aheadCount = isDue ? await this.#catchUp(page.last) : 0;
      const addedCount = next.bytes >= expectedBytes ? aheadCount : 0;
      deficit = Math.max(0, deficit + leadMin * addedCount - page.records.size);
      if (addedCount <= page.records.size) this.#advance();
      if (deficit > vainBatchesMax * this.#limit.countMax) this.#holdWrites();
    } while (this.position.after !== '');
  }

  /** The source has no such records, so they follow the comparison. The activation's digest covers them. */
  async #sendInherited(): Promise<void> {
    const context = this.#context;
    const { results } = this.#attempt;
    let after = '';
    do {
      const request = { ...this.#limit, after };
      const page = await context.read(
        async (view) => await readEarlierResults(view, results, request),
      );
      const own = new Map<string, string | undefined>();
      for (const earlier of page.records.keys()) {
        const key = keyInSpace(earlier, results.space);
        own.set(key, await context.fetch(key));
      }
      await this.#send(inheritResults(page.records, results, (key) => own.get(key)));
      this.#advance();
      await this.#catchUp();
      after = page.last;
    } while (after !== '');
  }

  /** Sends changes until one batch has taken all that there were. Returns how many were of keys above `cursor`. */
  async #catchUp(cursor = ''): Promise<number> {
    const { changed } = this.#attempt.facts;
    const { clock } = this.#context.deps;
    let [fewest, before, vainBatches, aheadCount] = [Infinity, Infinity, 0, 0];
    let takenAt = clock.monotonic();
    const isAhead = (key: string): boolean => cursor !== '' && key > cursor && isCompared(key);
    const leftToScan = this.phase === 'copying' ? isAhead : undefined;
    await this.#comparison.calls.drain();
    for (let isClose = false; !isClose;) {
      const left = changed.keys.size;
      // The changes of a time without responses say nothing about the speed of the link.
      if (clock.monotonic() - takenAt > stepMsMax) fewest = left + 1;
      takenAt = clock.monotonic();
      // Responses come in bursts, so a batch that has reduced what was left is not in vain.
      vainBatches = left < fewest ? 0 : vainBatches + Number(left >= before);
      if (left < fewest && fewest < Infinity) this.#advance();
      [fewest, before] = [Math.min(fewest, left), left];
      if (vainBatches >= vainBatchesMax) this.#holdWrites();
      const taken = await changed.take(this.#limit, this.#context.fetch, leftToScan);
      isClose = taken.isAll;
      aheadCount += taken.leftCount + [...taken.writes.keys()].filter(isAhead).length;
      await this.#send(taken.writes);
    }
    return aheadCount;
  }

  #advance(): void {
    this.advancedAt = this.#context.deps.clock.monotonic();
  }

  #holdWrites(): void {
    const now = this.#context.deps.clock.monotonic();
    if (now > this.advancedAt + outrunMsMax) throw new MovePausedError(outrun);
    if (now >= this.#heldUntil + releaseMsMin) this.#heldUntil = now + holdMsMax;
  }

  async #send(writes: Writes): Promise<void> {
    if (writes.size > 0) await this.#sendBatch(writes);
  }

  async #sendBatch(writes: Writes, position?: wire.IScanPosition): Promise<void> {
    const attempt = this.#attempt;
    const { records, epoch } = attempt.facts;
    const batch = attempt.forTarget(writes);
    const number = (this.#batches += 1);
    const digest = (this.#digest = digestWrites(this.#digest, batch));
    const copy = { number, records: toStoredRecords(batch), position };
    const step = { database: records.database, epoch, copy };
    this.#copies.add(async () => {
      const { outcome, received } = await attempt.call({ step });
      // A late batch of an earlier sender has taken a number. The activation would fail, but only at the end.
      const hasDiverged =
        received !== undefined &&
        (received.batches === number
          ? received.digest !== digest
          : received.batches > this.#batches);
      if (hasDiverged && attempt.facts.received !== undefined)
        throw new MovePausedError('the target has other batches than this leader has sent');
      this.#comparison.hasAliases ||= outcome === 'exists';
      return outcome === 'done' || outcome === 'exists';
    });
    // A whole window of batches would otherwise be made in one turn of the event loop.
    await this.#context.pause(0);
    await this.#copies.makeRoom();
  }

  /** A clock may have jumped since the attempt began. */
  async #requireClock(): Promise<void> {
    const context = this.#context;
    const { records, target } = this.#attempt.facts;
    const askedMs = context.deps.clock.wall();
    const { inspection } = await this.#attempt.call({ inspect: records.database });
    const skew = findSkew(
      { clock: offsetOf(context, inspection?.nowMs, askedMs) },
      asSource(context),
    );
    if (skew !== undefined)
      throw new MovePausedError(`group ${context.nameOfGroup(target)} ${skew}`);
  }
}

function requireDone({ outcome }: { readonly outcome: string }): void {
  if (outcome !== 'done') throw new GroupConflictError(aborted);
}

/**
 * One attempt of the source's leader to hand a database over (Z-4). It rests on one invariant: every record that the
 * copy has passed is the same on the target, or is among the changed keys. So it holds no view for long, and checks
 * the whole copy before the seal, while clients are still served.
 */
import { GroupConflictError } from '../../api/index.ts';
import type { Term } from '../../base/brand.ts';
import {
  bytesOfText,
  chunkKeysOf,
  digestWrites,
  isBlobRecordKey,
  isCompared,
  keyInSlot,
  neverHeld,
  recordsInSlot,
  toStoredRecords,
  userDataPrefix,
  type ChangedKeys,
  type DatabaseRecords,
  type groupWire as wire,
  type RecordPage,
  type SlotChange,
  type Writes,
} from '../../storage/index.ts';
import type { GroupContext } from './context.ts';
import type { GroupLinks } from './links.ts';

/** A batch exceeds this by less than its last record, and must fit in a log entry. */
export const batchBytesMax = 256 * 1024;

/** A call that takes longer ends the attempt. */
export const stepMsMax = 30_000;

/** Writes wait once the copy has fallen behind them for this many batches. */
const vainBatchesMax = 3;

/** The records that a scan must pass for each that is written ahead of it. */
const leadMin = 1.25;

/** The longest that writes wait at a time, and the least that they then run, so that a slow target cannot stop them. */
const holdMsMax = 250;
const releaseMsMin = 100;

/** Clients wait for the target's log time to reach the seal's (Z-7). */
const clockLagMsMax = 250;

export type Attempt = {
  readonly term: Term;
  readonly epoch: number;
  readonly target: number;
  readonly records: DatabaseRecords;
  readonly changed: ChangedKeys;
  readonly slots: SlotChange;
};

export class Sender {
  phase: 'copying' | 'verifying' | 'switching' = 'copying';
  /** Those that this phase has passed. */
  entries = 0;
  readonly #context: GroupContext;
  readonly #links: GroupLinks;
  readonly #attempt: Attempt;
  readonly #limit: { readonly countMax: number; readonly bytesMax: number };
  #batches = 0;
  /** The target has stored a blob under another key, so the records of blobs cannot be compared. */
  #hasAliases = false;
  #digest = neverHeld.digest;
  #heldUntil = -Infinity;

  constructor(context: GroupContext, links: GroupLinks, attempt: Attempt) {
    this.#context = context;
    this.#links = links;
    this.#attempt = attempt;
    this.#limit = { countMax: context.deps.limits.batchRecords, bytesMax: batchBytesMax };
  }

  /** True while the database's writes outrun the copy. */
  get holdsWrites(): boolean {
    return this.#context.deps.clock.monotonic() < this.#heldUntil;
  }

  /** Resolves once the target has activated the database. After a rejection, only the target knows whether it has. */
  async run(): Promise<void> {
    const context = this.#context;
    const { term, epoch, records, changed } = this.#attempt;
    const { database } = records;
    await this.#eachPage(async (page) => {
      for (const [key, record] of page.records)
        for (const chunk of chunkKeysOf(key, record)) changed.add(chunk);
      await this.#send(page.records);
    });
    this.phase = 'verifying';
    await this.#eachPage(async (page, after) => await this.#compare(page, after));
    await this.#requireClock();
    await this.#catchUp();
    this.phase = 'switching';
    requireDone(await context.change(term, { step: { database, epoch, seal: true } }));
    while (changed.keys.size > 0) await this.#send(changed.take(this.#limit));
    const { sealedIndex, sealedMs } = context.directory.holdingOf(database);
    const activate = {
      digest: this.#digest,
      sealedIndex,
      sealedMs,
      account: context.deps.machine.usage.recordOf(database),
    };
    requireDone(await this.#call({ step: { database, epoch, activate } }));
  }

  async #eachPage(use: (page: RecordPage, after: string) => Promise<void>): Promise<void> {
    const { records, changed } = this.#attempt;
    const entriesPrefix = userDataPrefix(records.slot);
    let after = '';
    // Writes ahead of the scan may lengthen it, so it must pass more records than they change.
    let deficit = 0;
    this.entries = 0;
    do {
      const request = { ...this.#limit, after };
      const page = await this.#context.read(async (view) => await records.readPage(view, request));
      await use(page, after);
      for (const key of page.records.keys()) if (key.startsWith(entriesPrefix)) this.entries += 1;
      const aheadCount =
        changed.keys.size >= this.#limit.countMax / 4 ? await this.#catchUp(page.last) : 0;
      deficit = Math.max(0, deficit + leadMin * aheadCount - page.records.size);
      if (deficit > vainBatchesMax * this.#limit.countMax) this.#holdWrites();
      after = page.last;
    } while (after !== '');
  }

  /** Sends changes until one batch has taken all that there were. Returns how many were of keys above `cursor`. */
  async #catchUp(cursor = ''): Promise<number> {
    const { changed } = this.#attempt;
    let [fewest, vainBatches, aheadCount] = [Infinity, 0, 0];
    for (let isClose = false; !isClose;) {
      vainBatches = changed.keys.size < fewest ? 0 : vainBatches + 1;
      fewest = Math.min(fewest, changed.keys.size);
      if (vainBatches >= vainBatchesMax) this.#holdWrites();
      const batch = changed.take(this.#limit);
      isClose = changed.keys.size === 0;
      for (const key of batch.keys()) if (key > cursor && isCompared(key)) aheadCount += 1;
      await this.#send(batch);
    }
    return aheadCount;
  }

  #holdWrites(): void {
    const now = this.#context.deps.clock.monotonic();
    if (now >= this.#heldUntil + releaseMsMin) this.#heldUntil = now + holdMsMax;
  }

  async #send(writes: Writes): Promise<void> {
    if (writes.size === 0) return;
    const { records, epoch, slots } = this.#attempt;
    const batch = recordsInSlot(writes, slots);
    this.#batches += 1;
    this.#digest = digestWrites(this.#digest, batch);
    const copy = { number: this.#batches, records: toStoredRecords(batch) };
    const response = await this.#call({ step: { database: records.database, epoch, copy } });
    if (response.outcome === 'exists') this.#hasAliases = true;
    else requireDone(response);
  }

  async #compare({ records: found, last }: RecordPage, after: string): Promise<void> {
    const { records, changed, slots } = this.#attempt;
    const skipped = [...changed.keys].filter((key) => key > after && (last === '' || key <= last));
    if (this.#hasAliases) skipped.push(...[...found.keys()].filter(isBlobRecordKey));
    const onTarget = (key: string): string => keyInSlot(key, slots);
    const compare = {
      database: records.database,
      after: bytesOfText(onTarget(after)),
      last: bytesOfText(onTarget(last)),
      skipped: skipped.map(onTarget).map(bytesOfText),
      digest: digestPage(recordsInSlot(found, slots), new Set(skipped.map(onTarget))),
    };
    requireDone(await this.#call({ compare }), 'the copy differs from the original');
  }

  async #requireClock(): Promise<void> {
    const { clock, machine } = this.#context.deps;
    const now = Math.max(clock.wall(), machine.now);
    const { inspection } = await this.#call({ inspect: this.#attempt.records.database });
    const lagMs = Math.round(now - (inspection?.nowMs ?? 0));
    if (lagMs > clockLagMsMax)
      throw new GroupConflictError(`the target's clock is ${lagMs} ms behind the source's`);
  }

  async #call(request: wire.IGroupRequest): Promise<wire.GroupResponse> {
    const context = this.#context;
    const { term, epoch, target, records, changed } = this.#attempt;
    context.requireTerm(term);
    if (changed.hasOverflowed)
      throw new GroupConflictError('the database changes faster than the target takes it');
    const residence = context.directory.residenceOf(records.database);
    if (residence.epoch !== epoch || residence.isCancelled)
      throw new GroupConflictError('the move was cancelled');
    return await this.#links.call(target, request, context.deadlineIn(stepMsMax));
  }
}

export function digestPage(records: Writes, skipped: ReadonlySet<string>): string {
  return digestWrites(
    '',
    new Map([...records].filter(([key]) => isCompared(key) && !skipped.has(key))),
  );
}

function requireDone(
  { outcome }: { readonly outcome: string },
  problem = 'the attempt was aborted',
): void {
  if (outcome !== 'done') throw new GroupConflictError(problem);
}

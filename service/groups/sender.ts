/**
 * One attempt of the source's leader to hand a database over (Z-4). It rests on one invariant: every record that the
 * copy has passed is the same on the target, in flight, or among the changed keys. So it holds no view for long, and
 * checks the whole copy before the seal, while clients are still served.
 */
import { GroupConflictError } from '../../api/index.ts';
import { featureVersions } from '../../api/model/index.ts';
import type { Term } from '../../base/brand.ts';
import {
  bytesOfText,
  chunkKeysOf,
  digestWrites,
  inheritResults,
  isBlobRecordKey,
  isCompared,
  keyInSlot,
  keyInSpace,
  knownReplacementOf,
  neverHeld,
  readEarlierResults,
  recordsInSlot,
  recordsInSpace,
  resultSpaceOf,
  toStoredRecords,
  userDataPrefix,
  type ChangedKeys,
  type DatabaseRecords,
  type groupWire as wire,
  type RecordPage,
  type ResultSpace,
  type SlotChange,
  type Writes,
} from '../../storage/index.ts';
import { CallWindow } from './call-window.ts';
import type { GroupContext } from './context.ts';
import { findSkew } from './fitness.ts';
import type { GroupLinks } from './links.ts';
import { asSource, offsetOf } from './survey.ts';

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

/** An attempt that writes have outrun for this long ends, so that other moves get their turn. */
const outrunMsMax = 60_000;

const outrun = 'the database changes faster than the target takes it';
const aborted = 'the attempt was aborted';

export type Attempt = {
  readonly term: Term;
  readonly epoch: number;
  readonly target: number;
  readonly targetVersion: number;
  readonly records: DatabaseRecords;
  readonly changed: ChangedKeys;
  readonly slots: SlotChange;
};

export class Sender {
  phase: 'copying' | 'verifying' | 'switching' = 'copying';
  /** Those that this phase has passed. */
  entries = 0;
  /** When less was last left to do. */
  advancedAt: number;
  readonly #context: GroupContext;
  readonly #links: GroupLinks;
  readonly #attempt: Attempt;
  readonly #results: ResultSpace;
  readonly #limit: { readonly countMax: number; readonly bytesMax: number };
  /** Only one of these has calls at a time: a comparison must see all earlier batches, and no later batch. */
  readonly #copies: CallWindow;
  readonly #comparisons: CallWindow;
  #batches = 0;
  /** The target has stored a blob under another key, so the records of blobs cannot be compared. */
  #hasAliases = false;
  #digest = neverHeld.digest;
  #heldUntil = -Infinity;

  constructor(context: GroupContext, links: GroupLinks, attempt: Attempt) {
    this.#context = context;
    this.#links = links;
    this.#attempt = attempt;
    const { catalog, clusterVersion } = context.deps.machine;
    const { database } = attempt.records;
    const results = resultSpaceOf(catalog, database, clusterVersion);
    // Between two older groups, the target refuses only what the source refuses.
    const areOlder = Math.max(clusterVersion, attempt.targetVersion) < featureVersions.resultSpaces;
    this.#results = areOlder
      ? { ...results, doubtfulBefore: knownReplacementOf(catalog, database) }
      : results;
    this.#limit = { countMax: context.deps.limits.batchRecords, bytesMax: batchBytesMax };
    const { clock } = context.deps;
    this.#copies = new CallWindow(clock, aborted);
    this.#comparisons = new CallWindow(clock, 'the copy differs from the original');
    this.advancedAt = clock.monotonic();
  }

  /** Why the attempt has not advanced since `advancedAt`. */
  get hindrance(): string {
    return this.#heldUntil > this.advancedAt + holdMsMax
      ? outrun
      : `group ${this.#context.nameOfGroup(this.#attempt.target)} is slow to respond`;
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
    this.#requireKeySupport();
    await this.#eachPage(async (page) => {
      for (const [key, record] of page.records)
        for (const chunk of chunkKeysOf(key, record)) changed.add(chunk);
      await this.#send(page.records);
    });
    this.phase = 'verifying';
    await this.#eachPage(async (page, after) => await this.#compare(page, after));
    if (this.#results.earlier.length > 0) await this.#sendInherited();
    await this.#requireClock();
    await this.#comparisons.drain();
    await this.#catchUp();
    await this.#copies.drain();
    this.#requireKeySupport();
    this.phase = 'switching';
    this.#advance();
    requireDone(await context.change(term, { step: { database, epoch, seal: true } }));
    while (changed.keys.size > 0) await this.#send(changed.take(this.#limit));
    await this.#copies.drain();
    const { sealedIndex, sealedMs } = context.directory.ownershipOf(database);
    const activate = {
      digest: this.#digest,
      sealedIndex,
      sealedMs,
      account: context.deps.machine.usage.recordOf(database),
      replacedAt: this.#results.replacedAt,
      hasAllResults: this.#results.isComplete,
    };
    requireDone(await this.#call({ step: { database, epoch, activate } }));
  }

  async #eachPage(use: (page: RecordPage, after: string) => Promise<void>): Promise<void> {
    const { records, changed } = this.#attempt;
    const entriesPrefix = userDataPrefix(records.slot);
    let after = '';
    // Writes ahead of the scan may lengthen it, so it must pass more records than they change.
    let deficit = 0;
    let pageCount = 0;
    this.entries = 0;
    do {
      const request = { ...this.#limit, after };
      const page = await this.#context.read(async (view) => await records.readPage(view, request));
      await use(page, after);
      for (const key of page.records.keys()) if (key.startsWith(entriesPrefix)) this.entries += 1;
      // Changes interrupt the comparisons for two round trips, so they wait for two windows of those.
      pageCount += 1;
      const mayCatchUp = this.phase === 'copying' || pageCount >= 2 * this.#comparisons.size;
      const isDue = mayCatchUp && changed.keys.size >= this.#limit.countMax / 4;
      if (isDue) pageCount = 0;
      const aheadCount = isDue ? await this.#catchUp(page.last) : 0;
      deficit = Math.max(0, deficit + leadMin * aheadCount - page.records.size);
      if (deficit > vainBatchesMax * this.#limit.countMax) this.#holdWrites();
      if (aheadCount <= page.records.size) this.#advance();
      after = page.last;
    } while (after !== '');
  }

  /** The source has no such records, so they follow the comparison. The activation's digest covers them. */
  async #sendInherited(): Promise<void> {
    const { machine } = this.#context.deps;
    await this.#comparisons.drain();
    let after = '';
    do {
      const request = { ...this.#limit, after };
      const page = await this.#context.read(
        async (view) => await readEarlierResults(view, this.#results, request),
      );
      await this.#send(
        inheritResults(page.records, this.#results, (key) => machine.findStored(key)),
      );
      this.#advance();
      await this.#catchUp();
      after = page.last;
    } while (after !== '');
  }

  /** Sends changes until one batch has taken all that there were. Returns how many were of keys above `cursor`. */
  async #catchUp(cursor = ''): Promise<number> {
    const { changed } = this.#attempt;
    let [fewest, before, vainBatches, aheadCount] = [Infinity, Infinity, 0, 0];
    await this.#comparisons.drain();
    for (let isClose = false; !isClose;) {
      const left = changed.keys.size;
      // Responses come in bursts, so a batch that has reduced what was left is not in vain.
      vainBatches = left < fewest ? 0 : vainBatches + Number(left >= before);
      if (left < fewest && fewest < Infinity) this.#advance();
      [fewest, before] = [Math.min(fewest, left), left];
      if (vainBatches >= vainBatchesMax) this.#holdWrites();
      const batch = changed.take(this.#limit);
      isClose = changed.keys.size === 0;
      for (const key of batch.keys()) if (key > cursor && isCompared(key)) aheadCount += 1;
      await this.#send(batch);
    }
    return aheadCount;
  }

  #advance(): void {
    this.advancedAt = this.#context.deps.clock.monotonic();
  }

  #holdWrites(): void {
    const now = this.#context.deps.clock.monotonic();
    if (now > this.advancedAt + outrunMsMax) throw new GroupConflictError(outrun);
    if (now >= this.#heldUntil + releaseMsMin) this.#heldUntil = now + holdMsMax;
  }

  async #send(writes: Writes): Promise<void> {
    if (writes.size === 0) return;
    const { records, epoch } = this.#attempt;
    const batch = this.#forTarget(writes);
    this.#batches += 1;
    this.#digest = digestWrites(this.#digest, batch);
    const copy = { number: this.#batches, records: toStoredRecords(batch) };
    this.#copies.add(async () => {
      const { outcome } = await this.#call({ step: { database: records.database, epoch, copy } });
      this.#hasAliases ||= outcome === 'exists';
      return outcome === 'done' || outcome === 'exists';
    });
    // A whole window of batches would otherwise be made in one turn of the event loop.
    await this.#context.pause(0);
    await this.#copies.makeRoom();
  }

  #forTarget(writes: Writes): Writes {
    const { records, slots, targetVersion } = this.#attempt;
    return recordsInSpace(recordsInSlot(writes, slots), {
      to: records.database,
      doubtfulBefore: this.#results.doubtfulBefore,
      isPlain: targetVersion < featureVersions.resultSpaces,
    });
  }

  /** An older target would refuse every signed token. */
  #requireKeySupport(): void {
    const context = this.#context;
    const { target, targetVersion, records } = this.#attempt;
    const needed = featureVersions.signingKeys;
    if (
      targetVersion < needed &&
      context.deps.machine.catalog.signingKeysOf(records.database).length > 0
    )
      throw new GroupConflictError(
        `the signing keys of the database need cluster version ${needed} in group ${context.nameOfGroup(target)}; finish its upgrade`,
      );
  }

  async #compare({ records: found, last }: RecordPage, after: string): Promise<void> {
    const { records, changed, slots } = this.#attempt;
    await this.#copies.drain();
    const skipped = [...changed.keys].filter((key) => key > after && (last === '' || key <= last));
    if (this.#hasAliases) skipped.push(...[...found.keys()].filter(isBlobRecordKey));
    const onTarget = (key: string): string => keyInSpace(keyInSlot(key, slots), records.database);
    const compare = {
      database: records.database,
      after: bytesOfText(onTarget(after)),
      last: bytesOfText(onTarget(last)),
      skipped: skipped.map(onTarget).map(bytesOfText),
      digest: digestPage(this.#forTarget(found), new Set(skipped.map(onTarget))),
    };
    this.#comparisons.add(async () => (await this.#call({ compare })).outcome === 'done');
    await this.#comparisons.makeRoom();
  }

  /** A clock may have jumped since the attempt began. */
  async #requireClock(): Promise<void> {
    const context = this.#context;
    const { records, target } = this.#attempt;
    const askedMs = context.deps.clock.wall();
    const { inspection } = await this.#call({ inspect: records.database });
    const skew = findSkew(
      { clock: offsetOf(context, inspection?.nowMs, askedMs) },
      asSource(context),
    );
    if (skew !== undefined)
      throw new GroupConflictError(`group ${context.nameOfGroup(target)} ${skew}`);
  }

  async #call(request: wire.IGroupRequest): Promise<wire.GroupResponse> {
    const context = this.#context;
    const { term, epoch, target, records, changed } = this.#attempt;
    context.requireTerm(term);
    if (changed.hasOverflowed) throw new GroupConflictError(outrun);
    const location = context.directory.locationOf(records.database);
    if (location.epoch !== epoch || location.isCancelled)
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

function requireDone({ outcome }: { readonly outcome: string }): void {
  if (outcome !== 'done') throw new GroupConflictError(aborted);
}

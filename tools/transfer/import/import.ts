/** An import: one pass that validates, where the source can be read twice, and one that commits batch by batch. */
import { setImmediate } from 'node:timers/promises';
import { keyBytesMax } from '../../../api/index.ts';
import type { Clock } from '../../../base/clock.ts';
import type { AtomicWrite } from '../../../client/core/index.ts';
import { encodeKey, inlineChunkKeys, type Mutation } from '../../../api/model/index.ts';
import type { Chunk } from '../blobs.ts';
import type { Database } from '../database.ts';
import { TransferError } from '../errors.ts';
import type { ExpiryRule } from '../expiry-rules.ts';
import { isAtOrUnder, listIndexes } from '../indexes.ts';
import { recordImportTime } from '../import-times.ts';
import { describe } from '../item.ts';
import type { Entry, Message, Notes, Pages, Source } from '../item.ts';
import { batchesOf, halvesOf, type Batch } from './batches.ts';
import { findExisting, findRepeated, hasNoKey } from './existing.ts';
import { identifyMessages, KnownMessages, recordMessages } from './known-messages.ts';
import { Marker, noProgress, type ImportCounts, type ImportProgress } from './marker.ts';
import { OldMarkers, sampleAfter } from './old-markers.ts';
import { SourceDefinitions } from './source-definitions.ts';
import { SourceStamps } from './source-stamps.ts';
import { StampedKeys, type StampChoice } from './stamped-keys.ts';
import type { Step, Write } from './unique-order.ts';
import { findUnique, UniqueValues, type UniqueIndex } from './unique-values.ts';
import { isRefusedByIndex, mutationsOf, noteUnusedRules, refused, toEnqueue } from './writes.ts';
import type { Keyed } from './writes.ts';

/** How an import changes what it copies. */
export type Rewrites = StampChoice & { readonly expiries: readonly ExpiryRule[] };

export type ImportOptions = Partial<Rewrites> & {
  readonly prefix: Uint8Array;
  readonly ifExists: 'fail' | 'skip' | 'overwrite';
  readonly isDryRun: boolean;
  /** Ignores the progress of an earlier run. */
  readonly restarts: boolean;
  readonly notes?: Notes;
  readonly clock: Clock;
  /** The counts include those of earlier runs. The first call in 'importing' precedes the first write. */
  readonly onProgress: (phase: 'resuming' | 'checking' | 'importing', counts: ImportCounts) => void;
  /** Called before the marker is removed, so that a run that is killed has either reported or can be resumed. */
  readonly report: (counts: ImportCounts) => Promise<void>;
};

/** What a batch commits. */
type Plan = {
  readonly entries: readonly Keyed[];
  readonly messages: readonly Message[];
  readonly expired: number;
  readonly known: number;
  readonly unrecorded: readonly string[];
};

export async function importItems(
  source: Source,
  database: Database,
  options: ImportOptions,
): Promise<void> {
  await recordImportTime(database, options, () => new Import(source, database, options).run());
}

class Import {
  readonly #source: Source;
  readonly #database: Database;
  readonly #options: ImportOptions;
  readonly #marker: Marker<ImportProgress>;
  readonly #keys: StampedKeys;
  readonly #stamps = new SourceStamps();
  readonly #definitions: SourceDefinitions;
  readonly #known: KnownMessages;
  readonly #oldMarkers: OldMarkers;
  /** The entries that the check has seen. Their ids are their positions in the source. */
  #unique: UniqueValues | undefined;
  #progress = noProgress;
  /** The id of the upload to which the next chunk may belong. */
  #upload = 0;
  #wasEmpty: boolean | undefined;
  #indexes: readonly (UniqueIndex & { readonly key: Uint8Array })[] = [];

  constructor(source: Source, database: Database, options: ImportOptions) {
    this.#source = source;
    this.#database = database;
    this.#options = options;
    this.#keys = new StampedKeys(options);
    this.#definitions = new SourceDefinitions(database, options);
    this.#known = new KnownMessages(database);
    this.#oldMarkers = new OldMarkers(database);
    const name = source.name + this.#keys.setting;
    this.#marker = new Marker(database.kv, { name, prefix: options.prefix }, noProgress);
  }

  async run(): Promise<void> {
    const { isDryRun, restarts, notes, onProgress, report } = this.#options;
    const marker = this.#marker;
    await marker.load();
    const indexes = await listIndexes(this.#database.kv);
    this.#indexes = indexes.map((index) => ({ ...index, key: encodeKey([index.name]) }));
    if (isDryRun && indexes.some(({ unique }) => !unique))
      notes?.add('a dry run does not check the limits of the indexes that are not unique');
    if (!isDryRun) await this.#oldMarkers.load(marker.key);
    if (marker.exists && !isDryRun) {
      await marker.claim();
      await recordMessages(this.#database, marker.progress.unrecorded);
    }
    const from = restarts ? noProgress : marker.progress;
    if (from.units > 0) onProgress('resuming', from);
    try {
      if (isDryRun || this.#source.isRepeatable) await this.#checkSource(from);
      for (const steps of isDryRun ? [] : (this.#unique?.commits({ all: false }) ?? []))
        await this.#exchangeValues(steps);
      if (!isDryRun) await this.#pass(from, { isWritten: true });
      // A stored marker may be from a run that wrote all entries without a jump.
      if (!isDryRun && marker.exists) await this.#stamps.pass(marker);
      const onWrite = (): void => onProgress('importing', this.#progress);
      await this.#definitions.create({ isDryRun, onWrite });
    } catch (error) {
      // There is nothing to resume. After any other error, the cluster may not respond.
      const isUntouched = error instanceof TransferError && marker.progress.units === 0;
      if (isUntouched && !isDryRun) await marker.remove();
      throw error;
    } finally {
      this.#unique?.close();
    }
    const { known } = this.#progress;
    if (known > 0)
      notes?.add(
        `messages were skipped, because they are queued or were imported before: ${known}`,
      );
    await report(this.#progress);
    if (isDryRun) return;
    await this.#oldMarkers.remove();
    await marker.remove();
  }

  /** Reads the source again if it defines a unique index after its first entries. */
  async #checkSource(from: ImportProgress): Promise<void> {
    const { notes } = this.#options;
    await this.#pass(from, { isWritten: false });
    const unique = (this.#unique ??= this.#openUnique());
    if (unique.isFor(findUnique(this.#indexes, this.#definitions.indexes)))
      return await unique.check({ notes });
    unique.close();
    this.#unique = undefined;
    if (this.#source.isRepeatable) await this.#checkSource(from);
    else notes?.add('duplicates were not checked, because an index is defined after the entries');
  }

  #openUnique(): UniqueValues {
    const indexes = findUnique(this.#indexes, this.#definitions.indexes);
    const keepsLast = this.#options.ifExists === 'overwrite';
    return new UniqueValues(this.#database, indexes, { keepsLast });
  }

  /** Writes the entries that take each other's unique values, which an index would refuse in the source's order. */
  async #exchangeValues(steps: readonly Step<Write>[]): Promise<void> {
    const marker = this.#marker;
    this.#options.onProgress('importing', marker.progress);
    await this.#stamps.pass(marker);
    const mutations = steps.flatMap(({ kind, key, write }): readonly Mutation[] =>
      kind === 'remove' ? [{ kind: 'delete', key }] : write.mutations,
    );
    try {
      await marker.commit({ checks: [], mutations }, marker.progress);
    } catch (error) {
      const [first, second] = steps;
      if (!isRefusedByIndex(error) || first === undefined) throw error;
      if (second === undefined) throw refused(first, error.message);
      await this.#exchangeValues(steps.slice(0, steps.length >> 1));
      await this.#exchangeValues(steps.slice(steps.length >> 1));
    }
  }

  /** Reads the next batch while the one before waits for the cluster. */
  async #pass(from: ImportProgress, { isWritten }: { readonly isWritten: boolean }): Promise<void> {
    const hasAnchors = this.#source.readAfter !== undefined;
    const options = { from, isWritten, hasAnchors, nowMs: this.#options.clock.wall() };
    this.#progress = from;
    let handling = Promise.resolve();
    try {
      for await (const batch of batchesOf(this.#read(from, isWritten), options)) {
        await handling;
        handling = isWritten ? this.#write(batch) : this.#check(batch);
        // The next `await handling` reports a failure.
        handling.catch(() => undefined);
        // Lets the request leave before parsing blocks the thread.
        await setImmediate();
      }
    } finally {
      await handling;
    }
  }

  #read({ anchor }: ImportProgress, isWritten: boolean): Pages {
    const { expiries = [], notes, onProgress } = this.#options;
    const { read, readAfter, isRepeatable } = this.#source;
    const [keys, definitions] = [this.#keys, this.#definitions];
    const pages =
      anchor && readAfter
        ? definitions.take(readAfter(keys.unmap(anchor.key)))
        : noteUnusedRules(definitions.take(read()), expiries, notes);
    const onSpooled = (entries: number): void => onProgress('checking', { ...noProgress, entries });
    const mapped =
      isWritten && !isRepeatable ? keys.mapOnce(pages, notes, onSpooled) : keys.map(pages, notes);
    return identifyMessages(this.#oldMarkers.watch(this.#stamps.watch(mapped)));
  }

  async #check(batch: Batch): Promise<void> {
    const { ifExists, isDryRun, onProgress } = this.#options;
    const plan = isDryRun ? await this.#sift(this.#plan(batch)) : this.#plan(batch);
    if (ifExists === 'fail') requireNone(await this.#findBeforeWriting(plan.entries));
    const unique = (this.#unique ??= this.#openUnique());
    const covered = plan.entries.filter(({ key }) => unique.covers(key));
    const skipped =
      ifExists === 'skip'
        ? await this.#findBeforeWriting(isDryRun ? plan.entries : covered)
        : new Set<Keyed>();
    const written = new Set(covered).difference(skipped);
    // Only an entry that overwrites another can free a value, and only in an index that exists.
    const mayExchange =
      ifExists === 'overwrite' && !isDryRun && this.#indexes.some((index) => index.unique);
    for (const [at, unit] of written.size > 0 ? batch.units.entries() : []) {
      if (unit.kind === 'message' || !written.has(unit)) continue;
      unique.add(batch.start.units + at, unit, mayExchange ? this.#toEarlyWrite(unit) : undefined);
    }
    this.#progress = this.#after(batch, plan, isDryRun ? skipped.size : 0);
    onProgress('checking', this.#progress);
  }

  /** A blob is not uploaded before its turn, so until then its key is only freed. */
  #toEarlyWrite(unit: Keyed): Write {
    if (unit.kind === 'chunk') return { mutations: [{ kind: 'delete', key: unit.key }] };
    return { mutations: this.#toWrite([unit], [], new Map()).mutations };
  }

  /** Halves a refused batch: it may only have too many index entries, and otherwise that finds the entry to name. */
  async #write(batch: Batch): Promise<void> {
    try {
      await this.#commit(batch);
    } catch (error) {
      const [first, second] = batch.units;
      if (!isRefusedByIndex(error) || first === undefined) throw error;
      if (second === undefined) {
        if (first.kind === 'entry') await this.#requireNoDuplicate(first);
        throw refused(first, error.message);
      }
      for (const half of halvesOf(batch)) await this.#write(half);
    }
  }

  /** A node's refusal names neither the value nor the other entry. */
  async #requireNoDuplicate(entry: Entry): Promise<void> {
    const ready = this.#indexes.filter(({ state }) => state === 'ready');
    const unique = new UniqueValues(this.#database, findUnique(ready));
    try {
      unique.add(0, entry);
      await unique.check();
    } finally {
      unique.close();
    }
  }

  async #commit(batch: Batch): Promise<void> {
    const { ifExists, onProgress } = this.#options;
    onProgress('importing', this.#progress);
    if (!this.#marker.exists)
      this.#marker.progress = { ...noProgress, sample: sampleAfter([], batch.units) };
    await this.#stamps.pass(this.#marker);
    const chunks = batch.units.filter((unit) => unit.kind === 'chunk');
    const uploads = new Map<Keyed, number>(
      await Promise.all(
        chunks.map(async (chunk) => [chunk, await this.#uploadChunk(chunk)] as const),
      ),
    );
    if (chunks[0]?.isLast === false) return;
    const plan = await this.#sift(this.#plan(batch));
    let { entries } = plan;
    const leaveOut = (existing: ReadonlySet<Keyed>): void => {
      if (ifExists === 'fail') requireNone(existing);
      entries = entries.filter((entry) => !existing.has(entry));
    };
    if (ifExists !== 'overwrite') leaveOut(findRepeated(entries));
    // An index may refuse a value that a later entry of the same key overwrites.
    const superseded = new Set(
      batch.units.filter(
        (unit, at) =>
          unit.kind === 'entry' && this.#unique?.isSuperseded(batch.start.units + at, unit.key),
      ),
    );
    for (;;) {
      const progress = this.#after(batch, plan, plan.entries.length - entries.length);
      const latest = entries.filter((entry) => !superseded.has(entry));
      const write = this.#toWrite(latest, plan.messages, uploads);
      const failed = new Set(await this.#marker.commit(write, progress));
      if (failed.size === 0) break;
      leaveOut(new Set(entries.filter((_, at) => failed.has(at))));
    }
    await recordMessages(this.#database, plan.unrecorded);
    this.#progress = this.#marker.progress;
    const unused = [...uploads].filter(([chunk]) => !entries.includes(chunk));
    await Promise.all(unused.map(([, upload]) => this.#database.kv.blobs.abort(upload)));
  }

  #plan({ units }: Batch): Plan {
    const nowMs = this.#options.clock.wall();
    const entries: Keyed[] = [];
    const messages: Message[] = [];
    let expired = 0;
    for (const unit of units) {
      if (unit.kind === 'message') messages.push(unit);
      else if (unit.kind === 'chunk' && !unit.isLast) continue;
      else if ((unit.expireAtMs ?? Infinity) <= nowMs) expired += 1;
      else entries.push(unit);
    }
    for (const { name, key } of this.#indexes) {
      const entry = entries.find((each) => isAtOrUnder(key, each.key));
      if (entry === undefined) continue;
      throw new TransferError(
        'ENTRY_REFUSED',
        refused(entry, `the index ${name} maintains the keys under its name`).problem,
        'choose the other entries with --prefix, or drop the index',
        'INDEX_KEYS',
      );
    }
    return { entries, messages, expired, known: 0, unrecorded: [] };
  }

  /** Leaves out the messages that the database knows. */
  async #sift(plan: Plan): Promise<Plan> {
    const { messages, unrecorded } = await this.#known.sift(plan.messages);
    return { ...plan, messages, unrecorded, known: plan.messages.length - messages.length };
  }

  #after({ units, end }: Batch, plan: Plan, skipped: number): ImportProgress {
    const before = this.#progress;
    return {
      units: end.units,
      checksum: end.checksum,
      anchor: end.anchor,
      entries: before.entries + plan.entries.length - skipped,
      messages: before.messages + plan.messages.length,
      skipped: before.skipped + skipped,
      expired: before.expired + plan.expired,
      known: before.known + plan.known,
      unrecorded: plan.unrecorded,
      sample: sampleAfter(before.sample, units),
    };
  }

  /** One request covers all batches of the usual import, whose target is empty. */
  async #findBeforeWriting(entries: readonly Keyed[]): Promise<ReadonlySet<Keyed>> {
    const { kv } = this.#database;
    this.#wasEmpty ??= await hasNoKey(kv, { prefix: this.#options.prefix });
    return this.#wasEmpty ? findRepeated(entries) : await findExisting(kv, entries);
  }

  /** Returns the id of the upload. */
  async #uploadChunk({ number, data }: Chunk): Promise<number> {
    const { blobs } = this.#database.kv;
    const blob = number === 0 ? await blobs.begin() : this.#upload;
    this.#upload = blob;
    await blobs.write({ blob, chunk: number, data });
    return blob;
  }

  #toWrite(
    entries: readonly Keyed[],
    messages: readonly Message[],
    uploads: ReadonlyMap<Keyed, number>,
  ): AtomicWrite {
    // Only a check in the commit notices a key that another client has just created.
    const checked = this.#options.ifExists === 'overwrite' ? [] : entries;
    const mutations: Mutation[] = [];
    const { expiries: rules = [], clock } = this.#options;
    const context = { upload: 0, rules, nowMs: clock.wall() };
    for (const entry of entries) {
      const upload = uploads.get(entry);
      mutations.push(
        ...mutationsOf(entry, upload === undefined ? context : { ...context, upload }),
      );
      const parts = entry.kind === 'chunk' ? [] : entry.parts;
      if (parts === undefined) continue;
      // As `setBlob` does, it removes the parts of a longer inline blob.
      const unused = inlineChunkKeys(entry.key)
        .slice(parts.length)
        .filter((key) => key.length <= keyBytesMax);
      mutations.push(...unused.map((key) => ({ kind: 'delete', key }) as const));
    }
    return {
      checks: checked.map(({ key }) => ({ key, versionstamp: undefined })),
      mutations,
      enqueues: messages.map(toEnqueue),
    };
  }
}

function requireNone([existing]: ReadonlySet<Keyed>): void {
  if (existing === undefined) return;
  throw new TransferError(
    'KEY_EXISTS',
    `${describe(existing)} exists in the database, or earlier in the source`,
    'choose --if-exists skip or overwrite',
  );
}

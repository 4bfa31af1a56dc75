/** One pass of an import that can be repeated: it compares the whole source with the database, and writes the differences. */
import { encodeKey } from '../../../api/model/index.ts';
import { compareBytes } from '../../../base/byte-arrays.ts';
import type { Clock } from '../../../base/clock.ts';
import { joinBlobs, type Chunk, type Unit } from '../blobs.ts';
import { listEntries, type Database } from '../database.ts';
import { TransferError } from '../errors.ts';
import { SourceStamps } from '../import/source-stamps.ts';
import { StampedKeys } from '../import/stamped-keys.ts';
import { validate } from '../import/validate.ts';
import { findRule, mutationsOf, type ExpiryRule, type Keyed } from '../import/writes.ts';
import { isAtOrUnder, listIndexes } from '../indexes.ts';
import type { Entry, Item, Message, Notes, Pages, Source } from '../item.ts';
import { BlobCopy } from './blob-copy.ts';
import { Changes } from './changes.ts';
import { Ledger } from './ledger.ts';
import { HeldMessages } from './messages.ts';
import { pair } from './pair.ts';
import { readSorted } from './sorted.ts';
import { Examples, requireUntouched, survey } from './survey.ts';

export type SyncOptions = {
  readonly prefix: Uint8Array;
  /** A dry run is refused like a pass that writes. A verification is never refused. */
  readonly mode: 'write' | 'dryRun' | 'verify';
  readonly deletes: boolean;
  readonly discardsChanges: boolean;
  readonly expiries: readonly ExpiryRule[];
  readonly mappedPrefixes: readonly Uint8Array[];
  readonly notes: Notes;
  readonly clock: Clock;
  readonly onProgress: (counts: { readonly entries: number; readonly messages: number }) => void;
};

/** How the database differed from the source. A blob counts as one entry. */
export type Differences = {
  /** Of the source. */
  entries: number;
  messages: number;
  readonly missing: Examples;
  readonly changed: Examples;
  readonly extra: Examples;
  missingMessages: number;
  extraMessages: number;
};

/** Rejects with `TransferError`, or with an error of the cluster. */
export async function syncItems(
  source: Source,
  database: Database,
  options: SyncOptions,
): Promise<Differences> {
  return await new Pass(source, database, options).run();
}

class Pass {
  readonly #source: Source;
  readonly #database: Database;
  readonly #options: SyncOptions;
  readonly #ledger: Ledger;
  readonly #found: Differences = {
    entries: 0,
    messages: 0,
    missing: new Examples(),
    changed: new Examples(),
    extra: new Examples(),
    missingMessages: 0,
    extraMessages: 0,
  };
  /** Undefined if the pass does not write. */
  #changes: Changes | undefined;
  /** Undefined if the pass leaves the queues alone. */
  #messages: HeldMessages | undefined;
  #blob: BlobCopy | undefined;
  #hasEntries = false;

  constructor(source: Source, database: Database, options: SyncOptions) {
    this.#source = source;
    this.#database = database;
    this.#options = options;
    this.#ledger = new Ledger(database.kv, options.prefix);
  }

  async run(): Promise<Differences> {
    const [source, database, ledger] = [this.#source, this.#database, this.#ledger];
    const { prefix, mode, discardsChanges, mappedPrefixes, notes, clock } = this.#options;
    const select = await this.#newSelector();
    const [keys, stamps] = [new StampedKeys(mappedPrefixes), new SourceStamps(notes)];
    if (mode !== 'verify') await ledger.load();
    if (prefix.length === 0 && source.hasOnlyValues !== true)
      this.#messages = await HeldMessages.load(database);
    const surveyed = await survey(listEntries(database, prefix), ledger.account);
    if (mode !== 'verify') {
      const { count, sum, index } = surveyed;
      const name = ((await source.identify?.()) ?? source.name).slice(-200);
      const messages = this.#messages?.digest;
      const account = { source: name, mapping: keys.setting, count, sum, index, messages };
      if (!discardsChanges) requireUntouched(surveyed, account, ledger.account);
      if (mode === 'write') {
        await ledger.begin(account);
        this.#changes = new Changes({ ledger, stamps, surveyedIndex: index });
      }
    }
    const cuts = surveyed.cuts.map(({ lastKey, count }) => ({
      lastKey: keys.unmap(lastKey),
      count,
    }));
    const pages = stamps.watch(keys.map(select(readSorted(source, cuts, clock.wall())), notes));
    // A later list could show what this pass has written.
    const held = surveyed.isEmpty ? noEntries() : listEntries(database, prefix);
    try {
      await this.#compare(joinBlobs(pair(pages, held, (extra) => this.#onExtra(extra))));
      await this.#changes?.finish();
    } finally {
      await this.#changes?.stop();
    }
    await this.#removeMessages();
    if (mode === 'write') await ledger.finish(this.#messages?.digest);
    return this.#found;
  }

  /** Returns a filter that leaves out what has expired, and the keys that an index maintains. */
  async #newSelector(): Promise<(pages: Pages) => Pages> {
    const { prefix, notes, clock } = this.#options;
    const indexes = (await listIndexes(this.#database.kv)).map(({ name }) => ({
      name,
      key: encodeKey([name]),
    }));
    const outer = indexes.find(({ key }) => isAtOrUnder(key, prefix));
    if (outer !== undefined)
      throw new TransferError('ENTRY_REFUSED', `the index ${outer.name} maintains that prefix`);
    const isSelected = (item: Item, nowMs: number): boolean => {
      if (item.kind === 'message') return true;
      this.#hasEntries = true;
      const index = indexes.find(({ key }) => isAtOrUnder(key, item.key));
      if (index) notes.add(`the keys under ${index.name} were left out: an index maintains them`);
      return index === undefined && (item.expireAtMs ?? Infinity) > nowMs;
    };
    return async function* (pages) {
      for await (const page of pages) {
        const nowMs = clock.wall();
        yield page.filter((item) => isSelected(item, nowMs));
      }
    };
  }

  async #compare(pages: Pages<Unit>): Promise<void> {
    const { clock, onProgress } = this.#options;
    for await (const page of pages) {
      const nowMs = clock.wall();
      for (const unit of page) {
        // Most entries are equal, and cost no `await`.
        if (unit.kind === 'entry' && this.#isEqual(unit)) {
          this.#found.entries += 1;
          continue;
        }
        validate(unit, nowMs);
        if (unit.kind === 'message') await this.#onMessage(unit);
        else if (unit.kind === 'chunk') await this.#onChunk(unit);
        else await this.#write(unit);
      }
      onProgress(this.#found);
    }
  }

  #isEqual(entry: Entry & { readonly parts?: readonly Entry[] }): boolean {
    const { held, value, parts } = entry;
    if (held === undefined || held.value.encoding !== value.encoding) return false;
    if (compareBytes(held.value.bytes, value.bytes) !== 0 || !this.#hasRightExpiry(entry))
      return false;
    return parts === undefined || parts.every((part) => this.#isEqual(part));
  }

  /** An expiry that a rule has given stays as it is (M-6). */
  #hasRightExpiry({ key, expireAtMs, held }: Keyed): boolean {
    if (expireAtMs === undefined && findRule(this.#options.expiries, key))
      return held?.expireAtMs !== undefined;
    return this.#source.hasOnlyValues === true || held?.expireAtMs === expireAtMs;
  }

  async #write(unit: Keyed, upload = 0): Promise<void> {
    const { expiries: rules, clock } = this.#options;
    this.#found.entries += 1;
    this.#found[unit.held ? 'changed' : 'missing'].add(unit);
    await this.#changes?.add({
      mutations: mutationsOf(unit, { upload, rules, nowMs: clock.wall() }),
      held: [unit, ...(unit.kind === 'entry' ? (unit.parts ?? []) : [])].map(({ held }) => held),
    });
  }

  async #onChunk(chunk: Chunk): Promise<void> {
    const isWritten = this.#changes !== undefined;
    const mayBeEqual = this.#hasRightExpiry(chunk);
    const blob = (this.#blob ??= new BlobCopy(this.#database, chunk, { mayBeEqual, isWritten }));
    await blob.add(chunk);
    if (!chunk.isLast) return;
    this.#blob = undefined;
    if (!blob.isDifferent) {
      this.#found.entries += 1;
      return;
    }
    await this.#write(chunk, blob.upload);
    // An idle upload is removed.
    await this.#changes?.flush();
  }

  async #onExtra(entries: readonly Entry[]): Promise<void> {
    const { deletes, discardsChanges, clock } = this.#options;
    if (deletes && !this.#hasEntries && !discardsChanges) {
      throw new TransferError(
        'SOURCE_CHANGED',
        'nothing was deleted, because the source is empty',
        'to empty the database too, add --discard-changes',
      );
    }
    for (const entry of entries) {
      if ((entry.expireAtMs ?? Infinity) <= clock.wall()) continue;
      this.#found.extra.add(entry);
      if (deletes)
        await this.#changes?.add({
          mutations: [{ kind: 'delete', key: entry.key }],
          held: [entry],
        });
    }
  }

  async #onMessage(message: Message): Promise<void> {
    this.#found.messages += 1;
    if (this.#messages?.match(message) !== false) return;
    if ((this.#found.missingMessages += 1) === 1) await this.#beforeMessages();
    await this.#changes?.add({ mutations: [], held: [], message });
  }

  async #removeMessages(): Promise<void> {
    this.#found.extraMessages = this.#messages?.unmatchedCount ?? 0;
    if (!this.#options.deletes || !this.#changes || this.#found.extraMessages === 0) return;
    await this.#beforeMessages();
    await this.#messages?.removeUnmatched(this.#database);
  }

  async #beforeMessages(): Promise<void> {
    if (this.#changes === undefined) return;
    await this.#changes.flush();
    await this.#ledger.forgetMessages();
  }
}

async function* noEntries(): Pages<Entry> {}

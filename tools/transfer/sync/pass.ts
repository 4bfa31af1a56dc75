/** One pass of an import that can be repeated: it compares the whole source with the database, and writes the differences. */
import { compareBytes } from '../../../base/byte-arrays.ts';
import { joinBlobs, requireWholeBlobs, type Chunk, type Unit } from '../blobs.ts';
import { listEntries, type Database } from '../database.ts';
import { TransferError } from '../errors.ts';
import { OldMarkers } from '../import/old-markers.ts';
import { SourceDefinitions } from '../import/source-definitions.ts';
import { SourceStamps } from '../import/source-stamps.ts';
import { validate } from '../import/validate.ts';
import { findRule, mutationsOf, type Keyed } from '../import/writes.ts';
import type { Entry, Message, Pages, Source } from '../item.ts';
import { BlobCopy } from './blob-copy.ts';
import { Changes } from './changes.ts';
import { SyncLedger, type Account } from './ledger.ts';
import { HeldMessages } from './messages.ts';
import type { SyncOptions } from './options.ts';
import { pair } from './pair.ts';
import { Selection } from './selection.ts';
import {
  Examples,
  findProblem,
  findWrittenMeanwhile,
  flagsOf,
  survey,
  writtenDuringPass,
  type Survey,
} from './survey.ts';
import { requireUnique } from './unique-source.ts';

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
  /** Those of the missing messages that the database had with another due time, or in another order. */
  movedMessages: number;
};

/** Rejects with `TransferError`, or with an error of the cluster. */
export async function syncItems(
  source: Source,
  database: Database,
  options: SyncOptions,
): Promise<Differences> {
  const pass = new Pass(source, database, await Selection.open(database, options), options);
  return await pass.run().finally(async () => await pass.close());
}

class Pass {
  readonly #source: Source;
  readonly #database: Database;
  readonly #options: SyncOptions;
  readonly #selection: Selection;
  readonly #ledger: SyncLedger;
  readonly #found: Differences = {
    entries: 0,
    messages: 0,
    missing: new Examples(),
    changed: new Examples(),
    extra: new Examples(),
    missingMessages: 0,
    extraMessages: 0,
    movedMessages: 0,
  };
  /** Undefined if the pass does not write. */
  #changes: Changes | undefined;
  /** Undefined if the pass leaves the queues alone. */
  #messages: HeldMessages | undefined;
  #blob: BlobCopy | undefined;
  /** The expiries that the database has may come from other rules, or from other clients. */
  #redoesExpiries = false;

  constructor(source: Source, database: Database, selection: Selection, options: SyncOptions) {
    this.#selection = selection;
    this.#source = source;
    this.#database = database;
    this.#options = options;
    this.#ledger = new SyncLedger(database.kv, options.prefix);
  }

  async run(): Promise<Differences> {
    const [source, database, ledger] = [this.#source, this.#database, this.#ledger];
    const { prefix, mode, notes, onWrite } = this.#options;
    const stamps = new SourceStamps(notes);
    if (mode !== 'verify') await ledger.load();
    if (prefix.length === 0) await this.#loadMessages();
    const surveyed = await survey(listEntries(database, prefix), ledger.account);
    if (mode !== 'verify') {
      const account = await this.#admit(surveyed);
      if (mode === 'write') {
        await ledger.begin(account);
        this.#changes = new Changes({
          database,
          ledger,
          stamps,
          surveyedIndex: surveyed.index,
          onWrite,
        });
      }
    }
    const ifExists = mode === 'verify' ? 'skip' : 'overwrite';
    const definitions = new SourceDefinitions(database, { ifExists, notes });
    const oldMarkers = new OldMarkers(database);
    if (mode === 'write') await oldMarkers.load();
    const read = oldMarkers.watch(this.#selection.read(source, surveyed.cuts, definitions));
    const selected = source.isRepeatable
      ? requireUnique(read, database, definitions, this.#options)
      : read;
    // Otherwise `pair` would take the chunks of the database's blob for extra entries, before the refusal.
    const pages = stamps.watch(requireWholeBlobs(selected));
    const held = listEntries(database, prefix);
    try {
      await this.#compare(joinBlobs(pair(pages, held, (extra) => this.#onExtra(extra))));
      await this.#changes?.finish();
      await this.#writeMessages();
    } catch (error) {
      await this.#changes?.stop();
      if (error instanceof TransferError && error.code === 'TARGET_CHANGED')
        await ledger.finish({ doubt: writtenDuringPass });
      throw error;
    }
    if (mode === 'write') await this.#finish(surveyed.index);
    await oldMarkers.remove();
    if (mode !== 'verify') await definitions.create({ isDryRun: mode === 'dryRun', onWrite });
    return this.#found;
  }

  async close(): Promise<void> {
    await this.#messages?.close();
  }

  async #loadMessages(): Promise<void> {
    const { notes, clock } = this.#options;
    if (this.#source.hasNoQueues !== true)
      this.#messages = await HeldMessages.load(this.#database, clock.wall());
    else if ((await this.#database.queues.stats()).some(({ messages }) => messages > 0))
      notes.add(
        'the source has no queues, so queued messages stay; kvorum queue purge removes them',
      );
  }

  /** Returns the account with which the pass begins. Throws if the pass could destroy what others have written (M-5). */
  async #admit(surveyed: Survey): Promise<Account> {
    const { count, sum, index } = surveyed;
    const source = ((await this.#source.identify?.()) ?? this.#source.name).slice(-200);
    const messages = this.#messages?.digest.toString();
    const account = { source, flags: flagsOf(this.#options), count, sum, index, messages };
    const problem = findProblem(surveyed, account, this.#ledger.account);
    if (problem === undefined) return account;
    this.#redoesExpiries = true;
    if (this.#options.discardsChanges)
      return { ...account, doubt: 'the last pass with --discard-changes did not finish' };
    throw new TransferError(
      'TARGET_CHANGED',
      `nothing was imported, because ${problem}`,
      'if the database is not in use, as after a rehearsal, add --discard-changes',
    );
  }

  /** The tally misses an entry with an expiry that another client has written before the pass's last commit. */
  async #finish(surveyedIndex: number): Promise<void> {
    const ledger = this.#ledger;
    const entries =
      ledger.commits.size > 0 ? listEntries(this.#database, this.#options.prefix) : [];
    const others = await findWrittenMeanwhile(entries, surveyedIndex, ledger.commits);
    const doubt = others.count > 0 ? writtenDuringPass : undefined;
    await ledger.finish({ messages: this.#messages?.digest.toString(), doubt });
    if (doubt !== undefined)
      throw new TransferError('TARGET_CHANGED', `during the pass, others wrote ${String(others)}`);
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
      onProgress('comparing', this.#found);
    }
  }

  #isEqual(entry: Entry & { readonly parts?: readonly Entry[] }): boolean {
    const { held, value, parts } = entry;
    if (held === undefined || held.value.encoding !== value.encoding) return false;
    // A text format has no version of V8's serialization, so a value that went through a text file may have another.
    const ignoresVersion = this.#options.mode === 'verify' && value.encoding === 'v8';
    const isSame =
      compareBytes(held.value.bytes, value.bytes) === 0 ||
      (ignoresVersion && differsInVersion(held.value.bytes, value.bytes));
    if (!isSame || !this.#hasRightExpiry(entry)) return false;
    return parts === undefined || parts.every((part) => this.#isEqual(part));
  }

  /** An expiry that a rule has given stays as it is (M-6). */
  #hasRightExpiry({ key, expireAtMs, held }: Keyed): boolean {
    if (expireAtMs === undefined && findRule(this.#options.expiries, key))
      return held?.expireAtMs !== undefined && !this.#redoesExpiries;
    const isUnknown = this.#source.hasNoExpiries === true && !this.#redoesExpiries;
    return isUnknown || held?.expireAtMs === expireAtMs;
  }

  async #write(unit: Keyed, upload = 0): Promise<void> {
    const { expiries: rules, clock } = this.#options;
    this.#found.entries += 1;
    this.#found[unit.held ? 'changed' : 'missing'].add(unit);
    await this.#changes?.put(unit, mutationsOf(unit, { upload, rules, nowMs: clock.wall() }));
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
    const { deletes, clock } = this.#options;
    if (deletes) this.#requireWholeSource();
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
    if ((await this.#messages?.match(message)) === false) this.#found.missingMessages += 1;
  }

  async #writeMessages(): Promise<void> {
    const [changes, { deletes, onWrite }] = [this.#changes, this.#options];
    Object.assign(this.#found, this.#messages?.countUnmatched());
    if (deletes && this.#found.extraMessages > 0) this.#requireWholeSource();
    if (changes === undefined) return;
    await this.#messages?.write({
      deletes,
      onCancel: async () => {
        onWrite();
        await this.#ledger.forgetMessages();
      },
      enqueue: async (messages) => await changes.enqueue(messages),
    });
  }

  /** Comes before each deletion. A source that can be partial is sorted first, so that is known by then. */
  #requireWholeSource(): void {
    const { notes, discardsChanges } = this.#options;
    if (notes.isPartial === true)
      throw new TransferError(
        'SOURCE_CHANGED',
        'nothing was deleted, because the source is only a part of its database',
      );
    if (!this.#selection.isSourceEmpty || discardsChanges) return;
    throw new TransferError(
      'SOURCE_CHANGED',
      'nothing was deleted, because the source is empty',
      'to empty the database too, add --discard-changes',
    );
  }
}

/** Node.js writes version 15, and Deno 16. */
function differsInVersion(a: Uint8Array, b: Uint8Array): boolean {
  const isKnown = [a, b].every(
    ([tag, version]) => tag === 0xff && (version === 15 || version === 16),
  );
  return isKnown && compareBytes(a.subarray(2), b.subarray(2)) === 0;
}

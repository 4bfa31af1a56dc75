/** One pass of an import that can be repeated: it compares the whole source with the database, and writes the differences. */
import { compareBytes } from '../../../base/byte-arrays.ts';
import { KvorumCallError } from '../../../client/core/index.ts';
import { joinBlobs, requireWholeBlobs, type Chunk, type Unit } from '../blobs.ts';
import { listEntries, type Database } from '../database.ts';
import { TransferError } from '../errors.ts';
import { findRule } from '../expiry-rules.ts';
import { OldMarkers } from '../import/old-markers.ts';
import { SourceDefinitions } from '../import/source-definitions.ts';
import { SourceStamps } from '../import/source-stamps.ts';
import { validate } from '../import/validate.ts';
import { mutationsOf, type Keyed } from '../import/writes.ts';
import type { Entry, Message, Pages, Source } from '../item.ts';
import { sourceOf, type Account } from './account.ts';
import { BlobCopy } from './blob-copy.ts';
import { Changes } from './changes.ts';
import { SpooledDifferences, requireMostKept } from './deletions.ts';
import { readOuterPass, SyncLedger } from './ledger.ts';
import { TargetMessages } from './messages.ts';
import type { SyncOptions } from './options.ts';
import { pair } from './pair.ts';
import { Renewals } from './renewals.ts';
import { Selection } from './selection.ts';
import { Examples, findProblem, flagsOf, survey, type Survey } from './survey.ts';
import { requireUnique } from './unique-source.ts';

const writtenDuringPass = 'others wrote keys during the last pass';

/** How the database differed from the source. A blob counts as one entry. */
type Differences = {
  /** Of the source. */
  entries: number;
  messages: number;
  expired: number;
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
  return await pass.run();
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
    expired: 0,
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
  #messages: TargetMessages | undefined;
  #blob: BlobCopy | undefined;
  /** The expiries that the database has may come from other rules, or from other clients. */
  #redoesExpiries = false;
  #allowsMassDelete = false;
  #renewals = new Renewals(undefined);

  constructor(source: Source, database: Database, selection: Selection, options: SyncOptions) {
    this.#selection = selection;
    this.#source = source;
    this.#database = database;
    this.#options = options;
    this.#ledger = new SyncLedger(database.kv, options.prefix, options.clock);
  }

  async run(): Promise<Differences> {
    const ledger = this.#ledger;
    const { mode, notes, onWait, onWrite } = this.#options;
    const definitions = new SourceDefinitions(this.#database, { ifExists: 'overwrite', notes });
    try {
      await ledger.open({ writes: mode === 'write', onWait });
      await this.#copy(definitions);
      await definitions.create({ isDryRun: mode === 'dryRun', onWrite });
    } catch (error) {
      // A cluster that does not respond would only delay the error.
      if (error instanceof KvorumCallError && (error.retryable || error.outcome === 'unknown'))
        ledger.abandon();
      await ledger.close().catch(() => undefined);
      throw error;
    } finally {
      await this.#messages?.close();
    }
    await ledger.close();
    return { ...this.#found, expired: this.#selection.expiredCount };
  }

  async #copy(definitions: SourceDefinitions): Promise<void> {
    const [source, database, ledger] = [this.#source, this.#database, this.#ledger];
    const { prefix, mode, expiries, onWrite } = this.#options;
    const stamps = new SourceStamps();
    const digest = prefix.length === 0 ? await this.#loadMessages() : undefined;
    const surveyed = await this.#survey((index) => index <= (ledger.account?.index ?? 0));
    ledger.begin(await this.#admit(surveyed, digest));
    const surveyedIndex = surveyed.index;
    if (mode === 'write')
      this.#changes = new Changes({ database, ledger, stamps, surveyedIndex, onWrite });
    const oldMarkers = new OldMarkers(database);
    if (mode === 'write') await oldMarkers.load();
    const read = oldMarkers.watch(this.#selection.read(source, surveyed.cuts, definitions));
    const selected = source.isRepeatable
      ? requireUnique(read, database, definitions, this.#options)
      : read;
    // Otherwise `pair` would take the chunks of the database's blob for extra entries, before the refusal.
    const pages = this.#renewals.watch(stamps.watch(requireWholeBlobs(selected)), expiries);
    try {
      for await (const page of this.#findDifferences(pages, surveyed))
        for (const unit of page)
          await (unit.kind === 'chunk' ? this.#onChunk(unit) : this.#write(unit));
      await this.#changes?.finish();
      await this.#writeMessages();
    } catch (error) {
      await this.#changes?.stop();
      if (this.#changes && error instanceof TransferError && error.code === 'TARGET_CHANGED')
        await ledger.amend({ doubt: writtenDuringPass });
      throw error;
    }
    if (mode === 'write') await this.#finish(surveyedIndex, this.#messages?.digest ?? digest);
    await oldMarkers.remove();
  }

  /** Returns their digest. Even if the pass leaves the queues alone, a new message shows that the database is in use. */
  async #loadMessages(): Promise<bigint> {
    const { notes, clock } = this.#options;
    const messages = await TargetMessages.load(this.#database, clock.wall());
    if (this.#source.hasNoQueues !== true) this.#messages = messages;
    else if (messages.counts.all > 0)
      notes.add(
        'the source has no queues, so queued messages stay; kvorum queue purge removes them',
      );
    return messages.digest;
  }

  async #survey(isKnown: (index: number) => boolean): Promise<Survey> {
    const { prefix, clock } = this.#options;
    const last = this.#ledger.account;
    return await survey(listEntries(this.#database, prefix), { last, isKnown, clock });
  }

  /** Returns the account with which the pass begins. Throws if the pass could destroy what others have written. */
  async #admit(surveyed: Survey, digest: bigint | undefined): Promise<Account> {
    const { prefix, settings = {}, discardsChanges, allowsMassDelete = false } = this.#options;
    const last = this.#ledger.account;
    const source = sourceOf((await this.#source.identify?.()) ?? this.#source.name);
    const now = { source, flags: flagsOf(this.#options), messages: digest?.toString() };
    const changesQueues = this.#messages !== undefined;
    const isNested = !last && (await readOuterPass(this.#database, prefix)) !== undefined;
    const problem = isNested
      ? 'the last pass over these keys had a shorter --prefix, or none'
      : findProblem(surveyed, { ...now, changesQueues }, last);
    if (problem !== undefined && !discardsChanges)
      throw new TransferError(
        'TARGET_CHANGED',
        `nothing was imported, because ${problem}`,
        'if the database is not in use, as after a rehearsal, add --discard-changes',
      );
    // A file with a new name needs --discard-changes too, and may be empty by mistake.
    const asSameSource = { ...now, source: last?.source ?? source, changesQueues };
    const isOnlyRenamed = problem !== undefined && !findProblem(surveyed, asSameSource, last);
    this.#allowsMassDelete = allowsMassDelete || (discardsChanges && !isOnlyRenamed);
    this.#redoesExpiries = problem !== undefined || last?.flags !== now.flags;
    this.#renewals = new Renewals(last?.seen);
    return {
      ...surveyed.tally,
      ...now,
      flags: this.#redoesExpiries ? '' : now.flags,
      settings,
      index: surveyed.index,
      seen: last?.seen,
      doubt: problem && 'the last pass with --discard-changes did not finish',
    };
  }

  /** Looks at the database again, because the pass's commits have raised the index above what others wrote meanwhile. */
  async #finish(surveyedIndex: number, digest: bigint | undefined): Promise<void> {
    const ledger = this.#ledger;
    const { commits } = ledger;
    const after =
      commits.size > 0
        ? await this.#survey((index) => index <= surveyedIndex || commits.has(index))
        : undefined;
    await ledger.amend({
      ...after?.tally,
      flags: flagsOf(this.#options),
      messages: digest?.toString(),
      seen: this.#renewals.seen,
      doubt: after?.changes && writtenDuringPass,
    });
    if (after?.changes !== undefined)
      throw new TransferError('TARGET_CHANGED', `during the pass, ${after.changes}`);
  }

  /** A pass that could delete too much reads its whole source before it writes. */
  #findDifferences(pages: Pages, surveyed: Survey): Pages<Keyed> {
    const { prefix, deletes } = this.#options;
    const compare = (onExtra: (entries: readonly Entry[]) => Promise<void>): Pages<Keyed> =>
      this.#compare(joinBlobs(pair(pages, listEntries(this.#database, prefix), onExtra)));
    const onExtra = async (entries: readonly Entry[]): Promise<void> =>
      await this.#onExtra(entries);
    const messages = this.#messages;
    const queued = messages?.counts.all ?? 0;
    if (!deletes || this.#allowsMassDelete || surveyed.count + queued === 0)
      return compare(onExtra);
    const differences = new SpooledDifferences();
    const check = (): void => {
      const { isSourceEmpty } = this.#selection;
      const { all = 0, delayed = 0, delayedInSource = 0 } = messages?.counts ?? {};
      // The old application handles its due messages, so their absence shows no fault.
      const lost = isSourceEmpty ? all : Math.max(0, delayed - delayedInSource);
      if (differences.extraCount + lost > 0) this.#requireWholeSource();
      const entries = { lost: differences.extraCount, of: surveyed.count };
      requireMostKept(entries, { lost, of: isSourceEmpty ? all : delayed }, isSourceEmpty);
    };
    return differences.release(
      compare(async (entries) => await differences.addExtra(entries)),
      check,
      onExtra,
    );
  }

  /** Yields the entries that differ, and the chunks of all blobs. */
  async *#compare(pages: Pages<Unit>): Pages<Keyed> {
    const { clock, onProgress } = this.#options;
    for await (const page of pages) {
      const nowMs = clock.wall();
      const different: Keyed[] = [];
      for (const unit of page) {
        if (unit.kind === 'entry' || (unit.kind === 'chunk' && unit.isLast))
          this.#found.entries += 1;
        if (unit.kind === 'entry' && this.#isEqual(unit)) continue;
        validate(unit, nowMs);
        if (unit.kind === 'message') await this.#onMessage(unit);
        else different.push(unit);
      }
      yield different;
      onProgress('comparing', this.#found);
    }
  }

  #isEqual(entry: Entry & { readonly parts?: readonly Entry[] }): boolean {
    const { target, value, parts } = entry;
    if (target === undefined || target.value.encoding !== value.encoding) return false;
    if (compareBytes(target.value.bytes, value.bytes) !== 0 || !this.#hasRightExpiry(entry))
      return false;
    return parts === undefined || parts.every((part) => this.#isEqual(part));
  }

  /** A lifetime that a rule has given begins again only if the source has written the entry again. */
  #hasRightExpiry(unit: Keyed): boolean {
    const { key, expireAtMs, target } = unit;
    if (expireAtMs !== undefined || findRule(this.#options.expiries, key)?.ms === undefined)
      return target?.expireAtMs === expireAtMs;
    return (
      target?.expireAtMs !== undefined && !this.#redoesExpiries && !this.#renewals.isRenewed(unit)
    );
  }

  async #write(unit: Keyed, upload = 0): Promise<void> {
    const { expiries: rules, clock } = this.#options;
    this.#found[unit.target ? 'changed' : 'missing'].add(unit);
    await this.#changes?.put(unit, mutationsOf(unit, { upload, rules, nowMs: clock.wall() }));
  }

  async #onChunk(chunk: Chunk): Promise<void> {
    const isWritten = this.#changes !== undefined;
    const mayBeEqual = this.#hasRightExpiry(chunk);
    const blob = (this.#blob ??= new BlobCopy(this.#database, chunk, { mayBeEqual, isWritten }));
    await blob.add(chunk);
    if (!chunk.isLast) return;
    this.#blob = undefined;
    if (!blob.isDifferent) return;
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
          targets: [entry],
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
    if (this.#options.notes.isPartial === true)
      throw new TransferError(
        'SOURCE_CHANGED',
        'nothing was deleted, because the source is only a part of its database',
      );
  }
}

/** Follows a replay of the backup. The replayed state's change log says what each commit did, and a view what it overwrote. */
import { formatVersionstamp, versionstampAt, versionstampWithin } from '../../api/model/index.ts';
import { asLogIndex, type LogIndex } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import type { Entry } from '../../raft/index.ts';
import { numberOfDatabase, type RestoreSource } from '../../storage/backup/restore/index.ts';
import {
  bytesOfText,
  decodeCommand,
  decodeRecord,
  findViewedBlob,
  pagesOf,
  recordExpiresAt,
  textOfBytes,
} from '../../storage/index.ts';
import type {
  AtomicCommand,
  CommittedChanges,
  KvStateMachine,
  ReadView,
  StoredEntry,
  ViewedBlob,
} from '../../storage/index.ts';
import { isBlobPart } from '../transfer/index.ts';
import { decodeMark, type Mark } from './mark.ts';
import { rangeOfKey, untilOf, type KeyRange, type UndoRecords } from './records.ts';

export type Selection = {
  readonly database: string;
  /** The encoded keys under the prefix, or the one key. */
  readonly range: KeyRange;
  /** In log time. `toMs` is exclusive. */
  readonly fromMs: number;
  readonly toMs: number;
  /** Selects only the commits that deleted, or that set, something in the range. */
  readonly only: 'deletes' | 'sets' | undefined;
  /** Unties the keys of every commit. */
  readonly isPartial: boolean;
};

export const wholeDatabase: KeyRange = { start: new Uint8Array(), end: Uint8Array.of(0xff) };
const scanLimit = { countMax: 1000, bytesMax: 1024 * 1024 };

/** The state before an entry that may have selected commits. */
type Earlier = {
  readonly view: ReadView;
  readonly address: Parameters<typeof findViewedBlob>[1];
  /** What the entry's earlier commits wrote, by key. Such separate commits store no blobs. */
  readonly written: Map<string, string | undefined>;
  /** The chunks of inline blobs, which come back as a part of their blob. */
  readonly chunkKeys: Set<string>;
};

/** What a selected write has replaced. */
type Replaced = { readonly before: StoredEntry | undefined; readonly blob: ViewedBlob | undefined };
type TextRange = { readonly start: string; readonly end: string };

export class Recorder {
  readonly #selection: Selection;
  readonly #range: TextRange;
  readonly #records: UndoRecords;
  /** The state just before the span. Undefined until the replay gets there. */
  #begin: { readonly index: LogIndex; readonly database: number | undefined } | undefined;

  constructor(selection: Selection, records: UndoRecords) {
    this.#selection = selection;
    this.#range = {
      start: textOfBytes(selection.range.start),
      end: textOfBytes(selection.range.end),
    };
    this.#records = records;
  }

  /** The source's full backup must precede the span, and the replay must go to the source's end. */
  follow(source: RestoreSource): RestoreSource {
    const split = this.#split.bind(this);
    return {
      readsChanges: true,
      openFull: async () => await source.openFull(),
      async *openSegments(machine) {
        for await (const segment of source.openSegments(machine))
          yield { ...segment, batches: split(segment.batches, machine) };
      },
    };
  }

  /** Returns true if the database got other data, or arrived from another group, after the span began. */
  isReplaced(machine: KvStateMachine): boolean {
    if (this.#begin === undefined) return false;
    const database = numberOfDatabase(machine, this.#selection.database);
    if (database === undefined || (this.#begin.database ?? database) !== database) return true;
    return machine.catalog.slots.replacedAt(database) > this.#begin.index;
  }

  /** The replay has applied each batch when it asks for the next. */
  async *#split(
    batches: AsyncIterable<readonly Entry[]>,
    machine: KvStateMachine,
  ): AsyncGenerator<readonly Entry[]> {
    const { fromMs, toMs } = this.#selection;
    for await (const batch of batches) {
      const fresh = batch.filter(({ index }) => index > machine.lastApplied);
      let next = 0;
      for (const entry of fresh) {
        const time = Math.max(entry.stampedAt, machine.now);
        if (this.#begin === undefined) {
          if (time < fromMs) {
            next += 1;
            continue;
          }
          if (next > 0) yield fresh.slice(0, next);
          const database = numberOfDatabase(machine, this.#selection.database);
          this.#begin = { index: machine.lastApplied, database };
        }
        yield* this.#applyOne(entry, time < toMs, machine);
      }
      if (this.#begin === undefined && fresh.length > 0) yield fresh;
    }
  }

  async *#applyOne(
    entry: Entry,
    isInSpan: boolean,
    machine: KvStateMachine,
  ): AsyncGenerator<readonly Entry[]> {
    const database = numberOfDatabase(machine, this.#selection.database);
    if (database === undefined || (!isInSpan && this.#records.commitCount === 0)) {
      yield [entry];
      return;
    }
    const command = commitOf(entry, database);
    const mark = command?.idempotency && decodeMark(command.idempotency.key);
    const address = machine.catalog.slots.addressOf(database);
    const view = isInSpan && command !== undefined ? machine.openView() : undefined;
    try {
      yield [entry];
      const earlier = view && { view, address, written: new Map(), chunkKeys: new Set<string>() };
      const range = { slot: address.slot, ...wholeDatabase };
      const found = machine.changes.read(range, asLogIndex(entry.index - 1));
      invariant(found.kind === 'changes', 'the change log lacks the last entry');
      const index = asLogIndex(machine.catalog.slots.stampAt(database, entry.index));
      for (const commit of found.commits) {
        const { order, changes } = commit;
        const stamp = formatVersionstamp(
          order === undefined ? versionstampAt(index) : versionstampWithin(index, order),
        );
        // An undo within the span only cancels what it has undone. Taken back first, it would repeat the mistake.
        const isCancelling = mark !== undefined && this.#records.hasCommit(mark.before);
        if (earlier !== undefined && !isCancelling && this.#selects(commit))
          await this.#addSelected(commit, { stamp, mark }, earlier);
        else this.#addOther(commit, stamp, mark);
        for (const { key, record } of changes) earlier?.written.set(key, record);
      }
    } finally {
      view?.close();
    }
  }

  #selects({ changes, deletedRanges = [] }: CommittedChanges): boolean {
    const { only } = this.#selection;
    const { start, end } = this.#range;
    if (only !== 'sets' && deletedRanges.some((each) => overlaps(each, this.#range))) return true;
    // Setting a blob deletes the chunks of the previous one, and is no deletion for that.
    return changes.some(
      ({ key, record }) =>
        key >= start &&
        key < end &&
        only !== (record === undefined ? 'sets' : 'deletes') &&
        !isBlobPart(bytesOfText(key)),
    );
  }

  #addOther({ changes, deletedRanges = [] }: CommittedChanges, stamp: string, mark?: Mark): void {
    const records = this.#records;
    if (records.commitCount === 0) return;
    for (const deleted of deletedRanges) records.addOther(stamp, bytesOfRange(deleted));
    for (const { key, isExpired } of changes) {
      // An expiry only follows from the key's last write, and may be the very mistake.
      if (isExpired) continue;
      if (mark === undefined) records.addOther(stamp, rangeOfKey(bytesOfText(key)));
      else records.addUndoing(stamp, bytesOfText(key), mark.before);
    }
  }

  async #addSelected(
    { changes, deletedRanges = [] }: CommittedChanges,
    { stamp, mark }: { readonly stamp: string; readonly mark: Mark | undefined },
    earlier: Earlier,
  ): Promise<void> {
    const { view, address, written } = earlier;
    const { database } = address;
    this.#records.addCommit(stamp);
    const named = new Map<string, Replaced & { readonly afterUntil: number }>();
    for (const { key, record } of changes) {
      const entry = written.has(key)
        ? entryOf(written.get(key))
        : await view.get(database, bytesOfText(key));
      const afterUntil = untilOf(record ? { expiresAt: recordExpiresAt(record) } : undefined);
      named.set(key, { afterUntil, ...(await findReplaced(key, entry, earlier)) });
    }
    for (const deleted of deletedRanges) {
      const scan = view.scan({ database, ...this.#clip(deleted, stamp), reverse: false });
      const write = { stamp, isTied: false, afterUntil: 0 };
      for await (const page of pagesOf(scan, scanLimit))
        for (const { key, record } of page)
          if (!named.has(key))
            await this.#addWrite(write, key, await findReplaced(key, entryOf(record), earlier));
    }
    // These come last, so that a pass knows whether they stay before it gets to the ranges.
    const isTied = !this.#selection.isPartial && mark?.isTied !== false;
    for (const [key, { afterUntil, ...replaced }] of named)
      await this.#addWrite({ stamp, isTied, afterUntil }, key, replaced);
  }

  /** Returns the part of a deleted range that comes back. An undo of one prefix must not restore a whole database. */
  #clip(deleted: TextRange, stamp: string): KeyRange {
    if (!overlaps(deleted, this.#range)) return bytesOfRange(deleted);
    const start = deleted.start > this.#range.start ? deleted.start : this.#range.start;
    const end = deleted.end < this.#range.end ? deleted.end : this.#range.end;
    this.#records.addOther(stamp, bytesOfRange({ start: deleted.start, end: start }));
    this.#records.addOther(stamp, bytesOfRange({ start: end, end: deleted.end }));
    return bytesOfRange({ start, end });
  }

  async #addWrite(
    write: { readonly stamp: string; readonly isTied: boolean; readonly afterUntil: number },
    text: string,
    { before, blob }: Replaced,
  ): Promise<void> {
    const key = bytesOfText(text);
    // A chunk that needs no write would only be counted as a key that the user has never seen.
    if (before === undefined && write.afterUntil === 0 && isBlobPart(key)) return;
    await this.#records.addSelected({ key, ...write }, before, blob);
  }
}

async function findReplaced(
  key: string,
  entry: StoredEntry | undefined,
  { view, address, chunkKeys }: Earlier,
): Promise<Replaced> {
  const before = chunkKeys.delete(key) ? undefined : entry;
  const blob = before && (await findViewedBlob(view, address, bytesOfText(key), before));
  for (const chunkKey of blob?.chunkKeys ?? []) chunkKeys.add(textOfBytes(chunkKey));
  return { before, blob };
}

function overlaps(a: TextRange, b: TextRange): boolean {
  return a.start < b.end && a.end > b.start;
}

function bytesOfRange({ start, end }: TextRange): KeyRange {
  return { start: bytesOfText(start), end: bytesOfText(end) };
}

/** Returns undefined for what a client did not commit to the database, such as an expiry or an undelivered message. */
function commitOf(entry: Entry, database: number): AtomicCommand | undefined {
  const command = entry.kind === 'normal' ? decodeCommand(entry.command) : undefined;
  return command?.kind === 'atomic' && command.database === database ? command : undefined;
}

function entryOf(record: string | undefined): StoredEntry | undefined {
  return record === undefined ? undefined : decodeRecord(record);
}

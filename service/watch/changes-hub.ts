/**
 * Serves change streams from this node's change log.
 *
 *   a key is written           it is recorded; soon after, one search per reader checks the reader's range
 *   outside the range          the reader is not woken; its next keepalive reports the progress
 *   inside the range           the reader becomes due, waits in the fair queue, and reads from its position
 *   the reader is far behind   it reads chunk by chunk at its own pace, and yields to other work in between
 *   its position has expired   it gets a resync event, which ends the stream
 *   its database is replaced   likewise
 *   its position was lost      likewise: versionstamps have jumped over that position (N-10)
 *   its database moves         it fails at the seal, and gets a resync from the next owner, which has no earlier changes
 *   a range is deleted         a resync, after all earlier commits, unless it has asked for range deletions
 *   it starts at a time        that time becomes a position, or a resync if commits since then may be missing
 *   it is inside an index      it fails, because the log has only stored entries
 *
 * A reader is only a position in the log. It buffers nothing, so a slow one costs no extra memory, and it can neither
 * repeat nor miss a commit.
 */
import { asLogIndex, type DatabaseNumber, type LogIndex } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { FairShare } from '../../base/fair-share.ts';
import type {
  CatalogReads,
  ChangeReads,
  ChangesRead,
  CommittedChanges,
  SlotRange,
  WatchedRanges,
} from '../../storage/index.ts';
import type {
  ChangesParams,
  ChangesPort,
  ChangesReader,
  ChangeStreamEvent,
  ResyncReason,
  RetainedChanges,
} from '../ports/changes.ts';
import type { Gateway } from '../ports/gateway.ts';
import {
  ChangesOffError,
  DivergedError,
  InvalidRequestError,
  NoLeaderError,
  OverloadedError,
  TooStaleError,
  changeReadersMax,
  changesMessageBytes,
  watchGapMs,
} from '../../api/index.ts';
import { requireServed } from '../kv/served-state.ts';
import type { Waiter } from './wait-queue.ts';
import { WaitQueue } from './wait-queue.ts';

/** Work units. A reader that is behind takes a whole turn: one chunk of the change log is about a millisecond. */
const work = { behind: 1024, message: 32, perMs: 1000 };
/** The gap between matches grows with the readers, so that their messages take a bounded share of the node's time. */
const gapMsPerReader = 0.1;
const gapMsMin = 1;

export type ChangesHubDeps = {
  readonly clock: Clock;
  readonly gateway: Pick<Gateway, 'state' | 'isDiverged' | 'lacksState' | 'reads'>;
  readonly watchedRanges: WatchedRanges;
  readonly changes: () => ChangeReads;
  readonly catalog: () => Pick<CatalogReads, 'version' | 'slots' | 'find'>;
};

type Reader = {
  readonly database: DatabaseNumber;
  readonly waiter: Waiter;
  /** The last that had its database's data, for the stamps in its events. */
  slots: CatalogReads['slots'];
  /** The log has been read up to this index. */
  position: LogIndex;
  /** The stream ends once the position has reached this index. */
  readonly end: number;
  /** Commits up to this index were delivered, and the consumer has requested more. */
  delivered: LogIndex;
  /** How long its last read took, as an estimate for the next. */
  readMs: number;
};

/** A read of the change log, with all that its result depends on. */
type SharedRead = {
  readonly changes: ChangeReads;
  readonly newest: LogIndex;
  readonly range: SlotRange;
  readonly after: LogIndex;
  readonly found: ChangesRead;
};

type SlotParams = Omit<ChangesParams, 'range'> & { readonly range: SlotRange };

export class ChangesHub implements ChangesPort {
  readonly #deps: ChangesHubDeps;
  readonly #queue: WaitQueue;
  readonly #readers = new FairShare(changeReadersMax);
  /** Writes up to this index were matched against all ranges, so a reader that is not due has missed none. */
  #matchedUpTo: LogIndex;
  #matchedAt = -Infinity;
  #timer: Timer | undefined;
  #lastRead: SharedRead | undefined;

  constructor(deps: ChangesHubDeps) {
    const { clock, catalog, watchedRanges } = deps;
    this.#deps = deps;
    this.#queue = new WaitQueue({
      clock,
      catalog,
      onTurn: () => undefined,
      reads: deps.gateway.reads,
    });
    this.#matchedUpTo = deps.changes().newest;
    watchedRanges.onMarked(() => this.#matchSoon());
  }

  get readerCount(): number {
    return this.#queue.size;
  }

  readerCountOf(database: DatabaseNumber): number {
    return this.#readers.heldBy(database, undefined);
  }

  get databases(): Iterable<number> {
    return this.#readers.owners;
  }

  read(params: ChangesParams): ChangesReader {
    let reader: Reader | undefined;
    const events = this.#stream(params, (opened) => {
      reader = opened;
    });
    const deliveredUpTo = (): LogIndex =>
      reader === undefined
        ? (params.since ?? asLogIndex(0))
        : this.#stampOf(reader, this.#deliveredUpTo(reader));
    return {
      events,
      get deliveredUpTo() {
        return deliveredUpTo();
      },
    };
  }

  /** See `WatchHub.onDiverged`. */
  onDiverged(): void {
    if (this.#deps.gateway.isDiverged) this.#queue.makeAllDue();
  }

  /** See `WatchHub.onApplied`. */
  onApplied(): void {
    this.#queue.onApplied();
  }

  /** See `WatchHub.stop`. */
  stop(): void {
    this.#timer?.cancel();
    this.#queue.stop();
  }

  async *#stream(
    asked: ChangesParams,
    onOpen: (reader: Reader) => void,
  ): AsyncGenerator<ChangeStreamEvent, void, undefined> {
    const { slots } = this.#deps.catalog();
    const { database } = asked.range;
    const since =
      asked.since === undefined ? undefined : asLogIndex(slots.indexAt(database, asked.since));
    const params = { ...asked, since, range: inSlot(asked.range, slots) };
    const { signal, checkAccess, isCaughtUp, sinceMs, untilNow = false } = params;
    const begin = this.#requireChangeLog(database);
    if (untilNow && !isCaughtUp) throw new NoLeaderError();
    if (since !== undefined && since > begin.newest) {
      // Without a read barrier, this node may simply be behind.
      if (!isCaughtUp) throw TooStaleError.notReached();
      yield this.#resync('neverReached', database);
      return;
    }
    const start = sinceMs === undefined ? since : this.#findTime(asked, sinceMs);
    const end = untilNow ? begin.newest : Infinity;
    const { reader, close } = this.#open(asked, start ?? begin.newest, end);
    const { waiter } = reader;
    onOpen(reader);
    const recheckAccess = (): void => {
      waiter.needsAccessCheck = false;
      checkAccess?.();
      requireServed(this.#deps.gateway.state, database);
    };
    signal.addEventListener('abort', close);
    try {
      recheckAccess();
      this.#requireStored(asked);
      // A resync comes before any progress, which would tell the client that this node can continue the feed.
      if (this.#isReplaced(reader)) {
        yield this.#resync('replaced', database);
        return;
      }
      if (this.#isForgotten(reader) || wasJumpedOver(asked, reader)) {
        yield this.#resync(this.#isForgotten(reader) ? 'windowPassed' : 'neverReached', database);
        return;
      }
      const retained = this.#retainedOf(database);
      if (sinceMs !== undefined && sinceMs < retained.oldestMs) {
        const isReplaced = slots.replacedAt(database) === this.#oldestOf(database);
        yield this.#resync(isReplaced ? 'replaced' : 'windowPassed', database);
        return;
      }
      const first = findUnwantedAtStart(params, begin);
      if (first !== undefined) {
        yield this.#resync('rangeDeleted', database, this.#stampOf(reader, first.index));
        return;
      }
      if (reader.position >= begin.oldest) {
        const upTo = this.#stampOf(reader, reader.position);
        const isLast = reader.position >= end;
        yield { kind: 'commits', commits: [], upTo, retained, isLast };
        if (isLast) return;
      }
      while (!signal.aborted && (await this.#whenCalled(reader))) {
        if (waiter.needsAccessCheck) {
          recheckAccess();
          if (!waiter.isDue && !this.#isReplaced(reader)) continue;
        }
        this.#requireStored(asked);
        // Cleared before the read, in the same turn, so that any later write makes the reader due again.
        waiter.isDue = false;
        const next = await this.#readBatch(params, reader);
        const { position } = reader;
        if (next.kind === 'commits' && next.commits.length === 0 && position < end) {
          reader.delivered = position;
          continue;
        }
        const unwanted = next.kind === 'commits' ? findUnwanted(params, next.commits) : undefined;
        if (next.kind === 'commits' && unwanted !== undefined) {
          yield* this.#endBefore(reader, unwanted, next.commits);
          return;
        }
        if (next.kind === 'commits') this.#countReads(reader, next.commits);
        yield next;
        if (next.kind === 'resync' || position >= end) return;
        reader.delivered = position;
      }
    } finally {
      signal.removeEventListener('abort', close);
      close();
    }
  }

  async #whenCalled({ waiter, readMs }: Reader): Promise<boolean> {
    const caughtUp = work.message + work.perMs * readMs;
    return await this.#queue.whenCalled(waiter, waiter.isDue ? work.behind : caughtUp);
  }

  /** Yields the commits before a range deletion, then the resync that replaces it. */
  *#endBefore(
    reader: Reader,
    deletion: CommittedChanges,
    found: readonly CommittedChanges[],
  ): Generator<ChangeStreamEvent, void, undefined> {
    const commits = found.slice(0, found.indexOf(deletion));
    this.#countReads(reader, commits);
    yield { kind: 'commits', commits, upTo: asLogIndex(deletion.index - 1) };
    yield this.#resync('rangeDeleted', reader.database, deletion.index);
  }

  #countReads({ waiter }: Reader, commits: readonly CommittedChanges[]): void {
    const count = commits.reduce((sum, { changes }) => sum + changes.length, 0);
    this.#deps.gateway.reads.add(waiter, count);
  }

  /** Reads about one message of commits from the reader's position. The reader stays due if more remain. */
  async #readBatch(
    { range, signal, checkAccess }: SlotParams,
    reader: Reader,
  ): Promise<Extract<ChangeStreamEvent, { kind: 'commits' | 'resync' }>> {
    const { clock } = this.#deps;
    const commits: CommittedChanges[] = [];
    let characters = 0;
    for (;;) {
      const fetching = this.#deps.changes().fetch(range, reader.position);
      if (fetching !== undefined) {
        await fetching;
        checkAccess?.();
      }
      const changes = this.#requireChangeLog(reader.database);
      if (reader.position > changes.newest) throw TooStaleError.stateIsLost();
      if (this.#isReplaced(reader)) return this.#resync('replaced', reader.database);
      if (this.#isForgotten(reader)) return this.#resync('windowPassed', reader.database);
      const startedAt = clock.monotonic();
      const found = this.#readShared(changes, range, reader);
      reader.readMs = clock.monotonic() - startedAt;
      if (found.kind === 'compacted') {
        // Delivers the commits found so far first; the resync follows in the next turn.
        if (commits.length === 0) {
          return this.#resync('windowPassed', reader.database);
        }
        reader.waiter.isDue = true;
        break;
      }
      commits.push(...found.commits);
      characters += found.characters;
      reader.position = found.upTo;
      if (reader.position >= Math.min(changes.newest, reader.end) || signal.aborted) break;
      if (characters >= changesMessageBytes) {
        reader.waiter.isDue = true;
        break;
      }
      // Through the queue, or every reader that is behind would read a chunk in each turn.
      reader.waiter.isDue = true;
      if (!(await this.#whenCalled(reader))) break;
      reader.waiter.isDue = false;
      // The range had no commits so far, which still counts as progress.
      if (commits.length === 0) reader.delivered = reader.position;
    }
    const upTo = this.#stampOf(reader, reader.position);
    return { kind: 'commits', commits, upTo, isLast: reader.position >= reader.end };
  }

  /** Readers of one range that have caught up run in a row, and get the same commits. Their message is encoded once. */
  #readShared(changes: ChangeReads, range: SlotRange, reader: Reader): ChangesRead {
    const after = reader.position;
    const { newest } = changes;
    const last = this.#lastRead;
    const isSame = last?.changes === changes && last.newest === newest && last.after === after;
    if (isSame && isSameRange(last.range, range)) return last.found;
    const found = stampCommits(changes.read(range, after), (index) => this.#stampOf(reader, index));
    this.#lastRead = { changes, newest, range, after, found };
    return found;
  }

  #resync(reason: ResyncReason, database: DatabaseNumber, from?: LogIndex): ChangeStreamEvent {
    const retained = this.#retainedOf(database);
    return from === undefined
      ? { kind: 'resync', reason, ...retained }
      : { kind: 'resync', reason, oldest: from, newest: retained.newest };
  }

  #retainedOf(database: DatabaseNumber): RetainedChanges {
    const changes = this.#requireChangeLog(database);
    const catalog = this.#deps.catalog();
    const { slots } = catalog;
    const oldest = this.#oldestOf(database);
    const lostMs = changes.timeBoundOf(oldest);
    // What the log lacks from before a database was created is no gap in that database's history.
    const isYounger =
      slots.replacedAt(database) === 0 && (catalog.find(database)?.createdAt ?? 0) > lostMs;
    return {
      oldest: asLogIndex(slots.stampAt(database, oldest)),
      oldestMs: oldest === 0 || isYounger ? 0 : lostMs + 1,
      newest: asLogIndex(slots.stampAt(database, changes.newest)),
    };
  }

  /** Returns the lowest position from which a reader of the database gets no resync. */
  #oldestOf(database: DatabaseNumber): LogIndex {
    const { slots } = this.#deps.catalog();
    const { oldest } = this.#deps.changes();
    return asLogIndex(Math.max(oldest, slots.knownFrom(database), slots.replacedAt(database)));
  }

  #findTime({ range, isCaughtUp }: ChangesParams, timeMs: number): LogIndex {
    const { gateway, changes } = this.#deps;
    // A node that is behind would start the feed too early.
    if (!isCaughtUp && timeMs > gateway.state.now) throw new NoLeaderError();
    return asLogIndex(Math.max(changes().findTime(timeMs), this.#oldestOf(range.database)));
  }

  /** A position never passes a replacement, so a client that resumes on another node learns of it too. */
  #isReplaced({ database, position }: Reader): boolean {
    return position < this.#deps.catalog().slots.replacedAt(database);
  }

  #isForgotten({ database, position }: Reader): boolean {
    return position < this.#deps.catalog().slots.knownFrom(database);
  }

  #stampOf(reader: Reader, index: LogIndex): LogIndex {
    const { database } = reader;
    const { slots } = this.#deps.catalog();
    if (slots !== reader.slots && index >= slots.knownFrom(database)) {
      const isSameData = slots.replacedAt(database) === reader.slots.replacedAt(database);
      if (isSameData && this.#deps.gateway.state.serves(database)) reader.slots = slots;
    }
    return asLogIndex(reader.slots.stampAt(database, index));
  }

  #deliveredUpTo(reader: Reader): LogIndex {
    const { isDue, callee } = reader.waiter;
    // The indexes after a seal belong to the next owner's commits.
    if (!this.#deps.gateway.state.serves(reader.database)) return reader.delivered;
    const isIdle = callee !== undefined && !isDue && !this.#isReplaced(reader);
    return isIdle && this.#matchedUpTo > reader.delivered ? this.#matchedUpTo : reader.delivered;
  }

  #requireStored({ range }: ChangesParams): void {
    const { state } = this.#deps.gateway;
    const skipped = state.findSkippedIndex(range);
    if (skipped !== undefined)
      throw new InvalidRequestError(
        `The range has one bound inside index "${skipped}", so its feed would report unrelated entries; follow the prefix that the index covers, or use a live list`,
      );
    const index = state.indexOfRange(range);
    if (index === undefined) return;
    throw new InvalidRequestError(
      `Index "${index.name}" has no change feed or prefix watch; follow the prefix that it covers, or watch single keys of the index`,
    );
  }

  #requireChangeLog(database: DatabaseNumber): ChangeReads {
    const { gateway, changes } = this.#deps;
    if (gateway.isDiverged) throw new DivergedError();
    if (gateway.lacksState) throw TooStaleError.stateIsLost();
    requireServed(gateway.state, database);
    const found = changes();
    if (!found.isEnabled) throw new ChangesOffError();
    return found;
  }

  #open(
    { range, user }: ChangesParams,
    position: LogIndex,
    end: number,
  ): { readonly reader: Reader; readonly close: () => void } {
    const { database } = range;
    if (!this.#readers.hasRoom(database, 1, user)) {
      throw new OverloadedError(
        `too many change streams on this node: this ${user === undefined ? 'database' : 'user'} is at its share of ${changeReadersMax}; read on another node`,
      );
    }
    this.#readers.add(database, 1, user);
    const reader: Reader = {
      database,
      waiter: this.#queue.join({ database, user }, 0),
      slots: this.#deps.catalog().slots,
      position,
      end,
      delivered: position,
      readMs: 0,
    };
    const stored = inSlot(range, reader.slots);
    const marks = this.#deps.watchedRanges.watch(stored, () => {
      // An idle reader has missed nothing before this write, so it skips ahead.
      reader.delivered = this.#deliveredUpTo(reader);
      if (reader.delivered > reader.position) reader.position = reader.delivered;
      this.#queue.makeDue(reader.waiter);
    });
    const close = (): void => {
      if (!this.#queue.leave(reader.waiter)) return;
      this.#readers.add(database, -1, user);
      marks.close();
    };
    return { reader, close };
  }

  /** Schedules the matching of writes to ranges: immediately after an idle period, otherwise once per gap. */
  #matchSoon(): void {
    const { clock } = this.#deps;
    const gapMs = Math.min(Math.max(gapMsMin, gapMsPerReader * this.#queue.size), watchGapMs);
    const delayMs = this.#matchedAt + gapMs - clock.monotonic();
    if (delayMs <= 0) clock.soon(() => this.#matchRanges());
    else this.#timer ??= clock.after(Math.max(1, delayMs), () => this.#matchRanges());
  }

  #matchRanges(): void {
    const { clock, watchedRanges, changes } = this.#deps;
    this.#timer = undefined;
    this.#matchedAt = clock.monotonic();
    watchedRanges.takeMarks();
    this.#matchedUpTo = changes().newest;
  }
}

function inSlot(
  { database, start, end }: ChangesParams['range'],
  slots: Reader['slots'],
): SlotRange {
  return { slot: slots.of(database), start, end };
}

function isSameRange(a: SlotRange, b: SlotRange): boolean {
  const differences = Buffer.compare(a.start, b.start) || Buffer.compare(a.end, b.end);
  return a.slot === b.slot && differences === 0;
}

/** Returns true if no entry of this log has the client's versionstamp. The versionstamp 0 precedes every log. */
function wasJumpedOver(
  { since = asLogIndex(0), isWithinEntry }: ChangesParams,
  { slots, database, position }: Reader,
): boolean {
  const ahead = isWithinEntry === true ? 1 : 0;
  return since > 0 && slots.stampAt(database, position + ahead) !== since + ahead;
}

function stampCommits(found: ChangesRead, stampOf: (index: LogIndex) => LogIndex): ChangesRead {
  if (found.kind === 'compacted' || stampOf(found.upTo) === found.upTo) return found;
  const commits = found.commits.map((commit) => ({ ...commit, index: stampOf(commit.index) }));
  return { ...found, commits };
}

/** Returns the first range deletion, if the client would not understand it. */
function findUnwanted(
  { rangeDeletes }: SlotParams,
  commits: readonly CommittedChanges[],
): CommittedChanges | undefined {
  if (rangeDeletes === true) return undefined;
  return commits.find(({ deletedRanges = [] }) => deletedRanges.length > 0);
}

/** Like `findUnwanted`, for the commit that follows `since`. */
function findUnwantedAtStart(
  params: SlotParams,
  changes: ChangeReads,
): CommittedChanges | undefined {
  const { range, since, rangeDeletes } = params;
  if (rangeDeletes === true || since === undefined || since === changes.newest) return undefined;
  const found = changes.read(range, since);
  return found.kind === 'compacted' ? undefined : findUnwanted(params, found.commits.slice(0, 1));
}

/**
 * Gives each call its place behind the earlier calls on the same keys. A line is the queue of one key's pending calls.
 * Keys are known by their fingerprints, so a collision only makes a call wait needlessly.
 */
import { hasTarget } from '../../api/model/index.ts';
import { fingerprintOf } from '../../base/byte-arrays.ts';
import { InFlight } from '../../base/in-flight.ts';
import { microtask } from '../../base/real-time.ts';
import type { AtomicWrite } from '../core/codec/kv-codec.ts';
import { spanOfChange, type Span } from '../internal/spans.ts';
import {
  exclusive,
  fingerprintOfTarget,
  isWrite,
  needNoOrder,
  reading,
  usesOf,
} from './key-use.ts';
import type { KeyUse, Target } from './key-use.ts';
import { SpanIndex } from './span-index.ts';
import { Ticket } from './ticket.ts';

/**
 * If reads and writes of a key alternate, each waits for a round trip, and a busy key would fall ever further behind. So
 * once they have queued up in this many ticks, reads stop holding writes back.
 */
const backlogsMax = 4;
/** A key stays busy this long after its last backlog or read. Otherwise each burst would build up a new backlog first. */
const busyMs = 1000;
const busyKeysMax = 1000;
const allKeys: Span = { start: new Uint8Array(), end: /* @__PURE__ */ Uint8Array.of(0xff, 0xff) };

/** Only writes wait for a blob's `stream`. The stream may itself read the key, and would then wait for its own end. */
export type Holder = 'write' | 'upload' | 'stream';

type Line = {
  /** The last call, its use, and how many range deletions came before it. If the count is still current, no deletion is later than the call. */
  call: Ticket;
  use: KeyUse;
  deletionCount: number;
  /**
   * These stand for all calls up to the last call, and up to the last write. If a call followed only the call before it, and
   * that call timed out while it waited, the later call would start and overtake the calls that still run.
   */
  last: Ticket;
  lastWrite: Ticket | undefined;
  /** What the last call follows. A call that runs concurrently with the last call follows this too, or would overtake the earlier calls. */
  after: Ticket | undefined;
  /** False for the first of several commits with equal checks. Only one can succeed, and a later one must not win that race. */
  allowsConcurrent: boolean;
  /** A blob's `stream` has joined the line. A get then follows only `lastWrite`; see `Holder`. */
  isStreaming: boolean;
  /** In how many ticks a write has queued behind a read that was itself waiting, and the last of these ticks. */
  backlogs: number;
  backlogTick: number;
};

export class KeyLines {
  readonly #lines = new InFlight<Line>();
  readonly #spans = { read: new SpanIndex(), write: new SpanIndex(), upload: new SpanIndex() };
  readonly #deletions = new SpanIndex();
  /** When each busy key stops being busy. A line may end between two bursts. */
  readonly #busyUntil = new Map<number, number>();
  readonly #now: () => number;
  readonly #mayChain: () => boolean;
  #deletionCount = 0;
  #tick = 0;
  #isTickEnding = false;

  constructor(now: () => number, mayChain: () => boolean) {
    this.#now = now;
    this.#mayChain = mayChain;
  }

  /** For tests. */
  get size(): number {
    return this.#lines.size;
  }

  addRead(ticket: Ticket, key: Uint8Array): void {
    this.#add(ticket, { kind: 'set', key }, reading, 'get');
  }

  /**
   * A range read waits for the earlier writes, but takes no place: a long list would block every later write in its range. Without a
   * span, this is a view. A view reads no blobs, and so does not wait for uploads.
   */
  addRangeRead(ticket: Ticket, span?: Span): void {
    const { write, upload } = this.#spans;
    for (const index of [write, this.#deletions, ...(span ? [upload] : [])])
      follow(ticket, index, span ?? allKeys);
  }

  addCommit(ticket: Ticket, write: AtomicWrite, readCount: number): void {
    // A range deletion does not follow other range deletions, because either order deletes the same keys.
    const ranges = write.mutations.filter((mutation) => hasTarget(mutation, 'range'));
    for (const range of ranges)
      for (const index of Object.values(this.#spans)) follow(ticket, index, spanOfChange(range));
    for (const [target, use] of usesOf(write, readCount)) this.#add(ticket, target, use, 'write');
    for (const range of ranges) this.#deletions.add(range, ticket);
    this.#deletionCount += ranges.length;
  }

  addWrite(ticket: Ticket, key: Uint8Array, holder: Holder): void {
    this.#add(ticket, { kind: 'set', key }, exclusive, holder);
  }

  /** Returns the last call on the key, or a range deletion that may have come later. A set that joined a batch before that deletion would be deleted. */
  lastOn(key: Uint8Array): Ticket | undefined {
    const line = this.#lines.get(fingerprintOf(key));
    if (this.#deletions.isEmpty || line?.deletionCount === this.#deletionCount) return line?.call;
    return this.#deletions.find(spanOfChange({ kind: 'set', key }))[0] ?? line?.call;
  }

  onOver(ticket: Ticket): void {
    for (const fingerprint of ticket.fingerprints ?? [])
      if (this.#lines.get(fingerprint)?.last === ticket) this.#lines.delete(fingerprint);
  }

  #add(ticket: Ticket, target: Target, use: KeyUse, by: Holder | 'get'): void {
    if (!this.#deletions.isEmpty) follow(ticket, this.#deletions, spanOfChange(target));
    const fingerprint = fingerprintOfTarget(target);
    const line = this.#lines.get(fingerprint);
    if (by === 'get' && line && (line.isStreaming || this.#staysBusy(line, fingerprint)))
      return ticket.follow(line.lastWrite);
    const isVisibleToReads = isWrite(use) && by !== 'stream';
    this.#spans[isVisibleToReads ? (by === 'upload' ? by : 'write') : 'read'].add(target, ticket);
    if (line?.call === ticket) return;
    const isUnordered = line && (line.use === use ? use === reading : needNoOrder(line.use, use));
    // A commit that has a predecessor anyway joins the chain, so that the next commit needs to name only one. A commit with
    // checks joins it too: if the first of several such commits fails for another reason, the third could beat the second.
    const wantsChain = use.checks !== undefined || line?.after?.isOver === false;
    const isChained = isVisibleToReads && wantsChain && this.#mayChain();
    const isConcurrent = isUnordered && line.allowsConcurrent && !isChained;
    const after = isConcurrent ? line.after : line?.last;
    ticket.follow(after);
    const last = line
      ? Ticket.join([line.last, ticket], isConcurrent ? undefined : ticket)
      : ticket;
    last.endLine(fingerprint);
    const isBacklog = isVisibleToReads && line && !isWrite(line.use) && line.call.pendingCount > 0;
    this.#lines.set(fingerprint, {
      call: ticket,
      use,
      deletionCount: this.#deletionCount,
      last,
      lastWrite: isVisibleToReads ? last : line?.lastWrite,
      after,
      allowsConcurrent: isUnordered === true || use.checks === undefined,
      isStreaming: by === 'stream' || line?.isStreaming === true,
      // Calls without an `await` between them count once, however many they are.
      backlogs: (line?.backlogs ?? 0) + (isBacklog && line.backlogTick !== this.#tick ? 1 : 0),
      backlogTick: isBacklog ? this.#currentTick() : (line?.backlogTick ?? -1),
    });
  }

  #staysBusy(line: Line, fingerprint: number): boolean {
    const until = this.#busyUntil.get(fingerprint);
    const hasBacklog = line.backlogs - Number(line.backlogTick === this.#tick) >= backlogsMax;
    if (!line.lastWrite || (until === undefined && !hasBacklog)) return false;
    const now = this.#now();
    this.#busyUntil.delete(fingerprint);
    if (!hasBacklog && now > (until ?? 0)) return false;
    if (this.#busyUntil.size >= busyKeysMax) this.#busyUntil.clear();
    this.#busyUntil.set(fingerprint, now + busyMs);
    return true;
  }

  #currentTick(): number {
    if (!this.#isTickEnding) {
      microtask(() => {
        this.#tick += 1;
        this.#isTickEnding = false;
      });
    }
    this.#isTickEnding = true;
    return this.#tick;
  }
}

function follow(ticket: Ticket, index: SpanIndex, span: Span): void {
  if (!index.isEmpty) for (const earlier of index.find(span)) ticket.follow(earlier);
}

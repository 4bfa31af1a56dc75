/**
 * Gives each call its place behind the earlier calls on the same keys. Keys are known by their fingerprints, so a
 * collision only makes a call wait needlessly.
 */
import type { Mutation } from '../../api/model/index.ts';
import { compareBytes, fingerprintOf } from '../../base/byte-arrays.ts';
import { microtask } from '../../base/real-time.ts';
import type { AtomicWrite } from '../core/codec/kv-codec.ts';
import { spanOfKey, touches, type Span } from '../internal/spans.ts';
import {
  exclusive,
  fingerprintOfTarget,
  isWrite,
  needNoOrder,
  reading,
  usesOf,
} from './key-use.ts';
import type { KeyUse, Target } from './key-use.ts';
import { Turn } from './turn.ts';

/**
 * If reads and writes of a key alternate, each waits for a round trip, and a busy key would fall ever further behind. So
 * once they have queued up in this many ticks, reads stop holding writes back.
 */
const backlogsMax = 4;
/** A key stays busy this long after a read has last waited for a write. */
const busyMs = 1000;
const busyKeysMax = 1000;

type Line = {
  /** Undefined if several keys have the fingerprint. */
  target: Target | undefined;
  last: Turn;
  lastWrite: Turn | undefined;
  /** Of the last turn, and of the turns before it that run beside it. */
  use: KeyUse;
  /** What those turns wait for. */
  after: Turn | undefined;
  /** False for the first of several commits with equal checks, which goes alone. */
  isOpen: boolean;
  /** A blob is being uploaded from a stream. */
  isStreaming: boolean;
  backlogs: number;
  backlogTick: number;
};

type RangeDelete = Extract<Mutation, { kind: 'deleteRange' }>;

export class KeyLines {
  readonly #lines = new Map<number, Line>();
  readonly #rangeDeletes = new Map<Turn, readonly RangeDelete[]>();
  /** When each busy key stops being busy. A line may end between two bursts. */
  readonly #busyUntil = new Map<number, number>();
  readonly #now: () => number;
  #turnCount = 0;
  #tick = 0;
  #isTickEnding = false;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** For tests. */
  get size(): number {
    return this.#lines.size + this.#rangeDeletes.size;
  }

  newTurn(): Turn {
    return new Turn(this.#turnCount++);
  }

  addRead(turn: Turn, key: Uint8Array): void {
    this.#add(turn, { kind: 'set', key }, reading);
  }

  /** Later writes do not wait for a range, whose read may take long. */
  addRangeRead(turn: Turn, span: Span): void {
    for (const { target, lastWrite } of this.#lines.values())
      if (lastWrite && (!target || touches(target, span))) turn.follow(lastWrite);
    this.#followRangeDeletes(turn, (range) => touches(range, span));
  }

  /** A view may be asked for any key. A transaction reads no blobs, so the view does not wait for uploads. */
  addViewRead(turn: Turn): void {
    for (const { lastWrite } of this.#lines.values())
      if (lastWrite?.isOnlyUpload === false) turn.follow(lastWrite);
    this.#followRangeDeletes(turn, () => true);
  }

  addCommit(turn: Turn, write: AtomicWrite, readCount: number): void {
    const ranges = write.mutations.filter((mutation) => mutation.kind === 'deleteRange');
    for (const range of ranges) {
      const span = spanOf(range);
      for (const { target, last } of this.#lines.values())
        if (!target || touches(target, span)) turn.follow(last);
      this.#followRangeDeletes(turn, (earlier) => touches(earlier, span));
    }
    for (const [target, use] of usesOf(write, readCount)) this.#add(turn, target, use, true);
    if (ranges.length > 0) this.#rangeDeletes.set(turn, ranges);
  }

  /** With `letsReadsPass`, only later writes wait for this one. */
  addWrite(turn: Turn, key: Uint8Array, letsReadsPass = false): void {
    const lastWrite = letsReadsPass ? this.#lines.get(fingerprintOf(key))?.lastWrite : undefined;
    const line = this.#add(turn, { kind: 'set', key }, exclusive);
    if (letsReadsPass) Object.assign(line, { lastWrite, isStreaming: true });
  }

  /** Returns the youngest turn that a write of this key would follow. */
  lastOn(key: Uint8Array): Turn | undefined {
    let last = this.#lines.get(fingerprintOf(key))?.last;
    if (this.#rangeDeletes.size === 0) return last;
    for (const [turn, ranges] of this.#rangeDeletes) {
      const isYounger = turn.number > (last?.number ?? -1);
      if (isYounger && ranges.some((range) => touches(range, spanOfKey(key)))) last = turn;
    }
    return last;
  }

  end(turn: Turn): void {
    // The calls after a range deletion also follow the earlier calls on their own keys, so it holds up nothing once it has ended.
    if (this.#rangeDeletes.size > 0) this.#rangeDeletes.delete(turn);
    for (const over of turn.end()) {
      for (const fingerprint of over.fingerprints)
        if (this.#lines.get(fingerprint)?.last === over) this.#lines.delete(fingerprint);
    }
  }

  #add(turn: Turn, target: Target, use: KeyUse, isCommit = false): Line {
    if (this.#rangeDeletes.size > 0)
      this.#followRangeDeletes(turn, (range) => touches(target, spanOf(range)));
    const fingerprint = fingerprintOfTarget(target);
    const lastWrite = isWrite(use) ? turn : undefined;
    const isOpen = use.checks === undefined;
    const line = this.#lines.get(fingerprint);
    if (line === undefined) {
      const after = undefined;
      const first = {
        target,
        last: turn,
        lastWrite,
        use,
        after,
        isOpen,
        isStreaming: false,
        backlogs: 0,
        backlogTick: -1,
      };
      this.#lines.set(fingerprint, first);
      turn.fingerprints.push(fingerprint);
      return first;
    }
    if (line.target && compareBytes(line.target.key, target.key) !== 0) line.target = undefined;
    if (line.last === turn) return line;
    if (
      !lastWrite &&
      !isCommit &&
      (line.isStreaming || (line.lastWrite && this.#staysBusy(line, fingerprint)))
    ) {
      turn.follow(line.lastWrite);
      return line;
    }
    const isAlike = line.use === use ? use === reading : needNoOrder(line.use, use);
    if (isAlike && line.isOpen) {
      turn.follow(line.after);
      turn.follow(line.last, false);
    } else {
      if (lastWrite && !isWrite(line.use) && line.last.isWaiting) this.#countBacklog(line);
      turn.follow(line.last);
      line.after = line.last;
      line.isOpen = isOpen || isAlike;
    }
    line.use = use;
    line.last = turn;
    line.lastWrite = lastWrite ?? line.lastWrite;
    turn.fingerprints.push(fingerprint);
    return line;
  }

  #followRangeDeletes(turn: Turn, overlaps: (range: RangeDelete) => boolean): void {
    for (const [earlier, ranges] of this.#rangeDeletes)
      if (ranges.some(overlaps)) turn.follow(earlier);
  }

  /** Call this for a read that follows a write. */
  #staysBusy(line: Line, fingerprint: number): boolean {
    const until = this.#busyUntil.get(fingerprint);
    const hasBacklog = line.backlogs >= backlogsMax && line.backlogTick !== this.#tick;
    if (until === undefined && !hasBacklog) return false;
    const now = this.#now();
    this.#busyUntil.delete(fingerprint);
    if (!hasBacklog && now > (until ?? 0)) return false;
    if (this.#busyUntil.size >= busyKeysMax) this.#busyUntil.clear();
    this.#busyUntil.set(fingerprint, now + busyMs);
    return true;
  }

  /** Calls without an `await` between them count once, however many they are. */
  #countBacklog(line: Line): void {
    if (line.backlogTick === this.#tick) return;
    line.backlogTick = this.#tick;
    line.backlogs += 1;
    if (this.#isTickEnding) return;
    this.#isTickEnding = true;
    microtask(() => {
      this.#tick += 1;
      this.#isTickEnding = false;
    });
  }
}

function spanOf({ key, end }: RangeDelete): Span {
  return { start: key, end };
}

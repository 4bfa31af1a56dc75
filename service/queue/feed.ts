/**
 * Finds the due, unclaimed messages of one queue, in deadline order. A cursor scans the queue once: everything before
 * it is claimed, ready, held back or gone, and `onChanged` reports what is inserted there. The feed therefore reads only as fast
 * as messages are dispatched, and uses bounded memory for any backlog.
 *
 * A released message keeps its due time, so it often appears before the cursor. Such messages alternate with the others:
 * neither waits for the other's backlog, and the cursor need not go back.
 */
import type { Clock, Timer } from '../../base/clock.ts';
import type {
  Delivery,
  Hold,
  PageOf,
  QueueChange,
  QueueName,
  ReadView,
  StoredMessage,
} from '../../storage/index.ts';
import {
  attemptsOfMessage,
  decodeQueueKey,
  isHeldBack,
  isLastAttempt,
  isRunMessage,
  leaseOfMessage,
  messagesRange,
  readHold,
  readMessages,
  ViewEndedError,
} from '../../storage/index.ts';

/** The limits of one read. */
const readCountMax = 256;
const readBytesMax = 512 * 1024;
/** Caps the timer, because very long delays cannot be set. The queue is rechecked when it fires. */
const waitMsMax = 60_000;

/** Sorts after every key, because key characters are bytes. */
const afterAll = '\uFFFF';

export type FoundMessage = Delivery & Pick<QueueChange, 'leaseMs' | 'isLast' | 'isRun'>;

export type QueueFeedDeps = {
  readonly clock: Clock;
  /** The time that deadlines are compared with: wall time, or log time if an earlier leader's clock was ahead. */
  readonly now: () => number;
  readonly openView: () => ReadView;
  readonly isClaimed: (key: string) => boolean;
  /** Called when the feed passes over a message that is held back. Only a reopened feed finds that message. */
  readonly onHeldBack: () => void;
  /** Called when `peek` may have more to return, and after each read. */
  readonly onReady: () => void;
  /** Called when the queue cannot be read. */
  readonly onFailure: (error: unknown) => void;
};

export class QueueFeed {
  readonly #queue: QueueName;
  readonly #deps: QueueFeedDeps;
  /** A hold comes only with a load or a move, so it is read once. */
  #hold: Hold | undefined | 'unread' = 'unread';
  /** The messages found and not yet taken, in order. */
  readonly #ready = new Map<string, FoundMessage>();
  /** Ordered messages that appeared before the cursor, in that order. At most `readCountMax`. */
  readonly #released = new Map<string, FoundMessage>();
  #isReleasedNext = true;
  /** The cursor: every message with a smaller key has been found. */
  #next: string;
  /** Buffers changes during a read; undefined at other times. */
  #changed: QueueChange[] | undefined;
  /** Every due message has been found, and a timer is set for the next one, if any. */
  #isDrained = false;
  /** The key of the first message known to be due later, or `afterAll`. */
  #firstLater = afterAll;
  #timer: Timer | undefined;
  /** When the timer fires, on the monotonic clock. */
  #wakeAt = Infinity;
  #isClosed = false;

  constructor(queue: QueueName, deps: QueueFeedDeps) {
    this.#queue = queue;
    this.#deps = deps;
    this.#next = messagesRange(queue).start;
  }

  /** Returns the next message. If there is none, `onReady` is called when there may be one. */
  peek(): FoundMessage | undefined {
    if (this.#changed !== undefined || this.#isClosed) return undefined;
    if (this.#ready.size === 0 && !this.#isDrained) {
      void this.#read();
      return undefined;
    }
    const isReleased = this.#released.size > 0 && (this.#isReleasedNext || this.#ready.size === 0);
    const [first] = (isReleased ? this.#released : this.#ready).values();
    return first;
  }

  /** Removes and returns the message that `peek` has returned. */
  take(message: FoundMessage): FoundMessage {
    this.#isReleasedNext = !this.#released.has(message.key);
    this.withhold(message.key);
    return message;
  }

  /** How many messages can be taken without a read. */
  get foundCount(): number {
    return this.#ready.size + this.#released.size;
  }

  get isReading(): boolean {
    return this.#changed !== undefined;
  }

  /** Call when a message was added, removed or released. */
  onChanged(change: QueueChange): void {
    if (this.#changed === undefined) this.#applyChange(change);
    else this.#changed.push(change);
  }

  /** The deadline of the first message that is known to be delayed. */
  get nextDueMs(): number {
    return this.#firstLater === afterAll ? Infinity : decodeQueueKey(this.#firstLater).deadlineMs;
  }

  /** Looks for due messages again. */
  wake(): void {
    this.#timer?.cancel();
    this.#wakeAt = Infinity;
    this.#isDrained = false;
    this.#deps.onReady();
  }

  /** Skips a message that a consumer already holds. */
  withhold(key: string): void {
    this.#released.delete(key);
    this.#ready.delete(key);
  }

  /** Closes this feed, and returns one that reads the queue from its start. */
  reopen(): QueueFeed {
    this.close();
    return new QueueFeed(this.#queue, this.#deps);
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#ready.clear();
    this.#released.clear();
  }

  /** Applies a change. While the queue is drained, a new due message becomes ready without a read. */
  #applyChange({ key, attempts, leaseMs, isLast, isRun }: QueueChange): void {
    this.withhold(key);
    // A claimed message changes when its lease is written.
    if (attempts === undefined || this.#deps.isClaimed(key) || this.#passesOver(key)) return;
    if (key < this.#next) {
      if (leaseMs !== undefined && this.#released.size < readCountMax)
        this.#released.set(key, { key, attempts, leaseMs, isLast, isRun });
      else this.#rewind(key);
      return;
    }
    if (!this.#isDrained) return;
    const waitMs = decodeQueueKey(key).deadlineMs - this.#deps.now();
    if (waitMs > 0) this.#scheduleWake(key, waitMs);
    // A delayed message with a smaller key may have become due meanwhile, in which case the queue is reread.
    else if (this.#ready.size < readCountMax && key < this.#firstLater) {
      this.#next = `${key}\0`;
      this.#ready.set(key, { key, attempts, leaseMs, isLast, isRun });
    } else this.#isDrained = false;
  }

  #passesOver(key: string): boolean {
    if (this.#hold === 'unread' || !isHeldBack(key, this.#hold)) return false;
    this.#deps.onHeldBack();
    return true;
  }

  /** Moves the cursor back to `key`. Ready messages after it will be found again, in order. */
  #rewind(key: string): void {
    this.#next = key;
    for (const found of [this.#ready, this.#released])
      for (const later of found.keys()) if (later > key) found.delete(later);
    this.#isDrained = false;
  }

  /** The stamp of the hold by which this feed passes over messages. */
  get heldStamp(): number | undefined {
    return this.#hold === 'unread' ? undefined : this.#hold?.stamp;
  }

  async #read(): Promise<void> {
    const { openView, onFailure, onReady } = this.#deps;
    const changed: QueueChange[] = [];
    this.#changed = changed;
    const view = openView();
    let found: PageOf<StoredMessage> = { items: [], hasMore: false };
    try {
      if (this.#hold === 'unread') this.#hold = await readHold(view, this.#queue.slot);
      const page = { countMax: readCountMax, bytesMax: readBytesMax, from: this.#next };
      found = await readMessages(view, this.#queue, page);
    } catch (error) {
      // The view was closed to free memory, so the read is retried.
      if (error instanceof ViewEndedError) found = { items: [], hasMore: true };
      else if (!this.#isClosed) onFailure(error);
    } finally {
      view.close();
    }
    if (this.#isClosed) return;
    this.#advance(found);
    this.#changed = undefined;
    for (const change of changed) this.#applyChange(change);
    onReady();
  }

  #advance({ items, hasMore }: PageOf<StoredMessage>): void {
    const { isClaimed } = this.#deps;
    const now = this.#deps.now();
    this.#isDrained = !hasMore;
    this.#firstLater = afterAll;
    for (const { key, record } of items) {
      const { deadlineMs } = decodeQueueKey(key);
      if (deadlineMs > now) {
        this.#isDrained = true;
        this.#scheduleWake(key, deadlineMs - now);
        return;
      }
      this.#next = `${key}\0`;
      if (isClaimed(key) || this.#passesOver(key)) continue;
      const attempts = attemptsOfMessage(record);
      this.#ready.set(key, {
        key,
        attempts,
        leaseMs: leaseOfMessage(record),
        isLast: isLastAttempt(record),
        isRun: isRunMessage(record),
      });
    }
  }

  /** Sets the timer for the earliest deadline. Later messages are found when it fires. */
  #scheduleWake(key: string, waitMs: number): void {
    if (key < this.#firstLater) this.#firstLater = key;
    const { clock } = this.#deps;
    const wakeAt = clock.monotonic() + Math.min(waitMs, waitMsMax);
    if (wakeAt >= this.#wakeAt) return;
    this.#timer?.cancel();
    this.#wakeAt = wakeAt;
    // At least 1 ms: a fraction may be too small to advance the clock.
    this.#timer = clock.after(Math.max(1, wakeAt - clock.monotonic()), () => this.wake());
  }
}

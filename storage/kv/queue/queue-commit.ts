/**
 * Collects one commit's writes to queues (N-4): enqueues, acknowledgements, retries and dead letters. It depends only
 * on stored state and log time, and knows nothing of consumers.
 *
 * Changing a limit below changes the log format (N-6).
 */
import type { Slot, WallMs } from '../../../base/brand.ts';
import type { PointerDraft } from '../indexes/pointer-draft.ts';
import type { AtomicCommand } from '../model/command.ts';
import { formatVersionstamp, type Enqueue, type ScheduleRun } from '../../../api/model/index.ts';
import type { KeyText } from '../model/keyspace.ts';
import { textOfBytes, userDataPrefix } from '../model/keyspace.ts';
import { hasRoomFor, openAccount, sizeOf, withBytes, withDrop } from './dead-letter-account.ts';
import type { DeadLetterAccount } from './dead-letter-account.ts';
import { OrderedList } from './ordering.ts';
import type { Delivery, MessageId, QueueName } from './queue-keys.ts';
import {
  deadLetterKey,
  decodeDelivery,
  decodeQueueKey,
  findTimerTarget,
  isHeldKey,
  numberOfDeadLetter,
  queueKey,
  queueSummaryKey,
  reservationKey,
} from './queue-keys.ts';
import type { QueuedMessage } from './queued-message.ts';
import { decodeQueuedMessage, encodeQueuedMessage, isAttemptAt } from './queued-message.ts';
import type { QueueSummary } from './queue-records.ts';
import {
  decodeDeadLetter,
  decodeQueueSummary,
  decodeReservation,
  emptySummary,
  encodeDeadLetter,
  encodeQueueSummary,
  encodeReservation,
} from './queue-records.ts';
import { decodeTimerKey, timerOf } from './queue-timers.ts';
import { runsKey, withRun } from './run-record.ts';
import { scheduleKey } from './schedule-record.ts';
import type { RecordText } from '../model/record.ts';
import { encodeRecord } from '../model/record.ts';
import type { FindRecord } from '../effects.ts';
import type { DeadLetterSpace } from '../usage/dead-letter-space.ts';

/** Before `sizedDeadLetters`, a dead letter is deleted when its queue gets one whose number is this much higher. */
const deadLettersMax = 10_000;
/** Limit on the reserved deduplication keys per queue. */
const reservationsMax = 1_000_000;
/** Limit on the held messages that one atomic operation releases, which are stored again. 64 of any size fit. */
const releasedBytesMax = 8 * 1024 * 1024;

/** Each rejects the whole write. */
const tooMuchReleased = `The acknowledgements release too many bytes of held messages (max ${releasedBytesMax}); acknowledge fewer messages in one commit`;
const tooManyKeys = `Too many deduplication keys of one queue are taken (max ${reservationsMax})`;

export type QueueCommitAt = {
  readonly versionstamp: Uint8Array;
  /** The commit's log time. */
  readonly now: WallMs;
  /** See `oldVersions.keptDueTimes`. */
  readonly keepsDueTimes?: boolean | undefined;
  /** See `featureVersions.sizedDeadLetters`. Only commits that add or remove dead letters need it. */
  readonly sizesDeadLetters?: boolean;
};

/** The queue-related fields of an atomic operation. */
type QueueWrite = Pick<AtomicCommand, 'acknowledgements' | 'enqueues'>;

export class QueueCommit {
  /** The positions of the enqueues that were dropped as duplicates. */
  readonly duplicates: number[] = [];
  readonly #at: QueueCommitAt;
  readonly #stored: FindRecord;
  readonly #writes: Map<KeyText, RecordText | undefined>;
  readonly #pointers: PointerDraft | undefined;
  /** Summaries as updated by this commit. */
  readonly #summaries = new Map<KeyText, QueueSummary>();
  #releasedBytes = 0;

  /** Adds to `writes`, the commit's writes so far. `stored` reads the state before the commit. */
  constructor(
    at: QueueCommitAt,
    stored: FindRecord,
    writes: Map<KeyText, RecordText | undefined> = new Map(),
    pointers?: PointerDraft,
  ) {
    this.#pointers = pointers;
    this.#at = at;
    this.#stored = stored;
    this.#writes = writes;
  }

  get writes(): ReadonlyMap<KeyText, RecordText | undefined> {
    return this.#writes;
  }

  /** Returns the positions of the acknowledgements whose deliveries are stale. */
  findStale({ acknowledgements = [] }: QueueWrite, slot: Slot): readonly number[] {
    return acknowledgements.flatMap((bytes, position) => {
      const delivery = decodeDelivery(slot, bytes);
      return delivery !== undefined && this.#isCurrent(delivery) ? [] : [position];
    });
  }

  /** Acknowledges, then enqueues. If it returns a rejection message, the caller must discard all writes. */
  execute({ acknowledgements = [], enqueues = [] }: QueueWrite, slot: Slot): string | undefined {
    for (const bytes of acknowledgements) {
      const delivery = decodeDelivery(slot, bytes);
      if (delivery !== undefined) this.acknowledge(delivery);
      if (this.#releasedBytes > releasedBytesMax) return tooMuchReleased;
    }
    for (const [position, enqueue] of enqueues.entries()) {
      const refusal = this.enqueue(slot, enqueue, position);
      if (refusal !== undefined) return refusal;
    }
    return undefined;
  }

  /** Adds the commit's enqueue number `position`. Returns a rejection message on failure. */
  enqueue(
    slot: Slot,
    enqueue: Enqueue & Pick<QueuedMessage, 'run'>,
    position: number,
  ): string | undefined {
    const { delayMs, topic = '', deduplication, payload, keysIfUndelivered, backoffMs } = enqueue;
    const { versionstamp, now } = this.#at;
    const { tickMs, run, orderingKey } = enqueue;
    const message = {
      payload,
      keysIfUndelivered,
      backoffMs,
      attempts: 0,
      tickMs,
      run,
      orderingKey,
    };
    if (delayMs === undefined) {
      // A legacy entry must replay to exactly the writes that it first produced.
      const place = { slot, deadlineMs: enqueue.deadlineMs, versionstamp, position };
      this.#writes.set(queueKey(place), encodeQueuedMessage(message));
      return undefined;
    }
    const queue = { slot, topic };
    const key = deduplication?.key;
    if (deduplication !== undefined) {
      const outcome = this.#reserve(queue, deduplication);
      if (outcome === 'duplicate') {
        this.duplicates.push(position);
        return undefined;
      }
      if (outcome === 'full') return tooManyKeys;
    }
    const deadlineMs = Math.max(enqueue.deadlineMs, now + delayMs);
    const stored = key === undefined ? message : { ...message, deduplicationKey: key };
    const heldAt = this.#listOf(queue, orderingKey)?.append({ versionstamp, position }, now);
    if (heldAt !== undefined) {
      this.#writes.set(heldAt, encodeQueuedMessage({ dueMs: deadlineMs, ...stored }));
      this.#count(queue, { messages: 1, held: 1 });
      return undefined;
    }
    this.#writes.set(
      queueKey({ slot, topic, deadlineMs, versionstamp, position }),
      encodeQueuedMessage(stored),
    );
    this.#count(queue, { messages: 1 });
    return undefined;
  }

  /** Returns true if the delivery is current: the message exists, is not held, and has the same attempt count. */
  #isCurrent(delivery: Delivery): boolean {
    const record = this.#find(delivery.key);
    return record !== undefined && !isHeldKey(delivery.key) && isAttemptAt(record, delivery);
  }

  /** Deletes the message, even a held one. Returns false, and does nothing, if the delivery is stale. */
  acknowledge(delivery: Delivery, isCancelled = false): boolean {
    const message = this.#remove(delivery, isCancelled);
    if (message?.run !== undefined)
      this.#endRun(delivery, message, { outcome: isCancelled ? 'cancelled' : 'succeeded' });
    return message !== undefined;
  }

  /** Schedules a retry, or dead-letters the message if none is left. Returns false if the delivery is stale. */
  reject(delivery: Delivery, error = '', space?: DeadLetterSpace): boolean {
    const message = this.#findMessage(delivery);
    if (message === undefined || isHeldKey(delivery.key)) return false;
    // One more delivery is better than an unbounded entry, or than keys that are never written.
    const isPostponed = message.keysIfUndelivered.length > 0 && this.#pointers?.isSpent === true;
    const waitMs =
      message.backoffMs[message.attempts] ?? (isPostponed ? 0 : space?.postpone(message));
    const attempts = message.attempts + 1;
    if (message.run !== undefined)
      this.#endRun(delivery, message, {
        outcome: 'failed',
        error,
        isRetried: waitMs !== undefined,
      });
    if (waitMs === undefined) {
      this.#remove(delivery);
      if (space?.keeps(message) === false) {
        this.#countDrop(decodeQueueKey(delivery.key));
        return true;
      }
      const allowed = space?.take(message, error) ?? { keys: message.keysIfUndelivered, error };
      this.#deadLetter(delivery.key, { ...message, attempts }, allowed.error, allowed.keys);
      return true;
    }
    const place = decodeQueueKey(delivery.key);
    // The leader delivers by its own clock, which may be ahead of log time. A search would miss an earlier key.
    const { now, keepsDueTimes } = this.#at;
    const failedAt = keepsDueTimes === true ? Math.max(now, place.deadlineMs) : now;
    this.#writes.set(delivery.key, undefined);
    this.#writes.set(
      queueKey({ ...place, deadlineMs: failedAt + waitMs }),
      encodeQueuedMessage({ ...message, attempts }),
    );
    return true;
  }

  /** Stores the length of an ordered message's lease, or with 0 ends the lease. Returns false for any other delivery. */
  lease(delivery: Delivery, leaseMs: number): boolean {
    const message = this.#findMessage(delivery);
    if (message?.orderingKey === undefined || isHeldKey(delivery.key)) return false;
    if (leaseMs > 0) {
      this.#writes.set(delivery.key, encodeQueuedMessage({ ...message, leaseMs }));
      return true;
    }
    // The new key makes the delivery stale, so that its last holder cannot extend or settle the next lease.
    const place = decodeQueueKey(delivery.key);
    const key = queueKey({ ...place, deadlineMs: place.deadlineMs + 1 });
    this.#writes.set(delivery.key, undefined);
    this.#writes.set(key, encodeQueuedMessage(message));
    return true;
  }

  /** Returns how many dead letters it found. */
  purgeDeadLetters(queue: QueueName, numbers: readonly number[]): number {
    return numbers.filter(
      (number) => this.#removeDeadLetter(queue, deadLetterKey(queue, number)) !== undefined,
    ).length;
  }

  /**
   * Enqueues dead letters again, and returns how many. With `keepsTickKeys`, a tick takes the key by which its schedule
   * has one message at a time, and stays a dead letter if it cannot.
   */
  retryDeadLetters(queue: QueueName, numbers: readonly number[], keepsTickKeys: boolean): number {
    let count = 0;
    for (const number of numbers) {
      const letterKey = deadLetterKey(queue, number);
      const record = this.#find(letterKey);
      if (record === undefined) continue;
      const { payload, keysIfUndelivered, backoffMs, tickMs, run, deduplicationKey, orderingKey } =
        decodeDeadLetter(record).message;
      const key = keepsTickKeys && tickMs !== undefined ? deduplicationKey : undefined;
      if (key !== undefined && !this.#isFree(queue, key)) continue;
      this.#removeDeadLetter(queue, letterKey);
      const message = { payload, keysIfUndelivered, backoffMs, tickMs, deadlineMs: 0, delayMs: 0 };
      const exclusive = key && { deduplication: { key, windowMs: 0 } };
      this.enqueue(
        queue.slot,
        { topic: queue.topic, orderingKey, run, ...message, ...exclusive },
        count,
      );
      count += 1;
    }
    return count;
  }

  /** Fires a timer. Returns false if it is not due or no longer exists. */
  fireTimer(timer: KeyText): boolean {
    const { time, key } = decodeTimerKey(timer);
    const record = this.#find(key);
    if (time > this.#at.now || record === undefined || timerOf(key, record) !== timer) return false;
    const target = findTimerTarget(key);
    if (target?.kind === 'deadLetter') {
      this.#removeDeadLetter(target.queue, key);
      this.#countDrop(target.queue);
    } else if (target !== undefined) {
      this.#writes.set(timer, undefined);
      // If the message is still queued, the key is freed when the message is deleted.
      if (!decodeReservation(record).isWaiting) this.#free(target.queue, key);
    }
    return true;
  }

  readonly #find: FindRecord = (key) =>
    this.#writes.has(key) ? this.#writes.get(key) : this.#stored(key);

  /** Leaves out the lease, which no retry or dead letter keeps. */
  #findMessage(delivery: Delivery): QueuedMessage | undefined {
    const record = this.#find(delivery.key);
    if (record === undefined || !isAttemptAt(record, delivery)) return undefined;
    const message = decodeQueuedMessage(record);
    return message.leaseMs === undefined ? message : { ...message, leaseMs: undefined };
  }

  #remove(delivery: Delivery, isCancelled = false): QueuedMessage | undefined {
    const message = this.#findMessage(delivery);
    if (message === undefined) return undefined;
    const { slot, topic } = decodeQueueKey(delivery.key);
    const queue = { slot, topic };
    this.#writes.set(delivery.key, undefined);
    this.#count(queue, { messages: -1 });
    const { deduplicationKey } = message;
    if (deduplicationKey !== undefined) this.#release(queue, deduplicationKey, isCancelled);
    const list = this.#listOf(queue, message.orderingKey);
    if (list === undefined) return message;
    if (isHeldKey(delivery.key)) this.#removeHeld(queue, list, delivery.key);
    else this.#advance(queue, list);
    return message;
  }

  #endRun(
    { key, attempts, startedMs = Infinity }: Delivery,
    { run, tickMs = 0 }: QueuedMessage,
    end: Pick<ScheduleRun, 'outcome' | 'error' | 'isRetried'>,
  ): void {
    const { slot } = decodeQueueKey(key);
    // Nothing would delete the runs of a deleted schedule.
    if (run === undefined || this.#find(scheduleKey(slot, run.schedule)) === undefined) return;
    const { now } = this.#at;
    const attempt = end.outcome !== 'cancelled' && {
      attempt: attempts + 1,
      // A later start comes from a leader whose clock was ahead, and would give a wrong duration.
      startedMs: startedMs <= now ? startedMs : undefined,
    };
    const ended = { tickMs, isManual: run.isManual, count: 1, endedMs: now, ...end, ...attempt };
    const at = runsKey(slot, run.schedule);
    this.#writes.set(at, withRun(at, ended, this.#find));
  }

  #listOf(queue: QueueName, orderingKey: string | undefined): OrderedList | undefined {
    if (orderingKey === undefined) return undefined;
    return new OrderedList(queue, orderingKey, { find: this.#find, writes: this.#writes });
  }

  #removeHeld(queue: QueueName, list: OrderedList, key: KeyText): void {
    list.unlink(key);
    this.#writes.set(key, undefined);
    this.#count(queue, { held: -1 });
  }

  /** Makes the next message the head, in place of a deleted one. */
  #advance(queue: QueueName, list: OrderedList): void {
    const next = list.findNext();
    if (next === undefined) {
      list.delete();
      return;
    }
    this.#removeHeld(queue, list, next.key);
    const { dueMs = 0, ...message } = decodeQueuedMessage(next.record);
    const deadlineMs = this.#at.keepsDueTimes === true ? dueMs : Math.max(dueMs, this.#at.now);
    const key = queueKey({ ...decodeQueueKey(next.key), deadlineMs });
    this.#writes.set(key, encodeQueuedMessage(message));
    this.#releasedBytes += next.record.length;
  }

  #deadLetter(
    key: KeyText,
    message: QueuedMessage,
    cause: string,
    targets: readonly Uint8Array[],
  ): void {
    const { now, versionstamp } = this.#at;
    const { slot, topic, ...place } = decodeQueueKey(key);
    const id: MessageId = { versionstamp: place.versionstamp, position: place.position };
    const value = encodeRecord(
      { bytes: message.payload, encoding: 'v8' },
      formatVersionstamp(versionstamp),
    );
    let error = cause;
    for (const target of targets) {
      const dataKey = userDataPrefix(slot) + textOfBytes(target);
      const refusal = this.#pointers?.commit([[dataKey, value]]);
      // No caller can be refused, so the dead letter keeps the payload and the reason.
      if (refusal === undefined) this.#writes.set(dataKey, value);
      else
        error = `A key of keysIfUndelivered was not written. ${refusal.message}. ${cause}`.trim();
    }
    const queue = { slot, topic };
    const number = this.#summaryOf(queue).newestDeadLetter + 1;
    const letterKey = deadLetterKey(queue, number);
    const letter = encodeDeadLetter({ diedAt: now, id, message, error });
    const bytes = sizeOf(letterKey, letter);
    const account = this.#accountOf(queue);
    // The new one goes, because apply cannot scan for the oldest.
    if (account !== undefined && !hasRoomFor(account, bytes)) {
      this.#countDrop(queue);
      return;
    }
    if (account === undefined && number > deadLettersMax)
      this.#removeDeadLetter(queue, deadLetterKey(queue, number - deadLettersMax));
    this.#writes.set(letterKey, letter);
    this.#setTimer(letterKey, letter);
    this.#count(queue, {
      deadLetters: 1,
      newestDeadLetter: 1,
      account: account && withBytes(account, number, bytes),
    });
  }

  #removeDeadLetter(queue: QueueName, key: KeyText): RecordText | undefined {
    const record = this.#find(key);
    if (record === undefined) return undefined;
    this.#removeTimer(key, record);
    this.#writes.set(key, undefined);
    const account = this.#accountOf(queue);
    const bytes = sizeOf(key, record);
    this.#count(queue, {
      deadLetters: -1,
      account: account && withBytes(account, numberOfDeadLetter(key), -bytes),
    });
    return record;
  }

  #accountOf(queue: QueueName): DeadLetterAccount | undefined {
    if (this.#at.sizesDeadLetters !== true) return undefined;
    const { account, newestDeadLetter } = this.#summaryOf(queue);
    return account ?? openAccount(newestDeadLetter + 1);
  }

  #countDrop(queue: QueueName): void {
    const account = this.#accountOf(queue);
    if (account !== undefined) this.#count(queue, { account: withDrop(account, this.#at.now) });
  }

  #isFree(queue: QueueName, key: Uint8Array): boolean {
    const hasRoom = this.#summaryOf(queue).takenKeys < reservationsMax;
    return hasRoom && this.#find(reservationKey(queue, key)) === undefined;
  }

  /** Reserves a deduplication key, unless another message holds it. */
  #reserve(
    queue: QueueName,
    { key, windowMs }: NonNullable<Enqueue['deduplication']>,
  ): 'duplicate' | 'full' | 'reserved' {
    const { now } = this.#at;
    const at = reservationKey(queue, key);
    const record = this.#find(at);
    if (record !== undefined) {
      const { isWaiting, until } = decodeReservation(record);
      if (isWaiting || until > now) return 'duplicate';
      this.#removeTimer(at, record);
    } else {
      if (this.#summaryOf(queue).takenKeys >= reservationsMax) return 'full';
      this.#count(queue, { takenKeys: 1 });
    }
    const reservation = encodeReservation({ until: now + windowMs, isWaiting: true });
    this.#writes.set(at, reservation);
    this.#setTimer(at, reservation);
    return 'reserved';
  }

  /**
   * Releases a deleted message's deduplication key, now or when its window ends. No other message can have the key,
   * because a reservation lasts while its message is queued.
   */
  #release(queue: QueueName, key: Uint8Array, isCancelled: boolean): void {
    const at = reservationKey(queue, key);
    const record = this.#find(at);
    if (record === undefined) return;
    const { until } = decodeReservation(record);
    if (!isCancelled && until > this.#at.now)
      this.#writes.set(at, encodeReservation({ until, isWaiting: false }));
    else {
      this.#removeTimer(at, record);
      this.#free(queue, at);
    }
  }

  #free(queue: QueueName, at: KeyText): void {
    this.#writes.set(at, undefined);
    this.#count(queue, { takenKeys: -1 });
  }

  #setTimer(key: KeyText, record: RecordText): void {
    const timer = timerOf(key, record);
    if (timer !== undefined) this.#writes.set(timer, '');
  }

  #removeTimer(key: KeyText, record: RecordText): void {
    const timer = timerOf(key, record);
    if (timer !== undefined) this.#writes.set(timer, undefined);
  }

  #summaryOf(queue: QueueName): QueueSummary {
    const key = queueSummaryKey(queue);
    const known = this.#summaries.get(key);
    if (known !== undefined) return known;
    const record = this.#stored(key);
    return record === undefined ? emptySummary : decodeQueueSummary(record);
  }

  /** Adds to the summary's counts, and replaces its account. Clamps at 0, because legacy messages were never counted. */
  #count(queue: QueueName, change: Partial<QueueSummary>): void {
    const before = this.#summaryOf(queue);
    const sum = (name: Exclude<keyof QueueSummary, 'account'>): number =>
      Math.max(0, (before[name] ?? 0) + (change[name] ?? 0));
    const after = {
      messages: Math.max(sum('messages'), sum('held')),
      deadLetters: sum('deadLetters'),
      newestDeadLetter: sum('newestDeadLetter'),
      takenKeys: sum('takenKeys'),
      held: sum('held'),
      account: change.account ?? before.account,
    };
    const key = queueSummaryKey(queue);
    this.#summaries.set(key, after);
    this.#writes.set(key, encodeQueueSummary(after));
  }
}

/**
 * Reference model of the queues (N-4). Each message keeps all its delivery attempts, so a checker can ask whether a
 * delivery was valid in any past state. It covers only the default database, where the workload has its queues. Time is
 * log time.
 */
import { asSlot } from '../../../../base/brand.ts';
import { decodeDelivery, decodeQueueKey, isHeldKey } from '../../../../storage/index.ts';
import type { AtomicCommand, Command, Delivery } from '../../../../storage/index.ts';
import type { Enqueue, Mutation } from '../../../../api/model/index.ts';
import { indexOfVersionstamp, textOf } from './model-key.ts';

/** One delivery attempt, valid from log index `from` until just before `until`. `attempts` counts the earlier ones. */
type Attempt = {
  readonly attempts: number;
  readonly deadlineMs: number;
  readonly from: number;
  until: number;
};

/** `history` is empty while the message is held. */
type Message = {
  readonly enqueue: Enqueue;
  readonly dueMs: number;
  readonly history: Attempt[];
};

/** The entry being applied, and its log time. */
export type At = {
  readonly index: number;
  readonly term: number;
  readonly now: number;
  /** The index in its versionstamp, if versionstamps have jumped. */
  readonly stamp?: number;
};

/** The positions of the stale deliveries, and the resulting writes to `keysIfUndelivered`. */
export type Settled = {
  readonly failedAcknowledge: readonly number[];
  readonly failedReject: readonly number[];
  readonly writes: AtomicCommand | undefined;
};

/** A consumer, the leader or a cancel has ended a delivery. */
export type Ended = {
  readonly enqueue: Enqueue;
  readonly delivery: Delivery;
  readonly how: 'acknowledged' | 'rejected' | 'cancelled';
  readonly error?: string | undefined;
};

/** An index after every entry. */
const latest = Number.MAX_SAFE_INTEGER;

export class QueueModel {
  /** By commit index and position in the commit. */
  readonly #messages = new Map<string, Message>();
  /** The end of each deduplication key's window, and the message that holds the key. */
  readonly #deduplication = new Map<
    string,
    { readonly until: number; readonly message: Message }
  >();
  /** Messages that are waiting or with a consumer. */
  readonly #present = new Set<Message>();
  /** The payloads of all committed enqueues, including deduplicated ones. */
  readonly enqueued = new Set<string>();
  /** The payloads of the messages acknowledged in a commit with mutations. */
  readonly processed = new Set<string>();
  /** Why each message's latest attempt failed, by payload. */
  readonly errors = new Map<string, string>();
  /** By topic, in the order of their numbers. `isSized` if the queue's account must cover the dead letter. */
  readonly #deadLetters = new Map<string, { readonly isSized: boolean; isPurged: boolean }[]>();
  acknowledgedCount = 0;
  undeliveredCount = 0;
  releasedCount = 0;
  onEnded: ((ended: Ended, at: At) => void) | undefined;
  /** The cluster version after the last entry. */
  readonly #version: () => number;

  constructor(version: () => number) {
    this.#version = version;
  }

  get presentCount(): number {
    return this.#present.size;
  }

  /** The payloads of a topic's remaining messages. */
  payloadsIn(topic: string): readonly string[] {
    return [...this.#present].flatMap(({ enqueue }) =>
      (enqueue.topic ?? '') === topic ? [textOf(enqueue.payload)] : [],
    );
  }

  /** The latest due time of any remaining message, in Unix milliseconds; 0 if there is none. */
  get lastDueMs(): number {
    const deadlines = [...this.#present].map(
      ({ history, dueMs }) => history.at(-1)?.deadlineMs ?? dueMs,
    );
    return Math.max(0, ...deadlines);
  }

  /** Lists the remaining messages for a violation report. */
  describe(): string {
    return [...this.#present]
      .map(({ enqueue, history }) => {
        if (history.length === 0) return `held by the key ${enqueue.orderingKey}`;
        const { from, attempts, deadlineMs } = history.at(-1) ?? {};
        return `topic "${enqueue.topic ?? ''}" since index ${from}, ${attempts} attempts, due at ${deadlineMs}`;
      })
      .join('; ');
  }

  /** Returns the message's payload as latin1 text, if the delivery was valid after entry `index`. */
  payloadAt(delivery: Delivery, index: number): string | undefined {
    const { deadlineMs } = decodeQueueKey(delivery.key);
    const message = this.#messages.get(nameOf(delivery));
    const matches = message?.history.some(
      (attempt) =>
        attempt.attempts === delivery.attempts &&
        attempt.deadlineMs === deadlineMs &&
        attempt.from <= index &&
        index < attempt.until,
    );
    return message !== undefined && matches === true ? textOf(message.enqueue.payload) : undefined;
  }

  /** True if the message had not been released after entry `index`. */
  isHeldAt(delivery: Delivery, index: number): boolean {
    const message = this.#messages.get(nameOf(delivery));
    if (message?.enqueue.orderingKey === undefined) return false;
    return index < (message.history[0]?.from ?? Infinity);
  }

  /** True if the message becomes a dead letter when this delivery fails. */
  isLastAttempt(delivery: Delivery): boolean {
    const message = this.#messages.get(nameOf(delivery));
    return message !== undefined && delivery.attempts >= message.enqueue.backoffMs.length;
  }

  /** True if every lease of the message must be in the log. */
  hasLoggedLeases(delivery: Delivery): boolean {
    return this.#messages.get(nameOf(delivery))?.enqueue.orderingKey !== undefined;
  }

  /** Returns the positions of the acknowledgements whose deliveries are no longer valid. */
  findStale({ database, acknowledgements = [] }: AtomicCommand): readonly number[] {
    return acknowledgements.flatMap((bytes, position) =>
      this.#find(database, bytes) === undefined ? [position] : [],
    );
  }

  /** Applies the acknowledgements and enqueues of a committed operation. Returns the positions of the duplicates. */
  commit(
    { database, acknowledgements = [], enqueues = [], mutations }: AtomicCommand,
    at: At,
  ): readonly number[] {
    for (const bytes of acknowledgements) {
      const message = this.#find(database, bytes);
      if (message === undefined) continue;
      if (mutations.length > 0) this.processed.add(textOf(message.enqueue.payload));
      this.#acknowledge(message, at);
      this.#report(bytes, { enqueue: message.enqueue, how: 'acknowledged' }, at);
    }
    return enqueues.flatMap((enqueue, position) =>
      this.#enqueue(enqueue, position, at) ? [] : [position],
    );
  }

  /** Applies a command that acknowledges, rejects or leases messages. Returns undefined for any other command. */
  settle(command: Command | undefined, at: At): Settled | undefined {
    if (command?.kind === 'leaseMessages') return this.#lease(command, at);
    if (command?.kind !== 'settleMessages' && command?.kind !== 'rejectMessages') return undefined;
    const slot: number = command.kind === 'rejectMessages' ? command.slot : command.database;
    const [acknowledged, rejected] =
      command.kind === 'settleMessages'
        ? [command.acknowledge, command.reject]
        : // A leader's command has no effect in another term.
          [[], command.term === at.term ? command.deliveries : []];
    const failures = (
      deliveries: readonly Uint8Array[],
      settle: (message: Message, position: number) => void,
      includesHeld = false,
    ): readonly number[] =>
      deliveries.flatMap((bytes, position) => {
        const message = this.#find(slot, bytes, includesHeld);
        if (message === undefined) return [position];
        settle(message, position);
        return [];
      });
    const mutations: Mutation[] = [];
    const failedAcknowledge = failures(
      acknowledged,
      (message, position) => {
        this.#acknowledge(message, at);
        const cancels = command.kind === 'settleMessages' && command.cancels === true;
        if (cancels) this.#freeKeyOf(message);
        const how = cancels ? 'cancelled' : 'acknowledged';
        this.#report(acknowledged[position], { enqueue: message.enqueue, how }, at);
      },
      true,
    );
    const failedReject = failures(rejected, (message, position) => {
      const error = command.errors?.[position] ?? '';
      this.errors.set(textOf(message.enqueue.payload), error);
      this.#report(rejected[position], { enqueue: message.enqueue, how: 'rejected', error }, at);
      mutations.push(...this.#reject(message, at));
    });
    // A key that an index refuses is left out.
    const writes = {
      kind: 'atomic',
      database: slot,
      checks: [],
      mutations,
      isPartial: true,
    } as const;
    return { failedAcknowledge, failedReject, writes };
  }

  /** Returns how many of the dead letters existed. */
  purgeDeadLetters(topic: string, numbers: readonly number[]): number {
    let count = 0;
    for (const number of numbers) {
      const letter = this.#deadLetters.get(topic)?.[number - 1];
      if (letter === undefined || letter.isPurged) continue;
      letter.isPurged = true;
      count += 1;
    }
    return count;
  }

  /** How many dead letters the topic has ever had from before cluster version 7. */
  unsizedCountIn(topic: string): number {
    return this.#deadLetters.get(topic)?.filter(({ isSized }) => !isSized).length ?? 0;
  }

  #lease(command: Extract<Command, { kind: 'leaseMessages' }>, at: At): Settled {
    const { slot, term, deliveries, leaseMs } = command;
    const failedReject = (term === at.term ? deliveries : []).flatMap((bytes, position) => {
      const message = this.#find(slot, bytes);
      if (message?.enqueue.orderingKey === undefined) return [position];
      if (leaseMs > 0) return [];
      const { attempts, deadlineMs } = this.#endAttempt(message, at);
      message.history.push({
        attempts,
        deadlineMs: deadlineMs + 1,
        from: at.index,
        until: Infinity,
      });
      return [];
    });
    return { failedAcknowledge: [], failedReject, writes: undefined };
  }

  #report(bytes: Uint8Array | undefined, ended: Omit<Ended, 'delivery'>, at: At): void {
    const delivery = bytes && decodeDelivery(asSlot(0), bytes);
    if (delivery !== undefined) this.onEnded?.({ delivery, ...ended }, at);
  }

  #find(slot: number, bytes: Uint8Array, includesHeld = false): Message | undefined {
    const delivery = decodeDelivery(asSlot(slot), bytes);
    if (delivery !== undefined && isHeldKey(delivery.key)) {
      const held = this.#messages.get(nameOf(delivery));
      return includesHeld && held?.history.length === 0 && this.#present.has(held)
        ? held
        : undefined;
    }
    const isValid = delivery !== undefined && this.payloadAt(delivery, latest) !== undefined;
    return isValid ? this.#messages.get(nameOf(delivery)) : undefined;
  }

  /** Returns false for a duplicate. */
  #enqueue(enqueue: Enqueue, position: number, { index, now, stamp = index }: At): boolean {
    this.enqueued.add(textOf(enqueue.payload));
    const deadlineMs = Math.max(enqueue.deadlineMs, now + (enqueue.delayMs ?? 0));
    const attempt = { attempts: 0, deadlineMs, from: index, until: Infinity };
    const message = {
      enqueue,
      dueMs: deadlineMs,
      history: this.#firstOfKey(enqueue) === undefined ? [attempt] : [],
    };
    if (enqueue.deduplication !== undefined) {
      const { key, windowMs } = enqueue.deduplication;
      const name = `${enqueue.topic ?? ''} ${textOf(key)}`;
      const taken = this.#deduplication.get(name);
      if (taken !== undefined && (taken.until > now || this.#present.has(taken.message)))
        return false;
      this.#deduplication.set(name, { until: now + windowMs, message });
    }
    this.#messages.set(`${stamp}/${position}`, message);
    this.#present.add(message);
    return true;
  }

  #acknowledge(message: Message, at: At): void {
    if (message.history.length > 0) this.#endAttempt(message, at);
    this.acknowledgedCount += 1;
    this.#remove(message, at);
  }

  #freeKeyOf(message: Message): void {
    for (const [name, taken] of this.#deduplication)
      if (taken.message === message) this.#deduplication.delete(name);
  }

  #firstOfKey({ topic, orderingKey }: Enqueue): Message | undefined {
    if (orderingKey === undefined) return undefined;
    return [...this.#present].find(
      ({ enqueue }) => enqueue.topic === topic && enqueue.orderingKey === orderingKey,
    );
  }

  #remove(message: Message, { index }: At): void {
    this.#present.delete(message);
    const first = this.#firstOfKey(message.enqueue);
    if (first?.history.length !== 0) return;
    first.history.push({ attempts: 0, deadlineMs: first.dueMs, from: index, until: Infinity });
    this.releasedCount += 1;
  }

  /** Schedules a retry. If none is left, drops the message and returns the writes to `keysIfUndelivered`. */
  #reject(message: Message, at: At): readonly Mutation[] {
    const { enqueue, history } = message;
    const { attempts, deadlineMs: dueMs } = this.#endAttempt(message, at);
    const waitMs = enqueue.backoffMs[attempts];
    if (waitMs !== undefined) {
      const deadlineMs = Math.max(at.now, dueMs) + waitMs;
      history.push({ attempts: attempts + 1, deadlineMs, from: at.index, until: Infinity });
      return [];
    }
    this.undeliveredCount += 1;
    const { topic = '' } = enqueue;
    const letters = this.#deadLetters.getOrInsert(topic, []);
    letters.push({ isSized: this.#version() >= 7, isPurged: false });
    this.#remove(message, at);
    const value = { encoding: 'v8', bytes: enqueue.payload } as const;
    return enqueue.keysIfUndelivered.map((key) => ({ kind: 'set', key, value }));
  }

  #endAttempt({ history }: Message, { index }: At): Attempt {
    const attempt = history.at(-1);
    if (attempt === undefined) throw new Error('the message has no delivery attempt');
    attempt.until = index;
    return attempt;
  }
}

function nameOf({ key }: Delivery): string {
  const { versionstamp, position } = decodeQueueKey(key);
  return `${indexOfVersionstamp(versionstamp)}/${position}`;
}

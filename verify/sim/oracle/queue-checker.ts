/**
 * Checks the queues against the log. Settling a stale delivery has no effect. A node delivers a message only if it is
 * due and valid in that node's state. Everything acknowledged to a producer or consumer is in the log. An ordered
 * delivery reaches one consumer, and no leader ends it while that consumer's lease runs.
 */
import { decodeDelivery, decodeQueueKey, firstSlot } from '../../../storage/index.ts';
import type { Applied, AtomicCommand, Command, Delivery } from '../../../storage/index.ts';
import type { Findings } from '../world/findings.ts';
import { QueueModel } from './model/queue-model.ts';
import type { At, Settled } from './model/queue-model.ts';

/** A node's result for an entry. */
type Seen = { readonly where: string; readonly result: Applied['result'] };

type DeadLetterStats = {
  readonly topic: string;
  readonly deadLetters: number;
  readonly deadLetterBytes?: number | undefined;
  readonly droppedDeadLetters?: number | undefined;
};

/** The least that a dead letter counts as. None of the workload is larger. */
const letterBytes = 1024;

export class QueueChecker {
  readonly model: QueueModel;
  readonly #findings: Findings;
  /** The payloads acknowledged to producers, and to consumers. */
  readonly #sent = new Set<string>();
  readonly #done = new Set<string>();
  /** The ordered deliveries that were sent, each with whether its consumer can still count on its lease. */
  readonly #leases = new Map<string, () => boolean>();
  deliveredCount = 0;

  constructor(findings: Findings, version: () => number) {
    this.model = new QueueModel(version);
    this.#findings = findings;
  }

  /** Checks an entry that is not an atomic operation. If it settles messages, returns its writes to user keys. */
  onSettled(
    command: Command | undefined,
    at: At,
    { where, result }: Seen,
  ): AtomicCommand | undefined {
    if (command?.kind === 'leaseMessages') {
      this.#findings.require(
        decodeAll(command.deliveries).every((one) => !this.model.isHeldAt(one, at.index)),
        'A-11',
        () => `entry ${at.index} leases a message ahead of an earlier one with its key`,
      );
    }
    if (command?.kind === 'changeDeadLetters') {
      const count = this.model.purgeDeadLetters(command.topic, command.numbers);
      this.#require(
        result?.kind === 'deadLettersChanged' && result.count === count,
        () => `entry ${at.index} does not purge the ${count} dead letters of the model on ${where}`,
      );
    }
    const settled = this.model.settle(command, at);
    if (settled === undefined) return undefined;
    const found =
      result?.kind === 'messagesSettled' ? describeSettled(result) : 'another kind of result';
    const expected = describeSettled(settled);
    this.#require(
      found === expected,
      () => `entry ${at.index} returns ${found} on ${where}, but ${expected} in the model`,
    );
    const isEnd =
      command?.kind === 'rejectMessages' ||
      (command?.kind === 'leaseMessages' && command.leaseMs === 0);
    if (isEnd && command.term === at.term) {
      const ended = command.deliveries.filter(
        (_, position) => !settled.failedReject.includes(position),
      );
      this.#findings.require(
        decodeAll(ended).every((one) => this.#leases.get(nameOf(one))?.() !== true),
        'A-17',
        () => `entry ${at.index} ends the delivery of an ordered message whose lease runs`,
      );
    }
    return settled.writes;
  }

  /** A consumer was granted or extended these leases. */
  onLeased(deliveries: readonly Uint8Array[], isRunning: () => boolean): void {
    for (const name of decodeAll(deliveries).map(nameOf))
      if (this.#leases.has(name)) this.#leases.set(name, isRunning);
  }

  /** True if the operation acknowledges a stale delivery, and so has no effect. Checks that the node agrees. */
  hasStaleAcknowledgement(command: AtomicCommand, { index }: At, { where, result }: Seen): boolean {
    const expected = this.model.findStale(command);
    const found = result?.kind === 'conflict' ? (result.failedAcknowledgements ?? []) : [];
    this.#require(
      found.join() === expected.join(),
      () =>
        `entry ${index}: deliveries ${found.join()} are stale on ${where}, but ${expected.join()} in the model`,
    );
    return expected.length > 0;
  }

  /** Checks a delivery from the state at `lastApplied`. `latestMs` is the highest reading of any leader's clock. */
  onDelivered(
    where: string,
    delivery: Delivery,
    at: { readonly lastApplied: number; readonly latestMs: number },
  ): void {
    this.deliveredCount += 1;
    const { lastApplied, latestMs } = at;
    const { deadlineMs, position } = decodeQueueKey(delivery.key);
    this.#findings.require(
      !this.model.isHeldAt(delivery, lastApplied),
      'A-11',
      () =>
        `${where} delivers a message ahead of an earlier one with its key, at index ${lastApplied}`,
    );
    this.#findings.require(
      !this.#leases.has(nameOf(delivery)),
      'A-17',
      () => `${where} delivers an ordered message again, although no entry has ended its lease`,
    );
    if (this.model.hasLoggedLeases(delivery)) this.#leases.set(nameOf(delivery), () => false);
    const isValid = this.model.payloadAt(delivery, lastApplied) !== undefined;
    this.#require(
      isValid,
      () =>
        `${where} delivers message ${position} of its commit, attempt ${delivery.attempts + 1}, which is stale at index ${lastApplied}`,
    );
    this.#require(
      deadlineMs <= latestMs,
      () => `${where} delivers a message ${deadlineMs - latestMs} ms before it is due`,
    );
  }

  /** A consumer was sent these deliveries without having shown that it can start them. */
  onUnstarted(deliveries: readonly Uint8Array[]): void {
    const unstarted = decodeAll(deliveries);
    this.#findings.require(
      !unstarted.some((delivery) => this.model.isLastAttempt(delivery)),
      'A-22',
      () =>
        'the last attempt of a message goes to a consumer that is silent, or has yet to start another message',
    );
  }

  /** A producer's commit was acknowledged. */
  onSent(payloads: readonly string[]): void {
    for (const payload of payloads) this.#sent.add(payload);
  }

  /** A consumer's commit, with its writes and the message's acknowledgement, succeeded. */
  onDone(payload: string): void {
    this.#require(
      !this.#done.has(payload),
      () => `a consumer's writes for one message committed twice`,
    );
    this.#done.add(payload);
  }

  /** A cancel or a purge of these messages has completed. */
  onRemoved(topic: string, payloads: readonly string[]): void {
    const left = this.model.payloadsIn(topic).filter((payload) => payloads.includes(payload));
    this.#require(
      left.length === 0,
      () => `${left.length} cancelled or purged messages are still queued`,
    );
  }

  onDeadLetter(payload: string, error: string): void {
    const expected = this.model.errors.get(payload);
    this.#require(
      error === expected,
      () => `a dead letter has the error "${error}", but "${expected}" in the model`,
    );
  }

  /** No run lasts long enough, or stores enough, to drop a dead letter. */
  onDeadLetterStats(stats: DeadLetterStats): void {
    const { topic, deadLetters, deadLetterBytes: bytes = 0, droppedDeadLetters = 0 } = stats;
    this.#require(
      droppedDeadLetters === 0,
      () => `${droppedDeadLetters} dead letters were dropped`,
    );
    const sizedMin = deadLetters - this.model.unsizedCountIn(topic);
    this.#require(
      bytes >= sizedMin * letterBytes && bytes <= deadLetters * letterBytes,
      () => `${deadLetters} dead letters count as ${bytes} bytes`,
    );
  }

  /** Call it once the whole log is applied. */
  checkEnd(): void {
    const { enqueued, processed } = this.model;
    const lost = [...this.#sent].filter((payload) => !enqueued.has(payload)).length;
    this.#require(lost === 0, () => `${lost} acknowledged enqueues are not in the log`);
    const undone = [...this.#done].filter((payload) => !processed.has(payload)).length;
    this.#require(
      undone === 0,
      () => `${undone} messages were processed, but their writes are not in the log`,
    );
  }

  #require(holds: boolean, what: () => string): void {
    this.#findings.require(holds, 'queue', what);
  }
}

function nameOf({ key, attempts }: Delivery): string {
  return `${key} ${attempts}`;
}

function decodeAll(deliveries: readonly Uint8Array[]): readonly Delivery[] {
  return deliveries.flatMap((bytes) => decodeDelivery(firstSlot, bytes) ?? []);
}

export function describeSettled({
  failedAcknowledge,
  failedReject,
}: Pick<Settled, 'failedAcknowledge' | 'failedReject'>): string {
  return `all settled but ${failedAcknowledge.join()} and ${failedReject.join()}`;
}

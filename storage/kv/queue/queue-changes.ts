/** Notifies one listener of queue messages that apply adds, changes or deletes. */
import { invariant } from '../../../base/invariant.ts';
import type { Command } from '../model/command.ts';
import type { Writes } from '../effects.ts';
import type { KeyText } from '../model/keyspace.ts';
import { isQueuesKey, textOfBytes } from '../model/keyspace.ts';
import { isHeldKey, isMessageKey } from './queue-keys.ts';
import {
  attemptsOfMessage,
  isLastAttempt,
  isRunMessage,
  leaseOfMessage,
} from './queued-message.ts';

export type QueueChange = {
  readonly key: KeyText;
  /** The message's failed deliveries; undefined if the message was deleted. */
  readonly attempts: number | undefined;
  /** See `leaseOfMessage`. */
  readonly leaseMs?: number | undefined;
  /** See `isLastAttempt`. */
  readonly isLast?: boolean | undefined;
  /** See `isRunMessage`. */
  readonly isRun?: boolean | undefined;
};

/** Called during apply, so it must be fast and must not throw. */
export interface QueueListener {
  onChanged(changes: readonly QueueChange[]): void;
  /** A snapshot replaced the state, so any message may have changed. */
  onReplaced(): void;
}

export class QueueChanges {
  #listener: QueueListener | undefined;

  listen(listener: QueueListener): void {
    invariant(this.#listener === undefined, 'a listener is already registered');
    this.#listener = listener;
  }

  onApplied(command: Command, writes: Writes): void {
    if (this.#listener === undefined || !concernsQueues(command)) return;
    const changes: QueueChange[] = [];
    for (const [key, record] of writes) {
      if (!isQueuesKey(key) || !isMessageKey(key)) continue;
      if (record === undefined) changes.push({ key, attempts: undefined });
      else
        changes.push({
          key,
          attempts: attemptsOfMessage(record),
          leaseMs: leaseOfMessage(record),
          isLast: isLastAttempt(record),
          isRun: isRunMessage(record),
        });
    }
    if (changes.length > 0) this.#listener.onChanged(changes);
  }

  onReplaced(): void {
    this.#listener?.onReplaced();
  }
}

/** Omits `endQueueTimers`, which changes no message. */
const queueKinds: ReadonlySet<Command['kind']> = new Set([
  'settleMessages',
  'rejectMessages',
  'leaseMessages',
  'changeDeadLetters',
  'clearDatabase',
  'enqueueTicks',
  'runSchedule',
]);

function concernsQueues(command: Command): boolean {
  if (command.kind !== 'atomic') return queueKinds.has(command.kind);
  return command.enqueues !== undefined || command.acknowledgements !== undefined;
}

/** Counts the messages that a commit enqueued. Its `writes` may also have older messages, which it released. */
export function countEnqueued(writes: Writes, versionstamp: Uint8Array): number {
  const stamp = textOfBytes(versionstamp);
  let count = 0;
  for (const [key, record] of writes) {
    if (record === undefined || !isQueuesKey(key)) continue;
    if ((isMessageKey(key) || isHeldKey(key)) && key.endsWith(stamp, key.length - 2)) count += 1;
  }
  return count;
}

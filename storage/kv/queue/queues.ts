/** Applies the queue commands other than atomic operations. */
import type { Slot } from '../../../base/brand.ts';
import { assertNever } from '../../../base/invariant.ts';
import type { Command } from '../model/command.ts';
import type { Effects, FindRecord } from '../effects.ts';
import { noWrites } from '../effects.ts';
import type { PointerDraft } from '../indexes/pointer-draft.ts';
import type { DeadLetterSpace } from '../usage/dead-letter-space.ts';
import { QueueCommit } from './queue-commit.ts';
import type { Delivery } from './queue-keys.ts';
import { decodeDelivery } from './queue-keys.ts';
import { timerKeyOfWire } from './queue-timers.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import { featureVersions, versionstampAt } from '../../../api/model/index.ts';
import { oldVersions } from '../model/old-versions.ts';

export type AnyQueueCommand = Extract<
  Command,
  {
    kind:
      | 'settleMessages'
      | 'changeDeadLetters'
      | 'rejectMessages'
      | 'leaseMessages'
      | 'endQueueTimers';
  }
>;

export type QueuesState = {
  readonly clusterVersion: number;
  readonly find: FindRecord;
  /** Undefined if the database accepts no writes, or the command names none. */
  readonly slot: Slot | undefined;
  readonly pointers?: PointerDraft | undefined;
  readonly space?: DeadLetterSpace | undefined;
};

/** Treats a dropped database as empty. */
export function executeQueueCommand(
  command: AnyQueueCommand,
  at: ApplyPosition,
  { clusterVersion, find, slot, pointers, space }: QueuesState,
): Effects {
  const commit = new QueueCommit(
    {
      versionstamp: versionstampAt(at.index),
      now: at.now,
      keepsDueTimes: clusterVersion >= oldVersions.keptDueTimes,
      sizesDeadLetters: clusterVersion >= featureVersions.sizedDeadLetters,
    },
    find,
    new Map(),
    pointers,
  );
  /** Settles the deliveries and returns the positions of those that failed. */
  const failures = (
    deliveries: readonly Uint8Array[],
    settle: (delivery: Delivery, position: number) => boolean,
  ): readonly number[] =>
    deliveries.flatMap((bytes, position) => {
      const delivery = slot === undefined ? undefined : decodeDelivery(slot, bytes);
      return delivery !== undefined && settle(delivery, position) ? [] : [position];
    });
  switch (command.kind) {
    case 'settleMessages': {
      const failedAcknowledge = failures(command.acknowledge, (one) =>
        commit.acknowledge(one, command.cancels),
      );
      const failedReject = failures(command.reject, (one, position) =>
        commit.reject(one, command.errors?.[position], space),
      );
      const result = { kind: 'messagesSettled', failedAcknowledge, failedReject } as const;
      return { result, writes: commit.writes };
    }
    case 'rejectMessages': {
      // A later leader has different consumers.
      const deliveries = command.term === at.term ? command.deliveries : [];
      const failedReject = failures(deliveries, (one, position) =>
        commit.reject(one, command.errors?.[position], space),
      );
      const result = { kind: 'messagesSettled', failedAcknowledge: [], failedReject } as const;
      return { result, writes: commit.writes };
    }
    case 'leaseMessages': {
      const deliveries = command.term === at.term ? command.deliveries : [];
      const failedReject = failures(deliveries, (one) => commit.lease(one, command.leaseMs));
      const result = { kind: 'messagesSettled', failedAcknowledge: [], failedReject } as const;
      return { result, writes: commit.writes };
    }
    case 'changeDeadLetters': {
      if (slot === undefined)
        return { result: { kind: 'deadLettersChanged', count: 0 }, writes: commit.writes };
      const queue = { slot, topic: command.topic };
      const keepsTickKeys = clusterVersion >= oldVersions.exclusiveTickRetries;
      const count = command.isRetry
        ? commit.retryDeadLetters(queue, command.numbers, keepsTickKeys)
        : commit.purgeDeadLetters(queue, command.numbers);
      return { result: { kind: 'deadLettersChanged', count }, writes: commit.writes };
    }
    case 'endQueueTimers': {
      if (command.term !== at.term) {
        return { result: { kind: 'queueTimersEnded', count: 0 }, writes: noWrites };
      }
      const ended = command.timers.filter((timer) => commit.fireTimer(timerKeyOfWire(timer)));
      return { result: { kind: 'queueTimersEnded', count: ended.length }, writes: commit.writes };
    }
    default:
      return assertNever(command);
  }
}

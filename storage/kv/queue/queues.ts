/** Applies the queue commands other than atomic operations. */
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
  /** Returns true if the database accepts writes. */
  readonly isLive: (database: number) => boolean;
  readonly pointers?: PointerDraft | undefined;
  readonly space?: DeadLetterSpace | undefined;
};

/** Treats a dropped database as empty. */
export function executeQueueCommand(
  command: AnyQueueCommand,
  at: ApplyPosition,
  { clusterVersion, find, isLive, pointers, space }: QueuesState,
): Effects {
  const commit = new QueueCommit(
    {
      versionstamp: versionstampAt(at.index),
      now: at.now,
      keepsDueTimes: clusterVersion >= featureVersions.keptDueTimes,
    },
    find,
    new Map(),
    pointers,
  );
  const isWritable = 'database' in command ? isLive(command.database) : true;
  /** Settles the deliveries and returns the positions of those that failed. */
  const failures = (
    deliveries: readonly Uint8Array[],
    settle: (delivery: Delivery, position: number) => boolean,
  ): readonly number[] =>
    deliveries.flatMap((bytes, position) => {
      const delivery =
        isWritable && 'database' in command ? decodeDelivery(command.database, bytes) : undefined;
      return delivery !== undefined && settle(delivery, position) ? [] : [position];
    });
  switch (command.kind) {
    case 'settleMessages': {
      const failedAcknowledge = failures(command.acknowledge, (one) => commit.acknowledge(one));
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
      const numbers = isWritable ? command.numbers : [];
      const keepsTickKeys = clusterVersion >= featureVersions.exclusiveTickRetries;
      const count = command.isRetry
        ? commit.retryDeadLetters(command, numbers, keepsTickKeys)
        : commit.purgeDeadLetters(command, numbers);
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

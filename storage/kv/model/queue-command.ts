/** Queue commands other than atomic operations, and their results. */
import type { DatabaseNumber, Slot } from '../../../base/brand.ts';
import type { Origin } from './origin.ts';

/** The result is a `CatalogResult`, with `notFound` if the database has no hold. */
export type ReleaseQueuesCommand = {
  readonly kind: 'releaseQueues';
  readonly database: DatabaseNumber;
  readonly origin?: Origin;
};

export type QueueCommand =
  | ReleaseQueuesCommand
  | {
      /** Settles each delivery independently. A stale delivery has no effect (N-4). */
      readonly kind: 'settleMessages';
      readonly database: DatabaseNumber;
      /** Deliveries, in the form of `encodeDelivery`. */
      readonly acknowledge: readonly Uint8Array[];
      readonly reject: readonly Uint8Array[];
      /** Why each of `reject` failed, by position. */
      readonly errors?: readonly string[];
      /** The messages of `acknowledge` were not handled, so their deduplication keys become free. */
      readonly cancels?: boolean;
      readonly origin?: Origin;
    }
  | {
      /** Deletes or re-enqueues dead letters. */
      readonly kind: 'changeDeadLetters';
      readonly database: DatabaseNumber;
      readonly topic: string;
      readonly numbers: readonly number[];
      readonly isRetry: boolean;
      readonly origin?: Origin;
    };

/** Proposed only by the leader. */
export type InternalQueueCommand =
  | {
      /** Rejects deliveries whose consumers disconnected or timed out. */
      readonly kind: 'rejectMessages';
      readonly slot: Slot;
      readonly deliveries: readonly Uint8Array[];
      readonly errors?: readonly string[];
    }
  | {
      /** Stores the length of these ordered messages' leases (A-17). 0 ends the deliveries, and uses up no attempt. */
      readonly kind: 'leaseMessages';
      readonly slot: Slot;
      readonly deliveries: readonly Uint8Array[];
      readonly leaseMs: number;
    }
  | {
      /** Timer keys that appeared due, without their first byte. */
      readonly kind: 'endQueueTimers';
      readonly timers: readonly Uint8Array[];
    };

export type QueueResult =
  | {
      readonly kind: 'messagesSettled';
      /** Positions of stale deliveries. */
      readonly failedAcknowledge: readonly number[];
      readonly failedReject: readonly number[];
    }
  | { readonly kind: 'deadLettersChanged'; readonly count: number }
  | { readonly kind: 'queueTimersEnded'; readonly count: number };

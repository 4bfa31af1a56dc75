/**
 * The queue dispatch protocol between a node with consumers and the leader, which may be the same node. The leader
 * tracks claims in memory (N-4): a message whose claim is lost is delivered again, unless it is ordered.
 */
import type { LogIndex, Slot } from '../../base/brand.ts';

/** The sending node numbers its consumers and requests. Deliveries are encoded by `encodeDelivery`. */
export type DispatchRequest =
  | {
      /** Registers a consumer. It already holds `held`, from an earlier leader or through another node. */
      readonly kind: 'start';
      readonly consumer: number;
      readonly slot: Slot;
      readonly topic: string;
      /** A delivery that is neither settled nor extended within this time is rejected. */
      readonly claimMs: number;
      readonly held: readonly Uint8Array[];
      /** Set only if `held` has all that the client holds. */
      readonly identity?: ConsumerIdentity | undefined;
      /** As in `pong` if the client has just called, and otherwise 0. Undefined from release 0.6.0, which knows no ping. */
      readonly readyCount?: number | undefined;
    }
  /** Responds to a ping. The consumer starts `readyCount` messages at once. */
  | { readonly kind: 'pong'; readonly consumer: number; readonly readyCount: number }
  /** Grants credit for `count` more messages. 0 revokes all credit. */
  | { readonly kind: 'grant'; readonly consumer: number; readonly count: number }
  /** Returns unprocessed deliveries, for other consumers to receive. */
  | {
      readonly kind: 'giveBack';
      readonly consumer: number;
      readonly deliveries: readonly Uint8Array[];
    }
  /** The consumer has left this node. */
  | ({ readonly kind: 'end'; readonly consumer: number } & ConsumerEnd)
  /** Renews the claims on these deliveries, for any consumer. The leader responds with `extended`. */
  | {
      readonly kind: 'extend';
      readonly request: number;
      readonly slot: Slot;
      readonly deliveries: readonly Uint8Array[];
      /** Asks for `activity`. */
      readonly inspection?: Inspection | undefined;
    };

/** Chosen by the client. A call replaces the calls with the same `id` and a lower number. */
export type ConsumerIdentity = { readonly id: string; readonly callNumber: number };

/** Asks which of these queues have a consumer, and for the states of these messages. */
export type Inspection = {
  readonly topics: readonly string[];
  readonly deliveries: readonly Uint8Array[];
};

/** Positions of an inspection's topics and deliveries. The leader does not know about those that are in no list. */
export type Activity = Readonly<
  Record<'withConsumer' | 'withoutConsumer' | 'running' | 'due' | 'delayed', readonly number[]>
>;

export type ConsumerEnd = {
  /** The deliveries that reached the client. The consumer's other deliveries go to other consumers. */
  readonly given: readonly Uint8Array[];
  /**
   * The node ended the call, so the client may reclaim `given` through another node. If false, they are rejected,
   * except for leases in the log.
   */
  readonly isMoving: boolean;
};

/** Asks for a `pong`. `isAlone` if no other consumer has wanted the queue's messages since this consumer began. */
export type Ping = { readonly isAlone: boolean };

export type DispatchEvent =
  | {
      /**
       * Assigns deliveries to a consumer. A node has the messages once it has applied `appliedIndex`. Without deliveries, it
       * is a ping, or announces ordered messages whose leases are being committed.
       */
      readonly kind: 'handOut';
      readonly consumer: number;
      readonly deliveries: readonly Uint8Array[];
      readonly appliedIndex: LogIndex;
      readonly ping?: Ping | undefined;
    }
  /** `failed` lists the positions of the deliveries that have no claim. */
  | {
      readonly kind: 'extended';
      readonly request: number;
      readonly failed: readonly number[];
      readonly activity?: Activity | undefined;
    };

/** A node's connection to the leader's dispatcher. */
export interface DispatchLink {
  send(requests: readonly DispatchRequest[]): void;
  /** Disconnects the node's consumers, whose clients may resume on another node. Idempotent. */
  close(): void;
}

export type DispatchHandlers = {
  readonly onEvent: (event: DispatchEvent) => void;
  /** Called when the leader steps down or is lost: at most once, and never after `close`. */
  readonly onEnd: () => void;
};

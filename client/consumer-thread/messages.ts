/** What a program's thread and its consumer thread send each other. */
import type { KvorumCallError } from '../core/errors.ts';
import type { FailedAttempt } from '../core/outage-warning.ts';
import type { QueueMessage } from '../core/queue/listen-call.ts';
import type { TokenRefusal } from '../core/queue/listen.ts';
import type { MessageOutcome } from '../core/queue/outcome.ts';
import type { ListenOptions } from '../core/queue/queue-handlers.ts';
import type { Countdown } from './exit.ts';
import type { Target } from './target.ts';

/** Asks whether the thread reaches a node. */
export type Probe = { readonly kind: 'probe'; readonly target: Target };

export type Start = {
  readonly kind: 'start';
  readonly target: Target;
  readonly options: Pick<ListenOptions, 'topic' | 'inFlightMax' | 'leaseMs'>;
  /** The tokens come from the program's function, which only the program's thread can call. */
  readonly asksForTokens?: boolean;
  /** How many messages a pull consumer awaits. */
  readonly awaited: number | undefined;
  /**
   * Shared memory with the number of the next offer. The program advances it to take that offer, and the consumer thread
   * to withdraw all that are open, so an offer is never both taken and withdrawn.
   */
  readonly nextOffer: BigInt64Array;
};

/** The response to `needsToken`. Without a token, the consumer ends. */
export type NewToken = { readonly kind: 'token'; readonly token?: string };

/** The addresses of the cluster's other members, whenever the client learns them. */
export type Members = { readonly kind: 'members'; readonly members: readonly string[] };

export type Request =
  | { readonly kind: 'settle'; readonly offer: bigint; readonly outcome: MessageOutcome }
  | { readonly kind: 'want' | 'resume'; readonly count: number }
  | { readonly kind: 'stop' }
  | { readonly kind: 'pong' }
  /** See exit.ts. `released` has the ids from `releasedAtExit`. */
  | { readonly kind: 'exit'; readonly released: readonly string[]; readonly countdown: Countdown };

export type Report =
  | {
      readonly kind: 'offer';
      readonly offer: bigint;
      readonly message: QueueMessage;
      readonly delivery: Uint8Array;
    }
  | { readonly kind: 'paused' }
  /** Asks for a `pong`, which a blocked program cannot send. */
  | { readonly kind: 'ping' }
  | { readonly kind: 'outage'; readonly attempt: FailedAttempt | undefined }
  | { readonly kind: 'needsToken'; readonly refusal: TokenRefusal | undefined }
  | { readonly kind: 'probed'; readonly isReached: boolean }
  | { readonly kind: 'ended'; readonly failure?: ConstructorParameters<typeof KvorumCallError> };

export type Addressed<Body> = readonly [consumer: number, body: Body];

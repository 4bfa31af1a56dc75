/** The queue limits that a client can reach. See also docs/guide/queues.md. */
import { electionHoldMs, streamSilenceMsMax } from './limits.ts';

export { deadLetterBytesMax } from './model/index.ts';

/** Messages plus mutations in one atomic write; also acknowledgements in one write or settle request. */
export const settledMax = 1000;
/** Keys that a message is written to if it cannot be delivered. */
export const undeliveredKeysMax = 10;
/** A backoff schedule: its length, its longest interval, and what each interval adds to the size of a write. */
export const backoffIntervalsMax = 10;
export const backoffIntervalMsMax = 3_600_000;
export const backoffIntervalBytes = 4;
/** Deno's default backoff schedule. */
export const defaultBackoffMs: readonly number[] = [100, 1000, 5000, 30_000, 60_000];
/** The longest delay of a message, and the allowance for clock skew in its deadline. */
export const delayMsMax = 30 * 86_400_000;
export const deadlineSlackMs = 3_600_000;
/** Bytes of a deduplication key, and how long after the enqueue it suppresses duplicates. */
export const deduplicationKeyBytesMax = 128;
export const deduplicationMsMax = 86_400_000;
export const deduplicationMsDefault = 300_000;
/** Bytes of an ordering key, in UTF-8. */
export const orderingKeyBytesMax = 128;
/** Bytes of an encoded delivery. */
export const deliveryBytesMax = 160;
/** Unsettled messages per consumer. */
export const inFlightMax = 1000;
export const inFlightDefault = 10;
/** How long a consumer may hold a message without settling or extending it. */
export const claimMsMin = 1000;
export const claimMsMax = 3_600_000;
/** A consumer renews after a third of its lease, so the rest outlasts the detection of a silent node. */
export const claimMsDefault = 2 * streamSilenceMsMax;
export const renewalsPerClaim = 3;
/** How long a node holds a `Poll`. Short, because a client that stops must wait for it: cancelling could lose a delivery. */
export const pollWaitMsMax = 1000;
/** A client leaves a node that is silent for this long during a poll or a settlement, which may await an election. */
export const pollSilenceMsMax = pollWaitMsMax + 2 * electionHoldMs;
/** Unsettled messages across all consumers of a node. Beyond it: RESOURCE_EXHAUSTED. */
export const claimsMax = 100_000;
/** Consumers on one node: half of `callsInFlightMax`. Beyond it: RESOURCE_EXHAUSTED. */
export const consumersMax = 10_000;
/** After this long without a leader, a node ends its consumers with UNAVAILABLE, so that they fail over. */
export const leaderlessMsMax = 10_000;
/** Pending settle requests per consumer. At the limit the node stops reading from the consumer. */
export const settlingMax = 64;
/** Messages, dead letters or queues in one page, and their bytes. */
export const queuePageMax = 1000;
export const queuePageDefault = 100;
export const queuePageBytesMax = 1024 * 1024;
/** Bytes of the error text that a dead letter keeps. */
export const errorBytesMax = 1024;
/** How long a `Receive` waits for a message. */
export const receiveWaitMsMin = 100;
export const receiveWaitMsMax = 20_000;
export const receiveWaitMsDefault = 1000;

/** A message's id, or the versionstamp of the commit whose first message it is. */
export const messageIdPattern = /^[\da-f]{20}(?:[\da-f]{4})?$/i;

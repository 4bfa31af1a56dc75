/** Prints one warning per outage for a program that waits without a time limit, and so gets no error that would explain. */
import type { Clock } from '../../base/clock.ts';

/** Longer than an election, and than the failover from a node that hangs. */
const quietMs = 6000;
/** Failures this far apart do not add up to an outage. */
const failureGapMsMax = 15_000;
/** An attempt that fails after a longer time may have been served for most of it. */
const attemptMsMax = 2000;
const dayMs = 86_400_000;

export type OutageFailure = {
  readonly code: string;
  readonly message: string;
  readonly endpoint: string;
};

export type FailedAttempt = { readonly failure: OutageFailure; readonly tookMs: number };

type Wait = {
  /** When the failed attempt began. */
  readonly beganAt: number;
  readonly timeoutMs?: number;
  /** A node's response to an eventual read or a stream does not end this wait. */
  readonly needsLeader?: boolean;
};

type Outage = {
  readonly since: number;
  lastAt: number;
  cause: OutageFailure;
  causeAt: number;
  needsLeader: boolean;
  isReported: boolean;
};

type Client = { readonly endpoints: readonly string[]; readonly timeoutMs?: number | undefined };

/** A call passes on only the time that it has left, so no exact value marks a timeout as infinite. */
export function isUnlimited(timeoutMs = 0): boolean {
  return timeoutMs >= dayMs;
}

export class OutageWarning {
  readonly #client: Client;
  readonly #clock: Clock;
  #outage: Outage | undefined;

  constructor(client: Client, clock: Clock) {
    this.#client = client;
    this.#clock = clock;
  }

  onResponse(neededLeader: boolean): void {
    if (neededLeader || this.#outage?.needsLeader === false) this.#outage = undefined;
  }

  /** Implements `ConsumerRouteDeps.onOutage`. A consumer waits out any outage. */
  readonly onConsumer = (attempt?: FailedAttempt): void => {
    if (attempt === undefined) return this.onResponse(false);
    const beganAt = this.#clock.monotonic() - attempt.tookMs;
    this.onFailure(attempt.failure, { beganAt, timeoutMs: Infinity });
  };

  /** Call this when an attempt has failed, and another follows unless the time is up. */
  onFailure(failure: OutageFailure, { beganAt, timeoutMs, needsLeader = false }: Wait): void {
    const now = this.#clock.monotonic();
    if (this.#outage === undefined || beganAt > this.#outage.lastAt + failureGapMsMax) {
      const since = Math.max(beganAt, now - attemptMsMax);
      this.#outage = {
        since,
        lastAt: now,
        cause: failure,
        causeAt: now,
        needsLeader,
        isReported: false,
      };
    }
    const outage = this.#outage;
    outage.lastAt = now;
    outage.needsLeader ||= needsLeader;
    const isOutdated = now - outage.causeAt > 2 * attemptMsMax && weightOf(failure) > 0;
    if (isOutdated || weightOf(failure) >= weightOf(outage.cause)) {
      outage.cause = failure;
      outage.causeAt = now;
    }
    // A client without a limit also makes calls with one, such as the opening of a session, and repeats them.
    const waits = isUnlimited(timeoutMs) || isUnlimited(this.#client.timeoutMs);
    if (!waits || outage.isReported || now - outage.since < quietMs) return;
    outage.isReported = true;
    const endpoints = this.#client.endpoints.map(withoutSecrets).join(', ');
    // oxlint-disable-next-line no-console -- there is no logger in a user's program
    console.warn(`kvorum: waiting for the cluster at ${endpoints}: ${outage.cause.message}`);
  }
}

/** What a node has said explains most, such as the loss of the quorum. A failure without an endpoint explains least. */
function weightOf({ code, endpoint }: OutageFailure): number {
  if (!['UNREACHABLE', 'GRPC', 'DEADLINE_EXCEEDED'].includes(code)) return 2;
  return endpoint === '' ? 0 : 1;
}

function withoutSecrets(endpoint: string): string {
  return endpoint.replace(/\/\/[^/]*@/, '//').replace(/[?#].*/, '');
}

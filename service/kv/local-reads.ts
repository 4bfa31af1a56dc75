/**
 * Serves reads from this node's state, once it meets the requested consistency.
 *
 *   strong     under a permit that is confirmed after the read and before the response; on a leader with a
 *              lease this is one synchronous step
 *   eventual   immediately, or once the minimum versionstamp is applied
 *   bounded    immediately if the state's age, also sampled after the read, is within the bound; otherwise as a
 *              strong read, which meets any bound
 *
 * A diverged node serves no reads (H-2). A node that has lost its state waits for a snapshot first (S-12).
 */
import type { MonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { DivergedError, NoLeaderError, TooStaleError } from '../../api/index.ts';
import type { Gateway, ReadConsistency, ReadPermit } from '../../api/index.ts';

/** One attempt to read. `read` is synchronous; `discard` releases a result that must not be returned. */
export type Reading<T> = {
  readonly read: () => T;
  readonly discard?: (result: T) => void;
};

/** A result, and an upper bound on its staleness if one is known. The bound is never negative. */
export type WithStaleness<T> = { readonly result: T; readonly stalenessMs: number | undefined };

/** The reads that were served, by how they were ordered. */
type ReadCounts = Record<ReadPermit['kind'] | 'eventual', number>;

/** Attempts to confirm one read. Each costs a round trip to a quorum. */
const permitAttemptsMax = 10;

export class LocalReads {
  readonly #gateway: Gateway;
  readonly #clock: Clock;
  readonly #holdMs: number | undefined;
  readonly #counts: ReadCounts;

  /** See `RequestTimes` for `holdMs`. */
  constructor(deps: {
    readonly gateway: Gateway;
    readonly clock: Clock;
    readonly holdMs?: number;
    readonly requests?: { readonly reads: ReadCounts };
  }) {
    this.#gateway = deps.gateway;
    this.#clock = deps.clock;
    this.#holdMs = deps.holdMs;
    this.#counts = deps.requests?.reads ?? { lease: 0, readIndex: 0, eventual: 0 };
  }

  /** Returns synchronously where possible. Throws, or rejects with, a `KvorumError`. */
  run<T>(
    consistency: ReadConsistency,
    deadline: MonotonicMs,
    reading: Reading<T>,
  ): WithStaleness<T> | Promise<WithStaleness<T>> {
    if (consistency.kind === 'strong') return this.#strong(deadline, reading);
    const { atLeast, maxStalenessMs } = consistency;
    if (atLeast === undefined || this.#gateway.state.appliedIndex >= atLeast) {
      return this.#eventual(maxStalenessMs, deadline, reading);
    }
    return this.#gateway.whenApplied(atLeast, { deadline }).then((isApplied) => {
      if (!isApplied) throw TooStaleError.notApplied(this.#gateway.state.appliedIndex, atLeast);
      return this.#eventual(maxStalenessMs, deadline, reading);
    });
  }

  #eventual<T>(
    maxStalenessMs: number | undefined,
    deadline: MonotonicMs,
    reading: Reading<T>,
  ): WithStaleness<T> | Promise<WithStaleness<T>> {
    if (this.#gateway.isFenced) throw new DivergedError();
    if (this.#gateway.lacksState) return this.#confirmed(deadline, reading);
    const result = reading.read();
    const stalenessMs = this.#gateway.ageMs();
    if (
      maxStalenessMs === undefined ||
      (stalenessMs !== undefined && stalenessMs <= maxStalenessMs)
    ) {
      this.#counts.eventual += 1;
      return { result, stalenessMs };
    }
    reading.discard?.(result);
    return this.#confirmed(deadline, reading).catch((error: unknown) => {
      if (!(error instanceof NoLeaderError)) throw error;
      throw TooStaleError.tooOld(this.#gateway.ageMs(), maxStalenessMs);
    });
  }

  #strong<T>(
    deadline: MonotonicMs,
    reading: Reading<T>,
  ): WithStaleness<T> | Promise<WithStaleness<T>> {
    const permit = this.#gateway.tryLeaseRead();
    if (permit !== undefined) {
      const result = reading.read();
      if (permit.confirm()) return this.#served(result, permit);
      reading.discard?.(result);
    }
    return this.#confirmed(deadline, reading);
  }

  async #confirmed<T>(deadline: MonotonicMs, reading: Reading<T>): Promise<WithStaleness<T>> {
    for (let attempt = 0; attempt < permitAttemptsMax; attempt++) {
      const permit = await this.#gateway.readBarrier({ deadline, holdMs: this.#holdMs });
      const result = reading.read();
      if (permit.confirm()) return this.#served(result, permit);
      reading.discard?.(result);
      if (this.#clock.monotonic() >= deadline) break;
    }
    throw new NoLeaderError();
  }

  #served<T>(result: T, { kind }: ReadPermit): WithStaleness<T> {
    if (kind === 'lease') this.#counts.lease += 1;
    else this.#counts.readIndex += 1;
    return { result, stalenessMs: 0 };
  }
}

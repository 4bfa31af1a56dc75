/**
 * Serves reads from this node's state, once it meets the requested consistency.
 *
 *   strong     under a permit that is confirmed after the read and before the response; on a leader with a
 *              lease this is one synchronous step, and so it is under a read lease (holder-read.ts) unless a write to
 *              the same keys is in flight
 *   eventual   immediately, or once the minimum versionstamp is applied
 *   bounded    immediately if the state's age, also sampled after the read, is within the bound; otherwise as a
 *              strong read, which meets any bound
 *
 * A read that misses the caches waits for its records, and then makes all its checks again (D-10).
 *
 * A diverged node serves no reads (H-2). A node that has lost its state waits for a snapshot first (S-12).
 */
import { asLogIndex, type MonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { isPromise } from '../../base/realms.ts';
import { DivergedError, NoLeaderError, OverloadedError, TooStaleError } from '../../api/index.ts';
import { Miss } from '../../storage/index.ts';
import type {
  Gateway,
  HolderPermit,
  KvReads,
  ReadConsistency,
  ReadPermit,
} from '../ports/gateway.ts';
import { attemptHolderRead } from './holder-read.ts';
import type { Attempt, Reading } from './holder-read.ts';
import { requireServed } from './served-state.ts';

/** A result, and an upper bound on its staleness if one is known. The bound is never negative. */
export type WithStaleness<T> = { readonly result: T; readonly stalenessMs: number | undefined };

/** The reads that were served, by how they were ordered. */
export class ReadCounts {
  lease = 0;
  /** Under a read lease, without waiting for an entry. */
  readLease = 0;
  readLeaseWaited = 0;
  readIndex = 0;
  eventual = 0;
  /** The waits for the disk, on any path. */
  cold = 0;
}

const pathAfterBarrier: Readonly<Record<ReadPermit['kind'], keyof ReadCounts>> = {
  lease: 'lease',
  readLease: 'readLeaseWaited',
  readIndex: 'readIndex',
};

/** Attempts to confirm one read. Each costs a round trip to a quorum. */
const permitAttemptsMax = 10;

export class LocalReads {
  readonly #gateway: Gateway;
  readonly #clock: Clock;
  readonly #holdMs: number | undefined;
  readonly #counts: ReadCounts;

  /** See `TimeLimits` for `holdMs`. */
  constructor(deps: {
    readonly gateway: Gateway;
    readonly clock: Clock;
    readonly holdMs?: number;
    readonly requests?: { readonly reads: ReadCounts };
  }) {
    this.#gateway = deps.gateway;
    this.#clock = deps.clock;
    this.#holdMs = deps.holdMs;
    this.#counts = deps.requests?.reads ?? new ReadCounts();
  }

  /** Returns synchronously where possible. Throws, or rejects with, a `KvorumError`. */
  run<T>(
    consistency: ReadConsistency,
    deadline: MonotonicMs,
    reading: Reading<T>,
  ): WithStaleness<T> | Promise<WithStaleness<T>> {
    const admitted =
      reading.database === undefined
        ? undefined
        : this.#gateway.reads.admit(reading, countOf(reading), deadline);
    return admitted === undefined
      ? this.#run(consistency, deadline, reading)
      : admitted.then(() => this.#run(consistency, deadline, reading));
  }

  #run<T>(
    consistency: ReadConsistency,
    deadline: MonotonicMs,
    reading: Reading<T>,
  ): WithStaleness<T> | Promise<WithStaleness<T>> {
    if (consistency.kind === 'strong') return this.#strong(deadline, reading);
    const { atLeast, maxStalenessMs } = consistency;
    if (atLeast === undefined) return this.#eventual(maxStalenessMs, deadline, reading);
    const { database = 0 } = reading;
    const { state } = this.#gateway;
    requireServed(state, database);
    const offset = state.offsetOf(database);
    if (state.appliedIndex + offset >= atLeast)
      return this.#eventual(maxStalenessMs, deadline, reading);
    // The versionstamp may come from the next owner, so this log may never reach it (Z-6).
    let hasMoved = false;
    const isObsolete = (): boolean =>
      (hasMoved ||= !state.serves(database) || state.offsetOf(database) !== offset);
    const index = asLogIndex(atLeast - offset);
    return this.#gateway.whenApplied(index, { deadline, isObsolete }).then((isApplied) => {
      if (isObsolete()) return this.#run(consistency, deadline, reading);
      if (!isApplied)
        throw TooStaleError.notApplied(asLogIndex(state.appliedIndex + offset), atLeast);
      return this.#eventual(maxStalenessMs, deadline, reading);
    });
  }

  /** Every attempt checks again, because the entries that it waited for may include a seal (Z-1, Z-10). */
  #stateFor<T>({ database }: Reading<T>): KvReads {
    const { state } = this.#gateway;
    if (database !== undefined) requireServed(state, database);
    return state;
  }

  #attempt<T>(reading: Reading<T>): T | Miss {
    const state = this.#stateFor(reading);
    return state.attempt(() => reading.read(state), reading.discard);
  }

  #retry<Result>(
    miss: Miss,
    deadline: MonotonicMs,
    { database = 0, user }: Pick<Reading<unknown>, 'database' | 'user'>,
    again: () => Result | Promise<Result>,
  ): Promise<Result> {
    const reader = { database, user, deadline };
    if (this.#clock.monotonic() >= deadline || !miss.hasRoom(reader))
      throw new OverloadedError(
        'too many reads are waiting for the disk of this node; retry later',
      );
    this.#counts.cold += 1;
    return miss.retry(reader, again);
  }

  #eventual<T>(
    maxStalenessMs: number | undefined,
    deadline: MonotonicMs,
    reading: Reading<T>,
  ): WithStaleness<T> | Promise<WithStaleness<T>> {
    if (this.#gateway.isDiverged) throw new DivergedError();
    if (this.#gateway.lacksState) return this.#confirmed(deadline, reading);
    const result = this.#attempt(reading);
    if (result instanceof Miss)
      return this.#retry(result, deadline, reading, () =>
        this.#eventual(maxStalenessMs, deadline, reading),
      );
    const stalenessMs = this.#gateway.ageMs();
    if (
      maxStalenessMs === undefined ||
      (stalenessMs !== undefined && stalenessMs <= maxStalenessMs)
    ) {
      this.#count(reading, 'eventual');
      return { result, stalenessMs };
    }
    reading.discard?.(result);
    const strong = this.#strong(deadline, reading);
    if (!isPromise(strong)) return strong;
    return strong.catch((error: unknown) => {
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
      const result = this.#attempt(reading);
      if (result instanceof Miss)
        return this.#retry(result, deadline, reading, () => this.#strong(deadline, reading));
      if (permit.confirm()) return this.#served(reading, result, permit.kind);
      reading.discard?.(result);
    }
    const holder = reading.isKeyed === true ? this.#gateway.tryHolderRead() : undefined;
    if (holder === undefined) return this.#confirmed(deadline, reading, reading.isKeyed);
    return this.#underReadLease(holder, deadline, reading, 'readLease');
  }

  /** Waits at most twice: for the entries that touch the read, then, if its new result is touched too, for all. */
  #underReadLease<T>(
    holder: HolderPermit,
    deadline: MonotonicMs,
    reading: Reading<T>,
    path: 'readLease' | 'readLeaseWaited',
  ): WithStaleness<T> | Promise<WithStaleness<T>> {
    const finish = (attempt: Attempt<T>): WithStaleness<T> | Promise<WithStaleness<T>> => {
      if ('waitFor' in attempt) {
        const index = path === 'readLease' ? attempt.waitFor : holder.logEnd;
        return holder
          .whenApplied(index, deadline)
          .then((isApplied) =>
            isApplied
              ? this.#underReadLease(holder, deadline, reading, 'readLeaseWaited')
              : this.#confirmed(deadline, reading),
          );
      }
      if (holder.confirm()) {
        return this.#served(
          reading,
          attempt.result,
          holder.kind === 'readLease' ? path : holder.kind,
        );
      }
      reading.discard?.(attempt.result);
      return this.#confirmed(deadline, reading);
    };
    const attempt = attemptHolderRead(holder, this.#stateFor(reading), reading);
    if (attempt instanceof Miss) {
      return this.#retry(attempt, deadline, reading, () =>
        holder.confirm()
          ? this.#underReadLease(holder, deadline, reading, path)
          : this.#strong(deadline, reading),
      );
    }
    return isPromise(attempt) ? attempt.then(finish) : finish(attempt);
  }

  async #confirmed<T>(
    deadline: MonotonicMs,
    reading: Reading<T>,
    mayReadBeforeApply = false,
  ): Promise<WithStaleness<T>> {
    for (let attempt = 0; attempt < permitAttemptsMax; attempt++) {
      const permit = await this.#gateway.readBarrier(
        { deadline, holdMs: this.#holdMs },
        mayReadBeforeApply,
      );
      if ('logEnd' in permit)
        return await this.#underReadLease(permit, deadline, reading, 'readLease');
      const reached = this.#underPermit(permit, deadline, reading);
      const served = isPromise(reached) ? await reached : reached;
      if (served !== undefined) return served;
      if (this.#clock.monotonic() >= deadline) break;
    }
    throw new NoLeaderError();
  }

  /** Returns undefined if the permit has ended. It outlasts a wait for the disk, since the state only gets newer. */
  #underPermit<T>(
    permit: ReadPermit,
    deadline: MonotonicMs,
    reading: Reading<T>,
  ): WithStaleness<T> | undefined | Promise<WithStaleness<T> | undefined> {
    const result = this.#attempt(reading);
    if (result instanceof Miss)
      return this.#retry(result, deadline, reading, () =>
        this.#underPermit(permit, deadline, reading),
      );
    if (permit.confirm()) return this.#served(reading, result, pathAfterBarrier[permit.kind]);
    reading.discard?.(result);
    return undefined;
  }

  #served<T>(reading: Reading<T>, result: T, path: keyof ReadCounts): WithStaleness<T> {
    this.#count(reading, path);
    return { result, stalenessMs: 0 };
  }

  #count<T>(reading: Reading<T>, path: keyof ReadCounts): void {
    this.#counts[path] += 1;
    if (reading.database !== undefined)
      this.#gateway.reads.addAdmitted(reading.database, countOf(reading));
  }
}

function countOf({ count = 1 }: { readonly count?: number | undefined }): number {
  return Math.max(1, count);
}

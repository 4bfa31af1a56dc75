/**
 * The sessions in which the entry numbers the commits that have no identity of their own (Z-17).
 *
 * A session takes new commits only on the connection that opened it: a group that was put back from a copy may have
 * given the same id to another caller. No session is closed; each expires.
 */
import { kvMethods, limits, NoLeaderError } from '../../api/index.ts';
import type { SessionRequest } from '../../api/model/index.ts';
import { asMonotonicMs, type DatabaseNumber } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { ignoreFailure } from '../../base/errors.ts';
import type { CallFailure, ServerCall } from '../../net/index.ts';
import { decodeWire } from '../peer/codec/raft-codec.ts';
import { failureOf } from './failures.ts';
import { sessionIdleMs, sessionsMax, sessionTtlMs, sessionWritesMax } from './limits.ts';
import type { Failures, Outcomes, RelayDeps } from './ports.ts';

/** Not `KV.OpenSession`, whose headers KV Connect lacks, and whose ids depend on the token. */
export const openSessionPath = '/kvorum.relay.v1/OpenSession';

const { response } = kvMethods.OpenSession;

/** The owner's end. A session grants nothing, since each commit is authorized. */
export async function serveOpenSession(
  call: ServerCall,
  database: DatabaseNumber,
  { clock, gateway }: Pick<RelayDeps, 'clock' | 'gateway'>,
): Promise<void> {
  const deadline = asMonotonicMs(clock.monotonic() + limits.defaultDeadlineMs);
  try {
    const result = await gateway.write(
      { kind: 'openSession', ttlMs: sessionTtlMs, database },
      { deadline, user: undefined },
    );
    if (result.kind !== 'sessionOpened') throw new NoLeaderError('no session could be opened');
    call.tryRespond(response.encode({ session: result.session }).finish());
  } catch (error) {
    ignoreFailure(error);
    call.fail(failureOf(error));
  }
}

type SessionsDeps = {
  readonly clock: Clock;
  /** Calls `openSessionPath`. */
  readonly open: (database: DatabaseNumber, outcomes: Outcomes) => void;
};

/** Those of one connection. */
export class Sessions {
  readonly #deps: SessionsDeps;
  readonly #byDatabase = new Map<number, Session[]>();

  constructor(deps: SessionsDeps) {
    this.#deps = deps;
  }

  /** Returns a session with room for a commit, which may still be opening; undefined at the limit. */
  find(database: DatabaseNumber): Session | undefined {
    const known = this.#byDatabase.get(database)?.find(({ hasRoom }) => hasRoom);
    if (known !== undefined) return known;
    const others = this.#usableOf(database);
    if (others.length >= sessionsMax) return undefined;
    const session = new Session(this.#deps.clock);
    this.#byDatabase.set(database, [...others, session]);
    this.#deps.open(database, session);
    return session;
  }

  forgetIdle(): void {
    for (const database of this.#byDatabase.keys()) {
      const usable = this.#usableOf(database);
      if (usable.length > 0) this.#byDatabase.set(database, usable);
      else this.#byDatabase.delete(database);
    }
  }

  forgetAll(): void {
    this.#byDatabase.clear();
  }

  #usableOf(database: DatabaseNumber): Session[] {
    return this.#byDatabase.get(database)?.filter(({ isUsable }) => isUsable) ?? [];
  }
}

/** A commit that waits for its session. If the session cannot be opened, the commit has not run. */
type Waiter = { readonly onOpen: () => void; readonly failures: Failures };

/** Its `Outcomes` are those of the call that opens it. */
export class Session implements Outcomes {
  readonly #clock: Clock;
  #id: number | undefined;
  #lastSeq = 0;
  #ackedUpTo = 0;
  /** The numbers above `#ackedUpTo` that will not be sent again. */
  readonly #released = new Set<number>();
  readonly #waiters = new Map<number, Waiter>();
  #usedAt: number;
  #isRetired = false;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#usedAt = clock.monotonic();
  }

  get isOpen(): boolean {
    return this.#id !== undefined;
  }

  get isUsable(): boolean {
    return !this.#isRetired && this.#clock.monotonic() - this.#usedAt < sessionIdleMs;
  }

  get hasRoom(): boolean {
    return this.#lastSeq < this.#ackedUpTo + sessionWritesMax && this.isUsable;
  }

  /** Returns a sequence number, which the caller must release. `waiter` is called only if the session is not open yet. */
  take(waiter: Waiter): number {
    this.#lastSeq += 1;
    if (!this.isOpen) this.#waiters.set(this.#lastSeq, waiter);
    return this.#lastSeq;
  }

  requestOf(seq: number): SessionRequest | undefined {
    return this.#id === undefined ? undefined : { id: this.#id, seq, ackedUpTo: this.#ackedUpTo };
  }

  /** Only a commit that was executed has renewed the session at its owner. */
  release(seq: number, wasExecuted: boolean): void {
    if (wasExecuted) this.#usedAt = this.#clock.monotonic();
    this.#waiters.delete(seq);
    this.#released.add(seq);
    while (this.#released.delete(this.#ackedUpTo + 1)) this.#ackedUpTo += 1;
  }

  retire(): void {
    this.#isRetired = true;
  }

  tryRespond(message: Uint8Array): boolean {
    this.#id = decodeWire(() => response.decode(message)).session;
    for (const { onOpen } of this.#waiters.values()) onOpen();
    this.#waiters.clear();
    return true;
  }

  tryWrite(): boolean {
    return false;
  }

  end(): void {
    this.onUnavailable('no session could be opened');
  }

  fail(failure: CallFailure): void {
    this.#failAll((failures) => failures.fail(failure));
  }

  onMoving(reason: string, group?: number): void {
    this.#failAll((failures) => failures.onMoving(reason, group));
  }

  onUnavailable(reason: string): void {
    this.#failAll((failures) => failures.onUnavailable(reason, false));
  }

  #failAll(report: (failures: Failures) => void): void {
    this.retire();
    for (const { failures } of this.#waiters.values()) report(failures);
  }
}

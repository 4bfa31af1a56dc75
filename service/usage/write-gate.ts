/**
 * Decides on the leader when a database's write may be proposed. The write waits while its database
 *
 *   - is over `Quota.writesPerSecond`,
 *   - has its share of the uncommitted bytes, or
 *   - is heavy (activity.ts) and has a window of work in flight.
 *
 * The window follows the commit latency, as in LEDBAT (RFC 6817): it grows while commits take little longer than the
 * fastest recent one, and shrinks otherwise. So it limits the queue that others wait in, and a long round trip alone
 * does not make it small. If even the smallest window makes commits slow, the database rests between them.
 */
import { OverloadedError } from '../../api/index.ts';
import type { RateLimitedError } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';
import { FairShare } from '../../base/fair-share.ts';
import type { AtomicCommand, ClientCommand } from '../../storage/index.ts';
import { storedBytes } from '../kv/write-costs.ts';
import type { KvReads } from '../ports/gateway.ts';
import { restMsOf, type Activity } from './activity.ts';
import { RateLimit } from './rate-limit.ts';
import { WaitingLines } from './waiting-lines.ts';

/** The unit of a write's size is a mutation, a message, or this many bytes. */
const bytesPerUnit = 1024;
/** What a log entry costs besides its contents. */
const unitsPerEntry = 4;
/** A unit costs about as much as this many reads. */
const workPerUnit = 8;
/** What an entry's messages cost later: a consumer is woken, gets them, and settles them in an entry that never waits. */
const workPerDelivery = 256;
/** With the quarter that is kept for others, this is below the Raft core's 64 MiB. */
const unitsInFlightMax = (48 * 1024 * 1024) / bytesPerUnit;
const windowMin = 32;
/** A window that no commit has tested for this long starts anew: it may be far too large for the next flood. */
const windowIdleMsMax = 2000;
/** A commit is slow if it takes twice the fastest recent one, and this much more. */
const slackMs = 2;
/** The fastest commit is remembered for one to two such periods. */
const fastestPeriodMs = 30_000;

/** A write that the gate has weighed. */
export type GatedWrite = {
  readonly database: number;
  /** What it costs of `Quota.writesPerSecond`. */
  readonly count: number;
  readonly units: number;
  enteredAt: number;
  /** It entered as the write of a heavy database. */
  isPaced: boolean;
};

type WriteGateDeps = {
  readonly clock: Clock;
  readonly state: Pick<KvReads, 'quotaOf' | 'hasIdempotencyKey'>;
  readonly activity: Activity;
  readonly isHeavy: (database: number) => boolean;
};

export class WriteGate {
  readonly rate: RateLimit;
  readonly #deps: WriteGateDeps;
  readonly #lines: WaitingLines;
  readonly #inFlight = new FairShare(unitsInFlightMax);
  /** A write waits for bytes that any database may give back. */
  #lacksRoom = false;
  #window = windowMin;
  #windowExpiresAt = -Infinity;
  /** When the heavy databases may go on. */
  #restEndsAt = -Infinity;
  readonly #fastest = { currentMs: Infinity, previousMs: Infinity, periodEndsAt: -Infinity };

  constructor(deps: WriteGateDeps) {
    const { clock, state } = deps;
    const perSecondOf = (database: number): number => state.quotaOf(database).writesPerSecond;
    this.#deps = deps;
    this.rate = new RateLimit(clock, 'writes per second', perSecondOf);
    this.#lines = new WaitingLines(clock, this.rate);
  }

  /** Returns undefined for what never waits: acknowledgements, sessions, administration, and repeats of applied writes. */
  weigh(command: ClientCommand): GatedWrite | undefined {
    if (command.kind === 'settleMessages')
      this.#deps.activity.add(command.database, workPerUnit * unitsPerEntry);
    if (!isGated(command)) return undefined;
    const { count, units } = command.kind === 'atomic' ? weighCommit(command) : weighOther(command);
    const { database } = command;
    if (command.kind === 'atomic' && (command.enqueues?.length ?? 0) > 0)
      this.#deps.activity.add(database, workPerDelivery);
    const key = command.kind === 'atomic' ? command.idempotency?.key : undefined;
    const isRepeat =
      key !== undefined &&
      this.rate.isLimited(database) &&
      this.#deps.state.hasIdempotencyKey(database, key);
    return isRepeat ? undefined : { database, count, units, enteredAt: 0, isPaced: false };
  }

  /** After true, the caller proposes the write, and calls `leave` when it has an outcome. */
  tryEnter(write: GatedWrite): boolean {
    if (this.#lines.has(write.database) || this.#delayMs(write) > 0) return false;
    this.#enter(write);
    return true;
  }

  /** Calls `settle` once. Without a refusal, the write has entered, and `settle` must pass it on at once. */
  wait(
    write: GatedWrite,
    deadline: number,
    settle: (refusal?: RateLimitedError | OverloadedError) => void,
  ): void {
    const { database, count } = write;
    this.#lines.add(database, deadline, {
      count,
      delayMs: () => this.#delayMs(write),
      start: () => {
        this.#enter(write);
        settle();
      },
      refuse: () => {
        const isOverRate =
          this.rate.delayMs(database) > 0 ||
          (this.rate.isLimited(database) && !this.#isCrowded(write));
        settle(
          isOverRate
            ? this.rate.refuse(database)
            : new OverloadedError('this database has too many writes in flight; try again later'),
        );
      },
    });
  }

  /** `isCommitted` is false if the write's latency says nothing about the log. */
  leave(write: GatedWrite, isCommitted: boolean): void {
    this.#inFlight.add(write.database, -write.units);
    if (isCommitted) this.#adapt(write);
    if (this.#lacksRoom) {
      this.#lacksRoom = false;
      this.#lines.wakeAll();
    } else this.#lines.wake(write.database);
  }

  /** Lets every waiting write through, before it returns. */
  flush(): void {
    this.#lines.flush();
  }

  #delayMs(write: GatedWrite): number {
    const { database, units } = write;
    const rateMs = this.rate.delayMs(database);
    if (rateMs > 0) return rateMs;
    this.#lacksRoom ||= !this.#inFlight.hasRoom(database, units);
    if (this.#isCrowded(write)) return Infinity;
    return write.isPaced ? Math.max(0, this.#restEndsAt - this.#deps.clock.monotonic()) : 0;
  }

  /** A database's only write always fits the window. */
  #isCrowded(write: GatedWrite): boolean {
    const { database, units } = write;
    write.isPaced = this.#deps.isHeavy(database);
    if (!this.#inFlight.hasRoom(database, units)) return true;
    const held = write.isPaced ? this.#inFlight.heldBy(database) : 0;
    if (held === 0) return false;
    if (this.#deps.clock.monotonic() >= this.#windowExpiresAt) this.#window = windowMin;
    return held + units > this.#window;
  }

  #enter(write: GatedWrite): void {
    const { database, count, units } = write;
    this.rate.take(database, count);
    this.#inFlight.add(database, units);
    this.#deps.activity.add(database, workPerUnit * units);
    write.enteredAt = this.#deps.clock.monotonic();
  }

  #adapt({ database, units, enteredAt, isPaced }: GatedWrite): void {
    const now = this.#deps.clock.monotonic();
    const tookMs = now - enteredAt;
    const fastest = this.#fastest;
    if (now >= fastest.periodEndsAt) {
      fastest.previousMs = fastest.currentMs;
      fastest.currentMs = Infinity;
      fastest.periodEndsAt = now + fastestPeriodMs;
    }
    fastest.currentMs = Math.min(fastest.currentMs, tookMs);
    if (!isPaced) return;
    this.#windowExpiresAt = now + windowIdleMsMax;
    const excessMs = tookMs - 2 * Math.min(fastest.currentMs, fastest.previousMs) - slackMs;
    // Only a full window can prove too small. Any can be too large, since units differ in what they cost.
    const isFull = this.#lines.has(database);
    if (excessMs <= 0 && !isFull) return;
    // Over one round trip, the window grows by a quarter or shrinks by half.
    const change = excessMs > 0 ? -units / 2 : units / 4;
    this.#window = Math.min(Math.max(this.#window + change, windowMin), unitsInFlightMax);
    if (isFull && excessMs > 0 && this.#window === windowMin)
      this.#restEndsAt = now + restMsOf(excessMs);
  }
}

type GatedCommand = Extract<
  ClientCommand,
  { kind: 'atomic' | 'beginBlob' | 'writeBlob' | 'setSchedule' }
>;
type Weight = Pick<GatedWrite, 'count' | 'units'>;

function isGated(command: ClientCommand): command is GatedCommand {
  if (command.kind !== 'atomic')
    return (
      command.kind === 'beginBlob' || command.kind === 'writeBlob' || command.kind === 'setSchedule'
    );
  const { checks, mutations, enqueues, acknowledgements } = command;
  return (
    acknowledgements === undefined || checks.length + mutations.length + (enqueues?.length ?? 0) > 0
  );
}

/** A commit without mutations is a log entry too, and its checks and deleted keys are bytes in it. */
function weighCommit(command: AtomicCommand): Weight {
  const { checks, mutations, enqueues } = command;
  const count = Math.max(1, mutations.length + (enqueues?.length ?? 0));
  let bytes = storedBytes(command);
  for (const { key } of checks) bytes += key.length;
  for (const mutation of mutations) if (!('value' in mutation)) bytes += mutation.key.length;
  return { count, units: unitsPerEntry + count + checks.length + Math.floor(bytes / bytesPerUnit) };
}

function weighOther(command: Exclude<GatedCommand, AtomicCommand>): Weight {
  const bytes = command.kind === 'setSchedule' ? command.payload.length : storedBytes(command);
  const count = command.kind === 'writeBlob' ? 0 : 1;
  return { count, units: unitsPerEntry + Math.floor(bytes / bytesPerUnit) };
}

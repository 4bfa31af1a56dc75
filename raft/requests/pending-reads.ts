/**
 * Linearizable reads that wait for the next turn, then for the core's confirmation, then for the state machine to reach
 * the read index. Each is settled exactly once.
 */
import type { LogIndex, MonotonicMs } from '../../base/brand.ts';
import type { RaftCore } from '../core/core.ts';
import type { ReadResult, ReadTicket } from '../core/ready.ts';

/** The limit on reads that wait for a turn, and separately on those that wait for the state machine. */
const readersMax = 50_000;

/** Receives a ticket under which the read may be served now, or undefined if it failed and may be retried. */
export type SettleRead = {
  (ticket: ReadTicket | undefined): void;
  /** While apply waits, the ticket may come before its index is applied. The reader then checks those entries. */
  mayReadBeforeApply?: boolean;
};

type Waiting = { readonly ticket: ReadTicket; readonly readers: SettleRead[] };

type Options = {
  readonly lastApplied: () => LogIndex;
  /** How long to wait for the core's confirmation. */
  readonly confirmWaitMs: number;
};

export class PendingReads {
  readonly #options: Options;
  #readers: SettleRead[] = [];
  /** Reads that await confirmation, by read id, oldest first. */
  readonly #unconfirmed = new Map<
    number,
    { readonly since: MonotonicMs; readonly readers: SettleRead[] }
  >();
  /** Reads whose index is not yet applied. */
  #waiting: Waiting[] = [];
  #waitingCount = 0;

  constructor(options: Options) {
    this.#options = options;
  }

  get isWaiting(): boolean {
    return this.#readers.length > 0;
  }

  /** True if reads wait for entries to be applied, or may soon. */
  get mayNeedApply(): boolean {
    return this.#waiting.length > 0 || this.#unconfirmed.size > 0;
  }

  add(settle: SettleRead): void {
    if (this.#readers.length >= readersMax) settle(undefined);
    else this.#readers.push(settle);
  }

  /** Called once per turn. All of the turn's reads share one request to the core. */
  request(core: Pick<RaftCore, 'requestRead'>, now: MonotonicMs): void {
    if (this.#readers.length === 0) return;
    const readers = this.#readers;
    this.#readers = [];
    const outcome = core.requestRead(now);
    switch (outcome.kind) {
      case 'ticket':
        this.serveWhenApplied(outcome.ticket, readers);
        return;
      case 'pending':
        this.#unconfirmed.set(outcome.readId, { since: now, readers });
        return;
      case 'noLeader':
      case 'overloaded':
        for (const settle of readers) settle(undefined);
    }
  }

  onResult({ readId, ticket }: ReadResult): void {
    const unconfirmed = this.#unconfirmed.get(readId);
    if (unconfirmed === undefined) return;
    this.#unconfirmed.delete(readId);
    if (ticket === undefined) for (const settle of unconfirmed.readers) settle(undefined);
    else this.serveWhenApplied(ticket, unconfirmed.readers);
  }

  onApplied(applied: LogIndex): void {
    if (this.#waiting.length === 0) return;
    const isDue = ({ ticket }: Waiting): boolean => ticket.readIndex <= applied;
    for (const { ticket, readers } of this.#take(isDue)) {
      for (const settle of readers) settle(ticket);
    }
  }

  /** The entries up to `committed` are in this node's log for good, and wait for storage. */
  onApplyBlocked(committed: number): void {
    const isDue = ({ ticket, readers }: Waiting): boolean =>
      ticket.readIndex <= committed &&
      readers.some(({ mayReadBeforeApply }) => mayReadBeforeApply === true);
    for (const { ticket, readers } of this.#take(isDue)) {
      const others = readers.filter(({ mayReadBeforeApply }) => mayReadBeforeApply !== true);
      if (others.length > 0) this.serveWhenApplied(ticket, others);
      for (const settle of readers) if (settle.mayReadBeforeApply === true) settle(ticket);
    }
  }

  /** Fails reads whose request or response was lost, so that their callers can retry. */
  expire(now: MonotonicMs): void {
    for (const [readId, { since, readers }] of this.#unconfirmed) {
      if (now - since < this.#options.confirmWaitMs) break;
      this.#unconfirmed.delete(readId);
      for (const settle of readers) settle(undefined);
    }
  }

  /** Fails the reads whose read lease has ended: the entries that they wait for may never commit (G-6). */
  failUnleased(core: Pick<RaftCore, 'leaseHolds'>, now: MonotonicMs): void {
    if (this.#waiting.length === 0) return;
    const isVoid = ({ ticket }: Waiting): boolean =>
      ticket.kind === 'readLease' && !core.leaseHolds(ticket, now);
    for (const { readers } of this.#take(isVoid)) for (const settle of readers) settle(undefined);
  }

  abandon(): void {
    const readers = [
      ...this.#readers,
      ...[...this.#unconfirmed.values()].flatMap((unconfirmed) => unconfirmed.readers),
      ...this.#waiting.flatMap((waiting) => waiting.readers),
    ];
    this.#readers = [];
    this.#unconfirmed.clear();
    this.#waiting = [];
    this.#waitingCount = 0;
    for (const settle of readers) settle(undefined);
  }

  serveWhenApplied(ticket: ReadTicket, readers: SettleRead[]): void {
    if (ticket.readIndex <= this.#options.lastApplied()) {
      for (const settle of readers) settle(ticket);
    } else if (this.#waitingCount + readers.length > readersMax) {
      for (const settle of readers) settle(undefined);
    } else {
      this.#waiting.push({ ticket, readers });
      this.#waitingCount += readers.length;
    }
  }

  #take(isTaken: (waiting: Waiting) => boolean): readonly Waiting[] {
    const taken = this.#waiting.filter(isTaken);
    if (taken.length > 0) this.#waiting = this.#waiting.filter((waiting) => !isTaken(waiting));
    for (const { readers } of taken) this.#waitingCount -= readers.length;
    return taken;
  }
}

/** Keeps the ticket of a write of unknown outcome until the cluster has proved that the write can no longer be applied. */
import type { Clock } from '../../base/clock.ts';
import { isBareRefusal } from '../core/call-failures.ts';
import { isUnavailable, KvorumCallError } from '../core/errors.ts';
import type { Ticket } from './ticket.ts';

/** Beyond this, the oldest write is forgotten. */
const unknownWritesMax = 4096;
/** The least pause between two rounds of barriers. */
export const barrierPauseMs = 100;
/**
 * No idempotency key and no idle session lasts longer. Without this limit, a token that may no longer write could never
 * read the key again.
 */
const refusedMsMax = 3_600_000;
/** A proxy may refuse requests for a moment, as while it reloads. */
const proxyGraceMs = 5000;

type Write = { readonly endedAt: number; dueAt: number; proxyRefusesSince?: number };

type Deps = {
  readonly clock: Clock;
  /** A barrier without a result is sent again after this long. */
  readonly resendMs: number;
  /** Ends the ticket. */
  readonly onSettled: (ticket: Ticket) => void;
  /** Fails the calls that wait for the ticket. */
  readonly onRefused: (ticket: Ticket, error: KvorumCallError) => void;
};

export class UnknownWrites {
  readonly #deps: Deps;
  /** The oldest first. */
  readonly #writes = new Map<Ticket, Write>();
  #sentAt = -Infinity;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  add(ticket: Ticket): void {
    const now = this.#deps.clock.monotonic();
    this.#writes.set(ticket, { endedAt: now, dueAt: now });
    this.#sentAt = -Infinity;
    const [oldest = ticket] = this.#writes.keys();
    if (this.#writes.size > unknownWritesMax) this.#settle(oldest);
  }

  /**
   * A barrier costs a commit, so it is sent only once a call follows. It also waits until the write's own predecessors are
   * over. Otherwise, in a chain A, B, C, the barrier would store a result under B's name while A is still on its way. The
   * cluster would then execute C, which names only B, and A would overwrite C.
   */
  sendBarriers(): void {
    if (this.#writes.size === 0) return;
    const now = this.#deps.clock.monotonic();
    if (now < this.#sentAt + barrierPauseMs) return;
    this.#sentAt = now;
    for (const [ticket, write] of this.#writes) {
      if (now < write.dueAt || ticket.pendingCount > 0 || !ticket.isFollowed) continue;
      write.dueAt = now + this.#deps.resendMs;
      Promise.all((ticket.owner?.barriers ?? []).map((barrier) => barrier({}))).then(
        () => this.#settle(ticket),
        (error: unknown) => this.#onUnproven(ticket, write, error),
      );
    }
  }

  #settle(ticket: Ticket): void {
    if (this.#writes.delete(ticket)) this.#deps.onSettled(ticket);
  }

  #onUnproven(ticket: Ticket, write: Write, error: unknown): void {
    const now = this.#deps.clock.monotonic();
    write.dueAt = now;
    if (isBareRefusal(error)) {
      if (now - (write.proxyRefusesSince ??= now) < proxyGraceMs) return;
    } else if (!isFinalRefusal(error)) return;
    if (now - write.endedAt > refusedMsMax) return this.#settle(ticket);
    // A timeout would hide the cause, such as a revoked token, from the calls that wait.
    const message = `an earlier write of the same key has an unknown outcome, and cannot be settled: ${error.message}`;
    this.#deps.onRefused(ticket, new KvorumCallError(message, error).withOutcome('not-applied'));
  }
}

function isFinalRefusal(error: unknown): error is KvorumCallError {
  if (!(error instanceof KvorumCallError) || isUnavailable(error)) return false;
  return error.outcome === 'not-applied' && error.code !== 'GRPC';
}

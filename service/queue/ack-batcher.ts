/**
 * Batches the acknowledgements that a database's consumers send in one event loop turn into one log entry. Clients send
 * one for each message, and the leader never holds them back, so an entry for each would slow all other databases.
 */
import type { Slot } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';

/** A batch is applied without a pause. A larger request is a batch by itself. */
const deliveriesMax = 128;

/** Acknowledges the deliveries through the log, and returns the positions of those that were not current. */
type Write = (deliveries: readonly Uint8Array[]) => Promise<readonly number[]>;

type Batch = {
  readonly deliveries: Uint8Array[];
  readonly failed: ReturnType<Write>;
  readonly send: () => void;
};

export class AckBatcher {
  readonly #clock: Clock;
  readonly #open = new Map<Slot, Batch>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Has the result of `write(deliveries)`. A batch uses its first caller's `write`, and all share its error. */
  async add(slot: Slot, deliveries: readonly Uint8Array[], write: Write): ReturnType<Write> {
    const count = this.#open.get(slot)?.deliveries.length ?? 0;
    if (count + deliveries.length > deliveriesMax) this.flush(slot);
    const batch = this.#open.get(slot) ?? this.#begin(slot, write);
    const start = batch.deliveries.length;
    const end = batch.deliveries.push(...deliveries);
    const failed = await batch.failed;
    return failed.filter((at) => at >= start && at < end).map((at) => at - start);
  }

  /** Writes the open batch now. Call before a rejection, which must not overtake it. */
  flush(slot: Slot): void {
    const batch = this.#open.get(slot);
    this.#open.delete(slot);
    batch?.send();
  }

  #begin(slot: Slot, write: Write): Batch {
    const deliveries: Uint8Array[] = [];
    const { promise: failed, resolve: settle } = Promise.withResolvers<readonly number[]>();
    const batch = { deliveries, failed, send: (): void => settle(write(deliveries)) };
    this.#open.set(slot, batch);
    this.#clock.soon(() => this.flush(slot));
    return batch;
  }
}

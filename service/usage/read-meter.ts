/** Counts what clients read from each database on this node, and holds it to `Quota.readsPerSecond`. */
import type { Clock } from '../../base/clock.ts';
import type { ClientReads, KvReads } from '../ports/gateway.ts';
import { DatabaseQueues } from './database-queues.ts';
import { RateLimit } from './rate-limit.ts';

type ReadMeterDeps = {
  readonly clock: Clock;
  readonly state: Pick<KvReads, 'quotaOf'>;
};

export class ReadMeter implements ClientReads {
  /** By database: the reads that are in no report yet. `ReadReporter` removes them. */
  readonly unreported = new Map<number, number>();
  readonly rate: RateLimit;
  readonly #queues: DatabaseQueues;

  constructor({ clock, state }: ReadMeterDeps) {
    const perSecondOf = (database: number): number => state.quotaOf(database).readsPerSecond;
    this.rate = new RateLimit(clock, 'reads per second on each node', perSecondOf);
    this.#queues = new DatabaseQueues(clock, this.rate);
  }

  admit(database: number, count: number, deadline: number): Promise<void> | undefined {
    const { rate } = this;
    if (!rate.isLimited(database)) return undefined;
    if (this.#queues.mustWait(database)) return this.#wait(database, count, deadline);
    rate.take(database, count);
    return undefined;
  }

  addAdmitted(database: number, count: number): void {
    this.unreported.set(database, (this.unreported.get(database) ?? 0) + count);
  }

  add(database: number, count: number): void {
    if (count <= 0) return;
    this.rate.take(database, count);
    this.addAdmitted(database, count);
  }

  /** Lets the waiting reads go on. */
  flush(): void {
    this.#queues.flush();
  }

  #wait(database: number, count: number, deadline: number): Promise<void> {
    const { rate } = this;
    return new Promise((resolve, reject) => {
      this.#queues.add(database, deadline, {
        tokens: count,
        units: 0,
        start: () => {
          rate.take(database, count);
          resolve();
        },
        refuse: () => reject(rate.refuse(database)),
      });
    });
  }
}

/** Counts what clients read from each database on this node, and holds it to `Quota.readsPerSecond`. */
import type { Party } from '../../base/fair-share.ts';
import type { DatabaseNumber } from '../../base/brand.ts';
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
    const perSecondOf = (database: DatabaseNumber): number =>
      state.quotaOf(database).readsPerSecond;
    this.rate = new RateLimit(clock, 'reads per second on each node', perSecondOf);
    this.#queues = new DatabaseQueues(clock, this.rate);
  }

  admit(party: Party, count: number, deadline: number): Promise<void> | undefined {
    const { rate } = this;
    if (!rate.isLimited(party.database)) return undefined;
    if (this.#queues.mustWait(party)) return this.#wait(party, count, deadline);
    rate.take(party, count);
    return undefined;
  }

  addAdmitted(database: DatabaseNumber, count: number): void {
    this.unreported.set(database, (this.unreported.get(database) ?? 0) + count);
  }

  add(party: Party, count: number): void {
    if (count <= 0) return;
    this.rate.take(party, count, false);
    this.addAdmitted(party.database, count);
  }

  streamDelayMs(database: DatabaseNumber, user: string): number {
    return this.rate.streamDelayMs(database, user);
  }

  /** Lets the waiting reads go on. */
  flush(): void {
    this.#queues.flush();
  }

  #wait(party: Party, count: number, deadline: number): Promise<void> {
    const { rate } = this;
    return new Promise((resolve, reject) => {
      this.#queues.add(party, deadline, {
        tokens: count,
        units: 0,
        start: () => {
          rate.take(party, count);
          resolve();
        },
        refuse: () => reject(rate.refuse(party)),
      });
    });
  }
}

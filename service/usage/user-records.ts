/**
 * Paces the sessions and deleted ranges that a database's users create (U-4). The state holds a limited number of each, and
 * does not know whose they are. At this rate users need over a minute to evict a session that the backend has just used.
 */
import { OverloadedError } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';
import type { ClientCommand } from '../../storage/index.ts';
import { databaseOf, deletedRangesOf } from '../kv/write-costs.ts';
import type { KvReads } from '../ports/gateway.ts';
import { fixedRate, type RateLimit } from './rate-limit.ts';

const recordsPerSecond = 1000;

export class UserRecords {
  readonly #rate: RateLimit;

  constructor(clock: Clock, state: Pick<KvReads, 'isLive'>) {
    this.#rate = fixedRate(clock, state, recordsPerSecond);
  }

  /** Pays for the command, or returns its refusal. */
  take(command: ClientCommand, user: string): OverloadedError | undefined {
    const count = command.kind === 'openSession' ? 1 : deletedRangesOf(command);
    if (count === 0) return undefined;
    const party = { database: databaseOf(command), user };
    if (this.#rate.delayMs(party) > 0)
      return new OverloadedError(
        `this user is over a fair share of ${recordsPerSecond} new sessions and range deletions per second; try again later`,
      );
    this.#rate.take(party, count);
    return undefined;
  }
}

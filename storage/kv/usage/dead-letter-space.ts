/**
 * What the messages that fail for good in one entry may store under a limit on size. A rejection cannot be refused, and
 * `keysIfUndelivered` copies a payload up to ten times. Changing a number changes the log format (N-6).
 */
import type { Refusal } from '../../../api/model/index.ts';
import type { QueuedMessage } from '../queue/queued-message.ts';

const errorCharactersMax = 100;
/** Time for the leader to measure the database. */
const postponedMs = 1000;

export class DeadLetterSpace {
  readonly #isFull: boolean;
  #leftBytes: number;

  constructor(full: Refusal | undefined, freeBytes: number) {
    this.#isFull = full?.code === 'QUOTA_EXCEEDED';
    this.#leftBytes = full === undefined ? freeBytes : 0;
  }

  /** Returns the wait before one more delivery, while it is uncertain whether the message's keys fit. */
  postpone({ keysIfUndelivered }: QueuedMessage): number | undefined {
    const isUncertain = keysIfUndelivered.length > 0 && this.#leftBytes <= 0 && !this.#isFull;
    return isUncertain ? postponedMs : undefined;
  }

  /** A full database still gets the ticks of a schedule with `skipIfQueued`, whose dead letters would pile up. */
  keeps({ tickMs, deduplicationKey }: QueuedMessage): boolean {
    return !this.#isFull || tickMs === undefined || deduplicationKey === undefined;
  }

  /** Returns the keys to write, which are all or none, and the dead letter's error. */
  take(
    { keysIfUndelivered: keys, payload }: QueuedMessage,
    cause: string,
  ): { readonly keys: readonly Uint8Array[]; readonly error: string } {
    if (this.#isFull) {
      const note =
        keys.length > 0 ? 'keysIfUndelivered were not written: the database is full. ' : '';
      return { keys: [], error: (note + cause.slice(0, errorCharactersMax)).trim() };
    }
    for (const key of keys) this.#leftBytes -= key.length + payload.length;
    return { keys, error: cause };
  }
}

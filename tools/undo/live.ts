/** The running database. Its change feed shows the writes since the backup's end, and a check covers those since the feed's. */
import type { Mutation } from '../../api/model/index.ts';
import { hexOf } from '../../base/byte-arrays.ts';
import type { Clock } from '../../base/clock.ts';
import { KvorumCallError, type KvorumClient } from '../../client/core/index.ts';
import { encodeMark } from './mark.ts';
import { wholeDatabase } from './recorder.ts';
import { rangeOfKey, type Step, type UndoRecords, type Write } from './records.ts';

/** These concern the commit's entries. Any other error would fail the next commit too. */
const refusalCodes: ReadonlySet<string> = new Set([
  'UNIQUE_VIOLATION',
  'INDEX_CONFLICT',
  'MUTATION_REJECTED',
  'INVALID_ARGUMENT',
  'LIMIT_EXCEEDED',
]);

export type Outcome =
  | { readonly kind: 'committed' | 'conflict' }
  | { readonly kind: 'refused'; readonly message: string };

/** The undo cannot know which keys were written since. */
export class UndoError extends Error {
  override readonly name = 'UndoError';
  readonly reason: 'replaced' | 'historyLost';

  constructor(reason: UndoError['reason']) {
    super(reason);
    this.reason = reason;
  }
}

type LiveDeps = {
  readonly client: Pick<KvorumClient, 'changes' | 'atomicOnce' | 'blobs'>;
  readonly records: UndoRecords;
  readonly clock: Pick<Clock, 'wall'>;
  readonly timeoutMs: number;
};

export class LiveDatabase {
  readonly #deps: LiveDeps;
  /** The records know of every commit up to here. */
  #position: Uint8Array;
  /** The versionstamps of this undo's commits after the position. */
  readonly #own = new Set<string>();

  /** `position` is the versionstamp at the end of the replay. */
  constructor(position: Uint8Array, deps: LiveDeps) {
    this.#position = position;
    this.#deps = deps;
  }

  /** Notes what others have written up to now. No `write` may be in progress. Throws `UndoError`. */
  async catchUp(): Promise<void> {
    const { client, records, timeoutMs } = this.#deps;
    const options = { since: this.#position, rangeDeletes: true, untilNow: true, timeoutMs };
    for await (const event of client.changes(wholeDatabase, options)) {
      if (event.kind === 'resync')
        throw new UndoError(event.reason === 'replaced' ? 'replaced' : 'historyLost');
      for (const commit of event.kind === 'commits' ? event.commits : []) {
        if (this.#own.delete(hexOf(commit.versionstamp))) continue;
        for (const range of commit.deletedRanges ?? []) records.touch(range);
        for (const { key, kind } of commit.changes)
          if (kind !== 'expired') records.touch(rangeOfKey(key));
      }
      this.#position = event.versionstamp ?? this.#position;
    }
  }

  /** Puts the step's keys back, unless a commit after the last `catchUp` has written one of them. */
  async write(step: Step): Promise<Outcome> {
    try {
      return await this.#writeFrom(0, step, []);
    } catch (error) {
      if (error instanceof KvorumCallError && refusalCodes.has(error.code))
        return { kind: 'refused', message: error.message };
      throw error;
    }
  }

  /** For conflicts that the feed does not explain. */
  giveUp(): never {
    throw new UndoError('historyLost');
  }

  /** Each upload stays open until the commit, so the rest of the step is written inside it. */
  async #writeFrom(first: number, step: Step, mutations: Mutation[]): Promise<Outcome> {
    const { client, records, clock, timeoutMs } = this.#deps;
    for (const write of step.slice(first)) {
      const { key, beforeUntil, isBlob } = write;
      if (beforeUntil <= clock.wall()) mutations.push({ kind: 'delete', key });
      else if (!isBlob)
        mutations.push({ kind: 'set', key, value: records.valueBefore(write), ...expiryOf(write) });
      else
        return await client.blobs.upload(
          records.blobBefore(write),
          async (uploaded) => {
            mutations.push({ kind: 'setBlob', key, ...uploaded, ...expiryOf(write) });
            return await this.#writeFrom(mutations.length, step, mutations);
          },
          { timeoutMs },
        );
    }
    const check = {
      key: new Uint8Array(),
      versionstamp: undefined,
      untouchedSince: this.#position,
    };
    const mark = encodeMark({ before: step[0].stamp, isTied: step[0].isTied === 1 });
    const outcome = await client.atomicOnce({ checks: [check], mutations }, mark, { timeoutMs });
    if (outcome.kind === 'committed') this.#own.add(hexOf(outcome.versionstamp));
    return outcome;
  }
}

function expiryOf({ beforeUntil: ms }: Write): { readonly expiry?: { kind: 'at'; ms: number } } {
  return ms === Infinity ? {} : { expiry: { kind: 'at', ms } };
}

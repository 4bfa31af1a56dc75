/**
 * Deletes a dropped database in bounded steps: the leader scans for keys, and its sweeper proposes deleting them. A
 * deposed leader's step is harmless, because it carries its term and a dropped database gains no new keys.
 */
import type { DatabaseNumber, Slot } from '../../../base/brand.ts';
import { ViewEndedError } from '../../errors.ts';
import type { FindRecord } from '../effects.ts';
import { textOfWord } from '../model/keyspace.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { StateView } from '../read/reader.ts';
import { recordKinds } from '../records/kinds.ts';
import { readPage } from '../scan/pager.ts';

/** Limits of one step. The bytes count keys and records, so a step is read in a few milliseconds. */
const stepKeysMax = 1000;
const stepBytesMax = 256 * 1024;

/** Keys to delete. The last step has no keys. */
export type ClearingStep = {
  readonly database: DatabaseNumber;
  readonly keys: readonly KeyText[];
  readonly isLast: boolean;
};

type Source = {
  readonly slot: Slot;
  readonly view: Pick<StateView, 'scanStored'>;
  readonly find: FindRecord;
  readonly tokenKeysOf: (countMax: number) => readonly KeyText[];
};

export class DatabaseClearing {
  /** By database: its last step's scan began after `after` and ended with `last`. */
  readonly #previous = new Map<number, { readonly after: KeyText; readonly last: KeyText }>();

  /**
   * Returns the next step for `database`, which was dropped before `view` was opened. Returns undefined if the view
   * ended, for example because a snapshot was installed.
   */
  async findStep(database: DatabaseNumber, source: Source): Promise<ClearingStep | undefined> {
    // A scan from the start would pass the deletion markers of all earlier steps. One at the end makes sure.
    const resumed = this.#resumeAfter(database, source.find);
    try {
      for (const after of new Set([resumed, ''])) {
        const keys = await findKeys(source.slot, after, source.view);
        const last = keys.at(-1);
        this.#previous.delete(database);
        if (last === undefined) continue;
        this.#previous.set(database, { after, last });
        return { database, keys, isLast: false };
      }
    } catch (error) {
      if (error instanceof ViewEndedError) return undefined;
      throw error;
    }
    const keys = source.tokenKeysOf(stepKeysMax);
    return { database, keys, isLast: keys.length === 0 };
  }

  /** Repeats the last step unless it was applied. */
  #resumeAfter(database: DatabaseNumber, find: FindRecord): KeyText {
    const previous = this.#previous.get(database);
    if (previous === undefined) return '';
    const { after, last } = previous;
    return find(last) === undefined ? last : after;
  }
}

async function findKeys(
  slot: Slot,
  after: KeyText,
  view: Source['view'],
): Promise<readonly KeyText[]> {
  const request = { after, countMax: stepKeysMax, bytesMax: stepBytesMax, headsOnly: true };
  for (const { drop, prefix } of recordKinds) {
    if (drop !== 'scan') continue;
    const { records } = await readPage(view, [prefix + textOfWord(slot)], request);
    if (records.size > 0) return [...records.keys()];
  }
  return [];
}

/**
 * Says where the results of each database's idempotency keys are stored. Their storage keys carry a *space*, which is the
 * database's number at first. From cluster version 5, a space stays with its data through a replacement. The slot
 * cannot serve as the space, because earlier versions stored results by number in every slot.
 *
 *     "mspace" database  ->  space isComplete replacedAt doubtfulBefore earlier...
 *
 * A space means something only in one group: a move sends results under the database's number.
 *
 * For example, database 7 has space 7, and a client adds 1 to a counter with the key K. The response is lost, and before
 * the client repeats the request, a copy with space 9 replaces the database:
 *
 * - The copy is a restored backup, with its results. Space 9 has K exactly if the counter includes the 1. So the repeat
 *   gets the first result, or else commits. With the result from space 7, it might report an addition that is gone.
 * - The copy was imported, without results. Its counter may include the 1 or not, so a commit might add twice. Space 7
 *   becomes an *earlier* space of the database. The repeat finds K there, and is refused with an unknown outcome.
 */
import type { DatabaseNumber } from '../../../base/brand.ts';
import { CorruptionError } from '../../errors.ts';
import { textOfWord, type KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { prefixOf } from '../records/kinds.ts';
import { SortedMap } from '../sorted-map.ts';

export type ResultSpace = {
  readonly space: number;
  /** The space is known to have the result of each request that the data reflects. Imported data, for example, has none. */
  readonly isComplete: boolean;
  /** The index in the versionstamp of the database's last replacement; 0 if there was none. */
  readonly replacedAt: number;
  /**
   * The same for a replacement before cluster version 5, which left the results of the old data in this space. A repeat
   * that got such a result would report a commit that the data may lack.
   */
  readonly doubtfulBefore: number;
  /**
   * The spaces of the data that incomplete copies have replaced. The copy may contain a commit whose result is only there,
   * so a repeat that looked only in `space` could commit a second time.
   */
  readonly earlier: readonly number[];
};

/** By database. Undefined removes a record. */
export type SpaceChanges = ReadonlyMap<number, ResultSpace | undefined>;

export const spacesPrefix = prefixOf('resultSpace');

/** These are part of the log format (N-6). The new spaces lie above the numbers of all databases. */
export const firstNewSpace = 0xc0_00_00_00;
const newSpacesMax = 2 ** 29;
const earlierMax = 4;
/** Never assigned, as a space or as a number. */
const none = 0xff_ff_ff_fe;

/** Immutable, so a view can keep it. It has at most one record per database of the catalog. */
export class ResultSpaces {
  #records = new SortedMap<number, ResultSpace>();
  #owners = new SortedMap<number, number>();

  has(database: DatabaseNumber): boolean {
    return this.#records.has(database);
  }

  of(database: DatabaseNumber): ResultSpace {
    return this.#records.get(database) ?? plainSpace(this.#owners.has(database) ? none : database);
  }

  ownerOf(space: number): number {
    return this.#owners.get(space) ?? (this.#records.has(space) ? none : space);
  }

  /** Returns the databases that have `space` among their earlier spaces, in ascending order. */
  successorsOf(space: number): readonly number[] {
    return [...this.#records.entries()].flatMap(({ key, value }) =>
      value.earlier.includes(space) ? [key] : [],
    );
  }

  /** Returns a space for the entry at `index` to assign. A dropped database's results may still be in an old space. */
  findNew(index: number): ResultSpace {
    let space = firstNewSpace + (index % newSpacesMax);
    while (this.#owners.has(space)) space += 1;
    return plainSpace(space);
  }

  /** Returns the changes that go with `Catalog.swapSlots`. */
  swap(target: number, copy: number, kept: number, replacedAt: number): SpaceChanges {
    const [old, next] = [this.of(target), this.of(copy)];
    const earlier = next.isComplete
      ? next.earlier
      : [old.space, ...old.earlier, ...next.earlier].slice(0, earlierMax);
    return new Map([
      [target, { ...next, replacedAt, earlier }],
      [kept, { ...old, isComplete: true }],
      [copy, this.of(kept)],
    ]);
  }

  with(changes: SpaceChanges): ResultSpaces {
    let [records, owners] = [this.#records, this.#owners];
    for (const [database, record] of changes) {
      const before = records.get(database)?.space;
      // In a swap, another database may have taken the space already.
      if (before !== undefined && owners.get(before) === database)
        owners = owners.with(before, undefined);
      if (record !== undefined) owners = owners.with(record.space, database);
      records = records.with(database, record);
    }
    const changed = new ResultSpaces();
    changed.#records = records;
    changed.#owners = owners;
    return changed;
  }
}

export function plainSpace(space: number): ResultSpace {
  return { space, isComplete: false, replacedAt: 0, doubtfulBefore: 0, earlier: [] };
}

export function spaceKey(database: DatabaseNumber): KeyText {
  return spacesPrefix + textOfWord(database);
}

export function encodeSpace(record: ResultSpace): RecordText {
  const { space, isComplete, replacedAt, doubtfulBefore, earlier } = record;
  return [space, Number(isComplete), replacedAt, doubtfulBefore, ...earlier].join(' ');
}

/** Throws `CorruptionError` if the record is malformed. */
export function decodeSpace(record: RecordText): ResultSpace {
  if (!/^\d+ [01](?: \d+){2,}$/.test(record))
    throw new CorruptionError('a stored space of results is malformed');
  const numbers = record.split(' ').map(Number);
  const [space = 0, flag, replacedAt = 0, doubtfulBefore = 0, ...earlier] = numbers;
  return { space, isComplete: flag === 1, replacedAt, doubtfulBefore, earlier };
}

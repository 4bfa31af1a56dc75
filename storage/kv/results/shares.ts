/**
 * Counts the bytes of stored results by caller, and divides the allowance. The counts are records, so nothing is
 * kept in memory for a user. A count of 0 is not stored.
 *
 *     "u" space caller  ->  bytes
 *     "u" space         ->  the bytes of all users, " ", the user who last had the most
 *
 * Changing a share changes the log format (N-6).
 */
import type { Refusal } from '../../../api/model/index.ts';
import { userShareBeside } from '../../../base/fair-share.ts';
import { CorruptionError } from '../../errors.ts';
import type { FindRecord, Writes } from '../effects.ts';
import { idempotencyPrefix, textOfWord, type KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { prefixOf } from '../records/kinds.ts';
import { sizeOfResult } from '../usage/record-size.ts';
import { backendCaller, decodeResult, spaceOfResult } from './result-record.ts';

const countsPrefix = prefixOf('resultBytes');
const allUsers = '';

/** Requests that store no data get this many allowances, of which all users together still take less than one. */
const allowancesForDeletes = 1.1;

const advice = 'wait until keys expire, which takes up to a day, or have the limit on size raised';

/** Returns the counts that follow from `writes`. Whatever stores or removes a result must store these too. */
export function countResults(writes: Writes, find: FindRecord): Writes {
  const counts = new Map<KeyText, RecordText | undefined>();
  const findCount: FindRecord = (key) => (counts.has(key) ? counts.get(key) : find(key));
  const add = (key: KeyText, record: RecordText | undefined, sign: 1 | -1): void => {
    if (record === undefined) return;
    const { caller } = decodeResult(key, record);
    if (caller === '') return;
    const space = spaceOfResult(key);
    const shares = new Shares(space, findCount);
    const change = sign * sizeOfResult(key, { record });
    // A sum is negative only if a salvage has lost the count.
    const own = shares.bytesOf(caller) + change;
    counts.set(countKey(space, caller), own > 0 ? String(own) : undefined);
    if (caller === backendCaller) return;
    const { bytes, largest = caller } = shares.users;
    const total = `${bytes + change} ${own > shares.bytesOf(largest) ? caller : largest}`;
    counts.set(countKey(space, allUsers), bytes + change > 0 ? total : undefined);
  };
  for (const [key, record] of writes) {
    if (!key.startsWith(idempotencyPrefix)) continue;
    add(key, find(key), -1);
    add(key, record, 1);
  }
  return counts;
}

type Count = { readonly bytes: number; readonly largest: string | undefined };

/** Reads the counts of one space. The backend has one allowance, and the users divide another. */
export class Shares {
  readonly #space: number;
  readonly #find: FindRecord;

  constructor(space: number, find: FindRecord) {
    this.#space = space;
    this.#find = find;
  }

  get users(): Count {
    return this.#read(allUsers);
  }

  bytesOf(caller: string): number {
    return this.#read(caller).bytes;
  }

  /** Returns a refusal if the backend's results take `times` the allowance. */
  findBackendRefusal(allowance: number, times: number): Refusal | undefined {
    const bytes = this.bytesOf(backendCaller);
    if (bytes < times * allowance) return undefined;
    const message = `The idempotency keys of the database's backend and their results have ${bytes} bytes, and the allowance is ${allowance}; ${advice}`;
    return { message, code: 'QUOTA_EXCEEDED' };
  }

  findUserRefusal(user: string, allowance: number, storesData: boolean): Refusal | undefined {
    const pool = storesData ? allowance : allowancesForDeletes * allowance;
    const { bytes, largest = user } = this.users;
    const own = this.bytesOf(user);
    // A huge result or a lowered limit can put a user far beyond any share, which must not stop the others.
    const excess =
      largest === user ? 0 : Math.max(0, this.bytesOf(largest) - userShareBeside(pool, 0));
    const share = Math.max(0, userShareBeside(pool, bytes - own - excess));
    if (own < share) return undefined;
    const message = `The idempotency keys of this user and their results have ${own} bytes, and the user's share is ${share} of the ${allowance} that all users divide; ${advice}`;
    return { message, code: 'QUOTA_EXCEEDED' };
  }

  #read(caller: string): Count {
    const record = this.#find(countKey(this.#space, caller)) ?? '0';
    const [, bytes, largest] = /^(\d+)(?: (\S+))?$/.exec(record) ?? [];
    if (bytes === undefined) throw new CorruptionError('a stored count of results is malformed');
    return { bytes: Number(bytes), largest };
  }
}

function countKey(space: number, caller: string): KeyText {
  return countsPrefix + textOfWord(space) + caller;
}

/** What an undo knows of the selected commits and of their keys. A SQLite file holds it, so that memory stays bounded. */
import { DatabaseSync, type SQLInputValue, type StatementSync } from 'node:sqlite';
import { encodingNumber, encodingOf, type Value } from '../../api/model/index.ts';
import type { StoredEntry, ViewedBlob } from '../../storage/index.ts';

/**
 * `writes` has, in log order, the selected writes and what other commits did to the same keys afterwards. A time `until` is
 * when an entry expires: 0 if the key is absent, and infinite for never. A pass fills the columns of `keys` from `stays` on.
 */
const schema = `
  pragma journal_mode = off;
  pragma synchronous = off;
  pragma cache_size = -16384;
  create table commits (stamp text primary key) without rowid;
  create table writes (
    id integer primary key, stamp text not null, key blob not null, isSelected integer not null, backTo text,
    isTied integer, afterUntil real, beforeUntil real, isBlob integer, encoding integer, value blob);
  create table chunks (write integer, number integer, data blob, primary key (write, number));
  create table keys (
    key blob primary key, lastStamp text, isLastOther integer not null default 0, isTouched integer not null default 0,
    stays text, message text, undoneFrom text, leftStamp text, undoneStamp text, wasUntil real, goalUntil real) without rowid;
  begin`;

const pageRows = 1000;
const inRange = 'key >= ?1 and key < ?2';

/** Why a key's earlier writes stay. */
export type Reason = 'writtenSince' | 'tied' | 'refused' | 'tooLarge';

export type KeyRange = { readonly start: Uint8Array; readonly end: Uint8Array };

export type Write = {
  readonly id: number;
  /** The commit's versionstamp. */
  readonly stamp: string;
  readonly key: Uint8Array;
  readonly isSelected: 0 | 1;
  /** Of an earlier undo's write: it put the key back to before this versionstamp. */
  readonly backTo: string | null;
  /** The other fields are only those of a selected write. The tied writes of a commit are undone together or not at all. */
  readonly isTied: 0 | 1;
  readonly afterUntil: number;
  readonly beforeUntil: number;
  readonly isBlob: 0 | 1;
  /** Of the value before the write. */
  readonly bytes: number;
};

/** Writes of one commit, which one commit takes back. */
export type Step = readonly [Write, ...Write[]];

export type KeyState = {
  /** A commit has written the key after the end of the backup. */
  readonly isTouched: 0 | 1;
  readonly stays: Reason | null;
  /** An earlier undo has taken back the key's writes from this versionstamp on. */
  readonly undoneFrom: string | null;
};

/** What a pass has done to a key. */
export type KeyResult = {
  readonly key: Uint8Array;
  /** The earliest commit that was undone, with the key's state before and after the pass. */
  readonly undoneStamp: string | null;
  readonly wasUntil: number;
  readonly goalUntil: number;
  /** The latest selected commit that stays. */
  readonly leftStamp: string | null;
  readonly stays: Reason | null;
  readonly message: string | null;
};

type SelectedWrite = Pick<Write, 'stamp' | 'key' | 'afterUntil'> & { readonly isTied: boolean };

export function untilOf(entry: { readonly expiresAt?: number | undefined } | undefined): number {
  return entry === undefined ? 0 : (entry.expiresAt ?? Infinity);
}

export class UndoRecords implements Disposable {
  commitCount = 0;
  /** The id of the last write. */
  writeCount = 0;
  readonly #file: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();

  /** `path` must not exist. */
  constructor(path: string) {
    // The defensive mode would ignore `journal_mode = off`.
    this.#file = new DatabaseSync(path, { defensive: false });
    this.#file.exec(schema);
  }

  addCommit(stamp: string): void {
    this.#run('insert into commits values (?)', stamp);
    this.commitCount += 1;
  }

  hasCommit(stamp: string): boolean {
    return this.#all('select 1 from commits where stamp = ?', stamp).length > 0;
  }

  /** Of two writes of one commit to the same key, only the first counts. */
  async addSelected(
    { stamp, key, isTied, afterUntil }: SelectedWrite,
    before: Pick<StoredEntry, 'value' | 'expiresAt'> | undefined,
    blob?: ViewedBlob,
  ): Promise<void> {
    const isNew = this.#run(
      `insert into keys (key, lastStamp) values (?1, ?2)
       on conflict do update set lastStamp = ?2, isLastOther = 0 where lastStamp != ?2`,
      key,
      stamp,
    );
    if (!isNew) return;
    this.#run(
      'insert into writes values (?, ?, ?, 1, null, ?, ?, ?, ?, ?, ?)',
      (this.writeCount += 1),
      stamp,
      key,
      Number(isTied),
      afterUntil,
      untilOf(before),
      Number(blob !== undefined),
      before === undefined ? null : encodingNumber(before.value.encoding),
      before?.value.bytes ?? null,
    );
    let number = 0;
    for await (const data of blob?.chunks ?? [])
      this.#run('insert into chunks values (?, ?, ?)', this.writeCount, number++, data);
  }

  /** Notes another commit's write to the keys of selected commits. Of several such writes in a row, one says enough. */
  addOther(stamp: string, { start, end }: KeyRange): void {
    const open = `${inRange} and not isLastOther`;
    const count = this.#run(
      `insert into writes (stamp, key, isSelected) select ?3, key, 0 from keys where ${open}`,
      start,
      end,
      stamp,
    );
    this.writeCount += count;
    if (count > 0) this.#run(`update keys set isLastOther = 1 where ${open}`, start, end);
  }

  /** Notes that an earlier undo has put the key back to before `backTo`. */
  addUndoing(stamp: string, key: Uint8Array, backTo: string): void {
    if (this.#run('update keys set isLastOther = 0 where key = ?', key) === 0) return;
    this.#run(
      'insert into writes (id, stamp, key, isSelected, backTo) values (?, ?, ?, 0, ?)',
      (this.writeCount += 1),
      stamp,
      key,
      backTo,
    );
  }

  touch({ start, end }: KeyRange): void {
    this.#run(`update keys set isTouched = 1 where ${inRange}`, start, end);
  }

  /** Forgets the last pass, and yields the writes from the latest to the earliest. */
  *beginPass(): Generator<Write> {
    this.#run(
      `update keys set stays = null, message = null, undoneFrom = null, leftStamp = null, undoneStamp = null, wasUntil = null`,
    );
    for (let last = this.writeCount; last > 0; last -= pageRows)
      yield* this.#all<Write>(
        `select id, stamp, key, isSelected, backTo, isTied, afterUntil, beforeUntil, isBlob, ifnull(length(value), 0) as bytes
         from writes where id <= ? and id > ? order by id desc`,
        last,
        last - pageRows,
      );
  }

  stateOf(key: Uint8Array): KeyState {
    const [state] = this.#all<KeyState>(
      'select isTouched, stays, undoneFrom from keys where key = ?',
      key,
    );
    return state ?? { isTouched: 0, stays: null, undoneFrom: null };
  }

  onUndoneEarlier(key: Uint8Array, from: string): void {
    this.#run('update keys set undoneFrom = ? where key = ?', from, key);
  }

  /** The first reason is kept, because it decides for all earlier writes. */
  onStaying({ key, stamp, isSelected }: Write, reason: Reason, message?: string): void {
    this.#run(
      `update keys set message = iif(stays is null, ?, message), stays = ifnull(stays, ?), leftStamp = ifnull(leftStamp, ?)
       where key = ?`,
      message ?? null,
      reason,
      isSelected ? stamp : null,
      key,
    );
  }

  onUndone({ key, stamp, afterUntil, beforeUntil }: Write): void {
    this.#run(
      'update keys set undoneStamp = ?, wasUntil = ifnull(wasUntil, ?), goalUntil = ? where key = ?',
      stamp,
      afterUntil,
      beforeUntil,
      key,
    );
  }

  /** In key order. */
  results(): Iterable<KeyResult> {
    const rows = this.#prepared(
      'select key, undoneStamp, wasUntil, goalUntil, leftStamp, stays, message from keys',
    ).iterate();
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the query names the fields
    return rows as Iterable<unknown> as Iterable<KeyResult>;
  }

  valueBefore({ id }: Write): Value {
    const [found] = this.#all<{ encoding: number; value: Uint8Array }>(
      'select encoding, value from writes where id = ?',
      id,
    );
    const bytes = found?.value ?? new Uint8Array();
    return { bytes, encoding: encodingOf(found?.encoding) ?? 'bytes' };
  }

  *blobBefore({ id }: Write): Generator<Uint8Array> {
    for (let number = 0; ; number += 1) {
      const query = 'select data from chunks where write = ? and number = ?';
      const [chunk] = this.#all<{ data: Uint8Array }>(query, id, number);
      if (chunk === undefined) return;
      yield chunk.data;
    }
  }

  [Symbol.dispose](): void {
    this.#file.close();
  }

  /** Returns the number of changed rows. */
  #run(query: string, ...values: readonly SQLInputValue[]): number {
    return Number(this.#prepared(query).run(...values).changes);
  }

  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the query decides the type
  #all<Row>(query: string, ...values: readonly SQLInputValue[]): readonly Row[] {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the query names the fields
    return this.#prepared(query).all(...values) as Row[];
  }

  #prepared(query: string): StatementSync {
    return this.#statements.getOrInsertComputed(query, () => this.#file.prepare(query));
  }
}

export function rangeOfKey(key: Uint8Array): KeyRange {
  return { start: key, end: Buffer.concat([key, Uint8Array.of(0)]) };
}

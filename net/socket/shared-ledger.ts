/**
 * Counts usage in memory that threads share, so that they enforce one limit together. Each thread's usage has its own
 * row, which can be cleared if the thread fails.
 *
 * A row has a fixed size, so two users, or databases whose numbers are far apart, can have the same account. They
 * then have one share together. A limit can be exceeded by what the threads add at the same moment.
 */
import { createHash } from 'node:crypto';
import { FairShare } from '../../base/fair-share.ts';
import type { Account, LoadLedger } from './ledger.ts';
import type { ServerLoad } from './server-limits.ts';

/** For each of databases, their users together, and single users. */
const buckets = 16_384;
const fields = { calls: 0, requestBytes: 1, responseBytes: 2, share: 3 } as const;
const fieldCount = 4;
/** The memory begins with a secret, so that nobody can choose a user who has the account of another. */
const saltBytes = 16;
const named: readonly Account[] = ['all', 'unauthenticated', 'refused'];
const rowLength = (named.length + 3 * buckets) * fieldCount;

export class SharedLedger implements LoadLedger {
  readonly #salt: Uint8Array;
  readonly #cells: Int32Array;
  readonly #rowStart: number;

  static allocate(threads: number, salt: Uint8Array): SharedArrayBuffer {
    const memory = new SharedArrayBuffer(
      saltBytes + threads * rowLength * Int32Array.BYTES_PER_ELEMENT,
    );
    new Uint8Array(memory, 0, saltBytes).set(salt);
    return memory;
  }

  /** Reads the usage of all threads, and adds to that of `thread`. */
  constructor(memory: SharedArrayBuffer, thread: number) {
    this.#salt = new Uint8Array(memory, 0, saltBytes).slice();
    this.#cells = new Int32Array(memory, saltBytes);
    this.#rowStart = thread * rowLength;
  }

  load(account: Account, parent?: ServerLoad): ServerLoad {
    return new SharedLoad(this, this.columnOf(account), parent);
  }

  share(limit: number): FairShare {
    return new SharedShare(limit, this);
  }

  /** Call once the thread has exited. */
  clear(): void {
    this.#cells.fill(0, this.#rowStart, this.#rowStart + rowLength);
  }

  read(column: number): number {
    let sum = 0;
    for (let at = column; at < this.#cells.length; at += rowLength)
      sum += Atomics.load(this.#cells, at);
    return sum;
  }

  add(column: number, amount: number): void {
    Atomics.add(this.#cells, this.#rowStart + column, amount);
  }

  columnOf(account: Account): number {
    if (typeof account === 'string') return named.indexOf(account) * fieldCount;
    if ('usersOf' in account) return columnIn(0, account.usersOf);
    const { database, user } = account;
    if (user === undefined) return columnIn(1, database);
    const hash = createHash('sha256').update(this.#salt).update(`${database} ${user}`).digest();
    return columnIn(2, hash.readUInt16LE());
  }
}

function columnIn(table: number, number: number): number {
  return (named.length + table * buckets + (number & (buckets - 1))) * fieldCount;
}

/** Supports only `+=` and `-=`. An assignment adds its difference from the last read, which other threads cannot change. */
class SharedLoad implements ServerLoad {
  readonly #ledger: SharedLedger;
  readonly #column: number;
  readonly #parent: ServerLoad | undefined;
  #lastRead = 0;

  constructor(ledger: SharedLedger, column: number, parent: ServerLoad | undefined) {
    this.#ledger = ledger;
    this.#column = column;
    this.#parent = parent;
  }

  get calls(): number {
    return this.#read(fields.calls);
  }

  set calls(count: number) {
    this.#add('calls', count - this.#lastRead);
  }

  get requestBytes(): number {
    return this.#read(fields.requestBytes);
  }

  set requestBytes(bytes: number) {
    this.#add('requestBytes', bytes - this.#lastRead);
  }

  get responseBytes(): number {
    return this.#read(fields.responseBytes);
  }

  set responseBytes(bytes: number) {
    this.#add('responseBytes', bytes - this.#lastRead);
  }

  #read(field: number): number {
    return (this.#lastRead = this.#ledger.read(this.#column + field));
  }

  #add(name: keyof ServerLoad, amount: number): void {
    if (amount === 0) return;
    this.#ledger.add(this.#column + fields[name], amount);
    if (this.#parent !== undefined) this.#parent[name] += amount;
  }
}

class SharedShare extends FairShare {
  readonly #ledger: SharedLedger;

  constructor(limit: number, ledger: SharedLedger) {
    super(limit);
    this.#ledger = ledger;
  }

  override get total(): number {
    return this.#read('all');
  }

  override heldBy(database: number, user: string | undefined): number {
    return this.#read({ database, user });
  }

  override heldByUsersOf(database: number): number {
    return this.#read({ usersOf: database });
  }

  override add(database: number, amount: number, user: string | undefined): void {
    const accounts: Account[] = ['all', { database, user: undefined }];
    if (user !== undefined) accounts.push({ usersOf: database }, { database, user });
    for (const account of accounts)
      this.#ledger.add(this.#ledger.columnOf(account) + fields.share, amount);
  }

  #read(account: Account): number {
    return this.#ledger.read(this.#ledger.columnOf(account) + fields.share);
  }
}

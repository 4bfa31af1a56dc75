/** Where the usage of a limit is counted: in this thread alone, or together with other threads (shared-ledger.ts). */
import { FairShare, type Party } from '../../base/fair-share.ts';
import type { ServerLoad } from './server-limits.ts';

export type Account = 'all' | 'unauthenticated' | 'refused' | Party | { readonly usersOf: number };

export interface LoadLedger {
  /** What is counted in the result also counts in `parent`. */
  load(account: Account, parent?: ServerLoad): ServerLoad;
  /** A ledger has one share. */
  share(limit: number): FairShare;
}

/** Returns new counters at every call. */
export const localLedger: LoadLedger = {
  load: (_account, parent) =>
    parent === undefined ? { calls: 0, requestBytes: 0, responseBytes: 0 } : new OwnerLoad(parent),
  share: (limit) => new FairShare(limit),
};

class OwnerLoad implements ServerLoad {
  readonly #total: ServerLoad;
  #calls = 0;
  #requestBytes = 0;
  #responseBytes = 0;

  constructor(total: ServerLoad) {
    this.#total = total;
  }

  get calls(): number {
    return this.#calls;
  }

  set calls(count: number) {
    this.#total.calls += count - this.#calls;
    this.#calls = count;
  }

  get requestBytes(): number {
    return this.#requestBytes;
  }

  set requestBytes(bytes: number) {
    this.#total.requestBytes += bytes - this.#requestBytes;
    this.#requestBytes = bytes;
  }

  get responseBytes(): number {
    return this.#responseBytes;
  }

  set responseBytes(bytes: number) {
    this.#total.responseBytes += bytes - this.#responseBytes;
    this.#responseBytes = bytes;
  }
}

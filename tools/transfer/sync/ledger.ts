/**
 * What the passes of a sync have left in the database, so that the next pass notices what others have written (M-5).
 *
 * A write by another client changes the number of entries, or raises the sum of their versionstamps. Entries that expire are
 * not counted, so only their versionstamps show a write. While a pass runs, the tally is in its marker, and is exact after
 * any crash. A finished pass moves the tally to the import record, which is outside the user's keys.
 */
import { kvMethods } from '../../../api/methods.ts';
import {
  logIndexOfVersionstamp,
  mutationTraits,
  orderOfVersionstamp,
} from '../../../api/model/index.ts';
import type { AtomicWrite } from '../../../client/core/index.ts';
import type { Database } from '../database.ts';
import { Marker } from '../import/marker.ts';
import type { SourceStamps } from '../import/source-stamps.ts';
import type { Entry } from '../item.ts';

export type Tally = { readonly count: number; readonly sum: bigint };

export type Account = Tally & {
  /** Identifies the source, and the flags that rewrite its entries. */
  readonly source: string;
  readonly flags: string;
  /** Why the next pass must not trust this account. */
  readonly doubt?: string | undefined;
  /** No entry that a pass has seen or written is newer than this. */
  readonly index: number;
  /** See `HeldMessages.digest`. Absent if the source has no queues, and while a pass cancels messages. */
  readonly messages?: string | undefined;
};

/** A commit does not know its own versionstamp, so `fresh` counts the entries that have the marker's. */
type Running = { readonly account?: Account; readonly fresh: number; readonly units: number };

/** Returns the index of the log entry that wrote `entry`. */
export function indexOf({ versionstamp }: Entry): number {
  if (versionstamp === undefined) return 0;
  const index = logIndexOfVersionstamp(versionstamp) ?? 0;
  return orderOfVersionstamp(versionstamp) > 0 ? index + 1 : index;
}

export class SyncLedger {
  /** Undefined before the first pass. */
  account: Account | undefined;
  /** The log indexes of this pass's commits. */
  readonly commits = new Set<number>();
  readonly #kv: Database['kv'];
  readonly #marker: Marker<Running>;

  constructor(kv: Database['kv'], prefix: Uint8Array) {
    this.#kv = kv;
    this.#marker = new Marker<Running>(kv, { name: '\0sync', prefix }, { fresh: 0, units: 0 });
  }

  async load(): Promise<void> {
    await this.#marker.load();
    if (this.#marker.exists) return this.#settle();
    const { record } = await this.#kv.call(kvMethods.GetImportRecord, { id: this.#marker.id });
    if (record.length === 0) return;
    const parse: (text: string) => Omit<Account, 'sum'> & { readonly sum: string } = JSON.parse;
    const stored = parse(Buffer.from(record).toString());
    this.account = { ...stored, sum: BigInt(stored.sum) };
  }

  /** Comes before the first write of a pass, and fails on a cluster that could not store the record at the end. */
  async begin(account: Account): Promise<void> {
    this.account = account;
    this.#marker.progress = { account, fresh: 0, units: 0 };
    await this.#store();
  }

  /** Commits `write`, which replaces or deletes the entries `replaced`. Returns the positions of the checks that failed. */
  async commit(
    write: AtomicWrite,
    {
      replaced,
      enqueuedDigest,
    }: { readonly replaced: readonly Entry[]; readonly enqueuedDigest: bigint },
    stamps: SourceStamps,
  ): Promise<readonly number[]> {
    await stamps.pass(this.#marker);
    const { account, units } = this.#marker.progress;
    if (account === undefined) return [];
    const lasting = replaced.filter(({ expireAtMs }) => expireAtMs === undefined);
    const fresh = write.mutations.filter(
      (each) => mutationTraits[each.kind].stores !== 'nothing' && !('expiry' in each),
    );
    const next = {
      ...account,
      messages: account.messages && String(BigInt(account.messages) + enqueuedDigest),
      count: account.count - lasting.length,
      sum: lasting.reduce((sum, entry) => sum - BigInt(indexOf(entry)), account.sum),
    };
    const running = { account: next, fresh: fresh.length, units: units + 1 };
    const failed = await this.#marker.commit(write, running);
    this.commits.add(this.#marker.index);
    this.#settle();
    return failed;
  }

  /** Comes before a pass cancels messages, with requests that the marker cannot count. */
  async forgetMessages(): Promise<void> {
    const { account, units } = this.#marker.progress;
    if (account?.messages === undefined) return;
    const running = { account: { ...account, messages: undefined }, fresh: 0, units: units + 1 };
    await this.#marker.commit({ checks: [], mutations: [] }, running);
    this.#settle();
  }

  async finish(last: Pick<Account, 'messages' | 'doubt'>): Promise<void> {
    this.account &&= { ...this.account, ...last };
    await this.#store();
    await this.#marker.remove();
  }

  #settle(): void {
    const { index, progress } = this.#marker;
    const { account, fresh, units } = progress;
    this.account = account && {
      ...account,
      index: Math.max(account.index, index),
      count: account.count + fresh,
      sum: account.sum + BigInt(fresh) * BigInt(index),
    };
    if (this.account) this.#marker.progress = { account: this.account, fresh: 0, units };
  }

  async #store(): Promise<void> {
    const record = Buffer.from(JSON.stringify({ ...this.account, sum: String(this.account?.sum) }));
    await this.#kv.call(kvMethods.SetImportRecord, { id: this.#marker.id, record });
  }
}

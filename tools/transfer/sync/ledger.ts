/**
 * Lets one pass run at a time, and keeps the account by which the next pass notices what others have written.
 *
 * A pass takes the marker before it looks at the database, and every commit checks the marker. So a pass that has lost the
 * marker commits nothing more. The pass rewrites the marker at intervals, which tells a running pass from a killed one.
 * From its first commit, the marker has the account, which is thus exact after any crash. At its end, a pass moves the
 * account to the import records.
 */
import { randomUUID } from 'node:crypto';
import {
  decodeKey,
  logIndexOfVersionstamp,
  mutationTraits,
  orderOfVersionstamp,
} from '../../../api/model/index.ts';
import { pause, type Clock, type Timer } from '../../../base/clock.ts';
import { invariant } from '../../../base/invariant.ts';
import type { AtomicWrite } from '../../../client/core/index.ts';
import type { Database } from '../database.ts';
import { TransferError } from '../errors.ts';
import { Marker } from '../import/marker.ts';
import type { SourceStamps } from '../import/source-stamps.ts';
import type { Entry } from '../item.ts';
import { readAccount, writeAccount, type Account } from './account.ts';
import { Counter, emptyTally, mayHaveExpired, type Tally } from './tally.ts';

const heartbeatMs = 2000;
/** Outlasts an election. A pass that is silent for longer loses the marker, and stops. */
const silenceMsMax = 10_000;
const pollMs = 250;
const noWrite = { checks: [], mutations: [] };

type Running = {
  readonly account?: Account | undefined;
  /** The entries that have the marker's versionstamp, which a commit does not know. Release 0.6.0 stored their number. */
  readonly fresh: Tally | number;
  readonly units: number;
  /** Names the pass. */
  readonly holder?: string;
};

/** Returns the index of the log entry that wrote `entry`. */
export function indexOf({ versionstamp }: Entry): number {
  if (versionstamp === undefined) return 0;
  const index = logIndexOfVersionstamp(versionstamp) ?? 0;
  return orderOfVersionstamp(versionstamp) > 0 ? index + 1 : index;
}

/** Returns the account of the last pass over `prefix`, even if that pass has not finished. */
export async function readLastPass(
  { kv }: Pick<Database, 'kv'>,
  prefix: Uint8Array,
): Promise<Account | undefined> {
  const marker = markerOf(kv, prefix);
  await marker.load();
  settle(marker);
  return marker.progress.account ?? (await readAccount(kv, marker.id));
}

/** Returns the account of the last pass over the longest prefix that contains `prefix`. */
export async function readOuterPass(
  database: Pick<Database, 'kv'>,
  prefix: Uint8Array,
): Promise<Account | undefined> {
  for (let length = prefix.length - 1; length >= 0; length -= 1) {
    const outer = prefix.subarray(0, length);
    const account = decodeKey(outer).kind === 'key' && (await readLastPass(database, outer));
    if (account) return account;
  }
  return undefined;
}

export class SyncLedger {
  /** Undefined before the first pass. */
  account: Account | undefined;
  /** The log indexes of this pass's commits. */
  readonly commits = new Set<number>();
  readonly #kv: Database['kv'];
  readonly #clock: Clock;
  readonly #marker: Marker<Running>;
  readonly #holder = randomUUID();
  /** Defined while the pass has the marker. */
  #heartbeat: Timer | undefined;
  /** A heartbeat has failed, and may have been applied. */
  #isUnsure = false;
  #turn: Promise<unknown> = Promise.resolve();

  constructor(kv: Database['kv'], prefix: Uint8Array, clock: Clock) {
    this.#kv = kv;
    this.#clock = clock;
    this.#marker = markerOf(kv, prefix);
  }

  /** Loads the account. Rejects if another pass is running. With `writes`, takes the marker until `close`. */
  async open({
    writes,
    onWait,
  }: {
    writes: boolean;
    onWait?: (() => void) | undefined;
  }): Promise<void> {
    const marker = this.#marker;
    await marker.load();
    if (marker.progress.holder !== undefined) {
      onWait?.();
      await this.#requireSilence();
    }
    settle(marker);
    if (writes) {
      await marker.commit(noWrite, { ...marker.progress, holder: this.#holder }).catch((error) => {
        throw error instanceof TransferError ? anotherPass() : error;
      });
      this.#beatLater();
    }
    this.account = marker.progress.account ?? (await readAccount(this.#kv, marker.id));
  }

  /** `account` is stored with the first commit, so a pass that fails before leaves the last account as it was. */
  begin(account: Account): void {
    this.account = account;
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
    await this.#inTurn(async () => await stamps.pass(this.#marker));
    return await this.#commit(write, (account) => {
      const kept = new Counter(account);
      for (const entry of replaced) kept.add(indexOf(entry), entry.expireAtMs, -1);
      const messages = account.messages && String(BigInt(account.messages) + enqueuedDigest);
      return { ...kept.tally, messages };
    });
  }

  /** False if only another client can have removed the entry. */
  mayHaveExpired(entry: Entry | undefined): boolean {
    return mayHaveExpired(entry?.expireAtMs, this.#clock.wall());
  }

  /** Comes before a pass cancels messages, with requests that the marker cannot count. */
  async forgetMessages(): Promise<void> {
    if (this.account?.messages !== undefined)
      await this.#commit(noWrite, () => ({ messages: undefined }));
  }

  async amend(changes: Partial<Account>): Promise<void> {
    await this.#commit(noWrite, () => changes);
  }

  /** Stores any account that the marker has, and lets the next pass begin. */
  async close(): Promise<void> {
    if (this.#heartbeat === undefined) return;
    this.abandon();
    await this.#inTurn(async () => {
      const marker = this.#marker;
      const { account } = marker.progress;
      if (account !== undefined) {
        // Import records have no checks, so this keeps a superseded pass from overwriting a newer account.
        await marker.commit(noWrite, marker.progress);
        await writeAccount(this.#kv, marker.id, account);
      }
      await marker.remove();
    });
  }

  /** Leaves the marker, as a killed pass does. */
  abandon(): void {
    this.#heartbeat?.cancel();
    this.#heartbeat = undefined;
  }

  /** Watches the marker, because the clocks of two machines need not agree. */
  async #requireSilence(): Promise<void> {
    const [marker, clock] = [this.#marker, this.#clock];
    const [index, endsAt] = [marker.index, clock.monotonic() + silenceMsMax];
    while (clock.monotonic() < endsAt) {
      await pause(clock, pollMs);
      await marker.load();
      if (marker.index !== index) throw anotherPass();
    }
  }

  async #commit(
    write: AtomicWrite,
    change: (account: Account) => Partial<Account>,
  ): Promise<readonly number[]> {
    return await this.#inTurn(async () => {
      const [marker, account] = [this.#marker, this.account];
      invariant(account?.expiring !== undefined, 'a pass begins before it commits');
      const fresh = new Counter(emptyTally(account.expiring.sinceMs));
      const stored = write.mutations.filter(
        ({ kind }) => mutationTraits[kind].stores !== 'nothing',
      );
      for (const each of stored) fresh.add(0, 'expiry' in each ? each.expiry.ms : undefined);
      const failed = await marker.commit(write, {
        account: { ...account, ...change(account) },
        fresh: stored.length > 0 ? fresh.tally : 0,
        units: marker.progress.units + 1,
        holder: this.#holder,
      });
      if (failed.length > 0) return failed;
      if (write !== noWrite) this.commits.add(marker.index);
      settle(marker);
      this.account = marker.progress.account;
      return failed;
    });
  }

  #beatLater(): void {
    const marker = this.#marker;
    const beat = async (): Promise<void> => {
      await this.#inTurn(async () => {
        // An outage of the cluster must not end a pass that is only reading its source.
        await marker.commit(noWrite, marker.progress).catch(() => (this.#isUnsure = true));
      }).catch(() => undefined);
      if (this.#heartbeat !== undefined) this.#beatLater();
    };
    this.#heartbeat = this.#clock.after(heartbeatMs, () => void beat());
  }

  /** Each commit checks the versionstamp of the commit before, so they cannot overlap. */
  async #inTurn<T>(action: () => Promise<T>): Promise<T> {
    const result = this.#turn.then(async () => {
      if (this.#isUnsure) await this.#recover();
      return await action();
    });
    this.#turn = result.catch(() => undefined);
    return await result;
  }

  async #recover(): Promise<void> {
    await this.#marker.load();
    if (this.#marker.progress.holder !== this.#holder)
      throw new TransferError(
        'SUPERSEDED',
        'another pass has taken over, or the marker of this pass was deleted',
      );
    settle(this.#marker);
    this.#isUnsure = false;
  }
}

function markerOf(kv: Database['kv'], prefix: Uint8Array): Marker<Running> {
  return new Marker<Running>(kv, { name: '\0sync', prefix }, { fresh: 0, units: 0 });
}

/** Adds the fresh entries to the account. Must come before the marker is written again, and so gets another versionstamp. */
function settle(marker: Marker<Running>): void {
  const { index, progress } = marker;
  const { account, fresh } = progress;
  // A heartbeat must not raise the index, or it would hide what others have written. Release 0.6.0 had no heartbeats.
  if (account === undefined || (fresh === 0 && progress.holder !== undefined)) return;
  const counter = new Counter(account);
  counter.addAll(index, typeof fresh === 'number' ? { count: fresh, sum: 0n } : fresh);
  const { count, sum, expiring } = counter.tally;
  const settled = { ...account, count, sum, expiring: account.expiring && expiring, index };
  marker.progress = { ...progress, account: settled, fresh: 0 };
}

function anotherPass(): TransferError {
  return new TransferError(
    'SUPERSEDED',
    'nothing was imported, because another pass is running',
    'try again when that pass has ended',
  );
}

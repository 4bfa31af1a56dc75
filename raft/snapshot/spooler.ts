/**
 * The receiver's side of a spool (S-30 to S-32): stores the entries that are committed while a snapshot arrives, and
 * replays them into the log after the install. The spool is only a copy, so any failure discards it.
 *
 * In the log, these entries would count toward quorums and votes on a node that cannot lead for hours. They would also cost
 * memory, and each start would read them all. The price is that the receiver writes them twice.
 */
import { asLogIndex, asTerm } from '../../base/brand.ts';
import type { LogIndex, Term } from '../../base/brand.ts';
import { pause } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import type { RaftCore } from '../core/core.ts';
import { entryBytes } from '../core/log.ts';
import type { MessageOf, SpoolReport } from '../core/message.ts';
import type { Entry } from '../core/types.ts';
import type { NodeDeps } from '../node-options.ts';
import type { SpoolBatch, SpoolStore } from './spool-store.ts';

const writeBytesMax = 4 * 1024 * 1024;
/** A third of the time after which the sender of a snapshot gives up. */
const yieldMsMax = 20_000;
const yieldPollMs = 100;
const retryMs = 1000;
const discardedLine = 'discarded the log that follows the snapshot';

type Deps = Pick<NodeDeps<unknown>, 'stateMachine' | 'clock' | 'checksum' | 'logger'>;

type Parts = {
  readonly store: SpoolStore;
  readonly core: Pick<RaftCore, 'commitIndex' | 'lacksState' | 'isSpoolBehind' | 'appendCommitted'>;
  /** By how much the spool may grow during the replay. */
  readonly growthBytesMax: () => number;
  /** Schedules a turn. */
  readonly wake: () => void;
  readonly onFailed: (error: unknown) => void;
};

export class Spooler {
  readonly #deps: Deps;
  readonly #parts: Parts;
  /** `draining`: takes no more entries, so that the replay ends. */
  #state: 'off' | 'filling' | 'draining' | 'stopped';
  #requestId = 0;
  /** The received entries that follow the stored ones. The leader's window bounds them. */
  #received: Entry[] = [];
  /** The highest term of their senders. */
  #term: Term = asTerm(0);
  /** Set while the disk has no space for them. The leader's log keeps the rest meanwhile. */
  #retryAt: number | undefined;
  /** The next entries to replay. */
  #batch: SpoolBatch | undefined;
  /** The next batch waits until this entry is applied, so the log has at most two unapplied batches. */
  #awaitedIndex = 0;
  /** The entries that the replay began with, and the bytes by which the rest has grown since. */
  #progress: { readonly firstCount: number; growthBytes: number } | undefined;
  /** The last queued use of the store; never rejects. */
  #busy: Promise<void> = Promise.resolve();
  #queuedCount = 0;

  constructor(deps: Deps, parts: Parts) {
    this.#deps = deps;
    this.#parts = parts;
    this.#state = parts.store.range === undefined ? 'off' : 'filling';
    parts.store.onShortage(() => {
      if (this.#range !== undefined) this.#discard('the disk is full');
    });
  }

  get report(): SpoolReport | undefined {
    const range = this.#range;
    return range && { ...range, requestId: this.#requestId, isReplaying: this.isReplaying };
  }

  /** The node's committed entries reach the spool, so it needs no snapshot. */
  get isReplaying(): boolean {
    const { core } = this.#parts;
    return !core.lacksState && core.commitIndex >= (this.#range?.after ?? Infinity);
  }

  /** The node begins or resumes to receive a snapshot that ends at `index`. */
  async begin(index: LogIndex): Promise<void> {
    const { store } = this.#parts;
    this.#enqueue(async () => {
      const last = this.#range?.last;
      await store.startAfter(index);
      if (this.#state === 'stopped') return;
      this.#state = 'filling';
      this.#batch = undefined;
      this.#awaitedIndex = 0;
      this.#progress = undefined;
      if (store.range?.last === last) return;
      this.#received = [];
      this.#requestId += 1;
    });
    await this.#busy;
  }

  /** Committed entries never change, so even a deposed leader's are valid. */
  receive({ requestId, after, entries }: MessageOf<'spool'>, term: Term): void {
    const range = this.#range;
    if (range === undefined || this.#state !== 'filling') return;
    const last = this.#received.at(-1)?.index ?? range.last;
    const added = entries.filter(({ index }) => index > last);
    const isIntact = added.every(
      (entry, at) => entry.index === last + 1 + at && this.#deps.checksum(entry) === entry.crc,
    );
    if (after > last || !isIntact) {
      if (requestId === this.#requestId) this.#requestId += 1;
      return;
    }
    if (term > this.#term) this.#term = term;
    for (const entry of added) this.#received.push(entry);
  }

  /** Holds a chunk of the snapshot back while the entries need the link (S-32). */
  async yieldLink(): Promise<void> {
    const { clock } = this.#deps;
    const endsAt = clock.monotonic() + yieldMsMax;
    while (this.#isBehind && clock.monotonic() < endsAt) await pause(clock, yieldPollMs);
  }

  /** Runs in each turn of the loop, and so never during an install. */
  onTurn(): void {
    const range = this.#range;
    if (range === undefined) return;
    const { core } = this.#parts;
    if (this.isReplaying) this.#replay(range.last);
    if (this.#queuedCount > 0) return;
    const isReadDue =
      this.isReplaying && this.#batch === undefined && core.commitIndex < range.last;
    if (this.#received.length > 0 && this.#deps.clock.monotonic() >= (this.#retryAt ?? -Infinity))
      this.#enqueue(async () => await this.#write());
    if (isReadDue) this.#enqueue(async () => await this.#read(range.last));
    const isReplayed = this.isReplaying && this.#deps.stateMachine.lastApplied >= range.last;
    if (isReplayed && this.#queuedCount === 0 && !this.#isBehind) this.#end();
  }

  /** Keeps the stored entries for the next start. */
  async stop(): Promise<void> {
    this.#state = 'stopped';
    await this.#busy;
  }

  get #range(): SpoolStore['range'] {
    const isOn = this.#state === 'filling' || this.#state === 'draining';
    return isOn ? this.#parts.store.range : undefined;
  }

  get #isBehind(): boolean {
    return (
      this.#state === 'filling' && this.#retryAt === undefined && this.#parts.core.isSpoolBehind
    );
  }

  /** `last`: the end of the spool. */
  #replay(last: LogIndex): void {
    const { core, growthBytesMax } = this.#parts;
    const count = last - core.commitIndex;
    const progress = (this.#progress ??= { firstCount: count, growthBytes: 0 });
    // The spool would fill the disk, and a new snapshot is the shorter way (S-35).
    if (count > 2 * progress.firstCount && progress.growthBytes > growthBytesMax()) {
      this.#discard('this node applies writes more slowly than they arrive');
      return;
    }
    const batch = this.#batch;
    if (batch === undefined || this.#deps.stateMachine.lastApplied < this.#awaitedIndex) return;
    const { commitIndex } = core;
    if (!core.appendCommitted(batch.entries, batch.term)) return;
    this.#batch = undefined;
    this.#awaitedIndex = commitIndex;
    progress.growthBytes -= bytesOf(batch.entries.filter(({ index }) => index > commitIndex));
    if (core.commitIndex < (batch.entries.at(-1)?.index ?? 0))
      this.#discard('its entries do not continue the log');
  }

  async #write(): Promise<void> {
    const received = this.#received;
    let bytes = 0;
    const beyond = received.findIndex((entry) => (bytes += entryBytes(entry)) > writeBytesMax);
    const entries = received.slice(0, beyond > 0 ? beyond : undefined);
    if (entries.length === 0) return;
    const { clock, logger } = this.#deps;
    const isStored = await this.#parts.store.append({ term: this.#term, entries });
    if (isStored && this.#progress !== undefined) this.#progress.growthBytes += bytesOf(entries);
    if (isStored) received.splice(0, entries.length);
    else if (this.#retryAt === undefined)
      logger.warn({}, 'the disk has no space for the log that follows the snapshot');
    this.#retryAt = isStored ? undefined : clock.monotonic() + retryMs;
  }

  /** `last`: the end of the spool when the read became due. */
  async #read(last: LogIndex): Promise<void> {
    const { store, core } = this.#parts;
    // The commit index may fall back to the checkpoint in a crash.
    const replayed = asLogIndex(Math.min(this.#deps.stateMachine.durableIndex, last));
    if (replayed > (this.#range?.after ?? Infinity)) await store.startAfter(replayed);
    if (!this.isReplaying || core.commitIndex >= last) return;
    const batch = await store.read(asLogIndex(core.commitIndex + 1));
    this.#batch = batch;
    // The entries in flight will be sent again as appends, so they should be few.
    if ((batch.entries.at(-1)?.index ?? 0) >= last && !this.#isBehind) this.#drain();
  }

  #drain(): void {
    if (this.#state === 'filling') this.#state = 'draining';
    this.#received = [];
  }

  #discard(reason: string): void {
    this.#deps.logger.warn({ reason }, discardedLine);
    this.#end();
  }

  #end(): void {
    if (this.#state === 'stopped') return;
    this.#state = 'off';
    this.#enqueue(async () => await this.#clear());
  }

  async #clear(): Promise<void> {
    this.#received = [];
    this.#batch = undefined;
    await this.#parts.store.clear();
  }

  #enqueue(work: () => Promise<void>): void {
    const { wake, onFailed } = this.#parts;
    this.#queuedCount += 1;
    this.#busy = this.#busy
      .then(async () => {
        try {
          if (this.#state !== 'stopped') await work();
        } catch (error) {
          if (!(error instanceof KvorumError)) throw error;
          this.#deps.logger.warn({ reason: error.message }, discardedLine);
          await this.#clear();
        }
        this.#queuedCount -= 1;
        wake();
      })
      .catch(onFailed);
  }
}

function bytesOf(entries: readonly Entry[]): number {
  return entries.reduce((sum, entry) => sum + entryBytes(entry), 0);
}

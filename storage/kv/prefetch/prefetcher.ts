/**
 * Fetches what entries will look up, so that apply does not wait for a slow disk (K-9).
 *
 * A rehearsal takes each record that is not in memory as absent, and the records are then fetched together. The next
 * rehearsal gets further, for example from an old value to its pointers. An entry is applied in the turn of a rehearsal
 * that missed nothing. Meanwhile later entries are rehearsed on the same state, which is a good guess.
 *
 * A list of keys for each command would repeat the logic of apply. Undoing an entry after a miss would save a run, but an
 * incomplete undo would make replicas diverge.
 *
 * No result depends on any of this: apply asks the engine for whatever is not here.
 */
import type { LogIndex } from '../../../base/brand.ts';
import { KvorumError } from '../../../base/errors.ts';
import type { Entry } from '../../../raft/index.ts';
import type { CheckedEngine } from '../checked-engine.ts';
import { commandOf } from '../command-codec.ts';
import type { Version } from '../memtable/memtable.ts';
import type { Command } from '../model/command.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { RowCache } from '../read/row-cache.ts';
import type { CutRecord } from '../usage/record-size.ts';
import { FetchedRecords, type FetchedMemory, type Lookup } from './fetched-records.ts';
import { rehearse, type Form, type RehearsedState } from './rehearsal.ts';
import { sampleOf } from './sample.ts';

const memoryBytesMin = 1024 * 1024;
const fetchesMax = 64;
const entriesAheadMax = 256;
/** A rehearsal follows after this much. A step of upkeep stops at 4 MiB of values, however many keys it lists. */
const roundBytesMax = 4 * 1024 * 1024;
/** The entries that are still rehearsed after a miss. The engine allows a direct lookup now and then, to time it. */
const entriesAfterMiss = 16;

type Deps = {
  readonly state: RehearsedState & { readonly applied: { readonly index: LogIndex } };
  readonly engine: CheckedEngine;
  readonly rows: Pick<RowCache, 'has' | 'get'>;
  readonly findInMemtables: (key: KeyText) => Version | undefined;
};

/** The fetches for one entry. A round is a rehearsal and the fetches of what it missed. */
type Job = {
  readonly entry: Entry;
  readonly command: Command;
  readonly records: FetchedRecords;
  /** The misses whose fetches have not begun, the next one last. */
  missed: Lookup[];
  fetchCount: number;
  roundBytes: number;
};

export class Prefetcher {
  readonly #deps: Deps;
  readonly #memory: FetchedMemory;
  /** By log index, in that order. */
  readonly #jobs = new Map<number, Job>();
  #fetchCount = 0;
  #rehearsalsLeft = 0;
  readonly #onFetched: (() => void)[] = [];

  constructor(bytesMax: number, deps: Deps) {
    this.#deps = deps;
    this.#memory = { bytes: 0, bytesMax: Math.max(bytesMax, memoryBytesMin) };
  }

  /** True while the next entry waits for fetches. */
  get isFetching(): boolean {
    const job = this.#nextJob;
    return job !== undefined && job.missed.length + job.fetchCount > 0;
  }

  /** Resolves when `isFetching` has become false. */
  async whenFetched(): Promise<void> {
    if (this.isFetching) await new Promise<void>((resolve) => void this.#onFetched.push(resolve));
  }

  /** Returns true if the next entry can be applied in this turn. Otherwise `isFetching` is true. */
  prepare(entry: Entry, command: Command): boolean {
    if (this.#nextJob === undefined && this.#isFast(entry, command)) return true;
    if (!this.isFetching) {
      this.#rehearsalsLeft -= 1;
      this.#beginRound(this.#nextJob ?? this.#addJob(entry, command));
    }
    this.#fetchMore();
    return !this.isFetching;
  }

  /** Takes a later committed entry, in log order. Returns false if the entry should be offered again later. */
  lookAhead(entry: Entry): boolean {
    if (this.#jobs.has(entry.index)) return true;
    const isBusy = this.#fetchCount >= fetchesMax || this.#jobs.size >= entriesAheadMax;
    if (!this.isFetching || isBusy || !this.#hasMemoryAhead) return false;
    try {
      const command = commandOf(entry);
      if (command !== undefined) this.#beginRound(this.#addJob(entry, command));
    } catch (error) {
      // An unknown command stops the node only when its turn comes.
      if (!(error instanceof KvorumError)) throw error;
    }
    this.#fetchMore();
    return true;
  }

  /** These three are the engine's, but first try what was fetched for the next entry. The key must be in no memtable. */
  get(key: KeyText): RecordText | undefined {
    const held = this.#findHeld(key, 'whole');
    return held === undefined ? this.#deps.engine.get(key) : held.found?.record;
  }

  getHead(key: KeyText): RecordText | undefined {
    const held = this.#findHeld(key, 'head');
    return held === undefined ? this.#deps.engine.getHead(key) : held.found?.record;
  }

  getCut(key: KeyText): CutRecord | undefined {
    const held = this.#findHeld(key, 'cut');
    return held === undefined ? this.#deps.engine.getCut(key) : held.found;
  }

  onApplied(index: number): void {
    if (this.#jobs.size === 0) return;
    this.#jobs.get(index)?.records.drop(() => true);
    this.#jobs.delete(index);
    this.#fetchMore();
  }

  /** Must be called in the turn in which a memtable is dropped (K-10). */
  onCheckpoint(wasWritten: (key: KeyText) => boolean): void {
    for (const { records } of this.#jobs.values()) records.drop(({ key }) => wasWritten(key));
  }

  /** Call when no further entry will be applied to this state. */
  stop(): void {
    this.#jobs.clear();
    this.#notify();
  }

  get #nextJob(): Job | undefined {
    return this.#jobs.size === 0 ? undefined : this.#jobs.get(this.#deps.state.applied.index + 1);
  }

  /** The other half is kept for the next entry. */
  get #hasMemoryAhead(): boolean {
    return this.#memory.bytes < this.#memory.bytesMax / 2;
  }

  #findHeld(key: KeyText, form: Form): Lookup | undefined {
    const lookup = this.#nextJob?.records.find(key, form);
    return lookup?.state === 'held' ? lookup : undefined;
  }

  #isFast(entry: Entry, command: Command): boolean {
    const { state, engine, findInMemtables } = this.#deps;
    if (this.#rehearsalsLeft > 0 || !engine.mayBlock()) return false;
    const sample = sampleOf(command, state.executor);
    if (sample === undefined) return true;
    const lookups = { areFast: true };
    rehearse(entry, sample, state, (key, form) => {
      const written = findInMemtables(key);
      if (written !== undefined) return asCut(written.record);
      lookups.areFast &&= engine.mayBlock();
      return lookups.areFast ? this.#read(key, form) : undefined;
    });
    return lookups.areFast && engine.mayBlock();
  }

  #addJob(entry: Entry, command: Command): Job {
    const records = new FetchedRecords(this.#memory);
    const job = { entry, command, records, missed: [], fetchCount: 0, roundBytes: 0 };
    this.#jobs.set(entry.index, job);
    return job;
  }

  #beginRound(job: Job): void {
    const { state, engine, rows, findInMemtables } = this.#deps;
    const { entry, command, records } = job;
    const missed: Lookup[] = [];
    if (job.roundBytes >= roundBytesMax) records.drop((lookup) => lookup.state === 'wanted');
    rehearse(entry, command, state, (key, form) => {
      const written = findInMemtables(key);
      if (written !== undefined) return asCut(written.record);
      const known = records.find(key, form);
      if (known !== undefined)
        return known.state === 'direct' ? this.#read(key, form) : known.found;
      if (!rows.has(key) && (missed.length > 0 || !engine.mayBlock())) {
        missed.push(records.add(key, form));
        return undefined;
      }
      // A cached row is held too, because the cache may evict it.
      const found = this.#read(key, form);
      records.hold(records.add(key, form), found);
      return found;
    });
    job.missed = missed.toReversed();
    job.roundBytes = 0;
    if (missed.length > 0) this.#rehearsalsLeft = entriesAfterMiss;
  }

  #fetchMore(): void {
    const next = this.#nextJob;
    for (const job of this.#jobs.values()) {
      if (job !== next && !this.#hasMemoryAhead) continue;
      while (this.#fetchCount < fetchesMax) {
        const lookup = job.missed.pop();
        if (lookup === undefined) break;
        void this.#fetch(job, lookup);
      }
    }
  }

  /** Never rejects. */
  async #fetch(job: Job, lookup: Lookup): Promise<void> {
    this.#fetchCount += 1;
    job.fetchCount += 1;
    try {
      const found = await fetchForm(this.#deps.engine, lookup);
      job.records.hold(lookup, found);
      job.roundBytes += found?.record.length ?? 0;
    } catch {
      // If the entry does need the record, apply meets the failure itself.
      lookup.state = 'direct';
    }
    this.#fetchCount -= 1;
    job.fetchCount -= 1;
    if (job.roundBytes >= roundBytesMax) job.missed = [];
    const isRoundOver = job.missed.length + job.fetchCount === 0;
    const isAhead = job !== this.#nextJob && this.#jobs.has(job.entry.index);
    if (isRoundOver && isAhead && this.#hasMemoryAhead) this.#beginRound(job);
    this.#fetchMore();
    if (!this.isFetching) this.#notify();
  }

  /** Blocks, unless the row is cached. */
  #read(key: KeyText, form: Form): CutRecord | undefined {
    const { engine, rows } = this.#deps;
    if (rows.has(key)) return asCut(rows.get(key));
    if (form === 'cut') return engine.getCut(key);
    return asCut(form === 'head' ? engine.getHead(key) : engine.get(key));
  }

  #notify(): void {
    for (const resolve of this.#onFetched.splice(0)) resolve();
  }
}

async function fetchForm(
  engine: CheckedEngine,
  { key, form }: Lookup,
): Promise<CutRecord | undefined> {
  if (form === 'cut') return await engine.fetchCut(key);
  return asCut(await (form === 'head' ? engine.fetchRecordHead(key) : engine.fetch(key)));
}

function asCut(record: RecordText | undefined): CutRecord | undefined {
  return record === undefined ? undefined : { record };
}

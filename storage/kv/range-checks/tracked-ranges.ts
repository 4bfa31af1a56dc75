/**
 * Compares the ranges that await a verdict with the log after their scan: exactly for the entries that are applied,
 * and conservatively for the others. It is local to the leader, and changes no state.
 */
import type { DatabaseNumber, LogIndex, Slot } from '../../../base/brand.ts';
import type { Slots } from '../catalog/slots.ts';
import type { Executor } from '../executor.ts';
import type { StoredIndex } from '../indexes/index-record.ts';
import { currentPointersOf } from '../indexes/pointers.ts';
import type { AtomicCommand, CheckedRange, Command } from '../model/command.ts';
import { isUserDataKey, slotAt, touchedPrefix, type KeyText } from '../model/keyspace.ts';
import { contains } from '../ranges/tombstone.ts';
import type { Span } from '../scan/range-scan.ts';
import { Contender } from './contender.ts';
import { possibleWritesOf, type PossibleWrites } from './possible-writes.ts';
import { TrackedRange, type TrackedCheck } from './tracked-range.ts';
import { UntouchedKeys, type UntouchedDeps } from './untouched-keys.ts';

/** Limit on the work of `mayChange`: 1 for each pair of a write and a range, and for every 64 bytes of a command. */
const workMax = 65_536;

export class TrackedRanges {
  readonly #state: Executor;
  readonly #applied: () => LogIndex;
  readonly #history: Omit<UntouchedDeps, 'state'>;
  /** No set is empty. The caller bounds their total size. */
  readonly #bySlot = new Map<Slot, Set<TrackedCheck>>();
  #decoded = new WeakMap<Uint8Array, PossibleWrites>();
  #decodedFor: Slots | undefined;

  constructor(state: Executor, applied: () => LogIndex, history: Omit<UntouchedDeps, 'state'>) {
    this.#history = history;
    this.#state = state;
    this.#applied = applied;
  }

  /** Tracks one of the command's ranges from the applied state on, until `remove`. */
  add(command: AtomicCommand, range: CheckedRange): TrackedCheck {
    const state = this.#state;
    const tracked =
      range.untouchedSince === undefined
        ? new TrackedRange(command.database, range, state)
        : new UntouchedKeys(command, range, range.untouchedSince, { ...this.#history, state });
    this.#bySlot.getOrInsertComputed(tracked.slot, () => new Set()).add(tracked);
    return tracked;
  }

  remove(tracked: TrackedCheck): void {
    const ranges = this.#bySlot.get(tracked.slot);
    ranges?.delete(tracked);
    if (ranges?.size === 0) this.#bySlot.delete(tracked.slot);
  }

  contenderOf(command: AtomicCommand, unprotected: readonly number[]): Contender {
    return new Contender(command, unprotected, this.#applied(), this.#state);
  }

  /** Call when the entry's writes can be read. */
  onApplied(
    { kind }: Command,
    keys: readonly KeyText[],
    deleted: readonly Span[] | undefined,
  ): void {
    // These two remove only what log time or a tombstone already hides.
    if (this.#bySlot.size === 0 || kind === 'expireEntries' || kind === 'reclaimRanges') return;
    for (const span of deleted ?? [])
      for (const range of this.#bySlot.get(slotAt(span.start, 1)) ?? []) range.onRangeDeleted(span);
    for (const slot of new Set(keys.filter(isUserDataKey).map((key) => slotAt(key, 1)))) {
      const ranges = this.#bySlot.get(slot);
      if (ranges === undefined) continue;
      const indexes = new Set<StoredIndex>();
      for (const { index } of ranges) if (index !== undefined) indexes.add(index);
      const pointers = [...indexes].flatMap((index) =>
        keys.flatMap((key) => currentPointersOf(index, key, this.#state)),
      );
      const sorted = [...keys, ...pointers].toSorted();
      for (const range of ranges) range.onWritten(sorted);
    }
  }

  /** Returns false only if none of the unapplied commands can change any of the database's `ranges`. */
  mayChange(
    commands: readonly Uint8Array[],
    database: DatabaseNumber,
    ranges: readonly TrackedCheck[],
  ): boolean {
    const prefix = touchedPrefix(database);
    let work = 0;
    return commands.some((command) => {
      const possible = this.#decode(command);
      if (possible.databases.some((span) => contains(span, prefix))) return true;
      if (possible.database !== database) return false;
      work += possible.writes.length * ranges.length + (command.length >> 6);
      if (work > workMax) return true;
      return possible.writes.some((write) => ranges.some((range) => range.mayBeChangedBy(write)));
    });
  }

  #decode(command: Uint8Array): PossibleWrites {
    const { slots } = this.#state.catalog;
    if (slots !== this.#decodedFor) this.#decoded = new WeakMap();
    this.#decodedFor = slots;
    let possible = this.#decoded.get(command);
    if (possible === undefined) {
      possible = possibleWritesOf(command, this.#applied(), this.#state);
      this.#decoded.set(command, possible);
    }
    return possible;
  }
}

/**
 * The life of an index (Y-6). Definitions are replicated state, mirrored in memory. Each method returns the writes that
 * store its change.
 *
 *     create --> building --> ready --- drop ---> dropped --> gone, once its pointers are removed
 *                    +------> failed -- drop, or create again --^
 */
import type { Slot } from '../../../base/brand.ts';
import { indexesMax, isSameIndex, selectionOf } from '../../../api/model/index.ts';
import type { IndexDefinition, IndexStatus } from '../../../api/model/index.ts';
import type { Engine } from '../../engine/engine.ts';
import type { Effects, Writes } from '../effects.ts';
import { joinWrites, noWrites } from '../effects.ts';
import type { AdvanceIndexCommand } from '../model/index-command.ts';
import {
  bytesOfText,
  indexesPrefix,
  metaIndexesKey,
  slotAt,
  userDataPrefixBytes,
  type KeyText,
} from '../model/keyspace.ts';
import { contains, intersection } from '../ranges/tombstone.ts';
import { forEachRecord, readCount } from '../scan/engine-scan.ts';
import type { StoredIndex } from './index-record.ts';
import { decodeIndex, encodeIndex, indexKey, isMaintained, withSpans } from './index-record.ts';
import { IndexSet } from './index-set.ts';
import type { DraftSource, Violation } from './pointer-draft.ts';
import { PointerDraft } from './pointer-draft.ts';
import type { RecordText } from '../model/record.ts';
import { indexRefusals } from '../../../base/pinned-messages.ts';
import { MapFork } from '../map-fork.ts';
import { SetMap } from '../../../base/set-map.ts';

/** A database gets no new index while this many of its dropped ones have pointers. Part of the log format (N-6). */
const droppedMax = 256;

export class Indexes {
  #set = new IndexSet();
  /** By key: indexes from two groups may share an id. Apply must not depend on the order, which differs after a restart. */
  #unfinished = new Map<KeyText, StoredIndex>();
  /** By slot: the dropped and failed indexes among those. */
  readonly #removing = new SetMap<Slot, StoredIndex>();
  readonly #changedSlots = new Set<Slot>();
  #newestId = 0;

  static async read(engine: Engine): Promise<Indexes> {
    const indexes = new Indexes();
    indexes.#newestId = readCount(engine, metaIndexesKey, 'indexes');
    if (indexes.#newestId === 0) return indexes;
    const bySlot = new Map<Slot, StoredIndex[]>();
    await forEachRecord(engine, indexesPrefix, (key, record) => {
      const index = decodeIndex(key, record);
      if (!index.isDropped) bySlot.getOrInsert(index.slot, []).push(index);
      indexes.#enqueue(index);
    });
    indexes.#set = new IndexSet(bySlot);
    return indexes;
  }

  /** See `Executor.fork`. */
  fork(): Indexes {
    const fork = new Indexes();
    fork.#unfinished = new MapFork(this.#unfinished);
    fork.#set = this.#set;
    fork.#newestId = this.#newestId;
    return fork;
  }

  /** Excludes dropped indexes. It is replaced at every change, including each step of a build. */
  get set(): IndexSet {
    return this.#set;
  }

  /** The indexes that the leader must fill or clear. The one that has waited longest comes first. */
  get unfinished(): ReadonlyMap<KeyText, StoredIndex> {
    return this.#unfinished;
  }

  /** Returns the slots whose indexes have changed since the last call. */
  takeChangedSlots(): readonly Slot[] {
    const slots = [...this.#changedSlots];
    this.#changedSlots.clear();
    return slots;
  }

  findUnfinished({ id, from }: AdvanceIndexCommand): StoredIndex | undefined {
    return this.#unfinished.get(indexKey({ slot: slotAt(from, 1), id }));
  }

  /** See groups/adopt.ts. */
  adopt(key: KeyText, before: RecordText | undefined, record: RecordText | undefined): Writes {
    const known = record ?? before;
    if (known === undefined) return noWrites;
    const index = decodeIndex(key, known);
    this.#store(record === undefined ? { ...index, isDropped: true, next: '' } : index);
    this.#newestId = Math.max(this.#newestId, index.id);
    return new Map([[metaIndexesKey, String(this.#newestId)]]);
  }

  /** Returns true while the pointers of a dropped or failed index of the slot are being removed. */
  isRemoving(slot: Slot): boolean {
    return this.#removing.of(slot).size > 0;
  }

  /** Replaces a failed index of that name. Only a load into an empty slot may pass a `status`. */
  create(
    slot: Slot,
    definition: IndexDefinition,
    createdAt: number,
    status: Pick<IndexStatus, 'state' | 'failure'> = { state: 'building' },
  ): Effects {
    const { name, fields, unique, readsBuffers = false } = definition;
    const same = this.#set.findByName(slot, name);
    if (same !== undefined && isMaintained(same) && isSameIndex(same, definition))
      return changed(true, noWrites);
    const { state, failure } = status;
    const id = this.#newestId + 1;
    // A copy, because the command shares the memory of a whole batch of the log.
    const prefix = Uint8Array.from(definition.prefix);
    const progress = { state, ...(failure && { failure }), scanned: 0, isDropped: false, next: '' };
    const defined = { name, prefix, fields, unique, ...(readsBuffers && { readsBuffers }) };
    const index = withSpans({
      slot,
      id,
      createdAt,
      ...defined,
      ...selectionOf(definition),
      ...progress,
    });
    const conflict = this.#findConflict(index, same);
    if (conflict !== undefined) {
      const message = `${indexRefusals.cannotCreate(name)}: ${conflict}`;
      return { result: { kind: 'rejected', message, code: 'INDEX_CONFLICT' }, writes: noWrites };
    }
    this.#newestId = id;
    const dropped = this.drop(slot, name).writes;
    const stored = this.#store(
      state === 'building' ? { ...index, next: index.names.start } : index,
    );
    return changed(false, new Map([...dropped, ...stored, [metaIndexesKey, String(id)]]));
  }

  drop(slot: Slot, name: string): Effects {
    const index = this.#set.findByName(slot, name);
    if (index === undefined) return changed(false, noWrites);
    const next = isMaintained(index) ? index.pointers.start : index.next;
    return changed(true, this.#store({ ...index, isDropped: true, next }));
  }

  dropAll(slot: Slot): Writes {
    return new Map(this.#set.of(slot).flatMap(({ name }) => [...this.drop(slot, name).writes]));
  }

  /** Applies a step of a build or removal, unless the index has changed since the leader's scan. `obstacle` fails a build. */
  advance(step: AdvanceIndexCommand, source: DraftSource, obstacle?: string): Writes {
    const index = this.findUnfinished(step);
    if (index?.next !== step.from) return noWrites;
    if (isMaintained(index) && obstacle !== undefined)
      return this.#fail(index, { reason: obstacle, keys: [] });
    if (isMaintained(index)) return this.#build(index, step, source);
    const own = step.keys.filter((key) => key.startsWith(index.pointers.start));
    const removed = new Map(own.map((key) => [key, undefined]));
    return joinWrites(removed, this.#store({ ...index, next: step.next }));
  }

  /**
   * Returns the pointers for `writes` to a staged database, which nobody can be refused: an index fails instead. If they
   * are too many for one log entry, the index is built after the database is published.
   */
  load(slot: Slot, writes: Writes, source: DraftSource): Writes {
    const indexes = this.#set.of(slot).filter((index) => index.state === 'ready');
    if (indexes.length === 0) return noWrites;
    const draft = new PointerDraft(this.#set, source);
    let changes = noWrites;
    for (const index of indexes) {
      for (const [key, record] of writes) {
        if (record === undefined || !(contains(index.entries, key) || contains(index.names, key)))
          continue;
        // Pointers would also be left over if a key were loaded twice.
        if (draft.isSpent || contains(index.names, key) || source.findHead(key) !== undefined) {
          changes = joinWrites(changes, this.#restart(index));
          break;
        }
        const violation = draft.fill(index, key, record);
        if (violation === undefined) continue;
        changes = joinWrites(changes, this.#fail(index, violation));
        break;
      }
    }
    return joinWrites(draft.writes, changes);
  }

  #restart(index: StoredIndex): Writes {
    const dropped = this.drop(index.slot, index.name).writes;
    return joinWrites(dropped, this.create(index.slot, index, index.createdAt).writes);
  }

  #build(index: StoredIndex, step: AdvanceIndexCommand, source: DraftSource): Writes {
    const draft = new PointerDraft(this.#set, source);
    let { next } = step;
    let { scanned } = index;
    for (const key of step.keys) {
      if (draft.isSpent) {
        next = key;
        break;
      }
      const record = draft.findLive(key);
      if (record === undefined) continue;
      const violation = contains(index.names, key)
        ? { reason: 'an entry is stored under the name of the index', keys: [key] }
        : draft.fill(index, key, record);
      if (violation !== undefined) return this.#fail({ ...index, scanned }, violation);
      scanned += 1;
    }
    const state = next === '' ? 'ready' : 'building';
    return joinWrites(draft.writes, this.#store({ ...index, state, scanned, next }));
  }

  #fail(index: StoredIndex, violation: Violation): Writes {
    const keys = violation.keys.map((key) => bytesOfText(key.slice(userDataPrefixBytes)));
    const failure = { reason: violation.reason, keys };
    return this.#store({ ...index, state: 'failed', failure, next: index.pointers.start });
  }

  /** Y-7, Y-11. Entries under the name are found by the first step of the build, since apply cannot iterate. */
  #findConflict(index: StoredIndex, same: StoredIndex | undefined): string | undefined {
    if (same !== undefined && isMaintained(same))
      return 'it exists with another definition; drop it first, or choose another name';
    const others = this.#set.of(index.slot).filter((other) => other !== same);
    if (others.length >= indexesMax) return `a database has at most ${indexesMax} indexes`;
    for (const other of [...others, index]) {
      if (intersection(index.names, other.entries) !== undefined)
        return `index "${other.name}" covers keys under that name; choose another`;
      if (intersection(index.entries, other.names) !== undefined)
        return `its prefix lies under the name of index "${other.name}"`;
    }
    const dropped = [...this.#removing.of(index.slot)].filter(({ isDropped }) => isDropped);
    return dropped.length < droppedMax
      ? undefined
      : `${droppedMax} dropped indexes are still being removed; try again later`;
  }

  #enqueue(index: StoredIndex): void {
    const key = indexKey(index);
    const before = this.#unfinished.get(key);
    this.#unfinished.delete(key);
    if (before !== undefined) this.#removing.delete(index.slot, before);
    if (index.next === '') return;
    this.#unfinished.set(key, index);
    if (!isMaintained(index)) this.#removing.add(index.slot, index);
  }

  #store(index: StoredIndex): Writes {
    this.#set = this.#set.with(index);
    this.#changedSlots.add(index.slot);
    this.#enqueue(index);
    const isGone = index.isDropped && index.next === '';
    return new Map([[indexKey(index), isGone ? undefined : encodeIndex(index)]]);
  }
}

function changed(existed: boolean, writes: Writes): Effects {
  return { result: { kind: 'indexChanged', existed }, writes };
}

/**
 * Follows the size of each slot between two scans, and keeps sizes and unfinished scans through a restart. Not replicated.
 *
 * A plain write does not read what it replaces. So apply draws a sample of the writes, and the next checkpoint fetches
 * their old records just before it overwrites them. Each change then counts for all the writes that it stands for.
 *
 * The stored sizes hold only if their marker has the index of the checkpoint. A slot without a record is then empty.
 */
import type { Slot } from '../../../base/brand.ts';
import { mapConcurrently } from '../../../base/map-concurrently.ts';
import { fetchesAtOnceMax, type Engine, type EngineWrite } from '../../engine/engine.ts';
import { CorruptionError, IoError } from '../../errors.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { Slots } from '../catalog/slots.ts';
import type { FindRecord } from '../effects.ts';
import { writeEndAt, type EncodedWrites } from '../memtable/encoded-writes.ts';
import { KeyMap } from '../key-map.ts';
import type { Command } from '../model/command.ts';
import { isUserDataKey, localPrefix, slotAt, textOfWord, type KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { forEachRecord } from '../scan/engine-scan.ts';
import { kindOf } from '../records/kinds.ts';
import { decodeKnownSize, encodeKnownSize, estimateOf } from './known-size.ts';
import type { Estimate, KnownSize } from './known-size.ts';
import { cutRecordAt, sizeOfRecord, slotOfRecord, type CutRecord } from './record-size.ts';

/** The key of the marker, and the prefix of the sizes. */
export const sizesKey = `${localPrefix}size`;

/** One in this many writes is drawn, and every blob. */
const writesPerSample = 64;
/** The multiples of the golden ratio spread evenly over any periodic pattern of writes. */
const phaseStep = (Math.sqrt(5) - 1) / 2;

/** The bytes of a record are undefined if it is absent. */
type Sample = {
  readonly key: KeyText;
  readonly slot: Slot;
  readonly weight: number;
  readonly before: number | undefined | 'inEngine';
  readonly after: number | undefined;
  readonly estimates: readonly (Estimate | undefined)[];
};

/** Both read the state before the entry. Only blobs need `find`, and apply has just read those. */
type Before = {
  readonly find: FindRecord;
  readonly findRecent: (key: KeyText) => { readonly record: RecordText | undefined } | undefined;
};

export class KnownSizes {
  readonly #catalog: Catalog;
  readonly #sizes = new Map<Slot, KnownSize>();
  /** The slots whose records are out of date. */
  readonly #unstored = new Set<Slot>();
  /** Of the active and the frozen memtable, which bound their number. */
  #samples: Sample[] = [];
  #frozen: Sample[] = [];
  #phase = 0;
  /** As of the last command. The last step of a drop removes the database's assignment. */
  #slots: Slots;

  private constructor(catalog: Catalog) {
    this.#catalog = catalog;
    this.#slots = catalog.slots;
  }

  /** `index` is that of the engine's checkpoint. Sizes that are damaged or out of date are measured again. */
  static async read(engine: Engine, catalog: Catalog, index: number): Promise<KnownSizes> {
    const known = new KnownSizes(catalog);
    if (index === 0) return known;
    try {
      const marker = engine.get(sizesKey);
      await forEachRecord(engine, sizesKey, (key, record) => {
        if (key === sizesKey) return;
        const slot = slotAt(key, sizesKey.length);
        known.#sizes.set(slot, decodeKnownSize(slot, record, index));
      });
      if (marker === String(index)) return known;
    } catch (error) {
      if (!(error instanceof CorruptionError)) throw error;
    }
    const slots = catalog.numbers.map((database) => catalog.slots.of(database));
    for (const slot of [...known.#sizes.keys(), ...slots]) {
      known.#sizes.set(slot, { writtenAt: index });
      known.#unstored.add(slot);
    }
    return known;
  }

  get hasUnstored(): boolean {
    return this.#unstored.size > 0;
  }

  /** Undefined if nothing was ever written to the slot. Call `markChanged` after changing the result. */
  of(slot: Slot): KnownSize | undefined {
    return this.#sizes.get(slot);
  }

  markChanged(slot: Slot): void {
    this.#unstored.add(slot);
    this.#catalog.usageChanges.add(this.#catalog.slots.ownerOf(slot));
  }

  /** Must be called when the entry's writes are complete, and not yet in the memtable. */
  onApplied(command: Command, index: number, writes: EncodedWrites, before: Before): void {
    if (command.kind === 'clearDatabase') this.#unstored.add(this.#slots.of(command.database));
    this.#slots = this.#catalog.slots;
    let drawn: KeyMap<Sample> | undefined;
    let end = 0;
    for (const key of writes.keys) {
      const start = end;
      end = writeEndAt(writes.bytes, start);
      const kind = kindOf(key);
      const isBlob = kind?.size === 'blob';
      if (!isBlob && kind?.owner !== 'slot') continue;
      const slot = isBlob
        ? slotOfRecord(key, cutRecordAt(writes, start)?.record ?? before.find(key))
        : slotAt(key, kind.prefix.length);
      if (slot === undefined) continue;
      const { estimate, scanning } = this.#markWritten(slot, index);
      // Only an entry's last write of a key has an effect.
      drawn?.delete(key);
      // Blobs are few, and differ too much in size for a sample.
      if (kind.size === 'free' || !(isBlob || this.#draw())) continue;
      const recent = before.findRecent(key);
      const old = recent?.record === undefined ? undefined : { record: recent.record };
      (drawn ??= new KeyMap()).set(key, {
        key,
        slot,
        weight: isBlob ? 1 : writesPerSample,
        before: recent === undefined ? 'inEngine' : bytesOf(key, old),
        after: bytesOf(key, cutRecordAt(writes, start)),
        estimates: [estimate, scanning?.scan.hasPassed(key) === true ? scanning.behind : undefined],
      });
    }
    if (drawn !== undefined) this.#samples.push(...drawn.values());
  }

  /** Call when the memtable is frozen. */
  freeze(): void {
    this.#frozen = this.#samples;
    this.#samples = [];
  }

  /** Adds the frozen samples to the estimates. The engine must not have the frozen memtable's writes yet. */
  async weigh(engine: { fetchCut(key: KeyText): Promise<CutRecord | undefined> }): Promise<void> {
    await mapConcurrently(this.#frozen.splice(0), fetchesAtOnceMax, async (sample) => {
      const { key, before } = sample;
      try {
        this.#add(
          sample,
          before === 'inEngine' ? bytesOf(key, await engine.fetchCut(key)) : before,
        );
      } catch (error) {
        // An estimate must not fail the checkpoint that replaces the damaged record.
        if (!(error instanceof CorruptionError || error instanceof IoError)) throw error;
      }
    });
  }

  /** Returns what has changed since the last call, for the batch that makes the state at `index` durable. */
  takeWrites(index: number): readonly EngineWrite[] {
    const writes: EngineWrite[] = [{ kind: 'put', key: sizesKey, value: String(index) }];
    for (const slot of this.#unstored) {
      const owner = this.#catalog.slots.ownerOf(slot);
      if (!this.#catalog.isLive(owner) && !this.#catalog.staged.has(owner))
        this.#sizes.delete(slot);
      const [key, known] = [sizesKey + textOfWord(slot), this.#sizes.get(slot)];
      if ((known?.writtenAt ?? 0) <= index) this.#unstored.delete(slot);
      writes.push(
        known
          ? { kind: 'put', key, value: encodeKnownSize(known, index) }
          : { kind: 'delete', key },
      );
    }
    return writes;
  }

  #draw(): boolean {
    this.#phase += phaseStep;
    if (this.#phase >= 1) this.#phase -= 1;
    return this.#phase < 1 / writesPerSample;
  }

  #markWritten(slot: Slot, index: number): KnownSize {
    let known = this.#sizes.get(slot);
    if (known === undefined)
      this.#sizes.set(slot, (known = { writtenAt: 0, estimate: estimateOf() }));
    if (known.writtenAt === index) return known;
    // The record changes only if it is new, or has a scan that was current until now.
    const scannedAt = (known.scanning ?? known.measured)?.index ?? 0;
    if (known.writtenAt <= scannedAt) this.#unstored.add(slot);
    known.writtenAt = index;
    this.#catalog.usageChanges.add(this.#slots.ownerOf(slot));
    return known;
  }

  #add({ key, slot, weight, after, estimates }: Sample, before: number | undefined): void {
    if (before === after) return;
    const added = weight * (Number(after !== undefined) - Number(before !== undefined));
    for (const estimate of estimates) {
      if (estimate === undefined) continue;
      estimate.records += added;
      if (isUserDataKey(key)) estimate.entries += added;
      estimate.bytes += weight * ((after ?? 0) - (before ?? 0));
      estimate.changes += weight;
    }
    this.markChanged(slot);
  }
}

function bytesOf(key: KeyText, record: CutRecord | undefined): number | undefined {
  return record && sizeOfRecord(key, record);
}

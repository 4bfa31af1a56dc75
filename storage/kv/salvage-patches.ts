/** Replaces the lost records that a salvaged state needs to open, and that an export needs to reach the intact data. */
import { latestClusterVersion, logIndexOfVersionstamp } from '../../api/model/index.ts';
import { asLogIndex, asTerm, asWallMs, type Slot } from '../../base/brand.ts';
import type { Engine } from '../engine/engine.ts';
import { hostOf } from '../engine/value-log/value-log-engine.ts';
import type { Losses } from '../salvage/losses.ts';
import { Catalog } from './catalog/catalog.ts';
import { encodeAssignment, encodeCounter, encodeDatabase } from './catalog/catalog-record.ts';
import { dropChunks } from './changes/change-chunks.ts';
import { CheckedEngine } from './checked-engine.ts';
import { decodeCheckpointMark, encodeCheckpointMark } from './memtable/checkpoint-mark.ts';
import {
  bytesOfText,
  databaseKey,
  metaAppliedKey,
  metaCatalogKey,
  metaVersionKey,
  migrationMarkerKey,
  queuesPrefixBytes,
  slotAt,
  slotKey,
  textOfBytes,
  userDataPrefixBytes,
  type KeyText,
} from './model/keyspace.ts';
import { recordVersionstamp } from './model/record.ts';
import { decodeQueueKey, isHeldKey, isMessageKey, queueSummaryKey } from './queue/queue-keys.ts';
import { decodeTombstone, encodeTombstone } from './ranges/tombstone.ts';
import { forEachRecord } from './scan/engine-scan.ts';
import { areIntact } from './record-checksum.ts';
import { prefixOf, recordKinds, type RecordKind } from './records/kinds.ts';
import { standInFor } from './salvage.ts';
import { emptyHash } from './state-hash.ts';
import { sizesKey } from './usage/known-sizes.ts';

type Damage = {
  readonly losses: Losses;
  /** Undefined if LevelDB's files were intact; see `LevelCopy`. */
  readonly copy:
    | { readonly hasFormat5: boolean; readonly hasHole: boolean; readonly isMarkCurrent: boolean }
    | undefined;
};

const groupKinds = ['identity', 'group', 'location', 'ownership'] as const;

/** `isMarkLost`: nothing shows which entries the state includes. */
export async function patchState(
  stored: Engine,
  damage: Damage,
): Promise<{ readonly isMarkLost: boolean }> {
  const { losses, copy } = damage;
  await dropChunks(stored);
  const patcher = new Patcher(stored, damage);
  const hadMark = (stored.get(metaAppliedKey) ?? stored.get(metaVersionKey)) !== undefined;
  await patcher.removeDamaged();
  const isMarkLost =
    copy?.isMarkCurrent === false || (hadMark && stored.get(metaAppliedKey) === undefined);
  if (isMarkLost) await patcher.patchMark();
  if (!losses.isEmpty && stored.get(metaAppliedKey) !== undefined) await patcher.patchRecords();
  if (!isMarkLost) await patcher.raiseStamps();
  return { isMarkLost };
}

class Patcher {
  readonly #stored: Engine;
  readonly #engine: CheckedEngine;
  readonly #losses: Losses;
  readonly #hasHole: boolean;
  /** The next batch. Undefined deletes. */
  readonly #writes = new Map<KeyText, string | undefined>();

  constructor(stored: Engine, { losses, copy }: Damage) {
    this.#stored = stored;
    this.#losses = losses;
    this.#hasHole = copy?.hasHole === true;
    const skip = (key: KeyText): undefined => {
      losses.add([key, key]);
      this.#writes.set(key, standInFor(key));
    };
    this.#engine = new CheckedEngine(stored, metaAppliedKey, { skip });
    const hasFormat5 =
      copy?.hasFormat5 ?? areIntact([[metaVersionKey, stored.get(metaVersionKey) ?? '']]);
    // A marker that is back after its deletion would let damaged records pass as records of format 4.
    if (hasFormat5 && (this.#engine.format === 'plain' || this.#mayLack('marker'))) {
      this.#engine.advanceTo('checked');
      this.#writes.set(migrationMarkerKey, undefined);
    }
  }

  /** Turns the damaged records that a start would read into lost records. */
  async removeDamaged(): Promise<void> {
    for (const { prefix, owner, salvage, restore } of recordKinds) {
      if (owner === 'none' || salvage === 'stop' || restore !== 'keep')
        await forEachRecord(this.#engine, prefix, () => undefined);
    }
    await this.#flush();
  }

  async patchMark(): Promise<void> {
    const older = this.#engine.get(metaAppliedKey);
    const first = { index: asLogIndex(1), term: asTerm(1), now: asWallMs(0), hash: emptyHash };
    const mark = older === undefined ? first : decodeCheckpointMark(bytesOfText(older));
    this.#writes.set(metaAppliedKey, textOfBytes(encodeCheckpointMark(mark)));
    await this.#flush();
  }

  async patchRecords(): Promise<void> {
    const engine = this.#engine;
    this.#writes.set(sizesKey, undefined);
    // A count is too low if a deleted record is back.
    for (const { prefix, salvage } of recordKinds) {
      if (salvage === 'count')
        this.#writes.set(
          prefix,
          String(Number(engine.get(prefix) ?? 0) + Number(standInFor(prefix))),
        );
    }
    if (engine.format !== 'plain' && engine.get(metaVersionKey) === undefined)
      this.#writes.set(metaVersionKey, String(latestClusterVersion));
    if (this.#mayLack('tombstone')) await this.#widenTombstones();
    if (this.#mayLack('queue')) await this.#listQueues();
    // Only a cluster without other groups serves every slot, and creates an admin token by itself.
    if (this.#mayLack(...groupKinds, 'slot', 'token')) await this.#leaveGroups();
    await this.#flush();
    if (this.#mayLack('newestDatabase', 'database', 'slot')) await this.#nameSlots();
    await this.#flush();
  }

  /**
   * Tombstones compare versionstamps, so the replayed commits must be above the stored commits. A suspect offset that is
   * high enough stays: it is probably current, and the log's checks then pass.
   */
  async raiseStamps(): Promise<void> {
    const mark = this.#mayLack('jumps', 'slot') ? this.#engine.get(metaAppliedKey) : undefined;
    if (mark === undefined) return;
    const { index } = decodeCheckpointMark(bytesOfText(mark));
    const { slots } = await Catalog.read(this.#engine);
    for (const [slot, versionstamp] of await this.#findLastVersionstamps()) {
      const database = slots.ownerOf(slot);
      const stamp = logIndexOfVersionstamp(Buffer.from(versionstamp, 'hex')) ?? 0;
      if (slots.of(database) === slot && stamp > index + slots.offsetOf(database))
        this.#writes.set(slotKey(database), encodeAssignment(slots.raised(database, index, stamp)));
    }
    await this.#flush();
  }

  async #findLastVersionstamps(): Promise<ReadonlyMap<Slot, string>> {
    const last = new Map<Slot, string>();
    const add = (key: KeyText, versionstamp: string): void => {
      const slot = slotAt(key, 1);
      if (versionstamp > (last.get(slot) ?? '')) last.set(slot, versionstamp);
    };
    // Damaged records stay, so that the export names each key.
    const engine = new CheckedEngine(this.#stored, metaAppliedKey, { skip: () => undefined });
    await forEachRecord(engine, prefixOf('entry'), (key, record) =>
      add(key, recordVersionstamp(record)),
    );
    await forEachRecord(engine, prefixOf('tombstone'), (key, record) =>
      add(key, decodeTombstone(key, record).versionstamp),
    );
    return last;
  }

  #mayLack(...names: readonly RecordKind['name'][]): boolean {
    return this.#hasHole || names.some((name) => this.#losses.overlapsPrefix(prefixOf(name)));
  }

  /** An outdated tombstone would make scans skip the entries that were set later. */
  async #widenTombstones(): Promise<void> {
    await forEachRecord(this.#engine, prefixOf('tombstone'), (key, record) => {
      const tombstone = decodeTombstone(key, record);
      this.#writes.set(key, encodeTombstone({ ...tombstone, written: tombstone }));
    });
  }

  /** An export finds a queue by its summary. */
  async #listQueues(): Promise<void> {
    await this.#skipScan(prefixOf('queue'), (key) => {
      const ofType = key.slice(0, queuesPrefixBytes + 1);
      if (!isMessageKey(key) && !isHeldKey(key)) return ofType;
      if (this.#engine.get(key) === undefined) return key;
      const summaryKey = queueSummaryKey(decodeQueueKey(key));
      if (this.#engine.get(summaryKey) === undefined)
        this.#writes.set(summaryKey, standInFor(summaryKey));
      return key.slice(0, key.indexOf('\0', queuesPrefixBytes) + 1);
    });
  }

  /** The node then serves all data that it has. A database without data here is removed, so that its export fails. */
  async #leaveGroups(): Promise<void> {
    const keys: KeyText[] = [];
    for (const name of groupKinds)
      await forEachRecord(this.#engine, prefixOf(name), (key) => keys.push(key));
    if (keys.length === 0 && !this.#mayLack('identity')) return;
    this.#losses.notes.add(
      'any records of groups; if the cluster has groups, the export of a database that another group owns is empty, partial or old',
    );
    if (keys.length === 0) return;
    const [catalog, used] = [await Catalog.read(this.#engine), await this.#findUsedSlots()];
    for (const { number } of catalog.databasesAfter('', Infinity))
      if (!used.has(catalog.slots.of(number))) keys.push(databaseKey(number));
    for (const key of keys) this.#writes.set(key, undefined);
  }

  /** Gives a database to each slot whose data no name leads to. */
  async #nameSlots(): Promise<void> {
    const [catalog, used] = [await Catalog.read(this.#engine), await this.#findUsedSlots()];
    const { slots } = catalog;
    const numbers = new Set([
      0,
      ...catalog.databasesAfter('', Infinity).map(({ number }) => number),
    ]);
    const named = new Set([...numbers].map((number) => slots.of(number)));
    const unnamed = [...used].filter((slot) => !named.has(slot));
    let newest = Math.max(Number(this.#engine.get(metaCatalogKey) ?? 0), ...numbers, ...used);
    for (const slot of unnamed) {
      // The log's entries name the former number.
      const number = slots.of(slots.ownerOf(slot)) === slot ? slots.ownerOf(slot) : newest + 1;
      newest = Math.max(newest, number);
      const id = `00000000-0000-8000-8000-${number.toString(16).padStart(12, '0')}`;
      const database = { number, id, name: `salvaged-${slot}`, createdAt: asWallMs(0) };
      this.#writes.set(databaseKey(number), encodeDatabase({ ...database, isDropped: false }));
      if (slots.of(number) !== slot)
        this.#writes.set(slotKey(number), encodeAssignment({ slot, since: 1 }));
    }
    this.#writes.set(metaCatalogKey, encodeCounter(newest));
    const { notes } = this.#losses;
    if (this.#mayLack('database')) notes.add('any databases that kvorum db list does not show');
    if (unnamed.length > 0) {
      notes.add(
        `the names of databases (${unnamed.length}); kvorum db list shows each as salvaged-N, so export those too`,
      );
    }
    if (this.#mayLack('slot') && newest > 0) {
      notes.add(
        'any records of replaced or moved databases; the name of such a database may lead to its former data, and another name to its latest data',
      );
    }
  }

  async #findUsedSlots(): Promise<ReadonlySet<Slot>> {
    const slots = new Set<Slot>();
    for (const name of ['entry', 'queue'] as const) {
      await this.#skipScan(prefixOf(name), (key) => {
        if (key.length > userDataPrefixBytes) slots.add(slotAt(key, 1));
        return key.slice(0, userDataPrefixBytes);
      });
    }
    return slots;
  }

  /** Visits the keys under `prefix`. `visit` returns a prefix of its key, whose other keys are skipped. */
  async #skipScan(prefix: KeyText, visit: (key: KeyText) => KeyText): Promise<void> {
    const snapshot = hostOf(this.#stored).snapshot();
    try {
      for (let start = prefix; ;) {
        const iterator = snapshot.iterate({ start, end: `${prefix}\u0100`, reverse: false });
        const [pair] = await iterator.next(1);
        await iterator.close();
        if (pair === undefined) return;
        start = `${visit(pair[0])}\u0100`;
      }
    } finally {
      snapshot.close();
    }
  }

  async #flush(): Promise<void> {
    if (this.#writes.size === 0) return;
    await this.#engine.write(
      Array.from(this.#writes, ([key, value]) =>
        value === undefined ? { kind: 'delete', key } : { kind: 'put', key, value },
      ),
    );
    this.#writes.clear();
  }
}

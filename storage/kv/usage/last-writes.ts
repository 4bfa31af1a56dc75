/** Remembers the last entry that changed each database, so that an idle one is not measured again. Not replicated. */
import { isBlobRecordKey } from '../blobs/blob-record.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { FindRecord } from '../effects.ts';
import type { Command } from '../model/command.ts';
import type { KeyText } from '../model/keyspace.ts';
import { slotOfRecord } from './record-size.ts';

export class LastWrites {
  readonly #catalog: Catalog;
  /** What happened up to this entry is unknown. */
  readonly #openedAt: number;
  readonly #indexes = new Map<number, number>();

  constructor(catalog: Catalog, openedAt: number) {
    this.#catalog = catalog;
    this.#openedAt = openedAt;
  }

  of(database: number): number {
    const written = this.#indexes.get(database) ?? this.#openedAt;
    return Math.max(written, this.#catalog.slots.replacedAt(database));
  }

  /** `find` reads the state before the entry, which has the blob that the entry changes or removes. */
  onApplied(command: Command, index: number, keys: readonly KeyText[], find: FindRecord): void {
    if (command.kind === 'clearDatabase' && !this.#catalog.isLive(command.database)) {
      this.#indexes.delete(command.database);
    } else if (command.kind === 'atomic' || command.kind === 'beginBlob') {
      if (keys.length > 0) this.#mark(command.database, index);
    } else {
      for (const key of keys) {
        const slot = slotOfRecord(key, isBlobRecordKey(key) ? find(key) : undefined);
        if (slot !== undefined) this.#mark(this.#catalog.slots.ownerOf(slot), index);
      }
    }
  }

  #mark(database: number, index: number): void {
    if (this.#catalog.isLive(database)) this.#indexes.set(database, index);
  }
}

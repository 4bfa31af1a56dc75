/** Reference model of import records. It keeps their history, against which a read is checked. */
import type { Command } from '../../../storage/index.ts';
import type { CatalogModel } from '../oracle/model/catalog-model.ts';
import { textOf } from '../oracle/model/model-key.ts';

type Change = {
  readonly index: number;
  readonly slot: number;
  readonly id: string;
  readonly record: string;
};

export class ImportRecordModel {
  readonly #catalog: CatalogModel;
  readonly #changes: Change[] = [];

  constructor(catalog: CatalogModel) {
    this.#catalog = catalog;
  }

  /** `command` has a slot. Returns how the entry's result must begin, if it is such a command. */
  apply(command: Command | undefined, index: number): string | undefined {
    if (command?.kind !== 'setImportRecord') return undefined;
    const { database: slot, id, record } = command;
    if (!this.#catalog.isSlotLive(slot)) return 'rejected';
    this.#changes.push({ index, slot, id, record: textOf(record) });
    return 'importRecordSet';
  }

  /** Returns the records that the default database has had under `id` between two log indexes, both included. */
  between(id: string, first: number, last: number): ReadonlySet<string> {
    const records = new Set<string>();
    for (let index = first; index <= last; index += 1) {
      const slot = this.#catalog.slotOf(0, index);
      const change = this.#changes.findLast(
        (each) => each.index <= index && each.slot === slot && each.id === id,
      );
      records.add(change?.record ?? '');
    }
    return records;
  }
}

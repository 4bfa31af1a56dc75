/**
 * Creates the indexes and schedules of a source. They come after the entries, so that no tick finds half of the
 * data.
 */
import { encodeKey, isSameIndex, type IndexDefinition } from '../../../api/model/index.ts';
import { IndexCalls, KvorumCallError } from '../../../client/core/index.ts';
import type { Database } from '../database.ts';
import { definitionToJson, toScheduleDefinition } from '../definitions.ts';
import { invalidSource, TransferError } from '../errors.ts';
import { isAtOrUnder, listIndexes } from '../indexes.ts';
import { isDefinition, shorten } from '../item.ts';
import type { Definition, Item, Notes, Pages, SourcePages } from '../item.ts';

/** Far more than a database can have. */
const definitionsMax = 1000;

type Options = {
  /** For a name that the database has with another definition. An index is never replaced, since programs may read it. */
  readonly ifExists: 'fail' | 'skip' | 'overwrite';
  readonly notes?: Notes;
};

export class SourceDefinitions {
  readonly #database: Database;
  readonly #options: Options;
  /** The JSON of every definition that was seen, by `labelOf`. */
  readonly #seen = new Map<string, string>();
  readonly #wanted = new Set<Definition>();
  /** The wanted indexes, by their encoded names. */
  readonly #names = new Map<Uint8Array, Definition>();

  constructor(database: Database, options: Options) {
    this.#database = database;
    this.#options = options;
  }

  /** The indexes that `create` will create, as far as the source has been read. A new index reads buffers. */
  get indexes(): readonly IndexDefinition[] {
    return [...this.#wanted]
      .filter((definition) => definition.kind === 'index')
      .map((index) => Object.assign({ readsBuffers: true }, index));
  }

  /** Yields the entries and messages, and keeps the definitions. Rejects with `TransferError`. */
  async *take(pages: SourcePages): Pages {
    for await (const page of pages) {
      const items: Item[] = [];
      for (const item of page) {
        if (isDefinition(item)) await this.#add(item);
        else items.push(item);
        if (item.kind === 'entry' && this.#names.size > 0) this.#yieldName(item.key);
      }
      yield items;
    }
  }

  /** Resolves once the indexes are ready. `onWrite` is called before each creation. */
  async create({ isDryRun, onWrite }: { isDryRun: boolean; onWrite: () => void }): Promise<void> {
    const all = [...this.#wanted].toSorted((one, other) => one.kind.localeCompare(other.kind));
    for (const definition of isDryRun ? [] : all) {
      onWrite();
      await this.#create(definition).catch((error: unknown) => {
        const isRefusal =
          error instanceof KvorumCallError &&
          ['INDEX_CONFLICT', 'INVALID_REQUEST', 'MUTATION_REJECTED'].includes(error.code);
        throw isRefusal ? refused(definition, error.message.replace(/\.$/, '')) : error;
      });
    }
    if (all.length === 0) return;
    const { notes } = this.#options;
    notes?.add(`${isDryRun ? 'would create' : 'created'} ${all.map(labelOf).join(', ')}`);
    if (all.every(({ kind }) => kind !== 'schedule')) return;
    notes?.add(
      `the imported schedules ${isDryRun ? 'would tick' : 'tick'}; to stop one, run kvorum queue schedule delete NAME`,
    );
  }

  async #create(definition: Definition): Promise<void> {
    const { kv, queues } = this.#database;
    if (definition.kind === 'schedule') {
      const backoffSchedule = { intervalsMs: definition.backoffMs };
      await queues.setSchedule({ ...definition, backoffSchedule });
      return;
    }
    const indexes = new IndexCalls(kv);
    await indexes.create(definition);
    await indexes.untilReady(definition.name);
  }

  async #add(definition: Definition): Promise<void> {
    const { ifExists, notes } = this.#options;
    const [label, json] = [labelOf(definition), definitionToJson(definition)];
    const before = this.#seen.get(label);
    if (before === json) return;
    if (before !== undefined) throw invalidSource(`it has two definitions of ${label}`);
    if (this.#seen.set(label, json).size > definitionsMax)
      throw invalidSource(`it has over ${definitionsMax} indexes and schedules`);
    const match = await this.#compare(definition);
    if (match === 'same') return;
    if (match === 'absent' || (ifExists === 'overwrite' && definition.kind === 'schedule')) {
      this.#wanted.add(definition);
      if (definition.kind === 'index') this.#names.set(encodeKey([definition.name]), definition);
    } else if (ifExists === 'skip') {
      notes?.add(`${label} was skipped: the database has another definition of that name`);
    } else {
      const verb = definition.kind === 'index' ? 'drop' : 'delete';
      throw refused(
        definition,
        `the database has another definition of that name; ${verb} that ${definition.kind} first`,
      );
    }
  }

  async #compare(definition: Definition): Promise<'absent' | 'same' | 'other'> {
    const { kv, queues } = this.#database;
    const hasName = ({ name }: { name: string }): boolean => name === definition.name;
    if (definition.kind === 'schedule') {
      const target = (await queues.schedules()).find(hasName);
      if (target === undefined) return 'absent';
      const isSame =
        definitionToJson(toScheduleDefinition(target)) === definitionToJson(definition);
      return isSame ? 'same' : 'other';
    }
    const target = (await listIndexes(kv)).find(hasName);
    if (target === undefined || target.state === 'failed') return 'absent';
    if (!isSameIndex(target, definition)) return 'other';
    // A run that was stopped may have left the build unfinished, and the build may still fail.
    return target.state === 'ready' ? 'same' : 'absent';
  }

  /** A program in Deno may have written the keys of an index into an exported file. No index can have their name. */
  #yieldName(key: Uint8Array): void {
    for (const [name, index] of this.#names) {
      if (!isAtOrUnder(name, key)) continue;
      this.#names.delete(name);
      this.#wanted.delete(index);
      this.#options.notes?.add(
        `${labelOf(index)} was left out: the source has ordinary keys under that name`,
      );
    }
  }
}

function labelOf({ kind, name }: Definition): string {
  return `the ${kind} ${shorten(name)}`;
}

function refused(definition: Definition, reason: string): TransferError {
  return new TransferError('ENTRY_REFUSED', `${labelOf(definition)} cannot be imported: ${reason}`);
}

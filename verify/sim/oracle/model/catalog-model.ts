/**
 * Reference model of the database catalog. Databases are numbered in creation order. A dropped database rejects writes
 * at once, and is deleted when the leader's commands have cleared its keys. A staged database rejects writes too. It
 * takes load steps in order until it is published, or dropped after a minute without one.
 */
import type { Command } from '../../../../storage/index.ts';
import type { LoadCommand, Replacement } from '../../../../api/model/index.ts';

export const loadIdleMs = 60_000;
/** Begins the ids of the only database that gets a limit on its size, and of the databases that replace it. */
export const limitedIdPrefix = '00000000-0000-4000-9000-';

export type Swap = { readonly target: number; readonly copy: number; readonly kept: number };

type Load = { readonly beganAt: number; nextStep: number; activeAt: number };
type Database = { readonly id: string; isDropped: boolean; load?: Load | undefined };
type Position = { readonly index: number; readonly term: number; readonly now: number };

export type LoadOutcome = {
  readonly outcome: 'done' | 'exists' | 'notFound';
  /** Set if the step's content is stored. */
  readonly into?: { readonly database: number; readonly beganAt: number };
};

export class CatalogModel {
  readonly #databases = new Map<number, Database>();
  /** Every change of a slot, in log order. The other models know a database by its slot. */
  readonly #moves: { readonly index: number; readonly database: number; readonly slot: number }[] =
    [];
  #newest = 0;

  /** Applies the next entry, of `term`. Returns the keys that it clears from a dropped database. */
  apply(
    command: Command | undefined,
    term: number,
  ): { readonly database: number; readonly keys: readonly string[] } | undefined {
    if (command?.kind === 'createDatabase' && this.numberOf(command.id) === undefined) {
      this.#newest += 1;
      this.#databases.set(this.#newest, { id: command.id, isDropped: false });
    }
    if (command?.kind === 'dropDatabase') {
      const found = this.#databases.get(this.numberOf(command.id) ?? 0);
      if (found !== undefined) drop(found);
    }
    if (command?.kind !== 'clearDatabase') return undefined;
    const { database, keys, isLast } = command;
    const isDropped = this.#databases.get(database)?.isDropped === true;
    if (command.term !== term || !isDropped) return undefined;
    if (isLast) this.#databases.delete(database);
    return { database: this.slotOf(database), keys };
  }

  /** Applies a replacement, and returns its outcome. */
  replace(
    { id, copyId, keptId }: Replacement,
    index: number,
    onSwapped?: (swap: Swap) => void,
  ): 'done' | 'notFound' {
    if (this.numberOf(keptId) !== undefined) return 'done';
    const [target = -1, copy = -1] = [this.numberOf(id), this.numberOf(copyId)];
    if (!this.isLive(target) || !this.isLive(copy)) return 'notFound';
    this.apply({ kind: 'createDatabase', id: keptId, name: '' }, 0);
    this.apply({ kind: 'dropDatabase', id: copyId }, 0);
    this.#moves.push(
      { index, database: target, slot: this.slotOf(copy) },
      { index, database: this.#newest, slot: this.slotOf(target) },
      { index, database: copy, slot: this.#newest },
    );
    onSwapped?.({ target, copy, kept: this.#newest });
    return 'done';
  }

  /** Returns the database's slot after the entry at `index`. */
  slotOf(database: number, index = Infinity): number {
    return (
      this.#moves.findLast((move) => move.database === database && move.index <= index)?.slot ??
      database
    );
  }

  ownerOf(slot: number): number {
    return this.#moves.findLast((move) => move.slot === slot)?.database ?? slot;
  }

  /** Returns a client's write with the slot in place of its database. */
  resolve(command: Command | undefined): Command | undefined {
    if (command === undefined || 'term' in command || !('database' in command)) return command;
    return { ...command, database: this.slotOf(command.database) };
  }

  isSlotLive(slot: number): boolean {
    return this.isLive(this.ownerOf(slot));
  }

  /** Applies a load step. */
  load({ id, step, action }: LoadCommand, { index, now }: Position): LoadOutcome {
    const database = this.numberOf(id) ?? 0;
    const found = this.#databases.get(database);
    if (action.kind === 'begin') {
      if (found !== undefined) return { outcome: found.load === undefined ? 'exists' : 'done' };
      this.#newest += 1;
      const load = { beganAt: index, nextStep: 1, activeAt: now };
      this.#databases.set(this.#newest, { id, isDropped: false, load });
      return { outcome: 'done' };
    }
    if (action.kind === 'publish') {
      if (found?.load?.nextStep === step) found.load = undefined;
      return { outcome: found !== undefined && this.isLive(database) ? 'done' : 'notFound' };
    }
    const load = found?.load;
    if (load === undefined || step > load.nextStep) return { outcome: 'notFound' };
    if (step < load.nextStep) return { outcome: 'done' };
    load.nextStep += 1;
    load.activeAt = now;
    return { outcome: 'done', into: { database, beganAt: load.beganAt } };
  }

  /** Drops an idle load that the leader's command names. Call it after `apply`. */
  dropIdleLoad(command: Command | undefined, { term, now }: Position): void {
    if (command?.kind !== 'clearDatabase' || command.term !== term) return;
    const found = this.#databases.get(command.database);
    if (found?.load !== undefined && found.load.activeAt + loadIdleMs <= now) drop(found);
  }

  get hasStaged(): boolean {
    return [...this.#databases.values()].some(({ load }) => load !== undefined);
  }

  /** True if the database accepts writes. */
  isLive(database: number): boolean {
    const found = this.#databases.get(database);
    return database === 0 || (found?.isDropped === false && found.load === undefined);
  }

  /** Returns the number of a database that is not deleted yet. Ids are never reused. */
  numberOf(id: string): number | undefined {
    for (const [number, database] of this.#databases) if (database.id === id) return number;
    return undefined;
  }

  /** The default database and all that are not deleted yet. */
  get numbers(): readonly number[] {
    return [0, ...this.#databases.keys()];
  }

  /** Those that any workload may write to. The model of the limit knows only the sizes of plain entries. */
  get sharedNumbers(): readonly number[] {
    return this.numbers.filter(
      (number) => this.#databases.get(number)?.id.startsWith(limitedIdPrefix) !== true,
    );
  }

  /** The number of databases that are dropped but not deleted yet. */
  get droppedCount(): number {
    return [...this.#databases.values()].filter(({ isDropped }) => isDropped).length;
  }
}

function drop(database: Database): void {
  database.isDropped = true;
  database.load = undefined;
}

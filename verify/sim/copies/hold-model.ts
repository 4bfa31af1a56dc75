/**
 * Reference model of the holds of restored copies (N-11). A copy is held from its load until the entry that releases
 * it, or that gives its data to a database that is no held copy or is its origin. It knows the copies by their slots.
 */
import type { Command } from '../../../storage/index.ts';
import type { CatalogModel, Swap } from '../oracle/model/catalog-model.ts';
import type { Findings } from '../world/findings.ts';

/** Begins the ids of the copies, and of the databases that they replace. */
export const copyIdPrefix = '00000000-0000-4000-a000-';

export class HoldModel {
  readonly #catalog: CatalogModel;
  readonly #findings: Findings;
  /** By slot: the index of the release, or Infinity. */
  readonly #releasedAt = new Map<number, number>();
  /** The databases that are named as the origin of the copy that replaces them. */
  readonly origins = new Set<number>();

  constructor(catalog: CatalogModel, findings: Findings) {
    this.#catalog = catalog;
    this.#findings = findings;
  }

  /** `command` has a slot. */
  apply(command: Command | undefined, index: number): void {
    if (command?.kind === 'releaseQueues') this.#release(command.database, index);
    if (command?.kind !== 'loadDatabase' || !command.id.startsWith(copyIdPrefix)) return;
    const slot = this.#catalog.numberOf(command.id);
    if (slot !== undefined && !this.isCopy(slot)) this.#releasedAt.set(slot, Infinity);
  }

  /** Call when the slots have moved. */
  onReplaced({ target, kept }: Swap, index: number): void {
    if (this.origins.has(target) || !this.isHeldAt(this.#catalog.slotOf(kept), index))
      this.#release(this.#catalog.slotOf(target), index);
  }

  isCopy(slot: number): boolean {
    return this.#releasedAt.has(slot);
  }

  /** True if the command is about a copy's messages, which the model of the queues does not follow. */
  concerns(command: Command | undefined): boolean {
    if (command === undefined) return false;
    if ('slot' in command) return this.isCopy(command.slot);
    return 'database' in command && this.isCopy(command.database);
  }

  isHeldAt(slot: number, index: number): boolean {
    return index < (this.#releasedAt.get(slot) ?? 0);
  }

  /** A restored message was delivered, or a restored schedule has ticked, in the state after entry `index`. */
  onRun(what: string, slot: number, index: number): void {
    this.#findings.require(
      !this.isHeldAt(slot, index),
      'N-11',
      () => `a copy runs ${what} at index ${index}, before its release`,
    );
  }

  #release(slot: number, index: number): void {
    if (this.isHeldAt(slot, index)) this.#releasedAt.set(slot, index);
  }
}

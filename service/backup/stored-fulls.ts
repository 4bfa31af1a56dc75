/** A leader's view of the full backups in the target: which of them count, and which are intact. */
import type { Logger } from '../../base/logger.ts';
import type { ListObjects, StoredObject } from '../../storage/backup/continuous/index.ts';
import type { CallRepository } from './store-calls.ts';

type Deps = {
  readonly call: CallRepository;
  readonly list: ListObjects;
  readonly logger: Logger;
  readonly onDamage: (full: StoredObject) => void;
};

export class StoredFulls {
  readonly #deps: Deps;
  /** The names of the backups that lacked a piece at their last check. */
  readonly #incomplete = new Set<string>();
  readonly #damaged = new Set<string>();
  /** The last backup that was read back. A failing delete must not cause a download each time. */
  #intact: string | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Like `list`, but a listing of full backups ends with the newest that has all its pieces. */
  readonly listComplete: ListObjects = async (listing) => {
    const objects = await this.#deps.list(listing);
    if (listing.kind !== 'full') return objects;
    for (const [position, full] of [...objects.entries()].toReversed())
      if (await this.#isComplete(full)) return objects.slice(0, position + 1);
    return [];
  };

  /** Asks the store only about a backup that was incomplete before. */
  async isStillIncomplete(full: StoredObject): Promise<boolean> {
    return this.#incomplete.has(full.name) && !(await this.#isComplete(full));
  }

  async isIntact(full: StoredObject): Promise<boolean> {
    const { call, logger, onDamage } = this.#deps;
    const { name } = full;
    if (this.#damaged.has(name) || !(await this.#isComplete(full))) return false;
    if (
      name === this.#intact ||
      !(await call(async (repository, ...how) => await repository.isDamaged(name, ...how)))
    ) {
      this.#intact = name;
      return true;
    }
    this.#damaged.add(name);
    logger.error({ object: name }, 'a full backup is damaged; retention keeps the one before it');
    onDamage(full);
    return false;
  }

  forget(name: string): void {
    this.#incomplete.delete(name);
    this.#damaged.delete(name);
  }

  async #isComplete(full: StoredObject): Promise<boolean> {
    const { call, logger } = this.#deps;
    const { name } = full;
    const state = await call(async (repository, ...how) => await repository.check(full, ...how));
    if (state !== 'incomplete') this.#incomplete.delete(name);
    else if (!this.#incomplete.has(name)) {
      this.#incomplete.add(name);
      logger.error({ object: name }, 'a full backup has lost a piece, and no longer counts');
    }
    return state === 'complete';
  }
}

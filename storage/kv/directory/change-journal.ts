/** Says which databases have changed lately, so that a listener or a periodic job need not visit all. Not replicated. */
import type { DatabaseNumber } from '../../../base/brand.ts';

/** Above the limit on databases: a reader that is further behind visits fewer databases than there were changes. */
const changesMax = 16_384;

export class ChangeJournal {
  /** A ring of the latest changes. */
  readonly #databases: number[] = [];
  #version = 0;
  /** The version after the last change that concerned every database. */
  #allChangedAt = 0;

  /** Counts the changes. */
  get version(): number {
    return this.#version;
  }

  /** Undefined stands for every database. */
  add(database: DatabaseNumber | undefined): void {
    this.#databases[this.#version % changesMax] = database ?? 0;
    this.#version += 1;
    if (database === undefined) this.#allChangedAt = this.#version;
  }

  /** Returns undefined if any database may have changed. */
  changedSince(version: number): ReadonlySet<number> | undefined {
    if (version < Math.max(this.#allChangedAt, this.#version - changesMax)) return undefined;
    const changed = new Set<number>();
    for (let at = version; at < this.#version; at += 1)
      changed.add(this.#databases[at % changesMax] ?? 0);
    return changed;
  }
}

/** A source without `changedSince` does not say which databases a new version concerns. */
export type ChangeSource = Pick<ChangeJournal, 'version'> &
  Partial<Pick<ChangeJournal, 'changedSince'>>;

const unchanged: ReadonlySet<number> = new Set();

/** One reader's position in a journal. */
export class ChangeCursor {
  #source: ChangeSource | undefined;
  #version = 0;

  /** Returns the databases that changed since the last call. Undefined stands for all, as at first and after a snapshot. */
  take(source: ChangeSource): ReadonlySet<number> | undefined {
    const isSame = source === this.#source;
    if (isSame && source.version === this.#version) return unchanged;
    const changed = isSame ? source.changedSince?.(this.#version) : undefined;
    this.#source = source;
    this.#version = source.version;
    return changed;
  }
}

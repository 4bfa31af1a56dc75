/** Evaluates checks in one state, without a log entry. */
import { limits } from '../../api/index.ts';
import { compareBytes, concatBytes } from '../../base/byte-arrays.ts';
import type { Party } from '../../base/fair-share.ts';
import { matchRange, rangeCheckOf } from '../../storage/index.ts';
import type { CommandCheck, ReadView } from '../../storage/index.ts';
import type { KeyReads } from '../ports/gateway.ts';

const absent = new Uint8Array();

/** The reads that the range checks count as. Each looks for one entry more than it expects. */
export function readsOfRanges(checks: readonly CommandCheck[]): number {
  let count = 0;
  for (const { range } of checks) if (range !== undefined) count += range.count + 1;
  return count;
}

export class Validation {
  readonly #database: number;
  readonly #failed: number[] = [];
  /** By the position of the check. */
  readonly #ranges = new Map<number, Required<CommandCheck>['range']>();
  readonly #view: ReadView | undefined;

  /** Reads the keys, and opens a view for the ranges. The caller must call `finish` or `close`. */
  constructor(state: KeyReads, { database, user }: Party, checks: readonly CommandCheck[]) {
    this.#database = database;
    let bytes = 0;
    for (const [position, { key, versionstamp, range }] of checks.entries()) {
      if (range !== undefined) this.#ranges.set(position, range);
      else if (bytes < limits.getResponseBytesMax) {
        const entry = state.get(database, key);
        bytes += entry?.value.bytes.length ?? 0;
        if (compareBytes(entry?.versionstamp ?? absent, versionstamp ?? absent) !== 0)
          this.#failed.push(position);
      } else {
        // A get blocks while it reads the whole value, and a scan does not.
        const bounds = { start: key, end: concatBytes([key, Uint8Array.of(0)]) };
        this.#ranges.set(
          position,
          rangeCheckOf(bounds, versionstamp ? [{ key, versionstamp }] : []).range,
        );
      }
    }
    const lists = [...this.#ranges.values()].map(({ start, end, count }) => ({
      database,
      start,
      end,
      reverse: false,
      limit: count + 1,
    }));
    this.#view = lists.length === 0 ? undefined : state.viewFor(lists, user);
  }

  /** Returns the positions of the failed checks, ascending. Throws `ViewEndedError`. */
  async finish(): Promise<readonly number[]> {
    if (this.#view === undefined) return this.#failed;
    try {
      for (const [position, range] of this.#ranges)
        if ((await matchRange(this.#view, this.#database, range)) === undefined)
          this.#failed.push(position);
      return this.#failed.toSorted((a, b) => a - b);
    } finally {
      this.close();
    }
  }

  close(): void {
    this.#view?.close();
  }
}

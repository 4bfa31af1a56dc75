/** What a commit checks and may write, to find its rivals. This only orders commits, so it may be inexact. */
import { concatBytes } from '../../../base/byte-arrays.ts';
import type { LogIndex } from '../../../base/brand.ts';
import type { Executor } from '../executor.ts';
import type { AtomicCommand } from '../model/command.ts';
import { intersection } from '../ranges/tombstone.ts';
import type { Span } from '../scan/range-scan.ts';
import { writesOfCommit, type PossibleWrite } from './possible-writes.ts';
import type { ScannedSpan } from '../indexes/index-reads.ts';
import { mayStoreIn, scannedSpanOf } from './scanned-span.ts';

export class Contender {
  readonly #writes: readonly PossibleWrite[];
  readonly #reads: readonly ScannedSpan[];
  /** The reads that its turn protects. */
  readonly #guarded: readonly ScannedSpan[];

  /** `unprotected` has positions of checks. */
  constructor(
    command: AtomicCommand,
    unprotected: readonly number[],
    applied: LogIndex,
    state: Executor,
  ) {
    const slot = state.catalog.slots.of(command.database);
    this.#writes = writesOfCommit(command, applied, state);
    this.#reads = command.checks.map(({ key, range }) =>
      scannedSpanOf(
        slot,
        range ?? { start: key, end: concatBytes([key, Uint8Array.of(0)]) },
        state,
      ),
    );
    const omitted = new Set(unprotected);
    this.#guarded = this.#reads.filter((_, position) => !omitted.has(position));
  }

  /** An upper bound on the steps of `disturbs`. */
  workAgainst(other: Contender): number {
    return (this.#writes.length + this.#reads.length) * other.#guarded.length;
  }

  /** Returns true if this commit may fail a protected check of the other. */
  disturbs(other: Contender): boolean {
    return other.#guarded.some((read) => {
      // Only a lookup would show which entries a write takes out of an index, so a commit that has read there is a rival.
      const hasRead =
        read.index === undefined || this.#reads.some(({ named }) => overlap(named, read.named));
      return this.#writes.some((write) =>
        hasRead ? overlap(write, read.index?.entries ?? read.named) : mayStoreIn(read, write),
      );
    });
  }
}

function overlap(one: Span, other: Span): boolean {
  return intersection(one, other) !== undefined;
}

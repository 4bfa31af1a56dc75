/** The keys of a commit that requires them to be untouched since a versionstamp, until the leader's verdict. */
import { logIndexOfVersionstamp } from '../../../api/model/index.ts';
import { asLogIndex, type LogIndex, type Slot } from '../../../base/brand.ts';
import type { ChangeReads } from '../changes/change-log.ts';
import type { CommittedChanges, SlotRange } from '../changes/change-range.ts';
import type { Executor } from '../executor.ts';
import type { AtomicCommand, CheckedRange } from '../model/command.ts';
import { textOfBytes, userDataPrefix, type KeyText } from '../model/keyspace.ts';
import type { Span } from '../scan/range-scan.ts';
import { hasKeyIn, type TrackedCheck } from './tracked-range.ts';

/** The chunks of the change log that one check reads, about 64 MiB. An older versionstamp fails the check. */
const chunksMax = 1024;

export type UntouchedDeps = {
  readonly state: Pick<Executor, 'catalog'>;
  readonly changes: () => ChangeReads;
  readonly pause: () => Promise<void>;
};

export class UntouchedKeys implements TrackedCheck {
  readonly slot: Slot;
  readonly index = undefined;
  readonly #deps: UntouchedDeps;
  readonly #command: AtomicCommand;
  readonly #range: SlotRange;
  /** Sorted storage keys. */
  readonly #keys: readonly KeyText[];
  readonly #since: LogIndex;
  /** The change log has what was written up to here, and `onWritten` gets the rest. */
  readonly #trackedFrom: LogIndex;
  #isScanned = false;
  #isTouched: boolean;

  constructor(command: AtomicCommand, range: CheckedRange, since: Uint8Array, deps: UntouchedDeps) {
    const { database, mutations } = command;
    const { catalog } = deps.state;
    const { slots } = catalog;
    this.#deps = deps;
    this.#command = command;
    this.slot = slots.of(database);
    this.#range = { slot: this.slot, start: range.start, end: range.end };
    const prefix = userDataPrefix(this.slot);
    this.#keys = mutations.map(({ key }) => prefix + textOfBytes(key)).toSorted();
    const stamp = logIndexOfVersionstamp(since) ?? 0;
    this.#since = asLogIndex(slots.indexAt(database, stamp));
    this.#trackedFrom = deps.changes().newest;
    // A versionstamp of a lost history, or of another group's log, says nothing about this log.
    const isOfThisLog =
      slots.stampAt(database, this.#since) === stamp &&
      this.#since >= slots.knownFrom(database) &&
      this.#since <= this.#trackedFrom;
    this.#isTouched =
      !isOfThisLog || !catalog.isLive(database) || !catalog.directory.serves(database);
  }

  get passesUntil(): number {
    const { slots } = this.#deps.state.catalog;
    const { database } = this.#command;
    const isSameData =
      slots.of(database) === this.slot && slots.replacedAt(database) <= this.#since;
    return isSameData && this.#isScanned && !this.#isTouched ? Number.MAX_SAFE_INTEGER : 0;
  }

  async scan(): Promise<void> {
    const { changes, pause } = this.#deps;
    for (let [after, count] = [this.#since, 0]; after < this.#trackedFrom; count += 1) {
      if (this.#isTouched || count === chunksMax) return;
      if (count > 0) await pause();
      await changes().fetch(this.#range, after);
      const found = changes().read(this.#range, after);
      if (found.kind === 'compacted') return;
      this.#isTouched ||= found.commits.some(this.#isTouchedBy);
      after = found.upTo;
    }
    this.#isScanned = true;
  }

  onWritten(keys: readonly KeyText[]): void {
    this.#isTouched ||= keys.some((key) => this.#has(key));
  }

  onRangeDeleted(span: Span): void {
    this.#isTouched ||= hasKeyIn(this.#keys, span);
  }

  mayBeChangedBy(write: Span): boolean {
    return hasKeyIn(this.#keys, write);
  }

  readonly #isTouchedBy = ({ changes, deletedRanges = [] }: CommittedChanges): boolean => {
    const prefix = userDataPrefix(this.slot);
    return (
      changes.some(({ key, isExpired }) => !isExpired && this.#has(prefix + key)) ||
      deletedRanges.some(({ start, end }) =>
        hasKeyIn(this.#keys, { start: prefix + start, end: prefix + end }),
      )
    );
  };

  #has(key: KeyText): boolean {
    return hasKeyIn(this.#keys, { start: key, end: `${key}\0` });
  }
}

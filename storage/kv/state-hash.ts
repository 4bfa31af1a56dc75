/**
 * A hash chain over every applied entry and its effects (H-1). Once two replicas apply an entry differently, their
 * chains differ forever, regardless of checkpoints and restarts. It proves equal results, not equal bytes on disk
 * (H-5). Hashing the stored data instead would need a scan and would not show when the replicas diverged.
 *
 *     chain(i) = digest(chain(i - 1), index, term, entry CRC, result kind, key and record of each write, changed usage)
 *
 * A large record is represented by its stub, which has its checksum (memtable/large-record.ts).
 */
import type { LogIndex } from '../../base/brand.ts';
import { asLogIndex } from '../../base/brand.ts';
import type { Entry } from '../../raft/index.ts';
import { hashInterval } from '../../raft/index.ts';
import type { CommandResult } from './model/command.ts';
import type { DigestLanes } from './digest.ts';
import { Digest, formatDigest } from './digest.ts';
import type { EncodedEffects } from './effects.ts';
import { keyEndAt, writeEndAt, writeHeaderLength, writeKinds } from './memtable/encoded-writes.ts';

/** The hashes that a checkpoint stores. */
export type StoredHash = {
  /** As of the last applied entry. */
  readonly chain: DigestLanes;
  /** As of the last index at which nodes compare hashes, so that a restarted node can be compared at once. */
  readonly compared: DigestLanes;
};

/** The number of recent hashes kept in memory. */
const keptMax = 1024;

/** Part of the chain, so these must never change. 0 means no result. */
const resultNumbers = {
  committed: 1,
  conflict: 2,
  rejected: 3,
  sessionOpened: 4,
  sessionClosed: 5,
  sessionRefused: 6,
  sessionsSwept: 7,
  entriesExpired: 20,
  catalog: 40,
  messagesSettled: 60,
  deadLettersChanged: 61,
  queueTimersEnded: 62,
  blob: 100,
  backupSet: 120,
  scheduleChanged: 220,
  runRequested: 221,
  indexChanged: 240,
  keyReused: 200,
  outOfWindow: 201,
  notOwner: 280,
  importRecordSet: 320,
} as const satisfies Record<CommandResult['kind'], number>;

/** As of log index 0. */
export const emptyHash: StoredHash = {
  chain: new Digest().finish(),
  compared: new Digest().finish(),
};

export class StateHash {
  #chain: DigestLanes;
  #compared: DigestLanes;
  /** A ring buffer: the hash at index i is in slot i % keptMax, if that slot's index is i. */
  readonly #indexes = new Float64Array(keptMax).fill(-1);
  readonly #highs = new Int32Array(keptMax);
  readonly #lows = new Int32Array(keptMax);

  constructor(index: LogIndex, stored: StoredHash) {
    this.#chain = stored.chain;
    this.#compared = stored.compared;
    this.#keep(asLogIndex(index - (index % hashInterval)), stored.compared);
    this.#keep(index, stored.chain);
  }

  /** Must be called once per entry, in log order. `unwritten` has the changes that become records only later. */
  onApplied(
    { index, term, crc }: Entry,
    { result, writes }: EncodedEffects,
    unwritten?: { addChangesTo(digest: Digest): void },
  ): void {
    const digest = new Digest(this.#chain);
    digest.addNumber(index);
    digest.addNumber(term);
    digest.addWord(crc);
    digest.addWord(result === undefined ? 0 : resultNumbers[result.kind]);
    const { bytes, view } = writes;
    for (let start = 0; start < writes.length;) {
      const [keyEnd, end] = [keyEndAt(bytes, start), writeEndAt(bytes, start)];
      digest.addRange(view, start + writeHeaderLength, keyEnd);
      if (bytes[start] === writeKinds.deleted) digest.addText(undefined);
      else digest.addRange(view, keyEnd, end);
      start = end;
    }
    unwritten?.addChangesTo(digest);
    this.#chain = digest.finish();
    if (index % hashInterval === 0) this.#compared = this.#chain;
    this.#keep(index, this.#chain);
  }

  get stored(): StoredHash {
    return { chain: this.#chain, compared: this.#compared };
  }

  /** Returns the hash at `index` as 16 hex digits; undefined if it is too old, predates the start or is not applied. */
  at(index: LogIndex): string | undefined {
    const slot = index % keptMax;
    if (this.#indexes[slot] !== index) return undefined;
    return formatDigest({ high: this.#highs[slot] ?? 0, low: this.#lows[slot] ?? 0 });
  }

  #keep(index: LogIndex, { high, low }: DigestLanes): void {
    const slot = index % keptMax;
    this.#indexes[slot] = index;
    this.#highs[slot] = high;
    this.#lows[slot] = low;
  }
}

/**
 * An open chunk of the change log. Commits are encoded straight into its buffer, so the garbage collector has no
 * per-change objects to carry until the next checkpoint.
 */
import type { LogIndex } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import { enlarged } from '../memtable/encoded-writes.ts';
import type { LoggedCommit, OnCommit } from './change-codec.ts';
import { walkCommits, writeCommit } from './change-codec.ts';
import { sumOf, type LoggedValues } from './logged-values.ts';
import type { Span } from '../scan/range-scan.ts';
import { partitionPoint } from '../search.ts';

const firstCapacity = 1024;

export class ChunkBuilder {
  /** Log time of the first checkpoint that wrote it. */
  beganAt: number | undefined;
  /** Log time of the last commit. */
  lastAt = 0;
  /** A sealed chunk takes no more commits. */
  isSealed = false;
  #text: Buffer;
  #length = 0;
  #values: readonly LoggedValues[] | undefined;
  #valueBytes = 0;
  /** Each commit's log index and offset. */
  readonly #indexes: LogIndex[] = [];
  readonly #starts: number[] = [];

  constructor(capacity = firstCapacity) {
    this.#text = Buffer.allocUnsafeSlow(capacity);
  }

  /** Index of the first commit. The chunk must not be empty. */
  get first(): LogIndex {
    return indexIn(this.#indexes, 0);
  }

  /** Index of the last commit. The chunk must not be empty. */
  get last(): LogIndex {
    return indexIn(this.#indexes, this.#indexes.length - 1);
  }

  get isEmpty(): boolean {
    return this.#length === 0;
  }

  get length(): number {
    return this.#length;
  }

  /** Later commits do not change the result. */
  get values(): readonly LoggedValues[] | undefined {
    return this.#values;
  }

  /** Of the text and the large values. */
  get sizeBytes(): number {
    return this.#length + this.#valueBytes;
  }

  /** `length` is the commit's encoded length. */
  add(commit: LoggedCommit, length: number, values?: LoggedValues): void {
    if (values !== undefined) {
      this.#values = [...(this.#values ?? []), values];
      this.#valueBytes += values.bytes;
    }
    const end = this.#length + length;
    if (end > this.#text.length)
      this.#text = enlarged(this.#text, { used: this.#length, needed: end });
    writeCommit(commit, this.#text, this.#length);
    this.#indexes.push(commit.index);
    this.#starts.push(this.#length);
    this.#length = end;
  }

  /** Returns a view of bytes [start, end), which never change. */
  bytes(start: number, end: number): Uint8Array {
    return this.#text.subarray(start, end);
  }

  /** Copies the commits after `after` into a new chunk. */
  after(after: LogIndex): ChunkBuilder {
    const position = this.#positionAfter(after);
    const start = this.#starts[position] ?? this.#length;
    const rest = new ChunkBuilder(Math.max(firstCapacity, this.#length - start));
    rest.#length = this.#text.copy(rest.#text, 0, start, this.#length);
    rest.#indexes.push(...this.#indexes.slice(position));
    rest.#starts.push(...this.#starts.slice(position).map((each) => each - start));
    rest.#values = this.#values?.filter(({ index }) => index > after);
    rest.#valueBytes = sumOf('bytes', rest.#values);
    rest.lastAt = this.lastAt;
    return rest;
  }

  /** Runs `walkCommits` on the commits after `after`. */
  walkAfter(after: LogIndex, enter: OnCommit, onRange?: (range: Span) => void): void {
    const start = this.#starts[this.#positionAfter(after)];
    if (start !== undefined)
      walkCommits(this.#text.toString('latin1', start, this.#length), enter, onRange);
  }

  #positionAfter(after: LogIndex): number {
    return partitionPoint(this.#indexes, (index) => index > after);
  }
}

function indexIn(indexes: readonly LogIndex[], position: number): LogIndex {
  const index = indexes[position];
  invariant(index !== undefined, 'the chunk has no commits');
  return index;
}

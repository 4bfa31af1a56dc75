/** The large values of one batch: replaces them with pointers, and packs them for one append. */
import { invariant } from '../../../base/invariant.ts';
import type { EngineWrite } from '../engine.ts';
import { PutOfBytes } from '../put-of-bytes.ts';
import { pointerTo, putFileRecord, putValueRecord } from './value-index.ts';
import type { PlacedValue } from './value-index.ts';

type Put = Extract<EngineWrite, { readonly kind: 'put' }>;

/** A position has eight hex digits. */
const fileBytesLimit = 2 ** 32;

export class ValueBatch {
  readonly file: number;
  readonly start: number;
  #end: number;
  readonly #puts: Put[] = [];

  /** The values will be appended to `file` at `position`. */
  constructor({ file, position }: { readonly file: number; readonly position: number }) {
    this.file = file;
    this.start = position;
    this.#end = position;
  }

  get end(): number {
    return this.#end;
  }

  get isEmpty(): boolean {
    return this.#puts.length === 0;
  }

  /** Yields what LevelDB stores for `writes`. Call it once. */
  *separate(writes: Iterable<EngineWrite>): Generator<EngineWrite> {
    const values: PlacedValue[] = [];
    for (const write of writes) {
      if (write.kind === 'delete' || write.isRaw !== true) {
        yield write;
        continue;
      }
      const value = {
        key: write.key,
        file: this.file,
        position: this.#end,
        length: lengthOf(write),
      };
      this.#end += value.length;
      invariant(value.length > 0 && this.#end < fileBytesLimit, 'a value does not fit its file');
      this.#puts.push(write);
      values.push(value);
      yield { kind: 'put', key: value.key, value: pointerTo(value) };
    }
    for (const value of values) yield putValueRecord(value);
    if (values.length > 0) yield putFileRecord(this.file, this.#end);
  }

  /** Yields the values back to back, in chunks that reuse `scratch`. */
  *chunks(scratch: Buffer): Generator<Uint8Array> {
    let used = 0;
    for (const put of this.#puts) {
      const length = lengthOf(put);
      if (used > 0 && used + length > scratch.length) {
        yield scratch.subarray(0, used);
        used = 0;
      }
      if (length > scratch.length) yield Buffer.from(put.value, 'latin1');
      else used = copy(put, scratch, used);
    }
    if (used > 0) yield scratch.subarray(0, used);
  }
}

function lengthOf(put: Put): number {
  return put instanceof PutOfBytes ? put.head.length + put.end - put.valueStart : put.value.length;
}

/** Returns the end offset. */
function copy(put: Put, target: Buffer, at: number): number {
  if (!(put instanceof PutOfBytes)) return at + target.write(put.value, at, 'latin1');
  const start = at + target.write(put.head, at, 'latin1');
  return start + put.source.bytes.copy(target, start, put.valueStart, put.end);
}

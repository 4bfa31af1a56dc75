/** The large values of one batch: replaces them with pointers, and packs them for one append to each file. */
import { invariant } from '../../../base/invariant.ts';
import type { EngineWrite } from '../engine.ts';
import { PutOfBytes } from '../put-of-bytes.ts';
import { AliasPut } from './alias-put.ts';
import { headCheckOf } from './value-head.ts';
import { pointerTo, putFileRecord, putHeadRecord, putValueRecord } from './value-index.ts';
import type { PlacedValue } from './value-index.ts';

type Put = Extract<EngineWrite, { readonly kind: 'put' }>;

/** A position has eight hex digits. */
const fileBytesLimit = 2 ** 32;

/** The values that go to one file. */
type ValueRun = {
  readonly file: number;
  readonly start: number;
  end: number;
  readonly puts: Put[];
};

export class ValueBatch {
  readonly #runs: ValueRun[] = [];
  readonly #fileBytesMax: number;
  #run: ValueRun;

  /** The values will be appended to `file` at `position`, and to the following files once that is full. */
  constructor(
    { file, position }: { readonly file: number; readonly position: number },
    fileBytesMax: number,
  ) {
    this.#run = { file, start: position, end: position, puts: [] };
    this.#fileBytesMax = fileBytesMax;
  }

  get runs(): readonly ValueRun[] {
    return this.#runs;
  }

  get bytes(): number {
    return this.#runs.reduce((sum, { start, end }) => sum + end - start, 0);
  }

  /** Yields what LevelDB stores for `writes`. Call it once. */
  *separate(writes: Iterable<EngineWrite>): Generator<EngineWrite> {
    const values: PlacedValue[] = [];
    let previous: Put | undefined;
    for (const write of writes) {
      if (write.kind === 'delete' || write.isRaw !== true) {
        yield write;
        continue;
      }
      if (write instanceof AliasPut) {
        const shared = write.original === previous ? values.pop() : undefined;
        const { key, file, position, length } = shared ?? this.#place(write.original);
        const value = { key, file, position, length, alias: write.key };
        values.push(value);
        previous = undefined;
        yield { kind: 'put', key: write.key, value: pointerTo(value) };
        continue;
      }
      previous = write;
      const value = this.#place(write);
      values.push(value);
      yield { kind: 'put', key: value.key, value: pointerTo(value) };
      const check = headCheckOf(write);
      if (check !== '') yield putHeadRecord(value, check);
    }
    for (const value of values) yield putValueRecord(value);
    for (const { file, end } of this.#runs) yield putFileRecord(file, end);
  }

  #place(put: Put): PlacedValue {
    if (this.#run.end >= this.#fileBytesMax)
      this.#run = { file: this.#run.file + 1, start: 0, end: 0, puts: [] };
    const run = this.#run;
    if (run.puts.length === 0) this.#runs.push(run);
    const value = { key: put.key, file: run.file, position: run.end, length: lengthOf(put) };
    run.puts.push(put);
    run.end += value.length;
    invariant(value.length > 0 && run.end < fileBytesLimit, 'a value does not fit its file');
    return value;
  }
}

/** Yields the values back to back, in chunks that reuse `scratch`. */
export function* chunksOf({ puts }: ValueRun, scratch: Buffer): Generator<Uint8Array> {
  let used = 0;
  for (const put of puts) {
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

function lengthOf(put: Put): number {
  return put instanceof PutOfBytes ? put.head.length + put.end - put.valueStart : put.value.length;
}

/** Returns the end offset. */
function copy(put: Put, target: Buffer, at: number): number {
  if (!(put instanceof PutOfBytes)) return at + target.write(put.value, at, 'latin1');
  const start = at + target.write(put.head, at, 'latin1');
  return start + put.source.bytes.copy(target, start, put.valueStart, put.end);
}

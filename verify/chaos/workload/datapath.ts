/**
 * The client side of the KV Connect messages (`com.deno.kv.datapath`). Shares no code with the server, so that a bug in
 * the server's codec cannot cancel out.
 */
import type { Entry, Mutation } from '../../sim/linearizability/index.ts';
import { toEntry, toStored, toStoredKey } from './encoding.ts';
import type { Range, Write, WriteResult } from './store.ts';

const mutationTypes = { set: 1, delete: 2, sum: 3, max: 4, min: 5 } as const;
const encodings = { v8: 1, bytes: 3, le64: 2 } as const;
const succeeded = 1;
const checkFailed = 2;

export function encodeAtomicWrite({ checks, mutations }: Write): Uint8Array<ArrayBuffer> {
  const checked = checks.map(({ key, versionstamp = '' }) =>
    bytesField(
      1,
      joined([bytesField(1, toStoredKey(key)), bytesField(2, Buffer.from(versionstamp, 'hex'))]),
    ),
  );
  const changed = mutations.map((mutation) => {
    const value = mutation.kind === 'delete' ? [] : [bytesField(2, encodeValue(mutation))];
    const kind = numberField(3, mutationTypes[mutation.kind]);
    return bytesField(2, joined([bytesField(1, toStoredKey(mutation.key)), ...value, kind]));
  });
  return joined([...checked, ...changed]);
}

function encodeValue(mutation: Exclude<Mutation, { readonly kind: 'delete' }>): Uint8Array {
  const stored = mutation.kind === 'set' ? mutation.value : mutation.operand;
  const { bytes, encoding } = toStored(stored);
  return joined([bytesField(1, bytes), numberField(2, encodings[encoding])]);
}

/** All ranges are read from one state. */
export function encodeSnapshotRead(ranges: readonly Range[]): Uint8Array<ArrayBuffer> {
  return joined(
    ranges.map(({ start, end, limit = 0, reverse = false }) =>
      bytesField(
        1,
        joined([
          bytesField(1, toStoredKey(start)),
          bytesField(2, toStoredKey(end)),
          numberField(3, limit),
          numberField(4, reverse ? 1 : 0),
        ]),
      ),
    ),
  );
}

/** Returns the entries of all ranges, concatenated. Throws unless the read succeeded and was strong. */
export function decodeSnapshotRead(bytes: Uint8Array): readonly Entry[] {
  const entries: Entry[] = [];
  let [status, isStrong] = [0, 0];
  for (const field of fieldsOf(bytes)) {
    if (field.number === 1) {
      for (const value of fieldsOf(field.bytes)) entries.push(...decodeEntry(value.bytes));
    } else if (field.number === 4) isStrong = field.value;
    else if (field.number === 8) status = field.value;
  }
  if (status === succeeded && isStrong === 1) return entries;
  throw new Error(`the read has status ${status} and strong consistency flag ${isStrong}`);
}

export function decodeAtomicWrite(bytes: Uint8Array): WriteResult {
  let status = 0;
  let versionstamp = '';
  const failedChecks: number[] = [];
  for (const field of fieldsOf(bytes)) {
    if (field.number === 1) status = field.value;
    else if (field.number === 2) versionstamp = Buffer.from(field.bytes).toString('hex');
    else if (field.number === 4) failedChecks.push(...packedNumbers(field.bytes));
  }
  if (status === succeeded) return { kind: 'committed', versionstamp };
  if (status === checkFailed) return { kind: 'conflict', failedChecks };
  throw new Error(`the write has status ${status}`);
}

function decodeEntry(bytes: Uint8Array): readonly Entry[] {
  let [key, value, versionstamp] = [new Uint8Array(), new Uint8Array(), new Uint8Array()];
  let encoding = 0;
  for (const field of fieldsOf(bytes)) {
    if (field.number === 1) key = field.bytes;
    else if (field.number === 2) value = field.bytes;
    else if (field.number === 3) encoding = field.value;
    else if (field.number === 4) versionstamp = field.bytes;
  }
  return toEntry({
    key,
    value: { bytes: value, encoding: encoding === encodings.le64 ? 'le64' : 'bytes' },
    versionstamp,
  });
}

/** A varint field has a `value`; a length-delimited field has `bytes`. */
type Field = {
  readonly number: number;
  readonly value: number;
  readonly bytes: Uint8Array<ArrayBuffer>;
};

/** KV Connect responses use only wire types 0 and 2. */
function* fieldsOf(bytes: Uint8Array): Generator<Field> {
  const message = new Uint8Array(bytes);
  const cursor = { at: 0 };
  while (cursor.at < message.length) {
    const tag = readVarint(message, cursor);
    const value = readVarint(message, cursor);
    const number = tag >>> 3;
    if ((tag & 7) === 0) yield { number, value, bytes: new Uint8Array() };
    else if ((tag & 7) === 2 && cursor.at + value <= message.length) {
      cursor.at += value;
      yield { number, value: 0, bytes: message.slice(cursor.at - value, cursor.at) };
    } else throw new Error(`malformed KV Connect response at tag ${tag}`);
  }
}

function packedNumbers(bytes: Uint8Array): readonly number[] {
  const numbers: number[] = [];
  for (const cursor = { at: 0 }; cursor.at < bytes.length;) numbers.push(readVarint(bytes, cursor));
  return numbers;
}

function readVarint(bytes: Uint8Array, cursor: { at: number }): number {
  let value = 0;
  for (let factor = 1; ; factor *= 128) {
    const byte = bytes[cursor.at];
    if (byte === undefined) throw new Error('the KV Connect response is truncated');
    cursor.at += 1;
    value += (byte & 127) * factor;
    if (byte < 128) return value;
  }
}

function bytesField(number: number, bytes: Uint8Array): Uint8Array {
  return joined([varint(number * 8 + 2), varint(bytes.length), bytes]);
}

function numberField(number: number, value: number): Uint8Array {
  return joined([varint(number * 8), varint(value)]);
}

function varint(value: number): Uint8Array {
  const bytes: number[] = [];
  let rest = value;
  for (; rest > 127; rest = Math.floor(rest / 128)) bytes.push((rest % 128) + 128);
  return Uint8Array.from([...bytes, rest]);
}

function joined(parts: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  return new Uint8Array(Buffer.concat(parts));
}

/**
 * Benchmark workloads, independent of the database under test. Each request is encoded once and then only its key and
 * value bytes are overwritten, so that the generator uses far less CPU than the servers.
 */
import { assertNever, invariant } from '../../base/invariant.ts';
import type { Random } from '../../base/random.ts';

/** One request. `message` is valid only until the next operation is generated. */
export type Operation = {
  /** "/package.Service/Method". */
  readonly path: string;
  readonly message: Uint8Array;
  /** Minimum total size of the messages of a valid response. */
  readonly responseBytesMin: number;
  /** Returns false if a successful response has unexpected content. */
  readonly accepts: (message: Uint8Array) => boolean;
  /** Returns a request that is sent after this one succeeds. Both count as one operation. */
  readonly followUp?: () => Operation;
};

/** Returns the next request, or undefined when there are no more. */
export type NextOperation = () => Operation | undefined;

export const workloadNames = ['put', 'get', 'get-eventual', 'mixed', 'list', 'atomic'] as const;
export type WorkloadName = (typeof workloadNames)[number];

/** Entries per `list` request. */
export const listEntries = 100;
/** Mutations and value bytes per fill request. Databases limit both; Kvorum to 1000 and 819 200. */
const fillBatchMax = 100;
const fillBytesMax = 512 * 1024;
/** Fraction of gets in `mixed`. */
export const mixedGetRatio = 0.8;

export type LoadShape = {
  /** Size of the key space, at least `listEntries`. */
  readonly keys: number;
  /** At least 1. */
  readonly valueBytes: number;
};

/** Encodes each kind of operation for one database. */
export interface Dialect {
  put(key: number, value: Uint8Array): Operation;
  get(key: number, consistency: 'strong' | 'eventual'): Operation;
  /** A strong read of `count` entries, at most and by default `listEntries`, starting at `key`. */
  list(key: number, count?: number): Operation;
  /** Checks that a key that is never written is absent, then sets both keys. */
  atomic(keys: readonly [number, number], value: Uint8Array): Operation;
  /** Not on the hot path. */
  setAll(keys: readonly number[], nextValue: () => Uint8Array): Operation;
}

/** Generates the requests of a workload, with uniformly distributed keys and random values. */
export function startWorkload(
  name: WorkloadName,
  shape: LoadShape,
  deps: { dialect: Omit<Dialect, 'setAll'>; random: Random },
): NextOperation {
  const { dialect, random } = deps;
  const nextKey = (): number => Math.floor(random.next() * shape.keys);
  const nextValue = makeValues(shape, random);
  switch (name) {
    case 'put':
      return () => dialect.put(nextKey(), nextValue());
    case 'get':
      return () => dialect.get(nextKey(), 'strong');
    case 'get-eventual':
      return () => dialect.get(nextKey(), 'eventual');
    case 'mixed':
      return () =>
        random.next() < mixedGetRatio
          ? dialect.get(nextKey(), 'strong')
          : dialect.put(nextKey(), nextValue());
    case 'list':
      return () => dialect.list(Math.floor(random.next() * (shape.keys - listEntries + 1)));
    case 'atomic':
      return () => dialect.atomic([nextKey(), nextKey()], nextValue());
    default:
      return assertNever(name);
  }
}

/** Generates requests that set every key once. */
export function startFill(
  shape: LoadShape,
  deps: { dialect: Dialect; random: Random; nextValue?: (() => Uint8Array) | undefined },
): NextOperation {
  const { nextValue = makeValues(shape, deps.random) } = deps;
  const batch = Math.min(fillBatchMax, Math.max(1, Math.floor(fillBytesMax / shape.valueBytes)));
  let next = 0;
  return () => {
    if (next >= shape.keys) return undefined;
    const first = next;
    next = Math.min(first + batch, shape.keys);
    const keys = Array.from({ length: next - first }, (_, at) => first + at);
    return deps.dialect.setAll(keys, nextValue);
  };
}

/** Generates values as views of a pool of random bytes, so that they differ and compress poorly. */
export function makeValues({ valueBytes }: LoadShape, random: Random): () => Uint8Array {
  const offsets = 65_536;
  const pool = Uint8Array.from({ length: offsets + valueBytes }, () =>
    Math.floor(random.next() * 256),
  );
  return () => {
    const start = Math.floor(random.next() * offsets);
    return pool.subarray(start, start + valueBytes);
  };
}

/** Encodes `[...prefix, n]` as Deno KV does. Other databases get the same key bytes. */
export function encodeBenchKey(n: number, prefix = benchPrefix): Uint8Array {
  const key = Buffer.from([...prefix, numberTag, 0, 0, 0, 0, 0, 0, 0, 0]);
  writeKeyNumber(key, prefix.length + 1, n);
  return key;
}

/** The encoded prefix `["bench"]`, for the scripts, whose clusters hold nothing else. */
const benchPrefix: Uint8Array = Buffer.from('\u0002bench\0', 'latin1');
const numberTag = 0x21;

/** An encoded request whose keys and value can be overwritten in place. */
export class Template {
  readonly message: Buffer;
  readonly #keyOffsets: readonly number[];
  readonly #valueOffsets: readonly number[];

  /** `encode` builds the message from placeholder keys and a placeholder value, whose lengths never change. */
  constructor(
    counts: { keys: number; valueBytes: number; prefix?: Uint8Array | undefined },
    encode: (keys: readonly Uint8Array[], value: Uint8Array) => Uint8Array,
  ) {
    const { prefix = benchPrefix } = counts;
    const keys = Array.from({ length: counts.keys }, (_, at) =>
      encodeBenchKey(markerKey + at, prefix),
    );
    const value = Buffer.alloc(counts.valueBytes, 0xa5);
    this.message = Buffer.from(encode(keys, value));
    this.#keyOffsets = keys.map((key) => {
      const at = this.message.indexOf(key);
      invariant(at >= 0, 'the template lacks a key');
      return at + prefix.length + 1;
    });
    this.#valueOffsets = counts.valueBytes === 0 ? [] : findAll(this.message, value);
  }

  key(which: number, n: number): this {
    const offset = this.#keyOffsets[which];
    invariant(offset !== undefined, 'the template has fewer keys');
    writeKeyNumber(this.message, offset, n);
    return this;
  }

  /** Overwrites every value in the message. */
  value(value: Uint8Array): this {
    for (const offset of this.#valueOffsets) this.message.set(value, offset);
    return this;
  }
}

const markerKey = 123_456_789;

/** Writes a non-negative number key part: big-endian IEEE 754 with the sign bit flipped. */
function writeKeyNumber(target: Buffer, offset: number, n: number): void {
  target.writeDoubleBE(n, offset);
  target.writeUInt8(target.readUInt8(offset) ^ 0x80, offset);
}

function findAll(bytes: Buffer, part: Uint8Array): readonly number[] {
  const found: number[] = [];
  for (let at = bytes.indexOf(part); at >= 0; at = bytes.indexOf(part, at + part.length)) {
    found.push(at);
  }
  return found;
}

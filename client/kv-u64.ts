import { deno } from './internal/deno-runtime.ts';

const tag = 'Deno.KvU64';
const inspection = Symbol.for('nodejs.util.inspect.custom');

/** An unsigned 64-bit integer, the value type of `sum`, `min` and `max`. Equivalent to `Deno.KvU64`. */
export class KvU64 {
  /** The integer, from 0 to 2^64 - 1. */
  readonly value: bigint;

  /** Throws `TypeError` unless `value` is a bigint, and `RangeError` unless it is 0 to 2^64 - 1. */
  constructor(value: bigint) {
    // JavaScript callers can pass anything.
    const given: unknown = value;
    if (typeof given !== 'bigint') {
      throw new TypeError(`Value must be a bigint: received ${typeof given}`);
    }
    if (given < 0n) throw new RangeError(`Value must be a positive bigint: received ${given}`);
    if (given >= 1n << 64n) {
      throw new RangeError('Value must fit in a 64-bit unsigned integer');
    }
    this.value = given;
    Object.freeze(this);
  }

  /** Makes `instanceof` accept `Deno.KvU64` too. */
  static [Symbol.hasInstance](value: unknown): boolean {
    return Object.prototype.toString.call(value) === `[object ${tag}]`;
  }

  /** Returns `value`. */
  valueOf(): bigint {
    return this.value;
  }

  /** Returns `value` in decimal digits. */
  toString(): string {
    return this.value.toString();
  }

  get [Symbol.toStringTag](): string {
    return tag;
  }

  [inspection](): string {
    return `[${tag}: ${this.value}n]`;
  }
}

/** Under Deno, returns a `Deno.KvU64`, because programs test for that class. */
export function toKvU64(value: bigint): KvU64 {
  return new (deno?.KvU64 ?? KvU64)(value);
}

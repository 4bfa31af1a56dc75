/** Numbers, bigints and bytes as text. Each parser throws a `RangeError` that says what is wrong with the text. */
import { bytesOfHex } from '../../base/byte-arrays.ts';

/** More than the largest bigint that fits in a value. */
const bigintDigitsMax = 160_000;
const decimal = /^[+-]?(?=\.?\d)(?<whole>\d*)(?:\.(?<fraction>\d*))?(?:e(?<exponent>[+-]?\d+))?$/i;

/** The inverse of `parseNumber`. Keeps the sign of zero and of NaN, because keys differ by it. */
export function formatNumber(value: number): string {
  if (Object.is(value, -0)) return '-0';
  if (!Number.isNaN(value)) return String(value);
  const view = new DataView(new ArrayBuffer(8));
  view.setFloat64(0, value);
  return view.getInt8(0) < 0 ? '-NaN' : 'NaN';
}

/** Parses a double. A fraction is rounded as usual, but overflow, underflow and a rounded integer are refused. */
export function parseNumber(text: string): number {
  if (text === '-NaN') return new DataView(parseHex('fff8000000000000').buffer).getFloat64(0);
  const value = Number(text);
  if (/^(?:[+-]?Infinity|NaN)$/.test(text)) return value;
  const { whole, fraction = '', exponent = '0' } = decimal.exec(text)?.groups ?? {};
  if (whole === undefined) throw new RangeError('is not a number');
  if (!Number.isFinite(value)) throw new RangeError('is too large for a number');
  if (value === 0 && /[1-9]/.test(whole + fraction)) {
    throw new RangeError('is too close to zero for a number');
  }
  const size = Math.abs(value);
  if (
    size > Number.MAX_SAFE_INTEGER &&
    !keepsDigits(size, whole + fraction, whole.length + Number(exponent))
  ) {
    throw new RangeError('has too many digits for a JSON number; write it as a bigint or a string');
  }
  return value;
}

/** Whether the integer `size` has the `digits` that stand before the decimal point, which is at `point`. */
function keepsDigits(size: number, digits: string, point: number): boolean {
  const written = digits.slice(0, point).replace(/^0+/, '');
  // The shortest text, which JavaScript prints, must read back, as must the double rounded to the written digits.
  const rounded = size.toPrecision(Math.min(written.length, 100));
  const forms = [String(size), rounded, String(BigInt(size))];
  return forms.map(significant).includes(significant(written));
}

function significant(text: string): string {
  return text.replace(/e.*|\./g, '').replace(/0+$/, '');
}

export function parseBigint(text: string): bigint {
  if (!/^-?\d+$/.test(text)) throw new RangeError('is not a whole number');
  if (text.length > bigintDigitsMax) throw new RangeError('has too many digits to be stored');
  return BigInt(text);
}

/** The result has a buffer of its own, because V8 serializes a view together with its whole buffer. */
export function parseHex(text: string): Uint8Array {
  if (text.length % 2 === 1 || /[^0-9a-f]/i.test(text)) {
    throw new RangeError('is not pairs of hex digits');
  }
  return new Uint8Array(bytesOfHex(text));
}

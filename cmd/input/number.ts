/** Reads numbers: `100000`, `100_000`, `100,000`, `1e5`, `0xff`, `0.5`. The decimal separator is always a point. */
import { inRange } from './parsed.ts';
import type { Parsed, Range } from './parsed.ts';

const numeral = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$|^0x[\da-f]+$|^0o[0-7]+$/i;
const thousands = /^[+-]?[1-9]\d{0,2}(?<separator>[,'\s])\d{3}(?:\k<separator>\d{3})*$/;

/** The range defaults to the safe integers from 0, so a result is never rounded. */
export function parseInteger(text: string, range: Range = {}): Parsed<number> {
  const trimmed = text.trim();
  if (/^[1-9]\d{0,2}(?:\.\d{3})+$/.test(trimmed)) {
    return { problem: `"${text}" is ambiguous; write it without a point` };
  }
  const value = toNumber(thousands.test(trimmed) ? trimmed.replaceAll(/[,'\s]/g, '') : trimmed);
  if (!Number.isInteger(value)) return { problem: `"${text}" is not a whole number` };
  return inRange(text, value, range, String);
}

/** Reads a number that may have a fraction. */
export function parseDecimal(text: string, range: Range = {}): Parsed<number> {
  const value = toNumber(text.trim());
  if (!Number.isNaN(value)) return inRange(text, value, range, String);
  return { problem: findCommaProblem(text) ?? `"${text}" is not a number` };
}

/** Before a unit or where a fraction is allowed, `1,500` is 1500 to some people and 1.5 to others. */
export function findCommaProblem(text: string): string | undefined {
  if (!/\d,\d/.test(text)) return undefined;
  return `"${text}" is ambiguous; write a fraction with a point, and thousands without a comma`;
}

function toNumber(text: string): number {
  const plain = text.replaceAll(/(?<=\d)_(?=\d)/g, '');
  // Adding 0 turns -0 into 0.
  return numeral.test(plain) ? Number(plain) + 0 : Number.NaN;
}

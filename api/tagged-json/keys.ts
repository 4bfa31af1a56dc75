/** A key as JSON: `["users", 42, true, {"$bigint":"42"}, {"$bytes":"ff00"}, {"$number":"NaN"}]`. */
import type { KeyPart } from '../model/index.ts';
import type { JsonNode } from './json-node.ts';
import { hexOf } from '../../base/byte-arrays.ts';
import { formatNumber, parseBigint, parseHex, parseNumber } from './scalars.ts';

/** Converts a key for `JSON.stringify`. */
export function keyToJson(parts: readonly KeyPart[]): readonly unknown[] {
  return parts.map((part) => {
    if (typeof part === 'bigint') return { $bigint: String(part) };
    if (typeof part === 'object') return { $bytes: hexOf(part) };
    if (typeof part !== 'number' || survivesJson(part)) return part;
    return { $number: formatNumber(part) };
  });
}

/** The inverse of `keyToJson`. The key may be empty. */
export function keyFromJson(node: JsonNode): readonly KeyPart[] {
  if (node.type !== 'array') throw node.invalid('is not a key: it must be an array');
  return node.items().map(readPart);
}

function readPart(node: JsonNode): KeyPart {
  // Another program may already have rounded such a number, and would then name the wrong key.
  if (node.type === 'number' && !survivesJson(Number(node.source))) {
    throw node.invalid(
      'cannot be represented exactly as a JSON number; write {"$bigint":"…"} or {"$number":"…"}',
    );
  }
  const scalar = node.scalar();
  if (typeof scalar === 'string' && /\p{Surrogate}/u.test(scalar)) {
    throw node.invalid('has a lone surrogate, which a key cannot hold');
  }
  if (scalar !== undefined && scalar !== null) return scalar;
  const [[tag, content] = [], ...others] = node.type === 'object' ? node.fields() : [];
  if (content?.type === 'string' && others.length === 0) {
    if (tag === '$bigint') return content.parse(parseBigint);
    if (tag === '$bytes') return content.parse(parseHex);
    if (tag === '$number') return content.parse(parseNumber);
  }
  throw node.invalid(
    'must be a string, number, boolean, {"$bigint":"…"}, {"$bytes":"…"} or {"$number":"…"}',
  );
}

function survivesJson(value: number): boolean {
  if (!Number.isFinite(value) || Object.is(value, -0)) return false;
  return !Number.isInteger(value) || Number.isSafeInteger(value);
}

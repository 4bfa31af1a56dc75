/**
 * Resolves a list selector to a range of encoded keys. The error messages are Deno KV's. Comparisons are bytewise;
 * string parts are terminated, so a prefix always ends between two parts.
 */
import { base64Of, bytesOfBase64, compareBytes, concatBytes } from '../../base/byte-arrays.ts';
import { decodeKey } from './key-codec.ts';

/** `prefix`, or `start` and `end`, or `prefix` with one of them. All are encoded keys. */
export type Selector = {
  readonly prefix?: Uint8Array;
  /** Inclusive. */
  readonly start?: Uint8Array;
  /** Exclusive. */
  readonly end?: Uint8Array;
  readonly reverse: boolean;
  /** Resumes after the entry that returned it. Empty to start from the beginning. */
  readonly cursor: string;
};

export type SelectorOutcome =
  | {
      readonly kind: 'range';
      /** Inclusive. */
      readonly start: Uint8Array;
      /** Exclusive. At or below `start` if nothing is left to list. */
      readonly end: Uint8Array;
      /** The prefix of every key in the range, which cursors omit. */
      readonly commonPrefix: Uint8Array;
    }
  | { readonly kind: 'invalid'; readonly message: string };

/** Longer than the cursor of any storable key. */
const cursorLengthMax = 4096;

export function resolveSelector(selector: Selector): SelectorOutcome {
  const bounds = resolveBounds(selector);
  if (bounds.kind === 'invalid' || selector.cursor === '') return bounds;
  const rest = decodeCursor(selector.cursor);
  if (rest === undefined) return invalid('invalid cursor');
  const last = concatBytes([bounds.commonPrefix, rest]);
  if (selector.reverse) {
    if (selector.end !== undefined && compareBytes(last, selector.end) > 0) return outOfBounds;
    return { ...bounds, end: last };
  }
  const start = concatBytes([last, Uint8Array.of(0x00)]);
  if (selector.start !== undefined && compareBytes(start, selector.start) < 0) return outOfBounds;
  return { ...bounds, start };
}

/** The inverse of `resolveSelector`. Returns undefined if no selector of whole keys has these bounds. */
export function selectorOfRange({
  start,
  end,
}: {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
}): Pick<Selector, 'prefix' | 'start' | 'end'> | undefined {
  const first = start.subarray(0, -1);
  const last = end.subarray(0, -1);
  const candidates = [
    { start, end },
    { prefix: first },
    { prefix: first, end },
    { prefix: last, start },
  ];
  return candidates.find((selector) => {
    if (Object.values(selector).some((key) => decodeKey(key).kind === 'invalid')) return false;
    const range = resolveBounds({ ...selector, reverse: false, cursor: '' });
    return (
      range.kind === 'range' &&
      compareBytes(range.start, start) === 0 &&
      compareBytes(range.end, end) === 0
    );
  });
}

/** Encodes a cursor as Deno does: URL-safe base64 with padding. */
export function encodeCursor(key: Uint8Array, commonPrefix: Uint8Array): string {
  const text = base64Of(key.subarray(commonPrefix.length));
  return text.replaceAll('+', '-').replaceAll('/', '_');
}

/** Returns undefined unless `encodeCursor` could have produced `cursor`. */
function decodeCursor(cursor: string): Uint8Array | undefined {
  if (cursor.length > cursorLengthMax) return undefined;
  const bytes = bytesOfBase64(cursor);
  return encodeCursor(bytes, emptyBytes) === cursor ? bytes : undefined;
}

const emptyBytes = /* @__PURE__ */ new Uint8Array(0);
const outOfBounds = /* @__PURE__ */ invalid('cursor out of bounds');

function resolveBounds({ prefix, start, end }: Selector): SelectorOutcome {
  if (prefix !== undefined) return resolvePrefix(prefix, start, end);
  if (start === undefined || end === undefined) {
    return invalid("Selector must specify either 'prefix' or both 'start' and 'end' key");
  }
  if (compareBytes(start, end) > 0) return invalid('Start key is greater than end key');
  let length = 0;
  while (length < start.length && start[length] === end[length]) length += 1;
  return { kind: 'range', start, end, commonPrefix: start.subarray(0, length) };
}

function resolvePrefix(
  prefix: Uint8Array,
  start: Uint8Array | undefined,
  end: Uint8Array | undefined,
): SelectorOutcome {
  if (start !== undefined && end !== undefined) {
    return invalid("Selector can not specify both 'start' and 'end' key when specifying 'prefix'");
  }
  if (start !== undefined && !extendsPrefix(prefix, start)) {
    return invalid('Start key is not in the keyspace defined by prefix');
  }
  if (end !== undefined && !extendsPrefix(prefix, end)) {
    return invalid('End key is not in the keyspace defined by prefix');
  }
  return {
    kind: 'range',
    start: start ?? concatBytes([prefix, Uint8Array.of(0x00)]),
    end: end ?? concatBytes([prefix, Uint8Array.of(0xff)]),
    commonPrefix: prefix,
  };
}

function extendsPrefix(prefix: Uint8Array, key: Uint8Array): boolean {
  return key.length > prefix.length && compareBytes(key.subarray(0, prefix.length), prefix) === 0;
}

function invalid(message: string): SelectorOutcome & { readonly kind: 'invalid' } {
  return { kind: 'invalid', message };
}

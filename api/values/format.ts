/** The constants of the format. A value is `tags.version`, the version, and then a tag with its content. */

export const versionMin = 13;
/** The version that we write. Deno 2.9 writes 16, which Node.js rejects; up to 4 GiB only the header differs. */
export const commonVersion = 15;
export const versionMax = 16;

/** Changes the header in place, so that every runtime accepts it. */
export function toCommonVersion(bytes: Uint8Array): Uint8Array {
  if (bytes[1] === versionMax) bytes[1] = commonVersion;
  return bytes;
}

/** Each tag is one byte, given as its Latin-1 character. */
export const tags = {
  version: '\u00FF',
  padding: '\0',
  undefined: '_',
  null: '0',
  true: 'T',
  false: 'F',
  int32: 'I',
  uint32: 'U',
  double: 'N',
  bigint: 'Z',
  latin1: '"',
  utf16: 'c',
  utf8: 'S',
  reference: '^',
  object: 'o',
  objectEnd: '{',
  denseArray: 'A',
  denseArrayEnd: '$',
  hole: '-',
  sparseArray: 'a',
  sparseArrayEnd: '@',
  map: ';',
  mapEnd: ':',
  set: "'",
  setEnd: ',',
  date: 'D',
  regExp: 'R',
  boxedTrue: 'y',
  boxedFalse: 'x',
  boxedNumber: 'n',
  boxedBigint: 'z',
  boxedString: 's',
  buffer: 'B',
  resizableBuffer: '~',
  view: 'V',
  hostObject: '\\',
  error: 'r',
  errorMessage: 'm',
  errorStack: 's',
  errorCause: 'c',
  errorEnd: '.',
} as const;

/** From the lowest bit up. */
export const regExpFlags = ['g', 'i', 'm', 'y', 'u', 's', 'l', 'd', 'v'];

/** A plain `Error` has no tag. */
export const errorsByTag = new Map<string, ErrorConstructor>([
  ['E', EvalError],
  ['R', RangeError],
  ['F', ReferenceError],
  ['S', SyntaxError],
  ['T', TypeError],
  ['U', URIError],
]);
export const errorTypes = [Error, ...errorsByTag.values()];

type ViewType = {
  readonly name: string;
  readonly BYTES_PER_ELEMENT?: number;
  new (buffer: ArrayBuffer, offset?: number, length?: number): ArrayBufferView;
};
declare const Float16Array: ViewType | undefined;

export const viewsByTag = new Map<string, ViewType>([
  ['B', Uint8Array],
  ['C', Uint8ClampedArray],
  ['b', Int8Array],
  ['W', Uint16Array],
  ['w', Int16Array],
  ['D', Uint32Array],
  ['d', Int32Array],
  ['f', Float32Array],
  ['F', Float64Array],
  ['Q', BigUint64Array],
  ['q', BigInt64Array],
  ['?', DataView],
]);
// An older browser lacks this type.
if (typeof Float16Array !== 'undefined') viewsByTag.set('h', Float16Array);
export const viewTypes: readonly ViewType[] = [...viewsByTag.values()];

export const viewFlags = { tracksLength: 1, resizable: 2 } as const;
export const arrayIndexMax = 2 ** 32 - 2;

export function isResizable(buffer: ArrayBufferLike): buffer is ArrayBuffer {
  return Reflect.get(buffer, 'resizable') === true;
}

const emojiPropertyCost = 64;
/** How far an index may exceed the number of properties before it counts as sparse. */
export const indexGapMax = 16;

/**
 * Makes the engine keep the items in a hash table, as it does once it has seen the highest index. Otherwise V8 allocates
 * every slot: 12 KB for the index 1,000, and 240 MB for a length of 30 million.
 */
export function makeSparse(target: object): void {
  Reflect.set(target, arrayIndexMax, 0);
  Reflect.deleteProperty(target, arrayIndexMax);
}

/**
 * Estimates the Unicode sets that the constructor builds, each in up to half a millisecond: one for a property, one for
 * a class that the flags `iv` fold, and many for a property of strings, such as `RGI_Emoji`.
 */
export function regExpCost(source: string, flags: string): number {
  const count = (pattern: RegExp): number => source.match(pattern)?.length ?? 0;
  if (!flags.includes('v')) return flags.includes('u') ? count(/\\p/gi) : 0;
  const sets = count(flags.includes('i') ? /\\[pdsw]|\[|--|&&/gi : /\\p/gi);
  return sets + emojiPropertyCost * count(/\\p\{(?:RGI|Basic)_/g);
}

/** Ends the bits that `kvorum/deno-kv` appends to a value with Buffers. See client/deno-kv/buffers.ts. */
export const buffersMark = '\0Buffers';

/**
 * Reads the usual value several times faster than deserialize.ts: a value made of objects, arrays, dates and JSON's
 * scalars. It gives up on anything else, damage included, so the other readers alone decide what is an error.
 */
import { fromCodeUnits, latin1Of } from '../../base/byte-arrays.ts';
import { tags, versionMax, versionMin } from './format.ts';

export const notPlain: unique symbol = Symbol('notPlain');

/** One call into the runtime converts the strings in this many bytes. V8 may keep that text while one of them is in use. */
const textBytes = 512;
/** The other readers convert a longer string faster. */
const utf16BytesMax = 1024;
const nameLengthMax = 64;
const depthMax = 32;
const shapesMax = 1024;
/** A value with more is probably a dictionary, whose names do not repeat. */
const newShapesPerValueMax = 4;

/** A sequence of field names that an earlier object had, and so are known to be distinct and safe to assign. */
type Shape = {
  readonly name: string;
  /** The last name, with its tag and length. */
  readonly encoded: Uint8Array;
  readonly longer: Map<string, Shape>;
  /** The longer shape that was found last. */
  likely: Shape | undefined;
};

const codeOf = (tag: string): number => tag.charCodeAt(0);
const versionTag = codeOf(tags.version);
const latin1Tag = codeOf(tags.latin1);
const objectEndTag = codeOf(tags.objectEnd);
const denseEndTag = codeOf(tags.denseArrayEnd);
const sparseEndTag = codeOf(tags.sparseArrayEnd);
const noBytes: Uint8Array = new Uint8Array();
const double = new DataView(new ArrayBuffer(8));

let emptyShape = newShape('', noBytes);
let shapeCount = 0;

/** The value being read. A reader object for each value would cost more than its fields. */
const input = { bytes: noBytes, at: 0, text: '', textStart: 0, newShapes: 0 };

/** Returns `notPlain`, or a value that shares no memory with `bytes`. */
export function readPlain(bytes: Uint8Array): unknown {
  const version = bytes[1] ?? 0;
  const isKnown = bytes[0] === versionTag && version >= versionMin && version <= versionMax;
  if (!isKnown) return notPlain;
  input.bytes = bytes;
  input.text = '';
  input.textStart = 0;
  input.at = 2;
  input.newShapes = 0;
  const value = readValue(0);
  input.bytes = noBytes;
  // This also finds every read beyond the end.
  return input.at === bytes.length ? value : notPlain;
}

function readValue(depth: number): unknown {
  switch (String.fromCharCode(readByte())) {
    case tags.latin1:
      return readLatin1();
    case tags.int32: {
      const zigzag = readUint32();
      return (zigzag >>> 1) ^ -(zigzag & 1);
    }
    case tags.object:
      return depth < depthMax ? readObject(depth + 1) : notPlain;
    case tags.denseArray:
      return depth < depthMax ? readArray(depth + 1, denseEndTag) : notPlain;
    case tags.sparseArray:
      return depth < depthMax ? readArray(depth + 1, sparseEndTag) : notPlain;
    case tags.double:
      return readDouble();
    case tags.true:
      return true;
    case tags.false:
      return false;
    case tags.null:
      return null;
    case tags.undefined:
      return undefined;
    case tags.date:
      return new Date(readDouble());
    case tags.utf16:
      return readUtf16();
    case tags.padding:
      return readByte() === codeOf(tags.utf16) ? readUtf16() : notPlain;
    default:
      return notPlain;
  }
}

function readObject(depth: number): unknown {
  const object: Record<string, unknown> = {};
  let shape: Shape | undefined = emptyShape;
  let count = 0;
  for (; input.bytes[input.at] !== objectEndTag; count += 1) {
    shape = acceptLikely(shape) ?? readName(shape, object);
    if (shape === undefined) return notPlain;
    const value = readValue(depth);
    if (value === notPlain) return notPlain;
    object[shape.name] = value;
  }
  input.at += 1;
  return readUint32() === count ? object : notPlain;
}

function acceptLikely({ likely }: Shape): Shape | undefined {
  if (likely === undefined) return undefined;
  const { bytes, at } = input;
  const { encoded } = likely;
  const { length } = encoded;
  for (let offset = 0; offset < length; offset += 1)
    if (bytes[at + offset] !== encoded[offset]) return undefined;
  input.at = at + length;
  return likely;
}

/** Returns the shape that `object` has with the next field. */
function readName(shape: Shape, object: object): Shape | undefined {
  const { bytes, at } = input;
  if (readByte() !== latin1Tag) return undefined;
  const name = readLatin1();
  if (input.at > bytes.length || name.length > nameLengthMax) return undefined;
  shape.likely = shape.longer.get(name);
  if (shape.likely !== undefined) return shape.likely;
  // An inherited property could intercept the assignment, and an index could allocate a large array.
  if (name in object || Number(name) > 0 || ++input.newShapes > newShapesPerValueMax)
    return undefined;
  if (++shapeCount % shapesMax === 0) emptyShape = newShape('', noBytes);
  shape.likely = newShape(name, new Uint8Array(bytes.subarray(at, input.at)));
  shape.longer.set(name, shape.likely);
  return shape.likely;
}

function newShape(name: string, encoded: Uint8Array): Shape {
  return { name, encoded, longer: new Map(), likely: undefined };
}

/** V8 writes an array as sparse if it ever had holes, as the results of `map` often had. */
function readArray(depth: number, endTag: number): unknown {
  const isSparse = endTag === sparseEndTag;
  const length = readUint32();
  const array: unknown[] = [];
  while (array.length < length) {
    if (isSparse && readValue(depth) !== array.length) return notPlain;
    const item = readValue(depth);
    if (item === notPlain) return notPlain;
    array.push(item);
  }
  const propertyCount = isSparse ? length : 0;
  const isWhole =
    readByte() === endTag && readUint32() === propertyCount && readUint32() === length;
  return isWhole ? array : notPlain;
}

function readLatin1(): string {
  const length = readLength();
  const { bytes, at } = input;
  input.at += length;
  if (input.at > input.textStart + input.text.length) {
    const isShort = bytes.length <= textBytes;
    input.textStart = isShort ? 0 : at;
    input.text = latin1Of(isShort ? bytes : bytes.subarray(at, at + Math.max(length, textBytes)));
  }
  return input.text.slice(at - input.textStart, input.at - input.textStart);
}

function readUtf16(): string | typeof notPlain {
  const length = readLength();
  if (length % 2 !== 0 || length > utf16BytesMax) return notPlain;
  const units: number[] = [];
  while (2 * units.length < length) units.push(readByte() | (readByte() << 8));
  return fromCodeUnits(units);
}

/** An excessive length is cut to a length that still reaches beyond the end. */
function readLength(): number {
  return Math.min(readUint32(), input.bytes.length);
}

function readDouble(): number {
  for (let offset = 0; offset < 8; offset += 1) double.setUint8(offset, readByte());
  return double.getFloat64(0, true);
}

/** A number of over 32 bits moves the position beyond the end. */
function readUint32(): number {
  let value = 0;
  for (let shift = 0; ; shift += 7) {
    const byte = readByte();
    if (shift === 28 && byte > 0xf) input.at += input.bytes.length;
    value |= (byte & 0x7f) << shift;
    if (byte < 0x80) return value >>> 0;
  }
}

function readByte(): number {
  return input.bytes[input.at++] ?? 0;
}

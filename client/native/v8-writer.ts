/**
 * Serializes a value as Deno KV does, but throws where Deno would acknowledge a value and lose its contents. The runtime's
 * own V8 comes first, because it is faster than the portable codec and recognizes proxies and host objects.
 */
import { isProxy } from 'node:util/types';
import { Serializer } from 'node:v8';
import { classOf, isBlob } from '../../base/realms.ts';
import {
  isPartial,
  tags,
  toCommonVersion,
  viewsByTag,
  writePlain,
} from '../../api/values/index.ts';
import { denoSerializer } from '../internal/deno-runtime.ts';
import { objectsIn } from './lost-contents.ts';
import { withOwnBytes } from './own-bytes.ts';

/** How a `URL` and its like come out. */
const emptyObject = Buffer.of(0x6f, 0x7b, 0x00);
/** Node.js writes a `DOMException` as an error with only a stack, in either of V8's string encodings. */
const stackFrames = [Buffer.from('\n    at ', 'latin1'), Buffer.from('\n    at ', 'utf16le')];
const suspectInNode = [emptyObject, ...stackFrames];
const objectEndTag = tags.objectEnd.charCodeAt(0);
const hostObjectTag = tags.hostObject.charCodeAt(0);
const viewTag = tags.view.charCodeAt(0);
const viewTypeTags = new Set([...viewsByTag.keys()].map((tag) => tag.charCodeAt(0)));

/** Throws `TypeError` for a value that cannot be stored, such as a function or a `Blob`. */
export function serializeV8(value: unknown): Uint8Array {
  // Deno's own serializer needs no object of its own for each value.
  if (denoSerializer !== undefined) return toCommonVersion(writeInDeno(value, denoSerializer));
  return writePlain(value, isProxy) ?? toCommonVersion(writeInNode(value));
}

function writeInDeno(
  value: unknown,
  { serialize }: NonNullable<typeof denoSerializer>,
): Uint8Array {
  const bytes = serialize(value, { forStorage: true });
  // From the size of a pool on, the search would cost more than the walk.
  if (bytes.length < Buffer.poolSize && !isSuspectInDeno(bytes)) return bytes;
  for (const item of objectsIn(value))
    if (ArrayBuffer.isView(item) && isPartial(item))
      return serialize(withOwnBytes(value), { forStorage: true });
  return bytes;
}

/**
 * Looks for an empty object, one of Deno's host objects, or a view. Other data rarely looks like these, and then costs
 * only a walk. In Deno, this loop is faster than `Buffer.includes`.
 */
function isSuspectInDeno(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at += 1) {
    const byte = bytes[at];
    if (byte === objectEndTag && bytes[at + 1] === 0) return true;
    if (byte === hostObjectTag && bytes[at + 1] === 0xff) return true;
    if (byte !== viewTag || !viewTypeTags.has(bytes[at + 1] ?? 0)) continue;
    // A view goes on with two varints, whose last bytes are below 128, and with flags below 4.
    let next = at + 2;
    for (let varints = 0; varints < 2; next += 1) if ((bytes[next] ?? 0) < 128) varints += 1;
    if ((bytes[next] ?? 0) < 4) return true;
  }
  return false;
}

function writeInNode(value: unknown): Uint8Array {
  const firstPass = new PlainSerializer({ skipsViews: true });
  const bytes = firstPass.serialize(value);
  // Most values need no second walk.
  if (suspectInNode.some((mark) => bytes.includes(mark))) objectsIn(value);
  if (!firstPass.hasViews) return bytes;
  // The second pass writes views in V8's own form, as Deno does, which includes their whole backing store.
  return new PlainSerializer({ skipsViews: false }).serialize(
    firstPass.hasPartialViews ? withOwnBytes(value) : value,
  );
}

/** A method of `Serializer` that its type omits. */
type ViewsSetting = { _setTreatArrayBufferViewsAsHostObjects(isHost: boolean): void };

/** Throws `TypeError` for the same values as Deno. */
class PlainSerializer extends Serializer {
  hasViews = false;
  hasPartialViews = false;
  /** A field, because in Deno the base class has one, which would hide a method. */
  readonly _getDataCloneError = dataCloneError;

  constructor({ skipsViews }: { readonly skipsViews: boolean }) {
    super();
    const setting = this as unknown as ViewsSetting;
    setting._setTreatArrayBufferViewsAsHostObjects(skipsViews); // oxlint-disable-line no-underscore-dangle -- Node's name
  }

  serialize(value: unknown): Buffer {
    this.writeHeader();
    // In Deno, `writeValue` never returns true, so false means failure only where `null` returns true.
    if (!this.writeValue(value) && new Serializer().writeValue(null)) {
      throw new TypeError('Wasm modules cannot be stored');
    }
    return this.releaseBuffer();
  }

  _writeHostObject(object: object): void {
    if (!ArrayBuffer.isView(object)) {
      if (isBlob(object)) objectsIn(object);
      throw new TypeError('Unsupported object type');
    }
    if (classOf(object.buffer) === 'SharedArrayBuffer') {
      throw new Error('#<SharedArrayBuffer> could not be cloned.');
    }
    this.hasViews = true;
    this.hasPartialViews ||= isPartial(object);
  }
}

function dataCloneError(message: string): Error {
  return message.startsWith('#<SharedArrayBuffer>') ? new Error(message) : new TypeError(message);
}

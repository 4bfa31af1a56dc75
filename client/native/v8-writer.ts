/**
 * Serializes a value as Deno KV does, but throws where Deno would acknowledge a value and lose its contents. The runtime's
 * own V8 comes first, because it is faster than the portable codec and recognizes proxies and host objects.
 */
import { Serializer } from 'node:v8';
import { classOf, isBlob } from '../../base/realms.ts';
import { serialize as serializePortably, toCommonVersion } from '../../api/values/index.ts';
import { denoSerializer } from '../internal/deno-runtime.ts';
import { checkContents } from './lost-contents.ts';
import { withoutPools } from './pooled-buffers.ts';

/** How a `URL` and its like come out, and what begins one of Deno's host objects. */
const emptyObject = Buffer.of(0x6f, 0x7b, 0x00);
const hostObject = Buffer.of(0x5c, 0xff, 0xff, 0xff, 0xff, 0x0f);
/** What an error's stack contains, in either of V8's string encodings. */
const stackFrames = [Buffer.from('\n    at ', 'latin1'), Buffer.from('\n    at ', 'utf16le')];

/** Throws `TypeError` for a value that cannot be stored, such as a function or a `Blob`. */
export function serializeV8(value: unknown): Uint8Array {
  const bytes =
    denoSerializer === undefined ? writeInNode(value) : writeInDeno(value, denoSerializer);
  // Most values need no second walk.
  const isSuspect = includes(bytes, emptyObject) || (denoSerializer && includes(bytes, hostObject));
  if (isSuspect === true) checkContents(value);
  return toCommonVersion(bytes);
}

export function includes(bytes: Uint8Array, part: Buffer): boolean {
  const buffer = Buffer.isBuffer(bytes)
    ? bytes
    : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return buffer.includes(part);
}

function writeInDeno(
  value: unknown,
  { serialize }: NonNullable<typeof denoSerializer>,
): Uint8Array {
  const bytes = serialize(value, { forStorage: true });
  const mayHavePool = bytes.length >= Buffer.poolSize && checkContents(value).hasBuffers;
  return mayHavePool ? serialize(withoutPools(value), { forStorage: true }) : bytes;
}

function writeInNode(value: unknown): Uint8Array {
  const firstPass = new PlainSerializer({ skipsViews: true });
  const bytes = firstPass.serialize(value);
  // Node 20 writes an error's cause before its stack, and Deno reads only the opposite order.
  const hasStack = stackFrames.some((frame) => includes(bytes, frame));
  if (hasStack && checkContents(value).hasCauses) return serializePortably(value);
  if (!firstPass.hasViews) return bytes;
  // The second pass writes views in V8's own form, as Deno does, which includes their whole backing store.
  return new PlainSerializer({ skipsViews: false }).serialize(
    firstPass.hasBuffers ? withoutPools(value) : value,
  );
}

/** A method of `Serializer` that its type omits. */
type ViewsSetting = { _setTreatArrayBufferViewsAsHostObjects(isHost: boolean): void };

/** Throws `TypeError` for the same values as Deno. */
class PlainSerializer extends Serializer {
  hasViews = false;
  hasBuffers = false;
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
      if (isBlob(object)) checkContents(object);
      throw new TypeError('Unsupported object type');
    }
    if (classOf(object.buffer) === 'SharedArrayBuffer') {
      throw new Error('#<SharedArrayBuffer> could not be cloned.');
    }
    this.hasViews = true;
    this.hasBuffers ||= Buffer.isBuffer(object);
  }
}

function dataCloneError(message: string): Error {
  return message.startsWith('#<SharedArrayBuffer>') ? new Error(message) : new TypeError(message);
}

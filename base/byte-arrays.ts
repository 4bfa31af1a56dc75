/** Byte arrays in any runtime. Where `Buffer` exists they are Buffers, whose pool makes small ones much cheaper. */

type ViewClass = new (memory: ArrayBufferLike, offset: number, length: number) => Uint8Array;
type Pooled = {
  allocUnsafe(length: number): Uint8Array;
  allocUnsafeSlow(length: number): Uint8Array;
  from(text: string, encoding: Encoding): Uint8Array;
  from(memory: ArrayBufferLike, offset: number, length: number): Printable;
  isBuffer(value: unknown): value is Printable;
  compare(one: Uint8Array, other: Uint8Array): number;
  [Symbol.species]?: ViewClass;
};
type Encoding = 'hex' | 'base64' | 'utf8' | 'latin1';
type Printable = { toString(encoding: Encoding): string; toJSON(): unknown };

const runtime: { Buffer?: Pooled; Object: unknown } = globalThis;
/** A web page may have an old polyfill, which refuses plain byte arrays. */
const pooled = runtime.Buffer && 'copyBytesFrom' in runtime.Buffer ? runtime.Buffer : undefined;

/** The caller must overwrite every byte. */
export function allocate(length: number): Uint8Array {
  return pooled === undefined ? new Uint8Array(length) : pooled.allocUnsafe(length);
}

/**
 * For bytes that live long, such as the request and the last message of a stream. Returns a copy if `bytes` is a part of a
 * larger buffer: a few bytes from Node.js's pool would keep all of its 64 KiB alive. A smaller pool would not
 * help a client or an embedded node, whose process is not ours.
 */
export function owned(bytes: Uint8Array): Uint8Array {
  const { length } = bytes;
  if (bytes.buffer.byteLength <= length + length / 8) return bytes;
  const copy = pooled?.allocUnsafeSlow(length) ?? new Uint8Array(length);
  copy.set(bytes);
  return copy;
}

/** Makes a view at a fifth of the cost of `subarray`. */
export const ByteView: ViewClass = pooled?.[Symbol.species] ?? Uint8Array;

export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  const bytes = allocate(parts.reduce((length, part) => length + part.length, 0));
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return bytes;
}

/** Bytewise order: negative if `one` sorts first, and 0 if they are equal. */
export function compareBytes(one: Uint8Array, other: Uint8Array): number {
  if (pooled !== undefined) return pooled.compare(one, other);
  let at = 0;
  while (at < one.length && one[at] === other[at]) at += 1;
  return (one[at] ?? -1) - (other[at] ?? -1);
}

function nativeText(bytes: Uint8Array, encoding: Encoding): string | undefined {
  if (pooled?.isBuffer(bytes) === true) return bytes.toString(encoding);
  return pooled?.from(bytes.buffer, bytes.byteOffset, bytes.length).toString(encoding);
}

export function hexOf(bytes: Uint8Array): string {
  return (
    nativeText(bytes, 'hex') ??
    bytes.reduce((text, byte) => text + byte.toString(16).padStart(2, '0'), '')
  );
}

/** The caller validates `text`. */
export function bytesOfHex(text: string): Uint8Array {
  return (
    pooled?.from(text, 'hex') ??
    Uint8Array.from(text.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16))
  );
}

/** Returns one character for each byte. */
export function latin1Of(bytes: Uint8Array): string {
  return nativeText(bytes, 'latin1') ?? fromCodeUnits(bytes);
}

/** Arguments go on the stack. */
const charactersPerCall = 1024;

/** `TextDecoder` would replace lone surrogates, and takes Latin-1 for Windows-1252. */
export function fromCodeUnits(units: Uint8Array | Uint16Array | readonly number[]): string {
  let text = '';
  for (let at = 0; at < units.length; at += charactersPerCall) {
    const isWhole = units.length <= charactersPerCall;
    const chunk = isWhole ? units : units.slice(at, at + charactersPerCall);
    text += String(Reflect.apply(String.fromCharCode, undefined, chunk));
  }
  return text;
}

/** The standard alphabet, with padding. */
export function base64Of(bytes: Uint8Array): string {
  return nativeText(bytes, 'base64') ?? btoa(latin1Of(bytes));
}

/** Reads the standard and the URL-safe alphabet. Malformed text gives arbitrary bytes, not an error. */
export function bytesOfBase64(text: string): Uint8Array {
  if (pooled !== undefined) return pooled.from(text, 'base64');
  const standard = text.replaceAll('-', '+').replaceAll('_', '/');
  const digits = standard.replaceAll(/[^\w+/]/g, '');
  const decoded = atob(digits.length % 4 === 1 ? digits.slice(0, -1) : digits);
  return Uint8Array.from(decoded, (character) => character.charCodeAt(0));
}

/** A lone surrogate becomes U+FFFD. */
export function encodeUtf8(text: string): Uint8Array {
  return pooled?.from(text, 'utf8') ?? new TextEncoder().encode(text);
}

/** Returns false if the text has half of a surrogate pair, which UTF-8 turns into U+FFFD. */
export function isWellFormed(text: string): boolean {
  return !/\p{Cs}/u.test(text);
}

const utf8 = /* @__PURE__ */ new TextDecoder('utf-8', { ignoreBOM: true });

/** A malformed sequence becomes U+FFFD. */
export function decodeUtf8(bytes: Uint8Array): string {
  return utf8.decode(bytes);
}

/** FNV-1a folded to 30 bits, so that V8 stores it unboxed. Not collision resistant. */
export function fingerprintOf(bytes: Uint8Array): number {
  let hash = 0x81_1c_9d_c5 | 0;
  for (let at = 0; at < bytes.length; at += 1)
    hash = Math.imul(hash ^ (bytes[at] ?? 0), 0x1_00_01_93);
  return (hash ^ (hash >>> 30)) & 0x3f_ff_ff_ff;
}

export function hasBytesAt(bytes: Uint8Array, part: Uint8Array, start: number): boolean {
  for (let at = 0; at < part.length; at += 1) if (bytes[start + at] !== part[at]) return false;
  return true;
}

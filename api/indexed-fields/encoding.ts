/** Encodes a field as `encodeKey` does, but leaves neither UTF-8 nor the sign of NaN to the runtime (Y-2). */
import { encodeKey, indexKeyBytesMax } from '../model/index.ts';
import type { KeyPart } from '../model/index.ts';
import { allocate, latin1Of } from '../../base/byte-arrays.ts';

/** V8 reads every stored NaN as this one. */
const nanText = '\x21\xff\xf8\0\0\0\0\0\0';
/** A key part holds a magnitude of 255 bytes. */
const bigintEnd = 1n << 2040n;

/** Returns undefined, in constant time, for a part that no key can hold. */
export function encodeField(part: KeyPart): string | undefined {
  if (typeof part === 'string' || typeof part === 'object') {
    if (part.length > indexKeyBytesMax) return undefined;
    const text = typeof part === 'string' ? `\x02${utf8TextOf(part)}` : `\x01${latin1Of(part)}`;
    return `${text.replaceAll('\0', '\0\xff')}\0`;
  }
  if (typeof part === 'bigint' && (part >= bigintEnd || part <= -bigintEnd)) return undefined;
  return Number.isNaN(part) ? nanText : String.fromCharCode(...encodeKey([part]));
}

/** Returns UTF-8 with one character for each byte. A lone surrogate becomes U+FFFD. */
export function utf8TextOf(text: string): string {
  if (!/[\u0080-\uFFFF]/.test(text)) return text;
  const bytes = allocate(3 * text.length);
  let end = 0;
  for (let at = 0; at < text.length; at += 1) {
    let code = text.codePointAt(at) ?? 0;
    if (code > 0xff_ff) at += 1;
    else if (code >= 0xd8_00 && code <= 0xdf_ff) code = 0xff_fd;
    let following = Number(code > 0x7f) + Number(code > 0x7_ff) + Number(code > 0xff_ff);
    bytes[end++] = following === 0 ? code : (0xff_80 >> following) | (code >> (6 * following));
    while (following-- > 0) bytes[end++] = 0x80 | ((code >> (6 * following)) & 0x3f);
  }
  return latin1Of(bytes.subarray(0, end));
}

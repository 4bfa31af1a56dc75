import { encodeKey, type KeyOutcome, type KeyPart } from '../../api/model/index.ts';
import { compareBytes, decodeUtf8, hexOf } from '../../base/byte-arrays.ts';

/**
 * The build puts this in place of `decodeKey` of api/model/key-codec.ts, which describes the format. It is a quarter of
 * the size and slower, because it validates each part by encoding it again.
 */
export function decodeKey(bytes: Uint8Array): KeyOutcome {
  const parts: KeyPart[] = [];
  for (let at = 0; at < bytes.length;) {
    const part = firstPart(new Uint8Array(bytes.subarray(at)));
    const encoded = encodeKey([part]);
    const stored = bytes.subarray(at, (at += encoded.length));
    // Some engines do not keep the sign of a NaN.
    if (Number.isNaN(part) ? at > bytes.length : compareBytes(encoded, stored)) {
      return { kind: 'invalid', message: hexOf(bytes) };
    }
    parts.push(part);
  }
  return { kind: 'key', parts };
}

/** Returns an arbitrary part for malformed bytes. */
function firstPart(bytes: Uint8Array): KeyPart {
  const [tag = 0, next = 0] = bytes;
  if (tag < 3) {
    const end = bytes.findIndex((byte, at) => !byte && bytes[at + 1] !== 0xff);
    const body = bytes.subarray(1, end).filter((_, before) => bytes[before]);
    return tag < 2 ? body : decodeUtf8(body);
  }
  if (tag > 0x21) return tag > 0x26;
  if (tag > 0x20) {
    const bits = new Uint8Array(8).map(
      (_, at) => (bytes[at + 1] ?? 0) ^ (next < 0x80 ? 0xff : at ? 0 : 0x80),
    );
    return new DataView(bits.buffer).getFloat64(0);
  }
  const mask = tag < 0x14 ? 0xff : 0;
  const length = Math.abs(tag - 0x14);
  const body = length > 8 ? bytes.subarray(2, 2 + (next ^ mask)) : bytes.subarray(1, 1 + length);
  const magnitude = BigInt(`0x0${hexOf(body.map((byte) => byte ^ mask))}`);
  return mask ? -magnitude : magnitude;
}

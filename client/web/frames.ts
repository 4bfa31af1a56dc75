/** Reads and writes the bodies of gRPC-Web. A frame has a flag byte, a length of 4 bytes, and a message or the status. */
import { bytesOfBase64, concatBytes, decodeUtf8, owned } from '../../base/byte-arrays.ts';
import type { CallEnd } from '../../base/call-end.ts';
import type { OnBytes } from '../core/link-pace.ts';

const prefixBytes = 5;
const statusFlag = 0x80;
const frameBytesMax = 64 * 1024 * 1024;

type Status = Extract<CallEnd, { readonly kind: 'responded' }>;

export function frameOf(message: Uint8Array): Uint8Array {
  const frame = new Uint8Array(prefixBytes + message.length);
  new DataView(frame.buffer).setUint32(1, message.length);
  frame.set(message, prefixBytes);
  return frame;
}

/** Yields the messages, and returns the status. Throws if the body ends without one, or is malformed. */
export async function* readFrames(
  body: ReadableStream<Uint8Array>,
  onBytes?: OnBytes,
): AsyncGenerator<Uint8Array, Status, undefined> {
  const reader = body.getReader();
  let rest: Uint8Array = new Uint8Array();
  const take = async (count: number): Promise<Uint8Array> => {
    const chunks = [rest];
    for (let { length } = rest; length < count;) {
      const { value } = await reader.read();
      if (!value) throw new Error('the response ended early');
      chunks.push(value);
      length += value.length;
      onBytes?.(true);
    }
    const bytes = chunks.length > 1 ? owned(concatBytes(chunks)) : rest;
    rest = bytes.subarray(count);
    return bytes.subarray(0, count);
  };
  for (;;) {
    const [flag = 0, ...digits] = await take(prefixBytes);
    const length = digits.reduce((sum, digit) => sum * 256 + digit);
    if (flag & ~statusFlag || length > frameBytesMax)
      throw new Error('the response is not gRPC-Web');
    const payload = await take(length);
    if (rest.length === 0) onBytes?.(false);
    if (flag) {
      // Deno holds a resource until the end of the body is read, and its tests report that as a leak.
      reader.read().catch(() => undefined);
      return statusOf(decodeUtf8(payload));
    }
    yield payload;
  }
}

function statusOf(lines: string): Status {
  const field = (name: string): string =>
    new RegExp(`^grpc-${name}: ?(.*)`, 'm').exec(lines)?.[1] ?? '';
  return {
    kind: 'responded',
    code: Number.parseInt(field('status'), 10),
    message: decodeURIComponent(field('message')),
    details: bytesOfBase64(field('status-details-bin')),
  };
}

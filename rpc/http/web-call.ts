/**
 * One gRPC-Web call, whose response is a plain HTTP body. Each frame is a flag byte, a 4-byte length and
 * a payload. The last frame has the status, so the call needs neither HTTP/2 nor trailers.
 */
import { owned } from '../../base/byte-arrays.ts';
import type { CallFailure } from '../../net/index.ts';
import { releasing } from '../kvconnect/releasing.ts';
import type { PulledCall } from '../relay/pulled-call.ts';
import type { HttpResponse } from './http-port.ts';

const contentType = 'application/grpc-web+proto';
const prefixBytes = 5;
const statusFlag = 0x80;

/** Returns the message of a request, or undefined unless the body is exactly one uncompressed message. */
export function unframe(body: Uint8Array): Buffer | undefined {
  const bytes = Buffer.from(body.buffer, body.byteOffset, body.length);
  const isOne =
    bytes.length >= prefixBytes &&
    bytes[0] === 0 &&
    bytes.readUInt32BE(1) === bytes.length - prefixBytes;
  return isOne ? bytes.subarray(prefixBytes) : undefined;
}

export function failureResponse(failure: CallFailure): HttpResponse & { readonly body: Buffer } {
  return { status: 200, contentType, body: statusFrame(failure) };
}

function frame(flag: number, payload: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(prefixBytes + payload.length);
  bytes[0] = flag;
  bytes.writeUInt32BE(payload.length, 1);
  bytes.set(payload, prefixBytes);
  return bytes;
}

function statusFrame({ code, message, details }: CallFailure): Buffer {
  // A lone surrogate, as in a name that was cut short, cannot be percent-encoded.
  const wellFormed = Buffer.from(message).toString();
  const lines = [`grpc-status: ${code}`];
  if (message !== '') lines.push(`grpc-message: ${encodeURIComponent(wellFormed)}`);
  if (details) lines.push(`grpc-status-details-bin: ${Buffer.from(details).toString('base64')}`);
  return frame(statusFlag, Buffer.from(`${lines.join('\r\n')}\r\n`));
}

const succeeded = statusFrame({ code: 0, message: '' });

/**
 * Responds as soon as the handler writes or ends. The HTTP server applies the quotas: it replaces or aborts a response that
 * exceeds them.
 */
export async function responseOf(
  call: PulledCall,
  signal: AbortSignal,
  isLongLived = false,
): Promise<HttpResponse> {
  const status = (): Buffer => (call.failure ? statusFrame(call.failure) : succeeded);
  // Not `close`: the request counts against the quotas until its handler has ended.
  if (signal.aborted) call.cancel();
  else signal.addEventListener('abort', () => call.cancel());
  let next = await call.take();
  if (next?.onSent === undefined) {
    const body = next ? Buffer.concat([frame(0, next.bytes), succeeded]) : status();
    return { status: 200, contentType, body };
  }
  call.closeOn(signal);
  async function* chunks(): AsyncGenerator<Uint8Array, void, undefined> {
    for (; next !== undefined; next = await call.take()) {
      yield owned(frame(0, next.bytes));
      next.onSent?.();
      // An idle stream must not retain its last message.
      next = undefined;
    }
    yield status();
  }
  const body = releasing(chunks(), () => call.close());
  const onDraining = isLongLived ? () => call.drain() : undefined;
  return { status: 200, contentType, body, onDraining };
}

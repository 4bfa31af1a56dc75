/**
 * Writes a response stream with backpressure: the next message is produced when the previous one has been sent. A slow
 * client holds one message, and a stalled one fails after `listStallMs`.
 */
import type { Clock } from '../../base/clock.ts';
import { isBytes } from '../../base/realms.ts';
import { afterStall } from '../../base/timeouts.ts';
import {
  OverloadedError,
  SlowReaderError,
  listStallMs,
  unreadResponsesMessage,
} from '../../api/index.ts';
import type { ServerCall } from '../../net/index.ts';
import { encodeResponse } from '../codec/messages.ts';

/** A message marked `last` is sent in one write with the trailers, under the limits of a unary response. */
export type StreamedMessage = Uint8Array | { readonly last: Uint8Array };

export function isLast(message: object): message is { readonly last: Uint8Array } {
  return 'last' in message && isBytes(message.last);
}

export function bytesOfMessage(message: StreamedMessage): Uint8Array {
  return isBytes(message) ? message : message.last;
}

export type StreamWriterDeps = {
  readonly clock: Clock;
  readonly method: Parameters<typeof encodeResponse>[0];
  /** Called before the client can learn that a stream without a `last` message has ended. */
  readonly onEnding?: () => void;
  /** Called before each message. Throws if the client is no longer authorized. */
  readonly checkAccess?: (message: object) => void;
  /** Called if the client leaves while the generator is waiting, which it may do indefinitely. */
  readonly onGone?: () => void;
};

/**
 * Resolves when all messages are written and the call is ended, or the client has left. Rejects with what `messages` or
 * `checkAccess` throws, or with a `KvorumError` for a slow client; the caller must then fail the call. Always closes
 * `messages`.
 */
export async function writeStream(
  call: ServerCall,
  messages: AsyncGenerator<object, void, undefined>,
  deps: StreamWriterDeps,
): Promise<void> {
  call.onCancelled = deps.onGone;
  // `onCancelled` does not fire for an earlier cancellation.
  if (call.isCancelled) deps.onGone?.();
  for await (const message of messages) {
    deps.checkAccess?.(message);
    if (call.isCancelled) break;
    if (isLast(message)) {
      if (call.tryRespond(message.last)) return;
      throw new OverloadedError(unreadResponsesMessage);
    }
    const sent = await sendMessage(call, encodeResponse(deps.method, message), deps);
    if (sent === 'cancelled') break;
    if (sent === 'refused') throw new OverloadedError(unreadResponsesMessage);
    if (sent === 'stalled') {
      throw new SlowReaderError(`the client read nothing for ${listStallMs} ms`);
    }
  }
  deps.onEnding?.();
  call.end();
}

async function sendMessage(
  call: ServerCall,
  message: Uint8Array,
  { clock, onGone }: StreamWriterDeps,
): Promise<'sent' | 'cancelled' | 'stalled' | 'refused'> {
  return await new Promise((resolve) => {
    const timer = afterStall(clock, listStallMs, call, () => {
      resolve('stalled');
    });
    const settle = (how: 'sent' | 'cancelled' | 'refused'): void => {
      timer.cancel();
      call.onCancelled = onGone;
      resolve(how);
    };
    call.onCancelled = () => settle('cancelled');
    if (!call.tryWrite(message, () => settle('sent'))) settle('refused');
  });
}

/** Tells a slow client from a stalled one. The calls of a connection share its link, so progress is per connection. */
import type { Socket } from 'node:net';

/** Fewer bytes are no progress, so a client cannot hold its calls open with a trickle. */
const stepBytes = 16_384;

export class LinkProgress {
  readonly #stepMsMax: number;
  #bytes = 0;
  #steppedMs = -Infinity;

  constructor(stepMsMax: number) {
    this.#stepMsMax = stepMsMax;
  }

  add(bytes: number, nowMs: number): void {
    this.#bytes += bytes;
    if (this.#bytes < stepBytes) return;
    this.#bytes = 0;
    this.#steppedMs = nowMs;
  }

  isMoving(nowMs: number): boolean {
    return nowMs - this.#steppedMs < this.#stepMsMax;
  }
}

/** Counts only output that had to wait for the client. */
export class OutputProgress extends LinkProgress {
  /** As of the last sweep, if the socket had a backlog then. */
  #sentBytes: number | undefined = undefined;

  constructor(unreadMsMax: number) {
    // Less than the timeout, so that the bytes that first fill the client's buffers do not extend it.
    super((2 * unreadMsMax) / 3);
  }

  sweep(socket: Socket, nowMs: number): void {
    if (this.#sentBytes !== undefined) this.add(sentBytesOf(socket) - this.#sentBytes, nowMs);
    this.#sentBytes = socket.writableLength > 0 ? sentBytesOf(socket) : undefined;
  }
}

type Handle = { bytesWritten?: number; writeQueueSize?: number; _parent?: Handle };

/** Returns the bytes that the kernel has taken. Only the TCP handle, which is private, shows a part of a write. */
function sentBytesOf(socket: Socket & { _handle?: Handle | null }): number {
  const { _handle: handle } = socket;
  const { _parent: tcp = handle } = handle ?? {};
  return (tcp?.bytesWritten ?? 0) - (tcp?.writeQueueSize ?? 0);
}

/**
 * One end of the stream Relay. It batches the frames of a turn, and keeps at most a window of them in transit. The rest
 * wait here, where databases take turns, and not in the buffers that the peer port shares with Raft.
 */
import { limits, PeerProtocolError } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';
import { capacityOf, type FairShare } from '../../base/fair-share.ts';
import { FrameKind, RelayMessage } from '../../protos/gen/relay.ts';
import type { IRelayFrame, IRelayMessage, RelayFrame } from '../../protos/gen/relay.ts';
import { frameCostBytes, partBytes, windowBytes } from './limits.ts';

type MultiplexerDeps = {
  readonly clock: Clock;
  /** The cost of the waiting frames of all streams. The caller checks for room. */
  readonly unsent: FairShare;
  readonly write: (bytes: Uint8Array) => void;
  /** Sent with every message. */
  readonly status?: () => Omit<IRelayMessage, 'to' | 'frames' | 'credit'>;
  /** `data` is complete, and a copy. */
  readonly onFrame: (frame: RelayFrame, data: Buffer) => void;
};

function costOf({ data, open }: IRelayFrame): number {
  const headBytes = (open?.authorization?.length ?? 0) + (open?.choice?.length ?? 0);
  return frameCostBytes + headBytes + (data?.length ?? 0);
}

export class Multiplexer {
  readonly #deps: MultiplexerDeps;
  /** By database, in the order of their turns. */
  readonly #queues = new Map<number, IRelayFrame[]>();
  /** By call. */
  readonly #parts = new Map<number, Uint8Array[]>();
  #partsCost = 0;
  #window = windowBytes;
  #credit = 0;
  #isFlushDue = false;
  #isClosed = false;

  constructor(deps: MultiplexerDeps) {
    this.#deps = deps;
  }

  /** The frames of one database keep their order. The caller must not change `frame.data` afterwards. */
  send(database: number, frame: IRelayFrame): void {
    if (this.#isClosed) return;
    let { data } = frame;
    for (; data !== undefined && data.length > partBytes; data = data.subarray(partBytes))
      this.#enqueue(database, { id: frame.id, data: data.subarray(0, partBytes) });
    this.#enqueue(database, data === frame.data ? frame : { ...frame, data });
    this.#flushSoon();
  }

  /** Throws `PeerProtocolError`. */
  receive({ frames, credit }: RelayMessage): void {
    this.#window = Math.min(windowBytes, this.#window + credit);
    for (const frame of frames) {
      if (this.#isClosed) return;
      this.#credit += costOf(frame);
      const parts = this.#parts.get(frame.id) ?? [];
      if (frame.kind === FrameKind.FRAME_KIND_PART) {
        this.#partsCost += partBytes;
        if (
          frame.data.length !== partBytes ||
          this.#partsCost > capacityOf(limits.callBytesInFlightMax)
        )
          throw new PeerProtocolError('the parts of relayed messages exceed their limits');
        this.#parts.set(frame.id, [...parts, Buffer.from(frame.data)]);
      } else {
        this.#parts.delete(frame.id);
        this.#partsCost -= parts.length * partBytes;
        this.#deps.onFrame(frame, Buffer.concat([...parts, frame.data]));
      }
    }
    if (this.#queues.size > 0 || this.#owesCredit) this.#flushSoon();
  }

  /** Sends a message now, even without frames. */
  flush(): void {
    if (this.#isClosed) return;
    const frames: IRelayFrame[] = [];
    // A queue that is set again comes up again, after the others.
    for (const [database, queue] of this.#queues) {
      if (this.#window <= 0) break;
      let [count, cost] = [0, 0];
      for (const frame of queue) {
        frames.push(frame);
        count += 1;
        cost += costOf(frame);
        if (cost >= partBytes) break;
      }
      this.#window -= cost;
      this.#deps.unsent.add(database, -cost);
      this.#queues.delete(database);
      if (count < queue.length) this.#queues.set(database, queue.slice(count));
    }
    const message = { frames, credit: this.#credit, ...this.#deps.status?.() };
    this.#credit = 0;
    this.#deps.write(RelayMessage.encode(message).finish());
  }

  close(): void {
    this.#isClosed = true;
    for (const [database, queue] of this.#queues)
      for (const frame of queue) this.#deps.unsent.add(database, -costOf(frame));
    this.#queues.clear();
    this.#parts.clear();
  }

  get #owesCredit(): boolean {
    return this.#credit >= windowBytes / 4;
  }

  #enqueue(database: number, frame: IRelayFrame): void {
    const queue = this.#queues.get(database);
    if (queue === undefined) this.#queues.set(database, [frame]);
    else queue.push(frame);
    this.#deps.unsent.add(database, costOf(frame));
  }

  #flushSoon(): void {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    this.#deps.clock.soon(() => {
      this.#isFlushDue = false;
      if ((this.#queues.size > 0 && this.#window > 0) || this.#owesCredit) this.flush();
    });
  }
}

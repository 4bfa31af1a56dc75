/**
 * One end of the stream Relay. It batches the frames of a turn, and keeps at most a window of them in transit. The rest
 * wait here, in a fair queue of databases and users, and not in the buffers that the peer port shares with Raft.
 */
import { limits, PeerProtocolError } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';
import { capacityOf, type FairShare, type Party } from '../../base/fair-share.ts';
import { laneKeyOf, newLane, type Lane } from '../../base/fair-queue.ts';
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

/** The unsent frames of one message. */
type Unsent = { readonly party: Party; readonly frames: IRelayFrame[] };
/** A lane finishes one message before the next, so the receiver holds no more parts for many users than for one. */
type Queue = { readonly waiting: Lane<Unsent>; begun: Unsent | undefined };

function costOf({ data, open }: IRelayFrame): number {
  const headBytes = (open?.authorization?.length ?? 0) + (open?.choice?.length ?? 0);
  return frameCostBytes + headBytes + (data?.length ?? 0);
}

export class Multiplexer {
  readonly #deps: MultiplexerDeps;
  /** By lane, the next to be served first. */
  readonly #queues = new Map<number, Queue>();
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

  /** The frames of one party keep their order. The caller must not change `frame.data` afterwards. */
  send(party: Party, frame: IRelayFrame): void {
    if (this.#isClosed) return;
    const frames: IRelayFrame[] = [];
    let { data } = frame;
    for (; data !== undefined && data.length > partBytes; data = data.subarray(partBytes))
      frames.push({ id: frame.id, data: data.subarray(0, partBytes) });
    frames.push(data === frame.data ? frame : { ...frame, data });
    const key = laneKeyOf(party.database, party.user);
    const queue: Queue = this.#queues.get(key) ?? {
      waiting: newLane(party.user),
      begun: undefined,
    };
    queue.waiting.add({ party, frames }, party.user);
    this.#queues.set(key, queue);
    for (const each of frames) this.#deps.unsent.add(party.database, costOf(each), party.user);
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
    for (const [key, queue] of this.#queues) {
      if (this.#window <= 0) break;
      this.#window -= this.#takeQuantum(queue, frames);
      this.#queues.delete(key);
      if (queue.begun !== undefined || queue.waiting.size > 0) this.#queues.set(key, queue);
    }
    const message = { frames, credit: this.#credit, ...this.#deps.status?.() };
    this.#credit = 0;
    this.#deps.write(RelayMessage.encode(message).finish());
  }

  close(): void {
    this.#isClosed = true;
    for (const queue of this.#queues.values()) while (this.#takeQuantum(queue, []) > 0);
    this.#queues.clear();
    this.#parts.clear();
  }

  get #owesCredit(): boolean {
    return this.#credit >= windowBytes / 4;
  }

  /** Moves about `partBytes` to `taken`, and returns their cost. */
  #takeQuantum(queue: Queue, taken: IRelayFrame[]): number {
    let cost = 0;
    const take = (unsent: Unsent): void => {
      const { party, frames } = unsent;
      // Every frame but a message's last fills a quantum.
      for (const frame of frames.splice(0, 1)) {
        taken.push(frame);
        cost += costOf(frame);
        this.#deps.unsent.add(party.database, -costOf(frame), party.user);
      }
      queue.begun = frames.length > 0 ? unsent : undefined;
    };
    if (queue.begun !== undefined) take(queue.begun);
    if (cost >= partBytes) return cost;
    for (const unsent of queue.waiting) {
      queue.waiting.delete(unsent);
      take(unsent);
      if (cost >= partBytes) break;
    }
    return cost;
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

/**
 * Carries a page's watches, live lists and feeds to one URL in one request, because a browser has six connections to a host.
 *
 * To change its streams a request must be sent again, and each stream then resumes from its own position. So a new stream
 * begins in a second request, and joins the main request only once it has settled. A stream that keeps failing, or that is
 * soon closed, never restarts the main request.
 *
 * A WebSocket would extend our HTTP server and every proxy's configuration, and a separate call that adds a stream would have
 * to reach the same node. Only browsers share a request, because in workerd a response belongs to the request that fetched it.
 */
import { multiplexedCallsMax, requestBytesMax, watchKeepAliveMs } from '../../../api/limits.ts';
import type { Clock, Timer } from '../../../base/clock.ts';
import { cancelledError } from '../call-failures.ts';
import { LinkPace } from '../link-pace.ts';
import { SharedRequest, type SharedLink } from './shared-request.ts';
import { SharedStream } from './shared-stream.ts';
import type { Messages, StreamCall, StreamEnd } from './shared-stream.ts';

/** A stream has settled this long after its first message. A reader that fell behind is likely to do so again. */
const settleMs = { usual: 1000, afterFull: 60_000 };
/** A settled stream waits this long for the streams that began with it. */
const togetherMs = 250;
/** How long the node may serve a stream that was closed. Longer than `settleMs`, so that replacing a stream costs one restart. */
const staleMs = 2000;
/**
 * A restart repeats every watched state, so the main request is kept for a multiple of the time that it took to start. A
 * partitioned node starts slowly, and the maximum lets its keepalives report the partition.
 */
const kept = { factor: 10, msMin: 1000, msMax: watchKeepAliveMs + 1000 };
/** A restart that exceeded a limit of the node would do so again, so the main request takes in no stream for this long. */
const afterRefusalMs = 60_000;
/** The other half of a request is for framing. */
const groupBytesMax = requestBytesMax / 2;

export class Multiplexer {
  readonly #link: SharedLink;
  /** More than one only if the streams exceed the limits of a request. */
  #groups: StreamGroup[] = [];

  constructor(endpoint: string, clock: Clock) {
    const pace = new LinkPace(clock);
    this.#link = { endpoint, clock, pace, responseMs: 0, refusalCount: 0, unsharedUntil: 0 };
  }

  /** For all channels to the URL: the stream of one may wait behind the bytes of another. */
  get pace(): LinkPace {
    return this.#link.pace;
  }

  /** `alone` runs the stream in a request of its own, where a shared request is refused. */
  async *stream(call: StreamCall, alone: (signal: AbortSignal) => Messages): Messages {
    const { endpoint, clock } = this.#link;
    const isUnshared = (): boolean => clock.monotonic() < this.#link.unsharedUntil;
    for (let end: StreamEnd | undefined; end !== 'done';) {
      if (typeof end === 'object') throw end.error;
      if (call.signal?.aborted) throw cancelledError(endpoint, false);
      const stream: SharedStream = new SharedStream(call, end === 'full');
      const abort = new AbortController();
      const cancel = (): void => {
        abort.abort();
        stream.end({ error: cancelledError(endpoint, true) });
      };
      call.signal?.addEventListener('abort', cancel);
      try {
        if (isUnshared()) end = yield* whileTrue(isUnshared, alone(abort.signal));
        else {
          this.#add(stream);
          end = yield* stream.messages();
        }
      } finally {
        call.signal?.removeEventListener('abort', cancel);
        cancel();
      }
    }
  }

  #add(stream: SharedStream): void {
    this.#groups = this.#groups.filter(({ isEmpty }) => !isEmpty);
    let group = this.#groups.find((other) => other.hasRoom(stream));
    if (!group) this.#groups.push((group = new StreamGroup(this.#link)));
    group.add(stream);
  }
}

async function* whileTrue(
  isUnshared: () => boolean,
  messages: Messages,
): AsyncGenerator<Uint8Array, StreamEnd, undefined> {
  for await (const message of messages) {
    yield message;
    if (!isUnshared()) return 'unshared';
  }
  return 'done';
}

/** Streams that fit in one request. */
class StreamGroup {
  readonly #link: SharedLink;
  readonly #streams = new Set<SharedStream>();
  #requestBytes = 0;
  /** The main request, and at times a second. */
  #requests: SharedRequest[] = [];
  #timer: Timer | undefined;
  #isPlanDue = false;

  constructor(link: SharedLink) {
    this.#link = link;
  }

  get isEmpty(): boolean {
    return this.#streams.size === 0;
  }

  hasRoom({ requestBytes }: SharedStream): boolean {
    return (
      this.#streams.size < multiplexedCallsMax && this.#requestBytes + requestBytes <= groupBytesMax
    );
  }

  add(stream: SharedStream): void {
    this.#streams.add(stream);
    this.#requestBytes += stream.requestBytes;
    stream.onEnd = () => {
      this.#streams.delete(stream);
      this.#requestBytes -= stream.requestBytes;
      for (const request of this.#requests) request.leave(stream);
      this.#onChange();
    };
    this.#onChange();
  }

  /** Not a timer: in a hidden tab it would fire together with the timeout of the stream that waits for it. */
  readonly #onChange = (): void => {
    if (!this.#isPlanDue) this.#link.clock.soon(() => this.#plan());
    this.#isPlanDue = true;
  };

  /** Runs as a task of its own. By then every reader has moved its position past the messages that it took. */
  #plan(): void {
    const { clock } = this.#link;
    const now = clock.monotonic();
    this.#isPlanDue = false;
    this.#timer?.cancel();
    this.#dropEnded();
    if (this.#mergeAt() <= now) this.#merge(now);
    const second = this.#requests[1];
    const hasWaiting = this.#waiting().length > 0;
    if (second && (hasWaiting ? second.startedAt : cleanAt(second)) <= now) second.close();
    this.#dropEnded();
    if (this.#requests.length < 2) this.#requests.push(...this.#send(this.#waiting()));
    const nextAt = Math.min(this.#mergeAt(), cleanAt(this.#requests[1]));
    if (nextAt < Infinity) this.#timer = clock.after(Math.max(1, nextAt - now), this.#onChange);
  }

  /** When the main request should be sent again, to take in settled streams or to drop closed streams. */
  #mergeAt(): number {
    const [main, second] = this.#requests;
    if (!main) return Infinity;
    const keptMs = Math.max(kept.msMin, kept.factor * (main.startedAt - main.sentAt));
    const dueAt = Math.min(
      cleanAt(main),
      Math.max(offerAt(second), main.refusedAt + afterRefusalMs),
    );
    return Math.max(dueAt, main.startedAt + Math.min(keptMs, kept.msMax));
  }

  #merge(now: number): void {
    const [main, second] = this.#requests;
    main?.close();
    if (offerAt(second) <= now) second?.close();
    this.#dropEnded();
    const settled = this.#waiting().filter((stream) => settledAt(stream) <= now);
    this.#requests.unshift(...this.#send(settled));
  }

  #dropEnded(): void {
    this.#requests = this.#requests.filter(({ streams }) => streams.length > 0);
  }

  /** The streams without a request. The newest is first: it has the freshest token, and has nothing to show yet. */
  #waiting(): SharedStream[] {
    const carried = new Set(this.#requests.flatMap(({ streams }) => streams));
    return [...this.#streams].filter((stream) => !carried.has(stream)).toReversed();
  }

  #send(streams: readonly SharedStream[]): SharedRequest[] {
    const [first] = streams;
    return first ? [new SharedRequest(first.call, streams, this.#link, this.#onChange)] : [];
  }
}

function settledAt({ firstMessageAt, wasFull }: SharedStream): number {
  return firstMessageAt + (wasFull ? settleMs.afterFull : settleMs.usual);
}

/** When the second request has a stream for the main request. */
function offerAt(second: SharedRequest | undefined): number {
  if (!second) return Infinity;
  return Math.max(second.startedAt, Math.min(...second.streams.map(settledAt)) + togetherMs);
}

/** When a request should be sent again without the streams that were closed. */
function cleanAt(request: SharedRequest | undefined): number {
  return request ? Math.max(request.startedAt, request.staleAt + staleMs) : Infinity;
}

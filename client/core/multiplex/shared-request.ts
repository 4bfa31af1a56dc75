/** One `Web.Multiplex` request. Its streams are fixed, because `fetch` cannot add to a request that it has sent. */
import type { Clock, Timer } from '../../../base/clock.ts';
import { grpcCodes } from '../../../base/error-codes.ts';
import { MultiplexRequest, MultiplexResponse, Web } from '../../../protos/gen/web.ts';
import { idempotentAttemptMs } from '../attempt.ts';
import { deadlineError, statusError } from '../call-failures.ts';
import { KvorumCallError } from '../errors.ts';
import { afterSilence, type LinkPace } from '../link-pace.ts';
import type { SharedStream, StreamCall, StreamEnd } from './shared-stream.ts';

/** After this much silence, a request has started even though some stream has had no message. */
const startSilenceMs = 500;
/** Behind a load balancer, the next attempt may take a route that allows the request. */
const refusalsMax = 5;
/** How long streams then go alone, before they ask again. */
const unsharedMs = 30_000;

/** What all requests to one URL know. */
export type SharedLink = {
  readonly endpoint: string;
  readonly clock: Clock;
  readonly pace: LinkPace;
  /** How long the last request waited for its first response. */
  responseMs: number;
  /** Requests in a row for which `isUnserved` was true. */
  refusalCount: number;
  unsharedUntil: number;
};

export class SharedRequest {
  readonly sentAt: number;
  /** When every stream had its first message. Cancelling requests before that could starve a stream. */
  startedAt = Infinity;
  /** Since when the node serves a stream that the client has left. */
  staleAt = Infinity;
  /** When the node refused a stream that had run in an earlier request. */
  refusedAt = -Infinity;
  readonly #link: SharedLink;
  readonly #onChange: () => void;
  readonly #abort = new AbortController();
  /** By their position in the request. */
  readonly #streams: Map<number, SharedStream>;
  readonly #unanswered: Set<SharedStream>;
  #timer: Timer | undefined;

  /** The request has the token of `sender`. */
  constructor(
    sender: StreamCall,
    streams: readonly SharedStream[],
    link: SharedLink,
    onChange: () => void,
  ) {
    this.sentAt = link.clock.monotonic();
    this.#link = link;
    this.#onChange = onChange;
    this.#streams = new Map(streams.entries());
    this.#unanswered = new Set(streams);
    void this.#run(sender);
  }

  /** Empty once the request has ended. */
  get streams(): SharedStream[] {
    return [...this.#streams.values()];
  }

  /** Ignores the streams of other requests. */
  leave(stream: SharedStream): void {
    for (const [position, own] of this.#streams) {
      if (own !== stream) continue;
      this.#streams.delete(position);
      this.staleAt = Math.min(this.staleAt, this.#link.clock.monotonic());
      this.#onAnswered(stream);
    }
    if (this.#streams.size === 0) this.close();
  }

  /** Its streams stay open, and wait for another request. */
  close(): void {
    this.#streams.clear();
    this.#timer?.cancel();
    this.#abort.abort();
  }

  async #run(sender: StreamCall): Promise<void> {
    const link = this.#link;
    const { streams } = this;
    const { signal } = this.#abort;
    const calls = streams.map((stream) => ({
      path: stream.call.path,
      request: stream.restart(),
      caller: isSameCaller(stream.call, sender) ? undefined : stream.call.caller,
    }));
    const request = MultiplexRequest.encode({ calls }).finish();
    // A stream that was running would notice a frozen node only after three keepalives.
    if (streams.some(({ firstMessageAt }) => firstMessageAt < Infinity)) {
      this.#timer = afterSilence(link, idempotentAttemptMs + 2 * link.responseMs, () =>
        this.#end(this.streams, { error: deadlineError(link.endpoint, true) }),
      );
    }
    try {
      for await (const message of sender.send(Web.Multiplex.path, request, signal))
        if (!signal.aborted) this.#receive(MultiplexResponse.decode(message));
      this.#end(this.streams, 'done');
    } catch (error) {
      if (isUnserved(error)) this.#onUnserved();
      else {
        // The fault may be the sender's token, so the streams of other callers get their own attempt.
        const failed = this.streams.filter(({ call }) => isSameCaller(call, sender));
        this.#end(failed, { error });
      }
    }
  }

  #receive({ call: position, response, status }: MultiplexResponse): void {
    const link = this.#link;
    const now = link.clock.monotonic();
    if (!response && !status) {
      link.responseMs = now - this.sentAt;
      link.refusalCount = 0;
      this.#timer?.cancel();
      this.#timer = afterSilence(link, startSilenceMs, () => this.#start());
      return;
    }
    const stream = this.#streams.get(position);
    if (!stream) return;
    if (status && this.#unanswered.has(stream) && stream.firstMessageAt < Infinity)
      this.refusedAt = now;
    this.#onAnswered(stream);
    if (response) stream.push(response, now);
    if (!status) return;
    this.#streams.delete(position);
    if (status.code === grpcCodes.OK) stream.end('done');
    else stream.end({ error: statusError({ kind: 'responded', ...status }, link.endpoint) });
  }

  #onAnswered(stream: SharedStream): void {
    if (!this.#unanswered.delete(stream)) return;
    if (this.#unanswered.size === 0) this.#start();
    else this.#onChange();
  }

  #start(): void {
    this.#timer?.cancel();
    this.startedAt = this.#link.clock.monotonic();
    this.#onChange();
  }

  #onUnserved(): void {
    const link = this.#link;
    link.refusalCount = (link.refusalCount + 1) % refusalsMax;
    const isLast = link.refusalCount === 0;
    if (isLast) link.unsharedUntil = link.clock.monotonic() + unsharedMs;
    this.#end(isLast ? this.streams : [], 'unshared');
  }

  #end(streams: readonly SharedStream[], end: StreamEnd): void {
    this.close();
    for (const stream of streams) stream.end(end);
    this.#onChange();
  }
}

/** True for a proxy that passes only certain paths or small bodies. */
export function isUnserved(error: unknown): error is KvorumCallError {
  if (!(error instanceof KvorumCallError)) return false;
  const { grpcCode, httpStatus = 0 } = error;
  return grpcCode === grpcCodes.UNIMPLEMENTED || [403, 404, 413].includes(httpStatus);
}

function isSameCaller({ caller }: StreamCall, { caller: other }: StreamCall): boolean {
  return caller.authorization === other.authorization && caller.database === other.database;
}

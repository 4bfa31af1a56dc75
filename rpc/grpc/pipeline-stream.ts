/**
 * One pipelined stream. Starts requests in order, and batches the responses of one event loop turn into one message.
 * Each request is authorized like a call of its own: failing the whole stream would leave writes with unknown outcomes.
 *
 * A full stream applies backpressure instead of rejecting, since a rejection costs as much as a request. It starts no
 * further request, and the client's data waits in the HTTP/2 window, so its cost is bounded whatever the client does.
 */
import type { Clock, Timer } from '../../base/clock.ts';
import { nextTick } from '../../base/system.ts';
import type { FairShare, Party } from '../../base/fair-share.ts';
import { isPromise } from '../../base/realms.ts';
import {
  InvalidRequestError,
  OverloadedError,
  SlowReaderError,
  listStallMs,
  pipelineMessageBytesMax,
  pipelinedRequestBytesMax,
  pipelinedRequestsMax,
  pipelineSliceResponseBytes,
  pipelineSliceBytesMin,
  pipelineSliceMs,
  pipelineUnsentBytesMax,
  droppedResponseError,
} from '../../api/index.ts';
import { anonymousBounds } from '../../net/index.ts';
import type { CallFailure, CallHead, RequestSink, ServerCall } from '../../net/index.ts';
import type { Unary } from './routes.ts';
import {
  responseOf,
  encodeResponses,
  failureOf,
  fieldOf,
  PipelinedRequests,
  weightOf,
  type PipelinedResponse,
  type PipelinedRequest,
  type PipelineNode,
  type UnknownRequest,
  pipelinedMethods,
} from '../codec/pipeline-codec.ts';
import type { PipelineFailure } from '../../api/wire/index.ts';
import type { RequestMeter } from '../request-meter.ts';

/** Added to each request's size when a slice is measured, since even an empty request takes time. */
const requestCostBytes = 32;
/** The owner of the requests of streams whose database is not known. */
const noDatabase: Party = { database: -1, user: undefined };
/** The limit on unread rejections for a client without a valid token. */
const anonymousUnsentBytesMax = 1024;
/** Shared, because constructing an error costs more than the request that it rejects. */
const tooManyRequests = new OverloadedError('too many pipelined requests are open on this node');

export type PipelineStreamDeps = {
  readonly clock: Clock;
  /** Runs one request. Throws or rejects like the handler of the equivalent call. */
  readonly run: (call: ServerCall, request: PipelinedRequest, isRelayed: boolean) => Unary;
  /** True if a request must go through the relay. The handler that it reaches counts it. */
  readonly isRelayed?: (head: CallHead) => boolean;
  /** See `CallGuard.isAuthenticated`. */
  readonly isAuthenticated: (head: CallHead) => boolean;
  readonly toFailure: (error: unknown) => PipelineFailure;
  /** Converts an error that ends the whole stream. */
  readonly toCallFailure: (error: unknown) => CallFailure;
  /** Returns the node's status: the same object until it changes. */
  readonly node: () => PipelineNode;
  /** The pending requests of all streams on this node. */
  readonly load: FairShare;
  /** Returns undefined unless the headers are known to open a database. */
  readonly partyOf: (head: CallHead) => Party | undefined;
  readonly meters: RequestMeter['operations'];
  /** Called once, when the stream has ended and no request is pending. */
  readonly onClosed: (stream: PipelineStream) => void;
};

/** Requests are views of their message, so all of it counts as held until it is parsed and none of them is pending. */
type HeldMessage = { holders: number; readonly release: () => void };

export class PipelineStream implements RequestSink {
  readonly messageBytesMax = pipelineMessageBytesMax;
  readonly #call: ServerCall;
  readonly #deps: PipelineStreamDeps;
  /** The total weight and size of the pending requests. */
  #openRequests = 0;
  #openBytes = 0;
  /** The responses not yet written, and the size of all that have not left the process. */
  #responses: PipelinedResponse[] = [];
  #unsentBytes = 0;
  #lastSentMs = 0;
  /** Runs while the client has unread responses. */
  #stallTimer: Timer | undefined;
  #isFlushDue = false;
  #sentNode: PipelineNode | undefined;
  /** The message being parsed, and the callback that admits the next one. */
  #requests: PipelinedRequests | undefined;
  #message: HeldMessage | undefined;
  #whenRead: (() => void) | undefined;
  #isYielding = false;
  /** Once set, no request starts, and the stream ends with this status when none is pending. */
  #end: { readonly failure: CallFailure | undefined } | undefined;
  #isClosed = false;
  /** The client's token was valid at some point. */
  #wasAuthenticated = false;
  /** Whose share the requests use. It grants nothing. */
  #party = noDatabase;

  constructor(call: ServerCall, deps: PipelineStreamDeps) {
    this.#call = call;
    this.#deps = deps;
    call.onCancelled = () => this.#finish({ failure: undefined });
  }

  onMessage(message: Buffer): Promise<void> | undefined {
    if (this.#end !== undefined) return undefined;
    if (this.#party === noDatabase) this.#party = this.#deps.partyOf(this.#call.head) ?? noDatabase;
    this.#requests = new PipelinedRequests(message);
    this.#message = { holders: 1, release: this.#call.keep(message.length) };
    this.#startRequests();
    if (!this.#isReading) return undefined;
    return new Promise((resolve) => {
      this.#whenRead = resolve;
    });
  }

  onEnd(): void {
    this.#finish({ failure: undefined });
  }

  /** Sends a changed node status now, instead of with the next response. */
  sendNodeStatus(): void {
    if (!this.#isClosed) this.#flush();
  }

  get #isReading(): boolean {
    return this.#requests !== undefined;
  }

  get #isFull(): boolean {
    const isFullForAnonymous =
      this.#openRequests >= anonymousBounds.callsMax ||
      this.#unsentBytes >= anonymousUnsentBytesMax;
    if (
      isFullForAnonymous &&
      !(this.#wasAuthenticated ||= this.#deps.isAuthenticated(this.#call.head))
    )
      return true;
    return (
      this.#openRequests >= pipelinedRequestsMax ||
      this.#openBytes >= pipelinedRequestBytesMax ||
      this.#unsentBytes >= pipelineUnsentBytesMax
    );
  }

  /** Starts requests from the current message until the stream is full or must yield. */
  #startRequests(): void {
    const requests = this.#requests;
    if (requests === undefined || this.#isYielding) return;
    const { clock } = this.#deps;
    const sliceEndsAt = clock.monotonic() + pipelineSliceMs;
    let sliceBytes = 0;
    const unsentBefore = this.#unsentBytes;
    try {
      while (!this.#isFull) {
        const request = requests.next();
        if (request === undefined) {
          this.#endMessage();
          return;
        }
        this.#begin(request);
        sliceBytes += requestCostBytes + request.bytes.length;
        // One message may hold seconds of work, so yield to the event loop between slices.
        const isLong = sliceBytes >= pipelineSliceBytesMin && clock.monotonic() >= sliceEndsAt;
        const hasEnough = this.#unsentBytes - unsentBefore >= pipelineSliceResponseBytes;
        if (!isLong && !hasEnough) continue;
        this.#isYielding = true;
        clock.soon(() => {
          this.#isYielding = false;
          this.#startRequests();
        });
        return;
      }
    } catch (error) {
      if (!(error instanceof InvalidRequestError)) throw error;
      this.#finish({ failure: this.#deps.toCallFailure(error) });
    }
  }

  #endMessage(): void {
    this.#requests = undefined;
    if (this.#message !== undefined) releaseHold(this.#message);
    this.#message = undefined;
    this.#whenRead?.();
    this.#whenRead = undefined;
  }

  #begin(request: PipelinedRequest | UnknownRequest): void {
    if (request.method === undefined) {
      this.#fail(
        request.id,
        new InvalidRequestError('this node does not know the method of the request'),
      );
      return;
    }
    const { id, method, bytes } = request;
    const { load, meters } = this.#deps;
    const { head } = this.#call;
    const { database, user } = this.#party;
    const hasRoom = load.hasRoom(database, 1, user);
    const isRelayed = hasRoom && this.#deps.isRelayed?.(head) === true;
    const row = pipelinedMethods[method];
    const meter = isRelayed ? undefined : meters[row.metric];
    const startedAt = meter?.begin() ?? 0;
    if (!hasRoom) {
      meter?.end(startedAt, tooManyRequests)?.({ head, method: row, request: bytes });
      this.#fail(id, tooManyRequests);
      return;
    }
    let response: Unary;
    try {
      response = this.#deps.run(this.#call, request, isRelayed);
    } catch (error) {
      meter?.end(startedAt, error)?.({ head, method: row, request: bytes });
      this.#fail(id, error);
      return;
    }
    if (!isPromise(response)) {
      meter?.end(startedAt)?.({ head, method: row, request: bytes, response });
      this.#queueResponse(responseOf(id, method, response));
      return;
    }
    const message = this.#message;
    if (message !== undefined) message.holders += 1;
    const weight = weightOf(request);
    load.add(database, 1, user);
    this.#openRequests += weight;
    this.#openBytes += bytes.length;
    const leave = (resolved: object | undefined, error?: unknown): void => {
      meter?.end(startedAt, error)?.({ head, method: row, request: bytes, response: resolved });
      load.add(database, -1, user);
      this.#openRequests -= weight;
      this.#openBytes -= bytes.length;
      if (message !== undefined) releaseHold(message);
    };
    response.then(
      (resolved: object) => {
        leave(resolved);
        this.#queueResponse(responseOf(id, method, resolved));
      },
      (error: unknown) => {
        leave(undefined, error);
        this.#fail(id, error);
      },
    );
  }

  #fail(id: number, error: unknown): void {
    this.#queueResponse(failureOf(id, this.#deps.toFailure(error)));
  }

  /** Queues a response. The queue is flushed on the next tick, or at once if it fills a message. */
  #queueResponse(response: PipelinedResponse): void {
    if (!this.#isClosed) {
      this.#responses.push(response);
      this.#unsentBytes += response.bytes.length;
      if (this.#unsentBytes >= pipelineUnsentBytesMax) {
        this.#flush();
        return;
      }
    }
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    nextTick(() => {
      this.#isFlushDue = false;
      this.#flush();
      this.#startRequests();
    });
  }

  #flush(): void {
    const responses = this.#responses;
    const node = this.#deps.node();
    const changedNode = node === this.#sentNode ? undefined : node;
    if (!this.#isClosed && (responses.length > 0 || changedNode !== undefined)) {
      this.#responses = [];
      this.#sentNode = node;
      this.#write(responses, changedNode);
    }
    this.#endIfDrained();
  }

  #write(responses: readonly PipelinedResponse[], changedNode?: PipelineNode): void {
    let bytes = 0;
    for (const response of responses) bytes += response.bytes.length;
    const isAccepted = this.#call.tryWrite(encodeResponses(responses, changedNode), () => {
      this.#unsentBytes -= bytes;
      this.#lastSentMs = this.#deps.clock.monotonic();
      this.#startRequests();
    });
    if (isAccepted) {
      this.#armStallTimer();
      return;
    }
    // The node holds too many unread responses. It always accepts small ones, as most writes have, so send them singly.
    const [first, ...others] = responses;
    if (others.length > 0 || changedNode !== undefined) {
      if (changedNode !== undefined) this.#write([], changedNode);
      for (const response of responses) this.#write([response]);
    } else if (first !== undefined) {
      this.#unsentBytes -= bytes;
      this.#fail(first.id, droppedResponseError(first.field === fieldOf.atomic));
    }
  }

  /** Fails the stream if the client reads nothing for `listStallMs`. */
  #armStallTimer(): void {
    if (this.#stallTimer !== undefined || this.#isClosed) return;
    const { clock } = this.#deps;
    const sinceMs = clock.monotonic();
    this.#stallTimer = clock.after(listStallMs, () => {
      this.#stallTimer = undefined;
      if (this.#unsentBytes === 0) return;
      if (this.#lastSentMs >= sinceMs || this.#call.isReading === true) {
        this.#armStallTimer();
        return;
      }
      const error = new SlowReaderError(`the client read nothing for ${listStallMs} ms`);
      this.#finish({ failure: this.#deps.toCallFailure(error) });
    });
  }

  #finish(end: { readonly failure: CallFailure | undefined }): void {
    this.#end ??= end;
    this.#endMessage();
    this.#endIfDrained();
  }

  #endIfDrained(): void {
    const isDrained = this.#openRequests === 0 && this.#responses.length === 0;
    if (this.#isClosed || this.#end === undefined || !isDrained) return;
    this.#isClosed = true;
    this.#stallTimer?.cancel();
    if (this.#end.failure === undefined) this.#call.end();
    else this.#call.fail(this.#end.failure);
    this.#deps.onClosed(this);
  }
}

function releaseHold(message: HeldMessage): void {
  message.holders -= 1;
  if (message.holders === 0) message.release();
}

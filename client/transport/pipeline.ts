/**
 * The pipelined stream of one connection, which batches the requests of one event-loop tick. It tracks whether each
 * request was sent, because only then can it have been applied. At most `unwrittenBytesMax` wait in the socket; other
 * requests wait here, and fail as not applied if they time out.
 */
import { asMonotonicMs, type MonotonicMs } from '../../base/brand.ts';
import { nextTick } from '../../base/system.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { InFlight } from '../../base/in-flight.ts';
import type { CallEnd, ClientConnection, Field, RequestStream } from '../../net/index.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { cancelledError, deadlineError, toCallError } from '../core/call-failures.ts';
import { KvorumCallError } from '../core/errors.ts';
import {
  encodeRequests,
  pipelinePath,
  readResponses,
  requestFieldBytes,
  type ResponseSink,
  type OutgoingRequest,
} from './pipeline-codec.ts';
import type { LinkPace } from '../core/link-pace.ts';
import type { NodeState } from '../core/transport.ts';

/** A message takes no further request once it has this size. */
const messageBytesMax = 512 * 1024;
/**
 * Small batches let the node work on one while the client writes the next. With one message for everything, the two
 * sides would take turns waiting.
 */
const messageRequestsMax = 64;
const unwrittenBytesMax = 1024 * 1024;
/** A stream is replaced if a request expires after this much silence. Shorter than any attempt's default timeout. */
const silenceMsMax = 1000;
const idsMax = 2 ** 32;

type Pending = OutgoingRequest & {
  readonly deadline: MonotonicMs;
  readonly graceMsMax: number;
  readonly resolve: (response: Uint8Array) => void;
  readonly reject: (error: unknown) => void;
  wasSent: boolean;
  removeAbortListener: (() => void) | undefined;
};

export type PipelineCall = {
  readonly tag: number;
  readonly bytes: Uint8Array;
  readonly deadline: MonotonicMs;
  readonly graceMsMax?: number | undefined;
  readonly signal: AbortSignal | undefined;
};

export type PipelineDeps = {
  readonly clock: Clock;
  readonly pace?: LinkPace;
  /** The header of a token that renews. */
  readonly fields?: readonly Field[];
  /** Called when the pipeline stops being idle. */
  readonly onBusy: () => void;
  readonly onNodeState: (nodeState: NodeState) => void;
};

/** A starting node or a proxy has refused the stream. `cause` is the refusal. */
export class PipelineUnsupportedError extends Error {
  override readonly name = 'PipelineUnsupportedError';
}

export class Pipeline {
  readonly #endpoint: string;
  readonly #deps: PipelineDeps;
  readonly #stream: RequestStream;
  readonly #pending = new InFlight<Pending>();
  /** Unsent requests, in order. Those no longer in `#pending` are skipped. */
  #queue: Pending[] = [];
  #isFlushDue = false;
  #unwrittenBytes = 0;
  #nextId = 1;
  #timer: Timer | undefined;
  #timerAt = Infinity;
  #isDraining = false;
  #hasResponded = false;
  /** When the first request after the node's last message was made. */
  #awaitedSince = Infinity;
  #end: CallEnd | undefined;
  readonly #flushNow = (): void => {
    this.#isFlushDue = false;
    this.#flush();
  };
  readonly #sink: ResponseSink = {
    // Copied, so that a small response does not retain its whole message. Pooled, because allocating costs more than
    // the call.
    onResponse: (id, bytes) => this.#take(id)?.resolve(Buffer.from(bytes)),
    onFailure: (id, failure) => {
      const { message, ...fields } = failure;
      const endpoint = this.#endpoint;
      this.#take(id)?.reject(new KvorumCallError(message, { ...fields, endpoint }));
    },
    onNode: (nodeState) => {
      this.#isDraining ||= nodeState.isStopping;
      this.#deps.onNodeState(nodeState);
    },
  };

  constructor(connection: Pick<ClientConnection, 'stream'>, endpoint: string, deps: PipelineDeps) {
    this.#endpoint = endpoint;
    this.#deps = deps;
    this.#stream = connection.stream(
      pipelinePath,
      {
        onMessage: (message) => this.#onMessage(message),
        onEnd: (end) => this.#onEnd(end),
      },
      { fields: deps.fields },
    );
  }

  /** False once the stream has ended or is draining. The caller must then open another. */
  get isOpen(): boolean {
    return this.#end === undefined && !this.#isDraining;
  }

  /** Once true, no call rejects with `PipelineUnsupportedError`. */
  get hasResponded(): boolean {
    return this.#hasResponded;
  }

  /** True if the stream exists, and no request waits. */
  get isIdle(): boolean {
    return this.#pending.size === 0 && this.#end === undefined;
  }

  /** Rejects with `KvorumCallError` or `PipelineUnsupportedError`. */
  send({ tag, bytes, deadline, signal, graceMsMax = 0 }: PipelineCall): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      const now = this.#deps.clock.monotonic();
      const timeoutMs = Math.ceil(deadline - now);
      if (timeoutMs <= 0 || signal?.aborted === true) {
        const toError = timeoutMs <= 0 ? deadlineError : cancelledError;
        reject(toError(this.#endpoint, false));
        return;
      }
      const id = this.#nextId;
      this.#nextId = (id + 1) % idsMax;
      const pending: Pending = {
        id,
        tag,
        bytes,
        timeoutMs,
        deadline,
        graceMsMax,
        resolve,
        reject,
        wasSent: false,
        removeAbortListener: undefined,
      };
      if (this.#pending.size === 0) this.#deps.onBusy();
      this.#pending.set(id, pending);
      this.#queue.push(pending);
      this.#awaitedSince = Math.min(this.#awaitedSince, now);
      this.#wakeAt(deadline);
      if (signal !== undefined) this.#listenForAbort(signal, pending);
      if (this.#end !== undefined) this.#onEnd(this.#end);
      else if (!this.#isFlushDue) {
        this.#isFlushDue = true;
        // Flush after all the requests of this tick.
        nextTick(this.#flushNow);
      }
    });
  }

  /** Half-closes the stream after its queued requests. Their responses still arrive. */
  drain(): void {
    this.#isDraining = true;
    this.#flush();
  }

  #listenForAbort(signal: AbortSignal, pending: Pending): void {
    const onAbort = (): void => {
      this.#take(pending.id);
      pending.reject(cancelledError(this.#endpoint, pending.wasSent));
    };
    signal.addEventListener('abort', onAbort);
    pending.removeAbortListener = () => signal.removeEventListener('abort', onAbort);
  }

  #take(id: number): Pending | undefined {
    const pending = this.#pending.get(id);
    if (pending === undefined) return undefined;
    this.#pending.delete(id);
    pending.removeAbortListener?.();
    return pending;
  }

  #flush(): void {
    while (this.#queue.length > 0 && this.#unwrittenBytes < unwrittenBytesMax) {
      const requests: Pending[] = [];
      let bytes = 0;
      let taken = 0;
      for (const pending of this.#queue) {
        if (bytes >= messageBytesMax || requests.length === messageRequestsMax) break;
        taken += 1;
        if (this.#pending.get(pending.id) !== pending) continue;
        pending.wasSent = true;
        requests.push(pending);
        bytes += requestFieldBytes(pending);
      }
      this.#queue = taken === this.#queue.length ? [] : this.#queue.slice(taken);
      if (requests.length === 0) continue;
      this.#unwrittenBytes += bytes;
      this.#stream.write(encodeRequests(requests), () => {
        this.#unwrittenBytes -= bytes;
        if (this.#queue.length > 0) this.#flush();
      });
    }
    if (this.#isDraining && this.#queue.length === 0) this.#stream.end();
  }

  #onMessage(message: Uint8Array): void {
    this.#hasResponded = true;
    this.#awaitedSince = Infinity;
    try {
      readResponses(message, this.#sink);
    } catch (error) {
      this.#stream.cancel(`malformed pipeline response: ${String(error)}`);
      return;
    }
    if (this.#isDraining) this.#flush();
  }

  #onEnd(end: CallEnd): void {
    this.#end = end;
    this.#timer?.cancel();
    this.#queue = [];
    const pending = this.#pending.values();
    this.#pending.clear();
    const isUnsupported =
      end.kind === 'responded' && end.code === grpcCodes.UNIMPLEMENTED && !this.#hasResponded;
    // A node refuses the whole stream if a large request comes with a bad token. A token that renews must learn that.
    const isRefused =
      end.kind === 'responded' &&
      end.code === grpcCodes.UNAUTHENTICATED &&
      Boolean(this.#deps.fields?.length);
    for (const { wasSent, reject, removeAbortListener } of pending) {
      removeAbortListener?.();
      if (isUnsupported)
        reject(
          new PipelineUnsupportedError(end.message, { cause: toCallError(end, this.#endpoint) }),
        );
      else if (isRefused) reject(refusalOf(end, wasSent, this.#endpoint));
      else reject(toCallError(wasSent ? asLost(end) : asUnsent(end), this.#endpoint));
    }
  }

  /** All requests share one timer, because nearly all complete long before their deadline. */
  #wakeAt(deadline: MonotonicMs): void {
    if (deadline >= this.#timerAt) return;
    this.#timer?.cancel();
    this.#timerAt = deadline;
    const { clock } = this.#deps;
    const onTime = (): void => this.#expire();
    this.#timer = clock.after(Math.max(1, deadline - clock.monotonic()), onTime);
  }

  #expire(): void {
    this.#timerAt = Infinity;
    const now = this.#deps.clock.monotonic();
    let next: MonotonicMs | undefined;
    for (const pending of this.#pending.values()) {
      const { deadline, timeoutMs, graceMsMax } = pending;
      const dueAt =
        deadline > now
          ? deadline
          : asMonotonicMs(now + (this.#deps.pace?.graceMs(deadline, timeoutMs, graceMsMax) ?? 0));
      if (dueAt <= now) {
        this.#take(pending.id);
        pending.reject(deadlineError(this.#endpoint, pending.wasSent));
        // A proxy responds to pings for a frozen node, and chooses another node only for a new stream.
        this.#isDraining ||= now - this.#awaitedSince >= silenceMsMax;
      } else if (next === undefined || dueAt < next) next = dueAt;
    }
    if (next !== undefined) this.#wakeAt(next);
    else if (this.#isDraining) this.#stream.cancel('the node does not respond');
  }
}

/** The stream's status says nothing about a request that was sent, unless the node never saw the stream. */
function asLost(end: CallEnd): CallEnd {
  if (end.kind !== 'responded') return end;
  const message = end.message === '' ? 'the node ended the stream' : end.message;
  return { kind: 'unknown', reason: 'lost', message };
}

function refusalOf({ message }: CallEnd, wasSent: boolean, endpoint: string): KvorumCallError {
  return new KvorumCallError(message, {
    code: 'UNAUTHENTICATED',
    retryable: wasSent,
    outcome: wasSent ? 'unknown' : 'not-applied',
    grpcCode: grpcCodes.UNAUTHENTICATED,
    endpoint,
  });
}

function asUnsent({ message }: CallEnd): CallEnd {
  return { kind: 'unsent', message };
}

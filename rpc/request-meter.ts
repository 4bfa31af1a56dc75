/** Counts and times clients' requests by operation. A front end binds each route to its meter once, at start. */
import type { Method, RequestTotals } from '../api/index.ts';
import type { Clock } from '../base/clock.ts';
import { KvorumError } from '../base/errors.ts';
import { Histogram, latencyBoundsMs } from '../base/metrics.ts';
import type { CallHead } from '../net/index.ts';
import type { Codec } from '../protos/codec.ts';
import { ConflictCounts, ReadCounts } from '../service/index.ts';
import type { HttpHead, HttpResponse } from './http/http-port.ts';

/** A `stream` lasts as long as its client wants, so it is not timed. */
type OperationKind = 'read' | 'write' | 'stream' | 'other';

/** Of a gRPC method, or of KV Connect. The head holds the client's token. A failed call has no response. */
export type CallMessages = { readonly request: Uint8Array } & (
  | {
      readonly head: CallHead;
      readonly method: Pick<Method, 'path' | 'access' | 'request'> & {
        readonly response: Codec<unknown, object>;
      };
      readonly response?: object | undefined;
    }
  | { readonly head: HttpHead; readonly response?: HttpResponse | undefined }
);

/** A call whose response has begun. */
export type MeteredCall = CallMessages & {
  readonly operation: string;
  readonly kind: OperationKind;
  readonly durationMs: number;
  /** Set if it failed. */
  readonly code: string | undefined;
  /** `response` is a later message of a call that was reported before. */
  readonly isContinued: boolean;
};

type Report = (messages: CallMessages) => void;
type OnCall = (call: MeteredCall) => void;
type Watch = { slowMs: number; onSlow: OnCall | undefined; onCall: OnCall | undefined };

export class OperationMeter {
  readonly name: string;
  readonly kind: OperationKind;
  count = 0;
  slowCount = 0;
  /** By error code, of which there is a fixed set. */
  readonly errors = new Map<string, number>();
  readonly latency = new Histogram();
  readonly #clock: Clock;
  readonly #watch: Watch;

  constructor(name: string, kind: OperationKind, clock: Clock, watch: Watch) {
    this.name = name;
    this.kind = kind;
    this.#clock = clock;
    this.#watch = watch;
  }

  /** Counts a request, and returns the start time to pass to `end`. */
  begin(): number {
    this.count += 1;
    return this.#clock.monotonic();
  }

  /**
   * Call once, when the response begins; with `error` if the request failed. Returns a function only if the request is
   * slow or sampled, so that `end(startedAt)?.({ … })` collects nothing for the others.
   */
  end(startedAt: number, error?: unknown): Report | undefined {
    if (error !== undefined) this.fail(error);
    if (this.kind === 'stream') return undefined;
    const durationMs = this.#clock.monotonic() - startedAt;
    this.latency.observe(durationMs);
    const isSlow = durationMs >= this.#watch.slowMs;
    if (isSlow) this.slowCount += 1;
    else if (this.#watch.onCall === undefined) return undefined;
    const code = error === undefined ? undefined : codeOf(error);
    return this.#reportOf({ durationMs, code, isContinued: false }, isSlow);
  }

  /** Like `end`, for each later message of a response. */
  continue(): Report | undefined {
    if (this.#watch.onCall === undefined) return undefined;
    return this.#reportOf({ durationMs: 0, code: undefined, isContinued: true }, false);
  }

  /** Counts the failure of a request that is not timed, or whose response has begun. */
  fail(error: unknown, code = codeOf(error)): void {
    this.errors.set(code, (this.errors.get(code) ?? 0) + 1);
  }

  /** Counts a request that is rejected without being timed. */
  reject(error: unknown, code?: string): void {
    this.count += 1;
    this.fail(error, code);
  }

  #reportOf(
    end: Pick<MeteredCall, 'durationMs' | 'code' | 'isContinued'>,
    isSlow: boolean,
  ): Report {
    const { durationMs, code, isContinued } = end;
    const { name: operation, kind } = this;
    return (messages) => {
      const call = { operation, kind, durationMs, code, isContinued, ...messages };
      if (isSlow) this.#watch.onSlow?.(call);
      if (kind === 'read' || kind === 'write') this.#watch.onCall?.(call);
    };
  }
}

type Operation = keyof ReturnType<typeof makeMeters>;

/** By the `metric` of a method. */
function makeMeters(meter: (name: string, kind: OperationKind) => OperationMeter) {
  return {
    get: meter('get', 'read'),
    list: meter('list', 'read'),
    snapshot_read: meter('snapshot_read', 'read'),
    blob_read: meter('blob_read', 'read'),
    queue_read: meter('queue_read', 'read'),
    atomic: meter('atomic', 'write'),
    atomic_write: meter('atomic_write', 'write'),
    blob_write: meter('blob_write', 'write'),
    queue_write: meter('queue_write', 'write'),
    watch: meter('watch', 'stream'),
    changes: meter('changes', 'stream'),
    queue_listen: meter('queue_listen', 'stream'),
    queue_poll: meter('queue_poll', 'stream'),
    backup: meter('backup', 'stream'),
    top: meter('top', 'stream'),
    session: meter('session', 'other'),
    metadata: meter('metadata', 'other'),
    status: meter('status', 'other'),
    admin: meter('admin', 'other'),
    /** Rejected before it reached the handler of an operation. */
    unknown: meter('unknown', 'other'),
  };
}

export class RequestMeter {
  readonly operations: Readonly<Record<Operation, OperationMeter>>;
  /** Reads by how they were ordered; `LocalReads` counts them. */
  readonly reads = new ReadCounts();
  readonly conflicts = new ConflictCounts();
  readonly #watch: Watch = { slowMs: Infinity, onSlow: undefined, onCall: undefined };

  constructor(clock: Clock) {
    this.operations = makeMeters(
      (name, kind) => new OperationMeter(name, kind, clock, this.#watch),
    );
  }

  /** From now on, calls `onSlow` for each request that takes at least `thresholdMs`. */
  watchSlow(thresholdMs: number, onSlow: OnCall): void {
    this.#watch.slowMs = thresholdMs;
    this.#watch.onSlow = onSlow;
  }

  /** Calls `onCall` for each read and write, until the next call of this method. */
  watchCalls(onCall: OnCall | undefined): void {
    this.#watch.onCall = onCall;
  }

  /** Of the reads and writes that have ended. */
  totals(): { readonly reads: RequestTotals; readonly writes: RequestTotals } {
    return { reads: this.#totalsOf('read'), writes: this.#totalsOf('write') };
  }

  #totalsOf(wanted: OperationKind): RequestTotals {
    const meters = Object.values(this.operations).filter(({ kind }) => kind === wanted);
    const countIn = (buckets: number): number =>
      sum(meters.flatMap(({ latency }) => [...latency.counts.subarray(0, buckets)]));
    return {
      requests: countIn(latencyBoundsMs.length + 1),
      errors: sum(meters.flatMap(({ errors }) => [...errors.values()])),
      latencySumMs: sum(meters.map(({ latency }) => latency.sumMs)),
      latencyBuckets: latencyBoundsMs.map((upToMs, at) => ({ upToMs, count: countIn(at + 1) })),
    };
  }
}

export function codeOf(error: unknown): string {
  return error instanceof KvorumError ? error.code : 'INTERNAL';
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

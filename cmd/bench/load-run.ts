/**
 * Closed-loop load: each of a fixed number of callers sends its next request when the previous one completes. Only
 * calls that complete after the warm-up are counted. After a failed call the caller pauses, so that it does not flood a
 * cluster that is down.
 */
import type { Clock } from '../../base/clock.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { Wakeup } from '../../base/waits.ts';
import type { CallEnd, CallHandler, LoadClient } from '../../net/index.ts';
import { Tally, type LoadResult, type MeasuredTime } from './tally.ts';
import type { NextOperation, Operation } from './workload.ts';

const failurePauseMs = 100;
const progressIntervalMs = 1000;
const drainMsDefault = 2000;
const statusNames = new Map<number, string>(
  Object.entries(grpcCodes).map(([name, code]) => [code, name]),
);

/** Receives the calls: a `LoadClient`, or a client of another protocol. */
export type LoadTarget = Pick<LoadClient, 'call'>;

/** A run ends after `durationMs`, or when it runs out of operations. */
export type LoadOptions = MeasuredTime & {
  readonly concurrency: number;
  /** Ends the run early, keeping the measurements so far. */
  readonly signal?: AbortSignal;
  /** How long to wait for the calls that are in flight at the end. Default: 2 s. */
  readonly drainMs?: number;
  /** Called about every second while measuring. */
  readonly onProgress?: (operations: number) => void;
};

/** Runs the load, then waits for the calls still in flight. */
export async function runLoad(
  next: NextOperation,
  options: LoadOptions,
  deps: { client: LoadTarget; clock: Clock },
): Promise<LoadResult> {
  const run = new Run(next, deps);
  return await run.toEnd(options);
}

class Run {
  readonly #next: NextOperation;
  readonly #client: LoadTarget;
  readonly #clock: Clock;
  readonly #tally: Tally;
  #isFinished = false;
  #callersLeft = 0;
  #inFlight = 0;
  readonly #drained: Wakeup;
  readonly #finished = Promise.withResolvers<void>();

  constructor(next: NextOperation, deps: { client: LoadTarget; clock: Clock }) {
    this.#next = next;
    this.#client = deps.client;
    this.#clock = deps.clock;
    this.#tally = new Tally(deps.clock);
    this.#drained = new Wakeup(deps.clock);
  }

  async toEnd(options: LoadOptions): Promise<LoadResult> {
    const { signal, durationMs, onProgress } = options;
    const begin = (): void => {
      options.onMeasure?.();
      this.#tally.begin();
      end = this.#clock.after(durationMs, this.#finished.resolve);
      if (onProgress !== undefined) this.#reportProgress(onProgress);
    };
    let end = this.#clock.after(0, () => undefined);
    const warmup = this.#clock.after(options.warmupMs, begin);
    if (options.warmupMs === 0) {
      warmup.cancel();
      begin();
    }
    const onAbort = (): void => this.#finished.resolve();
    signal?.addEventListener('abort', onAbort);
    if (signal?.aborted === true) this.#finished.resolve();
    this.#callersLeft = options.concurrency;
    for (let count = 0; count < options.concurrency; count += 1) this.send(new Caller(this));
    await this.#finished.promise;
    this.#isFinished = true;
    warmup.cancel();
    end.cancel();
    signal?.removeEventListener('abort', onAbort);
    const result = this.#tally.result();
    if (this.#inFlight > 0) await this.#drained.wait(options.drainMs ?? drainMsDefault);
    return result;
  }

  /** Sends the next request for `caller`, if there is one. */
  send(caller: Caller): void {
    if (this.#isFinished) return;
    const operation = this.#next();
    if (operation === undefined) {
      this.#callersLeft -= 1;
      if (this.#callersLeft === 0) this.#finished.resolve();
      return;
    }
    this.#inFlight += 1;
    this.call(caller, operation, this.#clock.monotonic());
  }

  /** Sends a request of the operation that `caller` began at `sentMs`. */
  call(caller: Caller, operation: Operation, sentMs: number): void {
    caller.begin(operation, sentMs);
    this.#client.call(operation.path, operation.message, caller);
  }

  /** Records the outcome of a request sent at `sentMs`. An undefined `failure` means success. */
  done(caller: Caller, sentMs: number, failure: string | undefined): void {
    this.#inFlight -= 1;
    if (this.#isFinished) {
      if (this.#inFlight === 0) this.#drained.wake();
      return;
    }
    if (failure !== undefined) {
      this.#tally.fail(failure);
      this.#clock.after(failurePauseMs, () => this.send(caller));
      return;
    }
    this.#tally.succeed(sentMs);
    this.send(caller);
  }

  #reportProgress(onProgress: (operations: number) => void): void {
    this.#clock.after(progressIntervalMs, () => {
      if (this.#isFinished) return;
      onProgress(this.#tally.operations);
      this.#reportProgress(onProgress);
    });
  }
}

/** A caller with at most one call in flight, whose response it handles. */
class Caller implements CallHandler {
  readonly #run: Run;
  #operation: Operation | undefined = undefined;
  #sentMs = 0;
  #responseBytes = 0;
  #accepted = true;

  constructor(run: Run) {
    this.#run = run;
  }

  begin(operation: Operation, sentMs: number): void {
    this.#operation = operation;
    this.#sentMs = sentMs;
    this.#responseBytes = 0;
    this.#accepted = true;
  }

  onMessage(message: Uint8Array): void {
    this.#responseBytes += message.length;
    this.#accepted &&= this.#operation?.accepts(message) === true;
  }

  onEnd(end: CallEnd): void {
    const isComplete = this.#responseBytes >= (this.#operation?.responseBytesMin ?? 0);
    const failure = failureOf(end, isComplete && this.#accepted);
    const next = failure === undefined ? this.#operation?.followUp?.() : undefined;
    if (next === undefined) this.#run.done(this, this.#sentMs, failure);
    else this.#run.call(this, next, this.#sentMs);
  }
}

/** Makes one call, off the hot path. Returns the code of its failure, or undefined if it succeeds. */
export async function callOnce(
  client: LoadTarget,
  { path, message, accepts, responseBytesMin }: Operation,
): Promise<string | undefined> {
  return await new Promise((resolve) => {
    let [bytes, isAccepted] = [0, true];
    client.call(path, message, {
      onMessage: (response) => {
        bytes += response.length;
        isAccepted &&= accepts(response);
      },
      onEnd: (end) => resolve(failureOf(end, isAccepted && bytes >= responseBytesMin)),
    });
  });
}

function failureOf(end: CallEnd, isExpected: boolean): string | undefined {
  if (end.kind === 'unsent') return 'UNSENT';
  if (end.kind === 'unknown') return `UNKNOWN_${end.reason.toUpperCase()}`;
  if (end.code !== 0) return statusNames.get(end.code) ?? `STATUS_${end.code}`;
  return isExpected ? undefined : 'UNEXPECTED_ANSWER';
}

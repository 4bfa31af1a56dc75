/** Derives one state of a client's connection from the attempts of its calls and streams. */
import { pause, type Clock, type Timer } from '../../base/clock.ts';
import { microtask } from '../../base/real-time.ts';
import { idempotentAttemptMs } from './attempt.ts';
import { notApplied, type KvorumCallError } from './errors.ts';
import type { OutageWarning } from './outage-warning.ts';

/**
 * `connecting` until the cluster first responds. `offline` once every attempt has failed for 3 seconds, which is longer
 * than an election takes.
 */
export type KvConnectionState = 'connecting' | 'connected' | 'offline' | 'closed';

/** What a client knows of its connection. It learns only from calls, streams and its own probes during an outage. */
export type KvConnection = {
  /** The present state. */
  readonly state: KvConnectionState;
  /** While the client is offline, the last failure. */
  readonly error: KvorumCallError | undefined;
  /**
   * Calls `listener` after each change of the state. Returns a function that ends the subscription. While there are
   * listeners, an offline client probes the cluster by itself.
   */
  readonly subscribe: (listener: (state: KvConnectionState) => void) => () => void;
  /**
   * Rejects with `UNREACHABLE` if the client is offline, so that the caller need not wait for a timeout. Every few
   * seconds, one caller first waits up to a second for a probe.
   */
  readonly check: () => Promise<void>;
};

const outageMs = 3000;
/** Failures this far apart do not add up to an outage. */
const failureGapMsMax = 15_000;
const probeTimeoutMs = 5000;
const probeWaitMs = 1000;
const probePauseMs = 1000;
const probePollMs = 5;

/** These say that no node can serve the call now. Any other failure is a response. */
const outageCodes: ReadonlySet<string> = new Set([
  'UNREACHABLE',
  'UNAVAILABLE',
  'NO_LEADER',
  'STOPPING',
  'DEADLINE_EXCEEDED',
  'OUTCOME_UNKNOWN',
  'GROUP_UNAVAILABLE',
  'TOKEN_UNAVAILABLE',
]);

type Failing = { readonly since: number; lastAt: number; last: KvorumCallError };

type Prober = {
  /** Makes a strong read, whose attempts are reported here like those of any call. */
  probe(timeoutMs: number): Promise<unknown>;
  /** Keeps the process alive until `work` settles. */
  hold(work: Promise<void>): Promise<void>;
};

export class Connection {
  readonly view: KvConnection;
  prober: Prober | undefined;
  /** Learns of every response here, and of failures from those who know how long they will wait. */
  warning: OutageWarning | undefined;
  readonly #clock: Clock;
  readonly #listeners = new Set<{ readonly call: (state: KvConnectionState) => void }>();
  #state: KvConnectionState = 'connecting';
  #hasConnected = false;
  #failing: Failing | undefined;
  /** A time and not a promise, because a probe may vanish with its request in workerd. */
  #nextProbeAt = -Infinity;
  #awaitsProbeUntil = -Infinity;
  #timer: Timer | undefined;

  readonly #onNeverConnected: ((error: KvorumCallError) => void) | undefined;

  constructor(clock: Clock, onNeverConnected?: (error: KvorumCallError) => void) {
    this.#clock = clock;
    this.#onNeverConnected = onNeverConnected;
    const getError = (): KvorumCallError | undefined =>
      this.#state === 'offline' ? this.#failing?.last : undefined;
    const getState = (): KvConnectionState => this.#state;
    this.view = {
      get state() {
        return getState();
      },
      get error() {
        return getError();
      },
      subscribe: (listener) => this.#subscribe(listener),
      check: () => this.#check(),
    };
  }

  /** A node may serve an eventual read or a stream while the cluster has no leader. */
  onResponse(neededLeader: boolean): void {
    this.warning?.onResponse(neededLeader);
    this.#onResponse(neededLeader);
  }

  #onResponse(neededLeader: boolean): void {
    if (this.#failing === undefined && this.#state === 'connected') return;
    if (!neededLeader && this.#failing && this.#failing.last.code !== 'UNREACHABLE') {
      if (this.#state === 'offline') void this.#probeIfDue();
      return;
    }
    this.#failing = undefined;
    this.#change('connected');
  }

  /** `beganAt` is when the attempt began. */
  onFailure(error: KvorumCallError, beganAt: number): void {
    const { code, retryable } = error;
    if (code === 'GRPC' && !retryable) return;
    if (code !== 'GRPC' && !outageCodes.has(code)) {
      this.#onResponse(false);
      return;
    }
    const now = this.#clock.monotonic();
    const isStale =
      this.#state !== 'offline' && beganAt > (this.#failing?.lastAt ?? 0) + failureGapMsMax;
    // One failure is never an outage: it may be that of a single node, or of a slow call.
    const since =
      this.#failing && !isStale
        ? this.#failing.since
        : Math.max(beganAt, now - idempotentAttemptMs);
    this.#failing = { since, lastAt: now, last: error };
    if (now - since < outageMs) return;
    if (this.#state === 'connecting') this.#onNeverConnected?.(error);
    this.#change('offline');
  }

  /** The token function works again, so its failures no longer say that the client is offline. */
  onTokenResult(): void {
    if (this.#failing?.last.code !== 'TOKEN_UNAVAILABLE') return;
    this.#failing = undefined;
    this.#change(this.#hasConnected ? 'connected' : 'connecting');
  }

  close(): void {
    this.#change('closed');
    this.#listeners.clear();
  }

  #change(state: KvConnectionState): void {
    if (state === this.#state || this.#state === 'closed') return;
    this.#state = state;
    this.#hasConnected ||= state === 'connected';
    // In a task of its own, so that a listener's exception does not fail a call.
    for (const listener of this.#listeners)
      microtask(
        () => (state === 'closed' || this.#listeners.has(listener)) && listener.call(state),
      );
    this.#schedule();
  }

  #subscribe(call: (state: KvConnectionState) => void): () => void {
    if (typeof call !== 'function') throw new TypeError('The listener must be a function');
    const listener = { call };
    this.#listeners.add(listener);
    if (this.#timer === undefined) this.#schedule();
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size === 0) this.#schedule();
    };
  }

  #schedule(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#state !== 'offline' || this.#listeners.size === 0) return;
    this.#timer = this.#clock.after(probePauseMs, () => {
      void this.#probeIfDue();
      this.#schedule();
    });
  }

  async #check(): Promise<void> {
    if (this.#state === 'offline') {
      const now = this.#clock.monotonic();
      const knownAt = Math.max(this.#nextProbeAt, this.#failing?.lastAt ?? 0);
      // After a time without calls the outage may be over, so all callers wait for the probe.
      if (now > knownAt + probePauseMs) this.#awaitsProbeUntil = now + probeWaitMs;
      const until = this.#probeIfDue() ? now + probeWaitMs : this.#awaitsProbeUntil;
      if (now < until) await this.prober?.hold(this.#awaitProbe(until));
    }
    if (this.#state !== 'offline' || this.#failing === undefined) return;
    const { since, last } = this.#failing;
    const seconds = Math.round((this.#clock.monotonic() - since) / 1000);
    const reason = `the cluster has been unavailable for ${seconds} s, so the call was not sent: ${last.message}`;
    throw notApplied('UNREACHABLE', reason, last.endpoint, last);
  }

  /** Polls, because one request of workerd cannot await another's promise. */
  async #awaitProbe(until: number): Promise<void> {
    while (this.#state === 'offline' && this.#clock.monotonic() < until)
      await pause(this.#clock, Math.min(probePollMs, until - this.#clock.monotonic()));
  }

  /** Never rejects. */
  #probeIfDue(): Promise<void> | undefined {
    const now = this.#clock.monotonic();
    if (now < this.#nextProbeAt) return undefined;
    this.#nextProbeAt = now + probeTimeoutMs + probePauseMs;
    const onEnd = (): void => {
      this.#nextProbeAt = Math.max(now + probePauseMs, this.#clock.monotonic());
    };
    return this.prober?.probe(probeTimeoutMs).then(onEnd, onEnd);
  }
}

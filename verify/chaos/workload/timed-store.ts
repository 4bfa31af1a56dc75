/** Records each call's latency and outcome, and steers all but one probing client away from a failing store. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Random } from '../../../base/random.ts';
import { pick } from '../../sim/index.ts';
import type { CallSample, Transport } from '../record.ts';
import { retryPauseMs } from './pacing.ts';
import type { Backoff } from './pacing.ts';
import type { Range, ReadResult, Store, Write, WriteResult } from './store.ts';

export type CallObserver = {
  readonly onCall: (sample: CallSample) => void;
  /** Monotonic milliseconds since the run started. */
  readonly now: () => number;
};

export class TimedStore implements Store {
  readonly #store: Store;
  readonly #transport: Transport;
  readonly #observer: CallObserver;
  readonly #backoff: Backoff | undefined;
  #callsInFlight = 0;
  #hasFailed = false;

  constructor(store: Store, transport: Transport, observer: CallObserver, backoff?: Backoff) {
    this.#backoff = backoff;
    this.#store = store;
    this.#transport = transport;
    this.#observer = observer;
  }

  /** True if the last call failed and another is in flight. */
  get isStuck(): boolean {
    return this.#hasFailed && this.#callsInFlight > 0;
  }

  async get(keys: readonly string[]): Promise<ReadResult> {
    return await this.#record('read', this.#store.get(keys));
  }

  async list(range: Range): Promise<ReadResult> {
    return await this.#record('read', this.#store.list(range));
  }

  async atomic(write: Write): Promise<WriteResult> {
    return await this.#record('write', this.#store.atomic(write));
  }

  async #record<T extends ReadResult | WriteResult>(
    kind: 'read' | 'write',
    call: Promise<T>,
  ): Promise<T> {
    this.#callsInFlight += 1;
    const result = await observed(call, { kind, transport: this.#transport }, this.#observer);
    this.#callsInFlight -= 1;
    this.#hasFailed = outcomeOf(result) !== 'done';
    const pauseMs = this.#backoff?.next(this.#hasFailed) ?? 0;
    if (pauseMs > 0) await pause(pauseMs);
    return result;
  }
}

/** Picks a random store, preferring those that are not stuck. */
export function pickStore(random: Random, stores: readonly TimedStore[]): TimedStore {
  const free = stores.filter((store) => !store.isStuck);
  return pick(random, free.length === 0 ? stores : free);
}

/** Awaits and records `call`, which must have just started. A failed check counts as a successful call. */
export async function observed<T extends ReadResult | WriteResult>(
  call: Promise<T>,
  what: Pick<CallSample, 'kind' | 'transport'>,
  { onCall, now }: CallObserver,
): Promise<T> {
  const at = now();
  const result = await call;
  onCall({ ...what, at, tookMs: now() - at, outcome: outcomeOf(result) });
  return result;
}

/** Runs `read` until it resolves, and records each failure. */
export async function followStream(
  read: () => Promise<void>,
  signal: AbortSignal,
  { onCall, now }: CallObserver,
): Promise<void> {
  for (let at = now(); !signal.aborted; at = now()) {
    try {
      return await read();
    } catch {
      // The client fails over by itself, so every node has rejected the call.
      onCall({ kind: 'watch', transport: 'client', outcome: 'failed', at, tookMs: now() - at });
      await pause(retryPauseMs);
    }
  }
}

function outcomeOf({ kind }: ReadResult | WriteResult): CallSample['outcome'] {
  if (kind === 'unknown') return 'unknown';
  return kind === 'failed' || kind === 'notApplied' ? 'failed' : 'done';
}

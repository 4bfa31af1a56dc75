/** Writes to a range while readers follow its change feed. Each reader starts on its own node and fails over. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Kv, KvChangesEvent } from '../../../client/index.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import { checkChanges } from '../checks/changes.ts';
import type { NumberedWrite, ReceivedChanges } from '../checks/changes.ts';
import type { CheckResult } from '../record.ts';
import { resultOf } from './client-store.ts';
import { repeat, retryPauseMs } from './pacing.ts';
import { observed } from './timed-store.ts';
import type { CallObserver } from './timed-store.ts';

const range = { start: ['changes/'], end: ['changes0'] };
const writersMax = 2;
const keysPerWriter = 20;
/** Concurrent writes become separate commits within one log entry. */
const writesAtOnce = 3;
const pauseMs = 50;

/** The stored value: the write's id and start time, from which readers compute delivery latency. */
type Written = readonly [write: number, at: number];

export class ChangesWorkload {
  readonly #observer: CallObserver;
  readonly #writing = new AbortController();
  readonly #reading = new AbortController();
  readonly #writers: Promise<unknown>;
  readonly #readers: readonly Reader[];
  readonly #acknowledged: NumberedWrite[] = [];
  readonly #unknown = new Set<number>();
  #nextWrite = 0;

  /**
   * Starts one reader per client in `kvs`. `since` is the versionstamp of a commit that precedes all writes to the
   * range.
   */
  constructor(
    { kvs, since }: { readonly kvs: readonly Kv[]; readonly since: string },
    observer: CallObserver,
  ) {
    this.#observer = observer;
    this.#readers = kvs.map(
      (kv, number) =>
        new Reader(
          { kv, name: `reader ${number + 1}`, since, signal: this.#reading.signal },
          observer,
        ),
    );
    const { signal } = this.#writing;
    this.#writers = Promise.all(
      kvs.slice(0, writersMax).map(async (kv, writer) => {
        const write = async (): Promise<void> => {
          await Promise.all(
            Array.from({ length: writesAtOnce }, async () => await this.#write(kv, writer)),
          );
        };
        await repeat(write, { pauseMs, signal });
      }),
    );
  }

  /** Stops the writers. The readers run until `check`. */
  async stop(): Promise<void> {
    this.#writing.abort();
    await this.#writers;
  }

  async check(): Promise<CheckResult> {
    const latest = this.#acknowledged.reduce((stamp, write) => Math.max(stamp, write.stamp), 0);
    try {
      // On a timeout, the checker reports what the slow reader missed.
      const haveCaughtUp = (): true | undefined =>
        this.#readers.every(({ position }) => numberOf(position) >= latest) || undefined;
      await waitFor('the change readers', haveCaughtUp).catch(() => undefined);
    } finally {
      this.#reading.abort();
    }
    const readers = await Promise.all(this.#readers.map(async (reader) => await reader.ended()));
    return checkChanges({ acknowledged: this.#acknowledged, unknown: this.#unknown, readers });
  }

  async #write(kv: Kv, writer: number): Promise<void> {
    const write = this.#nextWrite++;
    const key = [`changes/${writer}/${write % keysPerWriter}`];
    const value: Written = [write, this.#observer.now()];
    // A reader may receive the write before the writer has the response.
    this.#unknown.add(write);
    const commit = resultOf(kv.set(key, value));
    const result = await observed(commit, { kind: 'write', transport: 'client' }, this.#observer);
    if (result.kind === 'unknown') return;
    this.#unknown.delete(write);
    if (result.kind !== 'committed') return;
    this.#acknowledged.push({ stamp: numberOf(result.versionstamp), write });
  }
}

type ReaderOptions = {
  readonly kv: Kv;
  readonly name: string;
  readonly since: string;
  readonly signal: AbortSignal;
};

class Reader {
  readonly #options: ReaderOptions;
  readonly #observer: CallObserver;
  readonly #writes: NumberedWrite[] = [];
  readonly #gaps: { readonly after: number; readonly upTo: number }[] = [];
  readonly #anomalies: string[] = [];
  readonly #running: Promise<void>;
  /** The versionstamp up to which the reader has received everything. */
  position: string;

  constructor(options: ReaderOptions, observer: CallObserver) {
    this.#options = options;
    this.#observer = observer;
    this.position = options.since;
    this.#running = this.#run();
  }

  /** Returns what the reader received, once its signal is aborted. */
  async ended(): Promise<ReceivedChanges> {
    await this.#running;
    const { name: reader } = this.#options;
    return { reader, writes: this.#writes, gaps: this.#gaps, anomalies: this.#anomalies };
  }

  async #run(): Promise<void> {
    const { kv, signal } = this.#options;
    const { now, onCall } = this.#observer;
    while (!signal.aborted) {
      const at = now();
      try {
        const events = kv.changes<Written>(range, { since: this.position, signal });
        for await (const event of events) this.#onEvent(event);
      } catch {
        // The client fails over by itself, so every node has rejected the call.
        const failure = { kind: 'watch', transport: 'client', outcome: 'failed' } as const;
        onCall({ ...failure, at, tookMs: now() - at });
        await pause(retryPauseMs);
      }
    }
  }

  #onEvent(event: KvChangesEvent<Written>): void {
    const stamp = numberOf(event.versionstamp);
    if (event.kind === 'commit') {
      for (const change of event.changes) {
        if (change.kind === 'set') this.#onWrite(change.value, stamp);
        else
          this.#anomalies.push(
            `received an unexpected ${change.kind} event for ${change.key.join('/')}`,
          );
      }
    } else if (event.kind === 'resync') {
      if (event.reason === 'windowPassed') {
        this.#gaps.push({ after: numberOf(this.position), upTo: stamp });
      } else this.#anomalies.push(`had to resync: ${event.reason}`);
    }
    this.position = event.versionstamp;
  }

  #onWrite([write, at]: Written, stamp: number): void {
    this.#writes.push({ stamp, write });
    const tookMs = this.#observer.now() - at;
    this.#observer.onCall({ at, tookMs, kind: 'watch', transport: 'client', outcome: 'done' });
  }
}

function numberOf(versionstamp: string): number {
  return Number.parseInt(versionstamp, 16);
}

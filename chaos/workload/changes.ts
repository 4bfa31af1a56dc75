/** Writers of a range, and readers of its changes, each of which begins at another node and goes on by itself when that fails. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Kv, KvChangesEvent } from '../../client/index.ts';
import { judgeChanges } from '../checks/changes.ts';
import type { NumberedWrite, ToldChanges } from '../checks/changes.ts';
import type { CheckResult } from '../record.ts';
import { answerOf } from './client-store.ts';
import { insist, repeat, retryPauseMs } from './pacing.ts';
import { observed } from './timed-store.ts';
import type { CallObserver } from './timed-store.ts';

const range = { start: ['changes/'], end: ['changes0'] };
const writersMax = 2;
const keysPerWriter = 20;
/** They are separate commits in one entry of the log. */
const writesAtOnce = 3;
const pauseMs = 50;

/** What is written: its number, and when that began, so that readers know how late they are told. */
type Written = readonly [write: number, at: number];

export class ChangesLoad {
  readonly #observer: CallObserver;
  readonly #writing = new AbortController();
  readonly #reading = new AbortController();
  readonly #writers: Promise<unknown>;
  readonly #readers: readonly Reader[];
  readonly #acknowledged: NumberedWrite[] = [];
  readonly #unknown = new Set<number>();
  #nextWrite = 0;

  /** One reader for each of `kvs`. `since`: the versionstamp of a commit of this cluster, before which nothing was written here. */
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

  /** Ends the writers. */
  async stop(): Promise<void> {
    this.#writing.abort();
    await this.#writers;
  }

  async judge(): Promise<CheckResult> {
    const latest = this.#acknowledged.reduce((stamp, write) => Math.max(stamp, write.stamp), 0);
    try {
      // Who was not told in time misses something, and is judged so.
      const isTold = async (): Promise<true | undefined> =>
        await Promise.resolve(
          this.#readers.every(({ position }) => numberOf(position) >= latest) || undefined,
        );
      await insist('the readers of changes', isTold).catch(() => undefined);
    } finally {
      this.#reading.abort();
    }
    const readers = await Promise.all(this.#readers.map(async (reader) => await reader.ended()));
    return judgeChanges({ acknowledged: this.#acknowledged, unknown: this.#unknown, readers });
  }

  async #write(kv: Kv, writer: number): Promise<void> {
    const write = this.#nextWrite++;
    const key = [`changes/${writer}/${write % keysPerWriter}`];
    const value: Written = [write, this.#observer.now()];
    // A reader may be told before the writer.
    this.#unknown.add(write);
    const commit = answerOf(kv.set(key, value));
    const answer = await observed(commit, { kind: 'write', transport: 'client' }, this.#observer);
    if (answer.kind === 'unknown') return;
    this.#unknown.delete(write);
    if (answer.kind !== 'committed') return;
    this.#acknowledged.push({ stamp: numberOf(answer.versionstamp), write });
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
  readonly #faults: string[] = [];
  readonly #running: Promise<void>;
  /** The versionstamp up to which everything was told. */
  position: string;

  constructor(options: ReaderOptions, observer: CallObserver) {
    this.#options = options;
    this.#observer = observer;
    this.position = options.since;
    this.#running = this.#run();
  }

  /** What it was told, once its signal is aborted. */
  async ended(): Promise<ToldChanges> {
    await this.#running;
    const { name: reader } = this.#options;
    return { reader, writes: this.#writes, gaps: this.#gaps, faults: this.#faults };
  }

  async #run(): Promise<void> {
    const { kv, signal } = this.#options;
    const { now, onCall } = this.#observer;
    while (!signal.aborted) {
      const at = now();
      try {
        const events = kv.changes<Written>(range, { since: this.position, signal });
        for await (const event of events) this.#take(event);
      } catch {
        // It goes on by itself unless every node has refused it.
        const failure = { kind: 'watch', transport: 'client', outcome: 'failed' } as const;
        onCall({ ...failure, at, tookMs: now() - at });
        await pause(retryPauseMs);
      }
    }
  }

  #take(event: KvChangesEvent<Written>): void {
    const stamp = numberOf(event.versionstamp);
    if (event.kind === 'commit') {
      for (const change of event.changes) {
        if (change.kind === 'set') this.#onWrite(change.value, stamp);
        else this.#faults.push(`was told that ${change.key.join('/')} was ${change.kind}`);
      }
    } else if (event.kind === 'resync') {
      if (event.reason === 'windowPassed') {
        this.#gaps.push({ after: numberOf(this.position), upTo: stamp });
      } else this.#faults.push(`had to begin anew: ${event.reason}`);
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

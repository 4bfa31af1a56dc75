/**
 * Reads the change feed of a range with the real client, moving from node to node. It pauses, stops, and resumes where
 * it was, or from any earlier versionstamp or time. Some reads end at the present. What it receives is checked against the log.
 */
import type { Random } from '../../../base/random.ts';
import { followChanges } from '../../../client/core/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import type { Cluster } from '../cluster.ts';
import type { ModelChange } from '../oracle/model/change-model.ts';
import { ChangesChecker } from '../oracle/changes-checker.ts';
import type { CheckedReader } from '../oracle/changes-checker.ts';
import { modelValue, textOf } from '../oracle/model/model-key.ts';
import type { KvModel } from '../oracle/model/kv-model.ts';
import {
  between,
  chance,
  exponential,
  pick,
  streamOf,
  isWorkloadEnabled,
} from '../seeded-random.ts';
import type { Findings } from '../world/findings.ts';
import { clientClock } from './client-channel.ts';
import { bytesOf } from './client.ts';
import { nodesInTurn } from './watch-channel.ts';

/** Mean duration of a read, and the longest pause after it. */
const readMs = 4000;
const pauseMsMax = 500;
/** First letters of the workload's keys: accounts, counters, registers, undelivered messages and expiring entries. */
const firstLetters = ['a', 'c', 'r', 'u', 'x', 'z'];

export type ChangeReaderDeps = {
  readonly cluster: Cluster;
  readonly model: KvModel;
  readonly findings: Findings;
};

type Span = {
  readonly since: number | undefined;
  readonly sinceMs: number | undefined;
  readonly untilNow: boolean;
};

type Event = ReturnType<typeof followChanges> extends AsyncGenerator<infer Item> ? Item : never;

/** Draws the readers of a run, each with its own random stream. */
export function drawChangeReaders(seed: number, deps: ChangeReaderDeps): readonly ChangeReader[] {
  if (!isWorkloadEnabled(seed, 'change readers')) return [];
  const random = streamOf(seed, 'change readers');
  return Array.from({ length: pick(random, [1, 2, 3]) }, (_, position) => {
    const [start = '', end = ''] = [
      pick(random, firstLetters),
      pick(random, firstLetters),
    ].toSorted();
    const name = `change reader ${position + 1}`;
    // The same letter twice means all keys.
    const range = start === end ? rangeOf('', '~') : rangeOf(start, end);
    const reader = { name, range, rangeDeletes: position % 2 === 1 };
    return new ChangeReader(reader, { ...deps, random: streamOf(seed, name) });
  });
}

function rangeOf(start: string, end: string): CheckedReader['range'] {
  return { start: textOf(encodeKey([start])), end: textOf(encodeKey([end])) };
}

export class ChangeReader {
  readonly #reader: CheckedReader;
  readonly #deps: ChangeReaderDeps & { readonly random: Random };
  readonly #checker: ChangesChecker;
  #isStopped = false;

  constructor(reader: CheckedReader, deps: ChangeReaderDeps & { readonly random: Random }) {
    const { findings, model } = deps;
    this.#reader = reader;
    this.#deps = deps;
    this.#checker = new ChangesChecker(reader, { findings, changes: model.changes });
  }

  /** Commits received. */
  get count(): number {
    return this.#checker.count;
  }

  /** True if it has received every change. */
  get isCurrent(): boolean {
    return this.#checker.isCurrent;
  }

  /** Reads until the run ends. */
  start(): void {
    this.#run().catch((error: unknown) => {
      this.#deps.findings.report('changes', `${this.#reader.name} failed: ${String(error)}`);
    });
  }

  /** From now on the reader no longer cancels its call. */
  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    const { cluster, random, model } = this.#deps;
    for (;;) {
      const call = new AbortController();
      cluster.scheduler.after(exponential(random, readMs), () => {
        if (!this.#isStopped) call.abort();
      });
      const { position } = this.#checker;
      const anywhere = 1 + Math.floor(random.next() * model.lastIndex);
      const how = pick(random, ['on', 'on', 'anywhere', 'from now on', 'at a time'] as const);
      const since = { on: position, anywhere, 'from now on': undefined, 'at a time': undefined }[
        how
      ];
      const sinceMs = how === 'at a time' ? this.#drawTime() : undefined;
      const untilNow = !this.#isStopped && chance(random, 0.3);
      const floor = model.lastIndex;
      this.#checker.begin(since, sinceMs);
      await this.#read({ since, sinceMs, untilNow }, call.signal);
      if (!call.signal.aborted) this.#checker.onEnd(floor);
      await this.#sleep(pauseMsMax);
    }
  }

  /** Returns the time of an entry, more often of a recent one, or a millisecond later. */
  #drawTime(): number {
    const { random, model } = this.#deps;
    const index = Math.ceil(model.lastIndex * (1 - random.next() ** 2));
    return Math.min(model.changes.timeOf(index) + pick(random, [0, 1]), Math.floor(model.now));
  }

  async #read({ since, sinceMs, untilNow }: Span, signal: AbortSignal): Promise<void> {
    const { cluster, random } = this.#deps;
    const restMs = pick(random, [0, 100, 1000]);
    const { range, rangeDeletes } = this.#reader;
    const options = {
      range: { start: bytesOf(range.start), end: bytesOf(range.end) },
      rangeDeletes,
      since: since === undefined ? undefined : this.#deps.model.stamps.versionstampAt(since),
      sinceMs,
      untilNow,
      timeoutMs: Infinity,
      signal,
    };
    const clock = clientClock(cluster.scheduler);
    for await (const event of followChanges(options, {
      clock,
      endpoints: nodesInTurn({ cluster, random }),
    })) {
      this.#checkEvent(event);
      if (restMs > 0 && chance(random, 0.5)) await this.#sleep(restMs);
    }
  }

  #checkEvent(event: Event): void {
    const { stamps } = this.#deps.model;
    const indexOf = (versionstamp: Uint8Array | undefined): number =>
      versionstamp === undefined ? 0 : stamps.indexOf(versionstamp);
    const upTo = indexOf(event.versionstamp);
    this.#deps.cluster.trace(
      undefined,
      () => `${this.#reader.name} receives ${event.kind} up to ${upTo}`,
    );
    if (event.kind !== 'commits' && event.oldest !== undefined)
      this.#checker.onOldest(indexOf(event.oldest.versionstamp), event.oldest.timeMs);
    if (event.kind === 'resync') {
      this.#checker.onResync(event.reason, upTo);
      return;
    }
    const commits = event.kind === 'commits' ? event.commits : [];
    this.#checker.onCommits(
      commits.map(({ versionstamp, timeMs, changes, deletedRanges = [] }) => ({
        index: stamps.indexOf(versionstamp),
        timeMs,
        ranges: deletedRanges.map(({ start, end }) => ({ start: textOf(start), end: textOf(end) })),
        changes: new Map(
          changes.map(({ key, kind, value, expireAtMs }): [string, ModelChange] => [
            textOf(key),
            { kind, value: value && modelValue(value), expiresAt: expireAtMs },
          ]),
        ),
      })),
      upTo,
    );
  }

  async #sleep(delayMsMax: number): Promise<void> {
    const { cluster, random } = this.#deps;
    await cluster.scheduler.sleep(between(random, 0, delayMsMax));
  }
}

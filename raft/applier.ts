/** Applies committed entries to the state machine, and reports its progress to the core and to waiting requests. */
import { asLogIndex } from '../base/brand.ts';
import type { LogIndex } from '../base/brand.ts';
import { invariant } from '../base/invariant.ts';
import { ApplyQueue } from './apply-queue.ts';
import type { RaftCore } from './core/core.ts';
import { hashInterval } from './core/health/divergence.ts';
import type { Entry, EntryId } from './core/types.ts';
import type { RaftMeters } from './meters.ts';
import type { NodeDeps } from './node-options.ts';
import type { Requests } from './requests/requests.ts';
import type { LogCompactor } from './snapshot/log-compactor.ts';

type Deps<Result> = Pick<
  NodeDeps<Result>,
  'stateMachine' | 'clock' | 'onApplied' | 'onSnapshotInstalled'
>;

type Parts<Result> = {
  readonly core: Pick<RaftCore, 'onApplied' | 'onStateHash'>;
  readonly requests: Requests<Result>;
  readonly compactor: Pick<LogCompactor, 'onApplied'>;
  readonly meters: RaftMeters;
  /** Schedules a turn. */
  readonly wake: () => void;
  readonly onFailed: (error: unknown) => void;
};

export class Applier<Result> {
  readonly queue: ApplyQueue;
  readonly #deps: Deps<Result>;
  readonly #parts: Parts<Result>;
  #hashReportedAt: LogIndex = asLogIndex(0);

  constructor(deps: Deps<Result>, parts: Parts<Result>) {
    this.#deps = deps;
    this.#parts = parts;
    this.queue = new ApplyQueue({
      stateMachine: deps.stateMachine,
      clock: deps.clock,
      apply: (entries, mayContinue) => this.#apply(entries, mayContinue),
      onBlocked: (last) => parts.requests.reads.onApplyBlocked(last),
      onDrained: parts.wake,
      onFailed: parts.onFailed,
    });
    this.#reportHash();
  }

  onSnapshotInstalled(last: EntryId): void {
    const { requests } = this.#parts;
    this.#hashReportedAt = asLogIndex(0);
    this.#reportHash();
    this.queue.clear();
    requests.appended.onSnapshotInstalled(last);
    requests.operator.onSnapshotInstalled(last.index);
    this.#deps.onSnapshotInstalled(last);
    requests.reads.onApplied(last.index);
  }

  /** Returns how many of the `offered` entries were applied. */
  #apply(offered: readonly Entry[], mayContinue: () => boolean): number {
    const { stateMachine, clock } = this.#deps;
    const { core, requests, compactor, meters } = this.#parts;
    const startedAt = clock.monotonic();
    const results = stateMachine.apply(offered, mayContinue, true);
    if (results.length === 0 && stateMachine.isFull) return 0;
    const entries = results.length === offered.length ? offered : offered.slice(0, results.length);
    const last = entries.at(-1);
    invariant(
      last !== undefined && stateMachine.lastApplied === last.index,
      'every entry is applied',
    );
    const now = clock.monotonic();
    meters.apply.observe(now - startedAt);
    core.onApplied(last.index, now);
    this.#reportHash();
    entries.forEach((entry, position) => {
      const result = results[position];
      if (result !== undefined) requests.appended.onApplied(entry, result);
    });
    requests.operator.onApplied(entries);
    this.#deps.onApplied(entries, results);
    requests.reads.onApplied(last.index);
    compactor.onApplied(last.index);
    return entries.length;
  }

  /** Reports the state hash at the last multiple of `hashInterval` to the core, once (H-2). */
  #reportHash(): void {
    const { stateMachine, clock } = this.#deps;
    const { lastApplied } = stateMachine;
    const index = asLogIndex(lastApplied - (lastApplied % hashInterval));
    if (index <= this.#hashReportedAt) return;
    this.#hashReportedAt = index;
    const hash = stateMachine.hashAt?.(index);
    if (hash !== undefined) this.#parts.core.onStateHash({ index, hash }, clock.monotonic());
  }
}

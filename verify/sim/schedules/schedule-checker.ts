/**
 * Checks that each tick of a schedule has exactly one message (N-8). It knows the clients' commands and the messages in
 * the queue, but not the leader's commands. Every expression ticks each few seconds, so ticks follow from arithmetic.
 * Of the one schedule that has consumers, it also checks the runs (N-12).
 */
import { decodeRunRequested } from '../../../api/index.ts';
import type { Enqueue, ScheduleRun } from '../../../api/model/index.ts';
import type { Applied, Command, Schedule } from '../../../storage/index.ts';
import type { Findings } from '../world/findings.ts';
import { textOf } from '../oracle/model/model-key.ts';
import type { At, Ended, QueueModel } from '../oracle/model/queue-model.ts';
import { RunModel } from './run-model.ts';

/** A schedule from log index `index` on. It has had its period since log time `sinceMs`. */
type Declaration = {
  readonly index: number;
  readonly periodMs: number;
  readonly sinceMs: number;
  /** Undefined: deleted. */
  readonly payload: string | undefined;
};

export type TickMessage = {
  /** Of the entry that enqueued it. */
  readonly index: number;
  readonly dueMs: number;
  readonly tickMs: number;
  readonly payload: string;
};

export class ScheduleChecker {
  readonly #findings: Findings;
  readonly #declarations = new Map<string, Declaration[]>();
  /** A run has at most one schedule with an ordering key. */
  #ordered: Schedule | undefined;
  readonly #queues: QueueModel;
  readonly #version: () => number;
  readonly #runs = new RunModel();
  /** The ordered schedule's messages from cluster version 7 on. */
  readonly #recorded = new WeakMap<Enqueue, Pick<ScheduleRun, 'tickMs' | 'isManual'>>();

  constructor(findings: Findings, queues: QueueModel, version: () => number) {
    this.#findings = findings;
    this.#queues = queues;
    this.#version = version;
    queues.onEnded = (ended, at) => this.#onEnded(ended, at);
  }

  onApplied(command: Command | undefined, result: Applied['result'], at: At): void {
    const { index, now } = at;
    this.#enqueueOrdered(command, result, at);
    if (command?.kind !== 'setSchedule' && command?.kind !== 'deleteSchedule') return;
    const earlier = this.#declarations.get(command.name) ?? [];
    const last = earlier.at(-1);
    const isSet = command.kind === 'setSchedule';
    const periodMs = isSet ? 1000 * Number(/\d+/.exec(command.cron)?.[0]) : Infinity;
    const sinceMs = last?.periodMs === periodMs ? last.sinceMs : now;
    if (isSet && command.orderingKey !== undefined) this.#ordered = command;
    else if (command.name === this.#ordered?.name) {
      this.#ordered = undefined;
      this.#runs.clear(index);
    }
    const payload = isSet ? textOf(command.payload) : undefined;
    this.#declarations.set(command.name, [...earlier, { index, periodMs, sinceMs, payload }]);
  }

  get hasOrdered(): boolean {
    return this.#ordered !== undefined;
  }

  /** Gives the model of the queues the messages that an entry has added to the ordered schedule. */
  #enqueueOrdered(command: Command | undefined, result: Applied['result'], at: At): void {
    const schedule = this.#ordered;
    if (command?.kind === 'runSchedule') {
      const isBehind = schedule !== undefined && this.#queues.payloadsIn(schedule.topic).length > 0;
      const isQueued =
        schedule !== undefined && this.#enqueue(schedule, [at.now], true, at).length === 0;
      const expected = isQueued
        ? { ok: true, tickMs: at.now, isBehind }
        : { ok: false, reason: schedule === undefined ? 'notFound' : 'overlap' };
      const found = result?.kind === 'runRequested' && decodeRunRequested(result);
      this.#findings.require(
        JSON.stringify(found) === JSON.stringify(expected),
        'N-12',
        () =>
          `entry ${at.index} returns ${JSON.stringify(found)}, but ${JSON.stringify(expected)} in the model`,
      );
    }
    if (command?.kind !== 'enqueueTicks' || schedule === undefined) return;
    const isApplied = result?.kind === 'queueTimersEnded' && result.count > 0;
    if (!isApplied || !textOf(command.timer).endsWith(schedule.name)) return;
    const skipped = this.#enqueue(schedule, command.ticksMs, false, at);
    const row = { outcome: 'skipped', reason: 'overlap', isManual: false, count: 1 } as const;
    for (const tickMs of this.#version() >= 7 ? skipped : [])
      this.#runs.add(at.index, { tickMs, endedMs: at.now, ...row });
  }

  /** Returns the ticks that were skipped. */
  #enqueue(
    schedule: Schedule,
    ticksMs: readonly number[],
    isManual: boolean,
    at: At,
  ): readonly number[] {
    const { name, topic, payload, backoffMs, orderingKey, skipIfQueued } = schedule;
    const message = {
      topic,
      payload,
      backoffMs,
      orderingKey,
      keysIfUndelivered: [],
      deadlineMs: 0,
    };
    const merged = skipIfQueued && { deduplication: { key: Buffer.from(name), windowMs: 0 } };
    const enqueues = ticksMs.map((tickMs) => {
      const enqueue = { ...message, ...merged };
      if (this.#version() >= 7) this.#recorded.set(enqueue, { tickMs, isManual });
      return enqueue;
    });
    const commit = { kind: 'atomic', database: 0, checks: [], mutations: [], enqueues } as const;
    const duplicates = this.#queues.commit(commit, at);
    return ticksMs.filter((_, position) => duplicates.includes(position));
  }

  #onEnded({ enqueue, delivery, how, error }: Ended, { index, now }: At): void {
    const tick = this.#recorded.get(enqueue);
    if (tick === undefined || this.#ordered === undefined) return;
    const row = { ...tick, count: 1, endedMs: now };
    if (how === 'cancelled') {
      this.#runs.add(index, { outcome: 'cancelled', ...row });
      return;
    }
    const { attempts, startedMs } = delivery;
    // Only the leader may end a delivery whose start it does not know.
    this.#findings.require(
      how === 'rejected' || startedMs !== undefined,
      'N-12',
      () => `entry ${index} acknowledges a run that has no start`,
    );
    const start = startedMs !== undefined && startedMs <= now && { startedMs };
    const end =
      how === 'acknowledged'
        ? ({ outcome: 'succeeded' } as const)
        : ({
            outcome: 'failed',
            error: error?.split('\n')[0],
            isRetried: attempts < enqueue.backoffMs.length,
          } as const);
    this.#runs.add(index, { attempt: attempts + 1, ...row, ...start, ...end });
  }

  /** Checks a strong listing of the ordered schedule's runs, which was requested when entry `floor` was committed. */
  checkRuns(runs: readonly ScheduleRun[], floor: number): void {
    const lists = this.#runs.listsFrom(floor);
    this.#findings.require(
      lists.some((list) => describeRuns(list) === describeRuns(runs)),
      'N-12',
      () =>
        `a schedule lists the runs ${describeRuns(runs)}, but ${describeRuns(lists[0] ?? [])} in the model at index ${floor}`,
    );
  }

  /** Checks all messages of a schedule, in log order. Returns the first tick that it still owes. */
  check(name: string, messages: readonly TickMessage[]): number {
    const declarations = this.#declarations.get(name) ?? [];
    let lastMs = 0;
    for (const message of messages) {
      const problem = findProblem(
        message,
        lastMs,
        declarations.findLast(({ index }) => index < message.index),
      );
      if (problem !== undefined)
        this.#findings.report(
          'N-8',
          `tick ${message.tickMs} of "${name}" at index ${message.index} ${problem}`,
        );
      lastMs = message.tickMs;
    }
    const current = declarations.at(-1);
    return current === undefined ? Infinity : tickAfter(lastMs, current);
  }
}

/** Does not depend on the order of the fields. */
function describeRuns(runs: readonly ScheduleRun[]): string {
  return runs.map((run) => JSON.stringify(run, Object.keys(run).toSorted())).join();
}

function findProblem(
  { tickMs, dueMs, payload }: TickMessage,
  lastMs: number,
  declaration: Declaration | undefined,
): string | undefined {
  if (declaration?.payload !== payload) return 'is of a deleted or replaced schedule';
  if (tickMs % declaration.periodMs !== 0) return 'does not match the expression';
  if (tickMs > dueMs) return 'is early';
  if (tickMs <= lastMs) return 'is repeated';
  const owedMs = tickAfter(lastMs, declaration);
  return tickMs > owedMs ? `skips the tick ${owedMs}` : undefined;
}

function tickAfter(lastMs: number, { periodMs, sinceMs }: Declaration): number {
  return (Math.floor(Math.max(lastMs, sinceMs) / periodMs) + 1) * periodMs;
}

/**
 * Checks that each tick of a schedule has exactly one message (N-8). It knows the clients' commands and the messages in
 * the queue, but not the leader's commands. Every expression ticks each few seconds, so ticks follow from arithmetic.
 */
import type { Applied, AtomicCommand, Command, Schedule } from '../../../storage/index.ts';
import type { Findings } from '../world/findings.ts';
import { textOf } from '../oracle/model/model-key.ts';
import type { At } from '../oracle/model/queue-model.ts';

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

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  onApplied(command: Command | undefined, { index, now }: At): void {
    if (command?.kind !== 'setSchedule' && command?.kind !== 'deleteSchedule') return;
    const earlier = this.#declarations.get(command.name) ?? [];
    const last = earlier.at(-1);
    const isSet = command.kind === 'setSchedule';
    const periodMs = isSet ? 1000 * Number(/\d+/.exec(command.cron)?.[0]) : Infinity;
    const sinceMs = last?.periodMs === periodMs ? last.sinceMs : now;
    if (isSet && command.orderingKey !== undefined) this.#ordered = command;
    else if (command.name === this.#ordered?.name) this.#ordered = undefined;
    const payload = isSet ? textOf(command.payload) : undefined;
    this.#declarations.set(command.name, [...earlier, { index, periodMs, sinceMs, payload }]);
  }

  get hasOrdered(): boolean {
    return this.#ordered !== undefined;
  }

  /** Returns the ticks that an entry has added to the ordered schedule, as a commit for the model of the queues. */
  orderedTicksOf(
    command: Command | undefined,
    result: Applied['result'],
  ): AtomicCommand | undefined {
    if (command?.kind !== 'enqueueTicks' || this.#ordered === undefined) return undefined;
    const { name, topic, payload, backoffMs, orderingKey, skipIfQueued } = this.#ordered;
    const isApplied = result?.kind === 'queueTimersEnded' && result.count > 0;
    if (!isApplied || !textOf(command.timer).endsWith(name)) return undefined;
    const message = {
      topic,
      payload,
      backoffMs,
      orderingKey,
      keysIfUndelivered: [],
      deadlineMs: 0,
    };
    const merged = skipIfQueued && { deduplication: { key: Buffer.from(name), windowMs: 0 } };
    const enqueue = { ...message, ...merged };
    const enqueues = command.ticksMs.map(() => enqueue);
    return { kind: 'atomic', database: 0, checks: [], mutations: [], enqueues };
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

/**
 * Slows the writes that add to a backlog which is over its limit. After each step, a task that is behind allows some
 * writes. The others wait on the leader before they are proposed, and their databases take turns.
 */
import { OverloadedError, writesInFlightMax } from '../../api/index.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import type { TaskName } from '../../base/scheduler.ts';
import type { ClientCommand } from '../../storage/index.ts';
import { databaseOf, writeCosts } from './write-costs.ts';

/**
 * A write that has waited this long is refused: a delay alone would not slow callers that do not wait for each other. It
 * is shorter than a client's attempt, whose deadline a forwarded write does not carry.
 */
const waitMsMax = 1500;

type Write = {
  readonly command: ClientCommand;
  readonly until: number;
  /** The tasks that have allowed it. */
  readonly passed: Set<TaskName>;
  readonly settle: (refusal?: OverloadedError) => void;
};

type Gate = {
  /** Negative after a write that cost more than was left. */
  credit: number;
  /** By database, in the order of their turns. No queue is empty. */
  readonly queues: Map<number, Map<Write, Timer>>;
};

export class WriteThrottle {
  readonly #clock: Clock;
  /** One for each task that is behind. */
  readonly #gates = new Map<TaskName, Gate>();
  #waitingCount = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isActive(): boolean {
    return this.#gates.size > 0;
  }

  /** Calls `settle` once, perhaps before it returns. Without a refusal, `settle` must propose the write at once. */
  admit(command: ClientCommand, deadline: number, settle: Write['settle']): void {
    const now = this.#clock.monotonic();
    // The other half of the time is for the commit.
    const until = now + Math.min(waitMsMax, (deadline - now) / 2);
    this.#advance({ command, until, passed: new Set(), settle });
  }

  /** Allows writes that cost `amount` until the task's next step. Infinity ends the slowing. */
  allow(task: TaskName, amount: number): void {
    if (amount === Infinity && !this.#gates.has(task)) return;
    const gate: Gate = this.#gates.get(task) ?? { credit: 0, queues: new Map() };
    if (amount === Infinity) this.#gates.delete(task);
    else this.#gates.set(task, gate);
    gate.credit = Math.min(gate.credit, amount) + amount;
    // The loop also visits the queues that it moves to the end.
    for (const [database, queue] of gate.queues) {
      const [write] = queue.keys();
      if (write === undefined || gate.credit <= 0) return;
      gate.queues.delete(database);
      gate.queues.set(database, queue);
      this.#dequeue(gate, write);
      gate.credit -= writeCosts[task](write.command);
      write.passed.add(task);
      this.#advance(write);
    }
  }

  /** Lets every waiting write through, before it returns. */
  flush(): void {
    for (const task of this.#gates.keys()) this.allow(task, Infinity);
  }

  #advance(write: Write): void {
    for (const [task, gate] of this.#gates) {
      const cost = write.passed.has(task) ? 0 : writeCosts[task](write.command);
      if (cost > 0 && gate.credit <= 0) {
        this.#enqueue(task, gate, write);
        return;
      }
      gate.credit -= cost;
      write.passed.add(task);
    }
    write.settle();
  }

  #enqueue(task: TaskName, gate: Gate, write: Write): void {
    if (this.#waitingCount >= writesInFlightMax) {
      write.settle(refusalOf(task));
      return;
    }
    const timer = this.#clock.after(Math.max(0, write.until - this.#clock.monotonic()), () => {
      this.#dequeue(gate, write);
      write.settle(refusalOf(task));
    });
    const queue = gate.queues.get(databaseOf(write.command)) ?? new Map<Write, Timer>();
    gate.queues.set(databaseOf(write.command), queue.set(write, timer));
    this.#waitingCount += 1;
  }

  #dequeue({ queues }: Gate, write: Write): void {
    const queue = queues.get(databaseOf(write.command));
    queue?.get(write)?.cancel();
    queue?.delete(write);
    if (queue?.size === 0) queues.delete(databaseOf(write.command));
    this.#waitingCount -= 1;
  }
}

function refusalOf(task: TaskName): OverloadedError {
  return new OverloadedError(
    `writes are slowed until the background task "${task}" has caught up; try again later`,
  );
}

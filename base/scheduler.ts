/**
 * Runs a node's background work. Each task works in bounded steps, and a slow step delays no other task. With a small
 * backlog a task rests for as long as it works; the rest shrinks to nothing as the backlog grows. Beyond the limit, the
 * writes that add to the backlog are slowed (service/usage/write-gate.ts).
 */
import type { Clock } from './clock.ts';
import { repeat, type Loop } from './loop.ts';

/** Every task, and the unit of its backlog. node/kinds.ts must say which kinds of node run it. */
export const taskUnits = {
  expiry: 'seconds',
  sessions: 'seconds',
  queue_timers: 'seconds',
  dropped_databases: 'seconds',
  blobs: 'bytes',
  ranges: 'ranges',
  indexes: 'indexes',
  usage: 'databases',
  quotas: 'databases',
  directory: 'databases',
  moves: 'databases',
  values: 'bytes',
  tables: 'bytes',
  log: 'bytes',
  history: 'bytes',
  held_files: 'bytes',
  scrub: 'bytes',
} as const;

export type TaskName = keyof typeof taskUnits;

export type Backlog = {
  /** In the task's unit. */
  readonly amount: number;
  /** The share of the task's limit. From 1 on, the task is behind. */
  readonly ratio: number;
};

export type Step = {
  /** The keys or bytes that the step removed or checked. Slowed writes may add half as much. */
  readonly done: number;
  /** Present if the task has nothing more to do now: the time until its next step. */
  readonly idleMs?: number;
};

export type Task = {
  readonly name: TaskName;
  /** Must be cheap: it is called at every step and for every status. */
  readonly backlog: () => Backlog;
  /** Its time and memory must not depend on the backlog. Calls never overlap. A rejection ends the node. */
  readonly step: () => Promise<Step>;
  /** For a task that waits for something else: what writes may add while it is behind, even if it does nothing. */
  readonly allowedPerSecond?: (() => number) | undefined;
};

export type RunningTask = Loop;

export type BacklogStatus = Backlog & {
  readonly task: string;
  /** For how long the task has been behind; 0 if it is not. */
  readonly behindMs: number;
};

type SchedulerDeps = {
  readonly clock: Clock;
  /** A task that it rejects takes no step, but its backlog is still reported and still slows writes. By default all run. */
  readonly runs?: (task: TaskName) => boolean;
  /** Is told after each step how much writes may add to the backlog until the next one; Infinity for no limit. */
  readonly onStep?: (task: TaskName, allowed: number) => void;
  readonly onFatal: (error: unknown) => void;
};

/** A step that waited for a slow disk or link has used little of the node's time. */
const restMsMax = 100;
/** From this share of its limit on, a task does not rest. */
const hurryRatio = 0.5;
const skippedStep: Step = { done: 0, idleMs: 1000 };

export class Scheduler {
  readonly #deps: SchedulerDeps;
  readonly #tasks: PacedTask[] = [];

  constructor(deps: SchedulerDeps) {
    this.#deps = deps;
  }

  /** Runs `task` until it is stopped. The first step begins after the current turn. */
  start(task: Task): RunningTask {
    const paced = new PacedTask(task, this.#deps);
    this.#tasks.push(paced);
    return repeat(this.#deps, () => paced.step());
  }

  get backlogs(): readonly BacklogStatus[] {
    return this.#tasks.map((paced) => paced.measure());
  }
}

class PacedTask {
  readonly #task: Task;
  readonly #deps: SchedulerDeps;
  #behindSince: number | undefined;

  constructor(task: Task, deps: SchedulerDeps) {
    this.#task = task;
    this.#deps = deps;
  }

  measure(): BacklogStatus {
    const { amount, ratio } = this.#task.backlog();
    const now = this.#deps.clock.monotonic();
    this.#behindSince = ratio >= 1 ? (this.#behindSince ?? now) : undefined;
    return { task: this.#task.name, amount, ratio, behindMs: now - (this.#behindSince ?? now) };
  }

  /** Returns the time until the next step. */
  async step(): Promise<number> {
    const { clock, runs, onStep } = this.#deps;
    const startedAt = clock.monotonic();
    const step = runs?.(this.#task.name) === false ? skippedStep : await this.#task.step();
    const { ratio } = this.measure();
    onStep?.(this.#task.name, ratio < 1 ? Infinity : this.#allowedAfter(step));
    const tookMs = Math.min(clock.monotonic() - startedAt, restMsMax);
    return step.idleMs ?? tookMs * Math.max(0, 1 - ratio / hurryRatio);
  }

  #allowedAfter({ done, idleMs }: Step): number {
    if (idleMs === undefined) return done / 2;
    // A task that can do nothing must not stop the writes.
    const rate = this.#task.allowedPerSecond?.() ?? Infinity;
    return rate === Infinity ? rate : Math.max(done / 2, (rate * idleMs) / 1000);
  }
}

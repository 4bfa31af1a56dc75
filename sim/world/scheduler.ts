/**
 * Virtual time: events in a queue, ordered by time and then by when they were planned. Between two events every
 * promise that can settle does, so the code under test runs as if each event were a turn of the event loop.
 *
 * Nothing here waits for the real event loop: the queue of ticks of the process runs between two emptyings of the
 * queue of promises, which is all that is needed to know that the latter is empty.
 */
const settled = Promise.resolve();

export type Planned = { cancel(): void };

/** What runs at one moment. Of these a run has millions, so who plans many brings objects of one class, and no closures. */
export type Task = { readonly isCancelled: boolean; run(): void };

class Call implements Task, Planned {
  isCancelled = false;
  readonly run: () => void;

  constructor(run: () => void) {
    this.run = run;
  }

  cancel(): void {
    this.isCancelled = true;
  }
}

export class Scheduler {
  #now = 0;
  /** Latest first. Most are planned for very soon, and find their place within a few steps from the end, where a heap would take all of its. */
  readonly #tasks: Task[] = [];
  /** When each of them is due. */
  readonly #times: number[] = [];
  #count = 0;

  /** Milliseconds of real time since the run began. */
  get now(): number {
    return this.#now;
  }

  /** Events that have run. */
  get eventCount(): number {
    return this.#count;
  }

  /** Plans `run` for the time `at`, or for now if that has passed. */
  at(at: number, run: () => void): Planned {
    const call = new Call(run);
    this.plan(at, call);
    return call;
  }

  /** Like `at`. */
  plan(at: number, task: Task): void {
    const time = Math.max(at, this.#now);
    const tasks = this.#tasks;
    const times = this.#times;
    let place = times.length;
    for (; place > 0; place -= 1) {
      const other = times[place - 1] ?? Infinity;
      if (other > time) break;
      times[place] = other;
      tasks[place] = tasks[place - 1] ?? task;
    }
    times[place] = time;
    tasks[place] = task;
  }

  after(delay: number, run: () => void): Planned {
    return this.at(this.#now + delay, run);
  }

  /**
   * Runs events up to `end`, and leaves the time there; stops early when `isDone` says so. `afterEach` is called
   * after every event, when all that it has set going has come to rest. Rejects with what any of them throws.
   */
  async run(end: number, afterEach: () => void, isDone: () => boolean): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      let hasRun = false;
      // A tick runs when no promise is left that could settle by itself, if it was asked for by a promise's callback.
      const onSettled = (): void => void settled.then(proceed);
      const proceed = (): void => {
        try {
          if (hasRun) afterEach();
          hasRun = !(hasRun && isDone()) && this.#runNext(end);
          if (hasRun) process.nextTick(onSettled);
          else resolve();
        } catch (error) {
          reject(error);
        }
      };
      process.nextTick(onSettled);
    });
  }

  /** Runs the next event, if it is planned for no later than `end`; else it is `end`. */
  #runNext(end: number): boolean {
    for (;;) {
      const time = this.#times.at(-1);
      if (time === undefined || time > end) {
        this.#now = Math.max(this.#now, end);
        return false;
      }
      this.#times.pop();
      const task = this.#tasks.pop();
      if (task === undefined || task.isCancelled) continue;
      this.#now = time;
      this.#count += 1;
      task.run();
      return true;
    }
  }
}

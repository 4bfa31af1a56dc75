/** Notices the calls that a transaction's callback makes on its `Kv` in place of `tx`. */
import type { Mutation } from '../../api/model/index.ts';
import { isError } from '../../base/realms.ts';
import { report, type Scope } from '../internal/arguments.ts';
import type { CallerContext } from './caller-context.ts';

/** Of the writes beside an attempt, this many are kept to explain a conflict. */
const writesMax = 1000;

/** The methods of `Kv` that `tx` has too. */
const counterparts =
  'get getMany list listKeys count set delete deleteRange increment setExpiry enqueue';
const passTx = 'write through tx, and pass tx to the functions that the callback calls';
const afterwards = 'call it before or after the transaction';
const adviceByMethod = /* @__PURE__ */ new Map([
  ...counterparts.split(' ').map((name) => [`kv.${name}`, `use tx.${name}`] as const),
  ['kv.transaction', passTx],
  ['atomic.commit', passTx],
  ['kv.setBlob', afterwards],
  ['kv.deleteBlob', afterwards],
]);

export type OutsideWrite = {
  readonly mutations: readonly Mutation[];
  /** The reads that the attempt had begun by then. Later reads see the write. */
  readonly readCount: number;
  /** False if it is only known that the write began and ended while the callback ran. */
  readonly isCertain: boolean;
};

/** One run of a callback. */
export class CallbackRun {
  readonly writes: OutsideWrite[] = [];
  /** The commits that the callback has surely made through `kv`. */
  writeCount = 0;
  /** What a strict client has refused. It fails the transaction, even if the callback caught it. */
  mistake: Error | undefined;
  /** The run in which this transaction began, perhaps that of another client. */
  outer: CallbackRun | undefined;
  /** These two are undefined once the callback has ended. */
  owner: Callbacks | undefined;
  countReads: (() => number) | undefined;

  addWrite(
    mutations: readonly Mutation[],
    isCertain: boolean,
    readCount = this.countReads?.(),
  ): void {
    if (isCertain) this.writeCount += 1;
    if (this.writes.length < writesMax)
      this.writes.push({ mutations, readCount: readCount ?? Infinity, isCertain });
  }
}

/** The callbacks that a call comes from, or may come from. */
export type Callers = { readonly runs: readonly CallbackRun[]; readonly isCertain: boolean };

type CallbacksDeps = {
  readonly scope: Scope;
  readonly context?: CallerContext | undefined;
  /** A callback may then vanish with its request, and so is no suspect. */
  readonly isolatesRequests: boolean;
};

export class Callbacks {
  readonly #deps: CallbacksDeps;
  /** Without a context, any of these may be the caller. */
  readonly #suspects = new Set<CallbackRun>();
  #activeCount = 0;
  /** The callback that is on the stack. */
  #running: CallbackRun | undefined;

  constructor(deps: CallbacksDeps) {
    this.#deps = deps;
  }

  /** The caller must `end` the run. */
  call<T>(run: CallbackRun, countReads: () => number, callback: () => T): T {
    const { context, isolatesRequests } = this.#deps;
    const before = this.#running;
    run.outer = this.#current();
    run.countReads = countReads;
    run.owner = this;
    this.#activeCount += 1;
    if (!context && !isolatesRequests) this.#suspects.add(run);
    this.#running = run;
    try {
      return context ? context.run(run, callback) : callback();
    } finally {
      this.#running = before;
    }
  }

  /** Idempotent. */
  end(run: CallbackRun): void {
    if (run.owner !== this) return;
    run.owner = undefined;
    this.#activeCount -= 1;
    this.#suspects.delete(run);
    this.#deps.context?.release();
    // A socket or a timer that began in the callback keeps the run alive.
    run.countReads = undefined;
    run.outer = undefined;
  }

  /** For the client's own work. A socket that it opens could otherwise run a queue handler in the callback's name. */
  outside<T>(work: () => T): T {
    const { context } = this.#deps;
    try {
      return context ? context.run(this, work) : work();
    } finally {
      context?.release();
    }
  }

  /** Returns undefined if the present call surely comes from no callback. */
  callers(): Callers | undefined {
    if (this.#activeCount === 0) return undefined;
    const runs = [];
    for (let run = this.#current(); run; run = run.outer) if (run.owner === this) runs.push(run);
    if (runs.length > 0) return { runs, isCertain: true };
    return this.#suspects.size > 0 ? { runs: [...this.#suspects], isCertain: false } : undefined;
  }

  /** Warns of a method that a callback should not call, or throws `TypeError` in a strict client. */
  check(method: string): void {
    const advice = this.#activeCount > 0 && this.#current() && adviceByMethod.get(method);
    const callers = advice ? this.callers() : undefined;
    if (callers?.isCertain !== true) return;
    try {
      const problem = `${method} is called in a transaction's callback, but is no part of the transaction, and runs again in each attempt`;
      report(problem, this.#deps.scope, () => `; ${advice}`);
    } catch (error) {
      for (const run of callers.runs) run.mistake ??= isError(error) ? error : undefined;
      throw error;
    }
  }

  /** Call this with every commit as it starts. */
  onWrite(
    callers: Callers | undefined,
    mutations: readonly Mutation[],
    ended: Promise<unknown>,
  ): void {
    for (const run of callers?.runs ?? []) {
      const readCount = run.countReads?.();
      const addIfAwaited = (): void => run.countReads && run.addWrite(mutations, false, readCount);
      if (callers?.isCertain === true) run.addWrite(mutations, true);
      else ended.then(addIfAwaited, addIfAwaited);
    }
  }

  #current(): CallbackRun | undefined {
    const current = this.#deps.context ? this.#deps.context.current() : this.#running;
    return current instanceof CallbackRun ? current : undefined;
  }
}

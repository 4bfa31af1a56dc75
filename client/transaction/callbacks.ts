/** Notices the calls that a transaction's callback makes on its `Kv` in place of `tx`. */
import type { Mutation } from '../../api/model/index.ts';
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
  ['kv.moveBlob', afterwards],
  ['kv.deleteBlob', afterwards],
]);

/** A write that began and ended while a callback ran, in a runtime that cannot tell who calls. */
type OutsideWrite = {
  readonly mutations: readonly Mutation[];
  /** The reads that the attempt had begun by then. Later reads see the write. */
  readonly readCount: number;
};

/** One run of a callback. */
export class CallbackRun {
  readonly writes: OutsideWrite[] = [];
  /** The call that was refused. It fails the transaction, even if the callback caught it. */
  mistake: Error | undefined;
  /** The run in which this transaction began, perhaps that of another client. */
  outer: CallbackRun | undefined;
  /** These two are undefined once the callback has ended. */
  owner: Callbacks | undefined;
  countReads: (() => number) | undefined;
}

type CallbacksDeps = {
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

  /** The callbacks that the present call may come from, although `check` has let it pass. */
  suspects(): readonly CallbackRun[] | undefined {
    return this.#suspects.size > 0 ? [...this.#suspects] : undefined;
  }

  /** Throws `TypeError` for a method that a callback must not call. */
  check(method: string): void {
    const advice = this.#activeCount > 0 && this.#current() && adviceByMethod.get(method);
    if (!advice) return;
    let mistake: TypeError | undefined;
    for (let run = this.#current(); run; run = run.outer) {
      if (run.owner !== this) continue;
      mistake ??= new TypeError(
        `${method} is called in a transaction's callback, but is no part of the transaction, and would run again in each attempt; ${advice}`,
      );
      run.mistake ??= mistake;
    }
    if (mistake) throw mistake;
  }

  /** Call this with every commit as it starts. */
  onWrite(
    suspects: readonly CallbackRun[] | undefined,
    mutations: readonly Mutation[],
    ended: Promise<unknown>,
  ): void {
    for (const run of suspects ?? []) {
      const readCount = run.countReads?.() ?? Infinity;
      const addIfAwaited = (): void => {
        if (run.countReads && run.writes.length < writesMax)
          run.writes.push({ mutations, readCount });
      };
      ended.then(addIfAwaited, addIfAwaited);
    }
  }

  #current(): CallbackRun | undefined {
    const current = this.#deps.context ? this.#deps.context.current() : this.#running;
    return current instanceof CallbackRun ? current : undefined;
  }
}

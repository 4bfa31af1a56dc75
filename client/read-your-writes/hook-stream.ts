/**
 * A watch or live list that a hook shows. A commit of the same client waits until the stream has its result, so that the
 * hook does not show the older value after the write has returned.
 *
 * A node sends nothing if a commit has left the state as it was. So the stream also asks whether its state is current.
 */
import type { Clock } from '../../base/clock.ts';
import type { ClientCheck, ClientEntry } from '../core/codec/kv-codec.ts';
import { isUnavailable } from '../core/errors.ts';
import { isBefore } from '../core/streams/watch.ts';
import { spanOfCheck, spanOfKey, type Span } from '../internal/spans.ts';

/** A stream that has not caught up after this long starts again, because its node may hang. */
const restartMs = 2000;
/** A write returns after this long in any case, because it has been applied. */
const catchUpMsMax = 5000;
const noBytes = new Uint8Array(0);

export type Subject =
  | { readonly keys: readonly Uint8Array[] }
  | (Span & { readonly reverse: boolean; readonly limit: number | undefined });

export type State = {
  readonly entries: readonly ClientEntry[];
  readonly versionstamp: Uint8Array | undefined;
};

/** Opens the stream, without a state older than `since`. */
export type Open<T> = (resumed: {
  readonly signal: AbortSignal;
  readonly since?: Uint8Array | undefined;
}) => AsyncGenerator<T, void, undefined>;

type Deps = {
  readonly clock: Clock;
  /** Returns the positions of the checks that fail. */
  validate(
    checks: readonly ClientCheck[],
    options: { timeoutMs: number },
  ): Promise<readonly number[]>;
};

type Waiter = {
  readonly versionstamp: Uint8Array;
  /** A state that the commit has changed for certain, so a check would be in vain. A later page may lack the commit's key. */
  readonly changed: State | undefined;
  readonly end: () => void;
};

export class HookStream {
  readonly #subject: Subject;
  readonly #deps: Deps;
  /** Bounded by the client's pending commits. */
  readonly #waiters = new Set<Waiter>();
  #latest: State | undefined;
  /** The latest state is known to be current at this versionstamp. */
  #currentAt: Uint8Array | undefined;
  /** The newest commit that has returned without the stream's having it. No older state is shown. */
  #floor: Uint8Array | undefined;
  /** Commits do not wait for a stream that is still loading, or that has made one wait in vain. */
  #isResponsive = false;
  /** A state whose check is pending or has failed. */
  #checked: State | undefined;
  #attempt = new AbortController();

  constructor(subject: Subject, deps: Deps) {
    this.#subject = subject;
    this.#deps = deps;
  }

  /** The keys whose change changes the state. */
  get spans(): readonly Span[] {
    const subject = this.#subject;
    if ('keys' in subject) return subject.keys.map(spanOfKey);
    return this.#latest ? this.#checksOf(this.#latest).map(spanOfCheck) : [subject];
  }

  async *follow<T extends State>(
    open: Open<T>,
    end: AbortSignal,
  ): AsyncGenerator<T, void, undefined> {
    const restart = (): void => this.#attempt.abort();
    end.addEventListener('abort', restart);
    try {
      while (!end.aborted) {
        const { signal } = (this.#attempt = new AbortController());
        const since = isBefore(this.#floor, this.#currentAt) ? this.#currentAt : this.#floor;
        this.#floor = undefined;
        for await (const state of open({ signal, since })) {
          this.#isResponsive = true;
          if (isBefore(state.versionstamp, this.#floor)) break;
          this.#floor = undefined;
          this.#latest = state;
          this.#currentAt = state.versionstamp;
          this.#advance();
          yield state;
        }
      }
    } finally {
      end.removeEventListener('abort', restart);
      for (const waiter of this.#waiters) waiter.end();
    }
  }

  /** Resolves when the hook has had time to render a state that has the commit. Never rejects. */
  catchUp(versionstamp: Uint8Array, isCertain: boolean): Promise<void> {
    const { clock } = this.#deps;
    return new Promise((resolve) => {
      const raiseFloor = (): void => {
        if (isBefore(this.#floor, versionstamp)) this.#floor = versionstamp;
      };
      if (!this.#isResponsive) {
        raiseFloor();
        resolve();
        return;
      }
      const restarting = clock.after(restartMs, () => {
        // One restart serves all commits that are waiting.
        if (this.#waiters.values().next().value === waiter) this.#attempt.abort();
      });
      const givingUp = clock.after(catchUpMsMax, () => {
        this.#isResponsive = false;
        raiseFloor();
        end();
      });
      const end = (): void => {
        restarting.cancel();
        givingUp.cancel();
        this.#waiters.delete(waiter);
        // The state reaches the hook, and React renders it, in microtasks.
        clock.soon(resolve);
      };
      const waiter: Waiter = { versionstamp, changed: isCertain ? this.#latest : undefined, end };
      this.#waiters.add(waiter);
      this.#advance();
    });
  }

  #advance(): void {
    const state = this.#latest;
    let wanted: Uint8Array | undefined;
    for (const { versionstamp, changed, end } of this.#waiters) {
      if (!isBefore(this.#currentAt, versionstamp)) end();
      else if (changed !== state && isBefore(wanted, versionstamp)) wanted = versionstamp;
    }
    if (wanted && state && state !== this.#checked) void this.#check(state, wanted);
  }

  /** If the check fails, a newer state is on its way. */
  async #check(state: State, wanted: Uint8Array): Promise<void> {
    this.#checked = state;
    let failed: readonly number[] = [];
    try {
      failed = await this.#deps.validate(this.#checksOf(state), { timeoutMs: restartMs });
    } catch (error) {
      // After an outage, the restart finds out. A cluster that refuses the check must not slow down every write.
      if (isUnavailable(error)) return;
    }
    if (failed.length > 0 || state !== this.#latest) return;
    this.#checked = undefined;
    this.#currentAt = wanted;
    this.#advance();
  }

  #checksOf({ entries }: State): readonly ClientCheck[] {
    const subject = this.#subject;
    const checks = entries.map(({ key, versionstamp }) => ({ key, versionstamp }));
    if ('keys' in subject) return checks;
    const { start, end, reverse, limit } = subject;
    const lastKey = entries.length === limit ? entries.at(-1)?.key : undefined;
    const range = { start, end, reverse, lastKey, entries: checks };
    return [{ key: noBytes, versionstamp: undefined, range }];
  }
}

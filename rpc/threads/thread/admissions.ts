/**
 * Remembers what the main thread said about the callers of a port, so that most calls need no question. An answer only
 * chooses the quota of a call: the main thread authorizes every call itself.
 */
import type { Clock } from '../../../base/clock.ts';
import type { Party } from '../../../base/fair-share.ts';
import { RecentCache } from '../../../base/recent-cache.ts';

/** An older answer is still used, and renewed meanwhile. */
const freshMs = 1000;
/** Calls wait for the renewal of an older answer. */
const usableMs = 10_000;
/** Beyond this many open questions, an unknown caller counts as unauthenticated. */
const questionsMax = 4096;
const cacheBytes = 2 * 1024 * 1024;
const entryBytes = 200;

type Known<Answer> = { answer: Answer; atMs: number; isRenewing: boolean };
type Entry<Answer> = Known<Answer> & { readonly key: string; readonly bytes: number };

export class Admissions<Answer extends { readonly owner: Party | undefined }> {
  readonly #clock: Clock;
  readonly #unauthenticated: Answer;
  #questionCount = 0;
  readonly #byKey = new RecentCache<Entry<Answer>>(cacheBytes);
  readonly #byHead = new WeakMap<object, Known<Answer>>();

  constructor(clock: Clock, unauthenticated: Answer) {
    this.#unauthenticated = unauthenticated;
    this.#clock = clock;
  }

  /** See `Prepare`. Heads with the same `key` have the same owner. A head without a key is always asked about. */
  prepare(
    head: object,
    key: string | undefined,
    ask: () => Promise<Answer>,
  ): Promise<void> | undefined {
    const known = key === undefined ? undefined : this.#byKey.get(key);
    if (known?.answer.owner !== undefined && this.#ageOf(known) < usableMs) {
      this.#byHead.set(head, known);
      this.#renew(known, ask);
    } else if (this.#questionCount >= questionsMax) this.set(head, key, this.#unauthenticated);
    else {
      this.#questionCount += 1;
      return ask().then((answer) => {
        this.#questionCount -= 1;
        this.set(head, key, answer);
        return undefined;
      });
    }
    return undefined;
  }

  /** The answer for a prepared head. With `ask`, a later call gets a newer answer. */
  of(head: object, ask?: () => Promise<Answer>): Answer | undefined {
    const known = this.#byHead.get(head);
    if (known !== undefined && ask !== undefined) this.#renew(known, ask);
    return known?.answer;
  }

  set(head: object, key: string | undefined, answer: Answer): void {
    const known = { answer, atMs: this.#clock.monotonic(), isRenewing: false };
    if (key === undefined || answer.owner === undefined) {
      this.#byHead.set(head, known);
      return;
    }
    const entry = { ...known, key, bytes: entryBytes + key.length };
    this.#byKey.add(entry);
    this.#byHead.set(head, entry);
  }

  #ageOf({ atMs }: Known<Answer>): number {
    return this.#clock.monotonic() - atMs;
  }

  #renew(known: Known<Answer>, ask: () => Promise<Answer>): void {
    if (known.isRenewing || this.#ageOf(known) < freshMs) return;
    known.isRenewing = true;
    void ask().then((answer) =>
      Object.assign(known, { answer, atMs: this.#clock.monotonic(), isRenewing: false }),
    );
  }
}

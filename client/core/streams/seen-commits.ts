/**
 * How far into the log a client has seen. Its eventual reads ask for a state at least that new, so they see its own
 * writes and never go back in time, whichever node serves them.
 */
import { asLogIndex } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { versionstampAt } from '../../../api/model/index.ts';
import type { ClientEntry, ReadConsistency } from '../codec/kv-codec.ts';

const zeroVersionstamp = new Uint8Array(10);
/** Added to a node's staleness before it counts as proof of a lost history, so that clock drift cannot matter. */
const rewindMarginMs = 1000;

export class SeenCommits {
  readonly #clock: Clock;
  readonly #isMonotonic: boolean;
  #index = 0;
  #seenAt = -Infinity;
  /** `#index`, encoded on demand. */
  #versionstamp: Uint8Array | undefined = zeroVersionstamp;

  /** `isMonotonic` applies to reads that do not say. */
  constructor(clock: Clock, isMonotonic: boolean) {
    this.#clock = clock;
    this.#isMonotonic = isMonotonic;
  }

  /** The log index that a node must have applied. */
  get index(): number {
    return this.#index;
  }

  get versionstamp(): Uint8Array {
    return (this.#versionstamp ??= versionstampAt(asLogIndex(this.#index)));
  }

  /** Returns the minimum versionstamp to send with a read. */
  boundOf(read: ReadConsistency): Uint8Array | undefined {
    const { consistency, atLeastVersionstamp, monotonic = this.#isMonotonic } = read;
    const isRaised =
      monotonic && consistency === 'eventual' && this.#index > indexOf(atLeastVersionstamp);
    return isRaised ? this.versionstamp : atLeastVersionstamp;
  }

  includes(versionstamp: Uint8Array | undefined): boolean {
    return indexOf(versionstamp) <= this.#index;
  }

  /** A lower one changes nothing: a strong read under a read lease may be below earlier commits to other keys. */
  add(versionstamp: Uint8Array | undefined): void {
    const index = indexOf(versionstamp);
    if (index > this.#index) this.#set(index);
  }

  /**
   * Adds the entries that were read by key from the state at `readAt`. An entry shows only the commit that wrote it, so
   * later reads need not wait for unrelated ones. An absent key may have been deleted by any commit of that state.
   */
  addEntries(entries: readonly ClientEntry[], readAt: Uint8Array | undefined): void {
    if (this.includes(readAt)) return;
    for (const { versionstamp } of entries) this.add(versionstamp ?? readAt);
  }

  /**
   * Takes a node's state as of `askedAt` or later. If it is too recent to lack what was seen, and still does, the data
   * directories were replaced with older copies. Waiting for the lost commits would fail every eventual read.
   */
  rewindIfLost(
    state: { readonly appliedIndex: number; readonly stalenessMs: number },
    askedAt: number,
  ): void {
    const mustHaveIt = askedAt - this.#seenAt > 2 * state.stalenessMs + rewindMarginMs;
    if (mustHaveIt && state.appliedIndex < this.#index) this.#set(state.appliedIndex);
  }

  #set(index: number): void {
    this.#index = index;
    this.#seenAt = this.#clock.monotonic();
    this.#versionstamp = index === 0 ? zeroVersionstamp : undefined;
  }
}

/** Returns the index of the log entry that holds a commit (N-5), or 0 for none. Allocates nothing. */
function indexOf(versionstamp: Uint8Array | undefined): number {
  if (versionstamp?.length !== zeroVersionstamp.length) return 0;
  let index = 0;
  for (let at = 0; at < 8; at++) index = index * 256 + (versionstamp[at] ?? 0);
  return versionstamp[8] === 0 && versionstamp[9] === 0 ? index : index + 1;
}

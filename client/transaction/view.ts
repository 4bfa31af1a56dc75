/** The snapshot from which an attempt reads. A node keeps the snapshot while the attempt goes on using it. */
import { viewIdleMsMax } from '../../api/limits.ts';
import type { Timer } from '../../base/clock.ts';
import type { ClientView } from '../core/codec/kv-codec.ts';
import { KvorumCallError } from '../core/errors.ts';
import type { Calls } from '../internal/calls.ts';
import { inView, type ViewedOptions } from '../internal/reads.ts';
import { unordered } from '../order/held-keys.ts';
import type { KvCallOptions, KvReadOptions } from '../types.ts';

const keepAliveMs = viewIdleMsMax / 5;
/** A load balancer may send each try to any node, and only one node has the view. */
const triesMax = 20;

export function isViewLost(error: unknown): boolean {
  return error instanceof KvorumCallError && error.code === 'VIEW_NOT_FOUND';
}

export class View {
  readonly #calls: Calls;
  readonly #limits: KvCallOptions | undefined;
  readonly #handle: ClientView = {};
  #opening: Promise<void> | undefined;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(calls: Calls, limits: KvCallOptions | undefined) {
    this.#calls = calls;
    this.#limits = limits;
  }

  /** False before the first read. */
  get isOpen(): boolean {
    return this.#handle.versionstamp !== undefined;
  }

  /** Runs `read` with options that lead into the view. */
  async read<T>(options: KvReadOptions, read: (options: ViewedOptions) => Promise<T>): Promise<T> {
    await (this.#opening ??= this.#open());
    for (let tries = 1; ; tries += 1) {
      try {
        return await read({ ...options, ...unordered, [inView]: this.#handle });
      } catch (error) {
        const isHopeless = tries === triesMax || this.#isClosed || this.#handle.isLost === true;
        if (!isViewLost(error) || isHopeless) throw error;
      }
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#opening?.then(
      () => this.#handle.release?.(),
      () => undefined,
    );
  }

  async #open(): Promise<void> {
    await this.#calls.reads.touchView({ ...this.#limits, [inView]: this.#handle });
    this.#keepAlive();
  }

  #keepAlive(): void {
    if (this.#isClosed) return;
    this.#timer = this.#calls.clock.after(keepAliveMs, () => {
      // The next read reports a view that is lost.
      this.read({}, (options) => this.#calls.reads.touchView(options)).then(
        () => this.#keepAlive(),
        (error: unknown) => {
          if (!isViewLost(error) && !this.#calls.isClosed) this.#keepAlive();
        },
      );
    });
  }
}

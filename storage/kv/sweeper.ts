/**
 * Periodically proposes cleanup commands while this node is the leader (X-4, N-3). Only entries advance log time, so an
 * idle cluster would otherwise never expire anything. The sweeper decides when to propose; apply decides what to
 * delete.
 *
 * A deposed leader's command is harmless: it is appended only in its own term and ignored in any other.
 */
import type { Term, WallMs } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { encodeCommand } from './command-codec.ts';
import type { InternalCommand } from './model/command.ts';

/**
 * After a proposal, the sweeper pauses for as long as the proposal took, between this and `intervalMs`. A backlog thus
 * takes at most about half of the node's time.
 */
const pauseMsMin = 10;
/**
 * A command that comes up again has changed nothing, as when the leader holds log time behind its wall clock (N-2). The
 * pause then doubles, up to this.
 */
const backoffMsMax = 1000;

export type SweeperOptions = {
  /** The polling interval. Expired data is deleted within this time plus the commit latency. */
  readonly intervalMs: number;
};

/** Sessions last for seconds at least. */
export const sessionSweep: SweeperOptions = { intervalMs: 1000 };
/** For dropped databases, deleted ranges and blobs: no client waits for their space. */
export const clearingSweep: SweeperOptions = { intervalMs: 1000 };
/** Queue timers run for seconds at least, and usually for days. */
export const queueSweep: SweeperOptions = { intervalMs: 1000 };
/** A tenth of the one second within which an expired key is promised to be deleted. */
export const expirySweep: SweeperOptions = { intervalMs: 100 };

export type SweeperDeps = {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Returns the command to propose at this wall time, if any. */
  readonly findWork: (
    wall: WallMs,
    term: Term,
  ) => InternalCommand | undefined | Promise<InternalCommand | undefined>;
  /** For a command that does not list its work: returns a number that changes when it has had an effect. */
  readonly progress?: () => number;
  /** Returns the current term if this node is the leader. */
  readonly leaderTerm: () => Term | undefined;
  /** Proposes a command in `term` only, and calls `settle` once on any outcome. */
  readonly propose: (term: Term, command: Uint8Array, settle: () => void) => void;
  /** Called if `findWork` throws, which means that the state is damaged. The node must stop. */
  readonly onFatal: (error: unknown) => void;
};

export class Sweeper {
  readonly #options: SweeperOptions;
  readonly #deps: SweeperDeps;
  #timer: Timer | undefined;
  /** The poll in progress. Never rejects. */
  #polling: Promise<void> | undefined;
  #stopped = false;
  /** The last poll's proposal. */
  #last:
    | {
        readonly bytes: Uint8Array;
        readonly progress: number | undefined;
        readonly backoffMs: number;
      }
    | undefined;

  static start(options: SweeperOptions, deps: SweeperDeps): Sweeper {
    return new Sweeper(options, deps);
  }

  private constructor(options: SweeperOptions, deps: SweeperDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#pollAfter(options.intervalMs);
  }

  /** Stops proposing, and resolves once the poll in progress ends. Safe to call twice. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#timer?.cancel();
    await this.#polling;
  }

  #pollAfter(delayMs: number): void {
    if (this.#stopped) return;
    this.#timer = this.#deps.clock.after(delayMs, () => {
      this.#polling = this.#poll();
    });
  }

  /** Schedules the next poll only after the proposal settles, so at most one is in flight. */
  async #poll(): Promise<void> {
    const { clock, logger, findWork, leaderTerm, propose, onFatal } = this.#deps;
    const startedAt = clock.monotonic();
    const term = leaderTerm();
    let command: InternalCommand | undefined;
    try {
      command = term === undefined ? undefined : await findWork(clock.wall(), term);
    } catch (error) {
      if (!this.#stopped) onFatal(error);
      return;
    }
    if (this.#stopped) return;
    if (command === undefined) {
      this.#last = undefined;
      this.#pollAfter(this.#options.intervalMs);
      return;
    }
    logger.debug({ term, kind: command.kind }, 'sweeping');
    const bytes = encodeCommand(command);
    const backoffMs = this.#noteProposal(bytes);
    propose(command.term, bytes, () => {
      const tookMs = clock.monotonic() - startedAt;
      this.#pollAfter(Math.max(Math.min(tookMs, this.#options.intervalMs), backoffMs));
    });
  }

  /** Returns the shortest pause after this proposal. */
  #noteProposal(bytes: Uint8Array): number {
    const last = this.#last;
    const progress = this.#deps.progress?.();
    const isRepeat =
      last !== undefined && last.progress === progress && Buffer.compare(last.bytes, bytes) === 0;
    const backoffMs = isRepeat ? Math.min(2 * last.backoffMs, backoffMsMax) : pauseMsMin;
    this.#last = { bytes, progress, backoffMs };
    return backoffMs;
  }
}

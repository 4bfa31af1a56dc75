/**
 * Pauses a process in the middle of a read, after it has checked its lease. The pause outlasts the lease, so the second
 * check must fail, and the node must not serve the read under that lease (G-8, Q-6).
 */
import type { KvReads } from '../../../service/index.ts';
import type { Findings } from '../world/findings.ts';
import type { Host } from '../world/host.ts';
import type { Scheduler } from '../world/scheduler.ts';

type PauserDeps = {
  readonly host: Host;
  readonly scheduler: Scheduler;
  readonly findings: Findings;
  /** Returns the number of reads served so far under a lease that must expire. */
  readonly leasedCount: () => number;
  readonly onPaused: () => void;
};

export class ReadPauser {
  readonly #state: KvReads;
  readonly #deps: PauserDeps;
  #isArmed = false;

  constructor(state: KvReads, deps: PauserDeps) {
    this.#state = state;
    this.#deps = deps;
  }

  /** `durationMs` must exceed a lease. */
  pauseInNextRead(durationMs: number, isCancelled: () => boolean): void {
    if (this.#isArmed) return;
    this.#isArmed = true;
    const state = this.#state;
    const original = methodsOf(state);
    const paused = (): KvReads => {
      this.#isArmed = false;
      Object.assign(state, original);
      if (!isCancelled()) this.#pause(durationMs);
      return state;
    };
    // The methods are replaced for one call, so that other reads cost nothing.
    const pausing: ReadMethods = {
      get: (...args) => paused().get(...args),
      findList: (...args) => paused().findList(...args),
      viewFor: (...args) => paused().viewFor(...args),
    };
    Object.assign(state, pausing);
  }

  #pause(durationMs: number): void {
    const { host, scheduler, findings, leasedCount, onPaused } = this.#deps;
    const before = leasedCount();
    onPaused();
    host.pauseWithinStep(durationMs);
    // By then the step has ended, and the process is still paused.
    scheduler.after(0, () =>
      findings.require(
        leasedCount() === before,
        'G-8',
        () => `${host.name} serves a read under a lease that ended during the read`,
      ),
    );
  }
}

type ReadMethods = Pick<KvReads, 'get' | 'findList' | 'viewFor'>;

function methodsOf({ get, findList, viewFor }: ReadMethods): ReadMethods {
  return { get, findList, viewFor };
}

/** The leader's task that measures limited databases for the ledger. Each scan holds one view, so it is exact. */
import type { DatabaseNumber } from '../../../base/brand.ts';
import type { Logger } from '../../../base/logger.ts';
import type { RunningTask, Step } from '../../../base/scheduler.ts';
import { CorruptionError, ViewEndedError } from '../../errors.ts';
import { encodeCommand } from '../command-codec.ts';
import { metaIdempotencyKey } from '../model/keyspace.ts';
import type { KvStateMachine } from '../state-machine.ts';
import type { SweeperDeps } from '../sweeper.ts';
import type { SizeView } from './size-scan.ts';
import { SizeScan } from './size-scan.ts';

const intervalMs = 100;
const damagePauseMs = 10_000;
/** Scans take turns, so that a large database does not hold up the others. Each pins a view. */
const scansMax = 4;
const proposalsMax = 64;
/** A scan that no write waits for begins only when all scans so far have taken this share of the time. */
const unhurriedShare = 0.01;
const unhurriedGapMs = 1000;

type Measuring = SizeView & {
  readonly database: DatabaseNumber;
  readonly scan: SizeScan;
  /** Of the tracked size, as of the view. */
  readonly added: number;
  readonly resultsAdded: number;
};

export type QuotaKeeperDeps = SweeperDeps & { readonly logger?: Logger };

export class QuotaKeeper {
  readonly #machine: KvStateMachine;
  readonly #deps: QuotaKeeperDeps;
  readonly #task: RunningTask;
  /** The first has the next turn. */
  readonly #scans: Measuring[] = [];
  readonly #proposed = new Set<number>();
  #dueCount = 0;
  #unhurriedAt = 0;
  #isStopped = false;

  constructor(machine: KvStateMachine, deps: QuotaKeeperDeps) {
    this.#machine = machine;
    this.#deps = deps;
    this.#task = deps.scheduler.start({
      name: 'quotas',
      backlog: () => ({ amount: this.#dueCount, ratio: 0 }),
      step: async () => await this.#step(),
    });
  }

  wake(): void {
    this.#task.wake();
  }

  /** A scan does not outlive its process, so there is nothing to finish. */
  async finish(): Promise<void> {
    await this.stop();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#task.stop();
    this.#closeScans();
  }

  async #step(): Promise<Step> {
    const term = this.#isStopped ? undefined : this.#deps.leaderTerm();
    if (term === undefined) this.#closeScans();
    else this.#openScans();
    const measuring = this.#scans.shift();
    if (term === undefined || measuring === undefined) return { done: 0, idleMs: intervalMs };
    const { database, scan, view, added } = measuring;
    const { clock } = this.#deps;
    const startedAt = clock.monotonic();
    try {
      const isDone = await scan.step(measuring);
      this.#unhurriedAt =
        Math.max(this.#unhurriedAt, startedAt + unhurriedGapMs) +
        (clock.monotonic() - startedAt) / unhurriedShare;
      if (!isDone) {
        this.#scans.push(measuring);
        return { done: 1 };
      }
    } catch (error) {
      view.close();
      if (error instanceof ViewEndedError) return { done: 0, idleMs: intervalMs };
      if (!(error instanceof CorruptionError)) throw error;
      this.#deps.logger?.warn({ err: error, database }, 'could not measure a limited database');
      return { done: 0, idleMs: damagePauseMs };
    }
    view.close();
    const results = { bytes: scan.resultBytes, added: measuring.resultsAdded };
    const measured = { database, index: view.appliedIndex, bytes: scan.bytes, added, results };
    this.#proposed.add(database);
    this.#deps.propose(term, encodeCommand({ kind: 'recordSize', term, ...measured }), () =>
      this.#proposed.delete(database),
    );
    return { done: 1 };
  }

  #openScans(): void {
    const { usage, catalog } = this.#machine;
    const due = usage.findUnmeasured();
    this.#dueCount = due.length;
    const hasTime =
      due.length + this.#scans.length === 0 && this.#deps.clock.monotonic() >= this.#unhurriedAt;
    const spare = hasTime ? usage.findOverestimated() : undefined;
    for (const database of spare === undefined ? due : [spare]) {
      if (this.#scans.length >= scansMax || this.#proposed.size >= proposalsMax) return;
      if (this.#proposed.has(database) || this.#scans.some((each) => each.database === database))
        continue;
      const { added = 0, results } = usage.trackedSizeOf(database) ?? {};
      const mayHaveResults = this.#machine.findStored(metaIdempotencyKey) !== undefined;
      const { slot, space } = catalog.slots.addressOf(database);
      const scan = new SizeScan(slot, mayHaveResults ? space : undefined);
      this.#scans.push({
        database,
        scan,
        added,
        resultsAdded: results?.added ?? 0,
        ...this.#machine.openSizeView(),
      });
    }
  }

  #closeScans(): void {
    this.#dueCount = 0;
    for (const { view } of this.#scans.splice(0)) view.close();
  }
}

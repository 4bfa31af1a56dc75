/** Handles snapshot offers, and replaces the state machine and the log with a received snapshot (P-8). */
import type { NodeId, Term } from '../../base/brand.ts';
import type { Applier } from '../applier.ts';
import type { RaftCore } from '../core/core.ts';
import type { NodeLoop } from '../node-loop.ts';
import type { NodeDeps } from '../node-options.ts';
import type { SnapshotMeta, SnapshotSink } from '../ports.ts';
import type { LogCompactor } from './log-compactor.ts';
import { SnapshotReceiving, SnapshotSupersededError } from './snapshot-receiver.ts';
import type { IncomingSnapshot } from './snapshot-receiver.ts';
import type { Spooler } from './spooler.ts';

export type SnapshotOffer = {
  readonly from: NodeId;
  readonly term: Term;
  readonly meta: SnapshotMeta;
};

export type SnapshotOfferResult =
  | { readonly kind: 'wanted'; readonly snapshot: IncomingSnapshot }
  /** This node already has everything in the snapshot. */
  | { readonly kind: 'held' }
  /** This node fetches a snapshot from a nearer member instead (S-13), or replays its spool (S-31). */
  | { readonly kind: 'deferred' }
  /** The sender is not the current leader, or this node is stopping or installing another snapshot. */
  | { readonly kind: 'refused'; readonly term: Term };

type Deps = Pick<NodeDeps<unknown>, 'log' | 'stateMachine' | 'clock'>;

type Parts = {
  readonly core: RaftCore;
  readonly loop: Pick<NodeLoop<unknown>, 'isRunning' | 'isPaused' | 'schedule' | 'drain' | 'fail'>;
  readonly applier: Pick<Applier<unknown>, 'onSnapshotInstalled'>;
  readonly compactor: Pick<LogCompactor, 'whenIdle'>;
  readonly spooler: Pick<Spooler, 'isReplaying' | 'begin' | 'yieldLink'> | undefined;
};

export class SnapshotInstaller {
  readonly #deps: Deps;
  readonly #parts: Parts;
  readonly #receiving: SnapshotReceiving;

  constructor(deps: Deps, parts: Parts) {
    this.#deps = deps;
    this.#parts = parts;
    this.#receiving = new SnapshotReceiving({
      receive: async (meta) => await deps.stateMachine.receiveSnapshot(meta),
      beforeChunk: async () => await parts.spooler?.yieldLink(),
      install: async (sink, meta) => {
        await this.#install(sink, meta);
      },
    });
  }

  /** Handles a leader's offer. If the node needs the snapshot, `defers` may choose to get one elsewhere. */
  async offer(
    { from, term, meta }: SnapshotOffer,
    defers?: () => boolean,
  ): Promise<SnapshotOfferResult> {
    const { core, loop } = this.#parts;
    if (!loop.isRunning || loop.isPaused) return { kind: 'refused', term: core.term };
    const now = this.#deps.clock.monotonic();
    const verdict = core.onSnapshotOffer({ from, term, last: meta.last }, now);
    loop.schedule();
    switch (verdict) {
      case 'stale':
        return { kind: 'refused', term: core.term };
      case 'held':
        return { kind: 'held' };
      case 'wanted':
        if (this.#parts.spooler?.isReplaying === true) return { kind: 'deferred' };
        if (defers?.() === true) return { kind: 'deferred' };
        return { kind: 'wanted', snapshot: await this.#accept(meta) };
    }
  }

  /**
   * Handles the offer of a member that this node asked (S-13). Its state is committed under any leader. But if its term is
   * later than ours, the leader that we follow may lack entries of the snapshot, so it is refused.
   */
  async offerFetched({ term, meta }: SnapshotOffer): Promise<SnapshotOfferResult> {
    const { core, loop } = this.#parts;
    const isAhead = Math.max(term, meta.last.term) > core.term;
    if (!loop.isRunning || loop.isPaused || isAhead) return { kind: 'refused', term: core.term };
    const isNeeded = core.needsSnapshot(meta.last);
    loop.schedule();
    if (!isNeeded) return { kind: 'held' };
    return { kind: 'wanted', snapshot: await this.#accept(meta) };
  }

  stop(): Promise<void> {
    return this.#receiving.stop();
  }

  async #accept(meta: SnapshotMeta): Promise<IncomingSnapshot> {
    const [snapshot] = await Promise.all([
      this.#receiving.accept(meta),
      this.#parts.spooler?.begin(meta.last.index),
    ]);
    return snapshot;
  }

  /**
   * Pauses the loop, so that nothing is acknowledged or applied halfway through. Any failure is fatal; recovery at the
   * next start completes or discards the install.
   */
  async #install(sink: SnapshotSink, { last, membership }: SnapshotMeta): Promise<void> {
    const { core, loop, applier, compactor } = this.#parts;
    if (!loop.isRunning) throw new SnapshotSupersededError('the node is stopping');
    // The node may have caught up from the log while it was receiving.
    if (!core.needsSnapshot(last)) {
      await sink.discard();
      loop.schedule();
      return;
    }
    loop.isPaused = true;
    try {
      await loop.drain(compactor);
      const isLogKept = core.keepsLog(last);
      await sink.install();
      if (!isLogKept) {
        await this.#deps.log.rebase({ last, membership, hardState: core.hardStateAfter(last) });
      }
      core.onSnapshotInstalled({ last, membership, isLogKept }, this.#deps.clock.monotonic());
      applier.onSnapshotInstalled(last);
    } catch (error) {
      loop.fail(error);
      throw new SnapshotSupersededError('the node failed while installing the snapshot', {
        cause: error,
      });
    } finally {
      loop.isPaused = false;
    }
    loop.schedule();
  }
}

/** Runs log compactions in the background, one at a time (S-1 to S-3). */
import type { LogIndex, NodeId } from '../../base/brand.ts';
import type { Logger } from '../../base/logger.ts';
import { compactionTarget, slowPinBytesOf } from './compaction.ts';
import type { CompactionConfig } from './compaction.ts';
import type { PeerStatus } from '../core/status.ts';
import type { IndexedMembership } from '../core/membership/membership.ts';
import type { LogStore, StateMachine } from '../ports.ts';

/** The most applied entries between two checks of the log's size. */
const checkEntriesMax = 1000;

type Deps = {
  readonly log: LogStore;
  readonly stateMachine: Pick<StateMachine<unknown>, 'lastApplied' | 'durableIndex'>;
  readonly config: CompactionConfig;
  /** A peer that is silent for this long pins nothing. */
  readonly electionTimeoutMs: number;
  readonly logger: Logger;
  readonly peers: () => readonly PeerStatus[];
  /** See `LogUse.sending`. Leaves out the receivers in `except`. */
  readonly sendingIndex: (except: ReadonlySet<NodeId>) => LogIndex | undefined;
  readonly keptIndex: () => LogIndex | undefined;
  readonly membershipAt: (index: LogIndex) => IndexedMembership;
  readonly onCompacted: (index: LogIndex) => void;
  readonly onFailed: (error: unknown) => void;
};

export class LogCompactor {
  readonly #deps: Deps;
  /** The applied index of the next check. */
  #checkAt = 0;
  #running: Promise<void> | undefined;
  /** The peers that fell so far behind that the log became long, until they have caught up (S-35). */
  #slowPeers: ReadonlySet<NodeId> = new Set();
  #wasLong = false;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  onApplied(applied: LogIndex): void {
    if (applied < this.#checkAt) return;
    this.#checkAt = applied + Math.min(checkEntriesMax, this.#deps.config.compactAfterEntries);
    this.check();
  }

  /** `overrides` apply to this check only. */
  check(overrides?: Partial<CompactionConfig>): void {
    if (this.#running === undefined) this.#compactIfDue({ ...this.#deps.config, ...overrides });
  }

  async whenIdle(): Promise<void> {
    await this.#running;
  }

  #compactIfDue(config: CompactionConfig): void {
    const { log, stateMachine, logger, membershipAt } = this.#deps;
    const unpinned = this.#findUnpinned();
    const target = compactionTarget(
      {
        base: log.base.index,
        sizeBytes: log.sizeBytes,
        applied: stateMachine.lastApplied,
        durable: stateMachine.durableIndex,
        sending: this.#deps.sendingIndex(unpinned),
        kept: this.#deps.keptIndex(),
        peers: this.#pinningPeers()
          .filter(({ peer }) => !unpinned.has(peer))
          .map(({ matchIndex }) => matchIndex),
      },
      config,
    );
    if (target === undefined) return;
    this.#running = log.compact({ index: target, membership: membershipAt(target) }).then(
      () => {
        this.#running = undefined;
        this.#deps.onCompacted(target);
        logger.info({ index: target, sizeBytes: log.sizeBytes }, 'compacted the log');
      },
      (error: unknown) => {
        this.#running = undefined;
        this.#deps.onFailed(error);
      },
    );
  }

  /**
   * Returns the peers for which the log keeps nothing now, so that they slow no writes. A peer that finds the log long
   * after its snapshot is not among them, or it would need one snapshot after another.
   */
  #findUnpinned(): ReadonlySet<NodeId> {
    const { log, stateMachine, config, peers } = this.#deps;
    const { lastApplied } = stateMachine;
    const isLong = log.sizeBytes >= slowPinBytesOf(config);
    const halfway = (log.base.index + lastApplied) / 2;
    const following = isLong && !this.#wasLong ? this.#pinningPeers() : [];
    const slow = [
      ...following.filter(({ matchIndex, spool }) => spool === undefined && matchIndex < halfway),
      ...peers().filter(
        ({ peer, matchIndex }) => this.#slowPeers.has(peer) && matchIndex < lastApplied,
      ),
    ];
    this.#slowPeers = new Set(slow.map(({ peer }) => peer));
    this.#wasLong = isLong;
    return isLong ? this.#slowPeers : new Set();
  }

  /** Returns the reachable peers that catch up from the log. The spool of a failed snapshot may still fill (S-17). */
  #pinningPeers(): readonly PeerStatus[] {
    const { log, peers, electionTimeoutMs } = this.#deps;
    return peers().filter(
      ({ state, spool, matchIndex, silentMs }) =>
        state !== 'snapshot' &&
        (spool === undefined || (!spool.isReplaying && matchIndex >= log.base.index)) &&
        silentMs !== undefined &&
        silentMs < electionTimeoutMs,
    );
  }
}

/**
 * The leader's view of the voters' free disk space, for one term (W-13). A node that is low on space keeps appending,
 * out of its reserve. So that a majority never fills up and takes reads down with it, clients may write only while a
 * quorum is reachable and has space. A leader that is low itself transfers leadership if such a quorum exists.
 */
import type { MonotonicMs, NodeId } from '../../../base/brand.ts';
import { TransferBackoff } from './transfer-backoff.ts';
import { allVoters, quorumValue } from '../quorum.ts';
import type { VoterSets } from '../quorum.ts';
import type { CoreConfig } from '../config.ts';

/**
 * Election timeouts for which the leader's disk must be low before it transfers leadership. By then, nodes that share
 * its file system have noticed that theirs is low too.
 */
const delayTimeouts = 10;

type Deps = {
  readonly nodeId: NodeId;
  readonly config: CoreConfig;
  readonly disk: { readonly isLow: boolean };
};

export class PeerDisks {
  readonly #deps: Deps;
  /** Peers whose last heartbeat response reported low space. */
  readonly #low = new Set<NodeId>();
  readonly #backoff: TransferBackoff;
  #full: readonly NodeId[] = [];
  /** Since when this node has been low while a quorum has space. */
  #shouldLeaveSince: MonotonicMs | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#backoff = new TransferBackoff(deps.config);
  }

  /** The voters that are low on space, if the others are no quorum; otherwise empty. Updated on each heartbeat. */
  get full(): readonly NodeId[] {
    return this.#full;
  }

  forget(): void {
    this.#low.clear();
    this.#full = [];
    this.#shouldLeaveSince = undefined;
  }

  keepOnly(members: readonly NodeId[]): void {
    for (const peer of this.#low) if (!members.includes(peer)) this.#low.delete(peer);
  }

  onResponse(peer: NodeId, isLow: boolean): void {
    if (isLow) this.#low.add(peer);
    else this.#low.delete(peer);
  }

  isLow(node: NodeId): boolean {
    return node === this.#deps.nodeId ? this.#deps.disk.isLow : this.#low.has(node);
  }

  evaluate(sets: VoterSets, isReachable: (peer: NodeId) => boolean, now: MonotonicMs): void {
    const { nodeId, disk } = this.#deps;
    const low = allVoters(sets).filter((voter) => this.isLow(voter));
    if (low.length === 0 && !disk.isLow) {
      this.#full = low;
      this.#shouldLeaveSince = undefined;
      this.#backoff.reset();
      return;
    }
    const hasSpace = (voter: NodeId): boolean =>
      !this.isLow(voter) && (voter === nodeId || isReachable(voter));
    const isQuorumLeft = quorumValue(sets, (voter) => (hasSpace(voter) ? 1 : 0)) === 1;
    this.#full = isQuorumLeft ? [] : low;
    if (disk.isLow && isQuorumLeft) this.#shouldLeaveSince ??= now;
    else this.#shouldLeaveSince = undefined;
    if (!disk.isLow) this.#backoff.reset();
  }

  isTransferDue(now: MonotonicMs): boolean {
    const delayMs = delayTimeouts * this.#deps.config.electionTimeoutMs;
    const since = this.#shouldLeaveSince;
    return since !== undefined && now - since >= delayMs && this.#backoff.isDue(now);
  }

  onTransferAttempt(now: MonotonicMs): void {
    this.#backoff.onAttempt(now);
  }
}

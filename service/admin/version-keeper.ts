/**
 * Raises the cluster version while this node leads, once every member, learners included, reports that it supports the new one
 * (rule N-6). A member that does not respond holds the version back, because it may still run an older build.
 * Read replicas are not asked: one that is too old exits, and is replaced.
 *
 * The rise to the oldest supported version waits for no member, because all writes wait for that rise.
 */
import type { NodeId, Term } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { repeat, type Loop } from '../../base/loop.ts';
import type { RaftNode } from '../../raft/index.ts';
import { encodeCommand, readClock } from '../../storage/index.ts';
import { latestClusterVersion, oldestClusterVersion } from '../../api/model/index.ts';
import type { PeerInfo } from '../ports/peer.ts';
import { unlessFailed } from './admin-node.ts';
import type { AuditLog } from './audit-log.ts';
import type { Random } from '../../base/random.ts';

/** The pause between two rounds of polling the members. */
const intervalMs = 1000;
/** Term 1 has only the bootstrap entry. */
const firstTerm = 2;

const ends = {
  committed: { outcome: 'done' },
  lost: { outcome: 'failed', code: 'NOT_LEADER' },
  refused: { outcome: 'failed', code: 'NO_LEADER' },
  unknown: { outcome: 'unknown', code: 'OUTCOME_UNKNOWN' },
} as const;

export type VersionKeeperDeps = {
  readonly nodeId: NodeId;
  readonly node: () => Pick<RaftNode<unknown>, 'leaderTerm' | 'status' | 'proposeInternal'>;
  /** The version in this node's applied state. */
  readonly current: () => number;
  /** The highest version that this node allows. */
  readonly allowed: () => number;
  /** The highest version that the first group allows (Z-18). Never rejects. */
  readonly ceiling: () => Promise<number>;
  readonly hello: (address: string) => Promise<Pick<PeerInfo, 'nodeId' | 'maxClusterVersion'>>;
  readonly clock: Clock;
  readonly random?: Random;
  readonly logger: Logger;
  readonly audit: Pick<AuditLog, 'record'>;
  readonly onFatal: (error: unknown) => void;
};

export class VersionKeeper {
  readonly #deps: VersionKeeperDeps;
  readonly #loop: Loop;
  #isStopped = false;
  /** The highest version that this node has proposed, and in which term. */
  #proposed: { readonly term: Term; readonly version: number } | undefined;

  constructor(deps: VersionKeeperDeps) {
    this.#deps = deps;
    this.#loop = repeat(deps, async () => await this.#step(), Infinity);
  }

  /** What a new member must support: the current version, or the one that is being committed. */
  get required(): number {
    const { current, node } = this.#deps;
    const proposed = this.#proposed;
    const isPending = proposed !== undefined && proposed.term === node().leaderTerm;
    return Math.max(current(), isPending ? proposed.version : 0);
  }

  /** Call when the node's role changes, or the ceiling rises. Polling then continues while it leads and the version can rise. */
  wake(): void {
    this.#loop.wake();
  }

  /** Idempotent. */
  stop(): void {
    this.#isStopped = true;
    void this.#loop.stop();
  }

  async #step(): Promise<number> {
    const { node, current } = this.#deps;
    const term = node().leaderTerm;
    if (term === undefined || current() >= latestClusterVersion) return Infinity;
    await this.#check(term);
    return intervalMs;
  }

  async #check(term: Term): Promise<void> {
    const { nodeId, node, current, allowed, ceiling, logger, audit } = this.#deps;
    if (allowed() <= this.required) return;
    const { membership, membershipIndex } = node().status();
    const versions = await Promise.all(
      [...membership.members]
        .filter(([id, { isReplica }]) => id !== nodeId && !isReplica)
        .map(async ([id, { peerAddress }]) =>
          current() < oldestClusterVersion ? 0 : await this.#fetchVersion(id, peerAddress),
        ),
    );
    const agreed = Math.min(allowed(), ...versions, await ceiling());
    const version = Math.max(oldestClusterVersion, agreed);
    // A member that was added meanwhile has not been polled.
    const isSame =
      node().leaderTerm === term && node().status().membershipIndex === membershipIndex;
    if (this.#isStopped || !isSame || version <= this.required) return;
    logger.info({ version }, 'raising the cluster version');
    this.#proposed = { term, version };
    const reading = term > firstTerm ? readClock(this.#deps.clock, this.#deps.random) : undefined;
    const command = encodeCommand({ kind: 'raiseClusterVersion', term, version, reading });
    node().proposeInternal(term, command, ({ kind }) => {
      this.#proposed = undefined;
      if (kind === 'committed') this.wake();
      audit.record(
        { action: 'version.raise', actor: { kind: 'node' }, arguments: { version } },
        ends[kind],
      );
    });
  }

  async #fetchVersion(id: NodeId, address: string): Promise<number> {
    const found = await unlessFailed(this.#deps.hello(address));
    return found?.nodeId === id ? found.maxClusterVersion : 0;
  }
}

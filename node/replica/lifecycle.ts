/**
 * The life of a read replica after it has joined: it catches up, serves, and leaves. A replica that hears nothing from
 * a leader asks whether it is still a member, because nobody tells a removed node that was away.
 */
import type { ClusterId, NodeId } from '../../base/brand.ts';
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';
import { repeat, type Loop } from '../../base/loop.ts';
import { PeerRefusedError } from '../../api/index.ts';
import type { ReplicaReport, ReplicaStanding } from '../../service/index.ts';
import type { RaftNode } from '../../raft/index.ts';
import { healthLimitsOf } from '../health/limits.ts';

const checkMs = 100;
/** In election timeouts: the age of the state at which the replica asks the leader. */
const doubtedAge = 4;
/** The pause between two questions to the leader, and the limit for one call. */
const askMs = 2000;
const leaveMsMax = 3000;
const leaveRetryMs = 50;

export type ReplicaLifecycleDeps = {
  readonly self: {
    readonly clusterId: ClusterId;
    readonly nodeId: NodeId;
    readonly peerAddress: string;
    readonly electionTimeoutMs: number;
  };
  /** The peer addresses through which the replica joined. */
  readonly joinAddresses: readonly string[];
  readonly node: Pick<RaftNode<unknown>, 'ageMs' | 'isDiverged' | 'status'>;
  readonly report: (call: {
    readonly address: string;
    readonly report: ReplicaReport;
    readonly timeoutMs: number;
  }) => Promise<ReplicaStanding>;
  /** See `Standing.isAheadOf`. */
  readonly isAheadOf?: (leader: string) => Promise<boolean>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called repeatedly while the state is current. */
  readonly onCurrent: () => void;
  /** Called at most once: the replica can never catch up again. */
  readonly onEnded: (reason: string) => void;
  readonly onFatal: (error: unknown) => void;
};

export class ReplicaLifecycle {
  readonly #deps: ReplicaLifecycleDeps;
  #isStopped = false;
  #hasCaughtUp = false;
  #isRemoved = false;
  /** The state has every write that was acknowledged before this time. It begins as the time of the start. */
  #freshAsOf: number;
  #askAt = 0;
  /** The join addresses that belonged to another cluster when they were last asked. */
  readonly #refusing = new Set<string>();
  #askCount = 0;
  readonly #loop: Loop;

  constructor(deps: ReplicaLifecycleDeps) {
    this.#deps = deps;
    this.#freshAsOf = deps.clock.monotonic();
    this.#loop = repeat(deps, () => this.#check(), checkMs);
  }

  /** Until then, the replica must serve nothing from its state without asking the leader. */
  get hasCaughtUp(): boolean {
    return this.#hasCaughtUp;
  }

  /** Ends the checks. Idempotent. */
  stop(): void {
    void this.#loop.stop();
    this.#isStopped = true;
    this.#askCount = 0;
  }

  /** Asks the leader to remove this replica. If that takes too long, the leader removes it later, as a dead one. */
  async leave(): Promise<void> {
    const { clock, logger } = this.#deps;
    this.stop();
    if (this.#isRemoved) return;
    const deadline = clock.monotonic() + leaveMsMax;
    while (clock.monotonic() < deadline) {
      if (await this.#findRemoved({ isLeaving: true, deadline })) {
        logger.info({}, 'left the cluster');
        return;
      }
      await pause(clock, leaveRetryMs);
    }
    logger.warn({}, 'could not leave the cluster in time; the leader will remove this replica');
  }

  #check(): number {
    const { self, node, clock, onCurrent, onFatal } = this.#deps;
    if (node.isDiverged) {
      this.#end("this replica's state has diverged from the cluster");
      return Infinity;
    }
    const ageMs = node.ageMs() ?? Infinity;
    const now = clock.monotonic();
    this.#freshAsOf = Math.max(this.#freshAsOf, now - ageMs);
    const timeouts = (now - this.#freshAsOf) / self.electionTimeoutMs;
    if (ageMs <= healthLimitsOf(self.electionTimeoutMs, true).caughtUpMs) {
      this.#hasCaughtUp = true;
      this.#askCount = 0;
      onCurrent();
    }
    if (timeouts > doubtedAge && now >= this.#askAt) this.#askLeader().catch(onFatal);
    return checkMs;
  }

  async #askLeader(): Promise<void> {
    const { self, node, clock, logger } = this.#deps;
    this.#askAt = Infinity;
    this.#isRemoved = await this.#findRemoved({ isLeaving: false, deadline: Infinity });
    this.#askAt = clock.monotonic() + askMs;
    if (this.#isRemoved) this.#end('this replica is no longer a member of the cluster');
    else if (!this.#hasCaughtUp && node.status().leader === undefined) {
      logger.warn(
        { peerAddress: self.peerAddress },
        'no leader has contacted this replica; check that the members can reach its advertised address',
      );
    }
  }

  /** Asks the next member in turn, and follows its redirect. Returns false if the outcome is unknown. */
  async #findRemoved(call: {
    readonly isLeaving: boolean;
    readonly deadline: number;
  }): Promise<boolean> {
    const { self, joinAddresses, clock, report, isAheadOf } = this.#deps;
    const { clusterId, nodeId } = self;
    const ask = async (address: string): Promise<ReplicaStanding> => {
      const timeoutMs = Math.max(0, Math.min(askMs, call.deadline - clock.monotonic()));
      const { isLeaving } = call;
      return await report({ address, report: { clusterId, nodeId, isLeaving }, timeoutMs });
    };
    const address = this.#nextAddress();
    try {
      const standing = await ask(address);
      this.#refusing.delete(address);
      const final = standing.kind === 'redirect' ? await ask(standing.leader) : standing;
      const leader = standing.kind === 'redirect' ? standing.leader : address;
      if (final.kind === 'member' && !call.isLeaving && (await isAheadOf?.(leader)) === true)
        this.#end('the voters were set back to older copies, so this replica is ahead of them');
      return final.kind === 'removed';
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      if (!(error instanceof PeerRefusedError) || !joinAddresses.includes(address)) return false;
      // If all refuse, another cluster has taken the place of ours, and a new replica would join that one.
      this.#refusing.add(address);
      return joinAddresses.every((each) => this.#refusing.has(each));
    }
  }

  #nextAddress(): string {
    const { node, joinAddresses } = this.#deps;
    const { leader, membership } = node.status();
    const known = [leader, ...membership.voters].flatMap((id) =>
      id === undefined ? [] : (membership.members.get(id)?.peerAddress ?? []),
    );
    const addresses = [...new Set([...known, ...joinAddresses])];
    const address = addresses[this.#askCount % addresses.length] ?? '';
    this.#askCount += 1;
    return address;
  }

  #end(reason: string): void {
    if (this.#isStopped) return;
    this.stop();
    this.#deps.onEnded(reason);
  }
}

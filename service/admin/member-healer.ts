/** The leader's part of `auto-heal`: it gives a dead voter's vote to a spare, and records the addresses of moved members. */
import type { PeerInfo } from '../ports/peer.ts';
import type { NodeId, Term } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { MembershipChange } from '../../raft/index.ts';
import { isSettled, unlessFailed } from './admin-node.ts';
import type { AdminNode, CoreStatus } from './admin-node.ts';
import { endOfFailure } from './audit-log.ts';
import type { AuditedAction, AuditLog } from './audit-log.ts';
import { findSwap } from './healing.ts';
import { nameOf } from './member-names.ts';
import { changeFailure } from './membership-errors.ts';

/** Attempts to verify and record an address, for each handshake that announces it. */
const attemptsMax = 10;

type Options = {
  readonly electionTimeoutMs: number;
  readonly replaceDeadAfterMs: number;
};

type Deps = {
  readonly node: Pick<AdminNode, 'status' | 'changeMembership'>;
  readonly hello: (address: string) => Promise<Pick<PeerInfo, 'nodeId' | 'grpcAddress'>>;
  readonly clock: Clock;
  readonly audit: Pick<AuditLog, 'record'>;
};

export class MemberHealer {
  readonly #options: Options;
  readonly #deps: Deps;
  /** Addresses that are still to be compared with the membership; at most one for each member. */
  readonly #announced = new Map<NodeId, { readonly address: string; attempts: number }>();
  /** When this node, as the leader of `#term`, first saw each peer. */
  #knownSince = new Map<NodeId, number>();
  #term: Term | undefined;

  constructor(options: Options, deps: Deps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** The node `id`, which may be this one, advertises this peer address. */
  onAnnounced(id: NodeId, address: string): void {
    const { members } = this.#deps.node.status().membership;
    this.#announced.set(id, { address, attempts: 0 });
    for (const each of this.#announced.keys()) {
      const member = members.get(each);
      if (member === undefined || member.isReplica === true) this.#announced.delete(each);
    }
  }

  /** Call regularly; calls must not overlap. */
  async replaceDead(): Promise<void> {
    const { node, clock } = this.#deps;
    const { electionTimeoutMs, replaceDeadAfterMs: deadAfterMs } = this.#options;
    const status = node.status();
    const now = clock.monotonic();
    const before = status.term === this.#term ? this.#knownSince : undefined;
    this.#term = status.term;
    this.#knownSince = new Map(status.peers.map(({ peer }) => [peer, before?.get(peer) ?? now]));
    const knownMs = (peer: NodeId): number => now - (this.#knownSince.get(peer) ?? now);
    const swap = findSwap(status, { knownMs, deadAfterMs, electionTimeoutMs });
    if (swap === undefined) return;
    const { dead, spare, reason } = swap;
    const names = {
      dead: nameOf(status.membership, dead),
      spare: nameOf(status.membership, spare),
    };
    const action = { action: 'member.swap', arguments: { ...names, reason } };
    await this.#change(status, { kind: 'swap', dead, replacement: spare }, action);
  }

  /** Call regularly; calls must not overlap. */
  async recordMoves(): Promise<void> {
    for (const [id, announced] of this.#announced) {
      const status = this.#deps.node.status();
      if (status.role !== 'leader' || !isSettled(status)) return;
      announced.attempts += 1;
      const isDone = await this.#recordMove(status, id, announced.address);
      if ((isDone || announced.attempts >= attemptsMax) && this.#announced.get(id) === announced)
        this.#announced.delete(id);
    }
  }

  /** Returns false if another attempt may help. */
  async #recordMove(status: CoreStatus, node: NodeId, peerAddress: string): Promise<boolean> {
    const { hello } = this.#deps;
    const listed = status.membership.members.get(node);
    const found = await unlessFailed(hello(peerAddress));
    if (listed === undefined || found?.nodeId !== node) return false;
    const { grpcAddress } = found;
    // If it still responds at the listed address, that one works, or two nodes run on copies of one directory.
    const staysListed =
      peerAddress === listed.peerAddress
        ? grpcAddress === listed.grpcAddress
        : (await unlessFailed(hello(listed.peerAddress)))?.nodeId === node;
    if (staysListed) return true;
    return await this.#change(
      status,
      { kind: 'updateAddresses', node, peerAddress, grpcAddress },
      { action: 'member.move', arguments: { name: listed.name, peerAddress, grpcAddress } },
    );
  }

  /** Returns true if the change is committed. */
  async #change(
    { membership, membershipIndex: basedOn }: CoreStatus,
    change: MembershipChange,
    action: Omit<AuditedAction, 'actor'>,
  ): Promise<boolean> {
    const outcome = await this.#deps.node.changeMembership({ basedOn, change });
    if (outcome.kind === 'refused') return false;
    this.#deps.audit.record(
      { ...action, actor: { kind: 'node' } },
      outcome.kind === 'committed'
        ? { outcome: 'done' }
        : endOfFailure(changeFailure(outcome, { membership, isPinned: false })),
    );
    return outcome.kind === 'committed';
  }
}

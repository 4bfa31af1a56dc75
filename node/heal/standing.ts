/**
 * Finds out that this node was removed, or that its directory was rolled back: from its log, from a voter that refuses
 * its handshake, or from the leader, which it asks while its state is not current. Only the leader can tell a node that
 * was removed so long ago that the membership has forgotten it, and only a leader's response costs a directory (M-13).
 */
import type { ClusterId, NodeId } from '../../base/brand.ts';
import type { RaftNode } from '../../raft/index.ts';
import { disownsCaller, isRefusedAs } from '../../rpc/index.ts';
import type { DialPeer, Rejection, StreamEnd } from '../../rpc/index.ts';
import { unlessFailed } from '../../service/index.ts';
import { otherVoters, readNote } from '../../storage/index.ts';
import type { CoreParts, NodePorts, NodeSettings } from '../ports.ts';
import { askLeader, configuredPeers } from './ask-leader.ts';

/** In election timeouts: the age of the state at which the node first asks. */
const doubtedAge = 4;
/** The pause between two questions doubles up to this, because the cluster may be overloaded. */
const pauseMsMax = 30_000;

/**
 * Why the directory is of no more use.
 * - `rolledBack`: it lacks votes or entries that the others rely on.
 * - `ahead`: the node has no vote, and the voters were set back without it.
 * - `replaced`: a silent member has taken the node's name and address.
 * - `removed`: the node started after its removal, and has no such member to replace.
 */
type Verdict = 'rolledBack' | 'ahead' | 'replaced' | 'removed';

type Cluster = Pick<CoreParts, 'membership' | 'hello'>;

export class Standing {
  #isRemoved = false;
  #verdict: Verdict | undefined;
  readonly #settings: NodeSettings;
  readonly #ports: NodePorts;
  readonly #cluster: Cluster;
  /** The addresses of the voters that refuse this node as rolled back; at most one for each link. */
  readonly #refusers = new Set<string>();
  /** The nodes that this node refuses as rolled back or removed; at most those that it remembers. */
  readonly #refused = new Set<NodeId>();
  #wasCurrent = false;
  #askedAt: number;
  #askCount = 0;

  static async open(settings: NodeSettings, ports: NodePorts, cluster: Cluster): Promise<Standing> {
    const { directory, disk, identity } = ports.dataDir;
    const standing = new Standing(settings, ports, cluster);
    const noted = await readNote({ directory, name: 'removed' }, disk);
    if (noted?.includes(identity.nodeId) === true) standing.onRemoved();
    return standing;
  }

  private constructor(settings: NodeSettings, ports: NodePorts, cluster: Cluster) {
    this.#settings = settings;
    this.#ports = ports;
    this.#cluster = cluster;
    this.#askedAt = ports.clock.monotonic();
  }

  get isRemoved(): boolean {
    return this.#isRemoved;
  }

  get verdict(): Verdict | undefined {
    return this.#verdict;
  }

  /** The node must ignore Raft messages: its vote could elect a leader that lacks acknowledged writes. */
  get abstains(): boolean {
    return this.#refusers.size > 0;
  }

  get hasVote(): boolean {
    const { voters, votersOld = [] } = this.#cluster.membership();
    return [...voters, ...votersOld].includes(this.#ports.dataDir.identity.nodeId);
  }

  /** A removal is never undone. */
  onRemoved(): void {
    this.#isRemoved = true;
  }

  /** This node has checked a peer's handshake. */
  onHandshake(from: NodeId, rejection: Rejection | undefined): void {
    if (rejection === undefined) this.#refused.delete(from);
    else if (disownsCaller(rejection)) this.#refused.add(from);
  }

  /** The node's dialer, which also reads the reasons of refusals. */
  readonly dialPeer: DialPeer =
    (address, ...rest) =>
    (handlers) =>
      this.#ports.dialer.dialPeer(
        address,
        ...rest,
      )({
        ...handlers,
        onMessage: (bytes) => {
          this.#refusers.delete(address);
          return handlers.onMessage(bytes);
        },
        onEnd: (end) => {
          this.#onStreamEnd(address, end);
          handlers.onEnd(end);
        },
      });

  #onStreamEnd(address: string, end: StreamEnd): void {
    const { clock, logger, dataDir } = this.#ports;
    const isRemoved = isRefusedAs(end, 'REMOVED');
    if (!isRemoved && !isRefusedAs(end, 'ROLLED_BACK')) return;
    const membership = this.#cluster.membership();
    if (isRemoved) this.onRemoved();
    if (isRemoved || !this.#settings.autoHeal) return;
    // The only voter would go on committing without messages.
    if (this.hasVote && otherVoters(membership, dataDir.identity.nodeId).length === 0)
      this.#verdict = 'rolledBack';
    if (!this.abstains) {
      logger.error({ address }, 'a voter has seen a later copy of this node, so it does not vote');
      // By the next question, a leader that needs this node for its quorum has stepped down.
      this.#askedAt = clock.monotonic();
      this.#askCount = 0;
    }
    this.#refusers.add(address);
  }

  /** Returns true if this node has no vote, and refuses the leader at `address`. The quorum is then right. */
  async isAheadOf(address: string): Promise<boolean> {
    if (this.#refused.size === 0 || this.hasVote) return false;
    const leader = await unlessFailed(this.#cluster.hello(address));
    return leader !== undefined && this.#refused.has(leader.nodeId);
  }

  /** Call regularly; calls must not overlap. */
  async askIfInDoubt(
    self: { readonly clusterId: ClusterId; readonly nodeId: NodeId },
    node: Pick<RaftNode<unknown>, 'ageMs' | 'status'>,
  ): Promise<void> {
    const { clock, dialer } = this.#ports;
    const { name, peerAddress, autoHeal, electionTimeoutMs } = this.#settings;
    const doubtedMs = doubtedAge * electionTimeoutMs;
    const { role, membership } = node.status();
    if (this.#isSettled) return;
    if (role === 'leader' || (node.ageMs() ?? Infinity) < doubtedMs) {
      this.#wasCurrent = true;
      this.#askCount = 0;
      return;
    }
    const pauseMs = Math.min(pauseMsMax, doubtedMs * 2 ** this.#askCount);
    if (clock.monotonic() - this.#askedAt < pauseMs) return;
    const voters = otherVoters(membership, self.nodeId);
    const known = [...this.#refusers, ...voters, ...configuredPeers(this.#settings)];
    const address = known[this.#askCount % known.length];
    if (address === undefined) return;
    this.#askCount += 1;
    const { abstains: hasAbstained, isRemoved: wasRemoved } = this;
    const caller = wasRemoved && autoHeal ? { ...self, name, peerAddress } : self;
    const response = await askLeader(address, caller, { clock, callPeer: dialer.callPeer });
    this.#askedAt = clock.monotonic();
    if (response === undefined) return;
    if (response.kind === 'member') {
      if (hasAbstained && this.abstains) this.#verdict = 'rolledBack';
      else if (await this.isAheadOf(response.leader)) this.#verdict = 'ahead';
    } else if (response.kind === 'removed' && !wasRemoved) this.onRemoved();
    else this.#verdict = response.kind;
  }

  /** A removed node goes on asking only if the response can change what it does. */
  get #isSettled(): boolean {
    const { autoHeal, exitsIfRemoved } = this.#settings;
    const mayAct = (autoHeal || exitsIfRemoved) && !this.#wasCurrent;
    return this.#isRemoved && (!mayAct || this.#verdict === 'removed');
  }
}

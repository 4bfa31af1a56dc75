/**
 * Records the members' regions and zones in the membership, while this node leads. Members repeat where they are every
 * second, so an attempt that fails needs no retry here.
 */
import type { NodeId } from '../../base/brand.ts';
import { isSameLocation } from '../../raft/index.ts';
import type { Location, Membership, RaftNode } from '../../raft/index.ts';
import type { AuditLog } from './audit-log.ts';

export type LocationKeeperDeps = {
  readonly node: () => Pick<RaftNode<unknown>, 'leaderTerm' | 'status' | 'changeMembership'>;
  /** The latest membership. */
  readonly membership: () => Membership;
  readonly audit: Pick<AuditLog, 'record'>;
  readonly onFatal: (error: unknown) => void;
};

export class LocationKeeper {
  readonly #deps: LocationKeeperDeps;
  /** What members have announced while a change was under way. One entry records it all. */
  readonly #waiting = new Map<NodeId, Location>();
  #isProposing = false;

  constructor(deps: LocationKeeperDeps) {
    this.#deps = deps;
  }

  /** The node `id`, which may be this one, says where it is. */
  onAnnounced(id: NodeId, location: Location): void {
    const { node, membership } = this.#deps;
    if (node().leaderTerm === undefined) return;
    if (membership().members.has(id)) this.#waiting.set(id, location);
    this.#propose();
  }

  #propose(): void {
    if (this.#isProposing) return;
    const { members } = this.#deps.membership();
    const moved = [...this.#waiting].filter(
      ([id, location]) => members.has(id) && !isSameLocation(members.get(id), location),
    );
    this.#waiting.clear();
    if (moved.length === 0) return;
    this.#isProposing = true;
    this.#record(new Map(moved)).then(() => {
      this.#isProposing = false;
      this.#propose();
    }, this.#deps.onFatal);
  }

  async #record(locations: ReadonlyMap<NodeId, Location>): Promise<void> {
    const { node, audit } = this.#deps;
    const { membership, membershipIndex: basedOn } = node().status();
    const change = { kind: 'setLocations', locations } as const;
    const outcome = await node().changeMembership({ basedOn, change });
    if (outcome.kind !== 'committed') return;
    for (const [id, location] of locations) {
      const moved = { name: membership.members.get(id)?.name, ...location };
      audit.record(
        { action: 'member.locate', actor: { kind: 'node' }, arguments: moved },
        { outcome: 'done' },
      );
    }
  }
}

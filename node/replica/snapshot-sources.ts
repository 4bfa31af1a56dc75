/**
 * Chooses where a replica gets a snapshot (S-13). When the leader offers one, the replica defers it and asks the members
 * that are nearer than the leader. The leader repeats its offer, which is accepted once none of them can help.
 */
import type { LogIndex, NodeId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';
import type { Random } from '../../base/random.ts';
import { regionOf } from '../../base/region.ts';
import type { Member, RaftNode, SnapshotOfferResult } from '../../raft/index.ts';
import type { FetchOutcome, FetchRequest } from '../../rpc/index.ts';

type Offer = Parameters<RaftNode<unknown>['offerSnapshot']>[0];
type Location = { readonly region?: string | undefined; readonly zone?: string | undefined };

const distances = { sameZone: 0, sameRegion: 1, otherRegion: 2 } as const;

type Candidate = { readonly id: NodeId; readonly member: Member; readonly distance: number };

export type SnapshotSourcesDeps = {
  readonly self: Location & { readonly nodeId: NodeId };
  readonly node: Pick<RaftNode<unknown>, 'offerSnapshot'>;
  readonly hello: (address: string) => Promise<{ readonly nodeId: NodeId }>;
  readonly fetch: (request: FetchRequest) => Promise<FetchOutcome>;
  /** True if a broken transfer has left chunks, which the leader's next offer resumes (S-5). */
  readonly mayResume?: () => boolean;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly onFatal: (error: unknown) => void;
};

export class SnapshotSources {
  readonly #deps: SnapshotSourcesDeps;
  readonly #stopped = new AbortController();
  #state: 'idle' | 'fetching' | 'exhausted' = 'idle';
  /** Members whose snapshot failed, or did not suffice. Each gets one try, so that the leader's turn comes. */
  readonly #spent = new Set<NodeId>();

  constructor(deps: SnapshotSourcesDeps) {
    this.#deps = deps;
  }

  /** Handles the leader's offer. */
  async onOffer(offer: Offer): Promise<SnapshotOfferResult> {
    if (this.#state === 'fetching') return { kind: 'deferred' };
    return await this.#deps.node.offerSnapshot(offer, () => this.#startFetch(offer));
  }

  /** The next time that the replica falls behind, it asks every member again. */
  onCaughtUp(): void {
    if (this.#state === 'fetching') return;
    this.#state = 'idle';
    this.#spent.clear();
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** Returns false if only the leader is left. */
  #startFetch(offer: Offer): boolean {
    const candidates = this.#state === 'exhausted' ? [] : this.#findCandidates(offer);
    if (candidates.every(({ id }) => id === offer.from)) {
      this.#deps.logger.info({ peer: offer.from }, 'taking a snapshot from the leader');
      return false;
    }
    this.#state = 'fetching';
    this.#rank(candidates, offer.from)
      .then(async (sources) => {
        const isHopeful = await this.#fetchFromAny(sources, offer.meta.last.index);
        this.#state = isHopeful ? 'idle' : 'exhausted';
      })
      .catch(this.#deps.onFatal);
    return true;
  }

  /** Returns the leader, and the members that are not known to be farther away. */
  #findCandidates({ from, meta }: Offer): readonly Candidate[] {
    const { self } = this.#deps;
    const { members } = meta.membership.membership;
    const distanceMax = distanceBetween(self, members.get(from) ?? {});
    return [...members]
      .filter(([id]) => id === from || (id !== self.nodeId && !this.#spent.has(id)))
      .map(([id, member]) => ({ id, member, distance: distanceBetween(self, member) }))
      .filter(({ distance }) => distance <= distanceMax);
  }

  /**
   * Returns the members that respond and come before the leader, nearest first. Within the region the order is random,
   * to spread the load, and the leader is last.
   */
  async #rank(candidates: readonly Candidate[], leader: NodeId): Promise<readonly Candidate[]> {
    const { random } = this.#deps;
    const measured = await Promise.all(
      candidates.map(async (candidate) => {
        const turn = candidate.id === leader ? 1 : random.next();
        const responseMs = await this.#measure(candidate);
        if (responseMs === undefined) return [];
        const order = candidate.distance === distances.otherRegion ? responseMs : turn;
        return [{ ...candidate, order }];
      }),
    );
    const ranked = measured.flat().toSorted((a, b) => a.distance - b.distance || a.order - b.order);
    const position = ranked.findIndex(({ id }) => id === leader);
    return position === -1 ? ranked : ranked.slice(0, position);
  }

  /** Returns the time that a call to the member takes, or undefined if it does not respond. */
  async #measure({ id, member }: Candidate): Promise<number | undefined> {
    const { clock, hello } = this.#deps;
    const startedAt = clock.monotonic();
    try {
      const { nodeId } = await hello(member.peerAddress);
      return nodeId === id ? clock.monotonic() - startedAt : undefined;
    } catch (error) {
      if (error instanceof KvorumError) return undefined;
      throw error;
    }
  }

  /** Returns true if a snapshot was installed or may be resumed, or a busy member is worth waiting for. */
  async #fetchFromAny(sources: readonly Candidate[], minIndex: LogIndex): Promise<boolean> {
    const { clock, logger, fetch } = this.#deps;
    const { signal } = this.#stopped;
    let isAnyBusy = false;
    for (const { id, member, distance } of sources) {
      if (signal.aborted || (isAnyBusy && distance === distances.otherRegion)) break;
      const startedAt = clock.monotonic();
      const outcome = await fetch({ from: id, address: member.peerAddress, minIndex, signal });
      isAnyBusy ||= outcome.kind === 'busy';
      if (outcome.kind === 'busy' || outcome.kind === 'unable') continue;
      this.#spent.add(id);
      const fields = { peer: id, from: member.name, ms: Math.round(clock.monotonic() - startedAt) };
      if (outcome.kind === 'installed') {
        logger.info(fields, 'took a snapshot from a nearby member');
        return true;
      }
      logger.warn({ ...fields, reason: outcome.reason }, 'fetching a snapshot failed');
      if (this.#deps.mayResume?.() === true) return true;
    }
    return isAnyBusy;
  }
}

function distanceBetween(self: Location, other: Location): number {
  if (regionOf(self) !== regionOf(other)) return distances.otherRegion;
  const isSameZone = self.zone !== undefined && self.zone === other.zone;
  return isSameZone ? distances.sameZone : distances.sameRegion;
}

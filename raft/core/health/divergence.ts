/**
 * Detects diverged state machines (H-1 to H-3). Each node reports its state hash at the last multiple of
 * `hashInterval`. The leader finds the quorum's hash and notifies nodes that differ. Such a node checks the notice
 * against its own hash and counts as diverged: it neither leads nor serves reads, though its log and vote still count.
 *
 * Reports concern committed entries, so they stay valid across leaders. An index that too few nodes reported counts as
 * uncompared, not as equal.
 */
import type { DivergenceStatus, HashMismatch, HashReport } from '../../../base/node-state.ts';
import { asLogIndex } from '../../../base/brand.ts';
import type { LogIndex, NodeId } from '../../../base/brand.ts';
import { allVoters, tallyVotes } from '../quorum.ts';
import type { VoterSets } from '../quorum.ts';
import type { CoreEvent } from '../ready.ts';

/** Entries between two comparisons of state hashes (H-2). */
export const hashInterval = 256;

/** Indexes whose reports are kept; a node may lag this many intervals and still be compared. */
const pointsMax = 64;
/** Repeated reports after which the leader stops waiting for the other voters: about ten heartbeats from two nodes. */
const repetitionsMax = 20;

/** The reports for one index. */
type Point = {
  readonly hashes: Map<NodeId, string>;
  isDecided: boolean;
  isDisputed: boolean;
  /** Repeated reports received while no quorum agrees. */
  repetitions: number;
};

export class Divergence {
  readonly #self: NodeId;
  readonly #events: CoreEvent[];
  readonly #points = new Map<LogIndex, Point>();
  /** Each node's latest report. */
  readonly #reports = new Map<NodeId, HashReport>();
  /** For each diverged peer, the quorum's hash. */
  readonly #notices = new Map<NodeId, HashReport>();
  /** The last index at which each node was compared. */
  readonly #comparedAt = new Map<NodeId, LogIndex>();
  #mismatch: HashMismatch | undefined;
  #comparedIndex = asLogIndex(0);
  #uncomparedCount = 0;

  /** `mismatch` was persisted before the restart. */
  constructor(self: NodeId, events: CoreEvent[], mismatch?: HashMismatch) {
    this.#self = self;
    this.#events = events;
    if (mismatch !== undefined) this.#setMismatch(mismatch);
  }

  get isDiverged(): boolean {
    return this.#mismatch !== undefined;
  }

  /** This node's latest report, for the leader. */
  get report(): HashReport | undefined {
    return this.#reports.get(this.#self);
  }

  /** Returns the quorum's hash if `peer` has diverged. */
  noticeFor(peer: NodeId): HashReport | undefined {
    return this.#notices.get(peer);
  }

  get status(): DivergenceStatus {
    return {
      fence: this.#mismatch,
      comparedIndex: this.#comparedIndex,
      uncomparedCount: this.#uncomparedCount,
      diverged: this.#notices.size === 0 ? [] : [...this.#notices.keys()].toSorted(),
    };
  }

  onOwnHash(report: HashReport): void {
    this.#note(this.#self, report);
  }

  /** Records a report on the leader; `from` may be the leader itself. Most are repeats, which are cheap. */
  onReport(from: NodeId, report: HashReport, sets: VoterSets): void {
    const isNew = this.#note(from, report);
    const point = this.#points.get(report.index);
    // A report recorded before this node became leader is compared when it is repeated.
    if (point === undefined || (point.isDecided && !isNew)) return;
    if (this.#compare(report.index, point, sets)) return;
    if (!isNew) point.repetitions += 1;
    const haveAllReported = allVoters(sets).every((voter) => point.hashes.has(voter));
    if (haveAllReported || point.repetitions >= repetitionsMax) this.#dispute(report.index, point);
  }

  /** The leader says that the quorum's hash differs from the one this node reported. */
  onNotice({ index, hash: quorumHash }: HashReport): void {
    const hash = this.#points.get(index)?.hashes.get(this.#self);
    if (hash !== undefined && hash !== quorumHash) this.#setMismatch({ index, hash, quorumHash });
  }

  /** Forgets the peers that are gone, since replicas come and go without end. */
  keepOnly(members: readonly NodeId[]): void {
    for (const node of this.#reports.keys()) {
      if (node === this.#self || members.includes(node)) continue;
      for (const known of [this.#reports, this.#notices, this.#comparedAt]) known.delete(node);
      for (const { hashes } of this.#points.values()) hashes.delete(node);
    }
  }

  /** A snapshot replaced the state machine, which ends the divergence (S-12). */
  onStateReplaced(): void {
    this.#mismatch = undefined;
    this.#reports.delete(this.#self);
    for (const { hashes } of this.#points.values()) hashes.delete(this.#self);
  }

  /** Returns false if the report is already known or too old to compare. */
  #note(node: NodeId, report: HashReport): boolean {
    const before = this.#reports.get(node);
    if (before?.index === report.index && before.hash === report.hash) return false;
    this.#reports.set(node, report);
    const point = this.#pointAt(report.index);
    if (point === undefined) {
      this.#countUncompared(node, report.index);
      return false;
    }
    point.hashes.set(node, report.hash);
    point.isDecided = false;
    return true;
  }

  /** Evicts the lowest index when full; returns undefined if `index` is lower still. */
  #pointAt(index: LogIndex): Point | undefined {
    const found = this.#points.get(index);
    if (found !== undefined) return found;
    if (this.#points.size >= pointsMax) {
      const lowest = asLogIndex(Math.min(...this.#points.keys()));
      if (index < lowest) return undefined;
      this.#evict(lowest);
    }
    const point = {
      hashes: new Map<NodeId, string>(),
      isDecided: false,
      isDisputed: false,
      repetitions: 0,
    };
    this.#points.set(index, point);
    return point;
  }

  #evict(index: LogIndex): void {
    const point = this.#points.get(index);
    this.#points.delete(index);
    if (point?.isDecided === false) this.#dispute(index, point);
    for (const node of point?.hashes.keys() ?? []) this.#countUncompared(node, index);
  }

  /** Under load nodes report different indexes, so a report counts only if nothing later was compared either. */
  #countUncompared(node: NodeId, index: LogIndex): void {
    if (node !== this.#self && (this.#comparedAt.get(node) ?? 0) < index)
      this.#uncomparedCount += 1;
  }

  /** Returns false if no quorum agrees yet. */
  #compare(index: LogIndex, point: Point, sets: VoterSets): boolean {
    const quorumHash = findQuorumHash(point.hashes, sets);
    if (quorumHash === undefined) return false;
    point.isDecided = true;
    this.#comparedIndex = asLogIndex(Math.max(this.#comparedIndex, index));
    for (const [node, hash] of point.hashes) {
      this.#comparedAt.set(node, asLogIndex(Math.max(this.#comparedAt.get(node) ?? 0, index)));
      if (hash === quorumHash) {
        if ((this.#notices.get(node)?.index ?? index) < index) this.#notices.delete(node);
      } else if (node === this.#self) {
        this.#setMismatch({ index, hash, quorumHash });
      } else {
        if (!this.#notices.has(node)) {
          this.#events.push({ kind: 'diverged', node, index, hash, quorumHash });
        }
        this.#notices.set(node, { index, hash: quorumHash });
      }
    }
    return true;
  }

  /** No quorum agrees. Emits an event if hashes differ, since the faulty node cannot be identified. */
  #dispute(index: LogIndex, point: Point): void {
    // Ignore nodes that are already known to have diverged.
    const doubted = [...point.hashes].filter(([node]) => !this.#notices.has(node));
    const hashes = doubted.map(([, hash]) => hash);
    if (point.isDisputed || new Set(hashes).size < 2) return;
    point.isDisputed = true;
    this.#events.push({ kind: 'stateDisputed', index, hashes: new Map(point.hashes) });
  }

  #setMismatch(mismatch: HashMismatch): void {
    if (this.#mismatch === undefined) {
      this.#events.push({ kind: 'diverged', node: this.#self, ...mismatch });
    }
    this.#mismatch = mismatch;
  }
}

function findQuorumHash(hashes: ReadonlyMap<NodeId, string>, sets: VoterSets): string | undefined {
  for (const candidate of new Set(hashes.values())) {
    const votes = new Map([...hashes].map(([node, hash]) => [node, hash === candidate]));
    if (tallyVotes(sets, votes) === 'won') return candidate;
  }
  return undefined;
}

/**
 * The actions and checks of a random walk: invariants after every step, linearizable reads, progress with a healthy
 * quorum, and recovery after the faults. walk.ts picks the next action; this class picks its target from the same seed.
 */
import { createHash } from 'node:crypto';
import { asLogIndex } from '../../../base/brand.ts';
import type { NodeId } from '../../../base/brand.ts';
import type { Random } from '../../../base/random.ts';
import type { CoreConfig } from '../../../raft/core/config.ts';
import type { RaftCore } from '../../../raft/core/core.ts';
import { pick, seededRandom } from '../seeded-random.ts';
import { allVoters } from '../../../raft/core/quorum.ts';
import { CoreCluster, idOf } from './core-cluster.ts';
import type { CoreNode, Happening } from './core-cluster.ts';
import { Invariants } from './invariants.ts';
import { isQuorum } from './membership-invariants.ts';
import { drawChange, drawPlacement, promotable } from './walk-membership.ts';

export type WalkerOptions = {
  readonly seed: number;
  readonly hasReadLeases?: boolean | undefined;
  /** The real core, or a mutant. */
  readonly coreClass?: typeof RaftCore;
};

/** Activity counts, to check that a walk did enough. */
export type WalkReport = {
  /** A digest of all events, in order. */
  readonly digest: string;
  readonly elections: number;
  readonly committed: number;
  readonly crashes: number;
  readonly leaseReads: number;
  readonly roundReads: number;
  /** Read leases that were granted, not counting renewals. */
  readonly grants: number;
  /** Appended memberships, and TimeoutNow messages sent. */
  readonly changes: number;
  readonly handovers: number;
};

/** Cluster shapes; the usual one is the most frequent. */
const shapes = [
  { voters: 3 },
  { voters: 3, spares: 1 },
  { voters: 3, spares: 3 },
  { voters: 3, learners: 1, spares: 1 },
  { voters: 5 },
  { voters: 5, learners: 1 },
  { voters: 4, spares: 2 },
  { voters: 2, spares: 1 },
  { voters: 1, spares: 2 },
  { voters: 1 },
] as const;

/** A sole voter needs a learner to grant read leases to. */
const leaseShapes = [...shapes.slice(0, -1), { voters: 1, learners: 2 }] as const;

/** Wall clock offsets from true time; the skew limit is a tenth of this. */
const wallOffsetMsMax = 100_000;

/** Limits so small that they are hit constantly; used in half of the walks. */
const tightBounds: Partial<CoreConfig> = {
  inflightMessagesMax: 2,
  appendBytesMax: 150,
  inflightBytesMax: 300,
  entryBytesMax: 100,
  uncommittedBytesMax: 1500,
  applyBatchBytesMax: 200,
  applyAheadBytesMax: 300,
  windowBytesMax: 500,
  pendingReadsMax: 3,
};

/** A read that has a lease ticket and has not been served. */
type LeaseRead = {
  readonly node: CoreNode;
  readonly core: RaftCore;
  readonly ticket: Parameters<RaftCore['leaseHolds']>[0];
  readonly floor: number;
};

export class Walker {
  readonly cluster: CoreCluster;
  readonly #random: Random;
  /** A separate stream, so that clock changes do not shift the other draws. */
  readonly #clockRandom: Random;
  readonly #invariants: Invariants;
  readonly #hash = createHash('sha256');
  /** Per read id: the highest commit index anywhere when the read was requested. */
  readonly #floors = new Map<number, number>();
  /** The same for the read being requested, in case it completes before its id is known. */
  #floorNow = 0;
  readonly #leaseReads: LeaseRead[] = [];
  #slowLink: readonly [number, number] | undefined;
  #commands = 0;
  #position = 'start';
  readonly #counts = {
    elections: 0,
    crashes: 0,
    leaseReads: 0,
    roundReads: 0,
    grants: 0,
    changes: 0,
    handovers: 0,
  };

  constructor({ seed, hasReadLeases = false, coreClass }: WalkerOptions) {
    this.#random = seededRandom(seed);
    this.#clockRandom = seededRandom(seed + 1_000_000);
    const random = this.#random;
    let starts = 0;
    this.cluster = new CoreCluster({
      ...pick(random, hasReadLeases ? leaseShapes : shapes),
      hasReadLeases,
      config: {
        ...(random.next() < 0.5 ? tightBounds : {}),
        autoPromote: random.next() < 0.5,
      },
      random: (number) => {
        starts += 1;
        return seededRandom(seed * 1000 + number * 100 + starts * 7919);
      },
      observe: (happening) => this.#observe(happening),
      ...(coreClass === undefined ? {} : { coreClass }),
    });
    this.#invariants = new Invariants(this.cluster);
    const { clockDriftMax } = this.cluster.config;
    for (const node of this.cluster.nodes) {
      const drift = pick(random, [-1, 1, random.next() * 2 - 1]) * clockDriftMax;
      node.clock = { rate: 1 + drift, offset: this.upTo(10_000) };
      node.isHoldingWrites = true;
      node.isHoldingApplies = true;
    }
  }

  get position(): string {
    return this.#position;
  }

  /** Starts all nodes and lets them elect. */
  start(): void {
    for (const { number } of this.cluster.nodes) this.#start(number);
    this.calm(1200);
  }

  act(position: string, action: (walker: Walker) => void): void {
    this.#position = position;
    action(this);
    this.#invariants.check();
  }

  /** Throws if the cluster does not make progress with a healthy quorum, or does not recover without faults. */
  finish(): WalkReport {
    this.#position = 'with a healthy quorum';
    this.#serveWithQuorum();
    this.#position = 'after the faults';
    this.#recover();
    return {
      digest: this.#hash.digest('hex'),
      committed: this.#invariants.committedIndex,
      ...this.#counts,
    };
  }

  upTo(max: number): number {
    return this.#random.next() * max;
  }

  /** Delivers the first message of some link, or with `skip` one that overtakes others. */
  deliver(skip: 0 | 1): void {
    const link = this.#busyLink();
    if (link === undefined) return;
    const [from, to] = link;
    const waiting = this.cluster.queued(from, to).length;
    const envelope = this.cluster.take(from, to, skip * Math.floor(this.upTo(waiting)));
    if (envelope !== undefined) this.cluster.step(envelope);
  }

  repeat(): void {
    const link = this.#busyLink();
    if (link === undefined) return;
    this.cluster.step(pick(this.#random, this.cluster.queued(...link)));
  }

  lose(): void {
    const link = this.#busyLink();
    if (link === undefined) return;
    const waiting = this.cluster.queued(...link).length;
    // Sometimes everything on the link, as when a connection breaks.
    const count = this.#random.next() < 0.2 ? waiting : 1;
    for (let lost = 0; lost < count; lost += 1) this.cluster.take(...link, 0);
  }

  sync(): void {
    const node = this.#running(({ held }) => held.length > 0);
    if (node !== undefined)
      this.cluster.sync(node.number, this.#random.next() < 0.3 ? Infinity : 1);
  }

  apply(): void {
    const node = this.#running(({ handedOut }) => handedOut.length > 0);
    if (node !== undefined) this.cluster.finishApplies(node.number);
  }

  passTime(maxMs: number): void {
    this.cluster.advance(this.upTo(maxMs));
  }

  /** Runs for a while without delays: messages arrive and writes complete. */
  calm(ms: number): void {
    this.#flush();
    this.cluster.advance(ms, () => this.#flush());
    this.#flush();
  }

  /** Starts batching the node's inputs into one turn, as under load. */
  beginTurn(): void {
    const node = this.#running(() => true);
    if (node !== undefined) node.isInTurn = true;
  }

  endTurn(): void {
    const node = this.#running(({ isInTurn }) => isInTurn);
    if (node !== undefined) this.cluster.endTurn(node.number);
  }

  propose(): void {
    const leader = this.#running(({ core }) => core?.role === 'leader');
    if (leader === undefined) return;
    const commands = Array.from({ length: 1 + Math.floor(this.upTo(3)) }, () => {
      this.#commands += 1;
      return `${this.#commands}`.padEnd(Math.floor(this.upTo(60)), '.');
    });
    this.cluster.propose(leader.number, commands);
  }

  changeMembership(): void {
    const leader = this.#running(({ core }) => core?.role === 'leader');
    if (leader?.core === undefined) return;
    const { membership, membershipIndex } = leader.core.status(this.cluster.localTime(leader));
    const nonMembers = this.cluster.nodes.filter(({ id }) => !membership.members.has(id));
    const ids = nonMembers.map(({ id }) => id);
    const change = drawChange(this.#random, membership, ids);
    if (change === undefined) return;
    this.cluster.changeMembership(leader.number, { basedOn: membershipIndex, change });
  }

  /** Turns read leases on or off, or moves a member into or out of the region that has them. */
  changePlacement(): void {
    const leader = this.#running(({ core }) => core?.role === 'leader');
    if (leader?.core === undefined) return;
    const { membershipIndex } = leader.core.status(this.cluster.localTime(leader));
    const change = drawPlacement(this.#random, this.#anyId());
    this.cluster.changeMembership(leader.number, { basedOn: membershipIndex, change });
  }

  /** Until it restarts, the node asks for no read lease. */
  releaseReadLease(): void {
    const node = this.#running(() => true);
    if (node !== undefined) this.cluster.act(node.number, (core) => core.releaseReadLease());
  }

  /** Runs for a while in which one link holds its messages back, and everything else is prompt. */
  delayLink(ms: number): void {
    const leader = this.#leader();
    const peer = pick(this.#random, this.cluster.nodes);
    if (leader === undefined) return;
    const isOutbound = this.#random.next() < 0.5;
    this.#slowLink = isOutbound ? [leader.number, peer.number] : [peer.number, leader.number];
    this.calm(ms);
    this.#slowLink = undefined;
  }

  transfer(): void {
    const leader = this.#running(({ core }) => core?.role === 'leader');
    if (leader === undefined) return;
    const target = this.#random.next() < 0.4 ? undefined : pick(this.#random, this.cluster.nodes);
    this.cluster.transfer(leader.number, target?.number);
  }

  /** Reports a slow write to some node. */
  stall(): void {
    const node = this.#running(({ held }) => held.length > 0);
    const { stallStepDownMs } = this.cluster.config;
    if (node === undefined) return;
    this.cluster.act(node.number, (core, now) => core.onStorageStall(stallStepDownMs, now));
  }

  read(): void {
    const node = this.#running(() => true);
    if (node?.core === undefined) return;
    const { core } = node;
    this.#floorNow = this.#invariants.committedIndex;
    const floor = this.#floorNow;
    const result = this.cluster.requestRead(node.number);
    if (result.kind === 'pending') this.#floors.set(result.readId, floor);
    if (result.kind !== 'ticket') return;
    const { ticket } = result;
    checkFresh(ticket.readIndex, floor, node);
    this.#leaseReads.push({ node, core, ticket, floor });
    if (this.#leaseReads.length > 20) this.#leaseReads.shift();
  }

  /** Serves a lease read some time after its ticket was issued, if the lease still holds. */
  serve(): void {
    const read = this.#leaseReads.shift();
    if (read === undefined || read.node.core !== read.core || read.node.isPaused) return;
    const { node, core, ticket, floor } = read;
    if (node.lastApplied < ticket.readIndex) return;
    if (!core.leaseHolds(ticket, this.cluster.localTime(node))) return;
    this.#counts.leaseReads += 1;
    checkFresh(node.lastApplied, floor, node);
  }

  crash(): void {
    const node = this.#running(() => true);
    if (node === undefined) return;
    this.#counts.crashes += 1;
    this.cluster.crash(node.number, {
      writes: Math.floor(this.upTo(node.held.length + 1)),
      lastApplied: asLogIndex(
        Math.min(node.lastApplied, 1 + Math.floor(this.upTo(node.lastApplied))),
      ),
    });
    // Half of the time it restarts at once, before its peers notice.
    if (this.#random.next() < 0.5) this.#start(node.number);
  }

  startOne(): void {
    const down = this.cluster.nodes.filter(({ isUp }) => !isUp);
    if (down.length > 0) this.#start(pick(this.#random, down).number);
  }

  pause(): void {
    const node = this.#running(() => true);
    if (node !== undefined) node.isPaused = true;
  }

  resume(): void {
    const paused = this.cluster.nodes.filter(({ isPaused }) => isPaused);
    if (paused.length > 0) pick(this.#random, paused).isPaused = false;
  }

  /** One direction of one link: the resulting bridge topologies are harder than group partitions. */
  partition(): void {
    this.cluster.partition(...this.#link());
  }

  heal(): void {
    this.cluster.heal(...this.#link());
  }

  /** Usually the leader, so that the others elect a new one and the logs diverge. */
  isolate(): void {
    const node = this.#running(({ core }) => core?.role === 'leader') ?? this.#running(() => true);
    if (node === undefined) return;
    const { isMute, isDeaf } = pick(this.#random, [
      { isMute: true, isDeaf: false },
      { isMute: false, isDeaf: true },
      { isMute: true, isDeaf: true },
    ]);
    for (const { number } of this.cluster.nodes) {
      if (isMute) this.cluster.partition(node.number, number);
      if (isDeaf) this.cluster.partition(number, node.number);
    }
  }

  unreachable(): void {
    const node = this.#running(() => true);
    if (node === undefined) return;
    const peer = this.#anyId();
    this.cluster.act(node.number, (core, now) => core.onUnreachable(peer, now));
  }

  /** Sets a node's wall clock, which looks like a host suspend (T-4, N-2). */
  suspect(): void {
    const node = this.#running(() => true);
    if (node === undefined) return;
    node.wallOffset = (2 * this.#clockRandom.next() - 1) * wallOffsetMsMax;
    this.cluster.act(node.number, (core, now) => core.suspectPause(now));
  }

  #start(number: number): void {
    this.#invariants.onStart(number);
    this.cluster.start(number);
  }

  #observe(happening: Happening): void {
    if (happening.kind !== 'rested') this.#hash.update(JSON.stringify(happening, withoutMaps));
    this.#invariants.observe(happening);
    if (happening.kind === 'event') {
      const { event } = happening;
      if (event.kind === 'roleChanged' && event.role === 'leader') this.#counts.elections += 1;
      if (event.kind === 'membershipChanged') this.#counts.changes += 1;
      if (event.kind === 'readLeaseChanged' && event.change === 'granted') this.#counts.grants += 1;
    }
    if (happening.kind === 'sent' && happening.envelope.message.kind === 'timeoutNow') {
      this.#counts.handovers += 1;
    }
    if (happening.kind !== 'read') return;
    const { readId, ticket } = happening.result;
    const floor = this.#floors.get(readId) ?? this.#floorNow;
    this.#floors.delete(readId);
    if (ticket === undefined) return;
    this.#counts.roundReads += 1;
    checkFresh(ticket.readIndex, floor, this.cluster.node(happening.node));
  }

  /** Runs until every running node is idle, without advancing time. */
  #flush(): void {
    const { cluster } = this;
    cluster.endTurns();
    const [slowFrom, slowTo] = this.#slowLink ?? [];
    const promptLinks = (): readonly (readonly [number, number])[] =>
      cluster.busyLinks().filter(([from, to]) => from !== slowFrom || to !== slowTo);
    const isAtRest = (): boolean =>
      promptLinks().length === 0 &&
      cluster.nodes.every(
        (node) =>
          !node.isUp || node.isPaused || (node.held.length === 0 && node.handedOut.length === 0),
      );
    while (!isAtRest()) {
      for (const node of cluster.nodes) {
        if (!node.isUp || node.isPaused) continue;
        cluster.sync(node.number);
        cluster.finishApplies(node.number);
      }
      for (const [from, to] of promptLinks()) cluster.deliverLink(from, to);
      this.#invariants.check();
    }
  }

  /** Liveness: a well-connected quorum makes progress, whatever the other nodes do. */
  #serveWithQuorum(): void {
    const { cluster } = this;
    const healthy = this.#drawQuorum();
    for (const node of cluster.nodes) {
      if (!healthy.includes(node)) node.isPaused = node.isUp && this.#random.next() < 0.3;
      else if (node.isUp) node.isPaused = false;
      else this.#start(node.number);
      for (const other of cluster.nodes) {
        const isInside = healthy.includes(node) && healthy.includes(other);
        if (isInside || this.#random.next() < 0.4) cluster.heal(node.number, other.number);
        else cluster.partition(node.number, other.number);
      }
    }
    // The leader may be outside the quorum, if it reaches enough of it.
    let written:
      | { readonly leader: CoreNode; readonly term: number; readonly index: number }
      | undefined;
    this.#until(30 * cluster.config.electionTimeoutMs, 'a write is committed', () => {
      if (written !== undefined && written.leader.lastApplied >= written.index) return true;
      for (const leader of cluster.nodes) {
        if (leader.core?.role !== 'leader' || leader.isPaused) continue;
        const { term } = leader.core;
        if (term <= (written?.term ?? 0)) continue;
        const outcome = cluster.propose(leader.number, ['from a quorum']);
        if (outcome.kind === 'accepted') written = { leader, term, index: outcome.firstIndex };
      }
      return false;
    });
  }

  /** Returns a majority of every membership that may end up in force, plus nodes that may join it. */
  #drawQuorum(): readonly CoreNode[] {
    const { nodes } = this.cluster;
    const memberships = this.#invariants.openMemberships;
    const chosen = nodes.filter(({ id }) =>
      memberships.some((membership) => promotable(membership).includes(id)),
    );
    const first = Math.floor(this.upTo(nodes.length));
    for (const node of [...nodes.slice(first), ...nodes.slice(0, first)]) {
      const isEnough = memberships.every((membership) =>
        isQuorum(membership, (id) => chosen.some((other) => other.id === id)),
      );
      const votes = memberships.some((membership) => allVoters(membership).includes(node.id));
      if (!isEnough && votes && !chosen.includes(node)) chosen.push(node);
    }
    return chosen;
  }

  /** Returns the members according to the leader. */
  #members(): readonly CoreNode[] {
    const leader = this.#leader();
    if (leader?.core === undefined) return [];
    const { membership } = leader.core.status(this.cluster.localTime(leader));
    return this.cluster.nodes.filter(({ id }) => membership.members.has(id));
  }

  /** True if no membership change is under way or due (M-4). */
  #isMembershipSettled(): boolean {
    const leader = this.#leader();
    if (leader?.core === undefined) return false;
    const status = leader.core.status(this.cluster.localTime(leader));
    const { membership, isMembershipCommitted } = status;
    if (membership.votersOld !== undefined || !isMembershipCommitted) return false;
    // A learner that is to replace a voter waits for as long as that voter is alive.
    const waits = (id: NodeId): boolean =>
      membership.voters.some((voter) => voter === membership.members.get(id)?.replaces);
    return !this.cluster.config.autoPromote || promotable(membership).every(waits);
  }

  /** Liveness: without faults there is soon one leader, equal logs everywhere, and service. */
  #recover(): void {
    const { cluster } = this;
    cluster.healAll();
    for (const node of cluster.nodes) {
      node.isPaused = false;
      node.wallOffset = 0;
      if (!node.isUp) this.#start(node.number);
    }
    const { electionTimeoutMs } = cluster.config;
    // Long enough for every node to notice whether its last known leader still leads.
    this.calm(2 * electionTimeoutMs);
    this.#until(20 * electionTimeoutMs, 'one leader that all follow', () => {
      const leader = this.#leader();
      if (leader === undefined) return false;
      return this.#members().every(({ core }) => core?.leader === leader.id);
    });
    this.#until(20 * electionTimeoutMs, 'a membership that is settled', () =>
      this.#isMembershipSettled(),
    );
    this.#until(20 * electionTimeoutMs, 'proposals are taken', () => {
      const number = this.#leader()?.number;
      return number !== undefined && cluster.propose(number, ['still']).kind === 'accepted';
    });
    const leader = this.#leader();
    ensure(leader !== undefined, 'there is a leader');
    // Inherited uncommitted entries count against its limits until they commit.
    this.calm(electionTimeoutMs);
    const outcome = cluster.propose(leader.number, ['the last one']);
    ensure(outcome.kind === 'accepted', `the last write is ${JSON.stringify(outcome)}`);
    this.#until(4 * electionTimeoutMs, 'the last write applied everywhere, and equal logs', () =>
      this.#members().every(
        ({ disk: { entries }, lastApplied }) =>
          lastApplied >= outcome.firstIndex &&
          lastApplied === entries.length &&
          entries.length === leader.disk.entries.length,
      ),
    );
    this.#readAtRest(leader);
  }

  /** The read must use the lease, even after a failed transfer. */
  #readAtRest(leader: CoreNode): void {
    const floor = this.#invariants.committedIndex;
    const read = this.cluster.requestRead(leader.number);
    ensure(read.kind === 'ticket', `a read on the leader of a quiet cluster is ${read.kind}`);
    checkFresh(read.ticket.readIndex, floor, leader);
  }

  #until(limitMs: number, what: string, isReached: () => boolean): void {
    for (let spent = 0; !isReached(); spent += 50) {
      ensure(spent < limitMs, `not within ${limitMs} ms: ${what}`);
      this.calm(50);
      this.#invariants.check();
    }
  }

  #leader(): CoreNode | undefined {
    return this.cluster.nodes.find(({ core }) => core?.role === 'leader');
  }

  #running(isWanted: (node: CoreNode) => boolean): CoreNode | undefined {
    const wanted = this.cluster.nodes.filter((n) => n.isUp && !n.isPaused && isWanted(n));
    return wanted.length === 0 ? undefined : pick(this.#random, wanted);
  }

  #busyLink(): readonly [number, number] | undefined {
    const busy = this.cluster.busyLinks();
    return busy.length === 0 ? undefined : pick(this.#random, busy);
  }

  #link(): readonly [number, number] {
    const { nodes } = this.cluster;
    return [pick(this.#random, nodes).number, pick(this.#random, nodes).number];
  }

  #anyId(): NodeId {
    return idOf(pick(this.#random, this.cluster.nodes).number);
  }
}

/** I-14: a read sees everything committed before it was requested. */
function checkFresh(index: number, floor: number, { number }: CoreNode): void {
  ensure(index >= floor, `I-14: node ${number} reads at ${index}, although ${floor} was committed`);
}

function withoutMaps(_key: string, value: unknown): unknown {
  return value instanceof Map ? [...value.keys()] : value;
}

function ensure(holds: boolean, problem: string): asserts holds {
  if (!holds) throw new Error(problem);
}

/**
 * Several Raft cores under one global clock, with disks that lose unsynced writes. The caller delivers messages,
 * completes writes and advances time, so it can produce any order of events. An observer sees every event.
 */
import { asLogIndex, asMonotonicMs, asNodeId, asTerm, asWallMs } from '../../../base/brand.ts';
import type { LogIndex, MonotonicMs, NodeId, WallMs } from '../../../base/brand.ts';
import type { Random } from '../../../base/random.ts';
import { defaultCoreConfig } from '../../../raft/core/config.ts';
import type { HashMismatch } from '../../../base/node-state.ts';
import type { CoreConfig } from '../../../raft/core/config.ts';
import { RaftCore } from '../../../raft/core/core.ts';
import type {
  ProposeMembershipResult,
  ProposeResult,
  RequestReadResult,
  TransferResult,
} from '../../../raft/core/results.ts';
import { bootstrapEntry, decodeMembership } from '../../../raft/core/membership/membership.ts';
import type { IndexedMembership } from '../../../raft/core/membership/membership.ts';
import type { Envelope } from '../../../raft/core/message.ts';
import type { CoreEvent, LogWrite, ReadResult } from '../../../raft/core/ready.ts';
import type { MembershipRequest } from '../../../raft/core/membership/reconfiguration.ts';
import type { Entry, EntryId, HardState, Member } from '../../../raft/core/types.ts';
import { entryChecksum } from '../../../storage/wal/entry-checksum.ts';
import { readerOf, wholeLog } from './array-reader.ts';

/** An event for the observer. */
export type Happening =
  | { readonly kind: 'event'; readonly node: number; readonly event: CoreEvent }
  /** Every message is first `sent`, then `lost` or `delivered`. */
  | { readonly kind: 'sent' | 'delivered' | 'lost'; readonly envelope: Envelope }
  | { readonly kind: 'write' | 'synced'; readonly node: number; readonly write: LogWrite }
  /** The node has finished processing one input. */
  | { readonly kind: 'rested'; readonly node: number }
  | { readonly kind: 'applied'; readonly node: number; readonly entry: Entry }
  | { readonly kind: 'read'; readonly node: number; readonly result: ReadResult }
  | { readonly kind: 'snapshotWanted'; readonly node: number; readonly peer: number };

/** Returns the id of node n1, n2, and so on. */
export function idOf(number: number): NodeId {
  return asNodeId(number.toString(16).padStart(16, '0'));
}

export function numberOf(id: NodeId): number {
  return Number.parseInt(id, 16);
}

const noEnvelopes: readonly Envelope[] = [];
/** True wall time at global time 0. */
const epochMs = 1_700_000_000_000;

/** Returns the name and addresses of a node. */
export function memberOf(number: number): Member {
  return { name: `n${number}`, peerAddress: `p${number}:1`, grpcAddress: `g${number}:1` };
}

/** Nodes are numbered from 1; see `idOf`. */
export type CoreClusterOptions = {
  readonly voters: number;
  readonly learners?: number;
  /** Nodes with an empty disk that are not members yet. */
  readonly spares?: number;
  /** The regions of n1, n2 and so on; otherwise all are in `default`. */
  readonly regions?: readonly string[] | undefined;
  /** Turns read leases on for each of the regions. */
  readonly hasReadLeases?: boolean;
  readonly config?: Partial<CoreConfig>;
  /** The random source of node `number`, for election timeouts and nonces. */
  readonly random: (number: number) => Random;
  readonly observe?: (happening: Happening) => void;
  /** The real core, or a mutant. */
  readonly coreClass?: typeof RaftCore;
};

/** How many unsynced writes, and how much of the state machine, survive a crash. */
export type Survival = { readonly writes: number; readonly lastApplied: LogIndex };

/**
 * Entries up to `base` count as compacted. The model keeps them, standing in for the state that they produced, so that
 * checkers can compare whole logs.
 */
type DiskState = {
  readonly hardState: HardState;
  readonly entries: readonly Entry[];
  readonly base?: { readonly last: EntryId; readonly membership: IndexedMembership };
};

/** One node: its core while it is up, its disk and its state machine. */
export class CoreNode {
  readonly number: number;
  readonly id: NodeId;
  core: RaftCore | undefined;
  /** What survives a crash. */
  disk: DiskState;
  /** Peers that its core wants to send a snapshot to. */
  readonly wantedSnapshots = new Set<number>();
  /** Writes that are not durable yet, oldest first. */
  readonly held: LogWrite[] = [];
  /** The log as the core reads it, including every issued write. */
  issued: readonly Entry[] = [];
  isHoldingWrites = false;
  isHoldingApplies = false;
  handedOut: Entry[] = [];
  /** Survives a crash, like a real state machine's checkpoint. */
  lastApplied: LogIndex = asLogIndex(1);
  /** The mismatch that the state machine persists until it is replaced. */
  mismatch: HashMismatch | undefined;
  isPaused = false;
  /** While set, inputs accumulate and no `Ready` is taken. */
  isInTurn = false;
  /** Local time = global time * rate + offset. */
  clock = { rate: 1, offset: 0 };
  /** Wall time = true time + this, in ms. */
  wallOffset = 0;

  constructor(number: number, disk: DiskState) {
    this.number = number;
    this.id = idOf(number);
    this.disk = disk;
  }

  get base(): EntryId {
    return this.disk.base?.last ?? wholeLog;
  }

  get isUp(): boolean {
    return this.core !== undefined;
  }
}

export class CoreCluster {
  readonly nodes: readonly CoreNode[];
  readonly config: CoreConfig;
  readonly #random: (number: number) => Random;
  readonly #observe: (happening: Happening) => void;
  readonly #coreClass: typeof RaftCore;
  /** Messages in flight, per directed link, oldest first. */
  readonly #links = new Map<number, Envelope[]>();
  readonly #partitioned = new Set<number>();
  #now = 10_000;

  /** No node is up until `start`. */
  constructor(options: CoreClusterOptions) {
    const { voters, learners = 0, spares = 0, regions } = options;
    const numbers = Array.from({ length: voters + learners }, (_, position) => position + 1);
    const members = new Map(
      numbers.map((number) => {
        const region = regions?.[number - 1];
        return [idOf(number), { ...memberOf(number), ...(region !== undefined && { region }) }];
      }),
    );
    const readLeaseRegions = [...new Set(regions ?? ['default'])].toSorted();
    const first = bootstrapEntry({
      membership: {
        voters: numbers.slice(0, voters).map(idOf),
        learners: numbers.slice(voters).map(idOf),
        members,
        ...(options.hasReadLeases && {
          placement: { leaderRegions: [], readLeaseRegions },
        }),
      },
      stampedAt: asWallMs(1),
      checksum: entryChecksum,
    });
    const hardState = { term: asTerm(1), votedFor: undefined, commitIndex: asLogIndex(1) };
    const empty = { term: asTerm(0), votedFor: undefined, commitIndex: asLogIndex(0) };
    this.nodes = [
      ...numbers.map((number) => new CoreNode(number, { hardState, entries: [first] })),
      ...Array.from({ length: spares }, (_, position) => {
        const spare = new CoreNode(numbers.length + 1 + position, {
          hardState: empty,
          entries: [],
        });
        spare.lastApplied = asLogIndex(0);
        return spare;
      }),
    ];
    this.config = { ...defaultCoreConfig, ...options.config };
    this.#random = options.random;
    this.#observe = options.observe ?? ((): void => undefined);
    this.#coreClass = options.coreClass ?? RaftCore;
  }

  /** Global time in ms. */
  get now(): number {
    return this.#now;
  }

  node(number: number): CoreNode {
    const node = this.nodes[number - 1];
    if (node === undefined) throw new Error(`there is no node ${number}`);
    return node;
  }

  coreOf(number: number): RaftCore {
    const { core } = this.node(number);
    if (core === undefined) throw new Error(`node ${number} is down`);
    return core;
  }

  /** Returns the node's monotonic time, and gives its core the wall clock, as at the start of a turn. */
  localTime(node: CoreNode): MonotonicMs {
    const now = this.#monotonicOf(node);
    node.core?.onWallClock(this.#wallOf(node), now);
    return now;
  }

  #wallOf({ wallOffset }: CoreNode): WallMs {
    return asWallMs(Math.floor(epochMs + this.#now + wallOffset));
  }

  #monotonicOf(node: CoreNode): MonotonicMs {
    return asMonotonicMs(this.#now * node.clock.rate + node.clock.offset);
  }

  /** Starts a node from its disk. */
  start(number: number): void {
    const node = this.node(number);
    if (node.isUp) throw new Error(`node ${number} is up`);
    node.issued = node.disk.entries;
    node.core = new this.#coreClass(
      { nodeId: node.id, config: this.config },
      {
        hardState: node.disk.hardState,
        log: readerOf(
          () => node.issued,
          () => node.base,
        ),
        memberships: membershipsOf(node.disk),
        lastApplied: node.lastApplied,
        mismatch: node.mismatch,
      },
      { random: this.#random(number), checksum: entryChecksum },
      this.localTime(node),
    );
    this.pump(node);
  }

  /** Loses the node's unsynced writes and the messages in flight to and from it. */
  crash(number: number, survival?: Survival): void {
    const node = this.node(number);
    node.core = undefined;
    for (const write of node.held.slice(0, survival?.writes ?? 0)) node.disk = stored(node, write);
    node.lastApplied = survival?.lastApplied ?? node.lastApplied;
    node.held.length = 0;
    node.handedOut = [];
    node.wantedSnapshots.clear();
    node.isPaused = false;
    node.isInTurn = false;
    for (const { number: other } of this.nodes) {
      this.#links.delete(linkOf(number, other));
      this.#links.delete(linkOf(other, number));
    }
  }

  propose(number: number, commands: readonly string[]): ProposeResult {
    const node = this.node(number);
    const proposals = commands.map((text) => ({
      kind: 'normal' as const,
      command: new TextEncoder().encode(text),
    }));
    const result = this.coreOf(number).propose(proposals, this.#wallOf(node), this.localTime(node));
    this.pump(node);
    return result;
  }

  changeMembership(number: number, request: MembershipRequest): ProposeMembershipResult {
    const node = this.node(number);
    const result = this.coreOf(number).proposeMembership(
      request,
      this.#wallOf(node),
      this.localTime(node),
    );
    this.pump(node);
    return result;
  }

  transfer(number: number, target: number | undefined): TransferResult {
    const node = this.node(number);
    const result = this.coreOf(number).transferLeadership(
      target === undefined ? undefined : idOf(target),
      this.localTime(node),
    );
    this.pump(node);
    return result;
  }

  requestRead(number: number): RequestReadResult {
    const node = this.node(number);
    const result = this.coreOf(number).requestRead(this.localTime(node));
    this.pump(node);
    return result;
  }

  /** Delivers `envelope` if its receiver is up. */
  step(envelope: Envelope): void {
    const node = this.node(numberOf(envelope.to));
    if (node.core === undefined) {
      this.#observe({ kind: 'lost', envelope });
      return;
    }
    this.#observe({ kind: 'delivered', envelope });
    node.core.step(envelope, this.localTime(node));
    this.pump(node);
  }

  /** Calls a node's core, then performs its `Ready`. */
  act(number: number, action: (core: RaftCore, now: MonotonicMs) => void): void {
    const node = this.node(number);
    action(this.coreOf(number), this.localTime(node));
    this.pump(node);
  }

  /** Compacts a node's log up to `index`, which must be applied and durable. */
  compact(number: number, index: LogIndex): void {
    const node = this.node(number);
    const last = node.disk.entries[index - 1];
    if (index <= node.base.index) return;
    if (last === undefined || index > node.lastApplied)
      throw new Error(`cannot compact up to ${index}`);
    const membership = this.coreOf(number).membershipAt(index);
    node.disk = { ...node.disk, base: { last: { index, term: last.term }, membership } };
    this.coreOf(number).onCompacted(index);
  }

  /**
   * Offers one node's applied state to another, which installs it at once if it needs it; its writes must be durable.
   * Returns false if it refused. Does not notify the sender.
   */
  installSnapshot(from: number, to: number): boolean {
    const sender = this.node(from);
    const receiver = this.node(to);
    const { core } = receiver;
    const index = sender.lastApplied;
    const term = sender.issued[index - 1]?.term;
    if (term === undefined || core === undefined) throw new Error('no snapshot can be sent');
    sender.wantedSnapshots.delete(to);
    const last = { index, term };
    const membership = this.coreOf(from).membershipAt(index);
    const offer = { from: sender.id, term: this.coreOf(from).term, last };
    const verdict = core.onSnapshotOffer(offer, this.localTime(receiver));
    this.pump(receiver);
    if (verdict === 'wanted') {
      this.#install(receiver, { last, membership }, sender.issued.slice(0, index));
    }
    return verdict !== 'stale';
  }

  /** Like `installSnapshot`, and notifies the sender. */
  sendSnapshot(from: number, to: number): boolean {
    const index = this.node(from).lastApplied;
    const isTaken = this.installSnapshot(from, to);
    this.act(from, (core, now) => core.onSnapshotSent(idOf(to), isTaken ? index : undefined, now));
    return isTaken;
  }

  #install(
    node: CoreNode,
    snapshot: { readonly last: EntryId; readonly membership: IndexedMembership },
    entries: readonly Entry[],
  ): void {
    const { core } = node;
    if (core === undefined || node.held.length > 0) throw new Error('its writes are not durable');
    const { last } = snapshot;
    if (!core.needsSnapshot(last)) return;
    const isLogKept = core.keepsLog(last);
    if (!isLogKept) {
      node.disk = { hardState: core.hardStateAfter(last), entries, base: snapshot };
      node.issued = entries;
    }
    node.handedOut = [];
    node.lastApplied = last.index;
    node.mismatch = undefined;
    core.onSnapshotInstalled({ ...snapshot, isLogKept }, this.localTime(node));
    this.pump(node);
  }

  /** Makes the oldest `count` held writes durable. */
  sync(number: number, count = Infinity): void {
    const node = this.node(number);
    for (let done = 0; done < count && node.held.length > 0; done += 1) {
      this.#completeWrite(node);
      this.pump(node);
    }
  }

  /** Applies every entry that was handed out. */
  finishApplies(number: number): void {
    const node = this.node(number);
    const last = node.handedOut.at(-1);
    node.handedOut = [];
    if (last === undefined) return;
    node.lastApplied = last.index;
    node.core?.onApplied(last.index, this.localTime(node));
    this.pump(node);
  }

  endTurn(number: number): void {
    const node = this.node(number);
    node.isInTurn = false;
    this.pump(node);
  }

  /** A turn takes no time. */
  endTurns(): void {
    for (const { number, isInTurn } of this.nodes) if (isInTurn) this.endTurn(number);
  }

  /** Performs every `Ready` of `node` until it is idle. */
  pump(node: CoreNode): void {
    if (node.isInTurn) return;
    for (let turn = 0; node.core?.hasReady() === true; turn += 1) {
      if (turn > 1000) throw new Error(`node ${node.number} never becomes idle`);
      const { write, messages, apply, reads, snapshots, events } = node.core.takeReady();
      for (const peer of snapshots) {
        node.wantedSnapshots.add(numberOf(peer));
        this.#observe({ kind: 'snapshotWanted', node: node.number, peer: numberOf(peer) });
      }
      for (const event of events) {
        if (event.kind === 'diverged' && event.node === node.id) node.mismatch = event;
        this.#observe({ kind: 'event', node: node.number, event });
      }
      for (const result of reads) this.#observe({ kind: 'read', node: node.number, result });
      if (write !== undefined) {
        node.issued = written(node.issued, write);
        node.held.push(write);
        this.#observe({ kind: 'write', node: node.number, write });
      }
      for (const envelope of messages) this.#send(envelope);
      for (const entry of apply) this.#observe({ kind: 'applied', node: node.number, entry });
      node.handedOut.push(...apply);
      if (!node.isHoldingApplies && node.handedOut.length > 0) this.finishApplies(node.number);
      while (!node.isHoldingWrites && node.held.length > 0) this.#completeWrite(node);
    }
    if (node.isUp) this.#observe({ kind: 'rested', node: node.number });
  }

  /** Returns the links with messages for an unpaused node, in a fixed order. */
  busyLinks(): readonly (readonly [number, number])[] {
    return this.nodes.flatMap(({ number: from }) =>
      this.nodes.flatMap(({ number: to, isPaused }) =>
        !isPaused && this.queued(from, to).length > 0 ? [[from, to] as const] : [],
      ),
    );
  }

  queued(from: number, to: number): readonly Envelope[] {
    return this.#links.get(linkOf(from, to)) ?? noEnvelopes;
  }

  /** Takes the message at `position` off a link. */
  take(from: number, to: number, position = 0): Envelope | undefined {
    return this.#links.get(linkOf(from, to))?.splice(position, 1)[0];
  }

  /** Delivers the messages of one link that are on it now; at most `count`. */
  deliverLink(from: number, to: number, count = Infinity): void {
    const present = Math.min(count, this.queued(from, to).length);
    for (let done = 0; done < present; done += 1) {
      const envelope = this.take(from, to);
      if (envelope !== undefined) this.step(envelope);
    }
  }

  /** Delivers messages link by link until none is left. */
  deliverAll(): void {
    for (let turn = 0; turn < 10_000; turn += 1) {
      const busy = this.busyLinks();
      if (busy.length === 0) return;
      for (const [from, to] of busy) this.deliverLink(from, to);
    }
    throw new Error('the messages never end');
  }

  /** Drops the link's current and future messages. */
  partition(from: number, to: number): void {
    const link = linkOf(from, to);
    this.#partitioned.add(link);
    this.#links.delete(link);
  }

  heal(from: number, to: number): void {
    this.#partitioned.delete(linkOf(from, to));
  }

  healAll(): void {
    this.#partitioned.clear();
  }

  /** Advances global time without ticking any node. */
  jump(ms: number): void {
    this.#now += ms;
  }

  /** Returns the earliest deadline of any running node. */
  nextDeadline(): { readonly at: number; readonly node: CoreNode } | undefined {
    let nearest: { readonly at: number; readonly node: CoreNode } | undefined;
    for (const node of this.nodes) {
      if (node.core === undefined || node.isPaused) continue;
      const at = this.deadlineOf(node);
      if (nearest === undefined || at < nearest.at) nearest = { at, node };
    }
    return nearest;
  }

  /** Returns the node's next deadline in global time. */
  deadlineOf({ number, clock }: CoreNode): number {
    return (this.coreOf(number).nextDeadline() - clock.offset) / clock.rate;
  }

  /** Lets `ms` pass, ticking every running node when it is due; `after` is called after each tick. */
  advance(ms: number, after: () => void = () => undefined): void {
    this.endTurns();
    const target = this.#now + ms;
    for (let ticks = 0; ; ticks += 1) {
      if (ticks > 100_000) throw new Error('deadlines do not advance');
      const next = this.nextDeadline();
      if (next === undefined || next.at > target) break;
      this.#now = Math.max(this.#now, next.at);
      this.tick(next.node.number);
      after();
    }
    this.#now = target;
  }

  tick(number: number): void {
    const node = this.node(number);
    // Slightly later, so that rounding on a drifting clock cannot miss the deadline.
    node.core?.tick(asMonotonicMs(this.localTime(node) + 1e-6));
    this.pump(node);
  }

  #send(envelope: Envelope): void {
    const link = linkOf(numberOf(envelope.from), numberOf(envelope.to));
    this.#observe({ kind: 'sent', envelope });
    if (this.#partitioned.has(link)) {
      this.#observe({ kind: 'lost', envelope });
      return;
    }
    const queue = this.#links.get(link);
    if (queue === undefined) this.#links.set(link, [envelope]);
    else queue.push(envelope);
  }

  #completeWrite(node: CoreNode): void {
    const write = node.held.shift();
    if (write === undefined) return;
    node.disk = stored(node, write);
    this.#observe({ kind: 'synced', node: node.number, write });
    node.core?.onDurable(write.seq, this.localTime(node));
  }
}

/** Returns a unique key per directed link, for fewer than 100 nodes. */
function linkOf(from: number, to: number): number {
  return from * 100 + to;
}

function written(entries: readonly Entry[], { truncateFrom, entries: added }: LogWrite): Entry[] {
  const kept = truncateFrom === undefined ? entries : entries.slice(0, truncateFrom - 1);
  return [...kept, ...added];
}

function stored({ disk }: CoreNode, write: LogWrite): DiskState {
  return {
    ...disk,
    hardState: write.hardState ?? disk.hardState,
    entries: written(disk.entries, write),
  };
}

function membershipsOf({ base, entries }: DiskState): readonly IndexedMembership[] {
  const later = entries
    .slice(base?.last.index ?? 0)
    .flatMap(({ kind, index, command }) =>
      kind === 'config' ? [{ index, membership: decodeMembership(command) }] : [],
    );
  return base === undefined ? later : [base.membership, ...later];
}

/**
 * The nodes that a client has learned of, with their distance and health. Calls start the probes that are due and never
 * wait for them, so there is no timer, and an idle client sends nothing.
 *
 * In a cluster without regions or replicas, only eventual reads and streams are routed, and they stay with the client's
 * endpoint while it is healthy and about as near as any node.
 *
 * While no endpoint is healthy, the client is cut off: it probes every member, and a member that has responded stands in
 * for the endpoints. So a member that cannot be reached from here delays no call.
 */
import type { Clock } from '../../../base/clock.ts';
import { defaultRegion } from '../../../base/region.ts';
import { locateMember } from '../../../net/index.ts';
import type { SeenCommits } from '../../core/streams/seen-commits.ts';
import { isWebEndpoint } from '../web-connection.ts';
import { probe, type NodeReport, type ProbeResult } from './probe.ts';
import { freshMsMax, rankNodes, type Ranking } from './ranking.ts';
import type { ClientChannel } from '../../core/transport.ts';

/** Between probes of one node. In a large cluster, `perNode` bounds the rate of all probes together. */
const intervalMs = { settling: 500, near: 2000, far: 10_000, perNode: 250 };
/** How long a node that failed is avoided. It doubles while probes fail. An address may never work from here. */
const avoidMs = { first: 1000, cutOffMax: 2000, max: 5000, unknownMax: 30_000 };
const sweepMs = 250;
/** A probe that ends this long after the last call starts no others. */
const idleMs = 1000;
const probesAtOnceMax = 8;
/** A cluster's members and replicas. */
const membersMax = 64;
/** A node's round trip is the shortest of its last samples, because load only ever adds to one. */
const samples = { first: 3, max: 5 };
/** How long a read waits, besides twice the round trips that it may need, before it tries another node. */
const patienceMs = 500;

type KnownNode = {
  readonly channel: ClientChannel;
  /** A configured endpoint. The router owns its channel. */
  readonly isEndpoint: boolean;
  report: NodeReport | undefined;
  roundTripsMs: readonly number[];
  /** 0 unless its last probe or call failed. */
  avoidMs: number;
  probedAt: number;
  probeAt: number;
  isProbing: boolean;
  /** Whether the node has responded to any probe. */
  hasResponded: boolean;
  /** The node is silent, or has lost its leader or its state. A node that is busy or relays is not down. */
  isDown: boolean;
};

type NearestNodesDeps = {
  readonly clock: Clock;
  readonly endpoints: readonly ClientChannel[];
  /** The endpoint that the client uses now. */
  readonly current: () => ClientChannel;
  readonly openChannel: (endpoint: string) => ClientChannel;
  readonly seen: SeenCommits;
};

export class NearestNodes {
  readonly #deps: NearestNodesDeps;
  /** By address, the endpoints first. */
  readonly #nodes = new Map<string, KnownNode>();
  #ranking: Ranking = rankNodes([], { home: undefined, seenIndex: 0 });
  /** The region of the first endpoint that has responded. */
  #home: string | undefined;
  /** The group that last served the database, and the index of its membership. */
  #group = 0;
  #membershipIndex = 0;
  #isSpread = false;
  /** A gRPC endpoint has responded. A client that has only URLs dials the members only while it is cut off. */
  #hasGrpc = false;
  #isCutOff = false;
  /** Until `open`, only the endpoint in use is probed. */
  #isOpen = false;
  #onProbed: (() => void) | undefined;
  /** Called when `members` may have changed. */
  readonly onMembers = new Set<() => void>();
  /** Until then only the current endpoint is probed, to learn of regions and replicas. */
  #measuresAll = false;
  #sweepAt = -Infinity;
  #calledAt: number;
  #probeCount = 0;
  #position: number;
  #isClosed = false;

  constructor(deps: NearestNodesDeps) {
    this.#deps = deps;
    for (const channel of deps.endpoints) this.#add(channel, true);
    // Random enough across clients, so that their first reads and watches are spread too.
    this.#position = Math.floor((deps.clock.monotonic() % 1) * 1000);
    this.#calledAt = deps.clock.monotonic();
  }

  /**
   * Call this after the client's first call. Resolves once the endpoint has been asked for the members, because it may
   * fail at any moment. That probe has usually travelled with the call.
   */
  async open(): Promise<void> {
    this.#isOpen = true;
    const node = this.#nodes.get(this.#deps.current().endpoint);
    if (node === undefined || node.hasResponded || this.#isClosed) return;
    await new Promise<void>((resolve) => {
      this.#onProbed = resolve;
      if (!node.isProbing) void this.#measure(node);
    });
  }

  /** The addresses of the members that are not endpoints. */
  get members(): readonly string[] {
    return [...this.#nodes].flatMap(([address, { isEndpoint }]) => (isEndpoint ? [] : address));
  }

  /** The nodes that are healthy and in touch with the leader, nearest first. */
  get fresh(): readonly ClientChannel[] {
    return this.#ranking.fresh;
  }

  /** The node that should forward a call if the leader cannot be reached. Undefined: the current endpoint. */
  get forwarder(): ClientChannel | undefined {
    const { eventual, fresh } = this.#ranking;
    if (this.#isCutOff) return eventual.find(({ isConnected }) => isConnected !== false);
    return this.#hasRegionsOrReplicas && fresh.length > 0 ? eventual[0] : undefined;
  }

  /** Starts the probes that are due. Call it before choosing a node. */
  refresh(isEventual: boolean): void {
    const isFirstEventual = isEventual && this.#isOpen && !this.#measuresAll;
    this.#measuresAll ||= isFirstEventual;
    this.#calledAt = this.#deps.clock.monotonic();
    if (isFirstEventual || this.#calledAt >= this.#sweepAt) this.#sweep();
  }

  /** Returns the node whose turn it is. Undefined if none is known to be better than the leader or the endpoint. */
  pick(consistency: 'strong' | 'eventual'): ClientChannel | undefined {
    if (!this.#hasRegionsOrReplicas && (consistency === 'strong' || this.#isEndpointGood())) {
      return undefined;
    }
    const sharing = this.#ranking[consistency];
    if (sharing.length === 0) return undefined;
    const channel = sharing[this.#position++ % sharing.length];
    if (channel?.isConnected !== false) return channel;
    this.avoid(channel);
    return this.pick(consistency);
  }

  /** True if a stream should leave this node for a better one, such as an endpoint that is back. */
  isFar(channel: ClientChannel): boolean {
    const { far, near } = this.#ranking;
    if (far.has(channel)) return true;
    if (this.#hasRegionsOrReplicas || this.#isCutOff) return false;
    const current = this.#deps.current();
    const isBack = this.#hasGrpc ? near.has(current) : !this.isAvoided(current);
    return isBack && !this.#deps.endpoints.includes(channel);
  }

  isAvoided({ endpoint }: ClientChannel): boolean {
    return (this.#nodes.get(endpoint)?.avoidMs ?? 0) > 0;
  }

  /** Returns how long a read should wait for this node, if it is measured and another one could take over. */
  patienceMs(channel: ClientChannel, isEventual: boolean): number | undefined {
    if (this.fresh.length < 2 || !(isEventual || this.#hasRegionsOrReplicas)) return undefined;
    const node = this.#nodes.get(channel.endpoint);
    if (node?.report === undefined) return undefined;
    const { leaderRoundTripMs } = node.report;
    const toLeaderMs = leaderRoundTripMs === Infinity ? 0 : leaderRoundTripMs;
    return patienceMs + 2 * (Math.min(...node.roundTripsMs) + toLeaderMs);
  }

  /** Call this when a node has failed a call. It gets no reads until it responds to a later probe. */
  avoid({ endpoint }: ClientChannel, isDown = false): void {
    const node = this.#nodes.get(endpoint);
    if (node === undefined || (node.avoidMs > 0 && (node.isDown || !isDown))) return;
    node.isDown ||= isDown;
    if (node.avoidMs === 0) this.#backOff(node);
    this.#rank();
    this.recheck();
  }

  /** Call this with the staleness of each eventual read, which shows a lag or a move sooner than its next probe. */
  noteStaleness(channel: ClientChannel, stalenessMs = Infinity): void {
    const isAstray = stalenessMs > freshMsMax || channel.nodeState?.isRelaying === true;
    if (isAstray && this.fresh.includes(channel)) this.avoid(channel);
  }

  /** Probes the nodes early, because what made one fail may have hit others. */
  recheck(): void {
    for (const node of this.#nodes.values()) probeEarly(node);
    this.#sweep();
  }

  close(): void {
    this.#isClosed = true;
    this.#onProbed?.();
    for (const { channel, isEndpoint } of this.#nodes.values()) if (!isEndpoint) channel.close();
  }

  get #hasRegionsOrReplicas(): boolean {
    return this.#isSpread && this.#hasGrpc;
  }

  #isEndpointGood(): boolean {
    const current = this.#deps.current();
    if (this.#ranking.near.has(current)) return true;
    const node = this.#nodes.get(current.endpoint);
    return node?.report === undefined && node?.avoidMs === 0;
  }

  #sweep(): void {
    if (this.#isClosed) return;
    const now = this.#deps.clock.monotonic();
    const current = this.#deps.current();
    this.#sweepAt = now + sweepMs;
    const due = [...this.#nodes.values()].filter(
      (node) =>
        !node.isProbing && node.probeAt <= now && (node.channel === current || this.#isUsed(node)),
    );
    const oldestFirst = due.toSorted((a, b) => a.probeAt - b.probeAt);
    for (const node of oldestFirst.slice(0, probesAtOnceMax - this.#probeCount)) {
      void this.#measure(node);
    }
  }

  /** Whether a node is worth measuring, even if it is not the endpoint in use. */
  #isUsed({ channel, isEndpoint }: KnownNode): boolean {
    if (this.#isCutOff) return true;
    return this.#measuresAll && (isEndpoint ? !isWebEndpoint(channel.endpoint) : this.#hasGrpc);
  }

  async #measure(node: KnownNode): Promise<void> {
    const { clock } = this.#deps;
    node.isProbing = true;
    this.#probeCount += 1;
    let result: ProbeResult;
    do {
      result = await probe(node.channel, this.#membershipIndex, clock);
      if (this.#isClosed || this.#nodes.get(node.channel.endpoint) !== node) break;
      this.#record(node, result);
      if (node.isEndpoint) this.#onProbed?.();
    } while (result.kind === 'report' && node.roundTripsMs.length < samples.first);
    node.isProbing = false;
    this.#probeCount -= 1;
    if (clock.monotonic() - this.#calledAt < idleMs) this.#sweep();
  }

  #record(node: KnownNode, result: ProbeResult): void {
    node.probedAt = this.#deps.clock.monotonic();
    if (result.kind === 'report') {
      const { report, sentAt, roundTripMs } = result;
      this.#deps.seen.rewindIfLost(report, sentAt);
      node.roundTripsMs = [roundTripMs, ...node.roundTripsMs].slice(0, samples.max);
      const isUrl = isWebEndpoint(node.channel.endpoint);
      this.#hasGrpc ||= node.isEndpoint && !isUrl;
      // A URL is slower than gRPC, and may lead to another node each time, so it is not ranked.
      if (!isUrl) node.report = report;
      this.#learn(node, report);
    }
    if (result.kind === 'failed') this.#onUnreachable(node);
    else node.avoidMs = 0;
    if (result.kind === 'unsupported') node.report = undefined;
    node.hasResponded ||= result.kind !== 'failed';
    node.isDown = result.kind === 'report' ? isUnfit(result.report) : result.kind === 'failed';
    this.#rank();
    if (result.kind !== 'failed') node.probeAt = node.probedAt + this.#intervalOf(node);
  }

  #intervalOf({ channel, isEndpoint, report, roundTripsMs }: KnownNode): number {
    // A process that has just started is busy, which spoils its first samples.
    if (report !== undefined && roundTripsMs.length < samples.max) return intervalMs.settling;
    // If a node only seems far, or is catching up, it should get its reads back soon.
    const isWanted = this.#hasRegionsOrReplicas
      ? !this.isFar(channel) || report?.region === this.#home
      : channel === this.#deps.current() && !this.#isEndpointGood();
    const isNeeded = this.#isCutOff && (isEndpoint || this.fresh.length === 0);
    const ms = isWanted || isNeeded ? intervalMs.near : intervalMs.far;
    return Math.max(ms, intervalMs.perNode * this.#nodes.size);
  }

  #onUnreachable(node: KnownNode): void {
    this.#backOff(node);
    // Between its attempts, a call may still need the slow dial of an endpoint.
    const isAwaited =
      node.channel === this.#deps.current() ||
      (node.isEndpoint && (this.#isCutOff || !this.#measuresAll));
    if (!isAwaited) node.channel.abandonDial?.();
  }

  #backOff(node: KnownNode): void {
    const usualMsMax = node.report === undefined ? avoidMs.unknownMax : avoidMs.max;
    const msMax = this.#isCutOff ? avoidMs.cutOffMax : usualMsMax;
    node.avoidMs = Math.min(Math.max(avoidMs.first, 2 * node.avoidMs), msMax);
    node.probeAt = this.#deps.clock.monotonic() + node.avoidMs;
  }

  #learn(node: KnownNode, report: NodeReport): void {
    const { members, membershipIndex, isLeader, group, ownerAddresses } = report;
    if (ownerAddresses.length > 0) {
      this.#addOwners(this.#locate(ownerAddresses, node));
      return;
    }
    if (group !== this.#group) {
      if (!report.isServing || report.stalenessMs > freshMsMax) return;
      this.#group = group;
      this.#membershipIndex = 0;
    }
    // The leader's membership may be the older one, if a later change was never committed.
    const isCurrent =
      membershipIndex > this.#membershipIndex || (isLeader && report.stalenessMs <= freshMsMax);
    if (members.length === 0 || !isCurrent) return;
    this.#membershipIndex = membershipIndex;
    this.#isSpread = members.some(
      ({ region, isReplica }) => region !== defaultRegion || isReplica === true,
    );
    this.#measuresAll ||= this.#isSpread;
    const addresses = members.map(({ address }) => address ?? '');
    this.#keepOnly(this.#locate(addresses, node));
  }

  #locate(addresses: readonly string[], { channel }: KnownNode): readonly string[] {
    const endpoints = this.#deps.endpoints.map(({ endpoint }) => endpoint);
    // A URL does not show whether the gRPC listeners use TLS, but another endpoint may.
    const secure = isWebEndpoint(channel.endpoint) ? endpoints.find(usesTls) : undefined;
    const namedBy = secure ?? channel.endpoint;
    return addresses
      .slice(0, membersMax)
      .map((address) => locateMember(address, { namedBy, endpoints }))
      // Only a gRPC listener reports its cluster before it gets the token.
      .filter((endpoint) => !isWebEndpoint(endpoint) || endpoints.includes(endpoint));
  }

  #addOwners(addresses: readonly string[]): void {
    this.#measuresAll = true;
    if (this.#nodes.size > 2 * membersMax) this.#keepOnly(addresses);
    for (const address of addresses) {
      const known = this.#nodes.get(address);
      if (known === undefined) this.#add(this.#deps.openChannel(address), false);
      else if (known.report?.isServing === false) probeEarly(known);
    }
    for (const notify of this.onMembers) notify();
  }

  #keepOnly(addresses: readonly string[]): void {
    for (const [address, { channel, isEndpoint, report }] of this.#nodes) {
      if (isEndpoint || addresses.includes(address)) continue;
      // A former owner may still be sending a list.
      if ((report?.group ?? this.#group) !== this.#group && this.#nodes.size <= membersMax)
        continue;
      this.#nodes.delete(address);
      channel.close();
    }
    for (const address of addresses) {
      if (!this.#nodes.has(address)) this.#add(this.#deps.openChannel(address), false);
    }
    for (const notify of this.onMembers) notify();
  }

  #add(channel: ClientChannel, isEndpoint: boolean): void {
    const now = this.#deps.clock.monotonic();
    this.#nodes.set(channel.endpoint, {
      channel,
      isEndpoint,
      report: undefined,
      roundTripsMs: [],
      avoidMs: 0,
      probedAt: now,
      probeAt: now,
      isProbing: false,
      hasResponded: false,
      isDown: false,
    });
  }

  #rank(): void {
    this.#noteCutOff();
    const nodes = [...this.#nodes.values()].filter((node) => node.isEndpoint || this.#isUsed(node));
    this.#home = nodes.find(({ isEndpoint, report }) => isEndpoint && report)?.report?.region;
    const measured = nodes.flatMap(({ channel, report, roundTripsMs, avoidMs: avoided }) =>
      report === undefined || avoided > 0
        ? []
        : { channel, report, roundTripMs: Math.min(...roundTripsMs) },
    );
    this.#ranking = rankNodes(measured, { home: this.#home, seenIndex: this.#deps.seen.index });
  }

  #noteCutOff(): void {
    const nodes = [...this.#nodes.values()];
    const wasCutOff = this.#isCutOff;
    this.#isCutOff =
      nodes.some(({ isEndpoint }) => !isEndpoint) &&
      nodes.every(({ isEndpoint, isDown }) => !isEndpoint || isDown);
    if (wasCutOff || !this.#isCutOff) return;
    // What is known of the members may be old, and the next call should find one even if this one has given up.
    const now = (this.#calledAt = this.#deps.clock.monotonic());
    for (const node of nodes)
      node.probeAt = Math.min(node.probeAt, node.isEndpoint ? now + avoidMs.first : now);
  }
}

function isUnfit({ ownerAddresses, isServing, stalenessMs }: NodeReport): boolean {
  return ownerAddresses.length === 0 && (!isServing || stalenessMs > freshMsMax);
}

function usesTls(endpoint: string): boolean {
  return endpoint.startsWith('https://');
}

function probeEarly(node: KnownNode): void {
  if (node.avoidMs === 0) node.probeAt = Math.min(node.probeAt, node.probedAt + avoidMs.first);
}

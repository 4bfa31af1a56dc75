/** Decides from the nodes' reports and round trips which of them serve a client's reads. */
import type { NodeReport } from './probe.ts';
import type { ClientChannel } from '../../core/transport.ts';

/** A node whose state may be older lags, or is cut off from the leader. */
export const freshMsMax = 2000;
/**
 * A node must be this much nearer, besides `noiseFactor`, to draw a client from its own region or endpoint, and nodes
 * within `sharing` of the nearest share the reads. That includes the zones of one region.
 */
const marginMs = { leaving: 10, sharing: 3 };
const noiseFactor = 1.2;

type MeasuredNode = {
  readonly channel: ClientChannel;
  readonly report: NodeReport;
  readonly roundTripMs: number;
};

export type Ranking = {
  /** The nodes that share eventual reads. Stale ones, if no node is fresh. */
  readonly eventual: readonly ClientChannel[];
  /** The nodes that share strong reads. Empty if they should go where writes go. */
  readonly strong: readonly ClientChannel[];
  /** Nearest first. */
  readonly fresh: readonly ClientChannel[];
  /** The nodes that are good enough for eventual reads to stay with them. */
  readonly near: ReadonlySet<ClientChannel>;
  /** The nodes that are clearly farther than those, or that would relay to another group. */
  readonly far: ReadonlySet<ClientChannel>;
};

type Client = {
  /** The region of its endpoint. */
  readonly home: string | undefined;
  readonly seenIndex: number;
};

type Cost = (node: MeasuredNode) => number;

/** Of two channels to one node, the earlier one in `nodes` is preferred. */
export function rankNodes(nodes: readonly MeasuredNode[], { home, seenIndex }: Client): Ranking {
  const serving = nodes.filter(({ report }) => report.isServing);
  const fresh = serving.filter(({ report }) => report.stalenessMs <= freshMsMax);
  const usable =
    fresh.length > 0 ? fresh : prefer(serving, ({ report }) => report.appliedIndex >= seenIndex);
  const near = cheapest(usable, distance, marginMs.leaving);
  const nearMsMax = limitOf(usable, distance, marginMs.leaving);
  const eventual = sharing(near, distance, home);
  return {
    eventual: channelsOf(eventual),
    strong: channelsOf(strongReaders(fresh, home)),
    fresh: channelsOf(fresh.toSorted((a, b) => a.roundTripMs - b.roundTripMs)),
    near: new Set(channelsOf(near)),
    far: new Set(
      channelsOf(
        nodes.filter((node) => distance(node) > nearMsMax || node.report.ownerAddresses.length > 0),
      ),
    ),
  };
}

function strongReaders(
  fresh: readonly MeasuredNode[],
  home: string | undefined,
): readonly MeasuredNode[] {
  const cheap = prefer(cheapest(fresh, strongReadMs, marginMs.leaving), readsLocally);
  const readers = sharing(cheap, strongReadMs, home);
  // A follower without a lease must be measured to beat the leader. `LeaderRoute` follows a new leader sooner than probes.
  const isLeaderMeasured = fresh.some(({ report }) => report.isLeader);
  const isWorthIt = readers.some(
    ({ report }) => !report.isLeader && (report.holdsReadLease || isLeaderMeasured),
  );
  return isWorthIt ? readers : [];
}

function sharing(
  nodes: readonly MeasuredNode[],
  cost: Cost,
  home: string | undefined,
): readonly MeasuredNode[] {
  const atHome = prefer(nodes, ({ report }) => report.region === home);
  return cheapest(atHome, cost, marginMs.sharing).filter(
    (node, at, all) => all.findIndex(({ report }) => report.id === node.report.id) === at,
  );
}

function distance({ roundTripMs }: MeasuredNode): number {
  return roundTripMs;
}

function readsLocally({ report }: MeasuredNode): boolean {
  return report.isLeader || report.holdsReadLease;
}

function strongReadMs(node: MeasuredNode): number {
  return node.roundTripMs + (readsLocally(node) ? 0 : node.report.leaderRoundTripMs);
}

function cheapest(nodes: readonly MeasuredNode[], cost: Cost, ms: number): readonly MeasuredNode[] {
  const limit = limitOf(nodes, cost, ms);
  return nodes.filter((node) => cost(node) <= limit);
}

function limitOf(nodes: readonly MeasuredNode[], cost: Cost, ms: number): number {
  return Math.min(...nodes.map((node) => cost(node))) * noiseFactor + ms;
}

/** Returns the nodes that pass, or all if none does. */
function prefer(
  nodes: readonly MeasuredNode[],
  passes: (node: MeasuredNode) => boolean,
): readonly MeasuredNode[] {
  return nodes.some(passes) ? nodes.filter(passes) : nodes;
}

function channelsOf(nodes: readonly MeasuredNode[]): readonly ClientChannel[] {
  return nodes.map(({ channel }) => channel);
}

/**
 * Bootstraps a static cluster. Each node with an empty data directory generates its own node id. The node whose name
 * sorts first is the bootstrap node: it collects the other nodes' ids (Hello), decides the cluster id and membership,
 * stores that decision durably, sends it to the others (Adopt), and adopts it last. Therefore:
 * - one initial list cannot yield two clusters: there is one decision, durable before any other node learns of it;
 * - a bootstrap node that crashes resumes with its stored decision, and Adopt is idempotent;
 * - a node without a cluster id that finds a peer with one has lost its disk, and refuses to start (M-11).
 */
import { isIP } from 'node:net';
import type { ClusterId, NodeId } from '../../base/brand.ts';
import { asClusterId, isClusterId, isNodeId } from '../../base/brand.ts';
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import type { Logger } from '../../base/logger.ts';
import type { Random } from '../../base/random.ts';
import { parseEndpoint } from '../../net/index.ts';
import * as wire from '../../protos/gen/raft.ts';
import type { Member } from '../../raft/index.ts';
import { findOldRelease } from '../../api/model/index.ts';
import { peerMethods } from './channel.ts';
import type { CallPeer } from './channel.ts';
import {
  BootstrapError,
  PeerProtocolError,
  PeerRefusedError,
  PeerUnreachableError,
} from '../../api/index.ts';
import type { ClusterDecision, MembershipCodec } from './ports.ts';
import { decodeCopy } from './codec/raft-codec.ts';
import type { PeerInfo } from '../../service/index.ts';

const callTimeoutMs = 2000;
const retryMs = 200;
/** Interval between log lines that list the pending nodes. */
const reportMs = 2000;
/** How long a host name may lead to the wrong node: twice the time for which Kubernetes usually caches an address. */
const staleNameMs = 60_000;

/** The bootstrap RPCs. They throw `PeerUnreachableError` if a retry may help, `PeerRefusedError` if not. */
export interface BootstrapPeers {
  hello(address: string): Promise<PeerInfo>;
  adopt(address: string, decision: ClusterDecision, recipient: string): Promise<void>;
}

export type BootstrapOptions = {
  /** This node. Its name must be a key of `initialCluster`. */
  readonly self: { readonly name: string; readonly nodeId: NodeId; readonly grpcAddress: string };
  /** All nodes by name; identical on every node. */
  readonly initialCluster: ReadonlyMap<string, { readonly peerAddress: string }>;
  /** The decision that this bootstrap node stored in an earlier run, if any. */
  readonly decided: ClusterDecision | undefined;
  readonly signal: AbortSignal;
};

export type BootstrapDeps = {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly peers: BootstrapPeers;
  /** On the bootstrap node: stores the decision durably. */
  readonly decide: (decision: ClusterDecision) => Promise<void>;
  /** On the other nodes: returns the decision once `PeerService` has received and stored it. */
  readonly adopted: () => ClusterDecision | undefined;
};

/**
 * Resolves once this node knows its cluster; on the bootstrap node, once all nodes do. The peer server must be
 * listening. The caller then stores the decision as this node's identity; after a crash before that, it may call this
 * again. Throws `BootstrapError` if retrying cannot help.
 */
export async function bootstrapCluster(
  options: BootstrapOptions,
  deps: BootstrapDeps,
): Promise<ClusterDecision> {
  const names = [...options.initialCluster.keys()].toSorted();
  const [bootstrapNode] = names;
  if (bootstrapNode === undefined || !options.initialCluster.has(options.self.name)) {
    throw new BootstrapError(
      `this node is named "${options.self.name}", but the initial cluster has only ${names.join(', ')}`,
    );
  }
  if (bootstrapNode !== options.self.name)
    return await waitForAdoption(bootstrapNode, options, deps);
  const decision = options.decided ?? (await decideCluster(options, deps));
  await distributeDecision(decision, options, deps);
  return decision;
}

async function decideCluster(
  options: BootstrapOptions,
  deps: BootstrapDeps,
): Promise<ClusterDecision> {
  const { self } = options;
  const infos = new Map([[self.name, { ...self, clusterId: undefined }]]);
  const hello = helloByName(deps);
  await retryOnEachPeer(options, deps, 'waiting for nodes to appear', async (name, address) => {
    const info = await hello(name, address);
    checkPeerInfo(info, { name, address }, infos);
    infos.set(name, { ...info, clusterId: undefined });
  });
  const members = new Map<NodeId, Member>();
  for (const [name, { nodeId, grpcAddress }] of infos) {
    const peerAddress = options.initialCluster.get(name)?.peerAddress;
    invariant(peerAddress !== undefined, 'a Hello response from outside the initial cluster');
    members.set(nodeId, { name, peerAddress, grpcAddress });
  }
  const voters = [...members.keys()].toSorted();
  const sorted = new Map([...members].toSorted(([a], [b]) => (a < b ? -1 : 1)));
  const decision: ClusterDecision = {
    clusterId: randomClusterId(deps.random),
    membership: { voters, learners: [], members: sorted },
    stampedAt: deps.clock.wall(),
  };
  options.signal.throwIfAborted();
  await deps.decide(decision);
  deps.logger.info({ clusterId: decision.clusterId, voters }, 'bootstrapped a cluster');
  return decision;
}

/**
 * Returns a Hello call for which a node counts as unreachable while another one responds under its host name: after
 * a move, the name resolves to the old address for a while. Later the response is returned, for `checkPeerInfo` to reject.
 */
function helloByName(deps: BootstrapDeps): (name: string, address: string) => Promise<PeerInfo> {
  const wrongSince = new Map<string, number>();
  return async (name, address) => {
    const info = await deps.peers.hello(address);
    if (info.name === name || isIP(parseEndpoint(address).host) !== 0) {
      wrongSince.delete(name);
      return info;
    }
    const now = deps.clock.monotonic();
    const since = wrongSince.get(name) ?? now;
    if (now - since >= staleNameMs) return info;
    if (!wrongSince.has(name)) {
      const fields = { address, expected: name, found: info.name };
      deps.logger.warn(fields, 'a host name leads to another node; waiting for it to change');
    }
    wrongSince.set(name, since);
    throw new PeerUnreachableError(`${address}: the node there is named "${info.name}"`);
  };
}

/** Throws `BootstrapError` unless the responding node has no cluster, a supported release, the expected name and a unique id. */
function checkPeerInfo(
  info: PeerInfo,
  expected: { readonly name: string; readonly address: string },
  others: ReadonlyMap<string, { readonly nodeId: NodeId }>,
): void {
  if (info.clusterId !== undefined) {
    throw new BootstrapError(
      `the data directory of this node is empty, but ${expected.name} (${expected.address}) already belongs to ` +
        `cluster ${info.clusterId}. If this node's disk was replaced, add it to that cluster as a new ` +
        'member; if its data directory was lost or is mounted elsewhere, restore it; if the old cluster is ' +
        'not needed, empty the data directories of all nodes',
    );
  }
  const tooOld = findOldRelease(`${expected.name} (${expected.address})`, info.maxClusterVersion);
  if (tooOld !== undefined) throw new BootstrapError(tooOld);
  if (info.name !== expected.name) {
    throw new BootstrapError(
      `the initial cluster says that ${expected.name} is at ${expected.address}, but the node there is named ` +
        `"${info.name}"; give every node its own name and all of them the same list`,
    );
  }
  for (const [name, { nodeId }] of others) {
    if (name !== expected.name && nodeId === info.nodeId) {
      throw new BootstrapError(
        `${name} and ${expected.name} have the same node id ${nodeId}; one data directory is a copy of the ` +
          'other: empty one of them',
      );
    }
  }
}

async function distributeDecision(
  decision: ClusterDecision,
  options: BootstrapOptions,
  deps: BootstrapDeps,
): Promise<void> {
  await retryOnEachPeer(options, deps, 'waiting for nodes to join', async (name, address) => {
    try {
      await deps.peers.adopt(address, decision, name);
    } catch (error) {
      if (!(error instanceof PeerRefusedError)) throw error;
      throw new BootstrapError(`${name} (${address}) refused to join: ${error.message}`, {
        cause: error,
      });
    }
  });
}

/** Waits for the bootstrap node's decision. Throws `BootstrapError` if it can never arrive. */
async function waitForAdoption(
  bootstrapNode: string,
  options: BootstrapOptions,
  deps: BootstrapDeps,
): Promise<ClusterDecision> {
  const address = options.initialCluster.get(bootstrapNode)?.peerAddress;
  invariant(address !== undefined, 'the bootstrap node is in the initial cluster');
  const logPending = progressLogger(deps, 'waiting for the bootstrap node');
  const hello = helloByName(deps);
  for (;;) {
    options.signal.throwIfAborted();
    logPending(
      [`${bootstrapNode} (${address})`],
      `${bootstrapNode} to bootstrap the cluster, which needs every initial member`,
    );
    const info = await unlessUnreachable(hello(bootstrapNode, address), deps);
    // Check after Hello: the bootstrap node adopts last, so once it reports a cluster id it sends no more decisions.
    const decision = deps.adopted();
    if (decision !== undefined) return decision;
    if (info !== undefined) {
      checkPeerInfo(
        info,
        { name: bootstrapNode, address },
        new Map([[options.self.name, options.self]]),
      );
    }
    await pause(deps.clock, retryMs);
  }
}

/** Runs `action` for all other nodes in parallel, and retries the unreachable ones until each has succeeded. */
async function retryOnEachPeer(
  options: BootstrapOptions,
  deps: BootstrapDeps,
  message: string,
  action: (name: string, address: string) => Promise<void>,
): Promise<void> {
  const pending = new Map(
    [...options.initialCluster]
      .filter(([name]) => name !== options.self.name)
      .toSorted(([a], [b]) => (a < b ? -1 : 1)),
  );
  const logPending = progressLogger(deps, message);
  while (pending.size > 0) {
    options.signal.throwIfAborted();
    const attempts = [...pending].map(async ([name, { peerAddress }]) => {
      const done = async (): Promise<true> => {
        await action(name, peerAddress);
        return true;
      };
      if (await unlessUnreachable(done(), deps)) pending.delete(name);
    });
    // Wait for all attempts before throwing, so that none outlives this call.
    const ends = await Promise.allSettled(attempts);
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
    if (pending.size === 0) return;
    logPending(
      [...pending].map(([name, { peerAddress }]) => `${name} (${peerAddress})`),
      `a response from the peer port of ${[...pending.keys()].join(', ')}, to bootstrap the cluster`,
    );
    await pause(deps.clock, retryMs);
  }
}

async function unlessUnreachable<T>(
  reply: Promise<T>,
  { logger }: BootstrapDeps,
): Promise<T | undefined> {
  try {
    return await reply;
  } catch (error) {
    if (!(error instanceof PeerUnreachableError)) throw error;
    logger.debug({ reason: error.message }, 'a node has not responded yet');
    return undefined;
  }
}

/** Returns a function that logs the pending nodes, at most once per `reportMs`. */
function progressLogger(
  { clock, logger }: BootstrapDeps,
  message: string,
): (names: string[], waitsFor: string) => void {
  let loggedAt: number | undefined;
  return (names, waitsFor) => {
    const now = clock.monotonic();
    if (loggedAt !== undefined && now - loggedAt < reportMs) return;
    loggedAt = now;
    logger.info({ nodes: names.join(', '), waitsFor }, message);
  };
}

export function randomClusterId(random: Random): ClusterId {
  const digits = Array.from({ length: 32 }, () => Math.floor(random.next() * 16).toString(16));
  return asClusterId(digits.join(''));
}

export class GrpcBootstrapPeers implements BootstrapPeers {
  readonly #caller: string;
  readonly #clock: Clock;
  readonly #membershipCodec: MembershipCodec;
  readonly #callPeer: CallPeer;

  /** `caller` is the name of this node. */
  constructor(
    caller: string,
    deps: {
      readonly clock: Clock;
      readonly membershipCodec: MembershipCodec;
      readonly callPeer: CallPeer;
    },
  ) {
    this.#callPeer = deps.callPeer;
    this.#caller = caller;
    this.#clock = deps.clock;
    this.#membershipCodec = deps.membershipCodec;
  }

  async hello(address: string): Promise<PeerInfo> {
    const reply = await this.#callPeer(
      {
        address,
        method: peerMethods.hello,
        bytes: wire.HelloRequest.encode({ name: this.#caller }).finish(),
        timeoutMs: callTimeoutMs,
      },
      this.#clock,
    );
    const response = decodeCopy(wire.HelloResponse, reply);
    const { nodeId, clusterId, grpcAddress } = response;
    if (!isNodeId(nodeId) || grpcAddress === '' || (clusterId !== '' && !isClusterId(clusterId))) {
      throw new PeerProtocolError(`${address} sent a malformed Hello response`);
    }
    return {
      ...response,
      nodeId,
      clusterId: clusterId === '' ? undefined : asClusterId(clusterId),
    };
  }

  async adopt(address: string, decision: ClusterDecision, recipient: string): Promise<void> {
    const bytes = wire.AdoptRequest.encode({
      clusterId: decision.clusterId,
      membership: this.#membershipCodec.encode(decision.membership),
      stampedAtMs: decision.stampedAt,
      recipient,
    }).finish();
    const method = peerMethods.adopt;
    await this.#callPeer({ address, method, bytes, timeoutMs: callTimeoutMs }, this.#clock);
  }
}

/**
 * The handlers of the peer port, as functions over bytes that are independent of the gRPC server.
 * - Hello, Adopt, Join: unary calls that bootstrap or join a cluster (`bootstrap.ts`, `join.ts`).
 * - Exchange: Raft messages (`transport.ts`).
 * - Forward: commands for the leader (`forward-client.ts`).
 * - InstallSnapshot: snapshot transfer (`snapshot-client.ts`).
 * - FetchSnapshot, Replica: for read replicas (`snapshot-fetch.ts`, `join.ts`).
 * - FetchRecord: a copy of a damaged record (`record-fetch.ts`).
 * - Dispatch: queue consumers (`dispatch-client.ts`).
 * - Groups: calls between Raft groups (`group-calls.ts`).
 * - Relay: clients' calls from the nodes of other groups (`../relay/`).
 * - Probe: round trips and locations (`round-trips.ts`).
 *
 * Every stream must begin with a valid handshake. Malformed input ends only its own stream, never this node.
 */
import type { ClusterId, NodeId } from '../../base/brand.ts';
import { asWallMs, isClusterId } from '../../base/brand.ts';
import type { Timer } from '../../base/clock.ts';
import { KvorumError, withFacts } from '../../base/errors.ts';
import { startTimeout } from '../../base/timeouts.ts';
import * as wire from '../../protos/gen/raft.ts';
import type { PeerStarts } from '../../storage/index.ts';
import { decodeDispatch, encodeDispatchEvents } from './codec/dispatch-codec.ts';
import type { DispatchLink } from '../../service/index.ts';
import { decodeForward } from './codec/forward-codec.ts';
import { ForwardSession } from './forward-service.ts';
import type { Handshake } from './handshake.ts';
import { disownsCaller, HandshakeChecker } from './handshake.ts';
import { LogThrottle } from './log-throttle.ts';
import {
  decodeJoinRequest,
  decodeReplicaReport,
  encodeJoinResponse,
  encodeReplicaStanding,
} from './codec/join-codec.ts';
import { peerMessageBytesMax } from './channel.ts';
import { PeerProtocolError, PeerRefusedError, PeerUnreachableError } from '../../api/index.ts';
import { decodeCopy, decodeExchange, decodeWire, fromU64 } from './codec/raft-codec.ts';
import { decodeFetchRequest, decodeSnapshotRequest } from './codec/snapshot-codec.ts';
import { recordRequestBytesMax, serveRecord } from './record-fetch.ts';
import { decodeProbe } from './round-trips.ts';
import { SnapshotSession } from './snapshot-service.ts';
import type {
  ClusterDecision,
  LocalCluster,
  SharedSnapshot,
  PeerServiceOptions,
  PeerServiceDeps,
  StreamSink,
  StreamSession,
} from './ports.ts';
import { serveGroupCalls } from './group-calls.ts';
import { serveLogPart } from './log-fetch.ts';

const handshakeTimeoutMs = 5000;
/**
 * Size limits on messages that are decoded before the sender is known: a handshake or Join request, and a bootstrap
 * decision. Decoding megabytes of empty fields would stall the node for seconds.
 */
const handshakeBytesMax = 1024;
export const decisionBytesMax = 64 * 1024;

export class PeerService {
  readonly #options: PeerServiceOptions;
  readonly #deps: PeerServiceDeps;
  readonly #handshakes: HandshakeChecker;
  readonly #throttle: LogThrottle;
  /** Set while changed peer starts are not durable yet. */
  #storing: Promise<void> | undefined;
  #callerClusterId: ClusterId | undefined;
  #callerAddress: string | undefined;
  /** The current Forward stream of each peer. */
  readonly #forwarding = new Map<
    NodeId,
    { readonly sink: StreamSink; readonly session: ForwardSession }
  >();
  #adopting: { readonly clusterId: ClusterId; readonly stored: Promise<void> } | undefined;

  constructor(options: PeerServiceOptions, deps: PeerServiceDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#handshakes = new HandshakeChecker(deps.starts);
    this.#throttle = new LogThrottle(deps.clock);
  }

  /** The cluster id in the latest handshake that arrived while this node had no cluster. */
  get callerClusterId(): ClusterId | undefined {
    return this.#callerClusterId;
  }

  /** The peer address in the latest handshake of a node other than a read replica. */
  get callerAddress(): string | undefined {
    return this.#callerAddress;
  }

  get electionTimeoutMs(): number {
    return this.#options.electionTimeoutMs;
  }

  /** Identifies this node, with or without a cluster. */
  hello(): Uint8Array {
    const clusterId = this.#deps.clusterId() ?? '';
    return wire.HelloResponse.encode({ ...this.#options, clusterId }).finish();
  }

  /**
   * Stores the bootstrap decision and responds once it is durable. Idempotent. Throws `PeerRefusedError` if this node
   * belongs to another cluster or is not in the membership, and `PeerUnreachableError` if another member is meant.
   */
  async adopt(bytes: Uint8Array): Promise<Uint8Array> {
    const decision = this.#decodeDecision(bytes);
    const known = this.#adopting?.clusterId ?? this.#deps.clusterId();
    if (known !== undefined && known !== decision.clusterId) {
      throw new PeerRefusedError(
        `node "${this.#options.name}" belongs to cluster ${known}, not to ${decision.clusterId}`,
      );
    }
    if (this.#deps.clusterId() === undefined) {
      this.#adopting ??= { clusterId: decision.clusterId, stored: this.#deps.adopt(decision) };
      await this.#adopting.stored;
    }
    return wire.AdoptResponse.encode({}).finish();
  }

  /** Handles a new node's request to become a member. Throws like `LocalCluster.join`. */
  async join(bytes: Uint8Array): Promise<Uint8Array> {
    requireSize(bytes, handshakeBytesMax);
    const request = decodeJoinRequest(bytes);
    const result = await this.#requireCluster().join(request);
    return encodeJoinResponse(result, this.#deps.membershipCodec.encode);
  }

  /** Tells a read replica whether it is still a member, after removing it if it asks for that. */
  async replica(bytes: Uint8Array): Promise<Uint8Array> {
    requireSize(bytes, handshakeBytesMax);
    const standing = await this.#requireCluster().reportReplica?.(decodeReplicaReport(bytes));
    if (standing === undefined) throw new PeerUnreachableError('this node serves no replicas');
    return encodeReplicaStanding(standing);
  }

  fetchRecord(bytes: Uint8Array): Uint8Array {
    requireSize(bytes, recordRequestBytesMax);
    return serveLogPart(bytes, this.#deps) ?? serveRecord(bytes, this.#requireCluster());
  }

  /** Opens a stream of Raft messages from one peer. */
  exchange(sink: StreamSink): StreamSession {
    let from: NodeId | undefined;
    const to = this.#options.nodeId;
    return this.#session(sink, (bytes) => {
      const content = decodeExchange(bytes, from === undefined ? undefined : { from, to });
      if (content.kind === 'handshake') {
        if (from !== undefined) throw new PeerProtocolError('received a second handshake');
        const { handshake } = content;
        return this.#admit(handshake, () => {
          from = handshake.from;
          sink.write(wire.ExchangeResponse.encode({}).finish());
        });
      }
      if (from === undefined) throw new PeerProtocolError('expected a handshake');
      return this.#requireCluster().receive(from, content.envelopes);
    });
  }

  /**
   * Opens a stream of forwarded commands. It ends the peer's previous stream, because the log end that it reports would
   * be wrong if commands could still arrive there.
   */
  forward(sink: StreamSink): StreamSession {
    let forwarded: ForwardSession | undefined;
    let from: NodeId | undefined;
    let isClosed = false;
    return this.#session(
      sink,
      (bytes) => {
        const content = decodeForward(bytes);
        if (content.kind === 'commands') {
          if (forwarded === undefined) {
            throw new PeerProtocolError('expected a handshake');
          }
          forwarded.receive(content.commands);
          return undefined;
        }
        if (forwarded !== undefined) throw new PeerProtocolError('received a second handshake');
        const { handshake } = content;
        return this.#admit(handshake, ({ propose, logEnd }) => {
          if (isClosed) return;
          ({ from } = handshake);
          const before = this.#forwarding.get(from);
          before?.session.close();
          before?.sink.end(new PeerUnreachableError('a newer stream replaced this one'));
          const { clock } = this.#deps;
          forwarded = new ForwardSession({ clock, propose, logEnd, write: sink.write });
          this.#forwarding.set(from, { sink, session: forwarded });
        });
      },
      () => {
        isClosed = true;
        forwarded?.close();
        if (from !== undefined && this.#forwarding.get(from)?.sink === sink) {
          this.#forwarding.delete(from);
        }
      },
    );
  }

  /** Opens a stream for one peer's queue consumers. */
  dispatch(sink: StreamSink): StreamSession {
    let link: DispatchLink | undefined;
    let isClosed = false;
    return this.#session(
      sink,
      (bytes) => {
        const content = decodeDispatch(bytes);
        if (content.kind === 'requests') {
          if (link === undefined) throw new PeerProtocolError('expected a handshake');
          link.send(content.requests);
          return undefined;
        }
        if (link !== undefined) throw new PeerProtocolError('received a second handshake');
        const ended = new PeerUnreachableError('this node is not dispatching queue messages');
        return this.#admit(content.handshake, ({ openDispatch }) => {
          // The stream closed meanwhile, so nothing would ever close the link.
          if (isClosed) return;
          link = openDispatch?.({
            onEvent: (event) => sink.write(encodeDispatchEvents([event])),
            onEnd: () => sink.end(ended),
          });
          if (link === undefined) throw ended;
          sink.write(encodeDispatchEvents([]));
        });
      },
      () => {
        isClosed = true;
        link?.close();
      },
    );
  }

  /** Opens a stream of calls between groups. */
  groups(sink: StreamSink): StreamSession {
    const unready = { redirect: '', errorMessage: 'its nodes are still starting' };
    return this.#session(
      sink,
      serveGroupCalls(
        sink,
        async (request) => (await this.#deps.cluster()?.serveGroupCall?.(request)) ?? unready,
      ),
    );
  }

  /** Opens a stream of clients' calls. */
  relay(sink: StreamSink): StreamSession {
    const relayed = this.#deps.cluster()?.acceptRelay?.(sink);
    const onMessage = (bytes: Uint8Array): undefined => {
      if (relayed === undefined) throw new PeerUnreachableError('its nodes are still starting');
      relayed.receive(bytes);
    };
    return this.#session(sink, onMessage, relayed?.close);
  }

  /** Opens a stream that responds to one peer's pings. */
  probe(sink: StreamSink): StreamSession {
    let from: NodeId | undefined;
    const respond = (): void => sink.write(wire.ProbeResponse.encode({}).finish());
    return this.#session(sink, (bytes) => {
      const content = decodeProbe(bytes);
      if (content.kind === 'ping') {
        if (from === undefined) throw new PeerProtocolError('expected a handshake');
        respond();
        this.#requireCluster().onLocation?.(from, content.location);
        return undefined;
      }
      if (from !== undefined) throw new PeerProtocolError('received a second handshake');
      return this.#admit(content.handshake, () => {
        ({ from } = content.handshake);
        respond();
      });
    });
  }

  /** Opens a stream that receives a snapshot from the leader. */
  snapshot(sink: StreamSink): StreamSession {
    const { membershipCodec } = this.#deps;
    let snapshot: SnapshotSession | undefined;
    return this.#session(sink, (bytes) => {
      const content = decodeSnapshotRequest(bytes, membershipCodec.decode);
      if (content.kind !== 'handshake') {
        if (snapshot === undefined) throw new PeerProtocolError('expected a handshake');
        return snapshot.enqueue(content);
      }
      if (snapshot !== undefined) throw new PeerProtocolError('received a second handshake');
      const { handshake } = content;
      return this.#admit(handshake, ({ offerSnapshot }) => {
        snapshot = new SnapshotSession(handshake.from, { offerSnapshot, ...sink });
      });
    });
  }

  /** Opens a stream that sends a snapshot to a read replica, or to a member that resumes it. */
  fetchSnapshot(sink: StreamSink): StreamSession {
    let shared: SharedSnapshot | undefined;
    let isClosed = false;
    return this.#session(
      sink,
      (bytes) => {
        if (shared !== undefined) {
          shared.receive(bytes);
          return undefined;
        }
        const { handshake, minIndex, id } = decodeFetchRequest(bytes);
        return this.#admit(handshake, ({ shareSnapshot }) => {
          if (isClosed) return;
          shared = shareSnapshot?.(handshake.from, minIndex, sink, id);
          if (shared === undefined) throw new PeerUnreachableError('this node serves no replicas');
        });
      },
      () => {
        isClosed = true;
        shared?.close();
      },
    );
  }

  /** Wraps a stream handler: limits the time and size of the handshake, and confines peer errors to this stream. */
  #session(
    sink: StreamSink,
    onMessage: StreamSession['onMessage'],
    onClose: () => void = () => undefined,
  ): StreamSession {
    let timer: Timer | undefined = startTimeout(this.#deps.clock, handshakeTimeoutMs, () => {
      sink.end(new PeerProtocolError('the handshake did not arrive in time'));
    });
    let isAdmitted = false;
    const refuse = (error: unknown): void => {
      if (!(error instanceof KvorumError)) throw error;
      this.#logRefusal(error);
      sink.end(error);
    };
    return {
      get isAdmitted() {
        return isAdmitted;
      },
      get messageBytesMax() {
        return timer === undefined ? peerMessageBytesMax : handshakeBytesMax;
      },
      onMessage: (bytes) => {
        const isFirst = timer !== undefined;
        timer?.cancel();
        timer = undefined;
        try {
          if (isFirst) requireSize(bytes, handshakeBytesMax);
          const pause = onMessage(bytes);
          // Every handler throws unless its first message is an acceptable handshake.
          if (!isFirst || pause === undefined) {
            isAdmitted = true;
            return pause;
          }
          return pause.then(() => {
            isAdmitted = true;
          }, refuse);
        } catch (error) {
          refuse(error);
          return undefined;
        }
      },
      onClose: () => {
        timer?.cancel();
        onClose();
      },
    };
  }

  /** Checks the handshake, and calls `enter` once the caller's start is durable, so that it survives a restart here. */
  #admit(handshake: Handshake, enter: (cluster: LocalCluster) => void): Promise<void> | undefined {
    if (this.#deps.clusterId() === undefined) this.#callerClusterId = handshake.clusterId;
    if (handshake.isReplica !== true) this.#callerAddress = handshake.peerAddress;
    const cluster = this.#requireCluster();
    if (handshake.clusterId !== cluster.clusterId) cluster.onOtherCluster?.(handshake);
    const rejection = this.#handshakes.findRejection(handshake, {
      nodeId: this.#options.nodeId,
      clusterId: cluster.clusterId,
      clusterVersion: cluster.clusterVersion,
      isRemoved: cluster.isRemoved,
    });
    const changedStarts = this.#handshakes.takeChangedStarts();
    if (changedStarts !== undefined) cluster.watchWrite(this.#store(changedStarts));
    cluster.onHandshake?.(handshake.from, rejection);
    if (rejection !== undefined) {
      // A learner or replica may itself be wrong: all voters may have been set back.
      const isDoubtful = disownsCaller(rejection) && cluster.hasVote?.() === false;
      const error = new PeerRefusedError(
        rejection.message + (isDoubtful ? '; but this node has no vote, so the voters decide' : ''),
      );
      throw withFacts(error, { reason: isDoubtful ? 'UNCONFIRMED' : rejection.reason });
    }
    const accept = (): void => {
      cluster.onContact(handshake.from, handshake.peerAddress);
      enter(cluster);
    };
    if (this.#storing !== undefined) return this.#storing.then(accept);
    accept();
    return undefined;
  }

  #store(starts: PeerStarts): Promise<void> {
    const store = async (): Promise<void> => await this.#deps.storeStarts(starts);
    const storing = (this.#storing?.then(store) ?? store()).then(() => {
      if (this.#storing === storing) this.#storing = undefined;
    });
    // After a failure `#storing` stays rejected, so waiting and later streams are all refused: the starts may not be
    // durable.
    storing.catch(() => undefined);
    this.#storing = storing;
    return storing;
  }

  #requireCluster(): LocalCluster {
    const cluster = this.#deps.cluster();
    if (cluster === undefined) throw new PeerUnreachableError('this node is not a member yet');
    return cluster;
  }

  /** Skips retryable errors, such as that of a peer which dials before this node has started. */
  #logRefusal(error: KvorumError): void {
    if (error instanceof PeerUnreachableError) return;
    // Such a caller retries several times a second.
    if (error.reason === 'MISDIRECTED' && !this.#throttle.allows(error.message)) return;
    this.#deps.logger.warn({ reason: error.message }, 'refused a stream from a peer');
  }

  #decodeDecision(bytes: Uint8Array): ClusterDecision {
    requireSize(bytes, decisionBytesMax);
    const request = decodeCopy(wire.AdoptRequest, bytes);
    if (!isClusterId(request.clusterId)) throw new PeerProtocolError('invalid cluster id');
    const stampedAt = asWallMs(fromU64(request.stampedAtMs));
    const membership = decodeWire(() => this.#deps.membershipCodec.decode(request.membership));
    const { nodeId, name } = this.#options;
    const self = membership.members.get(nodeId);
    if (self?.name !== name) {
      throw new PeerRefusedError(
        `this node is "${name}" with id ${nodeId}; the bootstrap membership has no such node. ` +
          'Its data directory was probably replaced while the cluster was being bootstrapped',
      );
    }
    // Success would tell the bootstrap node that the other member has the decision.
    if (request.recipient !== name) {
      throw new PeerUnreachableError(`the node at this address is named "${name}"`);
    }
    return { clusterId: request.clusterId, membership, stampedAt };
  }
}

function requireSize(bytes: Uint8Array, bytesMax: number): void {
  if (bytes.length > bytesMax) {
    throw new PeerProtocolError(
      `a message of ${bytes.length} bytes from an unknown caller exceeds the limit of ${bytesMax}`,
    );
  }
}

/**
 * Admin calls that only the leader serves. The client follows a follower's leader hint if that address is reachable,
 * and otherwise tries its endpoints in turn. It retries a change only if it is known not to be applied.
 */
import type { MonotonicMs, NodeId } from '../../../base/brand.ts';
import { asLogIndex, asMonotonicMs } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { invariant } from '../../../base/invariant.ts';
import type {
  AdminChange,
  ChangeRequest,
  ChangeResult,
  ClusterMembers,
  CompactionStatus,
  PlacementRequest,
  PlacementResult,
  ScrubStatus,
} from '../../../api/index.ts';
import { locateMember } from '../../../net/index.ts';
import type * as wire from '../../../protos/gen/admin.ts';
import {
  attemptMsMin,
  connectAndCall,
  LastFailure,
  leaderlessAttemptMsMin,
  retry,
} from '../attempt.ts';
import { Channel } from '../../transport/channel.ts';
import type { ChannelOptions } from '../../transport/channel.ts';
import { ClusterPin } from '../../transport/cluster-pin.ts';
import { KvorumCallError } from '../errors.ts';
import {
  adminMethods,
  decodeMembersResponse,
  decodeNodeId,
  requireCount,
} from '../../../api/index.ts';
import type { KvorumClientDeps, KvorumClientOptions } from '../../transport/client.ts';
import { call, type Sender } from './call.ts';

/** How long a call waits to connect to an advertised address. Dialing continues, and a later retry can use it. */
const advertisedConnectMs = 250;

export class AdminClient {
  readonly #endpoints: readonly string[];
  readonly #timeoutMs: number;
  readonly #options: ChannelOptions;
  readonly #clock: Clock;
  readonly #pin: ClusterPin;
  /** The endpoints and advertised leader addresses. Never pruned, because a cluster has few addresses. */
  readonly #channels = new Map<string, Channel>();
  #current = 0;
  #leader: string | undefined;

  constructor(options: KvorumClientOptions, deps: Pick<KvorumClientDeps, 'clock' | 'pin'>) {
    const { endpoints, timeoutMs } = options;
    invariant(endpoints.length > 0, 'a client needs at least one endpoint');
    this.#endpoints = endpoints;
    this.#timeoutMs = timeoutMs;
    this.#options = options;
    this.#clock = deps.clock;
    this.#pin = deps.pin ?? new ClusterPin(endpoints);
  }

  /** Returns the leader's view of the cluster. Like all calls, rejects with `KvorumCallError`. */
  async members(): Promise<ClusterMembers> {
    const { Members } = adminMethods;
    const response = { ...Members.response, decode: decodeMembersResponse };
    return await call(this, { ...Members, response }, {});
  }

  /** Resolves when the change is committed. */
  async changeMembership({ change, basedOn, force }: ChangeRequest): Promise<ChangeResult> {
    const request = { basedOn, force, ...toWire(change) };
    const response = await call(this, adminMethods.ChangeMembership, request);
    return {
      membershipIndex: asLogIndex(requireCount(response.membershipIndex)),
      nodeId: decodeNodeId(response.nodeId),
      waitsFor: response.waitsFor || undefined,
    };
  }

  /** Resolves when the placement is committed. Leadership moves afterwards. */
  async setPlacement(request: PlacementRequest): Promise<PlacementResult> {
    const { membershipIndex, placement } = await call(this, adminMethods.SetPlacement, {
      ...request,
      leaderRegions: request.leaderRegions && { names: request.leaderRegions },
      readLeaseRegions: request.readLeaseRegions && { names: request.readLeaseRegions },
    });
    return {
      membershipIndex: asLogIndex(requireCount(membershipIndex)),
      placement: placement ?? { leaderRegions: [], readLeaseRegions: [] },
    };
  }

  /** Returns the new leader. */
  async transferLeadership(target: string | undefined): Promise<NodeId> {
    return decodeNodeId((await call(this, adminMethods.TransferLeadership, { target })).leaderId);
  }

  /** Starts or polls the compaction of the member that advertises `address`. Makes one attempt. */
  async compact(address: string, request: wire.CompactRequest): Promise<CompactionStatus> {
    const { running, ...status } = await call(this.#member(address), adminMethods.Compact, request);
    return { isRunning: running, ...status };
  }

  /** Like `compact`, for the scrub. */
  async scrub(address: string, request: wire.ScrubRequest): Promise<ScrubStatus> {
    const { running, ...status } = await call(this.#member(address), adminMethods.Scrub, request);
    return { isRunning: running, ...status };
  }

  /** Like `compact`. The timeout begins when the sample should end. */
  async sampleTraffic(
    address: string,
    request: wire.SampleTrafficRequest,
  ): Promise<wire.SampleTrafficResponse> {
    const node = this.#member(address, request.durationMs + this.#timeoutMs);
    return await call(node, adminMethods.SampleTraffic, request);
  }

  /** Returns the nodes that serve the client's databases. Tries the endpoints in turn. */
  async servingNodes(): Promise<readonly wire.ServingNode[]> {
    return (await call(this, adminMethods.SampleTraffic, {})).nodes;
  }

  /** Makes a unary call, and retries it while `mayRetry` allows and time remains. */
  async call(
    path: string,
    request: Uint8Array,
    mayRetry: (error: KvorumCallError) => boolean,
  ): Promise<Uint8Array> {
    const deadline = this.#deadline();
    const lastFailure = new LastFailure();
    let failures = 0;
    let target: string;
    let isHint: boolean;
    const attempt = (): Promise<Uint8Array> => {
      target = this.#leader ?? this.#endpoint();
      isHint = target === this.#leader;
      return this.#attempt(target, deadline, path, request);
    };
    const onFailure = async (error: KvorumCallError, backoffMs: number): Promise<number> => {
      if (!mayRetry(error)) throw error;
      const advertised = error.code === 'NOT_LEADER' ? error.leader : undefined;
      const places = { namedBy: target, endpoints: this.#endpoints };
      const leader = advertised === undefined ? undefined : locateMember(advertised, places);
      const hintProblem =
        leader === undefined ? undefined : await this.#probeLeader(leader, target);
      this.#leader = hintProblem === undefined && !isHint ? leader : undefined;
      const reported = lastFailure.record(
        hintProblem === undefined ? error : leaderUnreachableError(error, hintProblem),
      );
      if (!isHint) {
        failures++;
        this.#current = (this.#current + 1) % this.#endpoints.length;
      }
      const isRoundOver = this.#leader === undefined && failures % this.#endpoints.length === 0;
      const pauseMs = isRoundOver ? backoffMs : 0;
      // With a known leader the next attempt is quick; without one, the node may wait for an election.
      const neededMs = leader === undefined ? leaderlessAttemptMsMin : attemptMsMin;
      if (this.#clock.monotonic() + pauseMs + neededMs >= deadline) throw reported;
      return pauseMs;
    };
    return await retry(this.#clock, { attempt, onFailure });
  }

  /** Closes all connections, failing calls in flight. Idempotent. */
  close(): void {
    for (const channel of this.#channels.values()) channel.close();
  }

  #member(address: string, timeoutMs = this.#timeoutMs): Sender {
    const places = { namedBy: this.#leader ?? this.#endpoint(), endpoints: this.#endpoints };
    const endpoint = locateMember(address, places);
    return {
      call: (path, request) => this.#attempt(endpoint, this.#deadline(timeoutMs), path, request),
    };
  }

  #deadline(timeoutMs = this.#timeoutMs): MonotonicMs {
    return asMonotonicMs(this.#clock.monotonic() + timeoutMs);
  }

  #attempt(
    endpoint: string,
    deadline: MonotonicMs,
    path: string,
    request: Uint8Array,
  ): Promise<Uint8Array> {
    return connectAndCall(
      this.#channelTo(endpoint),
      { deadline },
      { clock: this.#clock, call: (channel, timing) => channel.unary(path, request, timing) },
    );
  }

  /** Returns why the leader is unreachable at `endpoint`, or undefined if it is reachable. */
  async #probeLeader(endpoint: string, namedBy: string): Promise<string | undefined> {
    if (endpoint === namedBy) return `${endpoint} leads to another node`;
    if (this.#endpoints.includes(endpoint)) return undefined;
    const waitMs = this.#channels.has(endpoint) ? 0 : advertisedConnectMs;
    const channel = this.#channelTo(endpoint);
    if (await channel.connect(this.#clock.wall() + waitMs)) return undefined;
    return channel.connectError?.message ?? `no connection to ${endpoint}`;
  }

  #endpoint(): string {
    const endpoint = this.#endpoints[this.#current];
    invariant(endpoint !== undefined, () => `there is no endpoint ${this.#current}`);
    return endpoint;
  }

  #channelTo(endpoint: string): Channel {
    const channel =
      this.#channels.get(endpoint) ??
      new Channel(endpoint, this.#options, { clock: this.#clock, pin: this.#pin });
    this.#channels.set(endpoint, channel);
    return channel;
  }
}

/** Extends a follower's `NOT_LEADER` error with the reason that its leader hint is unusable. */
function leaderUnreachableError(failure: KvorumCallError, hintProblem: string): KvorumCallError {
  const { code, retryable, outcome, grpcCode, endpoint, leader } = failure;
  return new KvorumCallError(
    `only the leader serves this call, and its advertised address cannot be used from here: ${hintProblem}; add an address that reaches the leader to --endpoint`,
    { code, retryable, outcome, grpcCode, endpoint, leader },
  );
}

function toWire(change: AdminChange): wire.IChangeMembershipRequest {
  switch (change.kind) {
    case 'add': {
      const { peerAddress, staysLearner, replaces } = change;
      return { add: { peerAddress, staysLearner, replaces: replaces ?? '' } };
    }
    case 'remove':
      return { remove: change.member };
    case 'promote':
      return { promote: change.member };
    case 'demote':
      return { demote: change.member };
    case 'replace':
      return { replace: { dead: change.dead, replacement: change.replacement } };
    case 'updateAddresses': {
      const { member, peerAddress, grpcAddress } = change;
      return { updateAddresses: { member, peerAddress, grpcAddress } };
    }
  }
}

/**
 * Admin calls that only the leader serves. The client follows a follower's leader hint if that address is reachable,
 * and otherwise tries its endpoints in turn. It retries a change only if it is known not to be applied.
 */
import type { MonotonicMs, NodeId } from '../../../base/brand.ts';
import { asMonotonicMs } from '../../../base/brand.ts';
import { pause } from '../../../base/clock.ts';
import type { Clock } from '../../../base/clock.ts';
import { invariant } from '../../../base/invariant.ts';
import type {
  ChangeResult,
  ChangeRequest,
  ClusterMembers,
  CompactionStatus,
  PlacementRequest,
  PlacementResult,
  ScrubStatus,
} from '../../../api/index.ts';
import { locateMember } from '../../../net/index.ts';
import {
  decodeChangeResponse,
  decodeCompactResponse,
  decodePlacementResponse,
  decodeScrubResponse,
  decodeTransferResponse,
  encodeChangeRequest,
  encodeCompactRequest,
  encodeMembersRequest,
  encodePlacementRequest,
  encodeScrubRequest,
  encodeTransferRequest,
} from '../codec/admin-codec.ts';
import {
  attemptCall,
  attemptMsMin,
  backoffMsMax,
  firstBackoffMs,
  LastFailure,
  leaderlessAttemptMsMin,
} from '../attempt.ts';
import { Channel } from '../../transport/channel.ts';
import type { ChannelOptions } from '../../transport/channel.ts';
import { ClusterPin } from '../../transport/cluster-pin.ts';
import { KvorumCallError } from '../errors.ts';
import { decodeMembersResponse } from '../../../api/index.ts';
import type { KvorumClientDeps, KvorumClientOptions } from '../../transport/client.ts';

/** These conditions outlast a call, so the caller decides when to retry. */
const persistentCodes: ReadonlySet<string> = new Set(['LEARNER_BEHIND', 'NODE_UNREACHABLE']);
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
    return decodeMembersResponse(
      await this.call('/kvorum.admin.v1.Admin/Members', encodeMembersRequest(), mayRetryRead),
    );
  }

  /** Resolves when the change is committed. */
  async changeMembership(request: ChangeRequest): Promise<ChangeResult> {
    const path = '/kvorum.admin.v1.Admin/ChangeMembership';
    return decodeChangeResponse(
      await this.call(path, encodeChangeRequest(request), mayRetryChange),
    );
  }

  /** Resolves when the placement is committed. Leadership moves afterwards. */
  async setPlacement(request: PlacementRequest): Promise<PlacementResult> {
    const path = '/kvorum.admin.v1.Admin/SetPlacement';
    return decodePlacementResponse(
      await this.call(path, encodePlacementRequest(request), mayRetryChange),
    );
  }

  /** Returns the new leader. */
  async transferLeadership(target: string | undefined): Promise<NodeId> {
    const path = '/kvorum.admin.v1.Admin/TransferLeadership';
    return decodeTransferResponse(
      await this.call(path, encodeTransferRequest(target), mayRetryChange),
    );
  }

  /** Starts or polls the compaction of the member that advertises `address`. Makes one attempt. */
  async compact(
    address: string,
    { start }: { readonly start: boolean },
  ): Promise<CompactionStatus> {
    const call = { path: '/kvorum.admin.v1.Admin/Compact', request: encodeCompactRequest(start) };
    return decodeCompactResponse(await this.#callMember(address, call));
  }

  /** Like `compact`, for the scrub. */
  async scrub(address: string, { start }: { readonly start: boolean }): Promise<ScrubStatus> {
    const call = { path: '/kvorum.admin.v1.Admin/Scrub', request: encodeScrubRequest(start) };
    return decodeScrubResponse(await this.#callMember(address, call));
  }

  async #callMember(
    address: string,
    call: { readonly path: string; readonly request: Uint8Array },
  ): Promise<Uint8Array> {
    const places = { namedBy: this.#leader ?? this.#endpoint(), endpoints: this.#endpoints };
    const deadline = asMonotonicMs(this.#clock.monotonic() + this.#timeoutMs);
    const result = await this.#attempt(locateMember(address, places), deadline, call);
    if (result instanceof KvorumCallError) throw result;
    return result.response;
  }

  /** Makes a unary call, and retries it while `mayRetry` allows and time remains. */
  async call(
    path: string,
    request: Uint8Array,
    mayRetry: (error: KvorumCallError) => boolean,
  ): Promise<Uint8Array> {
    const deadline = asMonotonicMs(this.#clock.monotonic() + this.#timeoutMs);
    let backoffMs = firstBackoffMs;
    const lastFailure = new LastFailure();
    for (let failures = 0; ;) {
      const target = this.#leader ?? this.#endpoint();
      const isHint = target === this.#leader;
      const result = await this.#attempt(target, deadline, { path, request });
      if (!(result instanceof KvorumCallError)) return result.response;
      if (!mayRetry(result)) throw result;
      const advertised = result.code === 'NOT_LEADER' ? result.leader : undefined;
      const places = { namedBy: target, endpoints: this.#endpoints };
      const leader = advertised === undefined ? undefined : locateMember(advertised, places);
      const hintProblem =
        leader === undefined ? undefined : await this.#probeLeader(leader, target);
      this.#leader = hintProblem === undefined && !isHint ? leader : undefined;
      const reported = lastFailure.record(
        hintProblem === undefined ? result : leaderUnreachableError(result, hintProblem),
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
      if (pauseMs === 0) continue;
      await pause(this.#clock, pauseMs);
      backoffMs = Math.min(2 * backoffMs, backoffMsMax);
    }
  }

  /** Closes all connections, failing calls in flight. Idempotent. */
  close(): void {
    for (const channel of this.#channels.values()) channel.close();
  }

  async #attempt(
    endpoint: string,
    deadline: MonotonicMs,
    { path, request }: { readonly path: string; readonly request: Uint8Array },
  ): Promise<{ readonly response: Uint8Array } | KvorumCallError> {
    return await attemptCall(
      this.#channelTo(endpoint),
      { deadline },
      {
        clock: this.#clock,
        call: async (channel, timing) => await channel.unary(path, request, timing),
      },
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

function mayRetryRead(error: KvorumCallError): boolean {
  return error.retryable;
}

function mayRetryChange({ retryable, outcome, code }: KvorumCallError): boolean {
  return retryable && outcome === 'not-applied' && !persistentCodes.has(code);
}

/** Calls the leader of a group. Every call is idempotent, so it goes to one node after another until its deadline. */
import {
  GroupConflictError,
  GroupUnavailableError,
  NoLeaderError,
  UpgradeRequiredError,
} from '../../api/index.ts';
import { oldestClusterVersion, latestClusterVersion } from '../../api/model/index.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { errorCodes, statusesOf, type ErrorCode } from '../../base/error-codes.ts';
import { defineError, factsOf } from '../../base/errors.ts';
import { describeUnavailableGroup } from '../../base/pinned-messages.ts';
import { groupWire as wire, isNewerGroup } from '../../storage/index.ts';
import { findResponseProblem, versionOfRequest } from './call-checks.ts';
import type { GroupContext } from './context.ts';
import { checkWitness, publicIdOf, yieldToSuccessor } from './recovery/fencing.ts';

/** Never rejects. `wasSent` is false only if the node cannot have received the request. */
export type CallGroupNode = (
  address: string,
  request: wire.IGroupRequest,
  timeoutMs: number,
) => Promise<wire.GroupResponse | { readonly wasSent: boolean; readonly reason: string }>;

/** A group by its number, or a cluster that the directory does not know. */
export type Callee = number | (wire.GroupAddress & { readonly clusterId?: string });

const pauseMsMin = 10;
const pauseMsMax = 250;

export class GroupLinks {
  readonly #context: GroupContext;
  readonly #callNode: CallGroupNode;
  readonly #serve: (request: wire.GroupRequest) => Promise<wire.IGroupResponse>;
  /** By group: the address to try first. */
  readonly #next = new Map<number, string>();
  /** By group: the cluster version that it last showed. A node that does not respond may return with an older copy. */
  readonly #versions = new Map<number, number>();
  /** By group: the record with which the group last called. */
  readonly #callers = new Map<number, wire.Group>();

  constructor(
    context: GroupContext,
    callNode: CallGroupNode,
    serve: (request: wire.GroupRequest) => Promise<wire.IGroupResponse>,
  ) {
    this.#context = context;
    this.#callNode = callNode;
    this.#serve = serve;
  }

  /** A group that was cut off may list only former members of the first group, and so could never update its directory. */
  onCall({ caller }: wire.GroupRequest): void {
    if (caller && this.#context.directory.groups.get(caller.number)?.clusterId === caller.clusterId)
      this.#callers.set(caller.number, caller);
  }

  /** Returns the cluster version that the group last showed, or else the lowest of any group. */
  knownVersionOf(group: Callee): number {
    return (
      (typeof group === 'number' ? this.#versions.get(group) : undefined) ?? oldestClusterVersion
    );
  }

  /** Asks the group. Rejects with a `KvorumError`. */
  async #versionOf(group: Callee, deadline: MonotonicMs): Promise<number> {
    // Without a response to a question, the request that it precedes has not run.
    const response = await this.#send(group, { describe: true }, deadline).catch(
      (error: unknown) => {
        throw error instanceof GroupUnavailableError ? new NoLeaderError(error.message) : error;
      },
    );
    return response.clusterVersion ?? oldestClusterVersion;
  }

  /** Rejects with a `KvorumError` that a client may see. A callee of an older release would take a newer record for malformed (N-9). */
  async call(
    callee: Callee,
    request: wire.IGroupRequest,
    deadline: MonotonicMs,
  ): Promise<wire.GroupResponse> {
    const known = this.knownVersionOf(callee);
    const needed = known < latestClusterVersion ? versionOfRequest(request) : known;
    const current = needed > known ? await this.#versionOf(callee, deadline) : known;
    if (needed > current) {
      const subject = request.step?.copy ? 'a record of the database' : 'this write';
      throw new UpgradeRequiredError(needed, current, subject, this.#resolve(callee).name);
    }
    return await this.#send(callee, request, deadline);
  }

  async #send(
    callee: Callee,
    request: wire.IGroupRequest,
    deadline: MonotonicMs,
  ): Promise<wire.GroupResponse> {
    const context = this.#context;
    const { clock, clusterId: from } = context.deps;
    const { name, peerAddresses, clusterId: to } = this.#resolve(callee);
    const { version, identity } = context.directory;
    const publicId = publicIdOf(identity);
    const { clusterVersion } = context.deps.machine;
    const first = context.isFirst ? { rootId: identity?.rootId, clusterVersion } : undefined;
    const sender =
      identity === undefined || context.isIsolated
        ? {}
        : { caller: context.own, rootId: identity.rootId, publicId };
    /** A successor that another Raft cluster names at the callee's address. It counts only if the callee is silent. */
    let [hearsay, hasReached]: [wire.Group | undefined, boolean] = [undefined, false];
    let address =
      (typeof callee === 'number' ? this.#next.get(callee) : undefined) ?? peerAddresses[0] ?? '';
    let position = peerAddresses.indexOf(address);
    let [mayHaveRun, reason] = [false, 'no response in time'];
    for (let attempt = 0; clock.monotonic() < deadline && !context.isStopped; attempt += 1) {
      // A reconnection waits for the next call, which goes to the successor.
      if (
        typeof callee === 'number' &&
        to !== from &&
        context.directory.groups.get(callee)?.clusterId !== to
      )
        break;
      const timeoutMs = Math.ceil(deadline - clock.monotonic());
      const message = { ...request, ...sender, first, from, to, version, timeoutMs };
      const isLocal = to === from && context.term !== undefined;
      const response = await (isLocal
        ? this.#callSelf(message)
        : this.#callNode(address, message, timeoutMs));
      if (typeof callee === 'number') this.#noteVersion(callee, response);
      if ('id' in response && to !== from) {
        hasReached ||= response.version !== undefined;
        if (response.version !== undefined) await this.#heed(callee, response);
        else if (response.publicId === publicId) hearsay ??= response.successor;
      }
      if ('id' in response && response.redirect === undefined) {
        if (response.errorCode !== '') throw errorOf(response, mayHaveRun);
        const problem = findResponseProblem(request, response);
        if (problem === undefined) return response;
        throw new GroupUnavailableError(`the response of group ${name} is invalid: ${problem}`);
      }
      mayHaveRun ||= 'id' in response ? response.errorCode === 'OUTCOME_UNKNOWN' : response.wasSent;
      reason = 'id' in response ? response.errorMessage : response.reason;
      const hint = 'id' in response ? response.redirect : undefined;
      if (!hint) position = (position + 1) % peerAddresses.length;
      address = hint || (peerAddresses[position] ?? '');
      if (typeof callee === 'number') this.#next.set(callee, address);
      if (attempt > 0 || isLocal) await context.pause(Math.min(pauseMsMin * attempt, pauseMsMax));
    }
    if (hearsay !== undefined && hearsay.clusterId !== from && !hasReached)
      await this.#heed(callee, { successor: hearsay });
    const message = describeUnavailableGroup(name, reason);
    throw mayHaveRun ? new GroupUnavailableError(message) : new NoLeaderError(message);
  }

  #noteVersion(group: number, response: Awaited<ReturnType<CallGroupNode>>): void {
    if (!('id' in response) || response.version === undefined) this.#versions.delete(group);
    else if (response.clusterVersion !== undefined)
      this.#versions.set(group, response.clusterVersion);
  }

  /** Rejects if the response shows this group to be out of date. */
  async #heed(
    callee: Callee,
    { successor, version = 0 }: Partial<wire.GroupResponse>,
  ): Promise<void> {
    const context = this.#context;
    if (typeof callee !== 'number') return;
    // An operator has given the group up since the call began, so what only that group knows must stop nobody.
    if (context.directory.groups.get(callee)?.isRemoved === true)
      throw new GroupUnavailableError(`group ${context.nameOfGroup(callee)} was removed`);
    if (successor !== undefined) context.hearOf(successor);
    const { term } = context;
    if (term !== undefined) await yieldToSuccessor(context, term);
    await checkWitness(context, { version });
    // The call itself may have taken effect.
    if (context.isIsolated) throw new GroupUnavailableError(context.isolationReason);
  }

  async #callSelf(request: wire.IGroupRequest): Promise<wire.GroupResponse> {
    const response = await this.#serve(
      wire.GroupRequest.decode(wire.GroupRequest.encode(request).finish()),
    );
    return wire.GroupResponse.decode(wire.GroupResponse.encode(response).finish());
  }

  #resolve(callee: Callee): Exclude<Callee, number> {
    if (typeof callee !== 'number') return callee;
    const context = this.#context;
    if (callee === context.directory.ownNumber) return addressOf(context.own);
    context.requireConnected();
    const group = context.directory.groups.get(callee);
    if (group === undefined) throw new NoLeaderError('this group has no copy of the directory yet');
    if (group.isRemoved) throw new GroupConflictError(`group ${group.name} was removed`);
    const heard = this.#callers.get(callee);
    const isNewer = heard?.clusterId === group.clusterId && isNewerGroup(heard, group);
    return addressOf(isNewer ? heard : group);
  }
}

export function addressOf({ name, clusterId, members }: wire.Group): Exclude<Callee, number> {
  return { name, clusterId, peerAddresses: members.map(({ peerAddress }) => peerAddress) };
}

/** A refusal that may pass says nothing about an earlier attempt. */
function errorOf(response: wire.GroupResponse, mayHaveRun: boolean): Error {
  const { errorCode, errorMessage, errorReason } = response;
  const error =
    !isRequestCode(errorCode) || (mayHaveRun && errorCodes[errorCode][1] === 'retry')
      ? new GroupUnavailableError(errorMessage)
      : new (defineError('GroupError', errorCode))(errorMessage);
  return Object.assign(error, factsOf({ reason: errorReason }));
}

export function isRequestCode(code: string): code is ErrorCode {
  return statusesOf(code).grpc !== undefined;
}

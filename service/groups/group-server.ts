/** Serves the calls of other groups, and of this group's followers, while this node leads. */
import {
  GroupConflictError,
  InvalidRequestError,
  NoLeaderError,
  TooStaleError,
} from '../../api/index.ts';
import { KvorumError } from '../../base/errors.ts';
import { encodeCommandResult, provesStale, type groupWire as wire } from '../../storage/index.ts';
import { decodeForwarded } from '../kv/proposal-outcomes.ts';
import type { CheckIn } from './recovery/check-in.ts';
import { compareCopy } from './moves/comparison.ts';
import { ignoreUnlessDamage, type GroupContext } from './context.ts';
import type { DatabaseAdmin } from './directory/database-admin.ts';
import { servePull } from './directory/directory-copy.ts';
import { relist } from './recovery/directory-merge.ts';
import type { DirectoryWriter } from './directory/directory-writer.ts';
import type { DirectoryFollower } from './directory/follower.ts';
import type { GroupAdmin, LeaderCall } from './directory/group-admin.ts';
import { requireKeptDefinitions } from './kept-definitions.ts';
import { isRequestCode, type GroupLinks } from './links.ts';
import type { LoadReporter } from './balancing/load-report.ts';
import { inspect, receiveStep } from './moves/receiver.ts';
import { describeLoaded, requireSpaceToLoad } from './recovery/restores.ts';
import type { Reconnection } from './recovery/reconnection.ts';
import { checkWitness, findSuccessorOf, publicIdOf } from './recovery/fencing.ts';
import type { VersionCeiling } from './directory/version-ceiling.ts';

export type GroupParts = {
  readonly context: GroupContext;
  readonly ceiling: VersionCeiling;
  readonly links: GroupLinks;
  readonly writer: DirectoryWriter;
  readonly groups: GroupAdmin;
  readonly checkIn: CheckIn;
  readonly reconnection: Reconnection;
  readonly databases: DatabaseAdmin;
  readonly follower: DirectoryFollower;
  readonly reporter: LoadReporter;
};

const callMsMax = 60_000;

/** The calls with which a database or the directory is copied. */
const copyingKinds = new Set<wire.GroupRequest['kind']>(['step', 'compare', 'inspect', 'pull']);

/** After these, the caller tries the next node. */
const leaderLostCodes = new Set(['NO_LEADER', 'STOPPING', 'OUTCOME_UNKNOWN', 'DIVERGED']);

/** Rejects only if the node must stop. */
export async function serveGroupCall(
  parts: GroupParts,
  request: wire.GroupRequest,
): Promise<wire.IGroupResponse> {
  const { context } = parts;
  parts.links.onCall(request);
  const successor = findSuccessorOf(context, request);
  const isReplaced = successor !== undefined && successor.clusterId !== request.from;
  const response = isReplaced
    ? { redirect: '', errorMessage: 'the calling group was replaced' }
    : await serveAsLeader(parts, request);
  const version = request.to === context.deps.clusterId ? context.directory.version : undefined;
  const publicId = successor && publicIdOf(context.directory.identity);
  const isServed = response.redirect === undefined;
  const clusterVersion = isServed ? context.deps.machine.clusterVersion : undefined;
  return { ...response, successor, publicId, version, clusterVersion };
}

async function serveAsLeader(
  parts: GroupParts,
  request: wire.GroupRequest,
): Promise<wire.IGroupResponse> {
  const { context } = parts;
  const { clusterId, node, membership, gateway } = context.deps;
  if (request.to !== '' && request.to !== clusterId)
    return {
      redirect: '',
      errorMessage:
        'its address leads to another cluster; if it was restored or recovered, run "kvorum group reconnect"',
    };
  if (request.kind === 'hello') {
    parts.checkIn.onHello(request);
    // Only the leader can act on a newer directory.
    const isNews = request.version > context.directory.version;
    if (!isNews || node.leaderTerm !== undefined || node.leadership().leader === undefined)
      return {};
  }
  if (context.deps.isSalvaged === true && copyingKinds.has(request.kind))
    return { redirect: '', errorMessage: 'its node is being salvaged' };
  const term = node.leaderTerm;
  if (term === undefined) {
    const { leader } = node.leadership();
    return {
      redirect: (leader && membership().members.get(leader)?.peerAddress) ?? '',
      errorMessage: 'it has no leader',
    };
  }
  // The response must reach the caller before it gives up.
  const deadline = context.deadlineIn(0.9 * Math.min(request.timeoutMs, callMsMax));
  try {
    await gateway.readBarrier({ deadline });
    await parts.ceiling.onCall(request);
    context.requireTerm(term);
    return await serve(parts, request, { term, deadline });
  } catch (error) {
    ignoreUnlessDamage(error);
    if (!(error instanceof KvorumError)) throw error;
    const failure = {
      errorCode: error.code,
      errorMessage: error.message,
      errorReason: error.reason,
    };
    return leaderLostCodes.has(error.code) || !isRequestCode(error.code)
      ? { redirect: '', ...failure }
      : failure;
  }
}

async function serve(
  parts: GroupParts,
  request: wire.GroupRequest,
  call: LeaderCall,
): Promise<wire.IGroupResponse> {
  const { context, follower, writer } = parts;
  const { term } = call;
  const findCaller = (): wire.Group | undefined =>
    [...context.directory.groups.values()].find(({ clusterId }) => clusterId === request.from);
  // The directory may not know the callers of these. The peer port has authenticated them.
  if (request.kind === 'describe') return { description: await follower.describe(request.first) };
  if (request.kind === 'register') return await administer(parts, request, call);
  if (request.kind === 'enlist') {
    await follower.enlist(request.enlist, request.first, term);
    return {};
  }
  if (request.from !== context.deps.clusterId) await checkCaller(context, request, findCaller());
  if (request.kind === 'relist') {
    context.validate({ merge: request.relist });
    return { outcome: await relist(context, term, request.relist) };
  }
  if (request.kind === 'pull') {
    const caller = context.directory.isAuthority ? findCaller() : undefined;
    if (caller !== undefined)
      await writer.onContact(term, caller, request.pull.members, request.version);
    return { pulled: await servePull(context, request.version, request.pull) };
  }
  // These rest on what the caller knows, such as a new database or a revocation.
  if (request.kind === 'sync' || request.kind === 'swap' || request.step?.action === 'arrive')
    await follower.whenCopied(request.version, call);
  if (request.from !== context.deps.clusterId && findCaller()?.isRemoved !== false)
    throw new NoLeaderError('it does not know the calling group');
  return await serveMember(parts, request, call);
}

/** Rejects if this group is out of date, which the caller's directory may be the first to show. */
async function checkCaller(
  context: GroupContext,
  { caller, version, rootId, kind }: wire.GroupRequest,
  listed: wire.Group | undefined,
): Promise<void> {
  const group = caller ?? listed;
  if (listed?.isRemoved === true) {
    // An operator has given the group up. It keeps what only it knows, in case the operator brings it back.
    if (provesStale(context.directory, { version }))
      throw new GroupConflictError(`group ${listed.name} was removed`);
  } else if (group !== undefined) await checkWitness(context, { group, version, rootId });
  // Any group may ask for a reconnection, which reads the directories of the other groups.
  if (kind !== (context.directory.ownNumber === 0 ? 'reconnect' : 'pull'))
    context.requireConnected();
}

async function serveMember(
  parts: GroupParts,
  request: wire.GroupRequest,
  call: LeaderCall,
): Promise<wire.IGroupResponse> {
  const { context, reporter } = parts;
  if (request.kind === 'sync') return {};
  if (request.kind === 'step') return await receiveStep(context, call.term, request.step);
  if (request.kind === 'compare') return await compareCopy(context, request.compare);
  if (request.kind === 'inspect') {
    if (request.replaces !== undefined)
      await requireKeptDefinitions(context, { database: request.replaces, copy: request.inspect });
    return { inspection: inspect(context, request.inspect) };
  }
  if (request.kind === 'report') {
    const report = request.isBrief === true ? reporter.reportFitness() : reporter.report();
    return { report: { ...report, directoryProblem: parts.follower.problem } };
  }
  if (request.kind === 'measure') return { measured: await reporter.measure(request.measure) };
  if (request.kind === 'awaitShipped')
    return { outcome: (await context.deps.backup.awaitShipped(call.deadline)) ?? 'done' };
  // The caller authorized an administrator by its own copy of the directory.
  if (
    request.kind !== 'settle' &&
    request.kind !== 'contest' &&
    context.directory.isAuthority &&
    request.version < context.directory.adminsChangedAt
  )
    throw new TooStaleError(
      'this group has not applied the latest change of admin tokens; try again',
    );
  if (request.kind === 'swap')
    return { outcome: (await context.change(call.term, { swap: request.swap })).outcome };
  if (request.kind === 'describeLoaded')
    return { loaded: describeLoaded(context, request.describeLoaded) };
  if (request.kind === 'abortLoad')
    return {
      outcome: (await context.change(call.term, { dropLoad: { id: request.abortLoad } })).outcome,
    };
  if (request.kind !== 'write') return await administer(parts, request, call);
  const command = decodeForwarded(request.write);
  if (command instanceof KvorumError) throw command;
  if (command.kind === 'loadDatabase' && command.action.kind !== 'publish')
    requireSpaceToLoad(context);
  const isOfDirectory =
    context.directory.isAuthority && command.kind !== 'setQuota' && command.kind !== 'setBackup';
  return {
    result: encodeCommandResult(
      await (isOfDirectory
        ? parts.databases.write(command, call)
        : context.deps.gateway.write(command, { deadline: call.deadline, user: undefined })),
    ),
  };
}

async function administer(
  { context, groups, reconnection, databases, writer }: GroupParts,
  request: wire.GroupRequest,
  call: LeaderCall,
): Promise<wire.IGroupResponse> {
  if (!context.isFirst)
    throw new GroupConflictError(`these nodes are group ${context.own.name}, not the first group`);
  if (request.kind !== 'reconnect' && request.kind !== 'remove') context.requireConnected();
  if (request.kind === 'register') {
    // The caller copies the directory next, so nothing may wait for that.
    await groups.register(request.register, call);
    return {};
  }
  if (request.kind === 'listLoaded')
    return { result: encodeCommandResult(await databases.listLoaded(request.listLoaded, call)) };
  if (request.kind === 'assign')
    return { outcome: (await databases.assignLost(request.assign, call.term)) ? 'done' : 'exists' };
  let result: Uint8Array | undefined;
  if (request.kind === 'add') await groups.add(request.add, call);
  else if (request.kind === 'remove') await groups.remove(request.remove, call);
  else if (request.kind === 'reconnect') await reconnection.run(request.reconnect, call);
  else if (request.kind === 'move') await databases.move(request.move, call);
  else if (request.kind === 'settle') await databases.settle(request.settle, call.term);
  else if (request.kind === 'contest') await databases.contest(request.contest, call.term);
  else if (request.kind === 'create')
    result = encodeCommandResult(await databases.create(request.create, call));
  else if (request.kind === 'setBalancer') {
    await writer.found(call.term);
    await writer.updateGroup(call.term, context.own, { isBalancerOff: !request.setBalancer });
  } else throw new InvalidRequestError('this node does not know the call');
  await writer.publish(call.deadline);
  return { result };
}

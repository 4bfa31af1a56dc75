/**
 * Actions of the `cluster` commands: preview a change, confirm a removal or demotion, apply the change and wait for it
 * to complete. Every command is safe to repeat, because it resumes from the current membership.
 */
import { asLogIndex } from '../../base/brand.ts';
import type { LogIndex, NodeId } from '../../base/brand.ts';
import { pause } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import type { AdminChange, ChangeResult, ChangeRequest, ClusterMembers } from '../../api/index.ts';
import type { ClusterClient } from '../../client/core/index.ts';
import type { Context } from '../common/context.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { parseAddress } from '../input/address.ts';
import { previewChange, previewTransfer } from './change-preview.ts';
import { checkNewMember } from './new-member.ts';
import { requireConfirmation } from '../common/confirm.ts';
import { CommandError } from '../common/errors.ts';

/** Interval between checks of a learner's progress. */
const pollMs = 500;

export type ChangeOptions = {
  readonly dryRun: boolean;
  /** Skips the confirmation prompt. */
  readonly yes: boolean;
  /** Applies the change even if too few voters are reachable. */
  readonly force: boolean;
  /** How long to wait for the change to complete. Undefined means not to wait. */
  readonly waitMs: number | undefined;
};

export async function changeCluster(
  context: Context,
  change: AdminChange,
  options: ChangeOptions,
): Promise<ExitCode> {
  const { client, output } = context;
  const { dryRun, force } = options;
  if (dryRun) {
    const preview = await previewChecked(context, change, await client.admin.members());
    await output.printResult(`would ${preview}`, { dryRun: true, preview });
    return exitCodes.done;
  }
  const basedOn = isDestructive(change) ? await confirmChange(context, change, options) : anyIndex;
  context.onSending('cluster');
  const result = await applyAndWait(context, { change, basedOn, force }, options.waitMs);
  const isGone = change.kind === 'remove';
  const name = isGone ? change.member : await findName(client, result.nodeId);
  const warnings = addsMember(change)
    ? await checkNewMember(context, { name, nodeId: result.nodeId }, options.waitMs !== undefined)
    : [];
  for (const warning of warnings) context.io.writeError(`warning: ${warning}\n`);
  await output.printResult(describeResult(change, name, result.waitsFor), {
    ok: true,
    node: name,
    nodeId: result.nodeId,
    membershipIndex: result.membershipIndex,
    waitsFor: result.waitsFor ?? null,
    ...(warnings.length > 0 && { warnings }),
  });
  return exitCodes.done;
}

export async function transferLeader(
  { client, output, onSending }: Context,
  target: string | undefined,
  { dryRun }: Pick<ChangeOptions, 'dryRun'>,
): Promise<ExitCode> {
  if (dryRun) {
    const preview = previewTransfer(target, await client.admin.members());
    await output.printResult(`would ${preview}`, { dryRun: true, preview });
    return exitCodes.done;
  }
  onSending('cluster');
  const nodeId = await client.admin.transferLeadership(target);
  const leader = await findName(client, nodeId);
  await output.printResult(`${leader} is the leader`, { ok: true, leader, nodeId });
  return exitCodes.done;
}

const anyIndex = asLogIndex(0);

function addsMember({ kind }: AdminChange): boolean {
  return kind === 'add' || kind === 'replace' || kind === 'promote';
}

/** True if the change removes or demotes a member. A removed id can never rejoin. */
function isDestructive({ kind }: AdminChange): boolean {
  return kind === 'remove' || kind === 'replace' || kind === 'demote';
}

/** Asks for confirmation. Returns the index of the membership shown, so that the change applies only to it (M-7). */
async function confirmChange(
  context: Context,
  change: AdminChange,
  { yes }: ChangeOptions,
): Promise<LogIndex> {
  if (yes) return anyIndex;
  const view = await context.client.admin.members();
  const preview = await previewChecked(context, change, view);
  await requireConfirmation(context.io, { preview, effect: 'removes or demotes a member' });
  return view.membership.index;
}

/** Warns of a mistyped address. It is no error, because the leader may reach hosts that this machine cannot. */
async function previewChecked(
  { io }: Context,
  change: AdminChange,
  view: ClusterMembers,
): Promise<string> {
  const preview = previewChange(change, view);
  if (change.kind !== 'add' && change.kind !== 'replace') return preview;
  const target = change.kind === 'add' ? change.peerAddress : change.replacement;
  const address = parseAddress(target);
  if ('problem' in address || (await io.canConnect(address.value))) return preview;
  return `${preview}; but this machine cannot reach a node at ${target}: check the address, and that the node is running`;
}

/** Repeats the request while a learner catches up, and prints its progress. */
async function applyAndWait(
  context: Context,
  request: ChangeRequest,
  waitMs: number | undefined,
): Promise<ChangeResult> {
  const { clock, output } = context;
  const endsAt = clock.monotonic() + (waitMs ?? 0);
  let lastProgress: string | undefined;
  let next = request;
  for (;;) {
    const attempt = await tryChange(context, next, waitMs !== undefined);
    if (attempt.kind === 'made' && (attempt.result.waitsFor === undefined || waitMs === undefined))
      return attempt.result;
    const progress = await describeProgress(context, attempt);
    if (progress !== lastProgress) output.note(progress);
    lastProgress = progress;
    if (clock.monotonic() + pollMs > endsAt) {
      throw new CommandError(`${progress}; run the command again to keep waiting`, {
        exitCode: exitCodes.unavailable,
        code: 'STILL_CATCHING_UP',
      });
    }
    await pause(clock, pollMs);
    // The confirmed change has started, and itself advances the membership index.
    if (attempt.kind === 'made') next = { ...request, basedOn: anyIndex };
  }
}

async function describeProgress({ client }: Context, attempt: Attempt): Promise<string> {
  if (attempt.kind === 'behind') return attempt.reason;
  const { nodeId, waitsFor = '' } = attempt.result;
  return `${await findName(client, nodeId)} ${waitsFor}`;
}

type Attempt =
  | { readonly kind: 'made'; readonly result: ChangeResult }
  | { readonly kind: 'behind'; readonly reason: string };

async function tryChange(
  { client }: Context,
  request: ChangeRequest,
  mayWait: boolean,
): Promise<Attempt> {
  try {
    return { kind: 'made', result: await client.admin.changeMembership(request) };
  } catch (error) {
    const isBehind = error instanceof KvorumError && error.code === 'LEARNER_BEHIND';
    if (!isBehind || !mayWait) throw error;
    return { kind: 'behind', reason: error.message };
  }
}

/** Falls back to the id if the node is no longer a member or the lookup fails: the change has succeeded anyway. */
async function findName(client: ClusterClient, nodeId: NodeId): Promise<string> {
  try {
    const { members } = await client.admin.members();
    return members.find(({ id }) => id === nodeId)?.name ?? nodeId;
  } catch (error) {
    if (error instanceof KvorumError) return nodeId;
    throw error;
  }
}

function describeResult(change: AdminChange, name: string, waitsFor: string | undefined): string {
  if (waitsFor !== undefined)
    return `${name} is a learner and will be promoted when ready: it ${waitsFor}`;
  switch (change.kind) {
    case 'add':
      return change.staysLearner ? `${name} is a learner` : `${name} is a voter`;
    case 'remove':
      return `${name} was removed`;
    case 'promote':
      return `${name} is a voter`;
    case 'demote':
      return `${name} is a learner`;
    case 'replace':
      return `${name} replaced ${change.dead} as a voter`;
    case 'updateAddresses':
      return `updated the addresses of ${name}`;
  }
}

/** Actions of the `group` commands that change something. */
import { KvorumError } from '../../base/errors.ts';
import type { GroupsOverview } from '../../api/index.ts';
import { pause } from '../../base/clock.ts';
import { countOf } from '../../base/format.ts';
import { listSome } from '../../tools/doctor/index.ts';
import { requireConfirmation } from '../common/confirm.ts';
import type { Context } from '../common/context.ts';
import { CommandError } from '../common/errors.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { describeMove } from './group-list.ts';
import { requireGroup } from './group-option.ts';
import { withProgress, type MoveOptions, type MoveReport } from './moves.ts';

export type GroupAddress = { readonly name: string; readonly peerAddresses: readonly string[] };
export type RemoveOptions = MoveOptions & { readonly cancel?: boolean };

/** Longer than the 10 s for which a group follows a first group that has stopped. */
const reconnectMsMax = 12_000;

export async function addGroup(
  { client, output, onSending }: Context,
  group: GroupAddress,
): Promise<ExitCode> {
  onSending('groups');
  await client.groups.add(group);
  await output.printResult(`added group ${group.name}`, { ok: true, name: group.name });
  return exitCodes.done;
}

export async function reconnectGroups(
  { client, output, clock, onSending }: Context,
  groups: readonly GroupAddress[],
): Promise<ExitCode> {
  onSending('groups');
  const until = clock.monotonic() + reconnectMsMax;
  for (let attempt = 1; ; attempt += 1) {
    const isLast = clock.monotonic() >= until;
    try {
      await client.groups.reconnect(groups);
      break;
    } catch (error) {
      if (isLast || !(error instanceof KvorumError && error.reason === 'FOLLOWS_ANOTHER'))
        throw error;
    }
    if (attempt === 1) output.note('waiting until the groups no longer hear from another g1');
    await pause(clock, 2000);
  }
  await output.printResult('the groups are connected', { ok: true });
  return exitCodes.done;
}

export async function switchBalancer(
  { client, output, onSending }: Context,
  balancerOn: boolean,
): Promise<ExitCode> {
  onSending('groups');
  await client.groups.setBalancer(balancerOn);
  await output.printResult(`the balancer is ${balancerOn ? 'on' : 'off'}`, {
    ok: true,
    balancerOn,
  });
  return exitCodes.done;
}

export async function removeGroup(
  context: Context,
  name: string,
  options: RemoveOptions,
): Promise<ExitCode> {
  const { client, output, io, onSending } = context;
  const { force = false, cancel = false } = options;
  const report = async (text: string, state: string): Promise<ExitCode> => {
    await output.printResult(text, { ok: true, name, state });
    return exitCodes.done;
  };
  if (options.dryRun === true) {
    const preview = await previewRemoval(client, name, options);
    await output.printResult(`would ${preview}`, { dryRun: true, preview });
    return exitCodes.done;
  }
  if (force && options.yes !== true) {
    const preview = await previewRemoval(client, name, options);
    await requireConfirmation(io, { preview, effect: `gives up the data in group ${name}` });
  }
  onSending('groups');
  await client.groups.remove(name, { force, cancel });
  if (cancel) return await report(`group ${name} stays`, 'active');
  if (force)
    return await report(
      `removed group ${name}; kvorum doctor lists the databases that have no group now`,
      'removed',
    );
  if (!options.wait)
    return await report(`removing group ${name}; see kvorum group list`, 'draining');
  const isRemoved = await withProgress(context, {
    subject: `the removal of group ${name}`,
    cancel: `kvorum group remove ${name} --cancel`,
    describe: (overview) => describeDrain(overview, name),
    wait: (wait) => client.groups.awaitRemoval(name, wait),
  });
  if (isRemoved) return await report(`removed group ${name}; its nodes can be stopped`, 'removed');
  throw new CommandError(`the removal of group ${name} was cancelled`, {
    exitCode: exitCodes.otherError,
    code: 'GROUP_CONFLICT',
  });
}

async function previewRemoval(
  client: Context['client'],
  name: string,
  { force, cancel }: RemoveOptions,
): Promise<string> {
  const { groups } = await client.groups.list();
  requireGroup(groups, name);
  if (groups[0]?.name === name)
    throw new CommandError(`${name} holds the directory, and cannot be removed`, {
      exitCode: exitCodes.otherError,
      code: 'GROUP_CONFLICT',
    });
  if (cancel === true) return `stop removing group ${name}`;
  const databases = countOf(
    groups.find((group) => group.name === name)?.databases ?? 0,
    'database',
  );
  if (force !== true) return `move ${databases} off group ${name}, and remove it`;
  const lost = (await client.catalog.databases()).filter(({ group }) => group === name);
  const names = lost.length === 0 ? '' : `: ${listSome(lost.map((each) => each.name))}`;
  return `remove group ${name}, and give up the data of its ${databases}${names}`;
}

function describeDrain({ groups, moves, plan }: GroupsOverview, name: string): MoveReport {
  const { databases = 0, copies = 0, problem } = groups.find((group) => group.name === name) ?? {};
  const move = moves.find(({ from }) => from === name);
  const left =
    databases === 0 && copies > 0
      ? `keeps old copies of ${countOf(copies, 'database')} until they are no longer needed`
      : `has ${countOf(databases, 'database')} left`;
  const isDraining = groups.some((group) => group.name === name && group.state === 'draining');
  const hasNoTarget = isDraining && databases > 0 && moves.length + plan.length === 0;
  const advice = 'no group can take its databases; kvorum db move --dry-run says why';
  return {
    text: `${name} ${left}${move ? `; ${describeMove(move)}` : ''}`,
    problem: move?.problem || problem || (hasNoTarget ? advice : undefined),
  };
}

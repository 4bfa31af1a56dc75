/** The `status` command: shows each Raft group, and what is wrong between them. */
import { Command } from 'commander';
import {
  checkGroups,
  describeHealth,
  describeWaits,
  examine,
  viewGroups,
  type GroupViews,
  type GroupView,
} from '../../tools/doctor/index.ts';
import type { Context, Run } from '../common/context.ts';
import { CommandError } from '../common/errors.ts';
import { wrap } from '../common/terminal-text.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { describeMove, moveToJson } from '../group/group-list.ts';
import { readGroupOption, requireGroup } from '../group/group-option.ts';
import { statusHelp } from '../help.ts';
import { requireResponse } from './require-response.ts';
import { formatView, paintState, showView, viewToJson } from './status.ts';

export function statusCommand(run: Run): Command {
  return new Command('status')
    .description('show the status of the cluster and each member')
    .option('--group <name>', 'if there are several groups: show only this one')
    .addHelpText('after', statusHelp)
    .action((_: unknown, command: Command) =>
      run(command, (context) => showStatus(context, readGroupOption(command))),
    );
}

export async function showStatus(context: Context, only?: string): Promise<ExitCode> {
  const { client, output, options } = context;
  const { view, groups } = await viewGroups(client, options.endpoints);
  for (const reason of view.foreign ?? []) output.note(reason);
  requireResponse(view, options);
  if (only !== undefined) requireGroup(groups, only);
  if (groups.length === 0) return await showView(context, view);
  const chosen = groups.find(({ name }) => name === only);
  if (chosen === undefined) return await showGroups(context, { view, groups });
  requireResponse(chosen.view, { ...options, endpoints: chosen.endpoints });
  return await showView(context, chosen.view);
}

/** The JSON starts with that of the endpoint's group, so that a script keeps its fields when a second group is added. */
async function showGroups(
  { client, output, options }: Context,
  views: GroupViews,
): Promise<ExitCode> {
  const { groups, overview } = await examine(
    views,
    async (group) => await client.listGroupsAt(group),
  );
  const findings = checkGroups(groups, overview);
  const healths = groups.map(({ view }) => describeHealth(view));
  const impaired = healths.every((each) => each === 'unavailable') ? 'unavailable' : 'degraded';
  const health =
    findings.length === 0 && healths.every((each) => each === 'healthy') ? 'healthy' : impaired;
  const blocks = groups.map(({ name, view }) =>
    view.members.length === 0
      ? `group ${name}  ${view.waiting ? describeWaits(view.waiting) : paintState('unreachable', options)}`
      : formatView(view, options),
  );
  const summary = [
    `cluster ${paintState(health, options)}`,
    ...groups
      .filter(({ state }) => state === 'draining')
      .map(({ name }) => `removing group ${name}`),
    ...(overview?.moves.map(describeMove) ?? ['no node listed the moves']),
    ...findings.map(
      ({ severity, problem }) => `${paintState(severity.toUpperCase(), options)} ${problem}`,
    ),
  ].flatMap((line) => wrap(line, options.columns));
  await output.printResult([...blocks, summary.join('\n')].join('\n\n'), {
    ...viewToJson(views.view),
    health,
    groups: groups.map(groupToJson),
    moves: overview?.moves.map(moveToJson) ?? null,
    findings,
  });
  const leaderless = groups.filter(({ view }) => view.leader === undefined).map(({ name }) => name);
  if (leaderless.length === 0) return exitCodes.done;
  throw new CommandError(`no leader responded in ${leaderless.join(', ')}; see kvorum doctor`, {
    exitCode: exitCodes.unavailable,
    code: 'NO_LEADER',
  });
}

function groupToJson({ name, state, view }: GroupView): object {
  return { name, state, ...viewToJson(view) };
}

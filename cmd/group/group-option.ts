/** Points a command that concerns one Raft group at the right one. */
import { Option, type Command } from 'commander';
import { groupNameRule, isGroupName } from '../../api/index.ts';
import { viewGroups, type GroupView } from '../../tools/doctor/index.ts';
import { requireResponse } from '../cluster/require-response.ts';
import type { Context, Run } from '../common/context.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { exitCodes } from '../exit-codes.ts';
import { valueOf, type Parsed } from '../input/parsed.ts';

export function parseGroup(text: string): Parsed<string> {
  const value = text.trim().toLowerCase();
  return isGroupName(value) ? { value } : { problem: `"${text}" is not ${groupNameRule}` };
}

export function readGroupOption(command: Command): string | undefined {
  const { group } = command.opts<{ readonly group?: string }>();
  return group === undefined ? undefined : valueOf('--group', parseGroup(group));
}

/** An empty list is a cluster of one group, which is g1. */
export function requireGroup(groups: readonly { readonly name: string }[], name: string): void {
  const names = groups.length === 0 ? ['g1'] : groups.map((group) => group.name);
  if (names.includes(name)) return;
  throw new CommandError(`there is no group "${name}"; the groups are ${names.join(', ')}`, {
    exitCode: exitCodes.notFound,
    code: 'GROUP_NOT_FOUND',
  });
}

/** Gives the command, or each of its subcommands, `--group` and a client that reaches only the chosen group. */
export function inOneGroup(declare: (run: Run) => Command, run: Run): Command {
  const declared = declare(async (command, action, how) => {
    const choice = { group: readGroupOption(command), member: findNamedMember(command) };
    await run(command, async (context) => await action(await narrow(context, choice)), how);
  });
  for (const command of declared.commands.length > 0 ? declared.commands : [declared])
    command.addOption(
      new Option(
        '--group <name>',
        'if there are several groups (default: that of the member or the endpoints)',
      ),
    );
  return declared;
}

type Choice = { readonly group: string | undefined; readonly member: string | undefined };

function findNamedMember(command: Command): string | undefined {
  const isNamed = ['member', 'dead'].includes(command.registeredArguments[0]?.name() ?? '');
  return isNamed ? command.args[0] : command.opts<{ readonly replaces?: string }>().replaces;
}

async function narrow(context: Context, choice: Choice): Promise<Context> {
  const { client, options, output } = context;
  if (choice.group === undefined && !(await hasGroups(context))) return context;
  const { view, groups } = await viewGroups(client, options.endpoints);
  requireResponse(view, options);
  if (choice.group !== undefined) requireGroup(groups, choice.group);
  if (groups.length === 0) return context;
  const { name, endpoints } =
    groups.find((each) => each.name === choice.group) ?? inferGroup(groups, choice.member);
  if (endpoints.length === 0)
    throw new UsageError(
      `the addresses of group ${name} lead to other groups; give one of its nodes in --endpoint`,
    );
  if (choice.group === undefined) output.note(`in group ${name}; --group chooses another`);
  return { ...context, client: client.at(endpoints), options: { ...options, endpoints } };
}

/** The first response decides. If there is none, the command's own call reports why. */
export async function hasGroups({
  client,
  options,
}: Pick<Context, 'client' | 'options'>): Promise<boolean> {
  const asked = options.endpoints.map(async (endpoint) => await client.status(endpoint));
  return (await Promise.any(asked).catch(() => undefined))?.group !== undefined;
}

function inferGroup(groups: readonly GroupView[], member: string | undefined): GroupView {
  const names = groups.flatMap(({ nodes }) => nodes.map(({ name }) => name));
  // If groups name their nodes alike, a repeated "remove n3" must not go on to the next group that has an n3.
  const areNamesUnique = new Set(names).size === names.length;
  const having = groups.find(
    ({ nodes, view }) =>
      (areNamesUnique && nodes.some(({ name }) => name === member)) ||
      view.leader?.members.some(({ id }) => id === member),
  );
  const [only, another] = having ? [having] : groups.filter(({ isAddressed }) => isAddressed);
  if (only !== undefined && another === undefined) return only;
  const unclear = member === undefined ? '' : `, and "${member}" does not identify one`;
  throw new UsageError(
    `the endpoints are in several groups${unclear}; choose one of ${groups.map(({ name }) => name).join(', ')} with --group`,
  );
}

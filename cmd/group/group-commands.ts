/** Declares the `group` commands and `db move`. */
import { Command, Option } from 'commander';
import type { Run } from '../common/context.ts';
import { UsageError } from '../common/errors.ts';
import { parsePeer } from '../config/cluster-settings.ts';
import { formatAddress } from '../input/address.ts';
import { parseBoolean } from '../input/choice.ts';
import { parseList, valueOf } from '../input/parsed.ts';
import { addGroup, reconnectGroups, removeGroup, switchBalancer } from './group-changes.ts';
import type { GroupAddress, RemoveOptions } from './group-changes.ts';
import { listGroups } from './group-list.ts';
import { parseGroup } from './group-option.ts';
import { moveDatabase, type MoveOptions } from './moves.ts';

const groupHelp = `
A group is a Raft cluster with its own nodes, leader and disks. Each database is in one group, and any node serves it.

Examples:
  kvorum group list
  kvorum group add g2 --peers node4.example:4514,node5.example:4514
  kvorum group balancer off`;

const addHelp = `
The nodes must run as an empty cluster of their own, with this cluster's peer credentials.

Example:
  kvorum group add g2 --peers node4.example:4514,node5.example:4514`;

const removeHelp = `
Its databases move to the other groups first; Ctrl-C does not stop that. Stop its nodes once it is removed.

Examples:
  kvorum group remove g3
  kvorum group remove g3 --cancel
  kvorum group remove g3 --force --dry-run`;

const reconnectHelp = `
All groups must run, and --endpoint must be in the first group.

Examples:
  kvorum group reconnect
  kvorum group reconnect g2=node7.example:4514,node8.example:4514 g3=node9.example:4514`;

const moveHelp = `
Clients go on, and wait briefly at the switch. Ctrl-C does not stop the move: to cancel it, move the database to the
group that it is in.

Examples:
  kvorum db move shop --to g2
  kvorum db move shop --to g2 --no-wait`;

export function groupCommand(run: Run): Command {
  const group = new Command('group')
    .description('list, add and remove Raft groups, which share the databases')
    .addHelpText('after', groupHelp);
  group.addCommand(
    new Command('list')
      .description("list the groups with their load, the moves, and the balancer's plan")
      .action((_: unknown, command: Command) => run(command, listGroups)),
  );
  group.addCommand(
    new Command('add')
      .description('make a running, empty cluster a group of this one')
      .argument('<name>', 'such as g2')
      .requiredOption('--peers <addresses...>', 'peer addresses of one or more of its nodes')
      .addHelpText('after', addHelp)
      .action(
        async (
          name: string,
          { peers }: { readonly peers: readonly string[] },
          command: Command,
        ) => {
          const address = {
            name: readName(name),
            peerAddresses: readPeers('--peers', peers.join(' ')),
          };
          await run(command, (context) => addGroup(context, address));
        },
      ),
  );
  group.addCommand(
    withMoveOptions(new Command('remove'), 'give up a group that is lost for good, with its data')
      .description('move all databases off a group, and remove it')
      .argument('<name>', 'name of the group, such as g2')
      .addOption(new Option('--cancel', 'stop removing it').conflicts('force'))
      .addHelpText('after', removeHelp)
      .action((name: string, raw: RemoveOptions, command: Command) =>
        run(command, (context) => removeGroup(context, readName(name), raw)),
      ),
  );
  group.addCommand(
    new Command('reconnect')
      .description('join the groups again after a restore or a recovery')
      .argument(
        '[name=addresses...]',
        'the peer addresses of each group that has new ones, or that was removed',
      )
      .addHelpText('after', reconnectHelp)
      .action((words: readonly string[], _: unknown, command: Command) =>
        run(command, (context) => reconnectGroups(context, readAddresses(words))),
      ),
  );
  group.addCommand(
    new Command('balancer')
      .description('switch the moves that even out the load on or off')
      .argument('<on|off>', 'whether the balancer moves databases')
      .action(async (state: string, _: unknown, command: Command) => {
        const parsed = parseBoolean(state);
        if ('problem' in parsed) throw new UsageError(`"${state}" is not on or off`);
        await run(command, (context) => switchBalancer(context, parsed.value));
      }),
  );
  return group;
}

export function moveCommand(run: Run): Command {
  const move = new Command('move').requiredOption('--to <group>', 'the group that takes it');
  return withMoveOptions(
    move,
    'for a database whose group is lost: start from its newest copy, or wait for a restore',
  )
    .addOption(
      new Option('--empty', 'like --force, but serve an empty database if no group has a copy')
        .implies({ force: true })
        .conflicts('takeCopy'),
    )
    .addOption(
      new Option('--take-copy', 'switch by force to the copy that the group has set aside').implies(
        { force: true },
      ),
    )
    .description('move a database to another group')
    .argument('<name>', 'name of the database')
    .addHelpText('after', moveHelp)
    .action(async (name: string, raw: MoveOptions & { readonly to: string }, command: Command) => {
      const to = valueOf('--to', parseGroup(raw.to));
      await run(command, (context) => moveDatabase(context, name, to, raw));
    });
}

function withMoveOptions(command: Command, force: string): Command {
  return command
    .option('--no-wait', 'exit as soon as it has started')
    .option('--force', force)
    .option('--dry-run', 'show what would happen without doing it')
    .option('--yes', 'skip the confirmation prompt of --force');
}

function readName(text: string): string {
  return valueOf('group', parseGroup(text));
}

function readPeers(what: string, text: string): readonly string[] {
  return [...new Set(valueOf(what, parseList(text, parsePeer)).map((peer) => formatAddress(peer)))];
}

/** Commas and spaces both separate, so each NAME= begins a group. */
function readAddresses(words: readonly string[]): readonly GroupAddress[] {
  const [before = '', ...parts] = words.join(' ').split(/([^\s,=]+)\s*=/);
  if (before.trim() !== '') throw new UsageError(`"${before.trim()}" is not NAME=HOST:PORT[,…]`);
  const groups: GroupAddress[] = [];
  for (let at = 0; at < parts.length; at += 2) {
    const name = readName(parts[at] ?? '');
    if (groups.some((group) => group.name === name))
      throw new UsageError(`group ${name} is given twice`);
    groups.push({ name, peerAddresses: readPeers(name, parts[at + 1] ?? '') });
  }
  return groups;
}

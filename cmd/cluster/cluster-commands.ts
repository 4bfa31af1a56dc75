/** Declares the `members` and `cluster` commands. Their actions are in `members.ts` and `cluster-changes.ts`. */
import { Command } from 'commander';
import type { AdminChange } from '../../api/index.ts';
import type { Run } from '../common/context.ts';
import { parsePeer } from '../config/cluster-settings.ts';
import {
  addHelp,
  clusterHelp,
  demoteHelp,
  membersHelp,
  promoteHelp,
  removeHelp,
  replaceHelp,
  transferHelp,
} from '../help.ts';
import { formatAddress } from '../input/address.ts';
import { dayMs, parseDuration } from '../input/duration.ts';
import { valueOf } from '../input/parsed.ts';
import { changeCluster, transferLeader } from './cluster-changes.ts';
import type { ChangeOptions } from './cluster-changes.ts';
import { UsageError } from '../common/errors.ts';
import { showMembers } from './members.ts';
import { regionCommands } from './region-commands.ts';
import { safeToStopCommand } from './safe-to-stop.ts';

type RawChangeOptions = {
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly force?: boolean;
  /** A duration; true for a bare `--wait`; false for `--no-wait`. */
  readonly wait?: string | boolean;
};

const defaultWait = '10m';

export function membersCommand(run: Run): Command {
  return new Command('members')
    .description('list the members as the leader sees them')
    .addHelpText('after', membersHelp)
    .action((_: unknown, command: Command) => run(command, showMembers));
}

export function clusterCommand(run: Run): Command {
  const cluster = new Command('cluster')
    .description(
      'change members, transfer leadership, manage regions, and recover from a lost majority',
    )
    .addHelpText('after', clusterHelp);
  for (const command of [
    addCommand(run),
    removeCommand(run),
    replaceCommand(run),
    promoteCommand(run),
    demoteCommand(run),
    transferCommand(run),
    safeToStopCommand(run),
    ...regionCommands(run),
  ]) {
    cluster.addCommand(command);
  }
  return cluster;
}

function addCommand(run: Run): Command {
  return withWaitOptions(new Command('add'))
    .description('add a running node that is waiting to join')
    .argument('<address>', "the node's peer address, host:port")
    .option(
      '--learner',
      'add it as a permanent learner, which votes only if auto-heal needs a spare',
    )
    .option('--replaces <member>', 'voter that the node replaces')
    .addHelpText('after', addHelp)
    .action(
      async (
        address: string,
        raw: RawChangeOptions & { readonly learner?: boolean; readonly replaces?: string },
        command: Command,
      ) => {
        const { learner: staysLearner = false, replaces } = raw;
        if (staysLearner && replaces !== undefined) {
          throw new UsageError('--learner and --replaces cannot be used together');
        }
        const peerAddress = parsePeerAddress(address);
        await runChange({ kind: 'add', peerAddress, staysLearner, replaces }, raw, run, command);
      },
    );
}

function removeCommand(run: Run): Command {
  return withChangeOptions(new Command('remove'))
    .description('permanently remove a member; its id cannot rejoin')
    .argument('<member>', 'name or id')
    .addHelpText('after', removeHelp)
    .action(async (member: string, raw: RawChangeOptions, command: Command) => {
      await runChange({ kind: 'remove', member }, raw, run, command);
    });
}

function replaceCommand(run: Run): Command {
  return withWaitOptions(new Command('replace'))
    .description('replace a dead voter with another node')
    .argument('<dead>', 'name or id of the voter to remove')
    .argument(
      '<new>',
      'name or id of a member, or the peer address of a node that is waiting to join',
    )
    .addHelpText('after', replaceHelp)
    .action(async (dead: string, target: string, raw: RawChangeOptions, command: Command) => {
      // A name or id has neither a point nor a colon.
      const replacement = /[.:]/.test(target) ? parsePeerAddress(target) : target;
      await runChange({ kind: 'replace', dead, replacement }, raw, run, command);
    });
}

function promoteCommand(run: Run): Command {
  return withWaitOptions(new Command('promote'))
    .description('promote a learner to voter')
    .argument('<member>', 'name or id')
    .addHelpText('after', promoteHelp)
    .action(async (member: string, raw: RawChangeOptions, command: Command) => {
      await runChange({ kind: 'promote', member }, raw, run, command);
    });
}

function demoteCommand(run: Run): Command {
  return withChangeOptions(new Command('demote'))
    .description('demote a voter to a permanent learner')
    .argument('<member>', 'name or id')
    .addHelpText('after', demoteHelp)
    .action(async (member: string, raw: RawChangeOptions, command: Command) => {
      await runChange({ kind: 'demote', member }, raw, run, command);
    });
}

function transferCommand(run: Run): Command {
  return new Command('transfer-leader')
    .description('transfer leadership to another voter')
    .argument('[member]', 'name or id (default: the most up-to-date voter)')
    .option('--dry-run', 'show what would happen without doing it')
    .option('--yes', 'no effect; this command does not prompt')
    .addHelpText('after', transferHelp)
    .action(async (member: string | undefined, raw: RawChangeOptions, command: Command) => {
      const { dryRun = false } = raw;
      await run(command, (context) => transferLeader(context, member, { dryRun }));
    });
}

function withChangeOptions(command: Command): Command {
  return command
    .option('--dry-run', 'show what would happen without doing it')
    .option('--yes', 'skip the confirmation prompt')
    .option('--force', 'proceed even if too few of the resulting voters are reachable');
}

function withWaitOptions(command: Command): Command {
  return withChangeOptions(command)
    .option('--wait [duration]', 'how long to wait for the change to complete', defaultWait)
    .option('--no-wait', 'exit as soon as the change has started');
}

async function runChange(
  change: AdminChange,
  raw: RawChangeOptions,
  run: Run,
  command: Command,
): Promise<void> {
  const options = readOptions(raw);
  await run(command, (context) => changeCluster(context, change, options));
}

function readOptions({ dryRun, yes, force, wait }: RawChangeOptions): ChangeOptions {
  const text = typeof wait === 'string' ? wait : defaultWait;
  const waitMs =
    wait === false ? undefined : valueOf('--wait', parseDuration(text, { max: dayMs }));
  return { dryRun: dryRun ?? false, yes: yes ?? false, force: force ?? false, waitMs };
}

function parsePeerAddress(text: string): string {
  return formatAddress(valueOf('peer address', parsePeer(text)));
}

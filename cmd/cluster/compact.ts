/** The `compact` command: has each member give back the space of deleted data now, one after the other. */
import { Command } from 'commander';
import { pause } from '../../base/clock.ts';
import { formatBytes } from '../../base/format.ts';
import type { Context, Run } from '../common/context.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { onEachMember, type Outcome } from './each-member.ts';

const pollMs = 200;

const help = `
Nodes compact by themselves after deletions. This command rewrites the whole state of each member now, the leader last,
and cuts back its log and its history for change feeds, while the cluster keeps serving.
It needs an admin token. After Ctrl-C, the current member finishes in the background.`;

export function compactCommand(run: Run): Command {
  return new Command('compact')
    .description('give back the disk space of deleted data now, on one member at a time')
    .addHelpText('after', help)
    .action((_: unknown, command: Command) => run(command, compactCluster));
}

function compactCluster(context: Context): Promise<ExitCode> {
  return onEachMember(context, {
    activity: 'compacting',
    columns: [
      ['beforeBytes', 'BEFORE', formatBytes],
      ['afterBytes', 'AFTER', formatBytes],
    ],
    perform: compactMember,
  });
}

async function compactMember(
  address: string,
  { client, clock }: Context,
): Promise<Outcome<'beforeBytes' | 'afterBytes'>> {
  let status = await client.admin.compact(address, { start: true });
  while (status.isRunning) {
    await pause(clock, pollMs);
    status = await client.admin.compact(address, { start: false });
  }
  if (status.afterBytes === 0) {
    const problem = 'not compacted: the node has restarted, or is being salvaged';
    return { problem, exitCode: exitCodes.otherError };
  }
  return status.lacksSpace
    ? { figures: status, problem: 'incomplete: free some disk space', exitCode: exitCodes.limit }
    : { figures: status };
}

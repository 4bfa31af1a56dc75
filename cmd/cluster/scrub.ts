/** The `scrub` command: has each member check all its data now, one after the other. */
import { Command } from 'commander';
import type { ScrubStatus } from '../../api/index.ts';
import { pause } from '../../base/clock.ts';
import { formatBytes } from '../../base/format.ts';
import { KvorumCallError } from '../../client/core/index.ts';
import type { Context, Run } from '../common/context.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { onEachMember, type Outcome } from './each-member.ts';

const pollMs = 200;

const help = `
Nodes check their data by themselves twice a week. This command checks the log and the state of each member now, the
leader last, while the cluster keeps serving. A member repairs what it finds. The command needs an admin token, and
exits with 9 if damage remains. After Ctrl-C, the current member finishes in the background.`;

export function scrubCommand(run: Run): Command {
  return new Command('scrub')
    .description('find and repair damaged data now, on one member at a time')
    .addHelpText('after', help)
    .action((_: unknown, command: Command) => run(command, scrubCluster));
}

function scrubCluster(context: Context): Promise<ExitCode> {
  return onEachMember(context, {
    activity: 'scrubbing',
    columns: [
      ['checkedBytes', 'CHECKED', formatBytes],
      ['repaired', 'REPAIRED', String],
    ],
    perform: scrubMember,
  });
}

async function scrubMember(
  address: string,
  context: Context,
): Promise<Outcome<'checkedBytes' | 'repaired'>> {
  const before = await context.client.admin.scrub(address, { start: true });
  const { checkedBytes, repairedCount, damagedCount } = await waitForEnd(address, context);
  if (checkedBytes === 0) {
    const problem = 'not scrubbed: the node has restarted, or is being salvaged';
    return { problem, exitCode: exitCodes.otherError };
  }
  const figures = { checkedBytes, repaired: Math.max(0, repairedCount - before.repairedCount) };
  const problem = `damaged records that wait for a copy: ${damagedCount}`;
  return damagedCount === 0 ? { figures } : { figures, problem, exitCode: exitCodes.corruption };
}

/** A member that repairs a table is away for a moment, and then continues its pass. */
async function waitForEnd(
  address: string,
  { client, clock, options: { timeoutMs } }: Context,
): Promise<ScrubStatus> {
  for (let heardAt = clock.monotonic(); ; await pause(clock, pollMs)) {
    try {
      const status = await client.admin.scrub(address, { start: false });
      if (!status.isRunning) return status;
      heardAt = clock.monotonic();
    } catch (error) {
      if (!(error instanceof KvorumCallError) || clock.monotonic() - heardAt >= timeoutMs)
        throw error;
    }
  }
}

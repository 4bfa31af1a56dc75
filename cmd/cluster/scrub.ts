/** The `scrub` command: has each member check all its data now, one after the other. */
import { Command } from 'commander';
import type { MemberStatus, ScrubStatus } from '../../api/index.ts';
import { pause } from '../../base/clock.ts';
import { formatBytes } from '../../base/format.ts';
import { KvorumCallError } from '../../client/core/index.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import type { ClusterContext, RunWithCluster } from './cluster-changes.ts';
import { describeFailure } from '../common/errors.ts';
import type { GlobalOptions } from '../common/global-options.ts';
import { formatTable } from '../common/output.ts';

const pollMs = 200;

const help = `
Nodes check their data by themselves twice a week. This command checks the log and the state of each member now, the
leader last, while the cluster keeps serving. A member repairs what it finds. The command needs an admin token, and
exits with 9 if damage remains. After Ctrl-C, the current member finishes in the background.`;

type Outcome = {
  readonly checkedBytes: number | null;
  readonly repaired: number | null;
  readonly problem: string | null;
  readonly exitCode: ExitCode;
};

export function scrubCommand(runWithCluster: RunWithCluster): Command {
  return new Command('scrub')
    .description('find and repair damaged data now, on one member at a time')
    .addHelpText('after', help)
    .action(async (_: unknown, command: Command) => {
      await runWithCluster(command, scrubCluster);
    });
}

async function scrubCluster(context: ClusterContext, options: GlobalOptions): Promise<ExitCode> {
  const { members, leaderId } = await context.client.members();
  const rank = ({ id }: MemberStatus): number => Number(id === leaderId);
  const outcomes: (Outcome & { readonly name: string })[] = [];
  for (const { name, grpcAddress } of members.toSorted((a, b) => rank(a) - rank(b))) {
    context.output.note(`scrubbing ${name}`);
    outcomes.push({ name, ...(await scrubMember(grpcAddress, context, options)) });
  }
  const rows = outcomes.map(({ name, checkedBytes, repaired, problem }) => [
    name,
    checkedBytes === null ? '–' : formatBytes(checkedBytes),
    String(repaired ?? '–'),
    problem ?? '',
  ]);
  await context.output.printResult(
    formatTable(['NODE', 'CHECKED', 'REPAIRED', 'NOTE'], rows, options),
    {
      members: outcomes.map(({ name, checkedBytes, repaired, problem }) => ({
        name,
        checkedBytes,
        repaired,
        problem,
      })),
    },
  );
  return outcomes.find(({ problem }) => problem !== null)?.exitCode ?? exitCodes.done;
}

/** A member that fails does not keep the others from being scrubbed. */
async function scrubMember(
  address: string,
  context: ClusterContext,
  options: GlobalOptions,
): Promise<Outcome> {
  const failed = { checkedBytes: null, repaired: null };
  try {
    const before = await context.client.scrub(address, { start: true });
    const { checkedBytes, repairedCount, damagedCount } = await waitForEnd(
      address,
      context,
      options,
    );
    if (checkedBytes === 0) {
      const problem = 'not scrubbed: the node has restarted, or is being salvaged';
      return { ...failed, problem, exitCode: exitCodes.otherError };
    }
    const counts = { checkedBytes, repaired: Math.max(0, repairedCount - before.repairedCount) };
    return damagedCount === 0
      ? { ...counts, problem: null, exitCode: exitCodes.done }
      : {
          ...counts,
          problem: `damaged records that wait for a copy: ${damagedCount}`,
          exitCode: exitCodes.corruption,
        };
  } catch (error) {
    if (!(error instanceof KvorumCallError)) throw error;
    const { exitCode } = describeFailure(error, { writes: false, change: 'cluster' });
    return { ...failed, problem: error.message, exitCode };
  }
}

/** A member that repairs a table is away for a moment, and then continues its pass. */
async function waitForEnd(
  address: string,
  { client, clock }: ClusterContext,
  { timeoutMs }: GlobalOptions,
): Promise<ScrubStatus> {
  for (let heardAt = clock.monotonic(); ; await pause(clock, pollMs)) {
    try {
      const status = await client.scrub(address, { start: false });
      if (!status.isRunning) return status;
      heardAt = clock.monotonic();
    } catch (error) {
      if (!(error instanceof KvorumCallError) || clock.monotonic() - heardAt >= timeoutMs)
        throw error;
    }
  }
}

/** The `compact` command: has each member give back the space of deleted data now, one after the other. */
import { Command } from 'commander';
import type { CompactionStatus, MemberStatus } from '../../api/index.ts';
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
Nodes compact by themselves after deletions. This command rewrites the whole state of each member now, the leader last,
and cuts back its log and its history for change feeds, while the cluster keeps serving.
It needs an admin token. After Ctrl-C, the current member finishes in the background.`;

type Outcome = {
  readonly name: string;
  readonly beforeBytes: number | null;
  readonly afterBytes: number | null;
  readonly problem: string | null;
  readonly exitCode: ExitCode;
};

export function compactCommand(runWithCluster: RunWithCluster): Command {
  return new Command('compact')
    .description('give back the disk space of deleted data now, on one member at a time')
    .addHelpText('after', help)
    .action(async (_: unknown, command: Command) => {
      await runWithCluster(command, compactCluster);
    });
}

async function compactCluster(context: ClusterContext, options: GlobalOptions): Promise<ExitCode> {
  const { members, leaderId } = await context.client.members();
  const rank = ({ id }: MemberStatus): number => Number(id === leaderId);
  const outcomes: Outcome[] = [];
  for (const member of members.toSorted((a, b) => rank(a) - rank(b))) {
    context.output.note(`compacting ${member.name}`);
    outcomes.push(await compactMember(member, context));
  }
  const rows = outcomes.map(({ name, beforeBytes, afterBytes, problem }) => [
    name,
    ...[beforeBytes, afterBytes].map((bytes) => (bytes === null ? '–' : formatBytes(bytes))),
    problem ?? '',
  ]);
  await context.output.printResult(
    formatTable(['NODE', 'BEFORE', 'AFTER', 'NOTE'], rows, options),
    {
      members: outcomes.map(({ name, beforeBytes, afterBytes, problem }) => ({
        name,
        beforeBytes,
        afterBytes,
        problem,
      })),
    },
  );
  return outcomes.find(({ problem }) => problem !== null)?.exitCode ?? exitCodes.done;
}

/** A member that fails does not keep the others from being compacted. */
async function compactMember(
  { name, grpcAddress }: MemberStatus,
  { client, clock }: ClusterContext,
): Promise<Outcome> {
  const failed = { name, beforeBytes: null, afterBytes: null };
  let status: CompactionStatus;
  try {
    status = await client.compact(grpcAddress, { start: true });
    while (status.isRunning) {
      await pause(clock, pollMs);
      status = await client.compact(grpcAddress, { start: false });
    }
  } catch (error) {
    if (!(error instanceof KvorumCallError)) throw error;
    const { exitCode } = describeFailure(error, { writes: false, change: 'cluster' });
    return { ...failed, problem: error.message, exitCode };
  }
  const { beforeBytes, afterBytes, lacksSpace } = status;
  if (afterBytes === 0) {
    const problem = 'not compacted: the node has restarted, or is being salvaged';
    return { ...failed, problem, exitCode: exitCodes.otherError };
  }
  return lacksSpace
    ? {
        name,
        beforeBytes,
        afterBytes,
        problem: 'incomplete: free some disk space',
        exitCode: exitCodes.limit,
      }
    : { name, beforeBytes, afterBytes, problem: null, exitCode: exitCodes.done };
}

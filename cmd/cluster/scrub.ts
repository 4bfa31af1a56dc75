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

/** A member that was ready before its scrub, and is not now. A second repair could cost the quorum. */
type Away = { address: string | undefined };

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
  const away: Away = { address: undefined };
  return onEachMember(context, {
    activity: 'scrubbing',
    columns: [
      ['checkedBytes', 'CHECKED', formatBytes],
      ['repaired', 'REPAIRED', String],
    ],
    perform: async (address) => await scrubMember(address, away, context),
  });
}

async function scrubMember(
  address: string,
  away: Away,
  context: Context,
): Promise<Outcome<'checkedBytes' | 'repaired'>> {
  if (away.address !== undefined && !(await waitUntilReady(away.address, context))) {
    const problem = `not scrubbed: ${away.address} is not ready since its own scrub`;
    return { problem, exitCode: exitCodes.otherError };
  }
  const wasReady = (await readinessOf(address, context)) === 'ready';
  const before = await context.client.admin.scrub(address, { start: true });
  away.address = wasReady ? address : undefined;
  const { checkedBytes, repairedCount, damagedCount } = await waitForEnd(address, context);
  if (wasReady && !(await waitUntilReady(address, context)))
    return { problem: 'the node is not ready since its scrub', exitCode: exitCodes.otherError };
  away.address = undefined;
  if (checkedBytes === 0) {
    const problem = 'not scrubbed: the node has restarted, or is being salvaged';
    return { problem, exitCode: exitCodes.otherError };
  }
  const figures = { checkedBytes, repaired: Math.max(0, repairedCount - before.repairedCount) };
  const problem = `damaged records that wait for a copy: ${damagedCount}`;
  return damagedCount === 0 ? { figures } : { figures, problem, exitCode: exitCodes.corruption };
}

/** Waits for as long as the member catches up, and otherwise until the timeout. */
async function waitUntilReady(address: string, context: Context): Promise<boolean> {
  const { clock, options } = context;
  for (let busyAt = clock.monotonic(); ; await pause(clock, pollMs)) {
    const readiness = await readinessOf(address, context);
    if (readiness === 'ready') return true;
    if (readiness === 'catching up') busyAt = clock.monotonic();
    if (clock.monotonic() - busyAt >= options.timeoutMs) return false;
  }
}

async function readinessOf(
  address: string,
  { client }: Context,
): Promise<'ready' | 'catching up' | 'away'> {
  const status = await client.status(address).catch(() => undefined);
  if (status === undefined) return 'away';
  const cause = status.health?.unready?.cause;
  // A node that has rejoined under a new identity serves before it votes.
  const own = status.members.find(({ id }) => id === status.nodeId);
  if (
    cause === 'catching up' ||
    (cause === undefined && own?.voter === false && own.staysLearner !== true)
  )
    return 'catching up';
  return cause === undefined ? 'ready' : 'away';
}

/** A member that repairs a table or its log is away for a moment, and then continues its pass. */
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

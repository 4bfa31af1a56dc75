/** The `cluster safe-to-stop` command: says whether writes go on without a member, and can wait until they would. */
import { Command } from 'commander';
import { pause } from '../../base/clock.ts';
import { checkStop, viewCluster } from '../../tools/doctor/index.ts';
import type { ClusterView, StopVerdict } from '../../tools/doctor/index.ts';
import type { Context, Run } from '../common/context.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { dayMs, parseDuration } from '../input/duration.ts';
import { valueOf } from '../input/parsed.ts';
import { requireMember } from './change-preview.ts';
import { requireResponse } from './require-response.ts';

const pollMs = 250;
/** How long voters that look healthy get to prove it. An idle one syncs a write every 2 s. */
const proofMsMax = 10_000;

const help = `
It is safe if the other voters are a quorum, and each of that quorum responds, has caught up, and
syncs a write while the command runs. That takes about 2 s on an idle cluster. The command reserves
nothing, so stop one node at a time.

Exits with 0 if it is safe, 4 if not, 3 if there is no such member, and 6 if no node responds.

Examples:
  kvorum cluster safe-to-stop n2
  kvorum cluster safe-to-stop n2 --wait 10m && systemctl restart kvorum`;

export function safeToStopCommand(run: Run): Command {
  return new Command('safe-to-stop')
    .description('check that writes go on if a member stops')
    .argument('<member>', 'name or id')
    .option('--wait <duration>', 'how long to wait until it is safe')
    .addHelpText('after', help)
    .action(async (member: string, { wait }: { readonly wait?: string }, command: Command) => {
      const waitMs =
        wait === undefined ? 0 : valueOf('--wait', parseDuration(wait, { max: dayMs }));
      await run(command, (context) => awaitSafety({ member, waitMs }, context));
    });
}

async function awaitSafety(
  { member, waitMs }: { readonly member: string; readonly waitMs: number },
  { client, output, clock, options }: Context,
): Promise<ExitCode> {
  const deadline = clock.monotonic() + waitMs;
  let looksSafeSince: number | undefined;
  let noted: string | undefined;
  for (; ; await pause(clock, pollMs)) {
    const askedAt = clock.monotonic();
    const view = await viewCluster(client, options.endpoints);
    const mayWait = clock.monotonic() < deadline;
    // Nodes that are down may come back, but a wrong token stays wrong.
    if (!mayWait || (view.refusal ?? view.connectionError)) requireResponse(view, options);
    const name = nameOf(member, view);
    const since = looksSafeSince ?? askedAt;
    const agoMs = askedAt - since;
    const look = checkStop(view, name);
    looksSafeSince = look.isSafe ? since : undefined;
    const verdict = look.isSafe ? checkStop(view, name, agoMs) : look;
    const isProving = look.isSafe && agoMs < proofMsMax;
    if (verdict.isSafe || !(mayWait || isProving)) {
      const { isSafe: safe, reason } = verdict;
      await output.printResult(describe(name, verdict), { member: name, safe, reason });
      return safe ? exitCodes.done : exitCodes.checkFailed;
    }
    if (isProving || verdict.reason === noted) continue;
    noted = verdict.reason;
    output.note(`waiting: ${noted}`);
  }
}

/** Only a leader's list of members is known to be current. */
function nameOf(member: string, { leader }: ClusterView): string {
  return leader === undefined ? member : requireMember(leader, member).name;
}

function describe(name: string, { isSafe, reason }: StopVerdict): string {
  return `it is ${isSafe ? 'safe' : 'not safe'} to stop ${name}: ${reason}`;
}

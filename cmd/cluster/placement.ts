/** Actions of `cluster prefer-leader` and `cluster read-leases`. Both are safe to repeat. */
import { regionOf, type Placement } from '../../base/region.ts';
import type { ClusterMembers, MemberStatus } from '../../api/index.ts';
import {
  describeRoundTrip,
  findUnworkableTimeout,
  formatMs,
  geographyOf,
  viewCluster,
  writeCostOf,
} from '../../tools/doctor/index.ts';
import type { WriteCost } from '../../tools/doctor/index.ts';
import type { Context } from '../common/context.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { suggest } from '../../base/suggest.ts';
import { CommandError } from '../common/errors.ts';

export type PlacementOptions = { readonly dryRun: boolean; readonly force: boolean };

export async function preferLeader(
  context: Context,
  leaderRegions: readonly string[],
  options: PlacementOptions,
): Promise<ExitCode> {
  const members = await context.client.admin.members();
  if (!options.force) requireRegions(leaderRegions, await locate(context, members), 'voter');
  const outcome =
    leaderRegions.length === 0
      ? 'prefer no region for the leader'
      : `prefer the leader in ${leaderRegions.join(', then ')}`;
  const change = { leaderRegions };
  const lines = [
    options.dryRun ? `would ${outcome}` : `the cluster now ${outcome.replace('prefer', 'prefers')}`,
  ];
  return await setPlacement(context, { members, change, lines }, options);
}

/** Without regions, `off` means everywhere. */
export async function switchReadLeases(
  context: Context,
  { isOn, regions }: { readonly isOn: boolean; readonly regions: readonly string[] },
  options: PlacementOptions,
): Promise<ExitCode> {
  const view = isOn ? await viewCluster(context.client, context.options.endpoints) : undefined;
  const members = await context.client.admin.members();
  const before = members.membership.placement?.readLeaseRegions ?? [];
  // A mistyped `off` would otherwise succeed, and leave the leases on.
  const unknown = regions.filter((region) => !before.includes(region));
  if (!options.force) requireRegions(unknown, await locate(context, members), 'member');
  const readLeaseRegions = isOn
    ? [...before, ...unknown]
    : before.filter((region) => regions.length > 0 && !regions.includes(region));
  const state = readLeaseRegions.length === 0 ? 'off' : `on in ${readLeaseRegions.join(', ')}`;
  const headline = `read leases ${options.dryRun ? 'would be' : 'are'} ${state}`;
  const change = { readLeaseRegions };
  if (view === undefined)
    return await setPlacement(context, { members, change, lines: [headline] }, options);

  const geography = { ...geographyOf(view), readLeaseRegions };
  const unworkable = findUnworkableTimeout(geography);
  if (unworkable !== undefined) {
    const message = `${unworkable.problem}; restart the nodes one at a time with --election-timeout ${unworkable.workableMs}ms or more`;
    if (!options.force) {
      throw new CommandError(`${message}, or pass --force`, {
        exitCode: exitCodes.usage,
        code: 'ELECTION_TIMEOUT_TOO_SHORT',
      });
    }
    context.output.note(`warning: ${message}`);
  }
  const cost = writeCostOf(geography);
  const lines = [headline, ...describeCost(cost)];
  const json = {
    cost: {
      quorumMs: cost?.quorumMs ?? null,
      farthestHolder: cost?.farthestHolder ?? null,
      leaseMs: cost?.leaseMs ?? null,
    },
  };
  return await setPlacement(context, { members, change, lines, json }, options);
}

function describeCost(cost: WriteCost | undefined): readonly string[] {
  const { quorumMs, farthestHolder: farthest, unmeasured = [], leaseMs } = cost ?? {};
  const distance = farthest && `: ${describeRoundTrip(farthest)}`;
  const quorum = quorumMs === undefined ? '' : ` (a quorum takes ${formatMs(quorumMs)})`;
  return [
    `every write waits for the farthest lease holder${distance ?? ''}${quorum}`,
    ...(unmeasured.length === 0
      ? []
      : [`the round trip to ${unmeasured.join(', ')} is not measured yet, and may be longer`]),
    `a holder that dies delays writes once, for at most one lease${leaseMs === undefined ? '' : `: ${formatMs(leaseMs)}`}`,
  ];
}

type Plan = {
  readonly members: ClusterMembers;
  readonly change: Partial<Placement>;
  /** The result as text, and what its JSON has besides the placement. */
  readonly lines: readonly string[];
  readonly json?: object;
};

async function setPlacement(
  { client, output, onSending }: Context,
  { members: { membership }, change, lines, json }: Plan,
  { dryRun, force }: PlacementOptions,
): Promise<ExitCode> {
  if (dryRun) {
    const placement = {
      leaderRegions: [],
      readLeaseRegions: [],
      ...membership.placement,
      ...change,
    };
    await output.printResult(lines.join('\n'), { dryRun, ...placement, ...json });
    return exitCodes.done;
  }
  onSending('cluster');
  // The new list of lease regions builds on the old one, which another operator may have changed since (M-7).
  const basis = change.readLeaseRegions && { basedOn: membership.index };
  const { membershipIndex, placement } = await client.admin.setPlacement({
    ...change,
    ...basis,
    force,
  });
  await output.printResult(lines.join('\n'), { ok: true, membershipIndex, ...placement, ...json });
  return exitCodes.done;
}

/** The leader of a new cluster may not have recorded the regions yet. Until then, each node's own report counts. */
async function locate(
  { client, options }: Context,
  { members }: ClusterMembers,
): Promise<readonly MemberStatus[]> {
  if (members.some(({ region }) => region !== undefined)) return members;
  const view = await viewCluster(client, options.endpoints);
  return members.map((member) => {
    const own = view.members.find(({ status }) => status?.nodeId === member.id)?.status;
    return { ...member, region: regionOf(own) };
  });
}

function requireRegions(
  regions: readonly string[],
  members: readonly MemberStatus[],
  kind: 'voter' | 'member',
): void {
  const known = [
    ...new Set(members.filter(({ voter }) => voter || kind === 'member').map(regionOf)),
  ];
  const missing = regions.find((region) => !known.includes(region));
  if (missing === undefined) return;
  const hint = suggest(missing, known) || '.';
  throw new CommandError(
    `the region "${missing}" has no ${kind}${hint} The ${kind}s are in ${known.toSorted().join(', ')}; pass --force if one is about to join`,
    { exitCode: exitCodes.notFound, code: 'REGION_NOT_FOUND' },
  );
}

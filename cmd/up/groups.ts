/** The Raft groups of `up`: waiting until they have joined, and their lines of the first screen. */
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import type { ClusterView } from '../../tools/doctor/index.ts';
import type { NodePlan } from '../../tools/launcher/index.ts';
import { formatTable } from '../common/output.ts';
import { regionsOf } from './region-screen.ts';

const joinTimeoutMs = 60_000;
const pollMs = 100;

/** The nodes of one group. */
export type Group = readonly NodePlan[];

/** Returns the view of each group once all are ready, or once it is useless to wait. */
export async function awaitGroups(
  groups: readonly Group[],
  deps: {
    readonly view: (group: Group) => Promise<ClusterView>;
    readonly clock: Clock;
    readonly mustEnd: () => boolean;
  },
): Promise<readonly ClusterView[]> {
  const { clock } = deps;
  const deadline = clock.monotonic() + joinTimeoutMs;
  for (;;) {
    const views = await Promise.all(groups.map(deps.view));
    // A restored group is foreign until it is reconnected.
    const isDone = views.every(
      (view) => isReady(view) || (view.foreign ?? view.refusal) !== undefined,
    );
    if (isDone || deps.mustEnd() || clock.monotonic() > deadline) return views;
    await pause(clock, pollMs);
  }
}

function isReady({ leader, members }: ClusterView): boolean {
  const voters = members.filter(({ voter }) => voter);
  return (
    leader !== undefined &&
    voters.every(({ status }) => status !== undefined && status.health?.unready === undefined)
  );
}

export function describeGroups(
  groups: readonly Group[],
  views: readonly ClusterView[],
): readonly string[] {
  const hasRegions = regionsOf(groups.flat()).length > 0;
  const rows = groups.map((plans, at) => {
    const view = views[at];
    return [
      plans[0]?.group ?? '',
      plans.map(({ name }) => (name === view?.leader?.name ? `${name} (leader)` : name)).join(', '),
      ...(hasRegions ? [regionsOf(plans).join(', ')] : []),
      view !== undefined && isReady(view) ? 'yes' : 'no',
      plans[0]?.httpUrl ?? '',
    ];
  });
  const header = ['GROUP', 'NODES', ...(hasRegions ? ['REGIONS'] : []), 'READY', 'URL FOR DENO'];
  return formatTable(header, rows, { color: false })
    .split('\n')
    .map((line) => `  ${line}`);
}

/** The Raft groups of a local cluster. Pure. */
import { planCluster, portsOf } from './plan.ts';
import type { ClusterShape, NodePlan } from './plan.ts';
import { placeInRegions } from './regions.ts';

/** A group within one region need not outlast the loss of a region. */
const regionalNodesMax = 3;

/**
 * Returns the nodes of g1, g2, …. Names and ports continue across groups, so a further group changes no earlier one.
 * With regions, g1 spans them all, g2 lies in the second, g3 in the third, and so on in a circle.
 */
export function planGroups(
  { nodes, basePort, regions = [], groups = 1 }: ClusterShape,
  directory: string,
  flags: readonly string[] = [],
): readonly (readonly NodePlan[])[] {
  const planned: (readonly NodePlan[])[] = [];
  for (let number = 0; number < groups; number += 1) {
    const group = `g${number + 1}`;
    const first = planned[0]?.map(({ peerAddress }) => peerAddress).join(',');
    const joins = first === undefined ? [] : [`--group=${group}`, `--first-group=${first}`];
    const region = number === 0 ? undefined : regions[number % regions.length];
    const length = region === undefined ? nodes : Math.min(nodes, regionalNodesMax);
    const taken = planned.flat().length;
    const listeners = Array.from({ length }, (_, at) => ({ ports: portsOf(basePort, taken + at) }));
    const plans = planCluster(listeners, directory, [...flags, ...joins], taken + 1);
    const placed = placeInRegions(plans, region === undefined ? regions : [region]);
    planned.push(groups === 1 ? placed : placed.map((plan) => ({ ...plan, group })));
  }
  return planned;
}

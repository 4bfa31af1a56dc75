/** The metrics of a cluster of several Raft groups. With one, they have no series. */
import type { Metric } from '../../base/metrics.ts';
import { gauge, type Definition } from './node-sample.ts';

const heldStates = ['owned', 'leaving', 'sealed', 'departed', 'arriving', 'stale'] as const;

export const groupMetrics: readonly Definition[] = [
  gauge(
    'kvorum_group_info',
    "Always 1. The label is the state of this node's group.",
    ({ status }) =>
      status.directory?.groups
        .filter(({ name }) => name === status.group)
        .map(({ state }) => [{ state }, 1]),
  ),
  gauge(
    'kvorum_group_databases',
    'Databases that this group serves (owned, leaving) or has a copy of (sealed, departed, arriving, stale). Leader only.',
    ({ group }) =>
      group &&
      heldStates.map((state) => [
        { state },
        group.ownerships.filter((each) => each === state).length +
          (state === 'owned' ? group.settledCount : 0),
      ]),
  ),
  gauge(
    'kvorum_group_moves',
    'Moves from this group that have not ended. Leader only.',
    ({ group }) => group?.moves,
  ),
];

/** Without it, a query over the cluster would take one group's leader or backup for that of all. */
export function withGroupLabel(metric: Metric, group: string | undefined): Metric {
  if (group === undefined) return metric;
  const samples = metric.samples.map(({ labels, value }) => ({
    labels: { raft_group: group, ...labels },
    value,
  }));
  return { ...metric, samples };
}

import type { ClusterSnapshot, NodeView } from '../../server/cluster/types.ts';

type NodeStatus = { label: string; tone: 'ok' | 'warning' | 'danger' };

const byHealth: Readonly<Record<NodeView['health'], NodeStatus>> = {
  healthy: { label: 'Healthy', tone: 'ok' },
  'catching-up': { label: 'Catching up', tone: 'warning' },
  impaired: { label: 'Impaired', tone: 'warning' },
  'cut-off': { label: 'Cut off', tone: 'warning' },
  waiting: { label: 'Waiting', tone: 'warning' },
  unreachable: { label: 'Unreachable', tone: 'danger' },
};

/** Under `kvorum up` the console knows the cause, which says more than the symptom. */
export function statusOf(node: NodeView, { controls }: ClusterSnapshot): NodeStatus {
  const control = controls?.nodes.find(({ name }) => name === node.name);
  if (control?.process === 'killed') return { label: 'Killed', tone: 'danger' };
  if (control?.process === 'failed') return { label: 'Failed', tone: 'danger' };
  if (control?.process === 'paused') return { label: 'Paused', tone: 'warning' };
  if (control?.process === 'restarting') return { label: 'Restarting', tone: 'warning' };
  if (control?.isPartitioned === true) return { label: 'Partitioned', tone: 'warning' };
  if (controls?.isolatedRegions?.includes(node.region ?? '') === true) return byHealth['cut-off'];
  return byHealth[node.health];
}

export function roleOf({ role }: NodeView): string | undefined {
  return role === null ? undefined : role.charAt(0).toUpperCase() + role.slice(1);
}

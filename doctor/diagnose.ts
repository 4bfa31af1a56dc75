import type { ClusterView } from './cluster-view.ts';
import type { Diagnosis } from './finding.ts';

export function diagnose(view: ClusterView): Diagnosis {
  return { findings: [], unexamined: [{ what: 'everything', reason: `${view.members.length}` }] };
}

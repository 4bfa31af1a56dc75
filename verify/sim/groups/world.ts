/** What the parts of a run with groups share. */
import type { Cluster } from '../cluster.ts';
import type { Findings } from '../world/findings.ts';
import type { Counter } from './counts.ts';

export type World = {
  readonly seed: number;
  readonly cluster: Cluster;
  readonly findings: Findings;
  readonly count: (name: Counter) => void;
  /** Runs a task in the background. Its failure is a finding. */
  readonly spawn: (task: Promise<unknown>) => void;
};

export function nameOfGroup(group: number): string {
  return `g${group + 1}`;
}

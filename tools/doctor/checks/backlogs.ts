/** Finds the background tasks that stay behind. */
import { formatBytes } from '../../../base/format.ts';
import { taskUnits } from '../../../base/scheduler.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Finding } from '../finding.ts';
import { formatAge } from '../format.ts';
import { responding } from './nodes.ts';

/** A burst of work, as after an election, is no finding. */
const behindMsMax = 10_000;

/** A newer node may report tasks that this build does not know. */
const units: Readonly<Record<string, string>> = taskUnits;

export function checkBacklogs(view: ClusterView): readonly Finding[] {
  return responding(view).flatMap(({ name, status: { backlogs = [] } }) =>
    backlogs
      .filter(({ behindMs }) => behindMs >= behindMsMax)
      .map(({ task, amount, behindMs }): Finding => {
        const unit = units[task] ?? 'items';
        const size = unit === 'bytes' ? formatBytes(amount) : `${amount} ${unit}`;
        return {
          code: 'BACKLOG',
          severity: 'warning',
          nodes: [name],
          problem: `the background task "${task}" of ${name} has been behind for ${formatAge(behindMs)}, now by ${size}`,
          remedy:
            'Writes that add to it may be slowed. If it does not shrink, reduce them, or use a faster machine or a larger volume.',
          command: null,
          runbook: 'background-work-is-behind',
        };
      }),
  );
}

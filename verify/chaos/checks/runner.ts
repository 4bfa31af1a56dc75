/** Checks that the runner kept up. Its stalls excuse no outage: an overloaded run fails, and says so. */
import { formatSeconds } from '../../../base/format.ts';
import type { CheckResult } from '../record.ts';
import { stalledMsIn, stallMsMin } from '../stalls.ts';
import type { Stall } from '../stalls.ts';
import { callTimeoutMs } from '../workload/store.ts';
import { outageMsMax } from './availability.ts';

export function checkRunner(stalls: readonly Stall[]): CheckResult {
  let worst = { from: 0, ms: 0 };
  for (const { from } of stalls) {
    const ms = stalledMsIn(stalls, { from, to: from + outageMsMax });
    if (ms > worst.ms) worst = { from, ms };
  }
  const longest = (part: Stall['part']): string => {
    const ms = stalls
      .filter((stall) => stall.part === part)
      .reduce((most, { from, to }) => Math.max(most, to - from), 0);
    return `${part} ${ms === 0 ? `under ${stallMsMin}` : Math.round(ms)} ms`;
  };
  // Beyond this, calls can time out because of the runner alone.
  const passed = worst.ms <= callTimeoutMs;
  const text =
    `the runner stalled for at most ${formatSeconds(worst.ms)} in any ${formatSeconds(outageMsMax)} (limit ${formatSeconds(callTimeoutMs)}); ` +
    `peak event-loop delay: ${longest('workload')}, ${longest('proxies')}` +
    (passed
      ? ''
      : `; it was overloaded at ${formatSeconds(worst.from)}, so repeat the run on an idle machine or with fewer --clients`);
  return { name: 'runner in bounds', passed, text };
}

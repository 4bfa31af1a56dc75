/** Checks that no node uses unbounded memory or blocks its event loop. */
import type { CheckResult, FaultSpan, HealthSample } from '../record.ts';

const memoryMiBMax = 1024;
/** Generous, because nodes, clients and proxies share the cores. */
const delayMsMax = 3000;
/** A paused node shows the pause as event-loop delay in its next sample. */
const afterPauseMs = 3000;

export function checkHealth(
  samples: readonly HealthSample[],
  faults: readonly FaultSpan[],
): CheckResult {
  const pauses = faults.filter(({ kind, isPause }) => kind.endsWith('pause') || isPause === true);
  const isPaused = ({ at, node }: HealthSample): boolean =>
    pauses.some(
      ({ from, to, nodes }) => nodes.includes(node) && at >= from && at <= to + afterPauseMs,
    );
  const running = samples.filter((sample) => !isPaused(sample));
  const memory = running.reduce((most, { memoryMiB }) => Math.max(most, memoryMiB), 0);
  const delay = running.reduce((most, { eventLoopDelayMs }) => Math.max(most, eventLoopDelayMs), 0);
  return {
    name: 'nodes in bounds',
    passed: samples.length > 0 && memory <= memoryMiBMax && delay <= delayMsMax,
    text:
      `peak memory ${Math.round(memory)} MiB (limit ${memoryMiBMax} MiB), ` +
      `peak event-loop delay ${Math.round(delay)} ms (limit ${delayMsMax} ms)`,
  };
}

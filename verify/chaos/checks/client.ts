/** Checks that the Kvorum client hides faults from programs by failing over to another node. */
import { formatSeconds } from '../../../base/format.ts';
import { firstAfter } from '../outages.ts';
import type { Interval } from '../outages.ts';
import type { Calls, CallSample, CheckResult, FaultSpan } from '../record.ts';
import { callsWithQuorum } from './calls-with-quorum.ts';
import { formatCount } from './format.ts';

/** Applies to calls made while the cluster has a quorum. */
const failedShareMax = 0.001;
/** The longest that the `kill` fault, which runs alone, may delay a call. */
const localFailoverMsMax = 3000;
/** With regions, the election timeout is twice as long, and each step crosses the world. */
const regionalFailoverMsMax = 6000;
/** A call that starts up to this long after a kill counts as delayed by it. */
const afterKillMs = 500;

type RunEvents = {
  readonly faults: readonly FaultSpan[];
  /** The intervals without a quorum, in order. */
  readonly noQuorum: readonly Interval[];
  readonly hasRegions?: boolean;
};

export function checkClient(calls: Calls, events: RunEvents): CheckResult {
  const { faults, noQuorum, hasRegions = false } = events;
  const failoverMsMax = hasRegions ? regionalFailoverMsMax : localFailoverMsMax;
  const kills = faults.filter(({ kind, endedEarly }) => kind === 'kill' && endedEarly !== true);
  const killTimes = Float64Array.from(kills, ({ from }) => from).toSorted();
  let [count, failed, longestMs, failoverMs] = [0, 0, 0, 0];
  for (const call of callsWithQuorum(calls, noQuorum)) {
    if (call.transport !== 'client' || !isCall(call)) continue;
    const { at, tookMs, outcome } = call;
    const end = at + tookMs;
    count += 1;
    if (outcome !== 'done') failed += 1;
    longestMs = Math.max(longestMs, tookMs);
    const killedAt = killTimes[firstAfter(killTimes, end) - 1];
    // Counts only the time after the kill.
    if (killedAt !== undefined && at <= killedAt + afterKillMs) {
      failoverMs = Math.max(failoverMs, end - Math.max(at, killedAt));
    }
  }
  const failoverText =
    killTimes.length === 0
      ? ''
      : `; a leader kill delayed calls by at most ${formatSeconds(failoverMs)} (limit ${formatSeconds(failoverMsMax)})`;
  return {
    name: 'the client hides faults',
    passed: count > 0 && failed <= failedShareMax * count && failoverMs < failoverMsMax,
    text:
      `with a quorum, ${formatCount(failed)} of ${formatCount(count)} Kvorum client calls failed or had an unknown outcome ` +
      `(limit 1 in ${1 / failedShareMax}); the slowest took ${formatSeconds(longestMs)}${failoverText}`,
  };
}

/** A delivered change is recorded as a sample but is not a call. */
function isCall({ kind, outcome }: CallSample): boolean {
  return kind !== 'watch' || outcome !== 'done';
}

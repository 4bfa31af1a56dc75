/** Checks that every transport served clients whenever the cluster had a quorum. */
import { formatSeconds } from '../../../base/format.ts';
import { eachOutage, successesOf } from '../outages.ts';
import type { Interval } from '../outages.ts';
import type { Calls, CallSample, CheckResult } from '../record.ts';
import { stalledMsIn } from '../stalls.ts';
import type { Stall } from '../stalls.ts';
import { callsWithQuorum } from './calls-with-quorum.ts';

/** Every combination of transport and call kind that the workload uses. */
const callTypes = [
  { transport: 'grpc', kind: 'read' },
  { transport: 'grpc', kind: 'write' },
  { transport: 'client', kind: 'read' },
  { transport: 'client', kind: 'write' },
  { transport: 'client', kind: 'queue' },
  { transport: 'client', kind: 'watch' },
  { transport: 'kv-connect', kind: 'read' },
  { transport: 'kv-connect', kind: 'write' },
] as const;

/** Below the client's call timeout. Outages of up to 4.5 s occur on two busy cores. */
export const outageMsMax = 8000;

/** Raw gRPC calls fail while their node is down; KV Connect fails over. client.ts checks the Kvorum client. */
const failedShareMax = { grpc: 0.5, 'kv-connect': 0.1 } as const;

export type RunIntervals = {
  /** When the workload ran. */
  readonly load: Interval;
  /** The intervals without a quorum, in order. */
  readonly noQuorum: readonly Interval[];
  readonly stalls: readonly Stall[];
};

/** A stalled workload counts as an outage, whatever the cause. */
export function checkAvailability(
  calls: Calls,
  { load, noQuorum, stalls }: RunIntervals,
): CheckResult {
  const name = 'availability';
  const windows = [load.from, ...noQuorum.map(({ to }) => to)].map((from, at): Interval => ({
    from,
    to: noQuorum[at]?.from ?? load.to,
  }));
  let longest = { label: '', from: 0, ms: 0 };
  for (const { transport, kind } of callTypes) {
    const label = `${transport} ${kind}`;
    const successes = successesOf(
      calls,
      (call) => call.kind === kind && call.transport === transport,
    );
    if (successes === undefined || successes.completions.length === 0) {
      return { name, passed: false, text: `no call succeeded: ${label}` };
    }
    // A change reader stays on a partitioned node and catches up after the partition heals.
    if (kind === 'watch') continue;
    for (const window of windows) {
      eachOutage(successes, window, ({ from, to }) => {
        const ms = Math.min(to, window.to, load.to) - from;
        if (ms > longest.ms) longest = { label, from, ms };
      });
    }
  }
  const shares = failedShares(callsWithQuorum(calls, noQuorum));
  const isServed = shares.every(({ share, allowed }) => share <= allowed);
  const noQuorumMs = noQuorum.reduce((sum, { from, to }) => sum + to - from, 0);
  const stalledMs = stalledMsIn(stalls, { from: longest.from, to: longest.from + longest.ms });
  const text =
    `the longest outage with a quorum was ${formatSeconds(longest.ms)} (${longest.label}; limit ${formatSeconds(outageMsMax)}), ` +
    `at ${formatSeconds(longest.from)}, and the runner stalled for ${formatSeconds(stalledMs)} of it; ` +
    `failed calls: ${shares.map(describeShare).join(', ')}; time without a quorum: ${formatSeconds(noQuorumMs)}`;
  return { name, passed: longest.ms <= outageMsMax && isServed, text };
}

type FailedShare = { readonly transport: string; readonly share: number; readonly allowed: number };

function failedShares(calls: Iterable<CallSample>): readonly FailedShare[] {
  const counts = { grpc: { all: 0, failed: 0 }, 'kv-connect': { all: 0, failed: 0 } };
  for (const { transport, outcome } of calls) {
    if (transport === 'client') continue;
    counts[transport].all += 1;
    if (outcome !== 'done') counts[transport].failed += 1;
  }
  return (['grpc', 'kv-connect'] as const).map((transport) => {
    const { all, failed } = counts[transport];
    return { transport, share: failed / Math.max(1, all), allowed: failedShareMax[transport] };
  });
}

function describeShare({ transport, share, allowed }: FailedShare): string {
  return `${transport} ${percent(share)} (limit ${percent(allowed)})`;
}

function percent(share: number): string {
  return `${(100 * share).toFixed(0)} %`;
}

/** Formats the result of a run. */
import { describeCounts } from './groups/counts.ts';
import { replayLine } from './options.ts';
import type { RunResult } from './result.ts';
import type { RunStats } from './stats.ts';

/** Returns the violation, the last events and the replay command. `build` names the program's version and commit. */
export function describeFailure(result: RunResult, build: string): string {
  const { finding, options, lastLines } = result;
  if (finding === undefined) return `seed ${options.seed}: nothing was found`;
  return [
    `seed ${options.seed}, ${build}: ${finding.rule} is violated after ${seconds(finding.at)} s`,
    `  ${finding.message}`,
    '',
    'The last events (seconds, node, event):',
    ...lastLines,
    '',
    `Replay: ${replayLine(options)}`,
  ].join('\n');
}

/** Returns one line, and for a run with groups a table too. */
export function describeStats(stats: RunStats, counts?: RunResult['counts']): string {
  const start = `${hours(stats.simulatedMs)} simulated, ${stats.events} events, ${stats.injections} faults`;
  if (counts !== undefined) return `${start}, ${stats.crashes} crashes, ${describeCounts(counts)}`;
  return [
    start,
    `${stats.crashes} crashes, ${stats.elections} elections, ${stats.transfers} transfers`,
    `${stats.membershipChanges} membership changes, ${stats.snapshots} snapshots installed`,
    `${stats.logSkips} log skips, ${stats.logFallbacks} fallbacks to the log`,
    `${stats.committed} entries committed, ${stats.entriesExpired} entries expired`,
    `${stats.sessionRetries} session retries, ${stats.sessionRepeats} duplicates detected`,
    `${stats.sessionsExpired} rejected after expiry, ${stats.databases} databases`,
    `${stats.rangesDeleted} ranges deleted, ${stats.blobsRead} blobs read, ${stats.segmentsShipped} segments shipped`,
    `${stats.messagesDelivered} messages delivered, ${stats.messagesReleased} released, ${stats.commitsStreamed} commits streamed`,
    `${stats.indexesBuilt} indexes built, ${stats.buildsFailed} builds failed and ${stats.buildsResumed} resumed, ${stats.indexReads} index reads`,
    `${stats.transactionsCommitted} transactions committed, ${stats.transactionsValidated} transactions validated`,
    ...(stats.holderReads + stats.replicasRemoved > 0 ? describeRegions(stats) : []),
    `${stats.statesWatched} watched states, ${stats.viewsRead} views and ${stats.checked} operations checked`,
  ].join(', ');
}

function describeRegions(stats: RunStats): readonly string[] {
  return [
    `${stats.holderReads} holder reads at once and ${stats.holderWaits} after a wait, ${stats.pausedReads} reads paused`,
    `${stats.replicasRemoved} replicas removed, ${stats.neighborSnapshots} snapshots from a neighbor`,
  ];
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(3);
}

function hours(ms: number): string {
  return ms < 3_600_000 ? `${(ms / 1000).toFixed(0)} s` : `${(ms / 3_600_000).toFixed(1)} h`;
}

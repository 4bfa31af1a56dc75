/** Makes a follower need a snapshot, then kills it or the leader during the transfer. */
import { setTimeout as sleep } from 'node:timers/promises';
import { between, pick } from '../../sim/index.ts';
import type { ChaosCluster } from '../cluster/cluster.ts';
import { NodeStore } from '../workload/node-store.ts';
import { probeWrite } from '../workload/probes.ts';
import type { Fault } from './fault.ts';
import { logLines } from '../../../base/pinned-messages.ts';

/** Long, because a leader retains its log for 30 s after sending a snapshot. */
const stepMsMax = 60_000;
/** Slows the receiver's disk: the small snapshot would otherwise be installed before the kill. */
const diskDelayMs = 30;
/** About the duration of an install on that disk, so the kill can hit any step. */
const crashMsMax = 400;
/** Exceeds the leader's 20 MiB entry cache, from which it replicates even after log compaction. */
const filler = { commits: 30, sets: 12, valueBytes: 64_000 };
const writesPerPoll = 10;

export const crashInSnapshot: Fault = async ({ cluster, random, note }) => {
  await cluster.recovered(stepMsMax);
  const { node: leader } = await cluster.leader();
  const followers = cluster.nodes.filter((node) => node !== leader);
  const receiver = pick(random, followers);
  const victim = pick(random, [receiver, leader]);
  note(
    `${receiver.name} is down until it needs a snapshot, and ${victim.name} is killed during the transfer`,
    [...new Set([receiver.name, victim.name])],
  );
  await receiver.kill();
  try {
    await forceCompaction(cluster);
    const logs = cluster.nodes.map((node) => node.logFromNow());
    receiver.expectSnapshot();
    receiver.conditions = { diskDelayMs };
    receiver.start();
    await cluster.until(
      'a snapshot to be sent',
      stepMsMax,
      () => logs.some((read) => read().includes(`"${logLines.sendingSnapshot}"`)) || undefined,
    );
    await sleep(between(random, 0, crashMsMax));
    await victim.kill();
  } finally {
    receiver.conditions = { diskDelayMs: 0 };
    receiver.start();
    victim.start();
  }
  await cluster.recovered(stepMsMax);
};

/** Writes until no running node has the current last entry or its successor, in memory or on disk. */
async function forceCompaction(cluster: ChaosCluster): Promise<void> {
  const { node, status } = await cluster.leader();
  const store = new NodeStore(cluster.endpoints[cluster.nodes.indexOf(node)] ?? '', cluster.token);
  const set = { kind: 'set', key: 'filler', value: 'x'.repeat(filler.valueBytes) } as const;
  const write = { checks: [], mutations: Array.from({ length: filler.sets }, () => set) };
  try {
    for (let commit = 0; commit < filler.commits; commit += 1) {
      await cluster.until(
        'a large write',
        stepMsMax,
        async () => (await store.atomic(write)).kind === 'committed' || undefined,
      );
    }
    await cluster.until('log compaction', stepMsMax, async () => {
      // A group that the moving databases have left gets too few entries otherwise.
      await Promise.all(
        Array.from({ length: writesPerPoll }, async () => await store.atomic(probeWrite)),
      );
      const bases = (await cluster.statuses()).map((each) => each.status.logBaseIndex ?? 0);
      return (bases.length > 0 && Math.min(...bases) > status.lastIndex) || undefined;
    });
  } finally {
    store.close();
  }
}

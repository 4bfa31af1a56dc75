/** Measures writes while all disks are slow, and while one is, on Kvorum and etcd side by side. Fails if a target is missed. */
import { Command, Option } from 'commander';

import { median, print, progress, reportTargets } from '../../lib/report.ts';
import { integer } from '../../lib/runner.ts';
import type { ClusterName } from '../cluster.ts';
import { etcdVersion } from '../etcd-nodes.ts';
import { buildSlowSync, electionTimeoutMs, GrayCluster } from '../gray/gray-cluster.ts';
import { checkTargets, formatResults, grayCases } from '../gray/report.ts';
import type { GrayCase, GrayResult } from '../gray/report.ts';
import { Processes } from '../processes.ts';

const allSyncMs = 0.6 * electionTimeoutMs;
const slowdown = 50;
const adaptMs = 20 * electionTimeoutMs;
const measureMs = 6000;
const perSecond = 30;
/** Cold nodes would make the normal time too long, and so the ratio too good. */
const warmup = { perSecond: 300, durationMs: 10_000, restMs: 2000 };

type Options = {
  readonly cases: readonly GrayCase[];
  readonly syncMs: number;
  readonly basePort?: number;
  readonly etcd: boolean;
};

async function main(options: Options): Promise<void> {
  if (options.etcd) progress(`etcd ${etcdVersion()}`);
  const results: GrayResult[] = [];
  for (const slow of options.cases) {
    progress(`slow disk: ${slow}`);
    await using processes = new Processes();
    const slowSync = processes.folder('slow-sync');
    buildSlowSync(slowSync);
    // etcd has no read leases.
    const names: readonly ClusterName[] =
      options.etcd && slow !== 'holder' ? ['kvorum', 'etcd'] : ['kvorum'];
    const runs = names.map(async (name) => {
      await using cluster = new GrayCluster(name, { ...options, processes, slowSync });
      return await measure(cluster, slow, options.syncMs);
    });
    results.push(...(await Promise.all(runs)));
  }
  print(`${formatResults(results)}\n`);
  reportTargets(checkTargets(results));
}

async function measure(cluster: GrayCluster, slow: GrayCase, syncMs: number): Promise<GrayResult> {
  const database = cluster.nodes.name;
  cluster.setSyncMs(syncMs);
  await Promise.all([cluster.find('leader'), cluster.term()]);
  await cluster.write(warmup.perSecond, warmup.durationMs);
  if (slow === 'holder') await cluster.enableReadLeases();
  await cluster.write(perSecond, warmup.restMs);
  const normalMs = median(await cluster.write(perSecond, measureMs)) ?? Infinity;
  if (normalMs === Infinity) throw new Error(`most puts to ${database} fail without a fault`);

  const term = await cluster.term();
  if (slow === 'all') cluster.setSyncMs(allSyncMs);
  else cluster.setSyncMs(slowdown * syncMs, [await cluster.find(slow)]);
  const early = await cluster.write(perSecond, adaptMs);
  const late = await cluster.write(perSecond, measureMs);
  cluster.setSyncMs(syncMs);
  const elections = (await cluster.term()) - term;

  const slowMs = median(late) ?? Infinity;
  if (slow === 'all' && slowMs < allSyncMs)
    throw new Error(`the delay missed the syncs of ${database}`);
  const times = [...early, ...late];
  const failed = times.filter((ms) => ms === Infinity).length;
  return { slow, database, normalMs, slowMs, elections, writes: times.length, failed };
}

export const command = new Command()
  .addOption(
    new Option('--cases <names...>', 'whose disk is slow').choices(grayCases).default(grayCases),
  )
  .option('--sync-ms <n>', 'time added to every sync of a normal disk', integer(1, 100), 2)
  .option('--base-port <port>', 'the first of about 750 ports', integer(1024, 64_000))
  .option('--no-etcd', 'leave out the comparison with etcd')
  .action(main);

/** Samples the nodes into the quarters' statistics and `samples.ndjson`, and prints the progress lines. */
import { appendFile, readdir, readFile, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodePlan } from '../../../tools/launcher/index.ts';
import { targetOf } from './backup.ts';
import type { Series } from './checks.ts';
import type { Cluster } from './cluster.ts';
import type { Expiries } from './expiries.ts';
import type { Run } from './run.ts';
import { megabytesIn } from './volumes.ts';

const sampleMs = 2000;
const progressMs = 30_000;
const targetMegabytesMax = 20_000;

export async function sampleNodes(run: Run, cluster: Cluster, expiries: Expiries): Promise<void> {
  let printedMs = 0;
  for (let isLast = false; !isLast;) {
    await run.sleepUntil((Math.floor(run.elapsedMs / sampleMs + 0.1) + 1) * sampleMs);
    const samples = await Promise.all(cluster.nodes.map((node) => sampleNode(run, cluster, node)));
    const { elapsedMs } = run;
    isLast = run.isOver();
    if (!isLast && Math.floor(elapsedMs / progressMs) === Math.floor(printedMs / progressMs))
      continue;
    const rates = formatRates(run, (elapsedMs - printedMs) / 1000);
    const expiry = `worst expiry ${expiries.recentWorstMs} ms`;
    printedMs = elapsedMs;
    expiries.recentWorstMs = 0;
    run.resetRecent();
    const nodes = await Promise.all(
      cluster.nodes.map((node, at) => formatNode(node, samples[at] ?? {})),
    );
    const target = await megabytesIn(targetOf(run));
    run.log(
      [rates, ...nodes, formatBacklogs(samples), expiry, `backup ${short(target)} MB`].join(' | '),
    );
    if (target > targetMegabytesMax) run.abortOn([`the backup exceeds ${targetMegabytesMax} MB`]);
  }
}

async function sampleNode(run: Run, cluster: Cluster, node: NodePlan): Promise<Series> {
  const { blocks, bfree, bsize } = await statfs(node.directory);
  const sample: Record<string, number> = { 'disk MB': ((blocks - bfree) * bsize) / 1e6 };
  // A node that is down has no such files.
  const proc = `/proc/${cluster.pidOf(node)}`;
  const rss = /VmRSS:\s*(\d+)/.exec(await readFile(`${proc}/status`, 'utf8').catch(() => ''));
  const descriptors = await readdir(`${proc}/fd`).catch(() => []);
  const schedule = await readFile(`${proc}/schedstat`, 'utf8').catch(() => '');
  const [runMs, waitMs] = Array.from(schedule.match(/\d+/g) ?? [], (ns) =>
    Math.round(Number(ns) / 1e6),
  );
  if (rss !== null) sample['rss MB'] = (Number(rss[1]) * 1024) / 1e6;
  if (descriptors.length > 0) sample['descriptors'] = descriptors.length;
  const metrics = await cluster.scrape(node);
  for (const [series, value] of Object.entries(metrics)) {
    const [, ratio, task] = /^kvorum_backlog(_ratio)?\{task="([^"]+)"\}$/.exec(series) ?? [];
    if (task !== undefined) sample[`${ratio === undefined ? 'backlog' : 'ratio'} ${task}`] = value;
  }
  for (const [name, value] of Object.entries(sample))
    run.quarter?.addGauge(`${node.name} ${name}`, value);
  const line = {
    elapsedMs: Math.round(run.elapsedMs),
    node: node.name,
    term: metrics['kvorum_raft_term'],
    isLeader: metrics['kvorum_raft_role{role="leader"}'],
    watchers: metrics['kvorum_watchers{type="keys"}'],
    unapplied: metrics['kvorum_raft_unapplied_entries'],
    // The main thread's time on a core, and in the queue for a core, since the node started.
    runMs,
    waitMs,
    walBytes: metrics['kvorum_wal_size_bytes'],
    diskLow: metrics['kvorum_disk_low'],
    ...sample,
  };
  await appendFile(join(run.directory, 'samples.ndjson'), `${JSON.stringify(line)}\n`);
  return sample;
}

function formatRates(run: Run, seconds: number): string {
  const latencies = run.recent.summary();
  const rates = [...run.counts].map(([name, count]) => {
    const p99 = latencies[`p99 ms ${name}`];
    return `${name} ${short(count / seconds)}${p99 === undefined ? '' : ` (${short(p99)})`}`;
  });
  return `items/s (p99 ms): ${rates.toSorted().join(', ')}`;
}

async function formatNode({ name, directory }: NodePlan, sample: Series): Promise<string> {
  const folders: string[] = [];
  for (const folder of await readdir(directory)) {
    const size = await megabytesIn(join(directory, folder));
    if (size >= 1) folders.push(`${folder} ${short(size)}`);
  }
  return `${name} disk ${short(sample['disk MB'])} MB (${folders.join(', ')}) rss ${short(sample['rss MB'])} fds ${short(sample['descriptors'])}`;
}

/** Shows each task's worst node. */
function formatBacklogs(samples: readonly Series[]): string {
  const worst = (name: string): number => Math.max(...samples.map((sample) => sample[name] ?? 0));
  const tasks = [...new Set(samples.flatMap((sample) => Object.keys(sample)))]
    .flatMap((name) => /^backlog (.+)/.exec(name)?.[1] ?? [])
    .map(
      (task) =>
        `${task} ${short(worst(`backlog ${task}`))} (${short(100 * worst(`ratio ${task}`))}%)`,
    );
  return `backlogs: ${tasks.join(', ') || 'no gauges'}`;
}

export function short(value: number | undefined): string {
  if (value === undefined) return '–';
  return String(value >= 10 ? Math.round(value) : Number(value.toPrecision(2)));
}

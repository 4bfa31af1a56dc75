/**
 * Compares the JSON API with etcd's JSON gateway: three nodes of each, strong gets, puts and lists of objects of 100 bytes,
 * over HTTP/1.1 connections to all nodes. Kvorum converts each value; etcd stores the text as opaque bytes.
 */
import { writeFileSync } from 'node:fs';

import { Command } from 'commander';

import { waitFor } from '../../../tools/launcher/index.ts';
import { median, print, progress, reportTargets, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster, type ClusterName } from '../cluster.ts';
import { drive } from '../load/http1-load.ts';
import { cpuUs, Processes } from '../processes.ts';

const keyCount = 10_000;
const pageSize = 20;
const ratioMin = 1.5;
const token = 'the-token-of-the-benchmark';
const value = JSON.stringify({
  name: 'Ada Lovelace',
  credits: 10,
  tags: ['a', 'b'],
  note: 'x'.repeat(37),
});
const workloads = ['get', 'list', 'put'] as const;

type Workload = (typeof workloads)[number];
type Options = {
  rounds: number;
  duration: number;
  warmup: number;
  callers: number;
  basePort: number;
};

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const keyOf = (at: number): string => `users/u${String(at).padStart(5, '0')}`;

function requestOf(name: ClusterName, workload: Workload, at: number): string {
  const key = keyOf(at);
  const isPut = workload === 'put';
  const isList = workload === 'list';
  const range = isList && { range_end: base64(keyOf(at + pageSize)) };
  const path = isList ? `list/users?start=${key}&limit=${pageSize}` : `keys/${key}`;
  const [start, body] =
    name === 'etcd'
      ? [
          `POST /v3/kv/${isPut ? 'put' : 'range'} HTTP/1.1`,
          JSON.stringify({ key: base64(key), value: isPut ? base64(value) : undefined, ...range }),
        ]
      : [
          `${isPut ? 'PUT' : 'GET'} /v2/json/${path} HTTP/1.1\r\nAuthorization: Bearer ${token}`,
          isPut ? value : '',
        ];
  return `${start}\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
}

/** Uses every key at least once, and runs for at least `ms`. */
async function load(
  cluster: BenchCluster,
  workload: Workload,
  callers: number,
  ms: number,
): Promise<{ perSecond: number; us: number }> {
  const { name, pids } = cluster;
  const addresses = name === 'etcd' ? cluster.endpoints : cluster.httpUrls;
  const requests = Array.from({ length: keyCount }, (_, at) => requestOf(name, workload, at));
  const [startMs, startUs] = [performance.now(), cpuUs(pids)];
  let count = 0;
  // The stride is a prime, so the keys are scattered.
  const next = (): string | undefined =>
    count < keyCount || performance.now() < startMs + ms
      ? requests[(count++ * 7919) % keyCount]
      : undefined;
  await Promise.all(
    Array.from({ length: callers }, (_, at) => drive(addresses[at % addresses.length] ?? '', next)),
  );
  return {
    perSecond: Math.round((count * 1000) / (performance.now() - startMs)),
    us: Math.round((cpuUs(pids) - startUs) / count),
  };
}

async function main({ rounds, duration: ms, warmup, callers, basePort }: Options): Promise<void> {
  await using processes = new Processes();
  writeFileSync(processes.folder('token'), token, { mode: 0o600 });
  const options = { processes, basePort, flags: [`--token-file=${processes.folder('token')}`] };
  const clusters = [new BenchCluster('etcd', options), new BenchCluster('kvorum', options)];
  for (const cluster of clusters) {
    await cluster.findLeader();
    for (const url of cluster.httpUrls) {
      const headers = { authorization: `Bearer ${token}` };
      await waitFor(url, () =>
        fetch(`${url}/v2/json/list`, { headers }).then(
          ({ ok }) => ok || undefined,
          () => undefined,
        ),
      );
    }
    await load(cluster, 'put', callers, 0);
  }
  const rows = [];
  const targets = [];
  for (const workload of workloads) {
    const runs: { name: ClusterName; perSecond: number; us: number }[] = [];
    for (let round = 0; round < rounds; round += 1) {
      for (const cluster of clusters) {
        if (round === 0) await load(cluster, workload, callers, warmup);
        const run = { name: cluster.name, ...(await load(cluster, workload, callers, ms)) };
        progress(`${run.name} ${workload}: ${run.perSecond}/s, ${run.us} µs CPU`);
        runs.push(run);
      }
    }
    const of = (name: ClusterName, field: 'perSecond' | 'us'): number =>
      median(runs.filter((run) => run.name === name).map((run) => run[field])) ?? Number.NaN;
    const ratio = of('kvorum', 'perSecond') / of('etcd', 'perSecond');
    rows.push([
      workload,
      of('kvorum', 'perSecond'),
      of('etcd', 'perSecond'),
      ratio.toFixed(2),
      of('kvorum', 'us'),
      of('etcd', 'us'),
    ]);
    targets.push({
      text: `${workload}: at least ${ratioMin} times etcd`,
      isMet: ratio >= ratioMin,
    });
  }
  print(table(['Workload', 'Kvorum /s', 'etcd /s', 'Ratio', 'Kvorum µs CPU', 'etcd µs CPU'], rows));
  reportTargets(targets);
}

export const command = new Command()
  .option('--rounds <n>', 'runs of each workload on each cluster', integer(), 3)
  .option('--duration <time>', 'measured time of a run', duration, 5000)
  .option('--warmup <time>', 'load before the first run of each workload', duration, 15_000)
  .option('--callers <n>', 'connections, each with one request at a time', integer(), 64)
  .option('--base-port <port>', 'start of the range of about 750 ports to use', integer(), 23_790)
  .action(main);

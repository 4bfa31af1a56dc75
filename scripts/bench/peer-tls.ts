/** Measures peer encryption: two Kvorum clusters, one with a cluster secret, take the same load in turns. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';

import { median, progress, sum, table } from '../lib/report.ts';
import type { Case } from './cases.ts';
import type { Run } from './comparison.ts';
import { MeasuredCluster } from './measured-cluster.ts';
import { Processes } from './processes.ts';

const warmupMs = { first: 5000, later: 2000 };
/** Beyond the ports of three nodes. */
const secondClusterOffset = 100;

/** Returns the medians and their ratio, as Markdown. */
export async function comparePeerTls(
  plan: { readonly cases: readonly Case[]; readonly rounds: number; readonly durationMs: number },
  { keys, basePort }: { readonly keys: number; readonly basePort: number },
): Promise<string> {
  await using processes = new Processes();
  const secretFile = processes.folder('cluster-secret');
  writeFileSync(secretFile, randomBytes(32).toString('base64url'));
  const withTls = {
    basePort: basePort + secondClusterOffset,
    flags: [`--cluster-secret-file=${secretFile}`],
  };
  const clusters = {
    clear: await MeasuredCluster.start('kvorum', { processes, keys, basePort }),
    tls: await MeasuredCluster.start('kvorum', { processes, keys, ...withTls }),
  };
  const rows = [];
  for (const { workload, concurrency } of plan.cases) {
    const runs: Record<keyof typeof clusters, Run[]> = { clear: [], tls: [] };
    for (let round = 0; round < plan.rounds; round++) {
      // The order alternates, so that drift favours neither.
      for (const name of round % 2 === 0
        ? (['clear', 'tls'] as const)
        : (['tls', 'clear'] as const)) {
        const time = {
          warmupMs: round === 0 ? warmupMs.first : warmupMs.later,
          durationMs: plan.durationMs,
        };
        const run = await clusters[name].measure('kvorum', { workload, concurrency }, time);
        await clusters[name].quiesce();
        runs[name].push(run);
        progress(
          `${name} ${workload} ${concurrency}: ${run.perSecond}/s, ${run.serverCpuUs} µs CPU`,
        );
      }
    }
    const [clear, tls] = [summarize(runs.clear), summarize(runs.tls)];
    const ratio = (tls.perSecond / clear.perSecond).toFixed(2);
    rows.push([
      workload,
      concurrency,
      clear.perSecond,
      tls.perSecond,
      ratio,
      clear.cpuUs,
      tls.cpuUs,
      clear.errors + tls.errors,
    ]);
  }
  const rates = ['clear text /s', 'TLS /s', 'ratio'];
  return table(
    ['workload', 'callers', ...rates, 'clear text CPU µs/op', 'TLS CPU µs/op', 'errors'],
    rows,
  );
}

function summarize(
  runs: readonly Run[],
): Readonly<Record<'perSecond' | 'cpuUs' | 'errors', number>> {
  return {
    perSecond: median(runs.map((run) => run.perSecond)) ?? Number.NaN,
    cpuUs: median(runs.map((run) => run.serverCpuUs)) ?? Number.NaN,
    errors: sum(runs.flatMap((run) => Object.values(run.errors))),
  };
}

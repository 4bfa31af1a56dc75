/** Chaos with several groups: databases move continually under load, and faults are aimed at each phase of a move. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { describeUsedPorts } from '../../cmd/up/used-ports.ts';
import { createDatabase } from '../../scripts/lib/databases.ts';
import { fail, print } from '../../scripts/lib/report.ts';
import { duration, integer, randomSeed } from '../../scripts/lib/runner.ts';
import { planGroups, poll } from '../../tools/launcher/index.ts';
import { verdictOf } from '../../verify/chaos/index.ts';
import type { CallSample, CheckResult } from '../../verify/chaos/record.ts';
import { rotations, runCheck } from '../../verify/chaos/workload/workload.ts';
import { streamOf } from '../../verify/sim/index.ts';
import { findUnfinished, resultOf } from './groups/checks.ts';
import { GroupsCluster } from './groups/cluster.ts';
import { injectFaults, phases } from './groups/faults.ts';
import { Mover } from './groups/mover.ts';
import { startClients } from './groups/workload.ts';

type Options = Readonly<
  Record<'duration' | 'seed' | 'groups' | 'nodes' | 'databases' | 'basePort', number>
>;

/** Longer than the longest pause between the attempts of a move. */
const restMsMax = 120_000;

export const command = new Command()
  .option('--duration <time>', 'how long to inject faults', duration, 120_000)
  .option('--seed <n>', 'random seed', integer(0), randomSeed())
  .option('--groups <n>', 'Raft groups', integer(2, 5), 3)
  .option('--nodes <n>', 'nodes in each group', integer(1, 5), 3)
  .option('--databases <n>', 'databases, each with its own clients', integer(1, 20), 3)
  .option('--base-port <port>', 'first port of the first node', integer(1024, 65_000), 9512)
  .action(async (options: Options) => {
    const directory = mkdtempSync(join(tmpdir(), 'kvorum-groups-'));
    print(`seed ${options.seed}; a failure leaves logs, data and histories in ${directory}`);
    const checks = await run(options, directory);
    for (const { name, passed, text, drawing } of checks) {
      print(`  ${passed ? '✔' : '✘'} ${name}: ${text}`);
      if (drawing !== undefined) print(drawing);
    }
    const { passed, text } = verdictOf(checks);
    (passed ? print : fail)(text);
    if (passed) rmSync(directory, { recursive: true });
  });

async function run(options: Options, directory: string): Promise<readonly CheckResult[]> {
  const { seed } = options;
  // A node that was down soon needs a snapshot.
  const planned = planGroups(options, directory, ['--compact-after=1000']);
  const used = await describeUsedPorts(planned.flat().flatMap(({ ports }) => ports));
  if (used !== undefined) throw new Error(used);
  await using cluster = new GroupsCluster(planned, directory, seed);
  await cluster.start();
  const calls = { done: 0, failed: 0, unknown: 0 };
  const onCall = ({ outcome }: CallSample): void => void (calls[outcome] += 1);
  const parts = [];
  for (let number = 1; number <= options.databases; number += 1) {
    const group = `g${1 + (number % options.groups)}`;
    const { name, id, token } = await createDatabase(cluster.admin, `db${number}`, group);
    const oneOfEach = planned.flatMap((plans) => plans[number % plans.length] ?? []);
    const plans = rotations(oneOfEach)[number % options.groups] ?? [];
    const clients = await startClients({
      plans,
      token,
      seed: seed + number,
      onCall,
      now: () => performance.now(),
    });
    parts.push({
      name,
      clients,
      mover: new Mover(cluster, { name, id, number, group }, streamOf(seed, name)),
    });
  }
  const movers = parts.map(({ mover }) => mover);
  const checks = [await runCheck('faults', runFaults(cluster, movers, options))];
  await Promise.all(parts.flatMap(({ clients, mover }) => [clients.stop(), mover.stop()]));
  print(
    `${calls.done} calls succeeded, ${calls.failed} failed, and ${calls.unknown} had an unknown outcome`,
  );
  checks.push(await runCheck('moves end', checkRest(cluster)));
  for (const { name, clients, mover } of parts) {
    for (const check of [...(await clients.check()), mover.owners.result()])
      checks.push({ ...check, name: `${name}, ${check.name}` });
    for (const { space, history } of clients.histories)
      writeFileSync(join(directory, `${name}-${space}.json.gz`), history);
  }
  return [
    ...checks,
    resultOf('no exits', cluster.exits, [cluster.nodes.length, 'nodes ended only when killed']),
  ];
}

async function runFaults(
  cluster: GroupsCluster,
  movers: readonly Mover[],
  options: Options,
): Promise<CheckResult> {
  const random = streamOf(options.seed, 'faults');
  const hit = await injectFaults(cluster, movers, {
    random,
    signal: AbortSignal.timeout(options.duration),
  });
  const counts = [...new Set(phases)].map(
    (phase) => `${hit.filter((each) => each === phase).length} ${phase}`,
  );
  const missed = [...new Set(phases)]
    .filter((phase) => !hit.includes(phase))
    .map((phase) => `no fault hit the phase "${phase}"`);
  return resultOf('faults', missed, [hit.length, `healed: ${counts.join(', ')}`]);
}

async function checkRest(cluster: GroupsCluster): Promise<CheckResult> {
  let findings: readonly string[] = [];
  const check = async (): Promise<true | undefined> => {
    findings = findUnfinished(await cluster.admin.groups.list());
    return findings.length === 0 || undefined;
  };
  await poll(check, { timeoutMs: restMsMax, intervalMs: 500 });
  await cluster.awaitReady();
  return resultOf('moves end', findings, [
    cluster.groups.length,
    'groups are ready, with no move and no copy left',
  ]);
}

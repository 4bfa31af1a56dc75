import { expect, test } from 'vitest';
import { Cluster } from '../../../verify/sim/cluster.ts';
import { operatorFaults } from '../../../verify/sim/faults/operator-faults.ts';
import { noProbe } from '../../../verify/sim/node/probe.ts';
import { drawPlan } from '../../../verify/sim/plan.ts';
import { streamOf } from '../../../verify/sim/seeded-random.ts';
import { Findings } from '../../../verify/sim/world/findings.ts';
import { Scheduler } from '../../../verify/sim/world/scheduler.ts';
import { Trace } from '../../../verify/sim/world/trace.ts';

/** Three hosts whose nodes have not started yet, and a spare host. */
async function bootstrapped() {
  const scheduler = new Scheduler();
  const findings = new Findings(() => scheduler.now);
  const node = {
    ...drawPlan(1).node,
    raftTransport: 'streams',
    replaceDeadAfterMs: undefined,
  } as const;
  const cluster = new Cluster(
    { seed: 1, clockRates: [1, 1, 1, 1], initialCount: 3, upgradeAtMs: 0, node },
    { scheduler, findings, trace: new Trace(), probe: noProbe },
  );
  const run = async (): Promise<void> =>
    await scheduler.run(
      scheduler.now + 3000,
      () => undefined,
      () => false,
    );
  await cluster.bootstrap();
  return { cluster, findings, run };
}

test('a node restored from a backup after a wipe does not count as wiped', async () => {
  const { cluster, findings, run } = await bootstrapped();
  const [host] = cluster.hosts;
  if (host === undefined) throw new Error('there is no host');
  const { disk } = host;
  const image = new Map(
    disk.paths().map((path) => [path, disk.contents(path) ?? new Uint8Array()]),
  );
  for (const each of cluster.hosts) cluster.start(each);
  await run();
  cluster.crash(host, 'process crash', 0);
  cluster.start(host);
  await run();
  cluster.wipe(host, []);
  await run();
  cluster.restore(host, image);
  await run();
  expect(findings.first).toBeUndefined();
});

test('a node with a damaged log does not restart once an operator replaces it', async () => {
  const { cluster, findings, run } = await bootstrapped();
  for (const each of cluster.hosts) cluster.start(each);
  await run();
  const [host] = cluster.hosts;
  cluster.crash(host, 'process crash', 0);
  cluster.noteLogDamage(host);

  const replace = operatorFaults.find(({ name }) => name === 'replace');
  const context = { cluster, random: streamOf(1, 'fault'), hasEnded: () => false };
  expect(replace.inject(context)).toBe('n4 joins to replace n1, which is lost permanently');
  cluster.restartAfterLogDamage(host);
  await run();

  expect(host.isAlive).toBe(false);
  expect(findings.first).toBeUndefined();
});

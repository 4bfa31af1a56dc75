import { expect, test } from 'vitest';
import { asLogIndex } from '../../../../base/brand.ts';
import { TestCluster, waitFor } from '../../../support/cluster/cluster-process.ts';
import { adminOf, waitForVoters, Writers } from '../../../support/cluster/membership.ts';
import { Stopwatch } from '../../../support/stopwatch.ts';

test('a removed leader that keeps running delays no client', async () => {
  await using cluster = await TestCluster.start();
  await using stopwatch = new Stopwatch();
  const leader = await cluster.waitForLeader();
  const others = cluster.nodes.filter((node) => node !== leader);
  const writers = new Writers([leader, ...others], 4);
  const admin = adminOf(cluster);
  const change = { kind: 'remove', member: leader.name } as const;
  await admin.changeMembership({ change, basedOn: asLogIndex(0), force: false });
  admin.close();
  await waitForVoters(
    cluster,
    others.map(({ name }) => name),
  );
  const late = new Writers([leader, ...others], 1);
  await waitFor('a write', () => (late.writes > 0 ? true : undefined));
  for (const each of [writers, late]) {
    await each.stop();
    expect(each.errors).toEqual([]);
    expect(each.calls.filter(({ from, to }) => stopwatch.elapsed(from, to) >= 1500)).toEqual([]);
  }
});

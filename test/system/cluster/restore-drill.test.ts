/** Follows "All groups are lost" in the runbook, with the commands that it prints. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { readData, writeData } from '../../support/cluster/drill-data.ts';
import { drill } from '../../support/cluster/drill.ts';
import { GroupCluster } from '../../support/cluster/group-cluster.ts';

const groups = ['g1', 'g2', 'g3'];
const blob = Buffer.alloc(900_000, 7);

/** Resolves once the group's backup has the write. */
async function write(cluster: GroupCluster, group: string, value: string) {
  const { endpoint } = cluster.node(group);
  await using kv = await openKv({ endpoints: [endpoint], database: `in-${group}` });
  await kv.setBlob(['blob', value], blob);
  await kv.set(['state'], value);
  // A second write, so that a backup which passes this index has the first.
  const { commitIndex } = await cluster.client(group).status(endpoint);
  await kv.delete(['marker']);
  const isShipped = async () => {
    const { backup } = await cluster.client(group).status(endpoint);
    return (backup?.restorable?.index ?? 0) > commitIndex || undefined;
  };
  await waitFor(`the backup of ${group}`, isShipped, 40_000, 100);
}

test('three groups, one of them idle, are restored to one moment on new machines', async () => {
  await using old = await GroupCluster.start(3);
  const target = join(old.group('g1').directory, 'backups/');
  for (const group of groups) await old.createDatabase(`in-${group}`, group);
  for (const group of groups) await writeData(old.node(group), `in-${group}`, 'first');
  await old
    .client()
    .continuousBackup.start({ target, everyMs: 3_600_000, keepMs: 3_600_000, recipients: [] });
  await Promise.all(groups.map(async (group) => await write(old, group, 'kept')));
  const expected = await readData(old.node('g1'));
  const at = new Date().toISOString();
  await Promise.all(['g1', 'g3'].map(async (group) => await write(old, group, 'too late')));

  await using g1 = await TestCluster.prepare(1);
  const joining = (group: string) => ({
    nodeOptions: [`--group=${group}`, `--first-group=${g1.node('n1').peerAddress}`],
  });
  await using g2 = await TestCluster.prepare(1, joining('g2'));
  await using g3 = await TestCluster.prepare(1, joining('g3'));
  await Promise.all(groups.map(async (group) => await old.kill(group)));

  const { endpoint } = g1.node('n1');
  const variables: Record<string, string> = { BACKUPS: target, AT: at };
  for (const [name, group] of Object.entries({ G1: g1, G2: g2, G3: g3 })) {
    variables[`${name}_DATA`] = group.node('n1').dataDirectory;
    variables[`${name}_PEER`] = group.node('n1').peerAddress;
  }
  await drill('groups.md#all-groups-are-lost', async (run) => {
    const first = g1.node('n1');
    expect((await run(first, variables)).match(/\(group g\d/g)).toHaveLength(3);
    expect(await run(first, variables)).not.toMatch(/warning: the backup of group g[13]/);
    for (const group of [g1, g2, g3]) group.node('n1').start();
    for (const group of [g1, g2, g3]) await group.waitForLeader(60_000);
    expect((await run(first, variables)).match(/^g\d .*\bactive\b/gm)).toHaveLength(3);
    return [first, expected];
  });

  for (const group of groups) {
    await using kv = await openKv({ endpoints: [endpoint], database: `in-${group}` });
    const entry = await kv.get(['state']);
    expect(entry.value).toBe('kept');
    expect((await kv.atomic().check(entry).set(['state'], 'again').commit()).ok).toBe(true);
    await kv.setBlob(['blob', 'again'], Buffer.alloc(blob.length, 8));
    expect(blob.equals((await kv.getBlob(['blob', 'kept'])).value ?? Buffer.alloc(0))).toBe(true);
  }
}, 180_000);

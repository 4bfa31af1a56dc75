/** Follows the manual's procedures for lost voters and damaged states. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { TestCluster, waitFor, type TestNode } from '../../../support/cluster/cluster-process.ts';
import { runKvorum } from '../../../support/cluster/command.ts';
import { readData, writeData } from '../../../support/cluster/drill-data.ts';
import { loseDisk, rejoin, takeCopy } from '../../../support/cluster/drill-steps.ts';
import { drill } from '../../../support/cluster/drill.ts';
import { waitForVoters } from '../../../support/cluster/membership.ts';
import { filesIn, flipBits } from '../../../support/storage/file-damage.ts';

/** Kills the node, and damages its state so that LevelDB cannot open it. */
async function damageState(node: TestNode): Promise<void> {
  await node.kill();
  const state = join(node.dataDirectory, 'state');
  for (const path of filesIn(state)) if (path.includes('MANIFEST')) flipBits(join(state, path), 10);
}

async function expectRefusal(node: TestNode, code: number, text: string): Promise<void> {
  expect(await node.start().exited).toMatchObject({ code });
  expect(node.process.output).toContain(text);
}

test('a cluster loses a voter, then its majority, and then its admin token', async () => {
  await using cluster = await TestCluster.start();
  const [n1, n2, n3] = [cluster.node('n1'), cluster.node('n2'), cluster.node('n3')];
  await writeData(n1, 'default', 'first');
  const expected = await readData(n1);
  const n4 = await cluster.prepareJoining('n4', n1);
  const config = join(cluster.directory, 'n4.yaml');
  writeFileSync(config, `name: n4\ndata: ${n4.dataDirectory}\npeer: ${n4.peerAddress}\n`);
  await cluster.drop(n3);
  await drill('runbook.md#replace-a-dead-node', async (run) => {
    await run(n4, {
      KVORUM_ENDPOINT: n1.endpoint,
      'n4.yaml': config,
      'node1.example:4514': n1.peerAddress,
      'node2.example:4514': n2.peerAddress,
      'node4.example:4514': n4.peerAddress,
    });
    await waitForVoters(cluster, ['n1', 'n2', 'n4']);
    return [n4, expected];
  });

  await Promise.all([loseDisk(n1), n2.kill(), n4.kill()]);
  await drill('recover.md#a-lost-majority', async (run) => {
    expect(await run(n4)).toMatch(/^n4 +voter .* chosen/m);
    await run(n4);
    await run(n4);
    return [n4, expected];
  });
  await expectRefusal(n2, 2, 'was recovered without it');
  await rejoin(n2, n4, expected);

  const { endpoint } = n4;
  const lost = await runKvorum([
    'token',
    'create',
    '--admin',
    '--output',
    'raw',
    '--endpoint',
    endpoint,
  ]);
  await drill('security.md#reset-the-admin-token', async (run) => {
    const output = await run(n4, { '/etc/kvorum/kvorum.yaml': config });
    return [{ endpoint, token: /^\S{43}$/m.exec(output)?.[0] }, expected];
  });
  await expect(readData({ endpoint, token: lost.stdout.trim() })).rejects.toMatchObject({
    code: 'UNAUTHENTICATED',
  });
});

test('a change of members is forced while a voter is down', async () => {
  await using cluster = await TestCluster.start();
  const [n1, n3] = [cluster.node('n1'), cluster.node('n3')];
  await writeData(n1, 'default', 'first');
  const expected = await readData(n1);
  const kvorum = async (words: string) =>
    await runKvorum([...words.split(' '), '--endpoint', n1.endpoint]);
  await kvorum('cluster transfer-leader n1');
  n3.process.signal('SIGSTOP');
  await waitFor('the refusal', async () =>
    (await kvorum('cluster demote n2 --dry-run')).stdout.includes('without --force'),
  );
  await drill('runbook.md#membership', async (run) => {
    const changed = run(n1);
    await waitFor('the joint configuration', async () => (await n1.status()).membership?.joint);
    n3.process.signal('SIGCONT');
    await changed;
    await waitForVoters(cluster, ['n1', 'n3']);
    return [n3, expected];
  });
});

test('a damaged state comes back from the log, from a recovery, and from a copy', async () => {
  await using cluster = await TestCluster.start();
  const [node, behind, lost] = [cluster.node('n1'), cluster.node('n2'), cluster.node('n3')];
  await writeData(node, 'default', 'first');
  const older = await readData(behind);
  await damageState(node);
  for (const agoMs of [1, 2, 3])
    mkdirSync(join(node.dataDirectory, `damaged/${Date.now() - agoMs * 60_000}`), {
      recursive: true,
    });
  await expectRefusal(node, 9, 'has repaired its state 3 times already');
  await drill('runbook.md#remove-a-damaged-state', async (run) => {
    await run(node);
    return [node, older];
  });

  const intact = await takeCopy(behind);
  await writeData(node, 'default', 'second');
  const expected = await readData(node);
  await Promise.all([loseDisk(lost), damageState(node)]);
  await drill('runbook.md#recover-from-a-log-and-a-state', async (run) => {
    await run(node, { COPY: intact });
    return [node, expected];
  });

  const copy = await takeCopy(node);
  await damageState(node);
  await expectRefusal(node, 9, 'this is the only copy');
  await drill('runbook.md#put-back-a-data-directory', async (run) => {
    await run(node, { COPY: copy });
    return [node, expected];
  });
});

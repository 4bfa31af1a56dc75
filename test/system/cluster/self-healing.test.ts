/** Real nodes, started by the chart's script, lose their disks while clients write. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { AdminClient } from '../../../client/core/admin/admin-client.ts';
import { openKv } from '../../../client/index.ts';
import { LocalProcess } from '../../../tools/launcher/index.ts';
import { program, TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../support/cluster/cluster-process.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';

const script = join(import.meta.dirname, '../../../deploy/helm/kvorum/start-node.sh');

/** Starts the node as the chart starts a pod. */
function startPod(node: TestNode, { nodes, directory }: TestCluster, log: string[]): LocalProcess {
  const environment = {
    PATH: `${directory}:/usr/bin:/bin`,
    MEMBERS: nodes.map(({ name, peerAddress }) => `${name}=${peerAddress}`).join(),
    KVORUM_ENDPOINT: nodes.map(({ endpoint }) => endpoint).join(),
    KVORUM_NAME: node.name,
    KVORUM_DATA: node.dataDirectory,
    KVORUM_HTTP: new URL(node.httpUrl).host,
    KVORUM_GRPC: node.endpoint,
    KVORUM_PEER: node.peerAddress,
  };
  const onOutput = (text: string): void => void log.push(text);
  const pod = new LocalProcess(['sh', script], {
    kind: 'captured',
    cwd: directory,
    environment,
    onOutput,
  });
  onTestFinished(() => pod.signal('SIGKILL'));
  return pod;
}

test('each node in turn loses its disk, and one is damaged: no write fails or is lost', async () => {
  await using cluster = await TestCluster.prepare(3);
  const { nodes } = cluster;
  const command = `#!/bin/sh\nexec '${process.execPath}' '${program}' "$@"\n`;
  writeFileSync(join(cluster.directory, 'kvorum'), command, { mode: 0o755 });
  const log: string[] = [];
  onTestFailed(() => void process.stderr.write(log.join('')));
  const pods = new Map(nodes.map((node) => [node, startPod(node, cluster, log)]));
  const endpoints = nodes.map(({ endpoint }) => endpoint);
  const admin = new AdminClient({ endpoints, timeoutMs: 1000 }, { clock: systemClock });
  onTestFinished(() => admin.close());
  const untilReplaced = async (count: number): Promise<void> => {
    const isDone = async (): Promise<true | undefined> => {
      const { members, removed, membership } = await admin.members();
      const voters = members.filter(
        ({ standing, matchIndex = 0 }) => standing === 'voter' && matchIndex >= membership.index,
      );
      return (voters.length === 3 && removed.length === count) || undefined;
    };
    await waitFor(`${count} replacements`, isDone, 60_000, 100);
  };
  const kill = async (node: TestNode): Promise<void> => {
    pods.get(node)?.signal('SIGKILL');
    await pods.get(node)?.exited;
  };
  await untilReplaced(0);

  using kv = await openKv({ endpoints });
  const errors: unknown[] = [];
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  let written = 0;
  const writers = Array.from({ length: 4 }, async () => {
    while (!stop.signal.aborted && errors.length === 0) {
      const write = kv.atomic().set(['w', written++], true).sum(['count'], 1n);
      await write.commit().catch((error: unknown) => errors.push(error));
    }
  });

  for (const [count, node] of [...nodes, cluster.node('n1')].entries()) {
    await kill(node);
    rmSync(join(node.dataDirectory, count < nodes.length ? '' : 'wal'), { recursive: true });
    pods.set(node, startPod(node, cluster, log));
    await untilReplaced(count + 1);
  }
  stop.abort();
  await Promise.all(writers);

  expect(errors).toEqual([]);
  expect(written).toBeGreaterThan(100);
  expect((await kv.get(['count'])).value).toMatchObject({ value: BigInt(written) });
  const keys: unknown[] = [];
  for await (const { key } of kv.list({ prefix: ['w'] }, { batchSize: 500 })) keys.push(key);
  expect(keys).toHaveLength(written);
  expect(log.join('')).toContain('node.setAside');
  await Promise.all(nodes.map(kill));
}, 180_000);

import { rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { TestCluster } from '../../support/cluster/cluster-process.ts';

test('a rolling restart changes the election timeout, and writes go on', async () => {
  const config = join(tmpdir(), `kvorum-timeout-${crypto.randomUUID()}.yaml`);
  onTestFinished(() => rmSync(config));
  writeFileSync(config, 'election-timeout: 1500ms\n');
  await using cluster = await TestCluster.start(3, { nodeOptions: ['--config', config] });
  const endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  await using kv = await openKv({ endpoints, timeoutMs: 30_000 });

  writeFileSync(config, 'election-timeout: 700ms\n');
  for (const node of cluster.nodes) {
    await node.kill();
    await kv.set(['stopped'], node.name);
    node.start();
    await cluster.waitForCatchUp(node);
    expect(node.log).toContain('"electionTimeoutMs":700,"formerMs":1500');
    expect((await kv.get(['stopped'])).value).toBe(node.name);
  }
});

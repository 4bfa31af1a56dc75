/** The smallest memory budget on real processes. `npm run bench -- memory` measures it under load. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';

import { openKv } from '../../../client/index.ts';
import { TestCluster, TestProcess } from '../../support/cluster/cluster-process.ts';

test('a node reports its budget, and serves the largest commits and gets', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-memory-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [token, tokenFile] = ['token-for-the-metrics', join(directory, 'token')];
  writeFileSync(tokenFile, token);
  const nodeOptions = ['--memory-budget=256MiB', `--metrics-token-file=${tokenFile}`];
  await using cluster = await TestCluster.start(1, { nodeOptions });
  const node = await cluster.waitForLeader();
  expect(node.log).toContain('"budgetBytes":268435456,"source":"memory-budget"');

  await using kv = await openKv({ endpoints: [node.endpoint], timeoutMs: 60_000 });
  const keys = Array.from({ length: 127 }, (_, number) => [number]);
  for (let start = 0; start < keys.length; start += 12) {
    const commit = kv.atomic();
    for (const key of keys.slice(start, start + 12)) commit.set(key, new Uint8Array(65_536));
    await commit.commit();
  }
  const entries = await kv.getMany<Uint8Array[]>(keys);
  expect(entries.map(({ value }) => value?.length)).toEqual(keys.map(() => 65_536));

  const headers = { authorization: `Bearer ${token}` };
  const metrics = await fetch(`${node.httpUrl}/metrics`, { headers });
  const text = await metrics.text();
  expect(text).toContain('kvorum_memory_budget_bytes 268435456');
  expect(text).toContain('kvorum_read_threads 32');
});

test('too small a setting is refused with the minimum', async () => {
  const start = new TestProcess(['start', '--print-config', '--memory-budget=100MiB']);
  expect(await start.exited).toMatchObject({ code: 2 });
  expect(start.output).toMatch(/memory-budget.*256MiB/);
});

test.each([
  ['keeps its young generation small', '', true],
  ['follows an explicit option', '--max-semi-space-size=16', false],
])('a heap that outgrows its size survives, and %s', async (_, options, isSmall) => {
  const built = new URL('../../../dist/cmd/serve/heap-sizing.js', import.meta.url);
  const program = `
    import { setImmediate } from 'node:timers/promises';
    import { getHeapSpaceStatistics } from 'node:v8';
    const { sizeHeap } = await import(${JSON.stringify(built)});
    sizeHeap(2 ** 28, '${options}');
    const kept = [];
    while (kept.push(Array(10_000).fill(0.5)) < 1500) await setImmediate();
    const young = getHeapSpaceStatistics().find((space) => space.space_name === 'new_space');
    process.stdout.write(String(young.space_used_size + young.space_available_size <= 2 ** 23));`;
  const args = ['--max-semi-space-size=16', '--input-type=module', '--eval', program];
  expect(await promisify(execFile)(process.execPath, args)).toEqual({
    stdout: String(isSmall),
    stderr: '',
  });
});

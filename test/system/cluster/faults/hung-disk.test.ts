/** A real node whose file operations all hang, because every thread of libuv's pool is blocked. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { TestCluster, TestProcess, waitFor } from '../../../support/cluster/cluster-process.ts';

test('an idle node with a hung disk says so in its probes, the status and its first scrape', async () => {
  await using cluster = await TestCluster.prepare(3);
  const [fifo, preload, tokenFile] = [
    join(cluster.directory, 'fifo'),
    join(cluster.directory, 'hang.cjs'),
    join(cluster.directory, 'admin'),
  ];
  execFileSync('mkfifo', [fifo]);
  // Opening a FIFO blocks until it has a writer.
  const block = `for (let n = 0; n < 64; n++) require('fs').open(${JSON.stringify(fifo)}, () => {})`;
  writeFileSync(preload, `process.on('SIGUSR2', () => { ${block} });`);
  for (const node of cluster.nodes) node.start(['--require', preload]);
  const hung = await cluster.waitForFollower();
  const { name: leader } = await cluster.waitForLeader();
  const flags = ['--endpoint', cluster.nodes.map(({ endpoint }) => endpoint).join(',')];
  const run = async (line: string) => {
    const command = new TestProcess([...line.split(' '), ...flags]);
    return { code: (await command.exited).code, output: command.output };
  };
  const created = await run('token create --admin --label test --output json');
  const token = /"token":"(.+?)"/.exec(created.output)?.[1] ?? created.output;
  writeFileSync(tokenFile, token, { mode: 0o600 });
  flags.push('--token-file', tokenFile);
  const get = async (path: string) => {
    const response = await fetch(hung.httpUrl + path, {
      headers: { authorization: `Bearer ${token}` },
    });
    return `${response.status} ${await response.text()}`;
  };
  expect(await run(`cluster safe-to-stop ${leader} --wait 30s`)).toMatchObject({ code: 0 });

  hung.process.signal('SIGUSR2');
  // No limit has passed yet, but the disk proves nothing.
  expect(await run(`cluster safe-to-stop ${leader}`)).toMatchObject({ code: 4 });
  await waitFor(
    'the stall',
    async () => /^503 .*disk is stalled/.exec(await get('/readyz')) ?? undefined,
  );
  expect(await get('/livez')).toBe('200 ok\n');
  expect(await get('/metrics')).toMatch(/^kvorum_ready 0$.*^kvorum_disk_stalled 1$/ms);
  expect((await run('status')).output).toMatch(/degraded.*tolerates 0 failures.*disk stalled/s);
});

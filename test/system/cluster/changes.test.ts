/** Tests the change feed of a prefix on real processes: each reader's output equals the log, wherever it resumes. */
import { expect, onTestFailed, test } from 'vitest';

import { encodeKey } from '../../../api/model/index.ts';
import { runChanges } from '../../support/cluster/chaos-presets.ts';
import { TestCluster, TestProcess, waitFor } from '../../support/cluster/cluster-process.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { KvorumClient } from '../../../client/transport/client.ts';

const linesOf = (output: string): readonly string[] => output.trimEnd().split('\n');

/** `npm run soak -- changes` runs more. */
const resumes = 100;

test('a feed resumed at random versionstamps on random nodes under load equals the log', async () => {
  await using cluster = await TestCluster.start();
  onTestFailed(() => {
    process.stderr.write(`${cluster.logs()}\n`);
  });
  const { passed, text, commits } = await runChanges(cluster, { resumes, kills: 1, seed: 1 });
  expect(passed ? undefined : text).toBeUndefined();
  expect(commits).toBeGreaterThan(100);
});

test('kvorum kv watch --prefix prints a large commit whole, and a resync once it has left the window', async () => {
  // The window holds the first commit, however long the command takes to start.
  await using cluster = await TestCluster.start(1, { nodeOptions: ['--change-log-size', '2MiB'] });
  const endpoint = cluster.nodes[0]?.endpoint ?? '';
  const client = new KvorumClient(
    { endpoints: [endpoint], timeoutMs: 10_000 },
    { clock: systemClock },
  );
  const range = ['kv', 'watch', '--prefix', 'p/', '--output', 'ndjson', '--endpoint', endpoint];
  const watch = new TestProcess([...range, '--since', '0'.repeat(20)]);
  const value = { bytes: new Uint8Array(65_000), encoding: 'bytes' } as const;
  const mutations = Array.from(
    { length: 12 },
    (_, number) => ({ kind: 'set', key: encodeKey(['p', number]), value }) as const,
  );
  await client.atomic({ checks: [], mutations });
  await waitFor('the commit', () => (linesOf(watch.output).length >= 12 ? true : undefined));
  watch.signal('SIGINT');
  expect(await watch.exited).toEqual({ code: 130, signal: null });
  const printed = linesOf(watch.output).flatMap((line) =>
    line.startsWith('{') ? [JSON.parse(line) as { key: unknown; versionstamp: string }] : [],
  );
  expect(printed.map(({ key }) => key)).toEqual(mutations.map((_, number) => ['p', number]));
  expect(new Set(printed.map(({ versionstamp }) => versionstamp)).size).toBe(1);
  // Compare only the last line, to keep the long output out of a failure message.
  expect(linesOf(watch.output).at(-1)).toBe(`to resume: --since ${printed[0]?.versionstamp}`);

  // Each checkpoint trims the change log to its size limit.
  await waitFor('the commit to leave the window', async () => {
    await client.atomic({ checks: [], mutations });
    for await (const { kind } of client.changes(
      { prefix: encodeKey(['p']) },
      { since: new Uint8Array(10) },
    )) {
      return kind === 'resync' ? true : undefined;
    }
    return undefined;
  });
  client.close();
  const late = new TestProcess([...range, '--since', '0'.repeat(20)]);
  await waitFor('the resync', () =>
    late.output.includes('"resync":"windowPassed"') ? true : undefined,
  );
  late.signal('SIGINT');
  await late.exited;
});

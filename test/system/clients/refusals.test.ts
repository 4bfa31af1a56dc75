/**
 * Kvorum's client rejects the same invalid calls as Deno, with the same timing (throw or rejection), class and message.
 * Advice may follow the message.
 */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { KvU64, openKv } from '../../../client/index.ts';
import type { TestCluster } from '../../support/cluster/cluster-process.ts';
import { clusterToken, slowElections, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { runDeno } from './client-process.ts';
import { withoutAdvice } from './differential/tolerated.ts';
import { makeMistakes } from './refusals/mistakes.ts';
import type { Refusal, Runtime } from './refusals/mistakes.ts';

let cluster: TestCluster | undefined;
beforeAll(async () => {
  cluster = await startKvCluster({ ...slowElections, count: 1 });
});
afterAll(async () => {
  await cluster?.close();
});

test('every invalid call fails as it does in Deno', async () => {
  const { stdout, stderr } = await runDeno('test/system/clients/refusals/deno-main.ts', []);
  expect(stderr).toBe('');
  const endpoints = (cluster?.nodes ?? []).map(({ endpoint }) => endpoint);
  const own = await makeMistakes({
    open: (async () =>
      await openKv({ endpoints, token: clusterToken })) as unknown as Runtime['open'],
    KvU64,
  });
  const bare = own.map((refusal) => ({ ...refusal, what: withoutAdvice(refusal.what) }));
  expect(bare).toEqual(JSON.parse(stdout) as readonly Refusal[]);
  expect(own.length).toBeGreaterThan(100);
});

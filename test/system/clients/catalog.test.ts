/**
 * Runs the catalog against the clients' own SQLite databases, which validates the cases, and against a cluster of three
 * real nodes. Then compares compatibility.md with the results.
 */
// Runs early: it takes minutes, and other files run alongside.
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { TestCluster } from '../../support/cluster/cluster-process.ts';
import { slowElections, startKvCluster, targetOf } from '../../support/cluster/kv-cluster.ts';
import { clients, clusterClients } from './case.ts';
import { catalog } from './cases/catalog.ts';
import { root } from './client-process.ts';
import { compatibilityPage } from './compatibility-table.ts';
import { outcomesOf, runCatalog } from './outcomes.ts';
import type { Outcome, Outcomes } from './outcomes.ts';

/** For both targets, on a busy machine. */
const catalogMsMax = 1_800_000;

let cluster: TestCluster | undefined;
let local: Outcomes;
let kvorum: Outcomes;
beforeAll(async () => {
  cluster = await startKvCluster(slowElections);
  const target = await targetOf(cluster);
  [local, kvorum] = await Promise.all([runCatalog({ path: ':memory:' }), runCatalog(target)]);
}, catalogMsMax);
afterAll(async () => {
  await cluster?.close();
});

describe.each(clients)('%s on SQLite', (client) => {
  test.each(catalog)('$number: $title', ({ number }) => {
    expect(failureOf(local[client].get(number))).toBeUndefined();
  });
});

describe.each(clusterClients)('%s on a cluster', (client) => {
  test.each(catalog)('$number: $title', ({ number }) => {
    expect(failureOf(kvorum[client].get(number))).toBeUndefined();
  });
});

describe('the catalog', () => {
  test('has unique case numbers', () => {
    const numbers = catalog.map(({ number }) => number);
    expect(new Set(numbers).size).toBe(numbers.length);
  });

  test('matches compatibility.md', async () => {
    const page = compatibilityPage({ local, kvorum });
    await expect(page).toMatchFileSnapshot(join(root, 'test/system/clients/compatibility.md'));
  });
});

describe('a case fails', () => {
  test('if its client reports a failure', () => {
    const results = [{ number: 4, outcome: 'failed', reason: 'wrong order', ms: 1 }] as const;
    const outcome = outcomesOf('deno', 'local', results).get(4);
    expect(outcome).toEqual({ kind: 'failed', why: 'wrong order' });
  });

  test('if one of its two steps fails', () => {
    const results = [
      { number: 33, outcome: 'passed', ms: 1 },
      { number: 33, outcome: 'failed', reason: 'not decoded', ms: 1 },
    ] as const;
    expect(outcomesOf('deno', 'local', results).get(33)?.kind).toBe('failed');
  });

  test('if its client reports no result', () => {
    expect(outcomesOf('npm', 'local', []).get(7)?.kind).toBe('failed');
  });
});

/** Returns the reason if the case failed or has no outcome. */
function failureOf(outcome: Outcome | undefined): string | undefined {
  if (outcome === undefined) return 'there is no outcome';
  return outcome.kind === 'failed' ? outcome.why : undefined;
}

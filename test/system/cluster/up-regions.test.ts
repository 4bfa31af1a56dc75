/** Tests `kvorum up --regions` with real nodes and delayed links. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { ClusterClient } from '../../../client/core/admin/cluster-client.ts';
import { signIn } from '../../tools/console/server/sign-in.ts';
import { TestClient } from '../../support/cluster/cluster-client.ts';
import { TestProcess, waitFor } from '../../support/cluster/cluster-process.ts';
import { freeBasePort } from '../../support/free-ports.ts';

let directory = '';
let endpoints: readonly string[] = [];
let up: TestProcess;
let operator: ClusterClient;

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'kvorum-up-regions-'));
  const base = await freeBasePort();
  endpoints = [0, 1, 2].map((node) => `127.0.0.1:${base + 1 + 10 * node}`);
  const shape = ['--regions', 'US,', 'eu,asia', '--nodes', '3', '--base-port', String(base)];
  up = new TestProcess(['up', '--dir', directory, ...shape]);
  operator = new ClusterClient({ endpoints, timeoutMs: 5000 }, { clock: new SystemClock() });
  await waitFor('the first screen', () => up.output.includes('try this') || undefined, 55_000);
});

afterAll(async () => {
  operator.close();
  if (up.isRunning) up.signal('SIGTERM');
  await up.exited;
  rmSync(directory, { recursive: true, force: true });
});

async function waitUntilAsiaHolds(holds: boolean): Promise<void> {
  await waitFor(`asia's lease to be ${holds}`, async () => {
    const { holdsReadLease = false } = await operator.status(endpoints[2] ?? '');
    return holdsReadLease === holds || undefined;
  });
}

test('up sets the placement, and a write from asia takes its way around the world', async () => {
  expect(up.output).toMatch(new RegExp(`^ {2}asia +n3.* ${endpoints[2]}$`, 'm'));
  const { members, membership } = await waitFor('the regions', async () => {
    const listed = await operator.admin.members();
    return listed.members.every(({ region }) => region !== undefined) ? listed : undefined;
  });
  const placed = members.map(({ name, region }) => `${name} ${region}`);
  expect(placed.toSorted()).toEqual(['n1 us', 'n2 eu', 'n3 asia']);
  expect(membership.placement).toEqual({
    leaderRegions: ['us', 'eu', 'asia'],
    readLeaseRegions: ['asia', 'eu', 'us'],
  });
  const client = new TestClient(endpoints[2] ?? '');
  const tookMs = await waitFor('a write', async () => {
    const sentAt = performance.now();
    const { kind } = await client.set('key', 'value');
    return kind === 'committed' ? performance.now() - sentAt : undefined;
  });
  client.close();
  // With any leader, it needs a round trip from asia to another region.
  expect(tookMs).toBeGreaterThan(155);
});

test('a region that the console cuts off loses its read lease, and gets it back', async () => {
  const call = await signIn(readFileSync(join(directory, 'console-url'), 'utf8'));
  const act = async (action: string, region: string) =>
    await call('/api/cluster/controls', { action, region });
  await waitUntilAsiaHolds(true);
  expect(await act('isolate-region', 'mars')).toMatchObject({
    error: { message: 'there is no such region; use us, eu, asia' },
  });
  expect(await act('isolate-region', 'asia')).toMatchObject({ isolatedRegions: ['asia'] });
  await waitUntilAsiaHolds(false);
  expect(await act('reconnect-region', 'asia')).toMatchObject({ isolatedRegions: [] });
  await waitUntilAsiaHolds(true);
});

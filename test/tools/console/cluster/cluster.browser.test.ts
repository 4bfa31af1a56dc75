/** The Cluster page, on a real `kvorum up`; its regions, on statuses that the test makes up. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../../../base/system.ts';
import { connectToCluster } from '../../../../tools/console/index.ts';
import type { Controls } from '../../../../tools/console/index.ts';
import { SampleCluster } from '../../doctor/sample-cluster.ts';
import { TestProcess, waitFor } from '../../../support/cluster/cluster-process.ts';
import { freeBasePort, freePorts } from '../../../support/free-ports.ts';
import { expectAccessible, serveConsole, useBrowser } from '../support/browser.ts';

let directory = '';
let up: TestProcess;

// The cluster starts while the browser does.
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'kvorum-console-'));
  const base = String(await freeBasePort());
  up = new TestProcess(['up', '--dir', directory, '--base-port', base, '--console-port', '0']);
});

afterAll(async () => {
  up.signal('SIGTERM');
  await up.exited;
  rmSync(directory, { recursive: true, force: true });
});

const browser = useBrowser();

test('a cluster that does not respond is shown as unreachable', async () => {
  const endpoints = (await freePorts(1)).map((port) => `127.0.0.1:${port}`);
  const backend = connectToCluster({ endpoints, timeoutMs: 1000 }, new SystemClock());
  onTestFinished(() => backend.close());
  const served = await serveConsole(backend);
  const page = await browser.open(served.loginUrl);
  const alert = page.getByRole('alert').filter({ hasText: 'Cluster unreachable' });
  expect(await alert.textContent()).toContain(endpoints[0]);
  await expectAccessible(page);
});

test('regions are drawn with their round trips and leases, and can be cut off', async () => {
  const placement = { leaderRegions: ['us', 'eu'], readLeaseRegions: ['asia'] };
  const { client, endpoints } = new SampleCluster(6).place('us us eu eu asia asia*', placement);
  const backend = connectToCluster({ endpoints, timeoutMs: 1000 }, new SystemClock());
  onTestFinished(() => backend.close());
  let isolatedRegions: string[] = [];
  const controls: Controls = {
    state: () => ({ isLoadOn: false, canPartition: true, nodes: [], isolatedRegions }),
    act: async (request) => {
      isolatedRegions = request.action === 'isolate-region' ? [request.region] : [];
      return await Promise.resolve({ done: request.action });
    },
  };
  const cluster = () => ({ ...backend.cluster(), status: client.status.bind(client) });
  const page = await browser.open((await serveConsole({ ...backend, cluster, controls })).loginUrl);
  const card = page.getByRole('region', { name: 'Replication' });
  const drawing = async () => await card.getByRole('img').getAttribute('aria-label');

  await expect.poll(drawing).toMatch(/^Region us: n1: Leader.* Region eu: n3/);
  expect(await drawing()).toContain(
    'Region asia: n5: Follower, lag 0, read lease; n6: Replica, lag 0, read lease. ' +
      'us to eu: 90 ms. us to asia: 190 ms. eu to asia: 160 ms',
  );
  await card.getByText('Survives the loss of any one region.').waitFor();

  await card.getByRole('button', { name: 'Cut off eu' }).click();
  await expect.poll(drawing).toContain('us to eu: cut off. us to asia: 190 ms');
  await page.getByText('region eu was cut off from the others').waitFor();
  await expectAccessible(page);

  await page.setViewportSize({ width: 375, height: 700 });
  await card.getByRole('button', { name: 'Reconnect eu' }).click();
  await expect.poll(drawing).toContain('us to eu: 90 ms');
  await expect
    .poll(async () => await page.evaluate('document.documentElement.scrollWidth'))
    .toBe(375);
});

test('three buttons show a failover under load', async () => {
  const url = await waitFor(
    'the console',
    () => readFileSync(join(directory, 'console-url'), 'utf8').trim() || undefined,
  );
  const page = await browser.open(url);
  const press = async (name: string): Promise<void> =>
    await page.getByRole('button', { name, exact: true }).click();
  const health = async (name: string): Promise<void> =>
    await page.getByLabel('Health of the cluster').getByText(name).waitFor();
  const drawing = async (): Promise<string> =>
    (await page
      .getByRole('region', { name: 'Replication' })
      .getByRole('img')
      .getAttribute('aria-label')) ?? '';
  const leader = async (): Promise<string | undefined> =>
    /(\w+): Leader/.exec(await drawing())?.[1];
  const writes = page
    .getByRole('region', { name: 'Requests per second' })
    .getByRole('definition')
    .last();

  await health('Healthy');
  await press('Start load');
  await expect.poll(async () => await writes.textContent()).toMatch(/^[1-9]/);
  const first = await leader();
  await press('Kill leader');
  await expect.poll(drawing).toContain(`${first}: Killed`);
  await expect.poll(leader).toBeDefined();
  await health('Degraded');
  await press('Stop load');

  const doctor = page.getByRole('region', { name: 'Doctor' });
  const finding = doctor
    .getByRole('listitem')
    .filter({ hasText: first ?? '' })
    .filter({ has: page.getByRole('button') })
    .first();
  await finding.getByRole('button', { name: 'Copy command' }).click();
  expect(await page.evaluate('navigator.clipboard.readText()')).toBe(
    await finding.locator('code').textContent(),
  );
  await expectAccessible(page);

  await press('Heal');
  await health('Healthy');
  await page.getByLabel('Node', { exact: true }).selectOption(first ?? '');
  for (const [button, shown] of [
    ['Pause', 'Paused'],
    ['Resume', 'Follower'],
    ['Partition', 'Partitioned'],
    ['Reconnect', 'Follower'],
  ] as const) {
    await press(button);
    await expect.poll(drawing).toContain(`${first}: ${shown}`);
  }

  await page.setViewportSize({ width: 375, height: 700 });
  await expect
    .poll(async () => await page.evaluate('document.documentElement.scrollWidth'))
    .toBe(375);
});

import { expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../../../base/system.ts';
import { connectToCluster } from '../../../../tools/console/index.ts';
import { TestProcess } from '../../../support/cluster/cluster-process.ts';
import { GroupCluster } from '../../../support/cluster/group-cluster.ts';
import { expectAccessible, serveConsole, useBrowser } from '../support/browser.ts';

const browser = useBrowser();

test('shows each group, creates a database in a region, moves another, and names their backups', async () => {
  await using cluster = await GroupCluster.start(2, { groupOptions: { g2: ['--region=eu'] } });
  const backend = connectToCluster(
    { endpoints: [cluster.node('g1').endpoint], timeoutMs: 20_000 },
    new SystemClock(),
  );
  onTestFinished(() => backend.close());
  const page = await browser.open((await serveConsole(backend)).link('/cluster'));
  const press = async (name: string) =>
    await page.getByRole('button', { name, exact: true }).last().click();
  const rows = async (name: string) =>
    (await page.getByRole('table', { name }).allInnerTexts()).join();

  await press('g2 Healthy');
  await page.getByRole('heading', { name: 'Group g2', exact: true }).waitFor();
  await page.reload();
  await page.getByRole('heading', { name: 'Group g2', exact: true }).waitFor();

  await page.getByRole('link', { name: 'Databases' }).click();
  await press('New database');
  await page.getByLabel('Name').fill('patients');
  await page.getByLabel('Region').selectOption('eu');
  await press('Create');
  await expect.poll(() => rows('Databases')).toMatch(/patients\s+\S+\s+g2\s+eu only/);

  await press('Move default');
  await page.getByLabel('To group').selectOption('g2');
  // The move would end too soon to be seen.
  await cluster.kill('g2');
  await press('Move');
  await expect.poll(() => rows('Moves')).toMatch(/default\s+g1\s+g2/);
  expect(await rows('Groups')).toMatch(/g2\s+unavailable/);
  await Promise.all([expectAccessible(page), cluster.restart('g2')]);
  await expect.poll(() => rows('Databases')).toMatch(/default\s+\S+\s+g2/);

  const { directory } = cluster.group('g1');
  const start = new TestProcess([
    'backup',
    'start',
    `${directory}/backups`,
    '--endpoint',
    cluster.node('g1').endpoint,
  ]);
  expect(await start.exited).toMatchObject({ code: 0 });
  await page.getByRole('link', { name: 'Backups' }).click();
  await page.getByRole('heading', { name: 'Full backups of group g2', exact: true }).waitFor();
  expect(await rows('Full backups')).toContain('those in g2');
});

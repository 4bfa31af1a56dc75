import { expect, test } from 'vitest';
import { openMemoryBackend } from '../server/test-console.ts';
import { expectAccessible, serveConsole, useBrowser } from '../support/browser.ts';

const browser = useBrowser();

test('a schedule is corrected, created and deleted on the Queues page', async () => {
  const backend = await openMemoryBackend();
  const page = await browser.open((await serveConsole(backend)).link('/queues'));
  const click = async (name: string) =>
    await page.getByRole('button', { name, exact: true }).click();
  await click('New schedule');
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Name').fill('<b>report</b>');
  await dialog.getByLabel('Cron expression').fill('0 0 30 2 *');
  await dialog.getByLabel('Time zone').fill('Europe/Berlin');
  await dialog.getByLabel('Value').fill('{"to":"ada"}');
  await dialog.getByRole('checkbox').check();
  await click('Create');
  await dialog.getByText('matches no date').waitFor();
  await dialog.getByLabel('Cron expression').fill('30 6 1 JAN *');
  await click('Create');
  await page.getByRole('cell', { name: '<b>report</b>' }).waitFor();
  await expectAccessible(page);
  expect(await backend.database(undefined).queues.schedules()).toMatchObject([
    { cron: '30 6 1 JAN *', timeZone: 'Europe/Berlin', skipIfQueued: true },
  ]);
  await click('Delete');
  await click('Delete schedule');
  await page.getByText('Nothing is scheduled').waitFor();
});

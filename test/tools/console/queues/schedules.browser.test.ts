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

test('Create replaces no schedule that the page could not list', async () => {
  const backend = await openMemoryBackend();
  const { queues } = backend.database(undefined);
  const page = await browser.open((await serveConsole(backend)).link('/queues'));
  await page.getByRole('button', { name: 'New schedule' }).click();
  await page.route(
    '**/api/schedules',
    async (route) => await (route.request().method() === 'GET' ? route.abort() : route.continue()),
  );
  await queues.setSchedule({
    name: 'report',
    cron: '@yearly',
    payload: Uint8Array.of(0xff, 0x0f, 0x30),
  });
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Name').fill('report');
  await dialog.getByLabel('Cron expression').fill('@daily');
  await dialog.getByLabel('Value').fill('1');
  await dialog.getByRole('button', { name: 'Create' }).click();
  await dialog.getByText('a schedule of that name exists').waitFor();
  expect(await queues.schedules()).toMatchObject([{ cron: '@yearly' }]);
});

test('a schedule is run now, refuses an overlap, and shows its runs', async () => {
  const backend = await openMemoryBackend();
  const { queues } = backend.database(undefined);
  const payload = Uint8Array.of(0xff, 0x0f, 0x30);
  const backoffSchedule = { intervalsMs: [1] };
  await queues.setSchedule({
    name: 'report',
    cron: '@yearly',
    payload,
    skipIfQueued: true,
    backoffSchedule,
  });
  const page = await browser.open((await serveConsole(backend)).link('/queues'));
  const click = async (name: string) =>
    await page.getByRole('button', { name, exact: true }).click();
  const dialog = page.getByRole('dialog');
  await click('Run now');
  await click('Run');
  await page.getByText('Run queued. It waits, because no program listens').waitFor();
  await click('Run now');
  await click('Run');
  await dialog.getByText('not started: an earlier run is waiting or running').waitFor();
  await click('Cancel');
  await click('Runs');
  await dialog.getByText('No run has ended yet').waitFor();

  for (const error of ['<b>no mail server</b>\nsecond line', 'still none']) {
    const { messages } = await queues.receive({ waitMs: 20_000 });
    await queues.reject(messages[0].delivery, error);
  }
  await dialog.getByText('still none').waitFor();
  expect(await dialog.getByRole('row').allInnerTexts()).toEqual([
    expect.stringMatching(/duration/i),
    expect.stringMatching(/\d m?s\s+failed \(manual, attempt 2\)\s+still none\s*$/),
    expect.stringMatching(/\d m?s\s+failed \(manual, retried\)\s+<b>no mail server<\/b>\s*$/),
  ]);
  await expectAccessible(page);
  await click('Close');
  await page.getByRole('cell', { name: 'failed', exact: true }).waitFor();
});

test('a dialog keeps its queue, sends once, and reports a change that did nothing', async () => {
  const backend = await openMemoryBackend();
  const { queues } = backend.database(undefined);
  const payload = Uint8Array.of(0xff, 0x0f, 0x30);
  const send = async (topic: string) =>
    await queues.send({ topic, payload, delayMs: 0, deduplicationKey: new Uint8Array() });
  const long = 'q'.repeat(128);
  await send(long);
  const page = await browser.open((await serveConsole(backend)).link('/queues'));
  const button = (name: string) => page.getByRole('button', { name, exact: true }).first();
  const dialog = page.getByRole('dialog');
  await button('Purge').click();
  await dialog.getByText('Undelivered messages stay').waitFor();
  await send('a');
  await page.getByRole('link', { name: 'a', exact: true }).waitFor();
  await button('Delete all waiting messages').click();
  await page.getByText('1 message deleted').waitFor();
  expect(await queues.peek('a', 9)).toHaveLength(1);

  await button('Send message').click();
  await dialog.getByLabel('Value').fill('1');
  await button('Send').dblclick();
  await page.getByText('Message sent').waitFor();
  expect(await queues.peek(long, 9)).toHaveLength(1);
  await page.getByRole('link', { name: long }).waitFor();
  const last = await page.getByRole('columnheader', { name: 'Undelivered' }).boundingBox();
  expect(last.x + last.width).toBeLessThan(1280);

  const backoffSchedule = { intervalsMs: [] };
  await queues.setSchedule({
    name: 's',
    cron: '@yearly',
    payload,
    skipIfQueued: true,
    backoffSchedule,
  });
  await queues.runSchedule('s');
  await queues.reject((await queues.receive({ waitMs: 20_000 })).messages[0].delivery, 'no');
  await queues.runSchedule('s');
  await page.getByRole('link', { name: '(no name)' }).click();
  await button('Retry').click();
  await button('Retry 1 message').click();
  await dialog.getByText('No message was queued again').waitFor();
});

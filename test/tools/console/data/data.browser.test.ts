import { readFile } from 'node:fs/promises';
import type { Page } from 'playwright-core';
import { expect, test, vi } from 'vitest';
import { openMemoryBackend } from '../server/test-console.ts';
import { expectAccessible, serveConsole, useBrowser } from '../support/browser.ts';
import { callError, range, Store, v8 } from './data-console.ts';

const browser = useBrowser();

async function open(path: string, seed: (store: Store) => Promise<void>) {
  const backend = await openMemoryBackend();
  const store = new Store(backend);
  await seed(store);
  const page = await browser.open((await serveConsole(backend)).link(path));
  const button = (name: string) => page.getByRole('button', { name, exact: true }).last();
  return { store, page, button, dialog: page.getByRole('dialog') };
}

async function keysOf(page: Page) {
  return await page.locator('tbody th .truncate').allTextContents();
}

test('walks keys by keyboard, shows them as text, and shares the address', async () => {
  const markup = '<img src=x onerror=alert(1)>/100%';
  const { page, button } = await open('/data', async (store) => {
    await store.setAll(['', '1', 'a\u202Eb', 1n, -0, 1, true].map((part) => ['mixed', part]));
    await store.set(
      ['mixed', markup],
      v8({ [markup]: new Map([[1n, markup]]), raw: Uint8Array.of(104, 105) }),
    );
    await store.setAll(range(120).map((at) => ['users', at]));
  });
  await page.getByRole('link', { name: '"mixed"' }).press('ArrowRight');
  await expect
    .poll(async () => await keysOf(page))
    .toEqual(['""', '"1"', `"${markup}"`, String.raw`"a\u202eb"`, '1n', '-0', '1', 'true']);
  for (const key of ['ArrowDown', 'ArrowDown', 'Enter']) await page.keyboard.press(key);
  const value = page.getByRole('region', { name: 'Value' });
  await value.waitFor();
  await page.reload();
  await value.getByText(`1n => "${markup}"`).waitFor();
  await value.getByRole('button', { name: 'raw:' }).click();
  await value.getByText('hi', { exact: true }).waitFor();
  await expectAccessible(page);

  await page.keyboard.press('Escape');
  await value.waitFor({ state: 'detached' });
  await page.keyboard.press('ArrowLeft');
  await page.locator('a:focus', { hasText: 'mixed' }).waitFor();
  await page.keyboard.press('/');
  await page.keyboard.insertText('users/#x');
  await page.keyboard.press('Enter');
  await page.getByText('is not a number').waitFor();
  await page.getByRole('textbox').fill('["users", 60]');
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: '["users", 60]' }).waitFor();
  await expect.poll(async () => (await keysOf(page))[0]).toBe('60');
  await button('Previous').click();
  await expect.poll(async () => (await keysOf(page))[0]).toBe('10');
  expect(new URL(page.url()).search).toBe('?key=users/%2360&before=%2360');
});

test('creates and edits an entry, and a concurrent change appears beside the draft', async () => {
  const { store, page, button, dialog } = await open('/data', async () => {});
  await page.getByText('This database is empty').waitFor();
  await button('New entry').click();
  await dialog.getByLabel('Key').fill('users/#1');
  await dialog.getByLabel('Value').fill('{\n"name": Ada}');
  await button('Save').click();
  await dialog.getByText('Line 2, column 9').waitFor();
  await dialog.getByLabel('Value').fill('{"name": "Ada"}');
  await dialog.getByLabel('Expires').selectOption('in');
  await page.keyboard.press('Control+Enter');
  await page
    .getByRole('region', { name: 'Entry' })
    .getByText(/^in (59|60) min$/)
    .waitFor();
  expect(await store.get(['users', 1])).toEqual(v8({ name: 'Ada' }));

  await button('Edit').click();
  await dialog.getByLabel('Value').fill('"mine"');
  await store.set(['users', 1], v8('theirs'));
  await dialog.getByRole('region', { name: 'Stored now' }).getByText('"theirs"').waitFor();
  expect(await button('Save').isDisabled()).toBe(true);
  await expectAccessible(page);
  await page.keyboard.press('Escape');
  await page.getByRole('dialog', { name: 'Discard your draft?' }).getByText('Cancel').click();
  expect(await dialog.getByLabel('Your draft').inputValue()).toBe('"mine"');

  vi.spyOn(store.kv, 'atomic').mockRejectedValueOnce(callError('OUTCOME_UNKNOWN', 'unknown'));
  await button('Overwrite with my draft').click();
  await dialog.getByText('Outcome unknown').waitFor();
  await button('Overwrite with my draft').click();
  await dialog.waitFor({ state: 'detached' });
  expect(await store.get(['users', 1])).toEqual(v8('mine'));

  await page.getByRole('region', { name: 'Value' }).getByText('"mine"').waitFor();
  await button('Delete').click();
  await button('Delete entry').click();
  await page.getByText('No keys under this prefix').waitFor();
});

test('exports a prefix, deletes it after seeing the count, and imports it again', async () => {
  const { store, page, button, dialog } = await open('/data?prefix=logs', async (each) => {
    await each.setAll(range(30).map((at) => ['logs', at % 3, at]));
  });
  await button('Export').click();
  const [download] = await Promise.all([page.waitForEvent('download'), button('Download').click()]);
  await dialog.getByText('Exported 30 entries').waitFor();
  const buffer = await readFile(await download.path());
  await button('Close').click();

  await button('Delete prefix').click();
  await button('Delete 30 entries').click();
  await page.getByText('No keys under this prefix').waitFor();

  await button('Import').click();
  const file = { name: '<b>.ndjson', mimeType: 'text/plain' };
  await dialog
    .getByLabel('File', { exact: true })
    .setInputFiles({ ...file, buffer: Buffer.concat([buffer, Buffer.from('oops')]) });
  await button('Import').click();
  await dialog.getByText(/Line 31, .*nothing was imported/).waitFor();
  await dialog.getByLabel('File', { exact: true }).setInputFiles({ ...file, buffer });
  await button('Import').click();
  await dialog.getByText('Imported 30 entries').waitFor();
  await expectAccessible(page);
  await expect.poll(async () => await keysOf(page)).toEqual(['0', '1', '2']);
  expect(await store.get(['logs', 2, 29])).toEqual(v8(1));
});

test('a read-only token is offered no change', async () => {
  const { page, button } = await open('/data?key=a', async (store) => {
    await store.set(['a'], v8(1));
    vi.spyOn(store.kv, 'call').mockResolvedValue({});
    vi.spyOn(store.kv, 'atomic').mockRejectedValue(callError('PERMISSION_DENIED'));
  });
  await page.getByText('Read-only token').waitFor();
  for (const name of ['New entry', 'Import', 'Edit', 'Delete', 'Delete all']) {
    expect(await button(name).isDisabled()).toBe(true);
  }
});

test('Back asks before it discards a draft', async () => {
  const { page, button, dialog } = await open('/queues', async () => {});
  await page.getByRole('link', { name: 'Data', exact: true }).click();
  await button('New entry').click();
  await dialog.getByLabel('Value').fill('"draft"');
  const goBack = async (reply: 'accept' | 'dismiss') =>
    await Promise.all([
      page.waitForEvent('dialog').then(async (question) => await question[reply]()),
      page.evaluate('history.back()'),
    ]);
  await goBack('dismiss');
  expect(await page.evaluate('location.pathname')).toBe('/data');
  expect(await dialog.getByLabel('Value').inputValue()).toBe('"draft"');
  await goBack('accept');
  await dialog.waitFor({ state: 'detached' });
  expect(await page.evaluate('location.pathname')).toBe('/queues');
});

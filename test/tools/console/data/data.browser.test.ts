import { readFile } from 'node:fs/promises';
import type { Page } from 'playwright-core';
import { expect, test, vi } from 'vitest';
import { stepEntriesMax } from '../../../../tools/console/server/search/step.ts';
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

function shownKeys(page: Page) {
  return expect.poll(async () => (await keysOf(page)).join(' '), { timeout: 30_000 });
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
  await Promise.all([
    page.waitForEvent('dialog').then(async (question) => await question.dismiss()),
    page.keyboard.press('Escape'),
  ]);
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

test('asks what to do with keys from Deno Deploy', async () => {
  const { store, page, button, dialog } = await open('/data', async () => {});
  await button('Import').click();
  const buffer = Buffer.from('{"key":["chat","01000000a1b2c3d40000"],"value":1}\n');
  await dialog
    .getByLabel('File', { exact: true })
    .setInputFiles({ name: 'chat.ndjson', mimeType: 'text/plain', buffer });
  await button('Import').click();
  await dialog.getByLabel('Change the keys').check();
  await expectAccessible(page);
  await button('Import').click();
  await dialog.getByText('Imported 1 entry').waitFor();
  expect(await store.get(['chat', '00010000a1b2c3d40000'])).toEqual(v8(1));
});

test('imports a spreadsheet with the fields that its errors name, and exports it as CSV', async () => {
  const { store, page, button, dialog } = await open('/data', async () => {});
  await button('Import').click();
  const buffer = Buffer.from('Staff\r\n\r\nid;name;pay\r\n007;Zoë;12,5\r\n8;=1+1;3\r\n', 'latin1');
  await dialog
    .getByLabel('File', { exact: true })
    .setInputFiles({ name: 'staff.csv', mimeType: 'text/csv', buffer });
  await button('Import').click();
  await dialog.getByText(/Line 4 is not UTF-8; .* in “Encoding”/).waitFor();
  await dialog.getByText('Types, encoding and separators').click();
  await dialog.getByLabel('Encoding').fill('windows-1252');
  await button('Import').click();
  await dialog
    .getByText(/in “Key”; its columns are id, name, pay; .*nothing was imported/)
    .waitFor();
  await dialog.getByLabel('Key', { exact: true }).fill('staff/{id}');
  await dialog.getByLabel('Type').fill('pay=number');
  await button('Import').click();
  await dialog.getByText('Imported 2 entries').waitFor();
  await expectAccessible(page);
  expect(await store.get(['staff', '007'])).toEqual(v8({ id: '007', name: 'Zoë', pay: 12.5 }));
  await button('Close').click();

  await button('Export').click();
  await dialog.getByLabel('CSV').check();
  await dialog.getByLabel('Semicolon').check();
  const [download] = await Promise.all([page.waitForEvent('download'), button('Download').click()]);
  expect(download.suggestedFilename()).toMatch(/\.csv$/);
  expect(await readFile(await download.path(), 'utf8')).toBe(
    `\uFEFF$key;id;name;pay:number\r\nstaff/007;'007;Zoë;"12,5"\r\nstaff/8;8;'=1+1;3\r\n`,
  );
});

test('a read-only token is offered no change', async () => {
  const { page, button } = await open('/data?key=a', async (store) => {
    await store.set(['a'], v8(1));
    vi.spyOn(store.kv, 'call').mockResolvedValue({ isReadOnly: true, indexes: [] });
  });
  await page.getByText('Read-only token').waitFor();
  await page.getByLabel('Select a', { exact: true }).check();
  for (const name of ['New entry', 'Import', 'Edit', 'Delete', 'Delete all', 'Delete selected']) {
    expect(await button(name).isDisabled()).toBe(true);
  }
  await page.getByRole('link', { name: 'Indexes' }).click();
  expect(await button('New index').isDisabled()).toBe(true);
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

test('the editor does not call a change unsaved while its outcome is unknown', async () => {
  const { page, button, dialog } = await open('/data', async () => {});
  await button('New entry').click();
  await dialog.getByLabel('Key').fill('k');
  await dialog.getByLabel('Value').fill('1');
  const request = Promise.withResolvers();
  await page.route('**/api/data/entry', request.resolve);
  const questions = [];
  page.on('dialog', (question) => {
    questions.push(question.message());
    void question.dismiss();
  });
  await button('Save').click();
  const route = await request.promise;
  await button('Cancel').click();
  await route.fulfill({
    status: 503,
    json: { error: { code: 'OUTCOME_UNKNOWN', message: 'no response' } },
  });
  await dialog.getByText('no response').waitFor();
  await button('Cancel').click();
  expect(questions).toEqual([
    expect.stringContaining('request goes on'),
    expect.stringContaining('may or may not'),
  ]);
});

test('sorts, filters and selects by keyboard, and edits a row that an index found', async () => {
  const { store, page, button, dialog } = await open('/data?prefix=users', async (each) => {
    await each.fill('users', [{ age: 50 }, { age: 20n }, { name: '<b>' }, { age: 30 }, { age: 9 }]);
  });
  await button('age').press('Enter');
  await shownKeys(page).toBe('1 4 3 0 2');
  await page.keyboard.press('Enter');
  await shownKeys(page).toBe('0 3 4 1 2');
  await button('Create index').click();
  await dialog.getByLabel('Name').press('Enter');
  await page.getByText('Using the index users_by_age. It leaves out entries whose age').waitFor();
  await shownKeys(page).toBe('0 3 4 1');
  await button('Scan all entries').click();
  await shownKeys(page).toBe('0 3 4 1 2');

  await button('Filter').press('Enter');
  await page.getByLabel('Operator').selectOption('>');
  await page.getByLabel('Value').fill('10');
  await page.keyboard.press('Enter');
  await shownKeys(page).toBe('0 3 1');
  expect(await button('Delete prefix').isDisabled()).toBe(true);
  await page.getByRole('cell', { name: '50', exact: true }).click();
  await page.reload();
  await button('Edit').click();
  await dialog.getByLabel('Value').fill('{"age": 25}');
  await button('Save').click();
  await shownKeys(page).toBe('3 0 1');
  expect(await store.get(['users', 0])).toEqual(v8({ age: 25 }));

  await button('Close entry').click();
  for (const key of ['Space', 'Shift+ArrowDown']) await page.keyboard.press(key);
  await button('Copy').click();
  await page.getByText('Copied').waitFor();
  expect(await page.evaluate('navigator.clipboard.readText()')).toBe(
    '{"key":["users",0],"value":{"age":25}}\n{"key":["users",1],"value":{"age":{"$bigint":"20"}}}\n',
  );
  await button('Filter').click();
  await expectAccessible(page);
  await button('Delete selected').click();
  await button('Delete 2 entries').click();
  await shownKeys(page).toBe('3');
  await page.locator('.row-link:focus').waitFor();
});

test('a long scan is partial until it ends, and can be stopped and continued', async () => {
  const total = stepEntriesMax + 2;
  const { store, page, button } = await open('/data?prefix=n', async (each) => {
    await each.fill(
      'n',
      range(total).map((at) => -at),
    );
  });
  // The second step gets no response.
  await page.route(/cursor=/, () => {}, { times: 1 });
  await Promise.all([page.waitForRequest(/cursor=/), button('Value').click()]);
  await button('Stop').click();
  await page.getByText('Partial results Scan stopped. 5,000 entries read.').waitFor();
  await shownKeys(page).toMatch(/^4999 4998 /);
  expect(await button('Next').count()).toBe(0);
  await store.set(['n', 1], v8(-2));
  await expect(store.index('twice', 'n', ['.'], true)).rejects.toThrow('failed');
  await page.getByText('Scan stopped. The index twice has failed.').waitFor();
  await button('Continue').click();
  await page.getByText(/Scan complete.*5,002 entries read/).waitFor();
  await shownKeys(page).toMatch(/^5001 5000 /);
  await store.set(['n', 5001], v8('changed'));
  await page.getByText('"changed"').waitFor();
  await button('Next').click();
  await shownKeys(page).toMatch(/^4951 4950 /);
});

test('an index is verified, browsed and dropped, and a failed build links to its duplicates', async () => {
  const { store, page, button, dialog } = await open('/indexes', async (each) => {
    await each.fill('users', [{ email: 'a' }, { email: 'a' }]);
    await each.index('all', 'users', ['email']);
  });
  await button('New index').click();
  await dialog.getByLabel('Prefix').fill('users/');
  await dialog.getByLabel('Fields').fill('email');
  await dialog.getByLabel('Depth').fill('1');
  await dialog.getByLabel('Where').fill('deletedAt=null');
  await dialog.getByLabel('Unique').check();
  await button('Create index').click();
  await page.getByRole('link', { name: '["users", 1]' }).waitFor();
  await expectAccessible(page);
  await store.set(['users', 0], v8({ email: 'b' }));
  await button('Build again').click();
  await page.getByRole('link', { name: 'users_by_email' }).waitFor();
  await page.getByRole('row', { name: /users_by_email.*Depth 1.*"deletedAt":null/ }).waitFor();
  await button('Drop users_by_email').click();
  expect(await button('Drop index').isDisabled()).toBe(true);
  await dialog.getByRole('textbox').fill('users_by_email');
  await button('Drop index').click();
  await button('Drop users_by_email').waitFor({ state: 'detached' });
  await button('Verify all').click();
  await dialog.getByText('The index matches its entries').waitFor();
  await button('Close').click();
  await page.getByRole('link', { name: 'all', exact: true }).click();
  await page.getByRole('link', { name: '"a" / 1' }).click();
  await page.getByRole('heading', { name: '["users", 1]' }).waitFor();
});

test('formats JSON in a string, and an edit stores the same string', async () => {
  const text = '{"id":9007199254740993, "id":"<b>x</b>","inner":"[1.10]"} ';
  const { store, page, button, dialog } = await open('/data?key=cached', (seeded) =>
    seeded.set(['cached'], v8(text)),
  );
  const value = page.getByRole('region', { name: 'Value' });
  for (const line of ['id: 9007199254740993', 'id: "<b>x</b>"', '0: 1.10'])
    await value.getByText(line).waitFor();
  await expectAccessible(page);
  await value.getByText('Show as stored').first().click();
  await value.getByText(text).waitFor();
  await button('Edit').click();
  await button('Save').click();
  await dialog.waitFor({ state: 'detached' });
  expect(await store.get(['cached'])).toEqual(v8(text));
});

test('a long first part of a key leaves room for the parts that tell rows apart', async () => {
  const board = '79b1e94d-5d3c-4c0e-9a57-0c8f3f0e6b21'.repeat(2);
  const { page } = await open('/data?prefix=due', async (store) => {
    await store.setAll([1, 2].map((day) => ['due', board, day, board]));
  });
  await page.getByRole('button', { name: 'Key', exact: true }).click();
  const part = page.locator('tbody th .part-number').first();
  const [own, row] = [
    await part.boundingBox(),
    await page.locator('tbody th').first().boundingBox(),
  ];
  expect(own.width).toBeGreaterThan(5);
  expect(own.x + own.width).toBeLessThan(row.x + row.width);
});

test('an import names its database, outlasts a lost status, and shows only its own result', async () => {
  const { page, button, dialog } = await open('/data', async () => {});
  await page.setViewportSize({ width: 1280, height: 580 });
  await button('Import').click();
  await dialog.getByText('Database: default').waitFor();
  await dialog.getByText('Types, encoding and separators').click();
  const choose = async (name: string) =>
    await dialog
      .getByLabel('File', { exact: true })
      .setInputFiles({ name, mimeType: 'text/csv', buffer: Buffer.from('id,n\n1,2\n2,3\n') });
  await choose('a.csv');
  await dialog.getByLabel('Key', { exact: true }).fill('t/{id}');
  const statusPath = /\/transfers\/[\da-f-]+$/;
  await page.route(statusPath, async (route) => await route.abort());
  await button('Import').click();
  await dialog.getByText('Progress unknown').waitFor();
  const [question] = await Promise.all([
    page
      .waitForEvent('dialog')
      .then(async (asked) => await asked.dismiss().then(() => asked.message())),
    button('Stop').click(),
  ]);
  expect(question).toContain('The import stops');
  await page.unroute(statusPath);
  const result = await dialog.getByText('Imported 2 entries').boundingBox();
  expect(result.y + result.height).toBeLessThan((await button('Close').boundingBox()).y);
  await choose('b.csv');
  await dialog.getByText('Imported 2 entries').waitFor({ state: 'detached' });
});

test('a filter counts its matches, and suggests why there are none', async () => {
  const { page, button } = await open('/data?prefix=t&field=n&op=lt&value=70', async (store) => {
    await store.fill(
      't',
      range(90).map((n) => ({ n, 'Nr.': String(n) })),
    );
  });
  await page.getByText('70 matches').waitFor();
  await button('Nr.').waitFor();
  await button('n < 70').click();
  await page.getByLabel('Field').selectOption({ label: 'Nr.' });
  await button('Apply').click();
  await expect.poll(() => page.getByText('Nr. holds numbers as text').count()).toBe(1);
});

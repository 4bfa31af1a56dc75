/** Every dialog, on a low screen and on a phone: its request fails, and the error and the buttons must be in view. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../../../base/system.ts';
import { connectToCluster } from '../../../../tools/console/index.ts';
import { TestProcess } from '../../../support/cluster/cluster-process.ts';
import { GroupCluster } from '../../../support/cluster/group-cluster.ts';
import { serveConsole, useBrowser } from '../support/browser.ts';
import { addSampleData } from '../support/sample-data.ts';

const browser = useBrowser();
const ui = join(import.meta.dirname, '../../../../tools/console/ui');
const screens = [
  { width: 1280, height: 580 },
  { width: 375, height: 640 },
];

type Case = {
  readonly path: string;
  /** Texts for fields of the page, by label. */
  readonly fields?: Readonly<Record<string, string>>;
  /** The names of the buttons and checkboxes that open it. */
  readonly clicks: readonly (string | RegExp)[];
  /** Default: its submit fails. A path: it has no submit, and this read fails. `nothing`: it sends no request. */
  readonly fails?: `/api/${string}` | 'nothing';
};

const entry = '/data?key=users/ada';
const folder = '/data?prefix=users';

/** One case for each dialog in the file. */
const cases: Readonly<Record<string, readonly Case[]>> = {
  'backups/restore-dialog.tsx': [{ path: '/backups', clicks: ['Restore a moment'] }],
  'catalog/database-dialogs.tsx': [
    { path: '/databases', clicks: ['New database'] },
    { path: '/databases', clicks: ['Drop shop'] },
  ],
  'catalog/groups.tsx': [{ path: '/databases', clicks: ['Move shop'] }],
  'catalog/quota-dialog.tsx': [{ path: '/databases', clicks: ['Limits of shop'] }],
  'catalog/token-dialogs.tsx': [
    { path: '/databases', clicks: ['New token'] },
    { path: '/databases', clicks: ['Revoke app'] },
    { path: '/databases', clicks: ['New token', 'Create'], fails: '/api/connect' },
  ],
  'connect/connect.tsx': [{ path: folder, clicks: ['Connect'], fails: '/api/connect' }],
  'data/delete-dialogs.tsx': [
    { path: entry, clicks: ['Delete'] },
    { path: folder, clicks: ['Delete prefix'], fails: '/api/data/count' },
    { path: folder, clicks: ['Delete prefix'] },
  ],
  'data/editor.tsx': [{ path: folder, clicks: ['New entry'] }],
  'data/history/undo-dialog.tsx': [
    {
      path: `${folder}&history=1`,
      fields: { From: '2020-01-01T00:00', To: '2020-01-02T00:00' },
      clicks: ['Preview undo'],
      fails: '/api/history/undo',
    },
  ],
  'data/table/selection.tsx': [{ path: folder, clicks: ['Select users/ada', 'Delete selected'] }],
  'data/transfer-dialogs.tsx': [
    { path: folder, clicks: ['Export'] },
    { path: folder, clicks: ['Import'] },
  ],
  'indexes/create-dialog.tsx': [{ path: '/indexes', clicks: ['New index'] }],
  'indexes/indexes-page.tsx': [{ path: '/indexes', clicks: ['Drop byName'] }],
  'indexes/verify-dialog.tsx': [
    { path: '/indexes', clicks: ['Verify byName'], fails: '/api/indexes/verify' },
  ],
  'issuers/issuer-dialogs.tsx': [
    { path: '/issuers', clicks: ['New issuer'] },
    { path: '/issuers', clicks: ['Remove https://id.example'] },
  ],
  'queues/messages.tsx': [
    { path: '/queues', clicks: [/sample job/], fails: 'nothing' },
    { path: '/queues', clicks: ['Purge'] },
  ],
  'queues/schedule-dialog.tsx': [{ path: '/queues', clicks: ['New schedule'] }],
  'queues/schedule-runs.tsx': [
    { path: '/queues', clicks: ['Runs'], fails: '/api/schedules' },
    { path: '/queues', clicks: ['Run now'] },
  ],
  'queues/schedules.tsx': [{ path: '/queues?topic=none', clicks: ['Delete'] }],
  'queues/send-dialog.tsx': [{ path: '/queues', clicks: ['Send message'] }],
  'signing-keys/key-dialogs.tsx': [
    { path: '/signing-keys', clicks: ['Add public key'] },
    { path: '/signing-keys', clicks: ['Remove key'] },
    { path: '/signing-keys', clicks: ['New key', 'Create'], fails: 'nothing' },
  ],
};

test('every dialog has a case', () => {
  const found = globSync('**/*.tsx', { cwd: ui })
    .filter((file) => !file.startsWith('components'))
    .map((file) => {
      const source = readFileSync(join(ui, file), 'utf8');
      return [file, source.match(/<(?:dialog|(?:Form|Confirm)?Dialog)\b/g)?.length ?? 0] as const;
    })
    .filter(([, count]) => count > 0);
  const listed = Object.entries(cases).map(([file, { length }]) => [file, length]);
  expect(Object.fromEntries(listed)).toEqual(Object.fromEntries(found));
});

/** Neither scrolled away, nor behind something else. */
async function isInView(locator: Locator): Promise<boolean> {
  return await locator.evaluate((element) => {
    const { left, top, right, bottom } = element.getBoundingClientRect();
    const middle = (left + right) / 2;
    const points = [
      [middle, top + 2],
      [middle, bottom - 2],
      [left + 2, (top + bottom) / 2],
      [right - 2, (top + bottom) / 2],
    ];
    return points.every(([x, y]) => element.contains(element.ownerDocument.elementFromPoint(x, y)));
  });
}

/** Gives the browser's own checks nothing to refuse. */
async function fillIn(dialog: Locator): Promise<void> {
  const fill = async (selector: string, text: string) => {
    for (const field of await dialog.locator(`${selector}:visible`).all())
      if ((await field.inputValue()) === '') await field.fill(text);
  };
  await dialog.locator('[type=submit]').waitFor();
  await fill('input[required]:not([type=file])', '1');
  await fill('input[type=number]', '1');
  await fill('textarea', '{"kty":"EC"}');
  for (const input of await dialog.locator('[type=file]').all())
    await input.setInputFiles({ name: 'a.json', mimeType: 'text/plain', buffer: Buffer.from('1') });
  for (const label of await dialog.getByText(/^Type \S+ to confirm$/).all())
    await label.fill((await label.innerText()).split(' ')[1]);
  if ((await dialog.getByRole('heading').first().innerText()).startsWith('Move'))
    await dialog.getByLabel('To group').selectOption({ index: 1 });
  // The longest form is the one that hides an error.
  for (const summary of await dialog.locator('summary').all()) await summary.click();
}

async function check(
  page: Page,
  origin: string,
  { path, fields = {}, clicks, fails }: Case,
): Promise<void> {
  const message = `it failed${', and this is the long reason why'.repeat(4)}`;
  const failWhere = async (isFailing: (method: string, path: string) => boolean) =>
    await page.route('**/api/**', async (route) => {
      const request = route.request();
      await (isFailing(request.method(), new URL(request.url()).pathname)
        ? route.fulfill({ status: 409, json: { error: { code: 'CONFLICT', message } } })
        : route.continue());
    });
  const failReads = async () => await failWhere((method, url) => method === 'GET' && url === fails);
  // The button that opens the runs of a schedule comes from the same read.
  const failsOnceOpen = fails === '/api/schedules';
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  if (!failsOnceOpen) await failReads();
  await page.goto(origin + path);
  for (const [label, text] of Object.entries(fields))
    await page.getByLabel(label, { exact: true }).fill(text);
  for (const name of clicks) {
    const named = { name, exact: true };
    await page.getByRole('button', named).or(page.getByRole('checkbox', named)).last().click();
  }
  const dialog = page.getByRole('dialog');
  if (failsOnceOpen) await failReads();
  if (fails === undefined) {
    await fillIn(dialog);
    await failWhere((method) => method !== 'GET');
    await dialog.locator('[type=submit]').click();
  }
  if (fails === 'nothing') await dialog.locator('form:not(:has([type=submit]))').waitFor();
  else {
    const error = dialog.getByText(message).last();
    await error.waitFor();
    if (!(await isInView(error))) throw new Error('the error is not in view');
  }
  for (const button of await dialog.locator('.dialog-footer button').all())
    expect(await isInView(button), 'each button is in view').toBe(true);
}

test('every dialog keeps its error in view', { timeout: 600_000 }, async () => {
  await using cluster = await GroupCluster.start(2);
  const { endpoint } = cluster.node('g1');
  const backend = connectToCluster({ endpoints: [endpoint], timeoutMs: 20_000 }, new SystemClock());
  onTestFinished(() => backend.close());
  await addSampleData(backend);
  const target = join(cluster.group('g1').directory, 'backups');
  const start = new TestProcess(['backup', 'start', target, '--endpoint', endpoint]);
  expect(await start.exited).toMatchObject({ code: 0 });
  const served = await serveConsole(backend);
  const problems: string[] = [];
  const checkAll = async (viewport: (typeof screens)[number]) => {
    const page = await browser.open(served.link('/nothing'), { viewport });
    page.on('dialog', (question) => void question.accept());
    await page.getByText('There is no such page').waitFor();
    for (const [file, own] of Object.entries(cases)) {
      for (const each of own) {
        await check(page, served.url, each).catch((error: Error) =>
          problems.push(`${file}, ${each.clicks.join()}, ${viewport.width}: ${error.message}`),
        );
      }
    }
  };
  await Promise.all(screens.map(checkAll));
  expect(problems).toEqual([]);
});

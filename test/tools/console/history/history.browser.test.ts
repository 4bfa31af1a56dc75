/** The history of an entry and of a prefix, in memory. */
import { expect, test, vi } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { callError, range, Store, v8 } from '../data/data-console.ts';
import { openMemoryBackend } from '../server/test-console.ts';
import { expectAccessible, serveConsole, useBrowser } from '../support/browser.ts';

const markup = '<img src=x onerror=alert(1)>';
const browser = useBrowser();

async function open(path: string, seed: (store: Store) => Promise<void> | void) {
  const backend = await openMemoryBackend();
  const store = new Store(backend);
  await seed(store);
  const page = await browser.open((await serveConsole(backend)).link(path), { timezoneId: 'UTC' });
  return { store, page };
}

test('shows the values that a deleted key had', async () => {
  const { page } = await open('/data?key=users/ada', async (store) => {
    await store.set(['users', 'ada'], v8({ name: markup }));
    await store.set(['users', 'ada'], v8({ name: 'Ada' }), Date.now() + 3_600_000);
    await store.commit([{ kind: 'delete', key: encodeKey(['users', 'ada']) }]);
  });
  await page.getByText('This key has no entry').waitFor();
  await page.getByRole('link', { name: 'History' }).press('Enter');
  await page.reload();
  const changes = page.getByRole('list', { name: 'Changes' }).getByRole('listitem');
  await changes.getByText(markup).waitFor();
  expect(await changes.allTextContents()).toEqual([
    expect.stringMatching(/^Deleted\d{4}-/),
    expect.stringMatching(/^Set.*"Ada"With an expiry/),
    expect.stringMatching(/^Set.*<img/),
  ]);
  await page.getByText('The retained history begins').waitFor();
  await expectAccessible(page);
  await changes.getByRole('button', { name: 'Copy value' }).first().click();
  expect(JSON.parse(await page.evaluate('navigator.clipboard.readText()'))).toEqual({
    name: 'Ada',
  });
});

test('a failed read never looks like no changes', async () => {
  const { store, page } = await open('/data?prefix=quiet&history=1', () => undefined);
  const silence = page.getByText('No changes');
  await silence.waitFor();
  const changes = store.kv.changes.bind(store.kv);
  vi.spyOn(store.kv, 'changes').mockImplementation(async function* (keys, options) {
    // The feed begins well, and then breaks.
    for await (const event of changes(keys, options)) yield event;
    throw callError('CHANGES_OFF');
  });
  await page.getByRole('button', { name: 'Refresh' }).click();
  const failure = page.getByRole('alert').getByText('CHANGES_OFF');
  await failure.waitFor();
  expect(await silence.count()).toBe(0);
  await page.goto(page.url().replace('prefix=', 'key='));
  await failure.waitFor();
  expect(await silence.count()).toBe(0);
  await expectAccessible(page);
});

test('selects a span of the chart by keyboard and by pointer, and marks a gap', async () => {
  const startMs = 60_000 * (Math.floor(Date.now() / 60_000) - 40);
  const at = (minute: number) => startMs + minute * 60_000;
  const versionstamp = new Uint8Array(10);
  const commit = (minute: number, kind: 'set' | 'deleted', part: string, count: number) => ({
    versionstamp,
    timeMs: at(minute),
    changes: range(count).map((id) => ({ key: encodeKey([part, id]), kind })),
  });
  const { page } = await open('/data', (store) => {
    const changes = store.kv.changes.bind(store.kv);
    vi.spyOn(store.kv, 'changes').mockImplementation(async function* (keys, options) {
      if (!options?.untilNow) return yield* changes(keys, options);
      yield { kind: 'progress', versionstamp, oldest: { versionstamp, timeMs: at(0) } };
      const sets = range(30).map((minute) => commit(minute, 'set', markup, 40 + minute));
      const commits = sets.toSpliced(3, 0, commit(2, 'deleted', 'orders', 700));
      yield { kind: 'commits', versionstamp, commits };
      yield {
        kind: 'resync',
        reason: 'windowPassed',
        versionstamp,
        oldest: { versionstamp, timeMs: at(35) },
      };
    });
  });
  await page.getByRole('button', { name: 'History' }).click();
  await page.getByText('700 deletes stand out').waitFor();
  await page.getByRole('alert').getByText('The history has a gap').waitFor();
  const chart = page.getByRole('listbox', { name: 'Changes over time' });
  expect(await chart.getByRole('option', { name: 'may be missing' }).count()).toBe(6);
  const selected = async () =>
    await Promise.all(
      (await chart.getByRole('option', { selected: true }).all()).map(async (bar) =>
        (await bar.getAttribute('title'))?.replace(/^.*?: /, ''),
      ),
    );
  for (const key of ['Home', 'ArrowRight', 'Shift+ArrowRight']) await chart.press(key);
  expect(await selected()).toEqual(['41 sets, 0 deletes', '42 sets, 700 deletes']);
  const rows = page.getByRole('table', { name: 'Changes by key part' }).locator('tbody tr');
  expect(await rows.allInnerTexts()).toEqual([
    '"orders"\t0\t700\t0\t0',
    `"${markup}"\t83\t0\t0\t0`,
  ]);
  await expectAccessible(page);

  const bars = chart.getByRole('option');
  await bars.nth(6).dragTo(bars.nth(5));
  expect(await selected()).toEqual(['45 sets, 0 deletes', '46 sets, 0 deletes']);
  await page.getByRole('button', { name: 'Select these deletes' }).click();
  expect(await selected()).toEqual(['42 sets, 700 deletes']);
  await page.getByRole('link', { name: 'orders' }).click();
  expect(page.url()).toContain('prefix=orders&history=1');
});

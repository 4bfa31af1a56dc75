/** Builds the manual's site, and uses it as a reader does. */
import { spawn, spawnSync } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { useBrowser } from '../tools/console/support/browser.ts';

const root = join(import.meta.dirname, '../..');
const script = join(root, 'scripts/site.mjs');
const browser = useBrowser();

/** What a reader types, and the one section that answers. */
const tasks = {
  'install and connect': 'guide/client.md#install-and-connect',
  'page through a list': 'guide/data.md#page-through-a-list',
  'keep addresses unique': 'guide/indexes.md#keep-email-addresses-unique',
  'store a file of 1 MB': 'guide/data.md#store-a-file',
  'retry a job and see its failures': 'guide/queues.md#retry-a-job-and-see-its-failures',
  "show a user's live data in React": 'guide/react.md#show-a-users-live-data-in-react',
  'a node is down': 'operations/runbook.md#a-node-is-down',
  'undo a deleted prefix': 'operations/undo.md#undo-a-deleted-prefix-or-wrong-writes',
  'the disk is full': 'operations/runbook.md#the-disk-is-full',
  'replace a dead host': 'operations/runbook.md#replace-a-dead-host',
  'all hosts are lost': 'operations/recover.md#all-hosts-are-lost',
  'a token has leaked': 'operations/security.md#a-token-has-leaked',
};

let server: ChildProcess;
let url: string;
beforeAll(async () => {
  server = spawn(process.execPath, [script, '--serve', '0']);
  let output = '';
  url = await new Promise((resolve, reject) => {
    for (const stream of [server.stdout, server.stderr]) {
      stream?.on('data', (chunk) => {
        output += String(chunk);
        const found = /http:\/\/127\.0\.0\.1:\d+\//.exec(stripVTControlCharacters(output));
        if (found !== null) resolve(found[0]);
      });
    }
    server.on('close', () => reject(new Error(output)));
  });
}, 600_000);
afterAll(() => void server.kill());

test('each common task is one link from the index, and among the first three results of the search', async () => {
  const index = readFileSync(join(root, 'docs/README.md'), 'utf8');
  const page = await browser.open(url);
  await page.getByRole('button', { name: 'Search' }).click();
  for (const [query, section] of Object.entries(tasks)) {
    expect(index).toContain(`(${section})`);
    await page.getByRole('searchbox').fill(query);
    const links = page.locator('.results a.result');
    const firstThree = async () =>
      (await links.evaluateAll((all) => all.map((one) => one.getAttribute('href')))).slice(0, 3);
    await expect
      .poll(firstThree, { message: query })
      .toContain(`/${section.replace('.md', '.html')}`);
  }
});

test('on a phone, the menu leads to a page, and no page is wider than the screen', async () => {
  const page = await browser.open(url, { viewport: { width: 375, height: 667 } });
  await page.getByRole('button', { name: 'Menu' }).click();
  const sidebar = page.locator('.VPSidebar');
  await sidebar.getByRole('heading', { name: 'Start here' }).click();
  await sidebar.getByRole('link', { name: 'Tutorial' }).click();
  await page.waitForURL('**/guide/tutorial.html');
  const paths = await sidebar
    .locator('a')
    .evaluateAll((all) => all.map((one) => one.getAttribute('href')?.split('#')[0] ?? ''));
  expect(paths.length).toBeGreaterThan(50);
  const wide = [];
  for (const path of new Set(paths)) {
    await page.goto(new URL(path, url).href);
    if ((await page.evaluate<number>('document.documentElement.scrollWidth')) > 375)
      wide.push(path);
  }
  expect(wide).toEqual([]);
});

test('a link to a missing page, heading or source file fails the build', () => {
  const checkout = mkdtempSync(join(tmpdir(), 'kvorum-site-'));
  onTestFinished(() => rmSync(checkout, { recursive: true }));
  mkdirSync(join(checkout, 'docs'));
  const links = ['a.md#there', 'a.md#gone', 'b.md', '../gone.ts'].map((to) => `[x](${to})`);
  writeFileSync(join(checkout, 'docs/README.md'), `# Index\n\n${links.join(' ')}\n`);
  writeFileSync(join(checkout, 'docs/a.md'), '# A\n\n## There\n');
  const { status, stderr } = spawnSync(process.execPath, [script, '--checkout', checkout], {
    encoding: 'utf8',
  });
  expect(stderr.match(/(?<=links to ).*/g)).toEqual(['./a.html#gone', './b.html', '../gone.ts']);
  expect(status).toBe(1);
  expect(existsSync(join(checkout, '.tmp/site'))).toBe(false);
});

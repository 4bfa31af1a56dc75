/** Every page of the menu while the cluster fails: as it was loaded before, and freshly loaded. */
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../../../base/system.ts';
import { connectToCluster } from '../../../../tools/console/index.ts';
import { TestCluster } from '../../../support/cluster/cluster-process.ts';
import { serveConsole, useBrowser } from '../support/browser.ts';
import { addSampleData } from '../support/sample-data.ts';

const browser = useBrowser();
let cluster: TestCluster;
let endpoints: string[];
let samples: Promise<void> | undefined;

beforeAll(async () => {
  cluster = await TestCluster.start(3);
  endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
});

afterAll(async () => await cluster.close());

function connect(timeoutMs: number) {
  const backend = connectToCluster({ endpoints, timeoutMs }, new SystemClock());
  onTestFinished(() => backend.close());
  return backend;
}

type Look = {
  /** The titles of the states that say "there is none". */
  nones: string[];
  /** The texts of whatever is green. */
  greens: string[];
  isLoading: boolean;
  admitsFailure: boolean;
};

async function look(page: Page): Promise<Look> {
  return await page.evaluate<Look>(`{
    const all = (selector) => [...document.querySelectorAll('main ' + selector)];
    const texts = (selector) => all(selector).map((each) => each.textContent);
    ({
      nones: texts('.state-title:not([role=alert] *)').filter((text) => text !== 'Cannot examine'),
      greens: texts('.tone-ok'),
      isLoading: all('h1').length === 0 || all('.state-loading').length > 0,
      admitsFailure: all('[role=alert]').length + all('.page-header .tone-danger').length > 0,
    })
  }`);
}

/** `known` are the "none"s of a response before the failure. They may stay, below the notice of their age. */
async function expectNoClaim(page: Page, known: readonly string[]): Promise<void> {
  const message = page.url();
  const claims = async () => {
    const { nones, ...others } = await look(page);
    return { ...others, nones: nones.filter((title) => !known.includes(title)) };
  };
  const honest = { nones: [], greens: [], isLoading: false, admitsFailure: true };
  await expect.poll(claims, { message, interval: 500, timeout: 45_000 }).toEqual(honest);
  await page.evaluate(`{
    window.hasFlickered = false;
    new MutationObserver(() => (hasFlickered ||= !!document.querySelector('main .state-loading')))
      .observe(document.body, { childList: true, subtree: true });
  }`);
  // Every page tries again within two heartbeats.
  for (let count = 0; count < 3; count++) await page.waitForResponse('**/api/session');
  expect([message, await page.evaluate('hasFlickered')]).toEqual([message, false]);
  expect([message, await claims()]).toEqual([message, honest]);
}

async function openEveryPage(): Promise<Page[]> {
  for (const node of cluster.nodes) if (!node.isRunning) node.start();
  for (const node of cluster.nodes) await cluster.waitForCatchUp(node);
  await (samples ??= addSampleData(connect(20_000)));
  const served = await serveConsole(connect(3000));
  const first = await browser.open(served.loginUrl);
  await first.getByLabel('Health of the cluster').getByText('Healthy').waitFor();
  const pages = [first];
  const links = await first.getByRole('navigation', { name: 'Pages' }).getByRole('link').all();
  for (const link of links.slice(1))
    pages.push(await browser.open(served.link((await link.getAttribute('href')) ?? '')));
  expect(pages.length).toBeGreaterThanOrEqual(8);
  return pages;
}

async function nonesOnceLoaded(page: Page): Promise<string[]> {
  await expect
    .poll(async () => await look(page), { message: page.url(), interval: 500 })
    .toMatchObject({ isLoading: false, admitsFailure: false });
  // Doctor's verdict is about the present, so it must go.
  return (await look(page)).nones.filter((title) => title !== 'Nothing to fix');
}

const failures = {
  'there is no quorum': async () => {
    const survivor = await cluster.waitForFollower();
    for (const node of cluster.nodes) if (node !== survivor) await node.kill();
  },
  'the nodes are down': async () => {
    for (const node of cluster.nodes) await node.kill();
  },
};

test.each(Object.entries(failures))('no page claims anything while %s', async (_, fail) => {
  const pages = await openEveryPage();
  const known = await Promise.all(pages.map(nonesOnceLoaded));
  await fail();
  await Promise.all(pages.map(async (page, at) => await expectNoClaim(page, known[at])));
  await Promise.all(
    pages.map(async (page) => {
      await page.reload();
      await expectNoClaim(page, []);
    }),
  );
});

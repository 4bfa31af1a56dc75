/** Chromium for the console's tests. A test fails if its page logs an error, throws, or violates the CSP. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import axe from 'axe-core';
import { chromium } from 'playwright-core';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import { startConsole } from '../../../../tools/console/index.ts';
import type { Backend, RunningConsole } from '../../../../tools/console/index.ts';
import { chromiumFlags } from '../../../support/engines.ts';

const programs = ['chromium', 'chromium-browser', 'google-chrome'];
const waitMs = 30_000;

export function launchChromium(): Promise<Browser> {
  const directories = (process.env['PATH'] ?? '').split(delimiter);
  const executablePath = programs
    .flatMap((name) => directories.map((directory) => join(directory, name)))
    .find((path) => existsSync(path));
  if (executablePath === undefined) {
    throw new Error(
      `these tests need one of ${programs.join(', ')} on PATH; on Debian, run apt-get install chromium`,
    );
  }
  return chromium.launch({ executablePath, args: chromiumFlags });
}

type TestBrowser = {
  /** Opens `url` in a new profile on a laptop's screen, which is closed when the test ends. */
  open(url: string, options?: BrowserContextOptions): Promise<Page>;
};

/** One browser for the file. Call it at the top level. */
export function useBrowser(): TestBrowser {
  let browser: Browser | undefined;
  beforeAll(async () => {
    browser = await launchChromium();
  });
  afterAll(async () => await browser?.close());
  return {
    open: async (url, options) => {
      if (browser === undefined) throw new Error('the browser is open only within tests');
      const context = await browser.newContext({
        viewport: { width: 1280, height: 720 },
        reducedMotion: 'reduce',
        permissions: ['clipboard-read', 'clipboard-write'],
        ...options,
      });
      context.setDefaultTimeout(waitMs);
      const problems: string[] = [];
      context.on('weberror', (event) => problems.push(String(event.error().stack)));
      // Chromium logs each violation of the CSP as an error. It also logs failed API requests, which pages handle.
      context.on('console', (message) => {
        const isFailedRequest =
          message.text().startsWith('Failed to load resource') &&
          message.location().url.includes('/api/');
        if (message.type() === 'error' && !isFailedRequest) problems.push(message.text());
      });
      onTestFinished(async () => {
        await context.close();
        expect(problems).toEqual([]);
      });
      const page = await context.newPage();
      await page.goto(url);
      return page;
    },
  };
}

/** Serves a console for `backend` until the test ends. `link('/data?db=a')` is an address that also signs in. */
export async function serveConsole(
  backend: Backend,
): Promise<RunningConsole & { link(path: string): string }> {
  const running = await startConsole(backend, { host: '127.0.0.1', port: 0, version: '1.2.3' });
  onTestFinished(async () => await running.close());
  return { ...running, link: (path) => `${running.url}${path}${new URL(running.loginUrl).hash}` };
}

/** Runs axe on the page as it is now, in both themes. */
export async function expectAccessible(page: Page): Promise<void> {
  if (!(await page.evaluate<boolean>("'axe' in window"))) await page.evaluate(axe.source);
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme });
    // Only contrast depends on the theme.
    const options = {
      preload: false,
      ...(colorScheme === 'dark' && { runOnly: ['color-contrast'] }),
    };
    const violations = await page.evaluate<axe.Result[]>(
      `axe.run(${JSON.stringify(options)}).then(({ violations }) => violations)`,
    );
    const problems = violations.flatMap(({ id, nodes }) =>
      nodes.map(({ html, failureSummary }) => `${colorScheme}, ${id}: ${html}: ${failureSummary}`),
    );
    expect(problems).toEqual([]);
  }
}

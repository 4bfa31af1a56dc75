/** Chromium, Firefox and WebKit over WebDriver, which is the only way to drive the builds that people really have. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { By, WebDriver } from 'selenium-webdriver';
import { Executor, HttpClient } from 'selenium-webdriver/http/index.js';
import { onTestFinished } from 'vitest';
import { waitFor } from './cluster/cluster-process.ts';
import { freePorts } from './free-ports.ts';

export const engines = ['Chromium', 'Firefox', 'WebKit'] as const;

export const chromiumFlags = [
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--disable-quic',
  '--no-first-run',
  // The browser can reach nothing but loopback.
  '--no-proxy-server',
  '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
];

const drivers = {
  Chromium: {
    command: (port) => ['chromedriver', `--port=${port}`],
    capabilities: {
      'goog:chromeOptions': {
        args: [
          '--headless',
          ...chromiumFlags,
          ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
        ],
      },
    },
  },
  Firefox: {
    command: (port) => ['geckodriver', `--port=${port}`, '--websocket-port=0'],
    capabilities: {
      // Every name resolves to loopback, so the browser can reach nothing else.
      'moz:firefoxOptions': {
        args: ['-headless'],
        prefs: { 'network.dns.forceResolve': '127.0.0.1' },
      },
    },
  },
  WebKit: {
    // WebKitGTK has no headless mode.
    command: (port) => ['xvfb-run', '--auto-servernum', 'WebKitWebDriver', `--port=${port}`],
    capabilities: {},
  },
};

/** Starts a browser with a new profile, until the test ends. */
export async function openBrowser(engine: (typeof engines)[number]) {
  const [port] = await freePorts(1);
  const home = mkdtempSync(join(tmpdir(), 'kvorum-browser-'));
  const { command, capabilities } = drivers[engine];
  const [program = '', ...args] = command(port);
  // oxlint-disable-next-line node/no-process-env -- the drivers need PATH
  const env = { PATH: process.env['PATH'], HOME: home, TMPDIR: home };
  const child = spawn(program, args, { env, stdio: 'ignore', detached: true });
  await once(child, 'spawn').catch((cause) => {
    throw new Error(`these tests need ${program} on PATH; .ci/install.sh names its package`, {
      cause,
    });
  });
  const exited = once(child, 'exit');
  let driver;
  onTestFinished(async () => {
    await driver?.quit().catch(() => undefined);
    process.kill(-Number(child.pid), 'SIGTERM');
    await exited;
    rmSync(home, { recursive: true, force: true, maxRetries: 10 });
  });
  const url = `http://127.0.0.1:${port}`;
  await waitFor(program, () =>
    fetch(`${url}/status`).then(
      ({ ok }) => ok,
      () => false,
    ),
  );
  const session = (driver = WebDriver.createSession(
    new Executor(new HttpClient(url)),
    capabilities,
  ));
  await session.manage().setTimeouts({ implicit: 30_000, script: 90_000 });
  await session.manage().window().setRect({ width: 1280, height: 900 });
  const find = (selector) =>
    session.findElement(selector.startsWith('//') ? By.xpath(selector) : By.css(selector));
  return {
    go: (to) => session.get(to),
    /** Resolves to the value of the expression, which may be a promise. */
    evaluate: (expression) => session.executeScript(`return ${expression}`),
    texts: (selector) =>
      session.executeScript(
        'return Array.from(document.querySelectorAll(arguments[0]), (each) => each.textContent.trim())',
        selector,
      ),
    /** These two take CSS or XPath, and wait for the element. */
    click: async (selector) => await (await visible(find(selector))).click(),
    type: async (selector, ...keys) => await (await visible(find(selector))).sendKeys(...keys),
  };
}

async function visible(found) {
  await waitFor('an element to be shown', () => found.isDisplayed());
  return await found;
}

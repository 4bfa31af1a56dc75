/** Runs examples/game unmodified: in Chromium through faults, in three engines, and as `npm run game`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { findUsedPorts, planNodes, tryListen } from '../../../../tools/launcher/index.ts';
import { waitFor } from '../../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../../support/cluster/cluster-process.ts';
import { runKvorum } from '../../../support/cluster/command.ts';
import { GroupCluster } from '../../../support/cluster/group-cluster.ts';
import { clusterToken, startKvCluster } from '../../../support/cluster/kv-cluster.ts';
import { engines, openBrowser } from '../../../support/engines.ts';
import { freeBasePort, freePorts } from '../../../support/free-ports.ts';
import { expectAccessible, launchChromium } from '../../../tools/console/support/browser.ts';
import { root } from '../client-process.ts';

const password = 'correct horse';
const waiting = 'Waiting…';

/** Runs `npm run game` in a process group of its own, as a shell does. It skips the build, which other tests use. */
function startGame(variables: Record<string, string>) {
  // oxlint-disable-next-line node/no-process-env -- npm needs PATH
  const env = { ...process.env, npm_config_update_notifier: 'false', ...variables };
  const child = spawn('npm', ['run', '--silent', '--ignore-scripts', 'game'], {
    cwd: root,
    env,
    detached: true,
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  const closed = once(child, 'close').then(([code]) => ({ code, output }));
  const terminate = async () => {
    child.kill();
    return await closed;
  };
  onTestFailed(() => void process.stderr.write(output));
  onTestFinished(async () => void (await terminate()));
  return {
    closed,
    terminate,
    url: () => waitFor("the game's URL", () => /Play at (\S+)\n/.exec(output)?.[1], 90_000, 100),
    async pressCtrlC() {
      process.kill(-Number(child.pid), 'SIGINT');
      return await closed;
    },
  };
}

type Backend = { nodes: readonly TestNode[]; database: string; token: string; port: number };

/** Starts only the backend, as the README's "Use an existing cluster" does. Returns the page's URL. */
async function startBackend({ nodes, database, token, port }: Backend, tokenSeconds = 300) {
  const endpoints = nodes.map(({ endpoint }) => endpoint).join(',');
  const { stdout: key } = await runKvorum(
    ['signing-key', 'create', `--db=${database}`, '--timeout=30s'],
    { KVORUM_ENDPOINT: endpoints, DENO_KV_ACCESS_TOKEN: token },
  );
  return await startGame({
    KV_ENDPOINTS: endpoints,
    KV_URLS: nodes.map(({ httpUrl }) => httpUrl).join(','),
    KV_DATABASE: database,
    KV_TOKEN: token,
    KV_SIGNING_KEY: key,
    GAME_PORT: String(port),
    GAME_TOKEN_SECONDS: String(tokenSeconds),
  }).url();
}

/** A game on `count` nodes, and a browser profile whose tabs share their cookies. */
async function openGame(count: number) {
  const [port = 0] = await freePorts(1);
  const nodeOptions = [`--cors-origins=http://127.0.0.1:${port}`];
  const cluster = await startKvCluster({ count, nodeOptions });
  onTestFinished(async () => await cluster.close());
  const { nodes } = cluster;
  const url = await startBackend({ nodes, database: 'default', token: clusterToken, port });
  const browser = await launchChromium();
  onTestFinished(async () => await browser.close());
  return { cluster, url, profile: await browser.newContext() };
}

/** Wins a round by bisection, and returns its number. */
async function win(guess: (number: number) => Promise<string>): Promise<number> {
  for (let [low, high] = [1, 100]; low <= high;) {
    const number = Math.floor((low + high) / 2);
    const verdict = await guess(number);
    if (verdict.includes('right')) return number;
    if (verdict.includes('too low')) low = number + 1;
    else if (verdict.includes('too high')) high = number - 1;
    else throw new Error(verdict);
  }
  throw new Error('no number was right');
}

async function signIn(page: Page, name: string): Promise<void> {
  await page.getByLabel('Name').fill(name);
  await page.getByLabel('Password').fill(password);
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByText(`Playing as ${name}`).waitFor();
}

async function submitGuess(page: Page, number: number): Promise<void> {
  await page.getByLabel('Your guess').fill(String(number));
  await page.keyboard.press('Enter');
}

const isOutcome = (text: string): boolean => text !== '' && text !== waiting;

/** What an empty list shows in place of its rows. */
const placeholderOf = (page: Page, id: string): Promise<string> =>
  page.evaluate(`getComputedStyle(document.querySelector('#${id}'), '::before').content`);

/** `events` has each load of the page, and each uncaught error. */
async function openPlayer(browser: Browser | BrowserContext, url: string, name: string) {
  const page = await browser.newPage();
  const events: string[] = [];
  page.on('load', () => events.push('load'));
  page.on('pageerror', (error) => events.push(String(error)));
  await page.goto(url);
  await signIn(page, name);
  const guess = async (number: number): Promise<string> => {
    await submitGuess(page, number);
    return await waitFor(
      'a verdict',
      async () => {
        const text = (await page.locator('#error, #verdict').allTextContents()).join('');
        return isOutcome(text) && text;
      },
      40_000,
      50,
    );
  };
  const list = (id: string) => page.locator(`#${id} li`).allTextContents();
  return { page, events, guess, list };
}

const fetchToken = `fetch('/api/token', { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ player: document.querySelector('#player').textContent }) })
  .then((response) => response.json()).then(({ token }) => token)`;

/** Makes a call in the page with the player's rights, and returns its error code or `allowed`. */
const attempt = (page: Page, endpoints: string, call: string): Promise<string> =>
  page.evaluate(`import(\`kvorum/web\`)
    .then(({ openKv }) => openKv({ endpoints: '${endpoints}', token: () => ${fetchToken} }))
    .then((kv) => ${call}).then(() => 'allowed', (error) => error.code ?? String(error))`);

test("two players see each other's scores through an expiry, the leader's death and a move", async () => {
  const [port = 0] = await freePorts(1);
  const nodeOptions = [`--cors-origins=http://127.0.0.1:${port}`];
  await using cluster = await GroupCluster.start(2, { sizes: { g1: 3 }, nodeOptions });
  const { token } = await cluster.createDatabase('game', 'g1');
  const group = cluster.group('g1');
  // The leader comes first, so that the pages' streams die with it.
  const nodes = [...new Set([await group.waitForLeader(), ...group.nodes])];
  const urls = nodes.map(({ httpUrl }) => httpUrl).join(',');
  const url = await startBackend({ nodes, database: 'game', token, port }, 8);

  await using browser = await launchChromium();
  const ada = await openPlayer(browser, url, 'ada');
  const bob = await openPlayer(browser, url, '<i>bob</i>');
  const expectScores = async (...rows: string[]): Promise<void> => {
    for (const { list } of [ada, bob]) await expect.poll(() => list('leaderboard')).toEqual(rows);
  };
  const numbers = [await win(ada.guess)];
  await expectScores('ada 1');

  // This token is newer than those with which the pages opened their lists.
  const headers = { authorization: `Bearer ${await ada.page.evaluate<string>(fetchToken)}` };
  await expectAccessible(ada.page);
  for (const [{ page }, call, outcome] of [
    [ada, `kv.get(['inbox', 'ada', 1])`, 'allowed'],
    [bob, `kv.get(['inbox', 'ada', 1])`, 'PERMISSION_DENIED'],
    [ada, `kv.list({ prefix: ['inbox', '<i>bob</i>'] }).next()`, 'PERMISSION_DENIED'],
    [
      bob,
      `kv.watchList({ prefix: ['inbox'] }, { limit: 10 }).getReader().read()`,
      'PERMISSION_DENIED',
    ],
    [bob, `kv.deleteRange({ prefix: ['inbox', 'ada'] })`, 'PERMISSION_DENIED'],
    [ada, `kv.set(['scores', 'ada'], { points: 99 })`, 'PERMISSION_DENIED'],
    [ada, `kv.get(['round'])`, 'PERMISSION_DENIED'],
    [ada, `kv.get(['accounts', 'ada'])`, 'PERMISSION_DENIED'],
  ] as const)
    expect([call, await attempt(page, urls, call)]).toEqual([call, outcome]);
  const readScores = async () =>
    await (await fetch(`${nodes[0]?.httpUrl}/v2/json/list/scores`, { headers })).text();
  await expect.poll(readScores, { interval: 250 }).toContain('expired');
  numbers.push(await win(bob.guess));
  await expectScores('ada 1', '<i>bob</i> 1');

  await (await group.waitForLeader()).kill();
  numbers.push(await win(bob.guess));
  await expectScores('<i>bob</i> 2', 'ada 1');

  await cluster.move('game', 'g2');
  numbers.push(await win(ada.guess));
  await expectScores('ada 2', '<i>bob</i> 2');

  const won = (round: number) => `You won round ${round} with ${numbers[round - 1]}.`;
  await expect
    .poll(() => ada.list('inbox'))
    .toEqual([won(4), '<i>bob</i> ended your streak in round 2.', won(1)]);
  await ada.page.getByRole('button', { name: 'Clear' }).click();
  await expect.poll(() => ada.list('inbox')).toEqual([]);
  await expect
    .poll(() => bob.list('inbox'))
    .toEqual(['ada ended your streak in round 4.', won(3), won(2)]);
  for (const { page, events } of [ada, bob])
    expect([events, await page.locator('[role=alert]').allTextContents()]).toEqual([
      ['load'],
      ['', ''],
    ]);

  await ada.page.getByRole('button', { name: 'Sign out' }).click();
  await ada.page.getByLabel('Name').waitFor();
  await expectAccessible(ada.page);
});

test('a tab acts only for the player that it names', async () => {
  const { url, profile } = await openGame(1);
  const { page, guess, list } = await openPlayer(profile, url, 'alice');
  /** Changes the cookie, and no tab learns of it. */
  const becomeUnnoticed = (name: string) =>
    profile.request.post(`${url}/api/sign-in`, { data: { name, password } });
  const statusOf = async (path: string, act: () => Promise<unknown>): Promise<number> =>
    (await Promise.all([page.waitForResponse(`${url}/api/${path}`), act()]))[0].status();
  await win(guess);
  await expect.poll(() => list('inbox')).toHaveLength(1);

  await becomeUnnoticed('bob');
  expect(await statusOf('guess', () => submitGuess(page, 50))).toBe(401);
  await page.getByText('Playing as bob').waitFor();
  await expect.poll(() => list('leaderboard')).toEqual(['alice 1']);
  expect(await list('inbox')).toEqual([]);

  await becomeUnnoticed('carol');
  const token = await profile.request.post(`${url}/api/token`, { data: { player: 'bob' } });
  expect(token.status()).toBe(401);
  expect(await statusOf('sign-out', () => page.getByText('Sign out').click())).toBe(401);
  await page.getByText('Playing as carol').waitFor();

  // Without a request of its own, a tab follows the other, and so hides the former player's inbox.
  const other = await profile.newPage();
  await other.goto(url);
  await other.getByText('Sign out').click();
  await page.getByLabel('Name').waitFor();
  await signIn(other, 'alice');
  await page.getByText('Playing as alice').waitFor();
});

test('without a quorum, the pages say that they wait, and then recover by themselves', async () => {
  const { cluster, url, profile } = await openGame(2);
  const ada = await openPlayer(profile, url, 'ada');
  await win(ada.guess);
  await expect.poll(() => ada.list('leaderboard')).toEqual(['ada 1']);
  const follower = await cluster.waitForFollower();
  await follower.kill();
  const survivor = cluster.nodes.find(({ isRunning }) => isRunning);
  await expect.poll(async () => (await survivor?.status())?.role).not.toBe('ROLE_LEADER');

  await submitGuess(ada.page, 50);
  expect.soft(await ada.page.textContent('#verdict')).toBe(waiting);
  const late = await profile.newPage();
  const failure = late.waitForResponse(`${url}/api/me`);
  await late.goto(url);
  expect.soft(await late.innerText('main')).toContain('Connecting…');
  expect.soft((await failure).status()).toBe(503);
  await expect.poll(() => ada.page.textContent('#error')).not.toBe('');
  expect.soft(await ada.page.textContent('#error')).toContain('The database is not available');
  expect.soft(await ada.page.textContent('#verdict')).toBe('');
  await ada.page.getByText('may be out of date').waitFor();
  await expectAccessible(ada.page);

  follower.start();
  await expect.poll(() => late.locator('#leaderboard li').allTextContents()).toEqual(['ada 1']);
  await win(ada.guess);
  for (const page of [ada.page, late]) {
    await expect.poll(() => page.locator('#leaderboard li').allTextContents()).toEqual(['ada 2']);
    await expect
      .poll(() => page.locator('#error, #stopped, #connection').allTextContents())
      .toEqual(['', '', '']);
  }
});

test('a page outlasts a backend that fails, and claims nothing meanwhile', async () => {
  const { url, profile } = await openGame(1);
  const { page, guess, list } = await openPlayer(profile, url, 'ada');
  await expect.poll(() => placeholderOf(page, 'inbox')).toBe('"Nothing yet."');
  await win(guess);

  // A proxy's error page takes the place of the first token.
  await page.route('**/api/token', (route) => route.fulfill({ status: 502, body: '<html>' }));
  await page.reload();
  await page.getByText('Playing as ada').waitFor();
  for (const id of ['leaderboard', 'inbox'])
    expect.soft(await placeholderOf(page, id)).toBe('"Loading…"');
  await page.route('**/api/guess', async (route) => {
    await route.fetch();
    await route.abort();
  });
  expect.soft(await guess(50)).toContain('may have taken effect');
  // The client gives up on a token function that has never worked.
  await expect
    .poll(async () => (await page.locator('#stopped, #connection').allTextContents()).join(''))
    .toMatch(/stopped|Trying again/);
  await page.unrouteAll();
  await expect.poll(async () => (await list('leaderboard')).length).toBe(1);
  await expect
    .poll(() => page.locator('#stopped, #connection').allTextContents())
    .toEqual(['', '']);
});

test('players in three engines see one leaderboard', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'kvorum-game-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [port] = await freePorts(1);
  const url = await startGame({
    GAME_PORT: String(port),
    GAME_CLUSTER_PORT: String(await freeBasePort()),
    GAME_DATA: join(folder, 'game'),
  }).url();
  const pages = [];
  for (const [round, engine] of engines.entries()) {
    const page = await openBrowser(engine);
    pages.push(page);
    await page.go(url);
    await page.type('#name', engine);
    await page.type('#password', password);
    await page.click('#sign-in button');
    const number = await win(async (guess) => {
      await page.evaluate(
        `document.querySelector('#verdict').textContent = document.querySelector('#number').value = ''`,
      );
      await page.type('#number', String(guess));
      await page.click('#guess button');
      return await waitFor('a verdict', async () => {
        const text = (await page.texts('#error, #verdict')).join('');
        return isOutcome(text) && text;
      });
    });
    await expect
      .poll(() => page.texts('#inbox li'))
      .toEqual([`You won round ${round + 1} with ${number}.`]);
  }
  for (const page of pages) {
    await expect
      .poll(async () => new Set(await page.texts('#leaderboard li')))
      .toEqual(new Set(engines.map((engine) => `${engine} 1`)));
    expect(await page.texts('[role=alert]')).toEqual(['', '']);
  }
});

test('`npm run game` names a busy port, keeps its data for the next start, and leaves no process', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'kvorum-game-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [port = 0] = await freePorts(1);
  const basePort = await freeBasePort();
  const ports = [port, ...planNodes({ nodes: 3, basePort }, '').flatMap((plan) => plan.ports)];
  const variables = {
    GAME_PORT: String(port),
    GAME_CLUSTER_PORT: String(basePort),
    GAME_DATA: join(folder, 'new', 'game'),
    DENO_KV_ACCESS_TOKEN: 'a token of another cluster',
  };
  for (const name of ['GAME_PORT', 'GAME_CLUSTER_PORT'] as const) {
    const squatter = await tryListen(Number(variables[name]));
    const result = await startGame(variables).closed;
    squatter?.close();
    const output = expect.stringMatching(`^error: port ${variables[name]} in use .* ${name}\n$`);
    expect(result).toEqual({ code: 1, output });
  }

  const first = startGame(variables);
  const url = await first.url();
  let cookie = '';
  const player = 'ada';
  async function post(path: string, body: unknown = { player }, type = 'application/json') {
    const headers = { 'content-type': type, connection: 'close', cookie };
    const response = await fetch(`${url}/api/${path}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(body),
    });
    // The first cookie stays, so that the test can use it after signing out.
    cookie ||= response.headers.get('set-cookie')?.split(';')[0] ?? '';
    return { status: response.status, ...JSON.parse(await response.text()) };
  }
  const statusOf = async (...args: Parameters<typeof post>) => (await post(...args)).status;
  expect(await statusOf('token')).toBe(401);
  for (const body of [null, { name: 'ada' }, { name: 7, password }, { name: 'ada ', password }])
    expect(await statusOf('sign-in', body)).toBe(400);
  expect(await statusOf('sign-in', { name: 'ada', password })).toBe(200);
  expect(await statusOf('sign-in', { name: 'ada', password: 'another one' })).toBe(403);
  const rivals = [password, 'another one'].map((each) =>
    statusOf('sign-in', { name: 'bob', password: each }),
  );
  expect(new Set(await Promise.all(rivals))).toEqual(new Set([200, 403]));
  expect(await statusOf('guess', { player, number: 'any' })).toBe(400);
  expect(await statusOf('guess', { player, number: 50 }, 'text/plain')).toBe(400);
  await win(async (number) => (await post('guess', { player, number })).verdict);
  expect((await first.pressCtrlC()).output).toContain('stopped');
  expect(await findUsedPorts(ports)).toEqual([]);

  const second = startGame(variables);
  expect(await second.url()).toBe(url);
  const scores = await fetch(`http://127.0.0.1:${basePort}/v2/json/list/leaderboard`, {
    headers: { authorization: `Bearer ${(await post('token')).token}`, origin: url },
  });
  expect(scores.headers.get('access-control-allow-origin')).toBe(url);
  expect(await scores.json()).toMatchObject({ entries: [{ value: { name: 'ada', points: 1 } }] });
  expect(await post('guess', { player, number: 0 })).toMatchObject({
    round: 2,
    verdict: 'too low',
  });
  await post('sign-out');
  expect(await statusOf('token')).toBe(401);
  expect((await second.terminate()).output).toContain('stopped');
  expect(await findUsedPorts(ports)).toEqual([]);
});

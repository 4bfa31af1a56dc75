/** Reading from a KV Connect server that fails in every way that the protocol allows. Pauses take no real time. */
import { expect, onTestFinished, test } from 'vitest';
import { openKvConnect } from '../../../tools/transfer/url-source.ts';
import { HostedSource, sourceToken } from '../../support/transfer/hosted-source.ts';
import { collect } from './fixtures.ts';

/** A pause passes at once. The longer timers, which find silence, fire only through `stall`. */
function newClock() {
  const [origin, long] = [Date.now(), new Set()];
  const clock = {
    now: 0,
    monotonic: () => clock.now,
    wall: () => origin + clock.now,
    soon: (task) => setImmediate(() => task()),
    after(ms, task) {
      if (ms > 1000) long.add(task);
      else setImmediate((dueAt) => task((clock.now = Math.max(clock.now, dueAt))), clock.now + ms);
      return { cancel: () => long.delete(task) };
    },
    /** Lets a quarter of the timeout pass. */
    stall: () => [...long].map((task) => long.delete(task) && task()),
  };
  return clock;
}

async function start(count = 3000, valueOf = (id) => ({ id })) {
  const hosted = await HostedSource.start();
  onTestFinished(() => hosted[Symbol.dispose]());
  for (let id = 0; id < count; id += 1) hosted.set(['items', id], valueOf(id));
  const [clock, waits] = [newClock(), []];
  const open = (more = {}, url = hosted.url) =>
    openKvConnect(new URL(url), {
      token: sourceToken,
      prefix: new Uint8Array(),
      timeoutMs: 30_000,
      notes: new Set(),
      onWait: (text) => waits.push(text),
      clock,
      ...more,
    });
  const read = async (more, url) => (await collect(open(more, url).read())).length;
  return { hosted, clock, waits, open, read };
}

const endpointsAt = (url) => ({ endpoints: [{ url, consistency: 'strong' }] });

test.each([
  ['stale', ({ page }, { entries }) => page({ isStrong: false }, entries.slice(0, 100))],
  ['disabled', ({ page }) => page({ isDisabled: true, ranges: [] })],
  ['disabled in version 3', ({ page }) => page({ status: 2, ranges: [] })],
  ['refused with 400', () => 400],
  ['refused with 401', () => 401],
  ['failed with 502', () => 502],
])('a read that is %s is repeated with new metadata', async (_, fault) => {
  const { hosted, read } = await start();
  hosted.onMetadata = () => endpointsAt(hosted.seen.reads > 0 ? '/new' : '/old');
  hosted.onRead = (call) =>
    hosted.seen.reads > 1 && call.path.startsWith('/old') ? fault(call, hosted) : undefined;
  expect(await read()).toBe(3000);
});

test('expired metadata is never used', async () => {
  const { hosted, clock, read } = await start();
  let late = 0;
  hosted.onMetadata = () => ({
    token: String(clock.wall() + 3000),
    expiresAt: new Date(clock.wall() + 3000),
  });
  hosted.onRead = ({ token }) => {
    if (clock.wall() > Number(token)) late += 1;
    clock.now += 2000;
  };
  expect([await read(), late]).toEqual([3000, 0]);
});

test('an outage of an hour is waited out and reported, and no entry is read twice', async () => {
  const { hosted, clock, waits, open } = await start();
  hosted.onRead = () => (hosted.seen.entries > 1000 && clock.now < 3_600_000 ? 503 : undefined);
  const source = open();
  expect(await collect(source.read())).toHaveLength(3000);
  expect([hosted.seen.entries, source.cost.entries]).toEqual([3000, 3000]);
  expect(waits[0]).toBe(
    'waiting for the source, next try in 0.2 s: it responded with status 503: refused',
  );
  expect(waits.length).toBeLessThanOrEqual(121);
});

test('a limit on waiting ends the read', async () => {
  const { hosted, clock, read } = await start();
  hosted.onRead = () => 503;
  await expect(read({ waitMsMax: 60_000 })).rejects.toMatchObject({ code: 'SOURCE_UNREACHABLE' });
  expect(clock.now).toBeLessThanOrEqual(60_000);
});

test.each([
  ['seconds', () => '90'],
  ['a time', () => new Date(Date.now() + 92_000).toUTCString()],
])('Retry-After with %s is obeyed', async (_, header) => {
  const { hosted, clock, read } = await start();
  const times = [];
  hosted.onRead = ({ response }) => {
    if (times.push(clock.now) > 1) return undefined;
    response.setHeader('retry-after', header());
    return 429;
  };
  expect(await read()).toBe(3000);
  expect(times[1]).toBeGreaterThanOrEqual(90_000);
  expect(times[1]).toBeLessThan(95_000);
});

test('a refusal that lasts, and an address without a server, end the read', async () => {
  const { hosted, read } = await start();
  await expect(read({ token: 'wrong' })).rejects.toMatchObject({ code: 'SOURCE_REFUSED' });
  hosted.onRead = () => 402;
  await expect(read()).rejects.toThrow('status 402');
  hosted.onMetadata = () => ({ expiresAt: new Date(0) });
  await expect(read()).rejects.toThrow('status 402');
  hosted[Symbol.dispose]();
  await expect(read()).rejects.toMatchObject({ code: 'SOURCE_UNREACHABLE' });
});

const redirect = (location) => (request, response) =>
  request.url.startsWith('/v2')
    ? Boolean(response.writeHead(307, { location }).end())
    : endpointsAt('./data');

test('a redirect is followed, but the token goes to no other origin', async () => {
  const [{ hosted, read }, other] = [await start(), await start(0)];
  hosted.onMetadata = redirect('/region/connect');
  hosted.onRead = ({ path }) => (path === '/region/data/snapshot_read' ? undefined : 404);
  expect(await read()).toBe(3000);
  const tokens = [];
  other.hosted.onMetadata = ({ headers }) => (tokens.push(headers.authorization), {});
  hosted.onMetadata = redirect(other.hosted.url);
  await expect(read()).rejects.toThrow('the token goes to no other origin');
  expect(tokens).toEqual([undefined]);
  hosted.onMetadata = redirect(hosted.url);
  await expect(read()).rejects.toThrow('redirects in a circle');
});

test('a URL that leads to another database midway ends the read', async () => {
  const { hosted, read } = await start();
  hosted.onRead = () => ((hosted.databaseId = 'other'), 503);
  await expect(read()).rejects.toMatchObject({ code: 'SOURCE_CHANGED' });
});

test('pages follow the size of the values, and shrink until the link carries them', async () => {
  const { hosted, read } = await start(300, () => new Uint8Array(64_000));
  const limits = [];
  hosted.onRead = ({ limit }) => void limits.push(limit);
  expect(await read()).toBe(300);
  expect(Math.max(...limits)).toBeLessThan(70);
  hosted.onRead = ({ limit, response }) => (limit > 20 ? Boolean(response.destroy()) : undefined);
  expect(await read()).toBe(300);
});

test('only silence ends a request', async () => {
  const { hosted, clock, waits, read } = await start(10);
  hosted.onRead = ({ response }) => {
    if (hosted.seen.reads > 1) return undefined;
    response.flushHeaders();
    for (let quarter = 0; quarter < 4; quarter += 1) clock.stall();
    return true;
  };
  expect(await read()).toBe(10);
  expect(waits).toEqual([expect.stringContaining('it was silent for 30 s')]);
});

test('cuts that are wrong or out of order lose no entry', async () => {
  const { hosted, open } = await start();
  const cuts = [5, 700, 650, 701, 2999].map((at) => ({
    lastKey: hosted.entries[at].key,
    count: 50,
  }));
  const entries = await collect(open().readSorted(cuts));
  expect(entries.map(({ key }) => Buffer.from(key))).toEqual(hosted.entries.map(({ key }) => key));
});

test('a response of empty fields is refused before they fill the heap', async () => {
  const { hosted, read } = await start(0);
  hosted.onRead = () => Buffer.alloc(200_000, Buffer.of(0x0a, 0));
  await expect(read()).rejects.toThrow('malformed');
});

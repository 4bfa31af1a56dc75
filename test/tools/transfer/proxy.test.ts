/** A source behind a forward proxy. Nothing listens at the source's own address. */
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { openUrl } from '../../../tools/transfer/url-source.ts';
import { HostedSource, sourceToken } from '../../support/transfer/hosted-source.ts';
import { collect } from './fixtures.ts';

async function start() {
  const hosted = await HostedSource.start();
  for (let id = 0; id < 30; id += 1) hosted.set(['items', id], { id });
  const seen: string[] = [];
  const server = createServer((incoming, response) => {
    const { method, headers, url = '' } = incoming;
    seen.push(url);
    const target = new URL(new URL(url).pathname, hosted.url);
    incoming.pipe(
      request(target, { method, headers, agent: false }, (reply) => reply.pipe(response)),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    hosted[Symbol.dispose]();
    server.close().closeAllConnections();
  });
  return { hosted, seen, server, proxy: `http://127.0.0.1:${server.address().port}` };
}

async function countEntries(url: string, environment: Record<string, string>): Promise<number> {
  const source = await openUrl(new URL(url), {
    token: sourceToken,
    prefix: new Uint8Array(),
    timeoutMs: 1,
    waitMsMax: 0,
    notes: new Set(),
    clock: new SystemClock(),
    environment,
  });
  onTestFinished(() => source.close());
  return (await collect(source.read())).length;
}

test('the exchange and the reads go through HTTP_PROXY', async () => {
  const { seen, proxy } = await start();
  expect(await countEntries('http://127.0.0.1:23210/connect', { HTTP_PROXY: proxy })).toBe(30);
  expect([...new Set(seen)]).toEqual([
    'http://127.0.0.1:23210/connect',
    'http://127.0.0.1:23210/data/snapshot_read',
  ]);
});

test('HTTPS_PROXY is asked for a tunnel, and its refusal is reported', async () => {
  const { server, proxy } = await start();
  server.on('connect', (_, socket) => socket.end('HTTP/1.1 407 Who\r\n\r\n'));
  await expect(countEntries('https://127.0.0.1:23210', { https_proxy: proxy })).rejects.toThrow(
    'of HTTPS_PROXY refused a tunnel to 127.0.0.1 with status 407',
  );
});

test('NO_PROXY exempts a source', async () => {
  const { hosted, seen, proxy } = await start();
  expect(await countEntries(hosted.url, { HTTP_PROXY: proxy, NO_PROXY: '127.0.0.0/8' })).toBe(30);
  expect(seen).toEqual([]);
});

test('an invalid variable is an error', async () => {
  await expect(
    countEntries('http://127.0.0.1:23210', { HTTP_PROXY: 'socks5://127.0.0.1:23211' }),
  ).rejects.toThrow('HTTP_PROXY must be');
});

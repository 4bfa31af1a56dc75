import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { readKvConnect } from '../../../tools/transfer/kv-connect.ts';
import { ManualClock } from '../../support/manual-clock.ts';

test('a response of empty fields is refused before they fill the heap', async () => {
  const endpoints = [{ url: '/v2', consistency: 'strong' }];
  const metadata = JSON.stringify({ version: 3, databaseId: 'd', token: 't', endpoints });
  const server = createServer(({ url }, response) =>
    response.end(url === '/' ? metadata : Buffer.alloc(200_000, Buffer.of(0x0a, 0))),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  const options = { token: 't', prefix: new Uint8Array(), timeoutMs: 60_000 };
  const pages = readKvConnect(url, { ...options, clock: new ManualClock(), notes: new Set() });
  await expect(pages[Symbol.asyncIterator]().next()).rejects.toThrow('malformed');
});

import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { openUrl } from '../../../tools/transfer/index.ts';

test('a Kvorum that is too old is refused, and not read through KV Connect', async () => {
  const kvorum = { clusterId: 'ab'.repeat(16), clusterVersion: 5 };
  const server = createServer((_, response) => response.end(JSON.stringify({ kvorum })));
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const options = { token: 'token', prefix: new Uint8Array(), notes: new Set<string>() };
  await expect(
    openUrl(url, { ...options, timeoutMs: 1, waitMsMax: 0, clock: new SystemClock() }),
  ).rejects.toMatchObject({
    code: 'UPGRADE_REQUIRED',
    message: expect.stringContaining('before 0.6.0'),
  });
});

import { expect, test } from 'vitest';
import { openKv } from '../../client/open-kv.ts';
import { freePorts } from '../support/free-ports.ts';

test.each([
  ['nothing', ''],
  ['a port alone', '4513'],
  ['no port', 'node1'],
  ['a path without a scheme', 'node1:4512/shop'],
  ['a port out of range', 'node1:99999'],
])('%s is rejected as an address', async (_, endpoint) => {
  await expect(openKv(endpoint)).rejects.toThrow('not the address of a node');
});

test('an empty endpoint list is rejected', async () => {
  await expect(openKv([])).rejects.toThrow('at least one node');
});

test('openKv fails with the endpoint if no node listens there', async () => {
  const [port] = await freePorts(1);
  const endpoint = `127.0.0.1:${port}`;
  const opening = openKv({ endpoints: [endpoint], timeoutMs: 100 });
  await expect(opening).rejects.toMatchObject({ code: 'UNREACHABLE', endpoint });
});

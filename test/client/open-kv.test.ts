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

test('what a database has seen can be carried to a read of another', async () => {
  await using kv = await openKv(':memory:');
  await using other = await openKv(':memory:');
  const eventual = { consistency: 'eventual' } as const;
  expect(kv.seenVersionstamp()).toBe('0'.repeat(20));
  await kv.get(['a'], { ...eventual, atLeastVersionstamp: kv.seenVersionstamp() });
  for (let value = 0; value < 20; value++) await kv.set(['a'], value);
  const { versionstamp } = await kv.setBlob(['b'], new Blob(['text']));
  expect(kv.seenVersionstamp()).toBe(versionstamp);
  expect((await kv.getBlob(['b'], eventual)).versionstamp).toBe(versionstamp);

  const carried = { ...eventual, atLeastVersionstamp: kv.seenVersionstamp(), timeoutMs: 100 };
  await expect(other.get(['a'], carried)).rejects.toMatchObject({
    code: expect.stringMatching(/TOO_STALE|DEADLINE_EXCEEDED/) as string,
  });
  const malformed = { ...eventual, atLeastVersionstamp: 'cookie' };
  await expect(other.get(['a'], malformed)).rejects.toThrow('Invalid versionstamp');
  expect((await other.get(['a'], eventual)).value).toBeNull();
});

test('monotonic must be a boolean', async () => {
  const options = { path: ':memory:', monotonic: 'false' as unknown as boolean };
  await expect(openKv(options)).rejects.toThrow('monotonic must be true or false');
});

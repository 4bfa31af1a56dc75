import { expect, test } from 'vitest';
import { NoLeaderError } from '../../../api/index.ts';
import { asWallMs } from '../../../base/brand.ts';
import { rejectPath } from '../../../rpc/kvconnect/admission.ts';
import { toErrorResponse } from '../../../rpc/kvconnect/failures.ts';
import { encodeMetadata } from '../../../rpc/kvconnect/metadata.ts';
import { databaseNameOf } from '../../../rpc/kvconnect/paths.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { pointRange, prefixRange, request, setOf, startConnectClient } from './connect-client.ts';
import { decodeReadOutput, encodeRead } from './datapath-reference.ts';

test.each([
  ['/v2/eventual', undefined, '/v2/eventual/v2'],
  ['/v2/eventual/', undefined, '/v2/eventual/v2'],
  ['/v2/eventual/shop', 'shop', '/v2/eventual/v2'],
  ['/v2/eventual/db/shop/', 'shop', '/v2/eventual/v2'],
  ['/v2/eventual/v2', 'v2', '/v2/eventual/v2'],
  ['/v2/eventual/watch', 'watch', '/v2/eventual/v2'],
  ['/eventual', 'eventual', '/v2'],
  ['/db/eventual', 'eventual', '/v2'],
  ['/v2/', 'v2', '/v2'],
])('%s opens the database %s at %s, also behind a prefix', (path, name, dataPath) => {
  const head = request(path, '', { headers: { 'content-type': 'application/json' } });
  expect([rejectPath(head), databaseNameOf(head)]).toEqual([undefined, name]);
  for (const prefix of [undefined, '/kv']) {
    const metadata = { version: 3, databaseId: '', token: '', now: asWallMs(0), path, prefix };
    const text = Buffer.from(encodeMetadata(metadata)).toString();
    const [{ url }] = (JSON.parse(text) as { endpoints: [{ url: string }] }).endpoints;
    expect(new URL(url, `https://kv.example/kv${path}`).pathname).toBe(`/kv${dataPath}`);
  }
});

test('no response claims to be strong: a get, a list, a cached or a streamed one', async () => {
  const { commit, post, read } = await startConnectClient();
  for (let at = 0; at < 20; at += 1)
    await commit({ mutations: [setOf(encodeKey(['a', at]), new Uint8Array(60_000))] });
  const lists = [1, 10, 20].map((limit) => prefixRange(['a'], limit));
  for (const range of [pointRange(encodeKey(['a', 0])), ...lists, prefixRange(['a'], 1)]) {
    const { body } = await post('/v2/eventual/v2/snapshot_read', encodeRead({ ranges: [range] }));
    const strong = await read(range);
    expect(decodeReadOutput(body)).toEqual({ ...strong, read_is_strongly_consistent: false });
  }
});

test('a strong read at an unready node is told why', () => {
  const { response } = toErrorResponse(new NoLeaderError('its disk is stalled')) ?? {};
  expect(response?.status).toBe(503);
  expect(String(response?.body)).toContain('its disk is stalled');
});

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { asWallMs } from '../../../base/brand.ts';
import { InvalidRequestError } from '../../../api/errors.ts';
import { metadataRequestBytesMax } from '../../../rpc/kvconnect/limits.ts';
import { encodeMetadata, negotiateVersion } from '../../../rpc/kvconnect/metadata.ts';

const supported = (versions: unknown) =>
  Buffer.from(JSON.stringify({ supportedVersions: versions }));

test.each([
  [[1, 2], 2],
  [[1, 2, 3], 3],
  [[1, 2, 3, 4], 3],
  [[3], 3],
  [['3', 2, null, {}], 2],
])('the newest supported version of %j is chosen', (versions, expected) => {
  expect(negotiateVersion(supported(versions))).toBe(expected);
});

test.each([[[1]], [[]], [[4]], [['2']]])('no version of %j is supported', (versions) => {
  expect(() => negotiateVersion(supported(versions))).toThrow(
    'The server could not negotiate a protocol version. The server requires protocol version 2 or 3.',
  );
});

test.each([
  '',
  '[',
  'null',
  '3',
  '[3]',
  '{}',
  '{"supportedVersions":3}',
  '\u0000',
  '{"supportedVersions":null}',
])('the body %j is rejected', (body) => {
  expect(() => negotiateVersion(Buffer.from(body))).toThrow(
    new InvalidRequestError(
      'The server requires at least protocol version 2. Use Deno 1.38.0 or newer.',
    ),
  );
});

test('a long body is not parsed, and deep nesting does not crash the node', () => {
  const long = Buffer.concat([supported([3]), Buffer.alloc(metadataRequestBytesMax, ' ')]);
  expect(() => negotiateVersion(long)).toThrow('at least protocol version 2');
  expect(() => negotiateVersion(Buffer.alloc(metadataRequestBytesMax, '['))).toThrow(
    'at least protocol version 2',
  );
});

test('the endpoint has no trailing slash, and the time is in UTC', () => {
  const now = asWallMs(1_700_000_000_000);
  const body = encodeMetadata({ version: 2, databaseId: 'd', token: 't"', now });
  expect(Buffer.from(body).toString()).toBe(
    '{"version":2,"databaseId":"d","endpoints":[{"url":"v2","consistency":"strong"}],' +
      '"token":"t\\"","expiresAt":"2023-11-15T22:13:20.000Z"}',
  );
});

/** Where a client that opened `opened` sends its data requests. */
function dataUrl(opened: string, prefix: string | undefined): URL {
  const body = encodeMetadata({
    version: 3,
    databaseId: 'd',
    token: 't',
    now: asWallMs(0),
    prefix,
  });
  const { endpoints } = JSON.parse(Buffer.from(body).toString()) as {
    endpoints: [{ url: string }];
  };
  return new URL(endpoints[0].url, opened);
}

test.each([
  ['', undefined, '/v2'],
  ['/', undefined, '/v2'],
  ['/a/kv/', undefined, '/a/kv/v2'],
  ['/kv', '/kv', '/kv/v2'],
  ['/kv', '/kv/', '/kv/v2'],
  ['/', '/', '/v2'],
  ['/kv/', '', '/kv/v2'],
  ['/kv/', '/a, /b', '/kv/v2'],
  ['/kv/', '//other', '/kv/v2'],
  ['/kv/', `/${'a'.repeat(1024)}`, '/kv/v2'],
])('opened at %j with the forwarded prefix %j, the data path is %s', (path, prefix, expected) => {
  expect(dataUrl(`https://proxy${path}`, prefix).href).toBe(`https://proxy${expected}`);
});

test('no forwarded prefix leads to another origin, a query or a fragment', async () => {
  const unit = fc.constantFrom('/', '/', '\\', 'a', ':', '@', '.', '?', '#', '\t', '%2f', 'https:');
  await fc.assert(
    fc.property(fc.string({ unit }), (prefix) => {
      expect(dataUrl('https://proxy/kv/', prefix).href).toMatch(
        /^https:\/\/proxy\/(?:[^?#]*\/)?v2$/,
      );
    }),
    { seed: 5, numRuns: 2000 },
  );
});

/**
 * Sends malformed HTTP/1.1 to a node's HTTP port. The node must respond with the right status or close the connection,
 * and keep serving other clients.
 *
 * Cases that wait for a timeout start before the first test and are checked in the last.
 */
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { encodeRead } from '../../../rpc/kvconnect/datapath-reference.ts';
import { http1, RawClient } from '../../../rpc/http/support.ts';
import { BadHttpTarget, token } from '../../../support/cluster/bad-http-target.ts';
import { waitFor } from '../../../support/cluster/cluster-process.ts';

let target: BadHttpTarget;
/** Connections that stop in the middle of a request. */
let unfinished: readonly RawClient[];
beforeAll(async () => {
  target = await BadHttpTarget.start();
  const chunked = `POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n`;
  unfinished = await Promise.all(
    [
      'P',
      'PR',
      'POST / HT',
      'POST / HTTP/1.1\r\nHost: a\r\n',
      'POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nabc',
      chunked,
      `${chunked}9\r\nabc`,
      `${chunked}3\r\nabc\r\n0\r\n`,
      `${chunked}3\r\nabc\r\n0\r\nTrailer: a\r\n`,
    ].map(async (bytes) => await RawClient.open(target.port, bytes)),
  );
});
afterEach(async () => {
  await target.requireServing();
});
afterAll(async () => {
  for (const client of unfinished) client[Symbol.dispose]();
  await target.close();
});

/** Sends `bytes` and returns the response statuses, once `count` have arrived or the node closes the connection. */
async function statusesOf(bytes: string, count = Infinity): Promise<readonly number[]> {
  using client = await RawClient.open(target.port, bytes);
  const found = (): number[] =>
    [...client.text.matchAll(/HTTP\/1\.1 (\d+) /g)].map(([, status]) => Number(status));
  await waitFor('the responses', () =>
    client.isClosed || found().length >= count ? true : undefined,
  );
  return found();
}

const start = 'POST /v2/snapshot_read HTTP/1.1\r\n';
const head = (...lines: readonly string[]): string =>
  ['POST / HTTP/1.1', 'Host: a', ...lines, '', ''].join('\r\n');
const chunked = 'Transfer-Encoding: chunked';

describe('a malformed request gets an error status, and its connection is closed:', () => {
  test.each<[string, string, number]>([
    ['no request line', 'Nonsense\r\n\r\n', 400],
    ['nothing but NUL', '\0'.repeat(100), 400],
    ['TLS', '\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03', 400],
    ['an unknown method', 'BREW / HTTP/1.1\r\nHost: a\r\n\r\n', 400],
    ['a method in lower case', 'post / HTTP/1.1\r\nHost: a\r\n\r\n', 400],
    ['an unknown version', 'POST / HTTP/9.9\r\nHost: a\r\n\r\n', 400],
    ['HTTP/2.0 in a request line', 'POST / HTTP/2.0\r\nHost: a\r\n\r\n', 400],
    ['no version', 'POST / JUNK\r\nHost: a\r\n\r\n', 400],
    ['a space in the path', 'POST /a b HTTP/1.1\r\nHost: a\r\n\r\n', 400],
    ['a control character in the path', 'POST /\x01 HTTP/1.1\r\nHost: a\r\n\r\n', 400],
    ['a path of 20 kB', `POST /${'a'.repeat(20_000)} HTTP/1.1\r\nHost: a\r\n\r\n`, 431],
    ['no host', 'POST / HTTP/1.1\r\n\r\n', 400],
    ['a header without a colon', head('nonsense'), 400],
    ['a header without a name', head(': b'), 400],
    ['a space before the colon', head('Content-Length : 3'), 400],
    ['a folded header', head('X: a', ' b'), 400],
    ['NUL in a header', head('X: a\0b'), 400],
    ['a carriage return in a header', head('X: a\rb'), 400],
    ['an invalid header name', head('X\x7f(: b'), 400],
    ['a header of 20 kB', head(`X: ${'y'.repeat(20_000)}`), 431],
    ['5000 headers', head(...Array.from({ length: 5000 }, () => 'abc: de')), 431],
    ['two lengths', head('Content-Length: 3', 'Content-Length: 4'), 400],
    ['one length twice', head('Content-Length: 3', 'Content-Length: 3'), 400],
    ['a list of lengths', head('Content-Length: 3, 3'), 400],
    ['a negative length', head('Content-Length: -1'), 400],
    ['a length with a sign', head('Content-Length: +3'), 400],
    ['a length in hex', head('Content-Length: 0x3'), 400],
    ['an empty length', head('Content-Length: '), 400],
    ['a length beyond 64 bits', head('Content-Length: 99999999999999999999'), 400],
    ['a length and chunks', `${head('Content-Length: 3', chunked)}0\r\n\r\n`, 400],
    [
      'chunked as other than the last encoding',
      `${head('Transfer-Encoding: chunked, gzip')}0\r\n\r\n`,
      400,
    ],
    ['an unknown encoding', `${head('Transfer-Encoding: gzip')}abc`, 400],
    ['a chunk without a length', `${head(chunked)}\r\nabc`, 400],
    ['a chunk with an invalid length', `${head(chunked)}zz\r\nabc`, 400],
    ['a chunk with a negative length', `${head(chunked)}-3\r\nabc`, 400],
    ['a chunk whose length overflows', `${head(chunked)}ffffffffffffffffff\r\nabc`, 400],
    ['a chunk longer than its declared length', `${head(chunked)}2\r\nabc\r\n0\r\n\r\n`, 400],
    ['a chunk with oversized extensions', `${head(chunked)}1;${'a'.repeat(20_000)}`, 413],
    ['oversized trailers', `${head(chunked)}0\r\n${'abc: de\r\n'.repeat(5000)}`, 431],
    ['CONNECT', 'CONNECT a:1 HTTP/1.1\r\nHost: a\r\n\r\n', 405],
  ])('%s', async (_name, bytes, status) => {
    expect(await statusesOf(bytes)).toEqual([status]);
  });
});

describe('a well-formed but unsupported request gets a response, and its connection stays open:', () => {
  test.each<[string, string, number]>([
    ['an unknown path', http1('POST', '/nothing'), 404],
    ['an unknown method of the protocol', http1('POST', '/v2/nothing'), 404],
    ['a path in capitals', http1('POST', '/V2/watch'), 404],
    ['a trailing slash', http1('POST', '/v2/watch/'), 404],
    ['two slashes', http1('POST', '//'), 404],
    ['an escaped path', http1('POST', '/v2/%77atch'), 404],
    ['dot segments', http1('POST', '/v2/../../etc/passwd'), 404],
    ['another origin', http1('POST', 'http://elsewhere/nothing'), 404],
    ['everything', http1('OPTIONS', '*'), 404],
    ['GET', http1('GET', '/'), 405],
    ['HEAD', http1('HEAD', '/v2/watch'), 405],
    ['PUT', http1('PUT', '/v2/atomic_write', 'abc'), 405],
    ['DELETE', http1('DELETE', '/v2/snapshot_read'), 405],
    ['TRACE', http1('TRACE', '/'), 405],
    ['a body of 3 MiB', http1('POST', '/', 'x'.repeat(3 * 1024 * 1024)), 413],
  ])('%s', async (_name, bytes, status) => {
    expect(await statusesOf(`${bytes}${http1('GET', '/livez')}`, 2)).toEqual([status, 200]);
  });

  test.each(['websocket', 'h2c', 'HTTP/2.0', 'nonsense'])(
    'an upgrade to %s, which is ignored',
    async (protocol) => {
      const upgrade = `Connection: Upgrade, HTTP2-Settings\r\nUpgrade: ${protocol}\r\nHTTP2-Settings: AAMAAABk\r\n`;
      using client = await RawClient.open(target.port, http1('POST', '/nothing', '', upgrade));
      await client.find(/^HTTP\/1\.1 404 [\s\S]*not found\.$/);
      client.send(http1('GET', '/livez'));
      await client.find(/ok\n$/);
      expect(client.isClosed).toBe(false);
    },
  );

  test('HTTP/1.0', async () => {
    const body = '{"supportedVersions":[3]}';
    const bytes = `POST / HTTP/1.0\r\nAuthorization: Bearer ${token}\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
    expect(await statusesOf(bytes)).toEqual([200]);
  });
});

describe('a body', () => {
  test('that ends early gets a 400 or no response', async () => {
    for (const bytes of [
      `${start}Host: a\r\nContent-Length: 9\r\n\r\nabc`,
      `${start}Host: a\r\n${chunked}\r\n\r\n9\r\nabc`,
    ]) {
      using client = await RawClient.open(target.port, bytes);
      client.socket.end();
      await client.closed();
      expect(client.text).toMatch(/^$|^HTTP\/1\.1 400 /);
    }
  });

  test('that declares a terabyte is refused before it arrives', async () => {
    using client = await RawClient.open(target.port, head('Content-Length: 1099511627776'));
    await client.find(/\r\n\r\n/);
    expect(client.text).toMatch(/^HTTP\/1\.1 413 /);
  });

  test('that continues after it was refused closes the connection', async () => {
    using client = await RawClient.open(target.port, head('Content-Length: 1099511627776'));
    await client.find(/^HTTP\/1\.1 413 /);
    const chunk = Buffer.alloc(1024 * 1024);
    let sent = 0;
    for (; !client.isClosed && sent < 64; sent += 1) {
      client.send(chunk);
      await waitFor('the socket to drain or close', () =>
        client.isClosed || !client.socket.writableNeedDrain ? true : undefined,
      );
    }
    expect(sent).toBeLessThan(64);
  });

  test('of 100,000 one-byte chunks is read like any other', async () => {
    const chunks = '1\r\nx\r\n'.repeat(100_000);
    const bytes = `${start}Host: a\r\n${target.headerLines}${chunked}\r\n\r\n${chunks}0\r\n\r\n`;
    expect(await statusesOf(bytes, 1)).toEqual([400]);
  });
});

/** A read request with no ranges. */
const read = (): string => {
  const body = encodeRead({ ranges: [] }).toString('latin1');
  return http1('POST', '/v2/snapshot_read', body, `${target.headerLines}Content-Length: 0\r\n`);
};

describe('pipelined requests', () => {
  test('get their responses in order', async () => {
    const bytes = `${read()}${http1('GET', '/livez')}${http1('GET', '/')}`.repeat(5);
    const statuses = Array.from({ length: 5 }, () => [200, 200, 405]).flat();
    expect(await statusesOf(bytes, statuses.length)).toEqual(statuses);
  });

  test('never get the error status of a later, malformed request', async () => {
    const ends = await Promise.all(
      Array.from({ length: 20 }, async () => await statusesOf(`${read()}BREW / HTTP/1.1\r\n\r\n`)),
    );
    for (const statuses of ends) expect([[], [200], [200, 400]]).toContainEqual(statuses);
  });

  test('all get a 200, or lose the connection, when a thousand arrive at once', async () => {
    const statuses = await statusesOf(http1('GET', '/livez').repeat(1000), 1000);
    expect(new Set(statuses)).toEqual(new Set(statuses.length === 0 ? [] : [200]));
  });
});

test('a request that is incomplete after 10 s gets a 408, and its connection is closed', async () => {
  await Promise.all(unfinished.map(async (client) => await client.closed()));
  const [first, second, ...rest] = unfinished.map(({ text }) => text.slice(0, 13).trim());
  // These two sent too few bytes for the node to detect the protocol.
  expect([first, second]).toEqual(['', '']);
  expect(new Set(rest)).toEqual(new Set(['HTTP/1.1 408']));
});

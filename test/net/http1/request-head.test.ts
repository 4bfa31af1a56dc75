import { describe, expect, test } from 'vitest';
import { parseRequestHead } from '../../../net/http1/request-head.ts';

const names = new Set(['authorization', 'x-a']);
const parse = (...lines: readonly string[]) => parseRequestHead(lines.join('\r\n'), names);
const post = 'POST /v2/watch?a=b HTTP/1.1';

test('a head is parsed, and only the requested fields are retained', () => {
  const length = 'content-length:\t 7 ';
  expect(parse(post, 'HOST: a:1', length, 'X-A: one', 'X-B: b', 'x-a:two \t')).toEqual({
    head: {
      method: 'POST',
      target: '/v2/watch?a=b',
      minorVersion: 1,
      keepsAlive: true,
      expectsContinue: false,
      isChunked: false,
      fields: new Map([['x-a', 'one, two']]),
    },
    contentLength: 7,
  });
});

describe('the connection persists after', () => {
  test.each<[string, string, boolean]>([
    ['1.1', 'x: a', true],
    ['1.1', 'Connection: Upgrade, HTTP2-Settings', true],
    ['1.1', 'Connection: Close', false],
    ['1.1', 'Connection: keep-alive ,\t close', false],
    ['1.1', 'Connection: closed', true],
    ['1.0', 'x: a', false],
    ['1.0', 'Connection: Keep-Alive', true],
    ['1.0', 'Connection: keep-alive, close', false],
  ])('HTTP/%s with %s: %s', (version, line, keepsAlive) => {
    expect(parse(`GET / HTTP/${version}`, 'Host: a', line)).toMatchObject({ head: { keepsAlive } });
  });
});

test('Expect: 100-continue applies only to HTTP/1.1', () => {
  const expects = 'Expect: 100-Continue';
  expect(parse(post, 'Host: a', expects)).toMatchObject({ head: { expectsContinue: true } });
  expect(parse('POST / HTTP/1.0', expects)).toMatchObject({ head: { expectsContinue: false } });
  expect(parse(post, 'Host: a', 'Expect: x')).toMatchObject({ head: { expectsContinue: false } });
});

test('a chunked body has no length', () => {
  const parsed = parse(post, 'Host: a', 'Transfer-Encoding: Chunked');
  expect(parsed).toMatchObject({ head: { isChunked: true }, contentLength: 0 });
});

test.each([
  'GET / HTTP/1.1',
  'OPTIONS * HTTP/1.1',
  'GET http://a/b HTTP/1.1',
  'GET HTTPS://a HTTP/1.1',
  'GET // HTTP/1.1',
  'GET /?a=\u00c3\u00a0 HTTP/1.1',
])('%s is a request', (line) => {
  expect(parse(line, 'Host: a')).toMatchObject({ contentLength: 0 });
});

test.each([
  ['no request line', ''],
  ['no target', 'GET  HTTP/1.1'],
  ['two spaces', 'GET /  HTTP/1.1'],
  ['a tab', 'GET\t/ HTTP/1.1'],
  ['a relative path', 'GET a HTTP/1.1'],
  ['a host alone', 'GET a:1 HTTP/1.1'],
  ['another scheme', 'GET ftp://a/ HTTP/1.1'],
  ['no origin', 'GET http:/// HTTP/1.1'],
  ['a byte that UTF-8 never has', 'GET /\u00ff HTTP/1.1'],
  ['an unknown method', 'BREW / HTTP/1.1'],
  ['a method in lower case', 'get / HTTP/1.1'],
  ['HTTP/1.2', 'GET / HTTP/1.2'],
  ['HTTP/2', 'GET / HTTP/2.0'],
  ['HTTP/0.9', 'GET /'],
  ['http in lower case', 'GET / http/1.1'],
  ['a trailing space', 'GET / HTTP/1.1 '],
])('a request line with %s is refused', (_name, line) => {
  expect(parse(line, 'Host: a')).toBe(400);
});

test('CONNECT gets 405', () => {
  expect(parse('CONNECT a:1 HTTP/1.1', 'Host: a')).toBe(405);
});

test.each<[string, ...string[]]>([
  ['no host'],
  ['two hosts', 'Host: a', 'Host: a'],
  ['two empty hosts', 'Host:', 'Host:'],
  ['an invalid host', 'Host: a/b'],
  ['no colon', 'Host: a', 'x'],
  ['no name', 'Host: a', ': x'],
  ['an empty line', 'Host: a', '', 'x: a'],
  ['a space before the colon', 'Host: a', 'x : a'],
  ['a space before the name', 'Host: a', ' x: a'],
  ['a folded line', 'Host: a', 'x: a', '\tb: c'],
  ['an invalid name', 'Host: a', 'x(: a'],
  ['NUL', 'Host: a', 'x: a\0b'],
  ['DEL', 'Host: a', 'x: a\x7f'],
  ['CR alone', 'Host: a', 'x: a\rb: c'],
  ['CR at the end', 'Host: a', 'x: a\r'],
  ['LF alone', 'Host: a', 'x: a\nb: c'],
  ['two lengths', 'Host: a', 'Content-Length: 3', 'Content-Length: 4'],
  ['a length twice', 'Host: a', 'Content-Length: 3', 'content-length: 3'],
  ['a list of lengths', 'Host: a', 'Content-Length: 3, 3'],
  ['an empty length', 'Host: a', 'Content-Length:'],
  ['a length with a sign', 'Host: a', 'Content-Length: +3'],
  ['a length in hex', 'Host: a', 'Content-Length: 0x3'],
  ['a broken length', 'Host: a', 'Content-Length: 3.0'],
  ['too large a length', 'Host: a', `Content-Length: ${'9'.repeat(16)}`],
  ['a length and chunks', 'Host: a', 'Content-Length: 3', 'Transfer-Encoding: chunked'],
  ['chunks and a length', 'Host: a', 'Transfer-Encoding: chunked', 'Content-Length: 3'],
  ['chunks that are not last', 'Host: a', 'Transfer-Encoding: chunked, gzip'],
  ['another coding before chunked', 'Host: a', 'Transfer-Encoding: gzip, chunked'],
  ['chunks twice', 'Host: a', 'Transfer-Encoding: chunked', 'Transfer-Encoding: chunked'],
  ['another encoding', 'Host: a', 'Transfer-Encoding: identity'],
  ['an encoding without a name', 'Host: a', 'Transfer-Encoding:'],
])('fields with %s are refused', (_name, ...lines) => {
  expect(parse(post, ...lines)).toBe(400);
});

test('HTTP/1.0 needs no host, and has no chunks', () => {
  expect(parse('GET / HTTP/1.0')).toMatchObject({ head: { minorVersion: 0 } });
  expect(parse('GET / HTTP/1.0', 'Host: a', 'Host: b')).toBe(400);
  expect(parse('POST / HTTP/1.0', 'Transfer-Encoding: chunked')).toBe(400);
});

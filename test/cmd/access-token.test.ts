import { expect, test } from 'vitest';
import {
  generateToken,
  findTokenProblem,
  hashToken,
  readTokenFile,
} from '../../cmd/access-token.ts';
import { idOfSharedToken } from '../../storage/index.ts';

test('a generated token uses 32 random bytes and is valid', () => {
  const requests: number[] = [];
  const token = generateToken((count) => {
    requests.push(count);
    return new Uint8Array(count).fill(requests.length);
  });
  expect(requests).toEqual([32]);
  expect(token).toMatch(/^[\w-]{43}$/);
  expect(findTokenProblem(token)).toBeUndefined();
});

test.each([
  '',
  'short',
  'a'.repeat(11),
  'a'.repeat(513),
  'with a space in it',
  'umlaut-für-ada',
  'two\nlines-of-it',
])('the token "%s" is invalid, and the error does not quote it', (token) => {
  const problem = findTokenProblem(token);
  expect(problem).toMatch(/^a token must /);
  expect(problem?.split(' ')).not.toContain(token);
});

test('a token of 12 to 512 characters is valid', () => {
  expect([12, 512].map((length) => findTokenProblem('~'.repeat(length)))).toEqual([
    undefined,
    undefined,
  ]);
});

const read = (content: Uint8Array) =>
  readTokenFile('f', { readFile: () => Promise.resolve(content) });

test('a token file may end with a newline or not', async () => {
  expect(
    await Promise.all(['abc', 'abc\n', 'abc\r\n'].map((text) => read(Buffer.from(text)))),
  ).toEqual(Array.from({ length: 3 }, () => 'abc'));
});

test('all nodes derive the same id for a token, and the id is not part of its hash', () => {
  const hash = hashToken('abc');
  expect(hash).toBe('ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad');
  expect(idOfSharedToken(hash)).toBe(idOfSharedToken(hash));
  expect(idOfSharedToken(hash)).toMatch(/^[0-9a-f]{16}$/);
  expect(hash).not.toContain(idOfSharedToken(hash));
});

test('a token file decodes to the same token in any encoding', async () => {
  const utf16 = Buffer.from('\uFEFFabc\r\n', 'utf16le');
  const texts = ['\uFEFFabc\n', '\nabc\n\n', 'abc \t\r\n'].map((text) => Buffer.from(text));
  for (const content of [...texts, utf16, Buffer.from(utf16).swap16()]) {
    expect(await read(content)).toBe('abc');
  }
});

test.each([
  ['the-new-token\r\nthe-old-token\r\n', 'the-new-token'],
  ['# since May\n\nthe-new-token\n', 'the-new-token'],
  ['#the-only-token\n', '#the-only-token'],
])('a caller takes from %j the token %s', async (text, token) => {
  expect(await read(Buffer.from(text))).toBe(token);
});

import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { errorBytesMax } from '../../../../api/index.ts';
import { errorText } from '../../../../client/core/queue/error-text.ts';

const coded = (message: string) => Object.assign(new Error(message), { code: 'ECONNREFUSED' });
const wrap = (cause: unknown, message = 'a') => new Error(message, { cause });
const get = (): never => {
  throw new Error('unreadable');
};
const cyclic = new Error('b');
cyclic.cause = wrap(cyclic);
const revoked = Proxy.revocable({}, {});
revoked.revoke();
const endless = (): Error => Object.defineProperty(new Error('a'), 'cause', { get: endless });

test.each<[string, () => unknown]>([
  ['', () => ''],
  ['null', () => null],
  ['Symbol(a)', () => Symbol('a')],
  ['{"code":7}', () => ({ code: 7 })],
  ['no', () => ({ message: 'no', id: 1n })],
  ['an unprintable value', () => revoked.proxy],
  ['Error: a; caused by 0', () => wrap(0)],
  ['Error: a; caused by Error: b [ECONNREFUSED]', () => wrap(coded('b'))],
  ['Error: a; caused by Error: connect ECONNREFUSED', () => wrap(coded('connect ECONNREFUSED'))],
  ['Error: b; caused by Error: a', () => cyclic],
  [
    'AggregateError: a; caused by 1; and 2; and 3; (2 more)',
    () => runInNewContext('new AggregateError([1, 2, 3, 4, 5], "a")'),
  ],
  [
    'Error: a; caused by b; and c',
    () => Object.assign(new Error('a'), { suppressed: 'b', error: 'c' }),
  ],
  ['Error; caused by b', () => Object.defineProperty(wrap('b'), 'message', { get })],
  [
    'Error: a',
    () =>
      Object.defineProperties(new Error('a'), { cause: { get }, code: { get }, errors: { get } }),
  ],
])('describes %s', (text, thrown) => {
  expect(errorText(thrown())).toBe(text);
});

test.each([1, 7, 200])('the root cause survives %i long errors', (count) => {
  let error: Error = coded(`root ${'x'.repeat(5000)} ECONNREFUSED`);
  for (let at = 0; at < count; at += 1) error = wrap(error, '😀'.repeat(5000));
  const text = errorText(error);
  expect(text).toMatch(/^Error: 😀.*caused by Error: root x+ \[ECONNREFUSED\]$/u);
  expect(Buffer.from(text).toString()).toBe(text);
  expect(Buffer.byteLength(text)).toBeLessThanOrEqual(errorBytesMax);
});

test('an endless chain is cut off', () => {
  expect(errorText(endless())).toContain('(992 more)');
});

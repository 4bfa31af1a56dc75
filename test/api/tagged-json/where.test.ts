import { expect, test } from 'vitest';
import { decodeWhere } from '../../../api/model/index.ts';
import { parseWhere, whereToJson } from '../../../api/tagged-json/index.ts';

test.each([
  ['status=open', { status: 'open' }],
  [" status == 'open' AND deletedAt = null ", { status: 'open', deletedAt: null }],
  ['a=1,b=false, c.d=-2.5 && e=7n', { a: 1, b: false, 'c.d': -2.5, e: 7n }],
  ['a=x and city=New York', { a: 'x', city: 'New York' }],
  [
    'zip=01234, id="42", text="a=b, c", none=""',
    { zip: '01234', id: '42', text: 'a=b, c', none: '' },
  ],
  ['at={"$date":"1970-01-01T00:00:01Z"}', { at: 1000 }],
  ['{"a":{"$bytes":"00ff"},"b":{"$number":"NaN"}}', { a: Uint8Array.of(0, 255), b: Number.NaN }],
  ['$date=x', { $date: 'x' }],
  ['__proto__=1', { ['__proto__']: 1 }],
])('%s is read, and so is its listed form', (text, expected) => {
  const where = parseWhere(text);
  expect(decodeWhere(where)).toEqual(expected);
  expect(parseWhere(JSON.stringify(whereToJson(where)))).toEqual(where);
});

test.each([
  '',
  'a',
  'a=',
  '=1',
  'a!=1',
  'a>=1',
  'a=>1',
  'a<1',
  'a=x,y',
  'a=1 b=2',
  'a=1 or a=2',
  'a=[1]',
  'a="x',
  'a is null',
])('"%s" is refused', (text) => {
  expect(() => parseWhere(text)).toThrow('write field=value');
});

test.each([
  ['a=NULL', 'ambiguous'],
  ['a=True', 'ambiguous'],
  ['a=#42', 'ambiguous'],
  ['a=undefined', 'ambiguous'],
  ['{"a":{"$gt":1}}', 'no operators'],
  ['{"a":1,"a":2}', 'duplicate'],
])('%s is refused: %s', (text, message) => {
  expect(() => parseWhere(text)).toThrow(message);
});

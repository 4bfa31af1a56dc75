import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ValueNode } from '../../../../tools/console/server/data/types.ts';
import { jsonTree } from '../../../../tools/console/ui/data/json-tree.ts';

function write({ type, text, children }: ValueNode): string {
  if (children === undefined) return type === 'string' ? JSON.stringify(text) : text;
  if (type === 'Array') return `[${children.map(({ value }) => write(value)).join()}]`;
  return `{${children.map(({ name, value }) => `${JSON.stringify(name)}:${write(value)}`).join()}}`;
}

function rewrite(text: string) {
  const tree = jsonTree(text);
  return tree && write(tree);
}

test.each([
  '[9007199254740993,1e400,-0,1.10,1E+2]',
  '{"b":1,"2":2,"b":3,"__proto__":{"$bigint":"5"}}',
  '["]","\u2028"]',
])('keeps %s as it is written', (text) => {
  expect(rewrite(text)).toBe(text);
});

test('keeps any JSON', async () => {
  const property = fc.property(fc.array(fc.jsonValue()), fc.nat(2), (value, indent) => {
    expect(rewrite(JSON.stringify(value, null, indent))).toBe(JSON.stringify(value));
  });
  await fc.assert(property, { seed: 1 });
});

test.each([
  '',
  '42',
  '"a"',
  '[1,]',
  '{a:1}',
  '[1] [2]',
  '{"a":',
  '['.repeat(30_000) + ']'.repeat(30_000),
])('leaves other text alone (%#)', (text) => {
  expect(jsonTree(text)).toBeUndefined();
});

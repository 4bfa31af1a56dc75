import { expect, test } from 'vitest';

const path = new URL('../../scripts/lib/json-protos.mjs', import.meta.url).href;
const { jsonSchemaOf } = (await import(path)) as {
  jsonSchemaOf: (file: string, source: string) => { schema: string };
};
const convert = (field: string): string =>
  jsonSchemaOf('a.proto', `message A {\n  ${field};\n}\n`).schema;

test('a key becomes text, and a cursor stays bytes', () => {
  expect(convert('bytes key = 1')).toContain('string key = 1;');
  expect(convert('bytes cursor = 1')).toContain('bytes cursor = 1;');
});

test.each(['bytes parent = 1', 'repeated bytes parents = 1 [deprecated = true]', 'Value data = 1'])(
  'the unclassified field "%s" fails the build',
  (field) => {
    expect(() => convert(field)).toThrow(/a\.proto: .* has no JSON form/);
  },
);

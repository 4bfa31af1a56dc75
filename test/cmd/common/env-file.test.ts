import { parseEnv } from 'node:util';
import { expect, test } from 'vitest';
import { withVariables } from '../../../cmd/common/env-file.ts';

test('replaces a variable in its place, and keeps the other lines', () => {
  const before = '# mail\nexport A=1\nAB=2\n A = 3\nGONE=4\nLAST=5';
  expect(withVariables(before, { A: 'x#y', GONE: undefined, NEW: '$a "b"' })).toBe(
    `# mail\nA='x#y'\nAB=2\nLAST=5\nNEW='$a "b"'\n`,
  );
});

test('Node.js reads back what was written', () => {
  const variables = { URL: 'https://n1:4512/shop#nodes=a,b&ca=c%2Bd', SECRET: String.raw`a\nb` };
  expect(parseEnv(withVariables('', variables))).toEqual(variables);
});

test.each(["it's", 'a\nB=1'])('refuses the value %j', (value) => {
  expect(() => withVariables('', { A: value })).toThrow('the value of A must have no');
});

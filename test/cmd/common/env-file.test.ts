import { parseEnv } from 'node:util';
import { expect, test } from 'vitest';
import { withOldValues, withVariables } from '../../../cmd/common/env-file.ts';

test('replaces a variable in its place, and keeps the other lines', () => {
  const before = '# mail\nexport A=1\nAB=2\n A = 3\nGONE=4\nLAST=5';
  expect(withVariables(before, { A: 'x#y', GONE: undefined, NEW: '$a "b"' })).toBe(
    `# mail\nexport A='x#y'\nAB=2\nLAST=5\nNEW='$a "b"'\n`,
  );
});

test('keeps the line ends of Windows', () => {
  expect(withVariables('A=1\r\nB=2', { A: 'x', C: 'y' })).toBe("A='x'\r\nB=2\r\nC='y'\r\n");
});

test('a quoted value of several lines is one entry', () => {
  const other = 'NOTE="first\nA=inside"\n';
  expect(withVariables(`${other}A='one\ntwo'\n`, { A: 'x' })).toBe(`${other}A='x'\n`);
});

test('an unclosed quote does not take the next lines with it', () => {
  expect(withVariables(`A="open\nB="2"\n`, { A: 'x' })).toBe(`A='x'\nB="2"\n`);
});

test('old values stay as comments', () => {
  expect(withVariables(withOldValues('A=1\nB=2\n', ['A']), { A: 'x' })).toBe("# A=1\nA='x'\nB=2\n");
});

test('Node.js reads back what was written', () => {
  const variables = { URL: 'https://n1:4512/shop#nodes=a,b&ca=c%2Bd', SECRET: String.raw`a\nb` };
  expect(parseEnv(withVariables('', variables))).toEqual(variables);
});

test.each(["it's", 'a\nB=1'])('refuses the value %j', (value) => {
  expect(() => withVariables('', { A: value })).toThrow('the value of A must have no');
});

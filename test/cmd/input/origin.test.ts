import { expect, test } from 'vitest';
import { parseOrigins } from '../../../cmd/input/origin.ts';

test('origins take the form in which browsers send them', () => {
  expect(
    parseOrigins('HTTPS://App.Example:443/, http://[::1]:5173 capacitor://localhost,*'),
  ).toEqual({
    value: ['https://app.example', 'http://[::1]:5173', 'capacitor://localhost', '*'],
  });
});

test.each([
  ['localhost:5173', 'is not an origin'],
  ['null', 'is not an origin'],
  ['https://*.example', 'is a pattern'],
  ['https://app.example/shop', 'write https://app.example'],
])('%s is refused', (text, problem) => {
  expect(JSON.stringify(parseOrigins(text))).toContain(problem);
});

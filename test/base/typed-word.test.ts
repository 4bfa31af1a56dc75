import { expect, test } from 'vitest';
import { typedWord } from '../../base/typed-word.ts';

test.each([
  ['data/n1', 'data/n1', 'data/n1'],
  ['a,b', 'a,b', '"a,b"'],
  ["it's", String.raw`'it'\''s'`, `"it's"`],
  [String.raw`C:\my data`, String.raw`'C:'\\'my data'`, String.raw`"C:\my data"`],
  ['C:\\', String.raw`'C:'\\''`, String.raw`"C:\\"`],
])('%s is typed as %s, and on Windows as %s', (word, posix, windows) => {
  expect([typedWord(word, 'linux'), typedWord(word, 'win32')]).toEqual([posix, windows]);
});

import { fstatSync } from 'node:fs';
import { expect, test } from 'vitest';
import { isJournal, withPriority } from '../../cmd/journal.ts';
import { createLogger } from '../../cmd/serve/logging.ts';

test('each line of the log has the priority of its level, and info has the default', () => {
  const lines: string[] = [];
  const write = (line) => void lines.push(line.split('{')[0]);
  const logger = createLogger({ level: 'debug', isJournal: true, write });
  for (const level of ['error', 'warn', 'info', 'debug']) logger[level]({}, 'a\u2028error: b\nc');
  expect(lines).toEqual(['<3>', '<4>', '', '<7>']);
});

test.each([
  ['error: two problems:\n  one\n  two\n', '<3>error: two problems:\n<3>  one\n<3>  two\n'],
  ['warning: careful\n', '<4>warning: careful\n'],
  ['errors: none\n', 'errors: none\n'],
])('%j', (text, expected) => expect(withPriority(text)).toBe(expected));

test('only the stream that the variable names is the journal', () => {
  const { dev, ino } = fstatSync(2, { bigint: true });
  expect(isJournal({ JOURNAL_STREAM: `${dev}:${ino}` })).toBe(true);
  expect(isJournal({ JOURNAL_STREAM: `${dev}:${ino + 1n}` })).toBe(false);
  expect(isJournal({})).toBe(false);
});

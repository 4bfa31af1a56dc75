import { expect, test } from 'vitest';
import { parseBoolean, parseChoice, tidyList } from '../../../cmd/input/choice.ts';

test.each([
  ['JSON', 'json'],
  ['read_only', 'read-only'],
  ['readOnly', 'read-only'],
])('the choice %j is %j', (text, value) => {
  expect(parseChoice(text, ['json', 'read-only'])).toEqual({ value });
});

test.each([
  ['js', 'is not one of json, read-only'],
  ['', 'is not one of'],
])('the choice %j is refused: %s', (text, cause) => {
  expect(parseChoice(text, ['json', 'read-only'])).toHaveProperty(
    'problem',
    expect.stringContaining(cause),
  );
});

test.each([
  ['Yes', true],
  ['1', true],
  ['ON', true],
  ['False', false],
  ['no', false],
])('the boolean %j is %j', (text, value) => {
  expect(parseBoolean(text)).toEqual({ value });
});

test.each([
  ['', 'true or false'],
  ['2', 'true or false'],
])('the boolean %j is refused: %s', (text, cause) => {
  expect(parseBoolean(text)).toHaveProperty('problem', expect.stringContaining(cause));
});

test('a list of words may have spaces, capitals and a last comma', () => {
  expect(tidyList('-Kill, -one-way,')).toBe('-kill,-one-way');
});

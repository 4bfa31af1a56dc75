import { expect, test } from 'vitest';
import {
  formatBytes,
  formatCompact,
  formatDateTime,
  formatDuration,
  formatMib,
  formatRelative,
  plural,
  sentence,
} from '../../../../tools/console/ui/components/format.ts';

test.each([
  [0, '0 B'],
  [1023, '1023 B'],
  [1536, '1.5 KiB'],
  [1024 ** 2 - 1, '1023 KiB'],
  [123.4 * 1024 ** 3, '123 GiB'],
  [2 * 1024 ** 4, '2 TiB'],
])('%d bytes are %s', (bytes, text) => {
  expect(formatBytes(bytes)).toBe(text);
});

test.each([
  [0.4217, '0.42 ms'],
  [12.34, '12.3 ms'],
  [999.6, '1 s'],
  [1540, '1.5 s'],
  [119_999, '119 s'],
  [120_000, '2 min'],
  [7_200_000, '2 h'],
  [172_800_000, '2 d'],
])('%d ms are %s', (ms, text) => {
  expect(formatDuration(ms)).toBe(text);
});

test('a relative time has a direction', () => {
  const texts = [-180_000, -999, 5400].map((ms) => formatRelative(1e12 + ms, 1e12));
  expect(texts).toEqual(['3 min ago', 'just now', 'in 5 s']);
});

test('a time is in the local zone', () => {
  expect(formatDateTime(new Date(2026, 2, 1, 4, 3, 9).getTime())).toBe('2026-03-01 04:03:09');
});

test('counts are grouped or shortened', () => {
  expect([plural(1, 'key'), plural(1200, 'key'), formatCompact(1_234_567)]).toEqual([
    '1 key',
    '1,200 keys',
    '1.23M',
  ]);
});

test.each([
  ['no node responds', 'No node responds.'],
  ['n1 does not respond', 'n1 does not respond.'],
  ['kvorum-0 lags.', 'kvorum-0 lags.'],
])('"%s" as a sentence', (phrase, text) => {
  expect(sentence(phrase)).toBe(text);
});

test.each([
  [104_858, '0.1'],
  [1, '0.000001'],
  [3 * 1024 ** 3, '3072'],
])('a limit of %d bytes reopens as %s MiB', (bytes, text) => {
  expect(formatMib(bytes)).toBe(text);
});

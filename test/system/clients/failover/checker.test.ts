import { expect, test } from 'vitest';
import { findViolations, summarize } from './checker.ts';
import type { EndState } from './checker.ts';
import type { OperationKind, OperationRecord } from './operation.ts';

/** Two acknowledged writes, and a third still in flight. */
const writes = [
  { value: 1, beginMs: 100, endMs: 110 },
  { value: 2, beginMs: 200, endMs: 210 },
  { value: 3, beginMs: 300, endMs: Infinity },
];

const nothing: EndState = { stored: new Map(), counter: 0 };

function read(kind: OperationKind, at: number, ...values: (number | null)[]): OperationRecord {
  return { kind, beginMs: at, endMs: at + 5, values };
}

function write(kind: OperationKind, number: number, error?: string): OperationRecord {
  const record = { kind, number, beginMs: 100, endMs: 105 };
  return error === undefined ? record : { ...record, error };
}

function violationsOf(
  records: readonly OperationRecord[],
  end = nothing,
  client: 'deno' | 'npm' = 'deno',
): readonly string[] {
  return findViolations({ client, records, writes }, end);
}

test.each<readonly [string, OperationRecord]>([
  ['a stale read', read('get', 250, 1, 1)],
  ['a stale list', read('list', 250, 1, 1)],
  [
    'a stale eventual read, which KV Connect serves as a strong read,',
    read('get eventual', 250, 1, 1),
  ],
  ['a read of a value not yet written', read('get', 250, 3, 3)],
  ['a partial commit', read('list', 205, 1, 2)],
  ['a partial commit in a watch', read('watch', 205, 2, 1)],
  ['an entry that vanished', read('get', 250, null, null)],
  ['a list that misses an entry', read('list', 250, 2)],
  ['a lost write', write('set', 7)],
  ['an error that no client may see', write('set', 7, 'Writes are disabled for this database')],
  [
    'a 503, which clients should retry forever,',
    write('set', 7, 'failed (status=503 ): no leader'),
  ],
  ['an error in Deno that only @deno/kv may see', write('set', 7, 'fetch failed: read ECONNRESET')],
])('%s is a violation', (_, record) => {
  expect(violationsOf([record])).toHaveLength(1);
});

test('a watch that goes back in time is a violation, even after it is reopened', () => {
  const records = [read('watch', 210, 2, 2), read('watch', 220, 1, 1)];
  expect(violationsOf(records)).toEqual(['watch: 1 was delivered after 2']);
  expect(violationsOf([read('watch', 210, 2, 2), read('raw watch', 220, 1, 1)])).toEqual([]);
});

test('a sum applied twice or not at all is a violation', () => {
  const stored = new Map([['sum' as const, new Set([0, 1])]]);
  expect(violationsOf([], { stored, counter: 3 })).toHaveLength(1);
  expect(violationsOf([], { stored, counter: 1 })).toHaveLength(1);
  expect(violationsOf([], { stored, counter: 2 })).toEqual([]);
});

test('permitted errors pass, and a write with an unknown outcome may be present or absent', () => {
  const stored = new Map([['set' as const, new Set([0, 1])]]);
  const unknown = "KV Connect failed to call 'http://x' (status=409 Conflict): unknown";
  const records = [
    write('set', 0),
    write('set', 1, unknown),
    write('set', 2, unknown),
    read('get', 205, 1, 1),
    read('get', 205, 2, 2),
    read('list', 305, 3, 3),
    read('watch', 250, 1, 1),
  ];
  expect(violationsOf(records, { stored, counter: 0 })).toEqual([]);
  expect(violationsOf([write('set', 2, 'fetch failed')], nothing, 'npm')).toEqual([]);
});

test('the summary has the longest latency of each kind except watches, and the errors', () => {
  const slow = { ...write('set', 1), endMs: 900 };
  const failed = write('set', 3, 'fetch failed');
  const all = [slow, write('set', 2), failed, failed, read('watch', 0, 1, 1)];
  const text = summarize(all);
  expect(text).toBe('5 operations; longest: set 800 ms\n  2 times set: fetch failed');
});

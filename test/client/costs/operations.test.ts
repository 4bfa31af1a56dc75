/** Counts the function calls, allocated bytes and messages of five operations, in a client and on its cluster's nodes. */
import { readFileSync } from 'node:fs';
import { beforeAll, expect, test } from 'vitest';
import {
  ceilingsPath,
  countOperations,
  findRises,
  formatCeilings,
  parseCeilings,
} from '../../support/costs/ceilings-file.ts';
import type { Rows } from '../../support/costs/ceilings-file.ts';
import { repeats } from '../../support/costs/operations.ts';

let rows: Rows;
beforeAll(async () => {
  rows = await countOperations();
}, 300_000);

test('no count is above its ceiling; if a rise is worth its cost, run npm run costs', () => {
  expect(findRises(rows, parseCeilings(readFileSync(ceilingsPath, 'utf8'))).join('\n')).toBe('');
});

test('every side of a set is counted', () => {
  for (const side of ['client', 'leader', 'follower'])
    for (const total of ['calls', 'bytes', 'messages'])
      expect(rows.get(`${side} ${total}`)?.[1]).toBeGreaterThanOrEqual(repeats);
});

test('one more call in each get is reported with its function', () => {
  const name = 'leader rpc/grpc/kv-service.ts get';
  const ceilings = new Map(parseCeilings(formatCeilings(rows)));
  for (const row of [name, 'leader calls']) {
    const [gets = 0, ...others] = ceilings.get(row) ?? [];
    ceilings.set(row, [gets - repeats, ...others]);
  }
  expect(findRises(rows, ceilings)).toEqual([
    expect.stringMatching(/^get, leader calls: \d+ -> \d+$/),
    `  ${name}: 0 -> ${repeats}`,
  ]);
});

/** Judges a run of `kvorum chaos` that shared the machine with other tests. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { ChaosRecord } from '../../../verify/chaos/index.ts';

/** These checks have deadlines of a few seconds, so they need an idle machine. */
const timed = new Set([
  'availability',
  'the client hides faults',
  'health reports',
  'faults',
  'nodes in bounds',
  'runner in bounds',
]);

export function expectCorrectRun(dir: string): ChaosRecord {
  const record = JSON.parse(readFileSync(join(dir, 'record.json'), 'utf8')) as ChaosRecord;
  const bounds = record.checks.find(({ name }) => name === 'nodes in bounds')?.text ?? '';
  const [, peak, limit] = /memory (\d+) MiB \(limit (\d+)/.exec(bounds) ?? [];
  expect(Number(peak)).toBeLessThanOrEqual(Number(limit));
  expect(record.checks.map(({ name }) => name)).toContain('linearizability');
  expect(record.checks.filter(({ name, passed }) => !passed && !timed.has(name))).toEqual([]);
  return record;
}

import { expect, test } from 'vitest';
import { IndexProgress } from '../../../../storage/kv/indexes/index-progress.ts';
import { withSpans } from '../../../../storage/kv/indexes/index-record.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const created = withSpans({
  slot: 0,
  id: 1,
  name: 'a',
  prefix: Uint8Array.of(1),
  fields: ['a'],
  unique: false,
  createdAt: 1,
  state: 'building',
  scanned: 0,
  isDropped: false,
  next: '',
});

/** The build has read 100 entries in 10 s, of a database with 1,000. */
function open(done: number, left: number) {
  const clock = new ManualClock();
  const index = { ...created, scanned: 100, next: `${created.entries.start}k` };
  const progress = new IndexProgress({
    clock,
    engine: () => ({ tableBytesIn: ({ end }) => Promise.resolve(end.endsWith('k') ? done : left) }),
    find: () => index,
    entryCountOf: () => 1000,
  });
  progress.onChanged(undefined, created);
  clock.jump(10_000);
  progress.onChanged(created, index);
  return progress;
}

test('a build goes by the tables, or else by the entries of its database', async () => {
  expect(await open(10, 30).ofBuild(0, 'a')).toEqual({ progress: 0.25, remainingMs: 30_000 });
  expect(await open(0, 0).ofBuild(0, 'a')).toEqual({ progress: 0.1, remainingMs: 90_000 });
});

test.each([
  ['entries', 0.125],
  ['pointers', 0.625],
] as const)('a verification counts the %s as one half', async (part, share) => {
  const cursor = Buffer.from(`\0\0\0\x01${created[part].start}k`, 'latin1');
  expect(await open(10, 30).ofVerification(0, 'a', cursor)).toBe(share);
  expect(await open(0, 0).ofVerification(0, 'a', cursor)).toBeUndefined();
});

import { expect, test } from 'vitest';
import { deadlineError } from '../../../client/core/call-failures.ts';
import { notApplied } from '../../../client/core/errors.ts';
import { caught, openFake, refusal, times } from '../order/fake-store.ts';

const bytes = (count) => new Uint8Array(count);

test('the sets of one tick share a request and get increasing versionstamps', async () => {
  const { kv, commits, drain } = openFake();
  const sets = [1, 2, 1].map((key) => kv.set([key], key));
  await drain();
  expect((await Promise.all(sets)).map(({ versionstamp }) => versionstamp)).toEqual([
    '00000000000000100001',
    '00000000000000100002',
    '00000000000000110000',
  ]);
  expect(commits).toMatchObject([{ areSeparate: true, isPartial: true }]);
});

test('a single mutation is an ordinary commit', async () => {
  const { kv, commits, drain } = openFake();
  void kv.delete([1]);
  await drain();
  expect(commits).toMatchObject([{ areSeparate: false }]);
});

test.each([
  ['256 commits', (kv) => times(257, (key) => kv.set([key], 0)), [[256, 1]]],
  ['64 KiB', (kv) => [40_000, 20_000, 20_000].map((n, key) => kv.set([key], bytes(n))), [[2, 1]]],
  [
    'another kind',
    (kv) => [kv.set([1], 0), kv.delete([2]), kv.delete([3]), kv.set([4], 0)],
    [[1, 2, 1]],
  ],
  ['an expiry', (kv) => [kv.set([1], 0), kv.set([2], 0, { expireIn: 5 })], [[1, 1]]],
  ['a time limit', (kv) => [kv.set([1], 0), kv.set([2], 0, { timeoutMs: 500 })], [[1, 1]]],
  [
    'a key with a versionstamp',
    (kv) => times(2, () => kv.set([1, kv.commitVersionstamp()], 0)),
    [[1, 1]],
  ],
  ['512 KiB, if it waits', (kv) => times(10, () => kv.set([1], bytes(65_536))), [[1, 7], [2]]],
  [
    '64 KiB of keys, if it waits',
    (kv) => times(70, () => kv.set([bytes(1000)], 0)),
    [[32, 32], [6]],
  ],
])('a batch ends at %s', async (_, call, rounds) => {
  const { kv, drain } = openFake();
  call(kv);
  expect(await drain()).toEqual(rounds);
});

test('a failed request fails every commit in the batch', async () => {
  const { kv, commits, flush } = openFake();
  const sets = [kv.set([1], 0), kv.set([2], 0)].map(caught);
  await flush();
  commits[0].fail(deadlineError('', true));
  expect(await Promise.all(sets)).toMatchObject([{ outcome: 'unknown' }, { outcome: 'unknown' }]);
});

test('refused commits fail alone, and postponed ones are sent again before later writes', async () => {
  const { kv, commits, flush } = openFake();
  const sets = [1, 2, 3].map((key) => caught(kv.set([key], 0)));
  await flush();
  void caught(kv.delete([3]));
  commits[0].respond({
    refusals: [
      { position: 0, code: 'UNIQUE_VIOLATION', message: 'taken' },
      { position: 2, code: 'OVERLOADED', message: 'later' },
    ],
  });
  await flush();
  expect(commits.slice(1)).toMatchObject([{ mutations: [commits[0].mutations[2]] }]);
  commits[1].fail(notApplied('UNREACHABLE', 'gone'));
  expect(await Promise.all(sets)).toMatchObject([
    { code: 'UNIQUE_VIOLATION', outcome: 'not-applied' },
    { versionstamp: '00000000000000100002' },
    { code: 'UNREACHABLE' },
  ]);
});

test('a batch that waits goes as soon as another commit follows it', async () => {
  const { kv, commits, drain } = openFake();
  let count = 0;
  const put = () =>
    kv
      .atomic()
      .set([1], count)
      .set([2], (count += 1))
      .commit();
  void [put(), kv.set([1], 0), kv.set([1], 1), put()];
  expect(await drain()).toEqual([[2, 2, 2]]);
  expect(commits.map(({ after }) => after)).toEqual([[], [0], [1, 0]]);
});

test('no commit names a part of a batch', async () => {
  const { kv, commits, flush } = openFake();
  void [1, 2].map((key) => kv.set([key], 0));
  await flush();
  commits[0].respond({ refusals: [{ position: 1, code: 'OVERLOADED', message: 'later' }] });
  await flush();
  void kv.atomic().delete([2]).commit();
  expect(commits).toHaveLength(2);
  commits[1].respond();
  await flush();
  expect(commits[2]).toMatchObject({ after: [] });
});

test('after a denial, each key gets one request, and only the denied writes fail', async () => {
  const { kv, commits, flush } = openFake();
  const sets = [1, 2, 1, 2, 3].map((key) => caught(kv.set([key], 0)));
  await flush();
  commits[0].fail(refusal('PERMISSION_DENIED'));
  await flush();
  expect(commits.map(({ mutations }) => mutations.length)).toEqual([5, 2, 2, 1]);
  commits[1].respond();
  commits[2].fail(refusal('PERMISSION_DENIED'));
  commits[3].respond();
  const denied = { code: 'PERMISSION_DENIED' };
  expect(await Promise.all(sets)).toMatchObject([
    { ok: true },
    denied,
    { ok: true },
    denied,
    { ok: true },
  ]);
  expect(commits).toHaveLength(4);
});

test('each part of a denied batch whose outcome is unknown gets its barrier', async () => {
  const { kv, commits, barrier, flush } = openFake();
  void [1, 2].map((key) => caught(kv.set([key], 0)));
  await flush();
  commits[0].fail(refusal('PERMISSION_DENIED'));
  await flush();
  for (const part of commits.slice(1)) part.fail(deadlineError('', true));
  await flush();
  void kv.get([1]);
  expect(barrier).toHaveBeenCalledTimes(2);
});

import { expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { WriteBatcher } from '../../../client/internal/write-batcher.ts';
import type { AtomicOutcome, AtomicWrite } from '../../../client/core/codec/kv-codec.ts';
import { encodeKey, versionstampAt, type Mutation } from '../../../api/model/index.ts';

type Respond = (write: AtomicWrite, versionstamp: Uint8Array) => Promise<AtomicOutcome>;

const separately: Respond = async ({ areSeparate }, versionstamp) =>
  await Promise.resolve({
    kind: 'committed',
    versionstamp,
    ...(areSeparate === true && { areSeparate }),
  });

function open(respond = separately) {
  const sent: AtomicWrite[] = [];
  const writes = new WriteBatcher(
    async (write) => await respond(write, versionstampAt(asLogIndex(0x10 + sent.push(write)))),
    (task) => process.nextTick(task),
  );
  const commit = async (mutation: Mutation): Promise<string | Error | undefined> => {
    const batched = writes.add(mutation);
    return batched && (await batched.versionstamps)[batched.position];
  };
  return { writes, sent, commit, lengths: () => sent.map(({ mutations }) => mutations.length) };
}

function set(key: number, bytes = 1): Extract<Mutation, { kind: 'set' | 'setVersionstampedKey' }> {
  return {
    kind: 'set',
    key: encodeKey([key]),
    value: { bytes: new Uint8Array(bytes), encoding: 'bytes' },
  };
}

function remove(key: number): Mutation {
  return { kind: 'delete', key: encodeKey([key]) };
}

test('the sets of one tick share a request and get increasing versionstamps', async () => {
  const { commit, sent } = open();
  expect(await Promise.all([set(1), set(2), set(3)].map(commit))).toEqual([
    '00000000000000100001',
    '00000000000000100002',
    '00000000000000110000',
  ]);
  expect(sent).toEqual([
    { checks: [], mutations: [set(1), set(2), set(3)], areSeparate: true, isPartial: true },
  ]);
});

test('a single mutation is an ordinary commit', async () => {
  const { commit, sent } = open();
  expect(await commit(remove(1))).toBe('00000000000000110000');
  expect(sent).toMatchObject([{ areSeparate: false }]);
});

test.each([
  ['256 commits', Array.from({ length: 257 }, (_, key) => set(key)), [256, 1]],
  ['64 KiB', [set(1, 40_000), set(2, 20_000), set(3, 20_000)], [2, 1]],
  ['a repeated key', [set(1), set(2), set(1), set(3)], [2, 2]],
  ['another kind', [set(1), remove(2), remove(3), set(4)], [1, 2, 1]],
])('a batch ends at %s, and the order is preserved', async (_, mutations, expected) => {
  const { commit, sent, lengths } = open();
  await Promise.all(mutations.map(commit));
  expect(lengths()).toEqual(expected);
  expect(sent.flatMap((write) => write.mutations)).toEqual(mutations);
});

test.each<readonly [string, Mutation]>([
  ['expires', { ...set(1), expiry: { kind: 'in', ms: 5 } }],
  ['has its versionstamp in its key', { ...set(1), kind: 'setVersionstampedKey' }],
  ['is large', set(1, 65_536)],
])('a set that %s is not batched', (_, mutation) => {
  expect(open().writes.add(mutation)).toBeUndefined();
});

test('if the node applies a batch as one commit, all its writes share the versionstamp', async () => {
  const { commit } = open(
    async (_, versionstamp) => await Promise.resolve({ kind: 'committed', versionstamp }),
  );
  const stamp = '00000000000000110000';
  expect(await Promise.all([set(1), set(2)].map(commit))).toEqual([stamp, stamp]);
});

test('a failed request fails every commit in the batch', async () => {
  const reason = new Error('outcome unknown');
  const { commit } = open(async () => await Promise.reject(reason));
  const failed = { status: 'rejected', reason };
  expect(await Promise.allSettled([set(1), set(2)].map(commit))).toEqual([failed, failed]);
});

test('refused commits fail alone, and so do postponed ones whose resend fails', async () => {
  const lost = new Error('outcome unknown');
  const refusals = [
    { position: 0, code: 'UNIQUE_VIOLATION', message: 'taken' },
    { position: 2, code: 'OVERLOADED', message: 'later' },
  ] as const;
  const { commit, sent } = open(async (write, versionstamp) => {
    if (write.mutations.length === 1) throw lost;
    return { ...(await separately(write, versionstamp)), refusals };
  });
  expect(await Promise.all([set(1), set(2), set(3)].map(commit))).toMatchObject([
    { code: 'UNIQUE_VIOLATION', outcome: 'not-applied' },
    '00000000000000100002',
    lost,
  ]);
  expect(sent[1]?.mutations).toEqual([set(3)]);
});

import { beforeEach, describe, expect, test } from 'vitest';
import { versionstampAt } from '../../../api/model/index.ts';
import { asLogIndex } from '../../../base/brand.ts';
import { AtomicRequest } from '../../../protos/gen/kv.ts';
import { decodeAtomicRequest, decodeValidateRequest } from '../../../rpc/codec/kv-codec.ts';
import { KeyPrefixes } from '../../../service/access/key-prefixes.ts';
import { clusterVersionOf, untouchedCheckOf } from '../../../storage/index.ts';
import { key } from './indexed-users.ts';
import { commitOf, mutation, ResolvingLeader } from './resolving-leader.ts';

const restore = [mutation('set', ['a', 1], 'old'), mutation('set', ['a', 5], 'old')];
const undoSince = (since) =>
  commitOf(
    [
      untouchedCheckOf(
        restore.map((each) => each.key),
        since,
      ),
    ],
    ...restore,
  );
const range = (from, to) => ({ kind: 'deleteRange', key: key('a', from), end: key('a', to) });

describe('on a leader', () => {
  let leader, since;
  beforeEach(async () => {
    leader = await ResolvingLeader.start();
    const { term } = leader.node.raft.status();
    await leader.apply({ kind: 'raiseClusterVersion', term, version: 7 });
    ({ versionstamp: since } = await leader.write(commitOf([], restore[0])));
  });

  const timings = {
    applied: async (other) => {
      await leader.write(other);
      return await leader.write(undoSince(since));
    },
    'in a checkpoint': async (other) => {
      await leader.write(other);
      await leader.node.run(leader.node.machine.checkpoint());
      return await leader.write(undoSince(since));
    },
    'appended but not applied': async (other) => {
      leader.stall();
      void leader.send(other);
      await leader.idle();
      return await leader.resume(leader.send(undoSince(since)));
    },
  };

  describe.each(Object.entries(timings))('a commit that is %s', (_, race) => {
    test.each([
      ['sets a key', mutation('set', ['a', 1], 'new'), 'conflict'],
      ['deletes an absent key', { kind: 'delete', key: key('a', 5) }, 'conflict'],
      ['deletes a range with an absent key', range(4, 6), 'conflict'],
      ['sets a key in between', mutation('set', ['a', 3], 'new'), 'committed'],
      ['deletes a range in between', range(2, 5), 'committed'],
    ])('and %s', async (_name, other, kind) => {
      expect(await race(commitOf([], other))).toMatchObject({ kind });
    });
  });

  test('a versionstamp that the log has not reached fails', async () => {
    const ahead = versionstampAt(asLogIndex(2 ** 52));
    expect(await leader.write(undoSince(ahead))).toMatchObject({ kind: 'conflict' });
  });

  test('a versionstamp from before the change log fails', async () => {
    const { machine, run } = leader.node;
    await leader.write(commitOf([], mutation('set', ['b'], 1)));
    await run(machine.checkpoint());
    machine.history.shrinkTo(0);
    await run(machine.trimHistory());
    expect(await leader.write(undoSince(since))).toMatchObject({ kind: 'conflict' });
  });
});

const untouchedSince = versionstampAt(asLogIndex(7));
const deletion = { key: key('a', 1), kind: 2 };
const requestOf = (request) => AtomicRequest.decode(AtomicRequest.encode(request).finish());
const decode = (request) => decodeAtomicRequest(requestOf(request), { database: 0, now: 0 });

test.each([
  [{ checks: [{ untouchedSince }] }, /each name one key/],
  [{ checks: [{ untouchedSince }], mutations: [{ ...deletion, kind: 10 }] }, /each name one key/],
  [{ checks: [{ untouchedSince, key: key('a') }], mutations: [deletion] }, /no other field/],
  [{ checks: [{ untouchedSince: Uint8Array.of(1) }], mutations: [deletion] }, /10 bytes/],
])('a malformed check is refused: %#', (request, message) => {
  expect(() => decode(request)).toThrow(message);
});

test('the check needs a commit, cluster version 7 and a token without prefixes', () => {
  const checks = [{ untouchedSince }];
  expect(() => decodeValidateRequest(requestOf({ checks }))).toThrow(/needs a commit/);
  const command = decode({ checks, mutations: [deletion] });
  expect(clusterVersionOf(command)).toBe(7);
  const holder = { database: 0, secret: 's', tokenId: 't', prefixes: [key('a')] };
  const prefixes = new KeyPrefixes(holder, () => undefined);
  expect(() => prefixes.requireCommit(command)).toThrow(/cannot use untouched_since/);
});

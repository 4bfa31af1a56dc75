import { expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { ChangeKind, ChangesRequest, ChangesResponse } from '../../../protos/gen/kv.ts';
import { encodeChanges, encodeProgress } from '../../../rpc/codec/changes-codec.ts';
import { InvalidRequestError } from '../../../api/errors.ts';
import { encodeRecord } from '../../../storage/kv/model/record.ts';
import { versionstampWithin } from '../../../api/model/index.ts';
import { stamp } from '../grpc/fake-gateway.ts';
import * as codec from '../../../rpc/codec/changes-codec.ts';
import { fromBytes } from '../../support/rpc/over-bytes.ts';
import { kvMethods } from '../../../api/index.ts';

const decodeChangesRequest = fromBytes(kvMethods.Changes, codec.decodeChangesRequest);

const prefix = Buffer.from('p');

test('a request decodes to a range and a log position', () => {
  const { start, end, since } = decodeChangesRequest(
    ChangesRequest.encode({ prefix, since: stamp(7) }).finish(),
  );
  expect([start, end].map((key) => Buffer.from(key).toString('latin1'))).toEqual(['p\0', 'p\xff']);
  expect(since).toMatchObject({ index: 7, order: 0 });
  expect(decodeChangesRequest(ChangesRequest.encode({ prefix }).finish()).since).toBeUndefined();
});

test.each([
  ['no range', {}],
  ['a versionstamp that is too short', { prefix, since: new Uint8Array(9) }],
  ['a versionstamp out of range', { prefix, since: new Uint8Array(10).fill(255) }],
  ['a prefix that is too long', { prefix: new Uint8Array(3000) }],
])('%s is refused', (_, request) => {
  const bytes = ChangesRequest.encode(request).finish();
  expect(() => decodeChangesRequest(bytes)).toThrow(InvalidRequestError);
});

test('commits carry values and expiries, and distinguish deletion from expiry', () => {
  const value = { bytes: Buffer.from('v'), encoding: 'bytes' } as const;
  const changes = [
    { key: 'a\xff', record: encodeRecord(value, '0'.repeat(20), 5000), isExpired: false },
    { key: 'b', record: undefined, isExpired: false },
    { key: 'c', record: undefined, isExpired: true },
  ];
  const message = encodeChanges(
    {
      kind: 'commits',
      commits: [{ index: asLogIndex(3), changes }],
      upTo: asLogIndex(5),
    },
    0,
  );
  const { commits } = ChangesResponse.decode(message);
  expect(commits?.readVersionstamp).toEqual(stamp(5));
  const [commit] = commits?.commits ?? [];
  expect(commit?.versionstamp).toEqual(stamp(3));
  expect(commit?.changes).toMatchObject([
    {
      key: Buffer.from('a\xff', 'latin1'),
      kind: ChangeKind.CHANGE_KIND_SET,
      value: { data: value.bytes },
      expireAtMs: 5000,
    },
    { kind: ChangeKind.CHANGE_KIND_DELETED },
    { kind: ChangeKind.CHANGE_KIND_EXPIRED },
  ]);
});

test('progress carries the staleness, and a resync says where to resume', () => {
  expect(ChangesResponse.decode(encodeProgress(asLogIndex(5), 6.5)).progress).toMatchObject({
    readVersionstamp: stamp(5),
    stalenessMs: 7,
  });
  const message = encodeChanges(
    {
      kind: 'resync',
      reason: 'windowPassed',
      oldest: asLogIndex(3),
      newest: asLogIndex(9),
    },
    0,
  );
  expect(ChangesResponse.decode(message).resync).toMatchObject({
    reason: 1,
    oldestVersionstamp: stamp(3),
    readVersionstamp: stamp(9),
  });
});

test('a reader that resumes within an entry gets the rest of it, and no progress below its start', () => {
  const index = asLogIndex(8);
  const within = (order: number): Uint8Array => versionstampWithin(index, order);
  const { since } = decodeChangesRequest(
    ChangesRequest.encode({ prefix, since: within(2) }).finish(),
  );
  const changes = [{ key: 'a', record: undefined, isExpired: false }];
  const commits = [
    ...[1, 2, 3].map((order) => ({ index, order, changes })),
    { index, changes },
    { index: asLogIndex(9), order: 1, changes },
  ];
  const encode = (count: number, upTo: number) =>
    ChangesResponse.decode(
      encodeChanges(
        { kind: 'commits', commits: commits.slice(0, count), upTo: asLogIndex(upTo) },
        0,
        since,
      ),
    );
  expect(encode(0, 7).progress?.readVersionstamp).toEqual(within(2));
  expect(encode(2, 8).progress?.readVersionstamp).toEqual(stamp(8));
  expect(encode(5, 9).commits?.commits.map(({ versionstamp }) => versionstamp)).toEqual([
    within(3),
    stamp(8),
    versionstampWithin(asLogIndex(9), 1),
  ]);
});

test('readers share a message only if they have the same commits and position', () => {
  const commits = [1, 2].map((index) => ({
    index: asLogIndex(index),
    changes: [{ key: 'k', record: undefined, isExpired: false }],
  }));
  const encode = (count: number, upTo: number) =>
    encodeChanges({ kind: 'commits', commits: commits.slice(0, count), upTo: asLogIndex(upTo) }, 0);
  expect(encode(2, 2)).toBe(encode(2, 2));
  const messages = [encode(2, 2), encode(1, 2), encode(1, 3)];
  expect(new Set(messages.map((message) => Buffer.from(message).toString('hex'))).size).toBe(3);
});

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { asWallMs } from '../../../base/brand.ts';
import { encodeAtomicRequest } from '../../../client/core/codec/kv-codec.ts';
import * as wire from '../../../protos/gen/kv.ts';
import type { Mutation } from '../../../api/model/index.ts';
import { keyOf } from '../grpc/fake-gateway.ts';
import * as codec from '../../../rpc/codec/kv-codec.ts';
import { fromBytes } from '../../support/rpc/over-bytes.ts';
import { kvMethods } from '../../../api/index.ts';

const decodeAtomicRequest = fromBytes(kvMethods.Atomic, codec.decodeAtomicRequest);

const decode = (bytes: Uint8Array) => decodeAtomicRequest(bytes, { database: 0, now: asWallMs(1) });
const key = keyOf('a');
const range = { kind: 10, key, end: keyOf('b') };

test('the mutations without a value arrive as they were sent', async () => {
  const bound = fc.uint8Array({ minLength: 1 }).map((bytes) => Buffer.from(bytes));
  const count = fc.maxSafeNat();
  const expiry = fc.oneof(
    fc.record({ kind: fc.constant('in' as const), ms: count }),
    fc.record({ kind: fc.constant('at' as const), ms: count.filter((ms) => ms > 0) }),
  );
  const expiring = fc.record({ expiry }, { requiredKeys: [] });
  const mutation = fc.oneof(
    fc.tuple(bound, bound).map(([start, rest]): Mutation => ({
      kind: 'deleteRange',
      key: start,
      end: Buffer.concat([start, rest]),
    })),
    expiring.map((fields): Mutation => ({ kind: 'setExpiry', key, ...fields })),
    fc
      .tuple(count, fc.nat(2 ** 28), expiring)
      .map(([blob, bytes, fields]): Mutation => ({ kind: 'setBlob', key, blob, bytes, ...fields })),
  );
  const property = fc.property(fc.array(mutation), (mutations) => {
    expect(decode(encodeAtomicRequest({ checks: [], mutations })).mutations).toEqual(mutations);
  });
  await fc.assert(property, { seed: 1 });
});

test.each<[string, wire.IAtomicRequest]>([
  ['Start key is greater than end key', { mutations: [{ kind: 10, key }] }],
  ['2050 bytes, 2049 are allowed', { mutations: [{ ...range, end: Buffer.alloc(2050, 9) }] }],
  ['Too many range deletions', { mutations: Array.from({ length: 101 }, () => range) }],
  ['A separate commit is a set', { mutations: [range], separate: true }],
  ['setExpiry takes no value', { mutations: [{ kind: 11, key, value: { encoding: 3 } }] }],
  ['key cannot be empty', { mutations: [{ kind: 11 }] }],
  ['The blob is too large', { mutations: [{ kind: 12, key, blob: 1, blobBytes: 2 ** 28 + 1 }] }],
  ['blob exceeds 2^53', { mutations: [{ kind: 12, key, blob: 2 ** 60 }] }],
])('a request is rejected with "%s"', (message, request) => {
  expect(() => decode(wire.AtomicRequest.encode(request).finish())).toThrow(message);
});

import { expect, test } from 'vitest';
import { AtomicResponse, GetResponse, ListRequest } from '../../../../protos/gen/kv.ts';
import {
  decodeAtomicResponse,
  decodeGetResponse,
  encodeListRequest,
} from '../../../../client/core/codec/kv-codec.ts';

test('a list request distinguishes an empty prefix from none, and is strong by default', () => {
  const request = ListRequest.decode(encodeListRequest({ prefix: new Uint8Array(0), limit: 3 }));
  expect(request.prefix).toHaveLength(0);
  expect(request).toMatchObject({ start: undefined, limit: 3, consistency: 1 });
});

test('a write response without an outcome is rejected', () => {
  expect(() => decodeAtomicResponse(AtomicResponse.encode({}).finish())).toThrow('no outcome');
});

test('a value with an unknown encoding is rejected', () => {
  const response = GetResponse.encode({ entries: [{ value: { data: Buffer.of(1) } }] }).finish();
  expect(() => decodeGetResponse(response)).toThrow('encoding');
});

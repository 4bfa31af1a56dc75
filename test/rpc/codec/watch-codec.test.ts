import { expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { WatchRequest, WatchResponse } from '../../../protos/gen/kv.ts';
import { InvalidRequestError, LimitExceededError } from '../../../api/errors.ts';
import { keyBytesMax, watchKeysMax } from '../../../api/limits.ts';
import { encodeKeepAlive, WatchMessages, LastMessage } from '../../../rpc/codec/watch-codec.ts';
import { bytesValue, keyOf, stamp } from '../grpc/fake-gateway.ts';
import * as codec from '../../../rpc/codec/watch-codec.ts';
import { fromBytes } from '../../support/rpc/over-bytes.ts';
import { kvMethods } from '../../../api/index.ts';

const decodeWatchRequest = fromBytes(kvMethods.Watch, codec.decodeWatchRequest);

const [a, b] = [keyOf('a'), keyOf('b')];
const entry = (index: number) => ({ value: bytesValue(`${index}`), versionstamp: stamp(index) });

function encodeRequest(keys: Uint8Array[]): Uint8Array {
  return WatchRequest.encode({ keys }).finish();
}

/** Decodes a message to its state and, per key, the changed flag and the versionstamp. */
function summarize(message: Uint8Array | undefined) {
  const { state } = WatchResponse.decode(message ?? new Uint8Array());
  return [
    state?.readVersionstamp,
    ...(state?.entries ?? []).map(({ changed, entry: sent }) => [
      changed,
      sent?.versionstamp.length ? sent.versionstamp : undefined,
    ]),
  ];
}

test('the first message has all keys, each marked as changed', () => {
  const messages = new WatchMessages([b, a, b], new LastMessage());
  const message = messages.encode({
    appliedIndex: asLogIndex(9),
    entries: [entry(4), undefined, entry(4)],
  });
  expect(summarize(message)).toEqual([
    stamp(9),
    [true, stamp(4)],
    [true, undefined],
    [true, stamp(4)],
  ]);
  const { state } = WatchResponse.decode(message ?? new Uint8Array());
  expect(state?.entries.map(({ entry: sent }) => sent?.key)).toEqual([b, a, b]);
  expect(state?.entries[0]?.entry?.value?.data).toEqual(Buffer.from('4'));
});

test('later messages have all entries, and mark those that changed', () => {
  const messages = new WatchMessages([a, b], new LastMessage());
  const encode = (index: number, entries: Parameters<typeof messages.encode>[0]['entries']) =>
    messages.encode({ appliedIndex: asLogIndex(index), entries });
  encode(4, [entry(4), undefined]);
  expect(summarize(encode(5, [entry(4), entry(5)]))).toEqual([
    stamp(5),
    [false, stamp(4)],
    [true, stamp(5)],
  ]);
  expect(summarize(encode(7, [undefined, entry(7)]))).toEqual([
    stamp(7),
    [true, undefined],
    [true, stamp(7)],
  ]);
});

test('watches with the same state and the same previous update share the message', () => {
  const last = new LastMessage();
  const [one, other, late] = [
    new WatchMessages([a], last),
    new WatchMessages([a], last),
    new WatchMessages([a], last),
  ];
  const before = { appliedIndex: asLogIndex(4), entries: [entry(4)] };
  const now = { appliedIndex: asLogIndex(6), entries: [entry(6)] };
  expect(one.encode(before)).toBe(other.encode(before));
  const message = one.encode(now);
  expect(summarize(message)).toEqual([stamp(6), [true, stamp(6)]]);
  expect(other.encode(now)).toBe(message);
  expect(late.encode(now)).not.toBe(message);
  expect(other.encode(now)).toBeUndefined();
});

test('an unchanged state produces no message', () => {
  const messages = new WatchMessages([a], new LastMessage());
  expect(messages.encode({ appliedIndex: asLogIndex(0), entries: [undefined] })).toBeDefined();
  expect(messages.encode({ appliedIndex: asLogIndex(3), entries: [undefined] })).toBeUndefined();
  const empty = new WatchMessages([], new LastMessage());
  expect(empty.encode({ appliedIndex: asLogIndex(3), entries: [] })).toBeDefined();
  expect(empty.encode({ appliedIndex: asLogIndex(4), entries: [] })).toBeUndefined();
});

test("a keep-alive has no state, only the node's staleness, rounded up", () => {
  const { keepAlive, state } = WatchResponse.decode(encodeKeepAlive(12.3));
  expect([keepAlive?.stalenessMs, state]).toEqual([13, undefined]);
  const unknown = WatchResponse.decode(encodeKeepAlive(undefined));
  expect(unknown.keepAlive).toBeDefined();
  expect(unknown.keepAlive?.stalenessMs ?? undefined).toBeUndefined();
});

test('keys are accepted unvalidated, including the empty key and an empty list', () => {
  expect(decodeWatchRequest(encodeRequest([a, b, a]))).toEqual(
    [a, b, a].map((key) => Buffer.from(key)),
  );
  expect(decodeWatchRequest(encodeRequest([]))).toEqual([]);
  expect(decodeWatchRequest(encodeRequest([new Uint8Array()]))).toHaveLength(1);
});

test('too many keys, a key that is too long, and garbage are refused', () => {
  const many = encodeRequest(Array.from({ length: watchKeysMax + 1 }, () => a));
  expect(() => decodeWatchRequest(many)).toThrow(LimitExceededError);
  expect(() => decodeWatchRequest(Buffer.alloc(100_000, Buffer.of(0x0a, 0)))).toThrow(
    'Too many keys in one watch: 1000 are allowed.',
  );
  expect(() => decodeWatchRequest(encodeRequest([a, Buffer.alloc(keyBytesMax + 1)]))).toThrow(
    'keys[1]',
  );
  expect(() => decodeWatchRequest(Buffer.of(0xff))).toThrow(InvalidRequestError);
});

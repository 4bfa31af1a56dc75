/** Compares the workload's KV Connect codec with messages from a protobuf library. */
import { expect, test } from 'vitest';
import {
  decodeAtomicWrite,
  decodeSnapshotRead,
  encodeAtomicWrite,
  encodeSnapshotRead,
} from '../../../../verify/chaos/workload/datapath.ts';
import { toEntry, toStoredRange } from '../../../../verify/chaos/workload/encoding.ts';
import { encodeRead, encodeWrite } from '../../../rpc/kvconnect/datapath-reference.ts';

const stamp = '0000000000000a070000';
const key = (text: string): Buffer => Buffer.from(`\u0002${text}\0`);
const counter = (value: number): Buffer => Buffer.of(value, 0, 0, 0, 0, 0, 0, 0);

test('encodes an atomic write like the protobuf library', () => {
  const mutations = [
    { kind: 'set', key: 'a', value: 'x'.repeat(200) },
    { kind: 'sum', key: 'c', operand: 3 },
    { kind: 'min', key: 'c', operand: 2 },
    { kind: 'max', key: 'c', operand: 1 },
    { kind: 'delete', key: 'b' },
  ] as const;
  const checks = [{ key: 'a', versionstamp: stamp }, { key: 'b' }];
  const wire = encodeWrite({
    checks: [
      { key: key('a'), versionstamp: Buffer.from(stamp, 'hex') },
      { key: key('b'), versionstamp: Buffer.alloc(0) },
    ],
    mutations: [
      { key: key('a'), mutation_type: 1, value: { data: Buffer.alloc(200, 'x'), encoding: 3 } },
      { key: key('c'), mutation_type: 3, value: { data: counter(3), encoding: 2 } },
      { key: key('c'), mutation_type: 5, value: { data: counter(2), encoding: 2 } },
      { key: key('c'), mutation_type: 4, value: { data: counter(1), encoding: 2 } },
      { key: key('b'), mutation_type: 2 },
    ],
  });
  expect(Buffer.from(encodeAtomicWrite({ checks, mutations }))).toEqual(wire);
});

test('encodes a snapshot read like the protobuf library', () => {
  const ranges = [{ start: 'a', end: 'b', limit: 300, reverse: true }];
  const wire = { start: key('a'), end: key('b'), limit: 300, reverse: true };
  expect(Buffer.from(encodeSnapshotRead(ranges.map(toStoredRange)))).toEqual(
    encodeRead({ ranges: [wire] }),
  );
});

const entry = (name: string, value: Buffer, encoding: number): Buffer =>
  Buffer.concat([
    field(1, key(name)),
    field(2, value),
    Buffer.of(0x18, encoding),
    field(4, Buffer.from(stamp, 'hex')),
  ]);

function field(number: number, bytes: Buffer): Buffer {
  return Buffer.concat([Buffer.of(number * 8 + 2, bytes.length), bytes]);
}

test('decodes strings and counters from all ranges', () => {
  const response = Buffer.concat([
    field(1, field(1, entry('a', Buffer.from('x'), 3))),
    field(1, Buffer.alloc(0)),
    field(1, field(1, entry('c', counter(7), 2))),
    Buffer.of(0x20, 1, 0x40, 1),
  ]);
  expect(decodeSnapshotRead(response).flatMap(toEntry)).toEqual([
    { key: 'a', value: 'x', versionstamp: stamp },
    { key: 'c', value: 7, versionstamp: stamp },
  ]);
});

test.each([
  ['a read that is not strong', Buffer.of(0x40, 1), 'the read has status 1'],
  ['a rejected read', Buffer.of(0x20, 1, 0x40, 2), 'the read has status 2'],
  ['a truncated response', Buffer.of(0x0a, 9, 0), 'index out of range'],
])('%s is an error', (_, response, text) => {
  expect(() => decodeSnapshotRead(response)).toThrow(text);
});

test('decodes a committed write and a failed check', () => {
  const committed = Buffer.concat([Buffer.of(8, 1), field(2, Buffer.from(stamp, 'hex'))]);
  expect(decodeAtomicWrite(committed)).toEqual({ kind: 'committed', versionstamp: stamp });
  const conflict = Buffer.concat([Buffer.of(8, 2), field(4, Buffer.of(0, 2))]);
  expect(decodeAtomicWrite(conflict)).toEqual({ kind: 'conflict', failedChecks: [0, 2] });
  expect(() => decodeAtomicWrite(Buffer.of(8, 5))).toThrow('status 5');
});

import { expect, test } from 'vitest';
import {
  adminMethods,
  backupMethods,
  indexMethods,
  kvMethods,
  LimitExceededError,
  queueMethods,
  signingKeyMethods,
} from '../../../api/index.ts';
import { AtomicRequest } from '../../../protos/gen/kv.ts';
import { BoundedReader } from '../../../protos/message-reader.ts';
import { decodeRequest } from '../../../rpc/codec/messages.ts';

const hex = (text: string) => Buffer.from(text.replaceAll(' ', ''), 'hex');
/** An unknown field of 20,000 bytes. */
const padding = Buffer.concat([hex('7a a09c01'), Buffer.alloc(20_000)]);
const decodeLong = (head: string) =>
  decodeRequest(kvMethods.Get, Buffer.concat([hex(head), padding]));

test.each([
  ['fields of every wire type', '788001 790102030405060708 7d01020304 7a00', 4],
  ['fields after a nested message that ends at the limit', '2204 0801 0801 7a00', 4],
  ['nested fields at any depth', '1206 1a04 0a00 0a00', 4],
  ['negative numbers and long varints', '120b 10ffffffffffffffffff01 78ffffffffffff01', 3],
  ['64-bit varints of any length', '2207 08ffffffffff7f', 2],
  ['repeated numbers, packed or not', '1a09 2a07 0a03010203 0804', 4],
])('%s count once each', (_, text, count) => {
  const decode = (max: number) => AtomicRequest.decode(new BoundedReader(hex(text), max));
  expect(decode(count)).toEqual(AtomicRequest.decode(hex(text)));
  expect(() => decode(count - 1)).toThrow('too many');
});

test('short messages are not counted', () => {
  expect(() => decodeRequest(kvMethods.List, Buffer.alloc(1000, hex('7a00')))).not.toThrow();
});

const methods = Object.entries({
  ...kvMethods,
  ...queueMethods,
  ...indexMethods,
  ...signingKeyMethods,
  ...adminMethods,
  ...backupMethods,
});

test.each(methods.filter(([name]) => !/^Load(?:Placed)?Database$/.test(name)))(
  'the fields of %s are bounded',
  (_, method) => {
    expect(() => decodeRequest<unknown>(method, Buffer.alloc(210_000, hex('9a0600')))).toThrow(
      LimitExceededError,
    );
  },
);

test.each([
  ['a field longer than the message', '0affffff7f'],
  ['an unterminated varint', 'ff'.repeat(11)],
  ['a group', '0b'],
  ['a tag of more than 32 bits', '8a8080808020'],
  ['a five-byte tag that overflows 32 bits', '8a80808010'],
  ['bytes with the wire type of a number', '0801'],
  ['a number with the wire type of bytes', '120100'],
])('%s is an invalid request', (_, head) => {
  expect(() => decodeLong(head)).toThrow(/^Request protobuf is invalid: /);
});

test.each([
  ['tag', '8a8080808000 0107', '0a0107'],
  ['length', '0a 818080808000 07', '0a0107'],
  ['number', '10 818080808000', '1001'],
])('an overlong %s hides no field', (_, overlong, plain) => {
  expect(decodeLong(`${overlong} 0a00`)).toEqual(decodeLong(`${plain} 0a00`));
});

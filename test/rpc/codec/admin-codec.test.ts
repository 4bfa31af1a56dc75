import { expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import * as wire from '../../../protos/gen/admin.ts';
import { InvalidRequestError } from '../../../api/errors.ts';
import { sentBy } from '../../support/rpc/stub-admin.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import { sampleStatus } from '../grpc/fake-gateway.ts';
import { encodeStatus, decodeStatusResponse, adminMethods } from '../../../api/index.ts';
import type { NodeStatus } from '../../../api/index.ts';
import * as codec from '../../../rpc/codec/admin-codec.ts';
import { fromBytes } from '../../support/rpc/over-bytes.ts';

const decodeTransferRequest = fromBytes(adminMethods.TransferLeadership, ({ target }) =>
  codec.optionalName(target),
);
const decodeChangeRequest = fromBytes(adminMethods.ChangeMembership, codec.decodeChangeRequest);

const encode = (request: wire.IChangeMembershipRequest): Uint8Array =>
  wire.ChangeMembershipRequest.encode(request).finish();

test.each([
  { kind: 'add', peerAddress: 'h:1', staysLearner: true, replaces: undefined },
  { kind: 'add', peerAddress: '[::1]:65535', staysLearner: false, replaces: 'n3' },
  { kind: 'remove', member: 'n1' },
  { kind: 'promote', member: 'n1' },
  { kind: 'demote', member: 'n1' },
  { kind: 'replace', dead: 'n1', replacement: 'n2' },
  { kind: 'replace', dead: 'n1', replacement: 'h:4514' },
  { kind: 'updateAddresses', member: 'n1', peerAddress: 'h:1', grpcAddress: 'h:2' },
] as const)('%j round-trips', (change) => {
  const request = { change, basedOn: asLogIndex(7), force: true };
  expect(decodeChangeRequest(sentBy((client) => client.changeMembership(request)))).toEqual(
    request,
  );
});

test.each<NodeStatus['clock']>([
  { kind: 'unknown' },
  { kind: 'right', skewMs: 0 },
  { kind: 'off', skewMs: -86_400_000 },
  { kind: 'disputed', spreadMs: 60_000 },
])('the clock status %j round-trips', (clock) => {
  const bytes = encodeStatus({ ...sampleStatus, clock });
  expect(decodeStatusResponse(bytes).clock).toEqual(clock);
});

test.each<[NonNullable<NodeStatus['diskRoom']>, NodeStatus['diskRoom']]>([
  [
    { freeBytes: 2 ** 50, isLow: false },
    { freeBytes: 2 ** 50, isLow: false },
  ],
  [
    { freeBytes: 0, isLow: true },
    { freeBytes: 0, isLow: true },
  ],
  [{ freeBytes: undefined, isLow: false }, undefined],
])('the disk space %j is decoded as %j', (diskRoom, arrived) => {
  const bytes = encodeStatus({ ...sampleStatus, diskRoom });
  expect(decodeStatusResponse(bytes).diskRoom).toEqual(arrived);
});

test('the transfer target is optional', () => {
  expect(decodeTransferRequest(sentBy((client) => client.transferLeadership('n2')))).toBe('n2');
  expect(
    decodeTransferRequest(sentBy((client) => client.transferLeadership(undefined))),
  ).toBeUndefined();
});

test.each([
  ['no change', {}, 'names no change'],
  ['an empty name', { remove: '' }, 'The name of a member is missing.'],
  ['a long name', { promote: 'x'.repeat(129) }, '129 characters; 128 are allowed'],
  ['an address without a port', { add: { peerAddress: 'h' } }, 'not host:port: "h"'],
  ['port 0', { add: { peerAddress: 'h:0' } }, 'not host:port'],
  ['a port above 65535', { add: { peerAddress: 'h:65536' } }, 'not host:port'],
  ['an address that is missing', { updateAddresses: { member: 'n1' } }, 'not host:port: ""'],
  ['an empty replacement', { replace: { dead: 'n1' } }, 'The name of a member is missing.'],
  ['half an address as the replacement', { replace: { dead: 'a', replacement: ':' } }, 'host:port'],
  ['a base beyond 2^53', { basedOn: 2 ** 60, remove: 'a' }, 'based_on is out of range'],
])('%s is refused', (_, request, message) => {
  const bytes = encode(request);
  expect(() => decodeChangeRequest(bytes)).toThrow(InvalidRequestError);
  expect(() => decodeChangeRequest(bytes)).toThrow(message);
});

test('arbitrary bytes are either decoded or rejected', () => {
  const seed = 20_261_125;
  const random = seededRandom(seed);
  const valid = encode({ basedOn: 7, replace: { dead: 'n1', replacement: 'h:4514' } });
  let refused = 0;
  for (let round = 0; round < 3_000; round++) {
    const bytes = Buffer.from(valid);
    for (let change = 0; change < 3; change++) {
      bytes[Math.floor(random.next() * bytes.length)] = Math.floor(random.next() * 256);
    }
    try {
      decodeChangeRequest(bytes);
    } catch (error) {
      if (!(error instanceof InvalidRequestError))
        throw new Error(`seed ${seed}`, { cause: error });
      refused++;
    }
  }
  expect(refused).toBeGreaterThan(1_000);
  expect(refused).toBeLessThan(3_000);
});

test('garbage and long requests are refused', () => {
  expect(() => decodeChangeRequest(Buffer.of(0x0f))).toThrow(InvalidRequestError);
  expect(() => decodeTransferRequest(Buffer.of(0x0f))).toThrow(InvalidRequestError);
  expect(() => decodeChangeRequest(Buffer.alloc(4097))).toThrow('4097 bytes; 4096 are allowed');
});

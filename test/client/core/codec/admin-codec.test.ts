import { expect, test } from 'vitest';
import { asLogIndex } from '../../../../base/brand.ts';
import * as wire from '../../../../protos/gen/admin.ts';
import { decodeMembersResponse } from '../../../../api/index.ts';
import { stubAdmin } from '../../../support/rpc/stub-admin.ts';

const id = '00000000000000a1';
const response = { clusterId: 'a'.repeat(32), leaderId: id };

test('a missing membership decodes as uncommitted', () => {
  const bytes = wire.MembersResponse.encode(response).finish();
  expect(decodeMembersResponse(bytes).membership).toEqual({
    index: 0,
    isCommitted: false,
    isJoint: false,
    transferTarget: undefined,
  });
});

test('an unknown standing is omitted', () => {
  const standing: number = 9;
  const bytes = wire.MembersResponse.encode({ ...response, members: [{ id, standing }] }).finish();
  expect(decodeMembersResponse(bytes).members[0]).not.toHaveProperty('standing');
});

test.each([
  ['not a cluster id', { ...response, clusterId: '' }],
  ['malformed node id: zz', { ...response, leaderId: 'zz' }],
  ['out of range', { ...response, lastIndex: 2 ** 60 }],
  ['malformed node id: yy', { ...response, members: [{ id: 'yy' }] }],
])('a malformed response is rejected: %s', (message, wrong) => {
  const bytes = wire.MembersResponse.encode(wrong).finish();
  expect(() => decodeMembersResponse(bytes)).toThrow(message);
});

test('an empty waitsFor decodes as undefined', async () => {
  const bytes = wire.ChangeMembershipResponse.encode({ nodeId: id }).finish();
  const change = { kind: 'remove', member: id } as const;
  const request = { change, basedOn: asLogIndex(0), force: false };
  expect(await stubAdmin(() => bytes).changeMembership(request)).toEqual({
    membershipIndex: 0,
    nodeId: id,
    waitsFor: undefined,
  });
});

test('a transfer response without a leader is rejected', async () => {
  await expect(stubAdmin(() => new Uint8Array()).transferLeadership(id)).rejects.toThrow(
    'malformed node id',
  );
});

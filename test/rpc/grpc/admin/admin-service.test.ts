import { expect, test } from 'vitest';
import { asLogIndex, asMonotonicMs, asNodeId } from '../../../../base/brand.ts';
import { AdminService } from '../../../../rpc/grpc/admin/admin-service.ts';
import { InvalidRequestError } from '../../../../api/errors.ts';
import { sentBy, stubAdmin } from '../../../support/rpc/stub-admin.ts';
import { FakeAdmin, sampleMembers } from '../fake-admin.ts';
import { FakeGateway, sampleStatus } from '../fake-gateway.ts';
import {
  decodeMembersResponse,
  decodeStatusResponse,
  encodeStatusRequest,
} from '../../../../api/index.ts';
import { overBytes } from '../../../support/rpc/over-bytes.ts';

const deadline = asMonotonicMs(1);
const garbage = Buffer.of(0x0f);

function setUp() {
  const gateway = new FakeGateway();
  const admin = new FakeAdmin();
  return { gateway, admin, service: overBytes(new AdminService({ gateway, admin })) };
}

test('the status of a node reaches the caller unchanged', () => {
  const { service } = setUp();
  expect(decodeStatusResponse(service.status(encodeStatusRequest()))).toEqual(sampleStatus);
});

test('the status carries the membership and the log position', () => {
  const { gateway, service } = setUp();
  const status = {
    ...sampleStatus,
    membership: sampleMembers.membership,
    members: sampleMembers.members,
    logBaseIndex: asLogIndex(0),
  };
  gateway.status = () => status;
  expect(decodeStatusResponse(service.status(encodeStatusRequest()))).toEqual(status);
});

test('details reach the caller unchanged, and only on request', () => {
  const history = {
    wallTimeMs: 1_700_000_000_000,
    events: [
      { timeMs: 1, kind: 'election', message: 'n1 leads in term 2' },
      { timeMs: 2, kind: 'admin', message: 'backup.stop done', actor: 'no token' },
    ],
    backupSavedAtMs: 3,
    rateRefusals: [{ database: 'shop', count: 5 }],
  };
  const latencyBuckets = [{ upToMs: 0.25, count: 7 }];
  const measurements = {
    totals: {
      reads: { requests: 2 ** 40, errors: 1, latencySumMs: 1.5, latencyBuckets },
      writes: { requests: 0, errors: 0, latencySumMs: 0, latencyBuckets: [] },
    },
    certificates: [{ setting: 'tls-cert', expiresAtMs: 4 }],
  };
  const service = overBytes(
    new AdminService({
      gateway: new FakeGateway(),
      history: () => history,
      measurements: () => measurements,
    }),
  );
  const ask = (details: boolean) =>
    decodeStatusResponse(service.status(encodeStatusRequest({ details })));
  expect(ask(true)).toEqual({ ...sampleStatus, details: { ...history, ...measurements } });
  expect(ask(false)).toEqual(sampleStatus);
});

test('garbage is an invalid request', () => {
  const { service, admin } = setUp();
  expect(() => service.status(garbage)).toThrow(InvalidRequestError);
  expect(() => service.members(garbage)).toThrow(InvalidRequestError);
  expect(() => service.changeMembership(garbage, deadline)).toThrow(InvalidRequestError);
  expect(() => service.transferLeadership(garbage, deadline)).toThrow(InvalidRequestError);
  expect(admin.changes).toEqual([]);
  expect(admin.transfers).toEqual([]);
});

test('a long status request with many fields is refused without being decoded', () => {
  const { service } = setUp();
  expect(() => service.status(Buffer.alloc(1_000_000, Buffer.from([0x32, 0x00])))).toThrow(
    'The request has too many fields.',
  );
});

test("the leader's view of the members reaches the caller unchanged", () => {
  const { service } = setUp();
  expect(decodeMembersResponse(service.members(new Uint8Array()))).toEqual(sampleMembers);
});

test('a change reaches the leader, and its result reaches the caller', async () => {
  const { service, admin } = setUp();
  const request = {
    change: { kind: 'remove', member: 'n3' },
    basedOn: asLogIndex(0),
    force: false,
  } as const;
  const response = await stubAdmin((sent) =>
    service.changeMembership(sent, deadline),
  ).changeMembership(request);
  expect(response).toEqual(admin.changeResult);
  expect(admin.changes).toEqual([request]);
});

test('a leadership transfer returns the new leader', async () => {
  const { service, admin } = setUp();
  const response = await stubAdmin((sent) =>
    service.transferLeadership(sent, deadline),
  ).transferLeadership('n2');
  expect(response).toBe(asNodeId('00000000000000a2'));
  expect(admin.transfers).toEqual(['n2']);
});

test('a node without an admin port rejects membership requests', async () => {
  const service = overBytes(new AdminService({ gateway: new FakeGateway() }));
  expect(() => service.members(new Uint8Array())).toThrow('does not accept membership requests');
  await expect(
    service.transferLeadership(
      sentBy((client) => client.transferLeadership('n2')),
      deadline,
    ),
  ).rejects.toMatchObject({ code: 'NOT_LEADER' });
});

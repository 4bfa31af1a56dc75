import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { InvalidRequestError, LimitExceededError } from '../../../api/errors.ts';
import type { NodeStatus, PlacementRequest } from '../../../api/index.ts';
import { asLogIndex } from '../../../base/brand.ts';
import { sentBy, stubAdmin } from '../../support/rpc/stub-admin.ts';
import { sampleStatus } from '../grpc/fake-gateway.ts';
import { decodeStatusResponse, encodeStatus, adminMethods } from '../../../api/index.ts';
import * as codec from '../../../rpc/codec/admin-codec.ts';
import { fromBytes } from '../../support/rpc/over-bytes.ts';
import { encodeResponse } from '../../../rpc/codec/messages.ts';

const decodePlacementRequest = fromBytes(adminMethods.SetPlacement, codec.decodePlacementRequest);

const send = (request: PlacementRequest) =>
  decodePlacementRequest(sentBy((client) => client.setPlacement(request)));
const placement = { leaderRegions: ['us', 'eu'], readLeaseRegions: ['asia'] };
const index = asLogIndex(7);

test('a request keeps absent and empty lists apart', async () => {
  const list = fc.array(fc.stringMatching(/^[a-z0-9-]{1,63}$/), { maxLength: 32 });
  const lists = fc.record({ leaderRegions: list, readLeaseRegions: list }, { requiredKeys: [] });
  await fc.assert(
    fc.property(lists, fc.boolean(), (given, force) => {
      expect(send({ ...given, force, basedOn: index })).toEqual({
        change: { kind: 'setPlacement', ...given },
        force,
        basedOn: index,
      });
    }),
    { seed: 1, numRuns: 30, examples: [[{ leaderRegions: [] }, false]] },
  );
});

test('a list has up to 32 regions', () => {
  const list = Array.from({ length: 32 }, () => 'a'.repeat(63));
  const lists = { leaderRegions: list };
  expect(send(lists).change).toMatchObject(lists);
  expect(() => send({ leaderRegions: [...list, 'a'] })).toThrow(LimitExceededError);
});

test('names are trimmed and put in lower case', () => {
  expect(send({ leaderRegions: [' US-East\r\n'] }).change.leaderRegions).toEqual(['us-east']);
});

test.each(['', 'us,eu', 'us east', 'münchen', 'a'.repeat(64)])('%j is no region', (name) => {
  expect(() => send({ readLeaseRegions: [name] })).toThrow(InvalidRequestError);
});

test('a response without a placement has two empty lists', async () => {
  const receive = (sent?: typeof placement) =>
    stubAdmin(() =>
      encodeResponse(adminMethods.SetPlacement, { membershipIndex: index, placement: sent }),
    ).setPlacement({});
  expect(await receive(placement)).toEqual({ membershipIndex: index, placement });
  expect((await receive()).placement).toEqual({ leaderRegions: [], readLeaseRegions: [] });
});

test('the fields of regions in a status round-trip', () => {
  const location = { region: 'us', zone: 'a', holdsReadLease: true };
  const added = {
    ...location,
    electionTimeoutMs: 1000,
    membership: { index, isCommitted: true, isJoint: false, transferTarget: undefined, placement },
    members: sampleStatus.members.map((member, at) =>
      Object.assign({ ...location, isReplica: true, roundTripMs: at * 90.125 }, member),
    ),
  } satisfies Partial<NodeStatus>;
  expect(decodeStatusResponse(encodeStatus({ ...sampleStatus, ...added }))).toMatchObject(added);
  const [plain] = decodeStatusResponse(encodeStatus(sampleStatus)).members;
  expect(plain).not.toHaveProperty('roundTripMs');
});

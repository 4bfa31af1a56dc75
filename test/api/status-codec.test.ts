import { expect, test } from 'vitest';
import { StatusResponse } from '../../protos/gen/admin.ts';
import { decodeStatusResponse } from '../../api/index.ts';

const node = { nodeId: '00000000000000a1', role: 2 };

test('a status without cluster, leader or members decodes', () => {
  const status = decodeStatusResponse(StatusResponse.encode(node).finish());
  expect(status).toMatchObject({
    clusterId: undefined,
    leaderId: undefined,
    members: [],
    role: 'preCandidate',
  });
});

test('divergence round-trips, and defaults to empty', () => {
  const fence = { index: 256, hash: 'aa', quorumHash: 'bb' };
  const sent = { fence, comparedIndex: 512, uncomparedCount: 1, diverged: ['00000000000000a2'] };
  const encoded = StatusResponse.encode({ ...node, divergence: sent }).finish();
  expect(decodeStatusResponse(encoded).divergence).toEqual(sent);
  expect(decodeStatusResponse(StatusResponse.encode(node).finish()).divergence).toEqual({
    fence: undefined,
    comparedIndex: 0,
    uncomparedCount: 0,
    diverged: [],
  });
});

test.each([
  [
    { skewMs: -5, off: false },
    { kind: 'right', skewMs: -5 },
  ],
  [
    { skewMs: 86_400_000, off: true },
    { kind: 'off', skewMs: 86_400_000 },
  ],
  [{ disputedSpreadMs: 60_000 }, { kind: 'disputed', spreadMs: 60_000 }],
  [undefined, { kind: 'unknown' }],
])('the clock %j decodes as %j', (wallClock, clock) => {
  const response = wallClock === undefined ? node : { ...node, wallClock };
  expect(decodeStatusResponse(StatusResponse.encode(response).finish()).clock).toEqual(clock);
});

test.each([
  ['a clock beyond 2^53', { ...node, wallClock: { skewMs: -(2 ** 60) } }, 'out of range'],
  ['a malformed node id', { ...node, nodeId: 'zz' }, 'malformed node id'],
  ['an unknown role', { ...node, role: 0 }, 'unknown role'],
  ['a term beyond 2^53', { ...node, term: 2 ** 60 }, 'out of range'],
])('a response with %s is rejected', (_name, response, message) => {
  expect(() => decodeStatusResponse(StatusResponse.encode(response).finish())).toThrow(message);
});

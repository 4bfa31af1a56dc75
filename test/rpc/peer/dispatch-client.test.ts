import { beforeEach, expect, test } from 'vitest';
import { asClusterId, asLogIndex, asNodeId } from '../../../base/brand.ts';
import { RemoteDispatch } from '../../../rpc/peer/dispatch-client.ts';
import {
  decodeDispatch,
  encodeDispatchEvents,
  encodeDispatchHandshake,
} from '../../../rpc/peer/codec/dispatch-codec.ts';
import type { DispatchEvent, DispatchRequest } from '../../../service/index.ts';
import type { StreamHandlers } from '../../../rpc/peer/channel.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const handshake = {
  protocol: 1,
  maxClusterVersion: 6,
  clusterId: asClusterId('0123456789abcdef0123456789abcdef'),
  from: asNodeId('00000000000000a1'),
  to: asNodeId('00000000000000a2'),
  incarnation: 3,
  electionTimeoutMs: 500,
  peerAddress: 'h:1',
  startedAtMs: 5,
};
const requests: readonly DispatchRequest[] = [
  { kind: 'start', consumer: 1, slot: 7, topic: 'a', claimMs: 1000, held: [Uint8Array.of(1)] },
  { kind: 'grant', consumer: 1, count: 10 },
  { kind: 'extend', request: 2, slot: 7, deliveries: [Uint8Array.of(2)] },
  {
    kind: 'extend',
    request: 3,
    slot: 7,
    deliveries: [],
    inspection: { topics: ['', 'a'], deliveries: [Uint8Array.of(2)] },
  },
  { kind: 'giveBack', consumer: 1, deliveries: [Uint8Array.of(3)] },
  { kind: 'end', consumer: 1, given: [Uint8Array.of(4)], isMoving: true },
];

let clock: ManualClock;
let sent: Uint8Array[];
let delivered: DispatchEvent[];
let ends: number;
let isOpen: boolean;
let handlers: StreamHandlers;
let link: RemoteDispatch;

beforeEach(() => {
  clock = new ManualClock();
  [sent, delivered, ends, isOpen] = [[], [], 0, true];
  link = new RemoteDispatch(encodeDispatchHandshake(handshake), {
    clock,
    handlers: { onEvent: (event) => delivered.push(event), onEnd: () => (ends += 1) },
    dial: (given) => {
      handlers = given;
      return { write: (bytes) => sent.push(bytes), close: () => (isOpen = false) };
    },
  });
});

test('the link sends its handshake, then the queued requests in one ordered batch once accepted', async () => {
  link.send(requests.slice(0, 1));
  link.send(requests.slice(1));
  await clock.run();
  expect(sent.map((bytes) => decodeDispatch(bytes))).toEqual([{ kind: 'handshake', handshake }]);
  handlers.onMessage(encodeDispatchEvents([]));
  expect(sent.slice(1).map((bytes) => decodeDispatch(bytes))).toEqual([
    { kind: 'requests', requests },
  ]);
});

test("the link delivers the leader's events", () => {
  handlers.onMessage(encodeDispatchEvents([]));
  const events: readonly DispatchEvent[] = [
    { kind: 'handOut', consumer: 1, deliveries: [Uint8Array.of(1)], appliedIndex: asLogIndex(9) },
    { kind: 'extended', request: 2, failed: [0] },
    {
      kind: 'extended',
      request: 3,
      failed: [],
      activity: { withConsumer: [0], withoutConsumer: [1], running: [0], due: [], delayed: [] },
    },
  ];
  handlers.onMessage(encodeDispatchEvents(events));
  expect(delivered).toEqual(events);
});

test('the link ends once, and ignores later callbacks', () => {
  handlers.onEnd({ kind: 'lost', reason: 'first' });
  handlers.onEnd({ kind: 'lost', reason: 'x' });
  handlers.onMessage(Buffer.of(0xff));
  expect([ends, isOpen]).toEqual([1, false]);
});

test('a malformed message ends the link', () => {
  handlers.onMessage(encodeDispatchEvents([]));
  handlers.onMessage(Buffer.of(0xff));
  expect([ends, isOpen]).toEqual([1, false]);
});

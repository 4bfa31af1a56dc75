import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { PeerProtocolError, PeerRefusedError } from '../../../api/peer-errors.ts';
import type { KvorumError } from '../../../base/errors.ts';
import { ProbeRequest } from '../../../protos/gen/raft.ts';
import type { Location } from '../../../raft/index.ts';
import type { DialPeer } from '../../../rpc/peer/channel.ts';
import { decodeProbe, RoundTrips } from '../../../rpc/peer/round-trips.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { identity, makePeerService, nodeId } from '../../support/rpc/peer-nodes.ts';

const [me, peer] = [nodeId(1), nodeId(2)];

/** Connects this node to the service of `peer`, whose responses take `link.delayMs`. */
function setUp() {
  const clock = new ManualClock();
  const link = { delayMs: 90, isRefused: false, dials: 0, open: 0, break: (): void => undefined };
  const announced: [string, Location][] = [];
  const service = makePeerService({
    id: peer,
    cluster: {
      isRemoved: () => link.isRefused,
      onLocation: (from, location) => void announced.push([from, location]),
    },
    service: { clock },
  });
  const dialPeer: DialPeer = () => (handlers) => {
    link.dials += 1;
    link.open += 1;
    let isOpen = true;
    const close = (): void => {
      if (isOpen) link.open -= 1;
      isOpen = false;
    };
    const end = (error?: KvorumError): void => {
      close();
      handlers.onEnd({ kind: error instanceof PeerRefusedError ? 'refused' : 'lost', reason: '' });
    };
    const later = (action: () => void): void =>
      void clock.after(link.delayMs, () => (isOpen ? action() : undefined));
    link.break = end;
    const session = service.probe({
      write: (bytes) => later(() => handlers.onMessage(bytes)),
      end: (error) => later(() => end(error)),
    });
    return { write: (bytes) => void session.onMessage(bytes), close };
  };
  const roundTrips = new RoundTrips(
    identity(me),
    { region: 'us', zone: 'a' },
    { clock, dialPeer, addressOf: () => 'h:1' },
  );
  const measure = async (seconds: number): Promise<number | undefined> => {
    for (let done = 0; done < seconds; done += 1) {
      roundTrips.measure([peer]);
      await clock.advance(1000);
    }
    return roundTrips.of(peer);
  };
  return { link, announced, service, roundTrips, measure };
}

test('one stream measures the round trip and announces the location', async () => {
  const { link, announced, measure } = setUp();
  expect(await measure(1)).toBe(90);
  expect(announced).toEqual([[me, { region: 'us', zone: 'a' }]]);
  await measure(3);
  expect([link.dials, announced.length]).toEqual([1, 4]);
});

test('a stall does not show, and a lasting change does', async () => {
  const { link, measure } = setUp();
  await measure(1);
  link.delayMs = 700;
  expect(await measure(9)).toBe(90);
  expect(await measure(1)).toBe(700);
});

test('a peer that is down or silent has no round trip until it responds again', async () => {
  const { link, roundTrips, measure } = setUp();
  await measure(1);
  link.break();
  expect(roundTrips.of(peer)).toBeUndefined();
  expect(await measure(1)).toBe(90);
  link.delayMs = 8000;
  expect(await measure(6)).toBeUndefined();
  link.delayMs = 20;
  expect(await measure(6)).toBe(20);
  expect([link.open, link.dials]).toEqual([1, 2]);
});

test('a refused node retries slowly, and announces nothing', async () => {
  const { link, announced, measure } = setUp();
  link.isRefused = true;
  expect(await measure(20)).toBeUndefined();
  expect([link.dials, announced]).toEqual([2, []]);
});

test('a peer that is no longer named is forgotten', async () => {
  const { link, roundTrips, measure } = setUp();
  await measure(1);
  roundTrips.measure([]);
  expect([roundTrips.of(peer), link.open]).toEqual([undefined, 0]);
});

test('a ping before the handshake ends the stream', () => {
  const { service, announced } = setUp();
  const ends: KvorumError[] = [];
  const session = service.probe({ write: () => undefined, end: (error) => void ends.push(error) });
  void session.onMessage(ProbeRequest.encode({ ping: { region: 'us' } }).finish());
  expect([ends, announced]).toEqual([[expect.any(PeerProtocolError)], []]);
});

const decode = (ping: Location): unknown => decodeProbe(ProbeRequest.encode({ ping }).finish());

test('a ping has no location, or a valid one', () => {
  expect(decode({})).toStrictEqual({ kind: 'ping', location: {} });
  expect(() => decode({ region: 'US' })).toThrow(PeerProtocolError);
  expect(() => decode({ zone: 'a'.repeat(64) })).toThrow(PeerProtocolError);
});

const isHandled = (bytes: Uint8Array): boolean => {
  try {
    return decodeProbe(bytes).kind === 'ping';
  } catch (error) {
    return error instanceof PeerProtocolError;
  }
};

test('any other bytes are decoded, or rejected as a protocol error', async () => {
  await expect(
    fc.assert(fc.property(fc.uint8Array(), isHandled), { seed: 1 }),
  ).resolves.toBeUndefined();
});

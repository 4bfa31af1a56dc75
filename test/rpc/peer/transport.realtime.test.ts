import { afterEach, describe, expect, onTestFinished, test } from 'vitest';
import { asLogIndex, asTerm, asWallMs } from '../../../base/brand.ts';
import type { NodeId } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { Link, LinkState, noLinkFaults } from '../../../tools/launcher/index.ts';
import { defaultCoreConfig } from '../../../raft/core/config.ts';
import type { Envelope, RaftMessage } from '../../../raft/core/message.ts';
import type { PeerIdentity } from '../../../rpc/peer/handshake.ts';
import type { PeerAddresses } from '../../../rpc/peer/transport.ts';
import { PeerTransport } from '../../../rpc/peer/transport.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import {
  Arrivals,
  at,
  clusterA,
  clusterB,
  dialPeer,
  envelope,
  fixedRandom,
  identity,
  LineLogger,
  nodeId,
  startPeer,
  systemClock,
} from '../../support/rpc/peer-nodes.ts';

const [one, two] = [nodeId(1), nodeId(2)];
const toClose: { close(): void }[] = [];
afterEach(() => {
  for (const item of toClose.splice(0)) item.close();
});

function open(
  peers: PeerAddresses,
  options: PeerIdentity = identity(one),
  clock: Clock = systemClock,
) {
  const logger = new LineLogger();
  const unreachable = new Arrivals<NodeId>();
  const transport = new PeerTransport(options, {
    dialPeer,
    clock,
    random: fixedRandom,
    logger,
    onUnreachable: (peer) => unreachable.push(peer),
  });
  transport.setPeers(peers);
  toClose.push(transport);
  /** Resolves when both lanes are connected. */
  const connected = async (): Promise<void> => {
    while (logger.lines.filter((line) => line.includes('connected to peer')).length < 2) {
      await new Promise((resolve) => setImmediate(resolve));
    }
  };
  return { transport, logger, unreachable, connected };
}

async function receiver(id: NodeId, port = 0) {
  const arrivals = new Arrivals<Envelope>();
  const server = await startPeer({
    id,
    port,
    cluster: {
      receive: (_from, envelopes) => {
        arrivals.push(...envelopes);
        return undefined;
      },
    },
  });
  toClose.push(server);
  return { server, arrivals };
}

const read = (requestId: number): RaftMessage => ({ kind: 'readIndexRequest', requestId });

function append(start: number, count: number, command?: Uint8Array): RaftMessage {
  const entries = Array.from({ length: count }, (_, offset) => ({
    index: asLogIndex(start + offset),
    term: asTerm(3),
    kind: 'normal' as const,
    stampedAt: asWallMs(1),
    command: command ?? new Uint8Array(130).fill(offset),
    crc: offset,
  }));
  return {
    kind: 'append',
    prev: { index: asLogIndex(start - 1), term: asTerm(3) },
    entries,
    commitIndex: asLogIndex(0),
    round: 1,
  };
}

test('messages arrive in order on each lane, with their route', async () => {
  const { server, arrivals } = await receiver(two);
  const { transport, connected } = open(at(two, server.port));
  await connected();
  const appends = Array.from({ length: 50 }, (_, n) => envelope(one, two, append(1 + n * 16, 16)));
  const reads = Array.from({ length: 50 }, (_, n) => envelope(one, two, read(n)));
  transport.send([...appends, ...reads]);
  const items = await arrivals.atLeast(100);
  expect(items.filter(({ message }) => message.kind === 'append')).toEqual(appends);
  expect(items.filter(({ message }) => message.kind !== 'append')).toEqual(reads);
});

test('three nodes talk to each other in all directions', async () => {
  const ids = [nodeId(1), nodeId(2), nodeId(3)];
  const nodes = await Promise.all(ids.map(async (id) => ({ id, ...(await receiver(id)) })));
  for (const { id } of nodes) {
    const peers = nodes.filter((other) => other.id !== id);
    const { transport } = open(
      new Map(peers.map((peer) => [peer.id, `127.0.0.1:${peer.server.port}`])),
      identity(id),
    );
    transport.send(peers.map((peer) => envelope(id, peer.id, read(1))));
  }
  for (const { id, arrivals } of nodes) {
    const items = await arrivals.atLeast(2);
    const others = ids.filter((other) => other !== id);
    expect(items.map(({ from }) => from).toSorted()).toEqual(others);
    expect(items.every(({ to }) => to === id)).toBe(true);
  }
});

test('a disconnected peer is reported, and reconnected when it returns', async () => {
  const { server } = await receiver(two);
  const { transport, unreachable, logger, connected } = open(at(two, server.port));
  await connected();
  server.close();
  expect(await unreachable.atLeast(1)).toEqual([two]);
  transport.send([envelope(one, two, append(1, 1))]);
  const start = systemClock.monotonic();
  const { arrivals } = await receiver(two, server.port);
  while (arrivals.items.length === 0) {
    transport.send([envelope(one, two, read(7))]);
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect(arrivals.items[0]?.message).toEqual(read(7));
  expect(systemClock.monotonic() - start).toBeLessThan(600);
  expect(logger.lines.join()).toContain('lost the connection to peer');
});

test('a member is reached at its announced address if it moved, and at its configured one if the announcement is wrong', async () => {
  const [first, second] = [await receiver(two), await receiver(nodeId(3))];
  const gone = await receiver(nodeId(4));
  gone.server.close();
  const nowhere = `127.0.0.1:${gone.server.port}`;
  const { transport } = open(
    new Map([
      [two, nowhere],
      [nodeId(3), `127.0.0.1:${second.server.port}`],
    ]),
  );
  transport.recordHandshake(two, `127.0.0.1:${first.server.port}`);
  transport.recordHandshake(nodeId(3), nowhere);
  expect(transport.addressOf(two)).toBe(nowhere);
  transport.send([envelope(one, two, read(1)), envelope(one, nodeId(3), read(2))]);
  expect(await first.arrivals.atLeast(1)).toMatchObject([{ message: read(1) }]);
  expect(await second.arrivals.atLeast(1)).toMatchObject([{ message: read(2) }]);
  // The other streams to these peers use the same addresses.
  expect(transport.addressOf(two)).toBe(`127.0.0.1:${first.server.port}`);
  expect(transport.addressOf(nodeId(3))).toBe(`127.0.0.1:${second.server.port}`);
  expect(transport.addressOf(nodeId(4))).toBeUndefined();
  // The configured address is still dialed, despite the announcement.
  second.server.close();
  const { arrivals } = await receiver(nodeId(3), second.server.port);
  while (arrivals.items.length === 0) {
    transport.send([envelope(one, nodeId(3), read(7))]);
    await new Promise((resolve) => setImmediate(resolve));
  }
});

test('links to a non-member stay open until a minute after its last message', async () => {
  const clock = new ManualClock();
  const { transport } = open(new Map(), identity(one), clock);
  transport.recordHandshake(two, '127.0.0.1:1');
  for (let minutes = 0; minutes < 3; minutes += 1) {
    await clock.advance(59_000);
    transport.recordActivity(two);
  }
  expect(transport.addressOf(two)).toBe('127.0.0.1:1');
  await clock.advance(60_001);
  expect(transport.addressOf(two)).toBeUndefined();
  // It may have been elected meanwhile, and then needs responses.
  transport.recordActivity(two);
  expect(transport.addressOf(two)).toBe('127.0.0.1:1');
  transport.recordActivity(nodeId(3));
  expect(transport.addressOf(nodeId(3))).toBeUndefined();
});

type Change = { readonly self?: Partial<PeerIdentity>; readonly peer?: NodeId };

test.each([
  [
    'of another cluster',
    { self: { clusterId: clusterB } },
    `belongs to cluster ${clusterA}, the caller to`,
  ],
  ['that dials the wrong node', { peer: nodeId(5) }, `this node is ${two}, the caller wants`],
] as const satisfies readonly (readonly [string, Change, string])[])(
  'a node %s is refused and logs why',
  async (_, change: Change, expected) => {
    const { server, arrivals } = await receiver(two);
    const peer = change.peer ?? two;
    const { transport, logger } = open(at(peer, server.port), { ...identity(one), ...change.self });
    transport.send([envelope(one, peer, read(1))]);
    await logger.line(expected);
    expect(logger.lines.find((line) => line.includes(expected))).toMatch(
      /^error peer refuses to talk/,
    );
    expect(arrivals.items).toEqual([]);
  },
);

test('a peer that is not a member yet is redialed promptly', async () => {
  let member = false;
  const arrivals = new Arrivals<Envelope>();
  const cluster = {
    clusterId: clusterA,
    electionTimeoutMs: 500,
    clusterVersion: () => 6,
    isRemoved: () => false,
    onContact: () => undefined,
    watchWrite: () => undefined,
    join: async () => await Promise.resolve({ kind: 'redirect' as const, leader: 'h:9' }),
    receive: (_from: NodeId, envelopes: readonly Envelope[]) => {
      arrivals.push(...envelopes);
      return undefined;
    },
    propose: async () => await Promise.resolve({ kind: 'unknown' as const }),
    logEnd: async () => await Promise.resolve(undefined),
    offerSnapshot: async () => await Promise.resolve({ kind: 'held' as const }),
  };
  const service = { cluster: () => (member ? cluster : undefined) };
  const server = await startPeer({ id: two, cluster, service });
  toClose.push(server);
  const { transport, logger } = open(at(two, server.port));
  transport.send([envelope(one, two, read(1))]);
  await logger.line('this node is not a member yet');
  member = true;
  expect(await arrivals.atLeast(1)).toHaveLength(1);
});

test('a paused receiver applies backpressure to the sender, whose queue stays bounded', async () => {
  const arrivals = new Arrivals<Envelope>();
  const gate = new Arrivals<true>();
  const pause = gate.atLeast(1).then(() => undefined);
  const server = await startPeer({
    id: two,
    cluster: {
      receive: (_from, envelopes) => {
        arrivals.push(...envelopes);
        return pause;
      },
    },
  });
  toClose.push(server);
  const { transport, unreachable, connected } = open(at(two, server.port));
  await connected();
  const large = append(1, 4000);
  let sent = 0;
  while (unreachable.items.length === 0 && sent < 500) {
    transport.send([envelope(one, two, large)]);
    sent += 1;
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect(unreachable.items).toEqual([two]);
  // The window and the queue have 32 MiB each, and a message has about 0.7 MiB.
  expect(sent).toBeLessThan(120);
  expect(arrivals.items.length).toBeLessThanOrEqual(2);
  gate.push(true);
  await arrivals.atLeast(10);
});

/** Connects, then lets nothing come back. The clock stands still, so that no keepalive gives up. */
async function openOneWay() {
  const { server, arrivals } = await receiver(two);
  const back = new LinkState();
  const link = await Link.open({ target: server.port, forward: new LinkState(), back });
  onTestFinished(async () => await link.close());
  const opened = open(at(two, link.port), identity(one), new ManualClock());
  await opened.connected();
  back.faults = { ...noLinkFaults, isBlocked: true };
  return { ...opened, arrivals };
}

function sizedAppends(count: number, bytes: number): Envelope[] {
  const command = new Uint8Array(bytes);
  return Array.from({ length: count }, (_, n) => envelope(one, two, append(n + 1, 1, command)));
}

describe('before the first acknowledgement or flow-control credit', () => {
  const { inflightMessagesMax, inflightBytesMax, appendBytesMax } = defaultCoreConfig;
  const largeCount = inflightBytesMax / appendBytesMax;

  test.each([
    ['bytes', largeCount, appendBytesMax],
    ['messages', inflightMessagesMax, 100],
  ])("the core's whole window of %s arrives", async (_, count, bytes) => {
    const { transport, arrivals, unreachable } = await openOneWay();
    transport.send(sizedAppends(count, bytes));
    expect(await arrivals.atLeast(count)).toHaveLength(count);
    expect(unreachable.items).toEqual([]);
  });

  test('a heartbeat passes the appends that wait for credit (R-8)', async () => {
    const { transport, arrivals } = await openOneWay();
    transport.send(sizedAppends(largeCount, appendBytesMax));
    await arrivals.atLeast(largeCount);
    transport.send(sizedAppends(1.5 * largeCount, appendBytesMax));
    await arrivals.atLeast(2 * largeCount - 2);
    const heartbeat = { commitIndex: asLogIndex(0), round: 1, leaseHeld: true, echo: undefined };
    transport.send([envelope(one, two, { kind: 'heartbeat', ...heartbeat })]);
    for (let count = 1; (await arrivals.atLeast(count))[count - 1]?.message.kind === 'append';) {
      count += 1;
    }
    expect(arrivals.items.length).toBeLessThanOrEqual(2 * largeCount + 1);
  });
});

test('a peer is reached at its new address after setPeers', async () => {
  const [before, after] = [await receiver(two), await receiver(two)];
  const { transport, connected } = open(at(two, before.server.port));
  await connected();
  transport.setPeers(at(two, after.server.port));
  while (after.arrivals.items.length === 0) {
    transport.send([envelope(one, two, read(1))]);
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect(before.arrivals.items).toEqual([]);
});

test('a removed peer stays reachable for a grace period (M-6)', async () => {
  const clock = new ManualClock();
  const { server, arrivals } = await receiver(two);
  const { transport, connected } = open(at(two, server.port), identity(one), clock);
  await connected();
  transport.setPeers(new Map());
  transport.send([envelope(one, two, read(1))]);
  await arrivals.atLeast(1);
  expect(transport.isConnected(two)).toBe(true);
  await clock.advance(5001);
  expect(transport.isConnected(two)).toBe(false);
});

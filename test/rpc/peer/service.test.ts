import { describe, expect, test } from 'vitest';
import { asTerm, asWallMs } from '../../../base/brand.ts';
import type { KvorumError } from '../../../base/errors.ts';
import * as wire from '../../../protos/gen/raft.ts';
import type { Envelope, Membership, RaftMessage } from '../../../raft/index.ts';
import {
  decodeForwardOutcomes,
  encodeForwardCommands,
  encodeForwardHandshake,
} from '../../../rpc/peer/codec/forward-codec.ts';
import type { Handshake } from '../../../rpc/peer/handshake.ts';
import {
  PeerProtocolError,
  PeerRefusedError,
  PeerUnreachableError,
} from '../../../api/peer-errors.ts';
import { PeerService } from '../../../rpc/peer/service.ts';
import type {
  ClusterDecision,
  LocalCluster,
  PeerServiceDeps,
  StreamSession,
} from '../../../rpc/peer/ports.ts';
import type { PeerStarts } from '../../../storage/index.ts';
import {
  encodeExchangeHandshake,
  encodeExchangeMessages,
} from '../../../rpc/peer/codec/raft-codec.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import {
  clusterA,
  clusterB,
  envelope,
  LineLogger,
  membershipCodec,
  nodeId,
} from '../../support/rpc/peer-nodes.ts';

const [me, peer] = [nodeId(2), nodeId(1)];
const handshake: Handshake = {
  protocol: 1,
  maxClusterVersion: 6,
  clusterId: clusterA,
  from: peer,
  to: me,
  incarnation: 1,
  electionTimeoutMs: 500,
  peerAddress: 'h:1',
  startedAtMs: 1,
};
const hello = encodeExchangeHandshake(handshake);
const read: RaftMessage = { kind: 'readIndexRequest', requestId: 7 };
const message = encodeExchangeMessages([envelope(peer, me, read)]);

/** The caller's start is already recorded, so its handshake needs no disk write. */
const knownStarts = new Map([[peer, { incarnation: 1, startedAtMs: 1, isRolledBack: false }]]);

/** Creates the service of a member of cluster A. */
function setUp(change: Partial<PeerServiceDeps> = {}, part: Partial<LocalCluster> = {}) {
  const clock = new ManualClock();
  const logger = new LineLogger();
  const received: Envelope[] = [];
  const cluster: LocalCluster = {
    clusterId: clusterA,
    electionTimeoutMs: 500,
    clusterVersion: () => 6,
    isRemoved: (id) => id === nodeId(9),
    onContact: () => undefined,
    watchWrite: () => undefined,
    join: async () => await Promise.resolve({ kind: 'redirect', leader: 'h:9' }),
    receive: (_from, envelopes) => void received.push(...envelopes),
    propose: async () => await Promise.resolve({ kind: 'unknown' }),
    logEnd: async () => await Promise.resolve(undefined),
    offerSnapshot: async () => await Promise.resolve({ kind: 'held' as const }),
    ...part,
  };
  const service = new PeerService(
    {
      nodeId: me,
      name: 'n2',
      grpcAddress: '127.0.0.1:4523',
      maxClusterVersion: 6,
      electionTimeoutMs: 500,
    },
    {
      clock,
      logger,
      membershipCodec,
      cluster: () => cluster,
      clusterId: () => clusterA,
      starts: knownStarts,
      storeStarts: async () => await Promise.resolve(),
      adopt: async () => await Promise.resolve(),
      ...change,
    },
  );
  return { clock, logger, received, service };
}

/** Records a stream's responses and how it ended. */
class Sink {
  readonly written: Uint8Array[] = [];
  readonly ends: KvorumError[] = [];
  readonly write = (bytes: Uint8Array): void => void this.written.push(bytes);
  readonly end = (error: KvorumError): void => void this.ends.push(error);
}

function feed(session: StreamSession, ...messages: readonly Uint8Array[]): void {
  for (const bytes of messages) void session.onMessage(bytes);
}

describe('an Exchange stream', () => {
  test('is accepted after its handshake, then delivers messages with their route', () => {
    const { service, received } = setUp();
    const sink = new Sink();
    const session = service.exchange(sink);
    feed(session, hello);
    expect(sink.written).toHaveLength(1);
    expect(session.isAdmitted).toBe(true);
    feed(session, message);
    expect(received).toEqual([envelope(peer, me, read)]);
    expect(sink.ends).toEqual([]);
  });

  test('pauses for as long as the node requests', async () => {
    const pause = Promise.resolve();
    const { service } = setUp({}, { receive: () => pause });
    const session = service.exchange(new Sink());
    expect(session.onMessage(hello)).toBe(undefined);
    expect(session.onMessage(message)).toBe(pause);
    await pause;
  });

  test.each([
    ['a message before the handshake', [message], 'expected a handshake'],
    ['a second handshake', [hello, hello], 'received a second handshake'],
    ['garbage', [Buffer.alloc(20, 0xff)], 'the message cannot be decoded'],
    ['garbage after the handshake', [hello, Buffer.alloc(9, 0xff)], 'cannot be decoded'],
    ['nothing', [new Uint8Array(0)], 'the Exchange message is empty'],
    ['a first message of 1025 bytes', [Buffer.alloc(1025)], 'a message of 1025 bytes from an'],
  ])('is ended by %s, without affecting the node', (_name, messages, reason) => {
    const { service, received, logger } = setUp();
    const sink = new Sink();
    const session = service.exchange(sink);
    feed(session, ...messages);
    expect(sink.ends).toEqual([expect.any(PeerProtocolError)]);
    expect(sink.ends[0]?.message).toContain(reason);
    expect(logger.lines).toEqual([expect.stringMatching(/^warn refused a stream from a peer/)]);
    expect(received).toEqual([]);
  });

  test.each([
    ['another cluster', { clusterId: clusterB }, 'belongs to cluster'],
    ['another recipient', { to: nodeId(3) }, `this node is ${me}, the caller wants`],
    ['a removed node', { from: nodeId(9) }, 'was removed from cluster'],
    ['this node itself', { from: me }, 'which is this node'],
    ['another protocol', { protocol: 2 }, 'this node speaks protocol 1, the caller 2'],
  ])(
    'with a handshake for %s is refused with a reason that names both sides',
    (_name, change, reason) => {
      const { service } = setUp();
      const sink = new Sink();
      const session = service.exchange(sink);
      feed(session, encodeExchangeHandshake({ ...handshake, ...change }));
      expect(session.isAdmitted).toBe(false);
      expect(sink.written).toEqual([]);
      expect(sink.ends).toEqual([expect.any(PeerRefusedError)]);
      expect(sink.ends[0]?.message).toContain(reason);
    },
  );

  test('that is meant for another member is logged once a minute', async () => {
    const { service, logger, clock } = setUp();
    const misdirected = encodeExchangeHandshake({ ...handshake, to: nodeId(3) });
    for (let attempt = 0; attempt < 150; attempt += 1) {
      feed(service.exchange(new Sink()), misdirected);
      await clock.advance(500);
    }
    expect(logger.lines).toHaveLength(2);
  });

  test('fails with a retryable error, and logs nothing, while this node is not a member', () => {
    const { service, logger } = setUp({ cluster: () => undefined });
    const sink = new Sink();
    feed(service.exchange(sink), hello);
    expect(sink.ends).toEqual([expect.any(PeerUnreachableError)]);
    expect(logger.lines).toEqual([]);
  });

  test("is accepted only after its peer's start is stored", async () => {
    const stored: PeerStarts[] = [];
    const { service } = setUp({
      storeStarts: async (starts) => {
        await Promise.resolve();
        stored.push(starts);
      },
    });
    const [first, second] = [new Sink(), new Sink()];
    const later = encodeExchangeHandshake({ ...handshake, incarnation: 2, startedAtMs: 9 });
    const session = service.exchange(first);
    const accepted = [session, service.exchange(second)].map((each) => each.onMessage(later));
    expect([...first.written, ...second.written]).toEqual([]);
    expect(session.isAdmitted).toBe(false);
    for (const each of accepted) await each;
    expect([first.written.length, second.written.length]).toEqual([1, 1]);
    expect(session.isAdmitted).toBe(true);
    const start = { incarnation: 2, startedAtMs: 9, isRolledBack: false };
    expect(stored).toEqual([new Map([[peer, start]])]);
  });

  test("passes the write of its peer's start to watchWrite", async () => {
    const watched: Promise<void>[] = [];
    const { service } = setUp({}, { watchWrite: (write) => watched.push(write) });
    await service
      .forward(new Sink())
      .onMessage(encodeForwardHandshake({ ...handshake, incarnation: 2 }));
    expect(watched).toHaveLength(1);
    expect(await watched[0]).toBeUndefined();
  });

  test("is refused if its peer's start cannot be stored", async () => {
    const failure = new PeerUnreachableError('the disk fails');
    const { service } = setUp({ storeStarts: async () => await Promise.reject(failure) });
    const sink = new Sink();
    await service
      .exchange(sink)
      .onMessage(encodeExchangeHandshake({ ...handshake, incarnation: 2 }));
    expect(sink).toMatchObject({ written: [], ends: [failure] });
  });

  test('is ended after 5 seconds unless it has sent a handshake', async () => {
    const { clock, service } = setUp();
    const [silent, known, gone] = [new Sink(), new Sink(), new Sink()];
    expect(service.exchange(silent).isAdmitted).toBe(false);
    feed(service.exchange(known), hello);
    service.exchange(gone).onClose();
    await clock.advance(4999);
    expect(silent.ends).toEqual([]);
    await clock.advance(1);
    expect(silent.ends).toEqual([new PeerProtocolError('the handshake did not arrive in time')]);
    expect([...known.ends, ...gone.ends]).toEqual([]);
  });

  test('rethrows a bug in this node', () => {
    const { service } = setUp(
      {},
      {
        receive: () => {
          throw new TypeError('a bug');
        },
      },
    );
    const session = service.exchange(new Sink());
    feed(session, hello);
    expect(() => feed(session, message)).toThrow('a bug');
  });
});

describe('a Forward stream', () => {
  const command = { id: 4, term: asTerm(3), command: Uint8Array.of(1) };

  test('proposes its commands and returns their outcomes', async () => {
    const { clock, service } = setUp();
    const sink = new Sink();
    const session = service.forward(sink);
    feed(session, encodeForwardHandshake(handshake));
    await clock.run();
    feed(session, encodeForwardCommands([command]));
    await clock.run();
    expect(sink.written.map((bytes) => decodeForwardOutcomes(bytes))).toEqual([
      [],
      [{ id: 4, outcome: { kind: 'unknown' } }],
    ]);
    session.onClose();
  });

  test("ends the peer's previous stream, whose commands are no longer proposed", async () => {
    const proposed: number[] = [];
    const { clock, service } = setUp(
      {},
      {
        propose: async (_term, [byte = 0]) => {
          proposed.push(byte);
          return await Promise.resolve({ kind: 'unknown' });
        },
      },
    );
    const [first, second] = [new Sink(), new Sink()];
    const before = service.forward(first);
    feed(before, encodeForwardHandshake(handshake));
    const after = service.forward(second);
    feed(after, encodeForwardHandshake(handshake));
    await clock.run();
    feed(before, encodeForwardCommands([command]));
    feed(after, encodeForwardCommands([{ ...command, command: Uint8Array.of(2) }]));
    expect(first.ends).toEqual([expect.any(PeerUnreachableError)]);
    expect([second.ends, proposed]).toEqual([[], [2]]);
    // Closing the first stream late must not unregister the second.
    before.onClose();
    const third = new Sink();
    feed(service.forward(third), encodeForwardHandshake(handshake));
    expect(second.ends).toHaveLength(1);
  });

  test.each([
    ['a command before the handshake', [encodeForwardCommands([command])]],
    ['a second handshake', [encodeForwardHandshake(handshake), encodeForwardHandshake(handshake)]],
    ['a first message of 4 MiB', [Buffer.alloc(4 * 1024 * 1024)]],
  ])('is ended by %s', (_name, messages) => {
    const { service } = setUp();
    const sink = new Sink();
    const session = service.forward(sink);
    feed(session, ...messages);
    expect(sink.ends).toEqual([expect.any(PeerProtocolError)]);
  });
});

describe('adoption', () => {
  const membership: Membership = {
    voters: [me],
    learners: [],
    members: new Map([[me, { name: 'n2', peerAddress: 'h:2', grpcAddress: 'h:1' }]]),
  };
  const request = (clusterId: string = clusterA, whole = membership): Uint8Array =>
    wire.AdoptRequest.encode({
      clusterId,
      membership: membershipCodec.encode(whole),
      stampedAtMs: 5,
      recipient: 'n2',
    }).finish();

  test('stores the decision once, despite concurrent and repeated requests', async () => {
    const stored: ClusterDecision[] = [];
    const { service } = setUp({
      clusterId: () => undefined,
      adopt: async (decision) => void (await Promise.resolve(stored.push(decision))),
    });
    await Promise.all([service.adopt(request()), service.adopt(request())]);
    await service.adopt(request());
    expect(stored).toEqual([{ clusterId: clusterA, membership, stampedAt: asWallMs(5) }]);
  });

  test('into another cluster is refused, even while the first is being stored', async () => {
    const { service } = setUp();
    await expect(service.adopt(request(clusterB))).rejects.toThrow(PeerRefusedError);
    const empty = setUp({ clusterId: () => undefined }).service;
    const first = empty.adopt(request());
    await expect(empty.adopt(request(clusterB))).rejects.toThrow(PeerRefusedError);
    await first;
  });

  test('whose membership names another node is refused', async () => {
    const { service } = setUp({ clusterId: () => undefined });
    const others = new Map([[me, { name: 'n3', peerAddress: 'h:2', grpcAddress: 'h:1' }]]);
    const adopting = service.adopt(request(clusterA, { ...membership, members: others }));
    await expect(adopting).rejects.toThrow(
      /^this node is "n2" with id 0+2; the bootstrap membership/,
    );
  });

  test.each([
    ['garbage', Buffer.alloc(20, 0xff), 'cannot be decoded'],
    ['no cluster id', request('malformed'), 'invalid cluster id'],
    ['no membership', wire.AdoptRequest.encode({ clusterId: clusterA }).finish(), 'be decoded'],
    ['an oversized request', Buffer.alloc(65_537), 'a message of 65537 bytes from'],
  ])('with %s is a protocol error', async (_name, bytes, reason) => {
    const { service } = setUp({ clusterId: () => undefined });
    const thrown: unknown = await service.adopt(bytes).catch((error: unknown) => error);
    expect(thrown).toBeInstanceOf(PeerProtocolError);
    expect(String(thrown)).toContain(reason);
  });
});

test('Hello identifies this node, with and without a cluster', () => {
  const who = { name: 'n2', nodeId: me, grpcAddress: '127.0.0.1:4523' };
  expect(wire.HelloResponse.decode(setUp().service.hello())).toMatchObject({
    ...who,
    clusterId: clusterA,
  });
  const { service } = setUp({ clusterId: () => undefined });
  expect(wire.HelloResponse.decode(service.hello())).toMatchObject({
    ...who,
    clusterId: '',
  });
});

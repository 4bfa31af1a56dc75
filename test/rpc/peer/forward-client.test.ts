import { EventEmitter, once } from 'node:events';
import { afterEach, describe, expect, test } from 'vitest';
import { asLogIndex, asTerm } from '../../../base/brand.ts';
import type { Term } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import { ForwardClient, ForwardStream } from '../../../rpc/peer/forward-client.ts';
import type { ForwardOutcome } from '../../../service/index.ts';
import {
  decodeForward,
  encodeForwardAcceptance,
  encodeForwardOutcomes,
} from '../../../rpc/peer/codec/forward-codec.ts';
import type { NumberedOutcome } from '../../../rpc/peer/codec/forward-codec.ts';
import type { StreamHandlers } from '../../../rpc/peer/channel.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import {
  at,
  dialPeer,
  identity,
  nodeId,
  startPeer,
  systemClock,
} from '../../support/rpc/peer-nodes.ts';

const [one, two] = [nodeId(1), nodeId(2)];
const term = asTerm(3);
const unknown: ForwardOutcome = { kind: 'unknown' };

/** Creates a client stream whose remote end the test controls. */
function setUp() {
  const clock = new ManualClock();
  const dials: StreamHandlers[] = [];
  const written: Uint8Array[] = [];
  const stream = new ForwardStream(Uint8Array.of(1), {
    clock,
    logger: silentLogger,
    dial: (handlers) => {
      dials.push(handlers);
      return { write: (bytes) => written.push(bytes), close: () => undefined };
    },
  });
  const respond = (...outcomes: NumberedOutcome[]): void =>
    dials.at(-1)?.onMessage(encodeForwardOutcomes(outcomes));
  const batches = (): number[][] =>
    written
      .filter((bytes) => bytes.length > 1)
      .map((bytes) => {
        const content = decodeForward(bytes);
        return content.kind === 'commands' ? content.commands.map(({ id }) => id) : [];
      });
  const send = async (size = 1): Promise<ForwardOutcome> =>
    await stream.send({ term, command: new Uint8Array(size) });
  return { stream, clock, dials, respond, batches, send };
}

describe('the outcome of a command', () => {
  test('outcomes may arrive in any order, and the commands of one turn are batched', async () => {
    const { clock, respond, batches, send } = setUp();
    const first = send();
    respond();
    const others = [send(), send()];
    await clock.run();
    expect(batches()).toEqual([[1], [2, 3]]);
    respond({ id: 3, outcome: unknown }, { id: 99, outcome: unknown });
    respond({ id: 1, outcome: { kind: 'result', bytes: Uint8Array.of(9) } });
    respond({ id: 2, outcome: { kind: 'refused', code: 'NOT_LEADER', message: 'no' } });
    expect(await first).toEqual({ kind: 'result', bytes: Uint8Array.of(9) });
    expect(await Promise.all(others)).toEqual([
      { kind: 'refused', code: 'NOT_LEADER', message: 'no' },
      unknown,
    ]);
  });

  test('when a stream ends, sent commands are unknown and queued ones are refused', async () => {
    const { respond, dials, send } = setUp();
    const sent = send();
    respond();
    const queued = send();
    dials[0]?.onEnd({ kind: 'lost', reason: 'reset' });
    expect(await sent).toMatchObject(unknown);
    expect(await queued).toMatchObject({ kind: 'refused', code: 'PEER_UNREACHABLE' });
  });

  test('a rejected handshake refuses the queued commands', async () => {
    const { clock, dials, send } = setUp();
    const waiting = send();
    dials[0]?.onEnd({ kind: 'refused', reason: 'wrong cluster' });
    const during = send();
    const refused = { kind: 'refused', code: 'PEER_UNREACHABLE', message: 'wrong cluster' };
    expect(await Promise.all([waiting, during])).toEqual([refused, refused]);
    await clock.advance(50);
    void send();
    expect(dials).toHaveLength(2);
  });

  test('a slow connection attempt refuses the queued commands each second, and goes on', async () => {
    const { clock, send, respond, dials, batches } = setUp();
    for (let second = 0; second < 2; second++) {
      const waiting = send();
      await clock.advance(1000);
      expect(await waiting).toMatchObject({ kind: 'refused', message: 'no response in time' });
    }
    void send();
    respond();
    expect([dials.length, batches()]).toEqual([1, [[3]]]);
  });

  test('a leader that ends every attempt is dialed ever more rarely', async () => {
    const { clock, send, dials } = setUp();
    for (let ms = 0; ms < 2000; ms += 50) {
      void send();
      dials.at(-1)?.onEnd({ kind: 'lost', reason: 'reset' });
      await clock.advance(50);
    }
    expect(dials).toHaveLength(8);
  });

  test('garbage from the peer ends the stream, and the sent commands are unknown', async () => {
    const { respond, dials, send } = setUp();
    const sent = send();
    respond();
    dials[0]?.onMessage(Uint8Array.of(0xff, 0xff, 0xff));
    expect(await sent).toMatchObject(unknown);
  });

  test('closing settles everything, and later commands are refused', async () => {
    const { stream, respond, send } = setUp();
    const sent = send();
    respond();
    const queued = send();
    stream.close();
    stream.close();
    expect(await sent).toMatchObject(unknown);
    expect(await queued).toMatchObject({ kind: 'refused' });
    expect(await send()).toMatchObject({ kind: 'refused' });
  });
});

describe("after a stream ends with commands in flight, the leader's log end", () => {
  test('is fetched by redialing, even without further commands', async () => {
    const { clock, respond, dials, send } = setUp();
    const sent = send();
    respond();
    dials[0]?.onEnd({ kind: 'lost', reason: 'reset' });
    const outcome = await sent;
    const logEnd = outcome.kind === 'unknown' ? outcome.logEnd : undefined;
    await clock.advance(501);
    dials[1]?.onEnd({ kind: 'lost', reason: 'reset again' });
    await clock.advance(500);
    expect(dials).toHaveLength(3);
    const end = { term, index: asLogIndex(9) };
    dials[2]?.onMessage(encodeForwardAcceptance(end));
    expect(await logEnd).toEqual(end);
    await clock.advance(2000);
    expect(dials).toHaveLength(3);
  });

  test('is no longer requested once the leader refuses this node, or after five minutes', async () => {
    for (const isRefused of [true, false]) {
      const { clock, respond, dials, send } = setUp();
      const sent = send();
      respond();
      dials[0]?.onEnd({ kind: 'lost', reason: 'reset' });
      const outcome = await sent;
      if (isRefused) {
        await clock.advance(501);
        dials[1]?.onEnd({ kind: 'refused', reason: 'removed' });
      } else await clock.advance(300_600);
      expect(outcome.kind === 'unknown' && (await outcome.logEnd)).toBeUndefined();
      const { length } = dials;
      await clock.advance(5000);
      expect(dials).toHaveLength(length);
    }
  });

  test('is undefined if the leader omits it or this node stops', async () => {
    for (const isStopping of [false, true]) {
      const { clock, stream, respond, dials, send } = setUp();
      const sent = send();
      respond();
      dials[0]?.onEnd({ kind: 'lost', reason: 'reset' });
      const outcome = await sent;
      await clock.advance(501);
      if (isStopping) stream.close();
      else respond();
      expect(outcome.kind === 'unknown' && (await outcome.logEnd)).toBeUndefined();
    }
  });
});

test('a command beyond the in-flight limit is refused immediately', async () => {
  const { send } = setUp();
  const waiting = Array.from({ length: 32 }, () => send(1024 * 1024));
  expect(await send()).toMatchObject({ kind: 'refused', code: 'OVERLOADED' });
  expect(waiting).toHaveLength(32);
});

function setUpPreconnect() {
  const clock = new ManualClock();
  const dials: StreamHandlers[] = [];
  const client = new ForwardClient(identity(one), {
    clock,
    logger: silentLogger,
    dialPeer: () => (handlers) => {
      dials.push(handlers);
      return { write: () => undefined, close: () => undefined };
    },
  });
  client.setPeers(new Map([two, nodeId(3)].map((id) => [id, '127.0.0.1:1'])));
  let isDone = false;
  void client.connectAll().then(() => (isDone = true));
  return { clock, client, dials, isDone: () => isDone };
}

describe('connectAll', () => {
  test('resolves when each peer has responded or failed, and commands reuse the stream', async () => {
    const { clock, client, dials, isDone } = setUpPreconnect();
    dials[0]?.onMessage(encodeForwardAcceptance(undefined));
    await clock.advance(1);
    expect(isDone()).toBe(false);
    dials[1]?.onEnd({ kind: 'refused', reason: 'no' });
    await clock.advance(1);
    void client.send(two, { term, command: Uint8Array.of(1) });
    expect([isDone(), dials.length]).toEqual([true, 2]);
  });

  test('does not wait long for a peer that hangs', async () => {
    const { clock, isDone } = setUpPreconnect();
    await clock.advance(100);
    expect(isDone()).toBe(true);
  });
});

describe('over a real stream', () => {
  const toClose: { close(): void }[] = [];
  afterEach(() => {
    for (const item of toClose.splice(0)) item.close();
  });

  async function setUpPair(
    propose: (term: Term, command: Uint8Array) => Promise<ForwardOutcome>,
    isRemoved = () => false,
  ) {
    const server = await startPeer({ id: two, cluster: { propose, isRemoved } });
    const client = new ForwardClient(identity(one), {
      clock: systemClock,
      logger: silentLogger,
      dialPeer,
    });
    client.setPeers(at(two, server.port));
    toClose.push(client, server);
    return { server, client };
  }

  test('each of many commands gets its own outcome', async () => {
    const { client } = await setUpPair(async (fence, command) => {
      expect(fence).toBe(term);
      return await Promise.resolve({ kind: 'result', bytes: command.map((byte) => byte + 1) });
    });
    const commands = Array.from({ length: 500 }, (_, n) => Uint8Array.of(n % 200, n >> 4));
    const outcomes = await Promise.all(
      commands.map(async (command) => await client.send(two, { term, command })),
    );
    expect(outcomes).toEqual(
      commands.map((command) => ({ kind: 'result', bytes: command.map((byte) => byte + 1) })),
    );
  });

  test('a leader that has moved receives commands at its new address', async () => {
    const propose = async (): Promise<ForwardOutcome> => await Promise.resolve(unknown);
    const server = await startPeer({ id: two, cluster: { propose } });
    let address = '127.0.0.1:1';
    const deps = { clock: systemClock, logger: silentLogger, addressOf: () => address };
    const client = new ForwardClient(identity(one), { ...deps, dialPeer });
    client.setPeers(new Map([[two, '127.0.0.1:1']]));
    toClose.push(client, server);
    const send = async (): Promise<ForwardOutcome> =>
      await client.send(two, { term, command: Uint8Array.of(1) });
    expect(await send()).toMatchObject({ kind: 'refused', code: 'PEER_UNREACHABLE' });
    address = `127.0.0.1:${server.port}`;
    let outcome = await send();
    // The stream refuses commands during its cooldown.
    while (outcome.kind === 'refused') {
      await new Promise((resolve) => setImmediate(resolve));
      outcome = await send();
    }
    expect(outcome).toEqual(unknown);
  });

  test('a command is unknown if the leader dies after receiving it', async () => {
    const arrivals = new EventEmitter();
    const { client, server } = await setUpPair(async () => {
      arrivals.emit('proposed');
      return await new Promise(() => undefined);
    });
    const proposed = once(arrivals, 'proposed');
    const outcome = client.send(two, { term, command: Uint8Array.of(1) });
    await proposed;
    server.close();
    expect(await outcome).toMatchObject(unknown);
  });

  test('nothing is sent to a peer that refuses the handshake', async () => {
    const { client } = await setUpPair(
      async () => await Promise.reject(new Error('proposed')),
      () => true,
    );
    const outcome = await client.send(two, { term, command: Uint8Array.of(1) });
    expect(outcome).toMatchObject({ kind: 'refused', code: 'PEER_UNREACHABLE' });
  });

  test('a command for a node that is not a peer is refused', async () => {
    const { client } = await setUpPair(async () => await Promise.resolve(unknown));
    const outcome = await client.send(nodeId(7), { term, command: Uint8Array.of(1) });
    expect(outcome).toMatchObject({ kind: 'refused', code: 'PEER_UNREACHABLE' });
  });
});

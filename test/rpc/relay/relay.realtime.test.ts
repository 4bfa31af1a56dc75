/** Calls enter at node 1a. Unless a test says otherwise, group 2 owns their database. */
import * as fc from 'fast-check';
import { beforeEach, describe, expect, test } from 'vitest';
import {
  DatabaseMovingError,
  NoLeaderError,
  OutcomeUnknownError,
  OverloadedError,
  StoppingError,
} from '../../../api/index.ts';
import { decodeFailureDetail, encodeFailure } from '../../../api/wire/index.ts';
import { ignoreFailure } from '../../../base/errors.ts';
import type { CallFailure, ServerCall } from '../../../net/index.ts';
import { RelayMessage } from '../../../protos/gen/relay.ts';
import { toErrorResponse } from '../../../rpc/kvconnect/failures.ts';
import { relayRequest } from '../../../rpc/kvconnect/relayed.ts';
import { failureOf } from '../../../rpc/relay/failures.ts';
import { hopsMax, idleMs, stalledMax, windowBytes } from '../../../rpc/relay/limits.ts';
import { recordingCall } from '../../support/rpc/recording-call.ts';
import { World } from './world.ts';

let world: World;
beforeEach(() => {
  world = new World();
});

const ignore = (): void => undefined;
const failWith = (error: Error) => (call: ServerCall) => call.fail(failureOf(error));
const moving = failWith(new DatabaseMovingError());
const echo = (call: ServerCall, request: Buffer) => call.tryWrite(request, ignore);
const emit = (text: string) => (call: ServerCall) => echo(call, Buffer.from(text));

describe('routing', () => {
  test("the owner gets the client's headers, address and remaining time", async () => {
    expect(await world.ask('write')).toEqual(['2a']);
    expect(world.node('2a').calls).toMatchObject([
      {
        head: { authorization: 'Bearer secret', database: 'shop' },
        remoteAddress: '192.0.2.7',
        timeoutMs: 10_000,
      },
    ]);
  });

  test('methods do not share the object by which an authorization is cached', async () => {
    for (const path of ['read', 'read', 'write']) await world.ask(path);
    const [first, second, third] = world.node('2a').calls.map(({ head }) => head);
    expect([first === second, first === third]).toEqual([true, false]);
  });

  test('calls go to the leader, and to a follower if it cannot be reached', async () => {
    world.set(2, { leader: '2b' });
    expect(await world.ask('write')).toEqual(['2b']);
    world.node('2b').kill();
    expect(await world.ask('write')).toEqual(['2a']);
  });

  test('an address that leads to another cluster gets no call', async () => {
    world.aliases.set('2a', '3a');
    world.set(3, { owner: 3 });
    expect(await world.ask('write')).toEqual(['2b']);
  });

  test.each([
    [hopsMax, `${hopsMax + 1}a`],
    [hopsMax + 1, 'DATABASE_MOVING not-applied'],
  ])('the entry follows a chain of %i groups to %s', async (count, result) => {
    for (let group = 2; group <= count + 1; group++)
      world.set(group, { owner: Math.min(group + 1, count + 1) });
    expect(await world.ask('write', 10_000)).toEqual([result]);
  });

  test('groups that point at each other are asked with pauses', async () => {
    world.set(2, { owner: 3 });
    const seen = await world.ask('write', 1000);
    expect(world.sentBytes).toBeLessThan(4000);
    world.set(3, { owner: 3 });
    await world.clock.advance(100);
    expect(seen).toEqual(['3a']);
  });

  test('the target of a move is asked when its source is down', async () => {
    world.set(1, { target: 3 });
    world.set(2, { isDown: true });
    world.set(3, { owner: 3 });
    expect(await world.ask('write', 100)).toEqual(['3a']);
  });

  test('an idle stream is closed, and one with a call is not', async () => {
    world.set(2, { handle: emit('state') });
    await world.ask('feed', 2 * idleMs);
    expect(['2a', '2b'].map((name) => world.node(name).breakers.size)).toEqual([1, 0]);
  });
});

describe('during a move', () => {
  test('a call waits at the seal, and continues as soon as the directory changes', async () => {
    world.set(1, { owner: undefined });
    const seen = await world.ask('write', 3000);
    expect(seen).toEqual([]);
    world.set(1, { owner: 2 });
    world.node('1a').notify();
    await world.clock.run();
    expect(seen).toEqual(['2a']);
    expect(world.node('2a').calls[0]?.timeoutMs).toBe(7000);
  });

  test.each([1, 2])('a write that group %i refuses for a moment is repeated', async (owner) => {
    world.set(1, { owner });
    const node = world.node(`${owner}a`);
    const { handle } = node;
    node.handle = (call, request) => (node.calls.length < 3 ? moving : handle)(call, request);
    expect(await world.ask('write', 50)).toEqual([`${owner}a`]);
  });

  test.each([
    ['watch', 'new'],
    ['feed', 'DATABASE_MOVING not-applied'],
  ])('a begun %s then gets: %s', async (path, next) => {
    world.set(2, { handle: emit('old') });
    const seen = await world.ask(path, 60_000);
    world.set(2, { owner: 3 });
    world.set(3, { owner: 3, handle: emit('new') });
    for (const call of world.node('2a').calls) moving(call);
    await world.clock.run();
    expect(seen).toEqual(['old', next]);
  });

  test('a stream of requests is not read beyond its first until the owner responds', async () => {
    world.set(2, { handle: moving });
    const { requests, seen } = world.call('listen');
    void requests
      .onMessage(Buffer.from('subscribe'))
      ?.then(async () => await requests.onMessage(Buffer.from('settle')));
    await world.clock.advance(100);
    world.set(2, { handle: echo });
    await world.clock.advance(100);
    expect(seen).toEqual(['subscribe', 'settle']);
  });
});

describe('failures', () => {
  test.each([
    ['write', 'OUTCOME_UNKNOWN unknown'],
    ['read', '2b'],
  ])('a %s whose response is lost gets: %s', async (path, result) => {
    world.node('2a').handle = ignore;
    const seen = await world.ask(path);
    world.node('2a').kill();
    await world.clock.advance(100);
    expect(seen).toEqual([result]);
  });

  test.each([
    [new NoLeaderError(), '2b'],
    [new StoppingError(), '2b'],
    [new OverloadedError('full'), 'OVERLOADED not-applied'],
    [new OutcomeUnknownError('partly applied'), 'OUTCOME_UNKNOWN unknown'],
    [new TypeError('a bug'), 'OUTCOME_UNKNOWN unknown'],
  ])('a write that fails with "%s" gets: %s', async (error, result) => {
    world.node('2a').handle = failWith(error);
    expect(await world.ask('write', 100)).toEqual([result]);
  });

  test.each<[string, () => unknown]>([
    ['the owner dies', () => world.node('2a').kill()],
    ['the owner hangs', async () => await world.clock.advance(50_000)],
    ['the entry stops', () => world.node('1a').relay.close()],
  ])('Deno is told not to repeat a write when %s', async (_, fault) => {
    const path = '/v2/atomic_write';
    for (const name of ['1a', '2a'])
      world.node(name).relay.add({
        path,
        isWrite: true,
        isLongLived: false,
        handler: { kind: 'single', handle: ignore },
      });
    const caller = { party: { database: 1 }, id: '' };
    const { signal } = new AbortController();
    const request = {
      method: 'POST',
      path,
      header: () => '',
      identity: {},
      body: Buffer.of(),
      signal,
    };
    const failure = relayRequest(world.node('1a').relay, caller, request).catch(toErrorResponse);
    await world.clock.run();
    await fault();
    expect(await failure).toMatchObject({ response: { status: 409 } });
  });

  test("a failure does not name the other group's leader", async () => {
    world.node('2a').handle = (call) =>
      call.fail({ code: 8, ...encodeFailure(new OverloadedError('full'), 'leader:1') });
    const seen: unknown[] = [];
    const fail = ({ details }: CallFailure) => seen.push(details && decodeFailureDetail(details));
    world
      .node('1a')
      .relay.route('read', { ...recordingCall().call, fail }, () => ({ database: 1 }), Buffer.of());
    await world.clock.run();
    expect(seen).toEqual([{ code: 'OVERLOADED', outcome: 'not-applied', retryable: true }]);
  });

  test('a stopping owner finishes its calls, and gets no more', async () => {
    const owner = world.node('2a');
    owner.handle = ignore;
    const seen = await world.ask('write');
    void owner.relay.drain(2000).then(() => seen.push('drained'));
    expect(await world.ask('write', 100)).toEqual(['2b']);
    expect(seen).toEqual([]);
    owner.calls[0]?.tryRespond(Buffer.from('done'));
    await world.clock.run();
    expect(seen.toSorted()).toEqual(['done', 'drained']);
  });

  test('a stopping entry ends its streams at both ends', async () => {
    world.set(2, { handle: emit('state') });
    const seen = await world.ask('watch');
    await world.node('1a').relay.drain(2000);
    await world.clock.run();
    expect(seen).toEqual(['state', 'STOPPING not-applied']);
    expect(world.node('2a').calls).toMatchObject([{ isCancelled: true }]);
  });

  test('a group stays down while a new connection to it hangs', async () => {
    world.set(2, { isDown: true });
    await world.ask('write', 3000);
    world.set(2, { isDown: false, isDeaf: true });
    await world.ask('write', 6000);
    expect(await world.ask('write', 2200)).toEqual(['NO_LEADER not-applied']);
  });

  test('malformed frames end only their stream', async () => {
    const open = fc.record({ path: fc.constantFrom('read', 'listen', 'other') });
    const frame = fc.record(
      { id: fc.nat(2), kind: fc.nat(9), data: fc.uint8Array(), open },
      { requiredKeys: [] },
    );
    const message = fc.array(frame).map((frames) => RelayMessage.encode({ frames }).finish());
    const property = fc.property(fc.oneof(message, fc.uint8Array()), (bytes) => {
      const session = world.node('2a').relay.accept({ write: ignore, end: ignore });
      session.receive(RelayMessage.encode({ to: 'cluster 2' }).finish());
      try {
        session.receive(bytes);
      } catch (error) {
        ignoreFailure(error);
      }
      session.close();
    });
    await fc.assert(property, { seed: 1, numRuns: 1000 });
    expect(await world.ask('read')).toEqual(['2a']);
  });
});

describe('bounds', () => {
  const request = Buffer.alloc(1024 * 1024, 'abcdefg');
  const flood = (count: number) =>
    Array.from({ length: count }, () => world.call('write', { request }).seen);

  test('a client that does not read holds one message, and its departure cancels the handler', async () => {
    const pump = (call: ServerCall): boolean =>
      call.tryWrite(Buffer.from('next'), () => pump(call));
    world.set(2, { handle: pump });
    const { call, seen } = world.call('feed', { reads: false });
    await world.clock.run();
    expect(seen).toEqual(['next']);
    call.cancel();
    await world.clock.run();
    expect(world.node('2a').calls).toMatchObject([{ isCancelled: true }]);
  });

  test("large messages arrive whole, and another database's call passes them", async () => {
    await world.ask('read');
    const sizes: number[] = [];
    world.node('2a').handle = (call, bytes) => sizes.push(bytes.length) && call.tryRespond(bytes);
    const large = flood(4);
    world.call('read', { database: 2 });
    await world.clock.run();
    expect(sizes.indexOf(0)).toBe(0);
    expect(large.filter(([text]) => text === request.toString())).toHaveLength(4);
  });

  test("one user's requests leave room and turns for another user and the backend", async () => {
    await world.ask('read');
    const sizes: number[] = [];
    world.node('2a').handle = (_, bytes) => sizes.push(bytes.length);
    const send = () =>
      Array.from({ length: 70 }, () => world.call('read', { user: 'ada', request }).seen);
    const first = send();
    world.call('read', { user: 'bob', request: Buffer.alloc(1) });
    world.call('read');
    await world.clock.run();
    expect([sizes.slice(0, 3), first.flat().length]).toEqual([[0, request.length, 1], 30]);
    // The owner still holds the first 40.
    const second = send();
    const other = world.call('read', { user: 'bob', request });
    await world.clock.run();
    expect([second.flat().length, other.seen]).toEqual([70, []]);
  });

  test('a slow owner is sent one window, and a bounded amount waits for it', async () => {
    await world.ask('read');
    world.node('2a').isDeaf = true;
    const calls = flood(70);
    await world.clock.run();
    expect(calls.flat()).toEqual(Array.from({ length: 7 }, () => 'OVERLOADED not-applied'));
    expect(world.sentBytes).toBeLessThan(1.25 * windowBytes);
    world.node('2a').kill();
    const later = flood(2);
    await world.clock.run();
    expect(later.flat()).toEqual(['2b', '2b']);
  });

  test('few calls wait for a group that is down, whatever the number of its databases', async () => {
    world.set(2, { isDown: true });
    expect(await world.ask('write', 2200)).toEqual(['NO_LEADER not-applied']);
    const calls = Array.from(
      { length: 2 * stalledMax },
      (_, at) => world.call('write', { database: at % 100 }).seen,
    );
    await world.clock.run();
    const waiting = calls.filter((seen) => seen.length === 0);
    expect(waiting.length).toBeGreaterThanOrEqual(stalledMax);
    expect(waiting.length).toBeLessThanOrEqual(1.25 * stalledMax);
    world.set(1, { owner: 3 });
    world.set(3, { owner: 3 });
    expect(await world.ask('write')).toEqual(['3a']);
  });

  test('that bound ends with the first write that succeeds', async () => {
    world.set(2, { handle: failWith(new NoLeaderError()) });
    await world.ask('write', 100);
    world.set(2, { handle: (call) => call.tryRespond(Buffer.from('done')) });
    await world.clock.advance(100);
    const calls = flood(20);
    await world.clock.run();
    expect(new Set(calls.flat())).toEqual(new Set(['done']));
  });
});

import { beforeEach, describe, expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import {
  DivergedError,
  NoLeaderError,
  OverloadedError,
  UnauthenticatedError,
} from '../../../api/errors.ts';
import type { HttpResponse, HttpHandler } from '../../../rpc/http/http-port.ts';
import { sourceOf } from '../../../service/watch/generator-source.ts';
import { electionHoldMs } from '../../../api/limits.ts';
import type {
  Receiver,
  Source,
  WatchedState,
  WatchParams,
  WatchPort,
} from '../../../service/index.ts';
import { CorruptionError } from '../../../storage/errors.ts';
import type { StoredEntry } from '../../../storage/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { bytesValue, FakeGateway, keyOf, stamp } from '../grpc/fake-gateway.ts';
import { collect, TestAccess, makeHandler, request } from './connect-client.ts';
import { decodeWatchOutput, encodeWatch } from './datapath-reference.ts';

/** Emits the states that the test pushes, and records how each watch ended. */
class Watches implements WatchPort {
  readonly requested: WatchParams[] = [];
  open = 0;
  failure: Error | undefined;
  readonly #states: WatchedState[] = [];
  #isOver = false;
  #wake: () => void = () => undefined;

  push(...entries: readonly (StoredEntry | undefined)[]): void {
    this.#states.push({ appliedIndex: asLogIndex(1), entries });
    this.#wake();
  }

  end(failure?: Error): void {
    this.failure = failure;
    this.#isOver = true;
    this.#wake();
  }

  watch(options: WatchParams, receiver: Receiver<WatchedState>): Source {
    this.requested.push(options);
    const gone = new AbortController();
    return sourceOf(this.#emit(gone.signal), receiver, gone);
  }

  async *#emit(signal: AbortSignal): AsyncGenerator<WatchedState, void, undefined> {
    this.open += 1;
    try {
      for (;;) {
        if (signal.aborted) return;
        const state = this.#states.shift();
        if (state !== undefined) yield state;
        else {
          if (this.failure !== undefined) throw this.failure;
          if (this.#isOver) return;
          await new Promise<void>((resolve) => {
            this.#wake = resolve;
            signal.addEventListener('abort', () => resolve());
          });
        }
      }
    } finally {
      this.open -= 1;
    }
  }
}

let clock: ManualClock;
let gateway: FakeGateway;
let watches: Watches;
let access: TestAccess;
let handle: HttpHandler;
beforeEach(() => {
  clock = new ManualClock();
  gateway = new FakeGateway();
  watches = new Watches();
  access = new TestAccess({ gateway, clock });
  handle = makeHandler({ gateway, clock, watches, access });
});

const entry = (text: string): StoredEntry => ({ value: bytesValue(text), versionstamp: stamp(3) });
const [a, b] = [keyOf('a'), keyOf('b')];
const watchOf = (...keys: readonly Uint8Array[]) =>
  encodeWatch({ keys: keys.map((key) => ({ key })) });

/** Starts a watch and collects its chunks. */
async function start(body: Uint8Array, signal?: AbortSignal) {
  const options = signal === undefined ? {} : { signal };
  const response = await handle(request('/v2/watch', body, options));
  if (response.body instanceof Uint8Array) throw new Error('the response is not streamed');
  const stream = response.body[Symbol.asyncIterator]();
  const chunks: Buffer[] = [];
  const ended = { isEnded: false };
  const drain = async (): Promise<void> => {
    for (;;) {
      const next = await stream.next();
      if (next.done === true) break;
      chunks.push(Buffer.from(next.value));
    }
    ended.isEnded = true;
  };
  return { response, stream, chunks, ended, drain };
}

/** Decodes a frame; a keep-alive has no content. */
function frame(chunk: Buffer | undefined) {
  if (chunk === undefined) throw new Error('there is no such frame');
  expect(chunk.readUInt32LE()).toBe(chunk.length - 4);
  return chunk.length === 4 ? 'alive' : decodeWatchOutput(chunk.subarray(4));
}

/** Makes the node catch up in `ms`, and fails barriers that expire sooner. */
function catchUpIn(ms: number): void {
  const caughtUpAt = clock.monotonic() + ms;
  gateway.onBarrier = async (deadline, holdMs = electionHoldMs) => {
    const nowMs = clock.monotonic();
    const endsAt = Math.min(caughtUpAt, deadline, nowMs + holdMs);
    await new Promise<void>((resolve) => void clock.after(endsAt - nowMs, resolve));
    if (endsAt < caughtUpAt) throw new NoLeaderError();
  };
}

describe('a new watch', () => {
  test('starts once this node has every acknowledged write, even across an election', async () => {
    catchUpIn(4900);
    watches.push(entry('1'));
    const started = start(watchOf(a));
    await clock.advance(4899);
    expect(watches.requested).toEqual([]);
    await clock.advance(1);
    const { chunks, drain } = await started;
    void drain();
    await clock.run();
    expect(chunks.map(frame)).toMatchObject(['alive', { status: 1 }]);
  });

  test('ends cleanly after 5 s without a leader, and sends no state: the client may have seen a newer one', async () => {
    catchUpIn(Infinity);
    watches.push(entry('old'));
    const started = start(watchOf(a));
    await clock.advance(5000);
    const { response, chunks, ended, drain } = await started;
    void drain();
    await clock.run();
    expect(response).toMatchObject({ status: 200, contentType: 'application/octet-stream' });
    expect(chunks.map(frame)).toEqual(['alive']);
    expect([ended.isEnded, watches.open]).toEqual([true, 0]);
  });

  test('on a draining connection ends cleanly after its first state', async () => {
    catchUpIn(3000);
    watches.push(entry('1'));
    const started = start(watchOf(a));
    await clock.advance(1000);
    const { response, chunks, ended, drain } = await started;
    void drain();
    response.onDraining?.();
    await clock.advance(2000);
    expect(chunks.map(frame)).toMatchObject(['alive', { status: 1 }]);
    expect([ended.isEnded, watches.open]).toEqual([true, 0]);
  });

  test('gets its headers after a second, so that the client can cancel it', async () => {
    catchUpIn(3000);
    const client = new AbortController();
    const statuses: number[] = [];
    const drained = start(watchOf(a), client.signal).then(async ({ response, drain }) => {
      statuses.push(response.status);
      return await drain();
    });
    await clock.advance(1000);
    expect(statuses).toEqual([200]);
    client.abort();
    await drained;
    await clock.advance(5000);
    expect(watches.requested).toEqual([]);
  });

  test('shares with others one barrier that began after they arrived', async () => {
    gateway.onBarrier = async () => await new Promise((resolve) => void clock.after(100, resolve));
    void start(watchOf(a));
    await clock.advance(50);
    for (let count = 0; count < 100; count += 1) void start(watchOf(a));
    await clock.advance(50);
    expect(watches.requested).toHaveLength(1);
    await clock.advance(100);
    expect([watches.requested.length, gateway.barriers]).toEqual([101, 2]);
  });

  test('does not retry the barrier after its client has left', async () => {
    catchUpIn(Infinity);
    const client = new AbortController();
    for (const key of [a, b]) void start(watchOf(key), client.signal);
    await clock.run();
    client.abort();
    await clock.advance(20_000);
    expect(gateway.barriers).toBe(1);
  });
});

describe('frames', () => {
  test('every frame has every key, marked as changed; an absent key has no entry', async () => {
    watches.push(entry('1'), undefined);
    const { response, chunks, drain } = await start(watchOf(a, b));
    expect(response).toMatchObject({ status: 200, contentType: 'application/octet-stream' });
    expect(watches.requested).toMatchObject([{ database: 0 }]);
    expect(watches.requested[0]?.keys.map((key) => Buffer.from(key))).toEqual(
      [a, b].map((key) => Buffer.from(key)),
    );
    void drain();
    await clock.run();
    expect(chunks.map(frame)).toEqual([
      'alive',
      {
        status: 1,
        keys: [
          {
            changed: true,
            entry_if_changed: {
              key: Buffer.from(a),
              value: Buffer.from('1'),
              encoding: 3,
              versionstamp: Buffer.from(stamp(3)),
            },
          },
          { changed: true, entry_if_changed: null },
        ],
      },
    ]);
    watches.push(undefined, undefined);
    await clock.run();
    expect(frame(chunks[2])).toMatchObject({
      status: 1,
      keys: [{ changed: true }, { changed: true }],
    });
    expect(chunks[2]?.toString('hex')).toBe('0a0000000801120208011202 0801'.replace(' ', ''));
  });

  test('a keep-alive is sent at once, and after 5 idle seconds', async () => {
    watches.push(undefined);
    const { chunks, drain } = await start(watchOf(a));
    void drain();
    await clock.advance(4999);
    expect(chunks).toHaveLength(2);
    await clock.advance(5001);
    expect(chunks.slice(2).map(frame)).toEqual(['alive', 'alive']);
    await clock.advance(3000);
    watches.push(undefined);
    await clock.advance(4000);
    expect(chunks.slice(4).map(frame)).toMatchObject([{ status: 1 }]);
  });

  test('a watch of no keys gets one empty frame, then keep-alives', async () => {
    watches.push();
    const { chunks, drain, stream } = await start(new Uint8Array());
    void drain();
    await clock.advance(10_000);
    expect(chunks.map(frame)).toEqual(['alive', { status: 1, keys: [] }, 'alive', 'alive']);
    expect(watches.requested).toMatchObject([{ keys: [] }]);
    void stream.return?.();
  });
});

const text = async (body: Uint8Array) => {
  const { status, body: response } = await collect(handle(request('/v2/watch', body)));
  return `${status} ${response.toString()}`;
};

describe('refusals', () => {
  test('11 keys, or a key of 2049 bytes, are rejected', async () => {
    const eleven = Array.from({ length: 11 }, () => a);
    expect(await text(watchOf(...eleven))).toBe(
      '400 Too many keys watched in a single watch request.',
    );
    expect(await text(watchOf(Buffer.alloc(2049)))).toBe('400 A key exceeds the key size limit.');
    watches.push(undefined);
    expect((await start(watchOf(Buffer.alloc(2048)))).response.status).toBe(200);
  });

  test('a rejected watch gets a status, not a broken stream', async () => {
    for (const failure of [new OverloadedError('too many watches'), new DivergedError()]) {
      watches.end(failure);
      const received = text(watchOf(a));
      await clock.advance(300);
      expect(await received).toMatch(/^503 /);
    }
  });
});

const accessCheckOf = (index: number) => watches.requested[index]?.checkAccess;

describe('a revoked token or a dropped database', () => {
  test('is detected for as long as the watch lasts', async () => {
    watches.push(undefined);
    await start(watchOf(a));
    expect(accessCheckOf(0)).not.toThrow();
    access.revoke();
    expect(accessCheckOf(0)).toThrow(new UnauthenticatedError('Invalid access token.'));
    access.node.isCurrent = false;
    expect(accessCheckOf(0)).toThrow(NoLeaderError);
    access.node.isCurrent = true;
    // The same secret now belongs to another token.
    access.create(1);
    expect(accessCheckOf(0)).toThrow(UnauthenticatedError);
  });

  test('ends the stream cleanly, and the reconnecting client gets 401', async () => {
    watches.push(undefined);
    const { chunks, ended, drain } = await start(watchOf(a));
    void drain();
    await clock.run();
    access.revoke();
    watches.end(new UnauthenticatedError('Invalid access token.'));
    await clock.run();
    expect([ended.isEnded, chunks.length]).toEqual([true, 2]);
    expect(await text(watchOf(a))).toBe('401 Invalid access token.');
  });

  test('is reported in the status while the watch is starting', async () => {
    watches.end(new UnauthenticatedError('Invalid access token.'));
    expect(await text(watchOf(a))).toBe('401 Invalid access token.');
  });
});

describe('a watch', () => {
  test('ends cleanly, even when its source fails', async () => {
    for (const failure of [undefined, new DivergedError()]) {
      watches.push(undefined);
      const { chunks, ended, drain } = await start(watchOf(a));
      void drain();
      await clock.run();
      watches.end(failure);
      await clock.run();
      expect(ended.isEnded).toBe(true);
      expect(chunks).toHaveLength(2);
      expect(watches.open).toBe(0);
      watches = new Watches();
      handle = makeHandler({ gateway, clock, watches });
    }
  });

  test('ends once the state has not been confirmed current for 10 s, and not before', async () => {
    watches.push(undefined);
    const { chunks, ended, drain } = await start(watchOf(a));
    void drain();
    await clock.advance(60_000);
    expect([ended.isEnded, chunks.length]).toEqual([false, 14]);
    // Slightly offset from a keep-alive.
    await clock.advance(100);
    const partitionedMs = clock.monotonic();
    gateway.onAge = () => clock.monotonic() - partitionedMs;
    await clock.advance(9000);
    watches.push(entry('unseen'));
    await clock.advance(900);
    expect([ended.isEnded, frame(chunks.at(-1))]).toMatchObject([false, { status: 1 }]);
    await clock.advance(5000);
    expect([ended.isEnded, chunks.length]).toEqual([true, 16]);
    expect(watches.open).toBe(0);
  });

  test.each([() => undefined, () => 3_600_000])(
    'ends 10 s after its start on a node of unknown staleness',
    async (onAge) => {
      gateway.onAge = onAge;
      watches.push(undefined);
      const { ended, drain } = await start(watchOf(a));
      void drain();
      await clock.advance(9900);
      expect(ended.isEnded).toBe(false);
      await clock.advance(200);
      expect(ended.isEnded).toBe(true);
    },
  );

  test('throws on corruption, which stops the node (C-4)', async () => {
    watches.push(undefined);
    const { drain } = await start(watchOf(a));
    const drained = drain();
    await clock.run();
    watches.end(new CorruptionError('a stored record is malformed'));
    await expect(drained).rejects.toThrow('a stored record is malformed');
    expect(watches.open).toBe(0);
  });

  test('ends instead of sending the state of a fenced node', async () => {
    watches.push(undefined);
    const { chunks, ended, drain } = await start(watchOf(a));
    void drain();
    await clock.run();
    gateway.isDiverged = true;
    watches.push(entry('wrong'));
    await clock.run();
    expect(ended.isEnded).toBe(true);
    expect(chunks).toHaveLength(2);
    await clock.run();
    expect(watches.open).toBe(0);
  });

  test.each([0, 1, 2])('ends at once when the client leaves after %i chunks', async (count) => {
    watches.push(undefined);
    watches.push(undefined);
    const client = new AbortController();
    const { stream } = await start(watchOf(a), client.signal);
    for (let taken = 0; taken < count; taken += 1) await stream.next();
    client.abort();
    await clock.run();
    expect(watches.open).toBe(0);
    await stream.return?.();
  });

  test('is released even if its stream was never read', async () => {
    watches.push(undefined);
    const { stream } = await start(watchOf(a));
    expect(watches.open).toBe(1);
    await stream.return?.();
    await clock.run();
    expect(watches.open).toBe(0);
  });

  test('is released if its client has already left', async () => {
    const response = await (handle(
      request('/v2/watch', watchOf(a), { signal: AbortSignal.abort() }),
    ) as Promise<HttpResponse>);
    expect((await collect(response)).body.toString('hex')).toBe('00000000');
    expect(watches.open).toBe(0);
  });
});

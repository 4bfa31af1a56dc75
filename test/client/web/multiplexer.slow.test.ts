/** A page's streams on a simulated `fetch`, against the node's side of `Web.Multiplex`. Each stream is a feed of numbers. */
import { afterEach, expect, test, vi } from 'vitest';
import { kvMethods, OverloadedError, UnauthenticatedError } from '../../../api/index.ts';
import { pause } from '../../../base/clock.ts';
import { grpcCodes } from '../../../base/error-codes.ts';
import { FairShare } from '../../../base/fair-share.ts';
import { isBytes } from '../../../base/realms.ts';
import { resumableStream } from '../../../client/core/streams/resumable-stream.ts';
import { fetchChannel } from '../../../client/web/fetch-channel.ts';
import type { ServerCall } from '../../../net/index.ts';
import { MultiplexRequest, MultiplexResponse, Web } from '../../../protos/gen/web.ts';
import { responseOf } from '../../../rpc/http/web-call.ts';
import { multiplex, type MultiplexDeps } from '../../../rpc/kvconnect/multiplexed-calls.ts';
import { failureOf } from '../../../rpc/relay/failures.ts';
import { PulledCall } from '../../../rpc/relay/pulled-call.ts';
import { ManualClock } from '../../support/manual-clock.ts';

afterEach(() => void vi.unstubAllGlobals());

type Fetched = { body: Uint8Array; signal: AbortSignal; headers: Record<string, string> };
type Asked = { readonly name: string; readonly after: number; readonly bytes: number };

const { path } = kvMethods.Changes;
const upTo = (count: number): number[] => Array.from({ length: count }, (_, at) => at + 1);
const wrongToken = new UnauthenticatedError('wrong token');
let pageCount = 0;

class Page {
  readonly clock = new ManualClock();
  readonly held = new FairShare(8_000_000);
  /** The name of each call that the node has begun. */
  readonly begun: string[] = [];
  /** Lets each open call write. */
  readonly calls = new Set<(isKeepAlive?: boolean) => void>();
  /** Requests go to these in turn. */
  nodes: ('current' | 'unimplemented' | 'forbidden' | 'frozen')[] = ['current'];
  delayMs = 10;
  bytesPerMs = Infinity;
  connections = 0;
  connectionsPeak = 0;
  latest = 0;
  /** How many more calls the node begins. */
  allowance = Infinity;
  #requestCount = 0;
  readonly #url = `http://n${(pageCount += 1)}`;
  readonly deps: MultiplexDeps = {
    handlers: new Map([
      [path, { kind: 'single', handle: (call, bytes) => this.#feed(call, bytes) }],
      [kvMethods.Atomic.path, { kind: 'single', handle: (call) => call.end() }],
    ]),
    held: { bytes: this.held, database: 1 },
    admit: ({ authorization, database }) =>
      authorization === 'wrong'
        ? Promise.reject(wrongToken)
        : Promise.resolve({
            head: { authorization, database },
            held: { ...this.deps.held, user: authorization },
          }),
    toFailure: failureOf,
  };

  constructor() {
    vi.stubGlobal('location', {});
    vi.stubGlobal('fetch', (url: string, request: Fetched) => this.#fetch(url, request));
  }

  /** Opens a stream of a new client. Its reader takes `readMs` for each number. */
  open(name: string, { token = 't', bytes = 4, readMs = 0 } = {}) {
    const { clock } = this;
    const channel = fetchChannel(this.#url, [['authorization', token]], false, clock);
    const abort = new AbortController();
    let after = 0;
    const numbers = resumableStream(
      {
        path,
        request: () => Buffer.from(JSON.stringify({ name, after, bytes })),
        read: (message) =>
          message.length > 0 ? (after = Buffer.from(message).readUInt32BE()) : undefined,
        timeoutMs: 10_000,
        signal: abort.signal,
      },
      { clock, endpoints: { count: 1, current: () => channel, moveOn: () => undefined } },
    );
    const seen: unknown[] = [];
    (async () => {
      for await (const number of numbers) {
        seen.push(number);
        if (readMs > 0) await pause(clock, readMs);
      }
    })().catch((error: unknown) => seen.push(String(error)));
    return { seen, close: () => abort.abort() };
  }

  /** Adds `count` numbers, and waits `gapMs` after each. */
  async write(count: number, gapMs: number): Promise<void> {
    for (const _ of upTo(count)) {
      this.latest += 1;
      for (const write of this.calls) write();
      await this.clock.advance(gapMs);
    }
  }

  startsOf(name: string): number {
    return this.begun.filter((begun) => begun === name).length;
  }

  #feed(call: ServerCall, request: Uint8Array): void {
    const { name, after, bytes } = JSON.parse(Buffer.from(request).toString()) as Asked;
    this.begun.push(name);
    if (name === 'refused' || (this.allowance -= 1) < 0)
      return call.fail(failureOf(new OverloadedError('no room')));
    let sent = after;
    let isWriting = false;
    const write = (isKeepAlive = false): void => {
      if (isWriting || (sent === this.latest && !isKeepAlive)) return;
      isWriting = true;
      const message = Buffer.alloc(sent === this.latest ? 0 : bytes);
      if (message.length > 0) message.writeUInt32BE((sent += 1));
      const isTaken = call.tryWrite(message, () => {
        isWriting = false;
        write();
      });
      if (!isTaken) call.fail(failureOf(new OverloadedError('no room')));
    };
    this.calls.add(write);
    call.onCancelled = () => this.calls.delete(write);
    return write(true);
  }

  async #fetch(url: string, { body: sent, signal, headers }: Fetched): Promise<object> {
    const node = this.nodes[this.#requestCount++ % this.nodes.length];
    this.connectionsPeak = Math.max(this.connectionsPeak, (this.connections += 1));
    let isOpen = true;
    const release = (): void => {
      if (isOpen) this.connections -= 1;
      isOpen = false;
    };
    signal.addEventListener('abort', release);
    const aborted = new Promise<never>((_resolve, reject) => {
      signal.addEventListener('abort', () => reject(new Error('aborted')));
    });
    const wait = (ms: number) => Promise.race([aborted, ms > 0 && pause(this.clock, ms)]);
    await wait(node === 'frozen' ? Infinity : this.delayMs);
    if (node === 'forbidden' && url.endsWith(Web.Multiplex.path)) return { status: 403 };
    const authorization = headers['authorization'];
    const call = new PulledCall({ authorization, database: undefined }, undefined, undefined);
    if (authorization === 'wrong') call.fail(failureOf(wrongToken));
    else if (!url.endsWith(Web.Multiplex.path)) this.#feed(call, sent.subarray(5));
    else if (node === 'unimplemented') call.fail({ code: grpcCodes.UNIMPLEMENTED, message: '' });
    else multiplex(call, sent.subarray(5), this.deps);
    const { body, contentType } = await responseOf(call, signal);
    const { bytesPerMs } = this;
    async function* pieces() {
      for await (const chunk of isBytes(body) ? [body] : body) {
        if (chunk[0] === 0x80) release();
        for (let at = 0; at < chunk.length; at += 10_000) {
          const piece = chunk.subarray(at, at + 10_000);
          await wait(piece.length / bytesPerMs);
          yield piece;
        }
      }
    }
    const fields = new Map([['content-type', contentType]]);
    return { status: 200, body: ReadableStream.from(pieces()), headers: fields };
  }
}

test.each([10, 700, 3000])(
  'streams that come and go get each message once, on two connections, with a delay of %i ms',
  async (delayMs) => {
    const page = Object.assign(new Page(), { delayMs });
    const streams = [];
    for (const at of upTo(90)) {
      streams.push(page.open('any', { token: `t${at % 8}` }));
      if (at % 3 === 0) streams.splice(at % streams.length, 1)[0]?.close();
      await page.write(1, 150);
    }
    expect(streams[0]?.seen.length).toBeGreaterThan(30);
    await page.write(10, 3000);
    expect(streams.map(({ seen }) => seen)).toEqual(streams.map(() => upTo(100)));
    expect([page.connectionsPeak, page.connections, page.calls.size]).toEqual([2, 1, 60]);

    for (const { close } of streams) close();
    await page.clock.run();
    expect([page.connections, page.calls.size, page.held.total]).toEqual([0, 0, 0]);
  },
);

test('a large first message arrives on a slow link while other streams open', async () => {
  const page = Object.assign(new Page(), { bytesPerMs: 50, latest: 1 });
  const streams = [];
  for (const at of upTo(30)) {
    streams.push(page.open('any', { bytes: at < 3 ? 200_000 : 4 }));
    await page.clock.advance(200);
  }
  expect(streams.map(({ seen }) => seen)).toEqual(streams.map(() => [1]));
});

test('streams that fail, or that are soon closed, do not restart a settled stream', async () => {
  const page = new Page();
  const steady = page.open('steady');
  await page.write(1, 100);
  const refused = page.open('refused');
  for (const _ of upTo(40)) {
    const brief = page.open('brief');
    await page.write(1, 300);
    expect(brief.seen).toEqual(upTo(page.latest));
    brief.close();
  }
  expect([steady.seen, page.startsOf('steady')]).toEqual([upTo(41), 1]);
  expect(refused.seen).toEqual([expect.stringContaining('no room')]);
});

test.each([
  ['wrong', 'right'],
  ['right', 'wrong'],
])('a wrong token fails only its own stream: %s, then %s', async (...tokens) => {
  const page = new Page();
  const seen = Object.fromEntries(tokens.map((token) => [token, page.open('', { token }).seen]));
  await page.write(1, 100);
  expect(seen).toEqual({ right: [1], wrong: [expect.stringContaining('wrong token')] });
});

test('a slow reader misses nothing, and restarts another stream once', async () => {
  const page = new Page();
  const steady = page.open('steady');
  const slow = page.open('slow', { bytes: 200_000, readMs: 500 });
  await page.write(50, 100);
  expect(steady.seen).toEqual(upTo(50));
  await page.write(10, 3000);
  expect([slow.seen, page.startsOf('steady')]).toEqual([upTo(60), 2]);
  expect(page.startsOf('slow')).toBeGreaterThan(5);
});

test('streams that are restarted at a frozen node leave it within seconds', async () => {
  const page = new Page();
  page.nodes = ['current', 'current', 'frozen'];
  const first = page.open('first');
  await page.write(1, 100);
  page.open('second');
  await page.write(4, 1000);
  expect([first.seen, page.startsOf('first')]).toEqual([upTo(5), 2]);
});

test('a rate limit that refuses some restarted streams causes no endless restarts', async () => {
  const page = new Page();
  const streams = upTo(10).map(() => page.open('any'));
  for (const _ of upTo(30)) {
    page.allowance = 7;
    await page.write(1, 1000);
  }
  expect(page.begun.length).toBeLessThan(60);
  expect(streams.map(({ seen }) => seen)).toEqual(streams.map(() => upTo(30)));
  page.allowance = Infinity;
  await page.write(10, 4000);
  expect(page.connections).toBe(1);
});

test('a stream begins in a hidden tab, whose timers fire once a minute', async () => {
  const page = Object.assign(new Page(), { delayMs: 0 });
  const after = page.clock.after.bind(page.clock);
  vi.spyOn(page.clock, 'after').mockImplementation((ms, callback) => after(ms && 60_000, callback));
  const { seen } = page.open('any');
  await page.write(1, 100);
  expect(seen).toEqual([1]);
});

test.each(['unimplemented', 'forbidden'] as const)(
  'streams go alone while sharing is refused: %s',
  async (node) => {
    const page = new Page();
    page.nodes = [node];
    const streams = upTo(4).map(() => page.open('any'));
    await page.write(2, 1000);
    expect([page.connections, streams[0]?.seen]).toEqual([4, [1, 2]]);
    page.nodes = ['unimplemented', 'unimplemented', 'current'];
    await page.write(10, 4000);
    expect(page.connections).toBe(1);
    expect(streams.map(({ seen }) => seen)).toEqual(streams.map(() => upTo(12)));
  },
);

test('streams beyond the limit of a request take another connection', async () => {
  const page = new Page();
  const streams = upTo(501).map(() => page.open('any'));
  await page.write(1, 100);
  expect([page.connections, streams.flatMap(({ seen }) => seen).length]).toEqual([2, 501]);
});

test('outside a browser, streams share nothing', async () => {
  const page = new Page();
  vi.stubGlobal('location', undefined);
  for (const _ of upTo(3)) page.open('any');
  await page.write(1, 100);
  expect(page.connections).toBe(3);
});

function send(page: Page, paths: readonly string[], bytes = 4, user?: string): PulledCall {
  const call = new PulledCall({ authorization: 't', database: undefined }, undefined, undefined);
  const request = Buffer.from(JSON.stringify({ name: 'any', after: 0, bytes }));
  const caller = user === undefined ? undefined : { authorization: user };
  const calls = paths.map((to) => ({ path: to, request, caller }));
  multiplex(call, MultiplexRequest.encode({ calls }).finish(), page.deps);
  return call;
}

test('a node refuses too many calls, and a method that is not long-lived', async () => {
  const page = new Page();
  expect(() =>
    send(
      page,
      upTo(501).map(() => path),
    ),
  ).toThrow('500 are allowed');
  const call = send(page, [kvMethods.Atomic.path]);
  await call.next();
  const { status } = MultiplexResponse.decode((await call.next())?.bytes ?? new Uint8Array());
  expect(status?.code).toBe(grpcCodes.UNIMPLEMENTED);
});

test("the messages of an unread response count against their user's share until it ends", async () => {
  const page = Object.assign(new Page(), { latest: 1 });
  const call = send(
    page,
    upTo(20).map(() => path),
    1_000_000,
    'ann',
  );
  await page.clock.run();
  expect(Math.floor(page.held.heldBy(1, 'ann') / 1_000_000)).toBe(5);
  call.close();
  await page.clock.run();
  expect(page.held.total).toBe(0);
});

test('a request verifies each token once, four at a time, and none after its end', async () => {
  const page = new Page();
  const admit = vi.fn<MultiplexDeps['admit']>(async () => {
    await pause(page.clock, 10);
    throw wrongToken;
  });
  const call = new PulledCall({ authorization: 't', database: undefined }, undefined, undefined);
  const calls = upTo(100).map((at) => ({ path, caller: { authorization: `${at >> 1}` } }));
  multiplex(call, MultiplexRequest.encode({ calls }).finish(), { ...page.deps, admit });
  await page.clock.advance(15);
  call.close();
  await page.clock.advance(1000);
  expect(admit.mock.calls.map(([{ authorization }]) => authorization).join('')).toBe('01234567');
  expect(page.held.total).toBe(0);
});

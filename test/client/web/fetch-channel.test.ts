/** The web client on a simulated `fetch`: slow links, frozen nodes and failed connections. */
import { afterEach, expect, test, vi } from 'vitest';
import { pause } from '../../../base/clock.ts';
import { CoreClient } from '../../../client/core/client.ts';
import { resumableStream } from '../../../client/core/streams/resumable-stream.ts';
import { openKv } from '../../../client/web.ts';
import { fetchChannel } from '../../../client/web/fetch-channel.ts';
import { diagnose } from '../../../client/web/fetch-failure.ts';
import { frameOf } from '../../../client/core/web-frames.ts';
import { GetResponse } from '../../../protos/gen/kv.ts';
import { ManualClock } from '../../support/manual-clock.ts';

afterEach(() => void vi.unstubAllGlobals());

const bytesPerMs = 50;
const pieceBytes = 25_000;
const ok = frameOf(Buffer.from('grpc-status: 0')).fill(0x80, 0, 1);
const large = GetResponse.encode({ entries: [{ key: new Uint8Array(700_000) }] }).finish();
const byDefault = { excludesTransferTime: true };

const abortOf = (signal) =>
  new Promise<never>((_resolve, reject) => {
    signal.addEventListener('abort', () => reject(new Error('aborted')));
  });

/** Each call gets `message`, at 400 kbit/s. The node freezes after `bytesMax` of a response. */
function setUp(message: Uint8Array, { delayMs = 0, bytesMax = Infinity, hasOthers = false } = {}) {
  const clock = new ManualClock();
  const startedAt = clock.monotonic();
  const sentAt: number[] = [];
  vi.stubGlobal('fetch', async (_: string, request: { body: Uint8Array; signal: AbortSignal }) => {
    sentAt.push(Math.round((clock.monotonic() - startedAt) / 1000));
    const aborted = abortOf(request.signal);
    const wait = async (ms: number) => await Promise.race([aborted, pause(clock, ms)]);
    await wait(delayMs + request.body.length / bytesPerMs);
    const bytes = Buffer.concat([frameOf(message), ok]);
    let at = 0;
    const body = new ReadableStream<Uint8Array>({
      async pull(controller) {
        const piece = bytes.subarray(at, (at += pieceBytes));
        await wait(at > bytesMax ? Infinity : piece.length / bytesPerMs);
        controller.enqueue(piece);
      },
    });
    return { status: 200, body, headers: new Map([['content-type', 'application/grpc-web']]) };
  });
  const channel = fetchChannel('http://n1', [], hasOthers, clock);
  const client = new CoreClient(
    { endpoints: ['http://n1'], timeoutMs: 10_000 },
    { clock, openChannel: () => channel },
  );
  const outcomeOf = async (call: Promise<unknown>, ms = 30_000): Promise<string> =>
    await Promise.race([call.then(() => 'done', String), clock.advance(ms).then(() => 'pending')]);
  const stream = () =>
    resumableStream(
      { path: '/p', request: () => ok, read: () => 1, timeoutMs: 10_000 },
      { clock, endpoints: { count: 1, current: () => channel, moveOn: () => undefined } },
    ).next();
  return { channel, client, clock, sentAt, outcomeOf, stream };
}

test('a response that takes longer than the default timeout is fetched once', async () => {
  const { client, sentAt, outcomeOf } = setUp(large);
  expect([await outcomeOf(client.get([], byDefault)), sentAt]).toEqual(['done', [0]]);
});

test("a call's own timeout holds although bytes arrive", async () => {
  const { client, outcomeOf } = setUp(large);
  expect(await outcomeOf(client.get([], { timeoutMs: 5000 }), 5000)).toContain('deadline');
});

test.each([
  [0, 2],
  [600_000, 14],
])('a node that freezes after %i bytes is left at %i s', async (bytesMax, seconds) => {
  const { client, sentAt, outcomeOf } = setUp(large, { bytesMax });
  expect(await outcomeOf(client.get([], byDefault), 120_000)).toContain('deadline');
  expect(sentAt[1]).toBe(seconds);
});

test.each([
  [0, [0]],
  [3000, [0, 2]],
])('a stream with a large first message starts, with a delay of %i ms', async (delayMs, times) => {
  const { sentAt, outcomeOf, stream } = setUp(large, { delayMs });
  expect([await outcomeOf(stream()), sentAt]).toEqual(['done', times]);
});

test('a slow upload resends at most one chunk', async () => {
  const { client, sentAt, outcomeOf } = setUp(new Uint8Array(), { delayMs: 1900 });
  const upload = client.blobs.upload([new Uint8Array(700_000)], async () => undefined);
  expect(await outcomeOf(upload)).toBe('done');
  // The start, three chunks and two keepalives.
  expect(sentAt.length).toBeLessThanOrEqual(6 + 1);
});

test('a request that takes longer than the default timeout arrives', async () => {
  const { client, outcomeOf } = setUp(new Uint8Array());
  const chunk = { blob: 1, chunk: 0, data: new Uint8Array(800_000) };
  expect(await outcomeOf(client.blobs.write(chunk, byDefault))).toBe('done');
});

test('a timeout beside six open streams names the limit of a browser', async () => {
  const { channel, client, outcomeOf } = setUp(large, { bytesMax: 0 });
  for (let count = 0; count < 6; count += 1)
    void channel.stream('/p', ok, { deadline: Infinity }).next();
  expect(await outcomeOf(client.get([]))).toContain('six connections');
});

const coded = (code: string, message = code): Error => Object.assign(new Error(message), { code });
const failed = (cause: Error): Error => new TypeError('fetch failed', { cause });

test.each([
  [failed(coded('ECONNREFUSED')), true],
  [new TypeError('error sending request: client error (Connect): tcp connect error'), true],
  [failed(coded('ECONNRESET')), false],
  [coded('ECONNREFUSED'), false],
  [new TypeError('Failed to fetch'), false],
])('failure %# proves that nothing was sent, or does not', (error, isUnsent) => {
  expect(diagnose(error)).toMatchObject({ isUnsent });
});

test('a write to an untrusted server names the certificate, and is not applied', async () => {
  const cause = coded('UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'unable to verify the first certificate');
  vi.stubGlobal('fetch', () => Promise.reject(failed(cause)));
  const kv = await openKv({ endpoints: 'https://n1', token: 't' });
  await expect(kv.set(['a'], 1)).rejects.toMatchObject({
    outcome: 'not-applied',
    message: expect.stringContaining('certificate') as unknown,
  });
});

test.each([
  [failed(coded('CERT_HAS_EXPIRED')), true, /renew/],
  [failed(coded('ERR_TLS_CERT_ALTNAME_INVALID')), true, /use a host name/],
  [new TypeError('Failed to fetch'), true, /private CA/],
  [new TypeError('Failed to fetch'), false, /fetch$/],
  [failed(coded('ECONNREFUSED')), true, /REFUSED$/],
])('failure %# gets the advice that fits it', (error, mayBeUntrusted, advice) => {
  expect(diagnose(error, mayBeUntrusted ? 'https://n1' : '').reason).toMatch(advice);
});

test('opening creates no object that a worker binds to a request', async () => {
  vi.stubGlobal('AbortController', undefined);
  const kv = await openKv({ endpoints: 'https://n1', token: 't' });
  expect(() => kv.queue('mail')).not.toThrow();
});

test("another call's transfer excuses a missing response for 30 s", async () => {
  const { channel, client, sentAt, outcomeOf } = setUp(large, { delayMs: Infinity });
  if (channel.pace === undefined) throw new Error('the channel has no pace');
  vi.spyOn(channel.pace, 'movedAt', 'get').mockReturnValue(100_000);
  await outcomeOf(client.get([], byDefault), 33_000);
  expect(sentAt).toEqual([0, 32]);
});

test.each([
  [false, 32],
  [true, 10],
])(
  'beside an upload, a get with other endpoints (%s) leaves a frozen node at %i s',
  async (hasOthers, seconds) => {
    const { channel, client, sentAt, outcomeOf } = setUp(large, { delayMs: Infinity, hasOthers });
    channel.pace?.assumeUpload(700_000);
    await outcomeOf(client.get([], byDefault), 40_000);
    expect(sentAt[1]).toBe(seconds);
  },
);

test.each([
  ['a list', ({ client }) => client.list({ start: ok, end: ok }, byDefault).next(), 10],
  ['a stream', ({ stream }) => stream(), 10],
])('beside an upload, %s leaves a frozen node too', async (_, start, seconds) => {
  const setup = setUp(large, { delayMs: Infinity, hasOthers: true });
  setup.channel.pace?.assumeUpload(700_000);
  await setup.outcomeOf(start(setup), 60_000);
  expect(setup.sentAt[1]).toBe(seconds);
});

test("beside an upload, a consumer's poll leaves a frozen node before its leases end", async () => {
  const { channel, clock, outcomeOf } = setUp(large, { delayMs: Infinity, hasOthers: true });
  channel.pace?.assumeUpload(700_000);
  const timing = { deadline: clock.wall() + 5000, graceMsMax: 60_000 };
  const poll = channel.unary('/kvorum.queue.v1.Queue/Poll', ok, timing);
  expect(await outcomeOf(poll, 14_000)).toMatch(/KvorumCallError/);
});

test('beside an upload, a small write that may be slow leaves a frozen node', async () => {
  const { channel, clock, outcomeOf } = setUp(large, { delayMs: Infinity, hasOthers: true });
  channel.pace?.assumeUpload(700_000);
  const timing = { deadline: clock.wall() + 5000, graceMsMax: 60_000, mayBeSlow: true };
  expect(await outcomeOf(channel.unary('/p', ok, timing), 14_000)).toMatch(/deadline/);
});

test('a small write waits behind the writes that are answered', async () => {
  const { channel, clock, outcomeOf } = setUp(ok, { hasOthers: true });
  const timing = { deadline: clock.wall() + 4000, graceMsMax: 60_000, mayBeSlow: true };
  for (let count = 1; count <= 12; count += 1)
    void channel.unary('/p', new Uint8Array(count * 100_000), timing).catch(() => undefined);
  vi.stubGlobal('fetch', (_: string, { signal }: RequestInit) => abortOf(signal));
  expect(await outcomeOf(channel.unary('/p', ok, timing), 22_000)).toBe('pending');
});

test('calls that fail beside an upload do not keep the upload at a frozen node', async () => {
  const { channel, clock, outcomeOf } = setUp(large, { delayMs: Infinity, hasOthers: true });
  const slow = { graceMsMax: 60_000, mayBeSlow: true };
  const upload = channel.unary('/p', new Uint8Array(256_000), {
    ...slow,
    deadline: clock.wall() + 4000,
  });
  const lost = new AbortController();
  const other = { ...slow, deadline: clock.wall() + 60_000, signal: lost.signal };
  void channel.unary('/p', ok, other).catch(() => undefined);
  clock.after(15_000, () => lost.abort());
  // 16 s for the upload, and its timeout.
  expect(await outcomeOf(upload, 21_000)).toMatch(/deadline/);
});

import { describe, expect, test } from 'vitest';
import { DivergedError } from '../../../api/errors.ts';
import type { HttpResponse, HttpHandler, HttpRequest } from '../../../rpc/http/http-port.ts';
import { serveExchange } from '../../../rpc/http/serve-exchange.ts';
import type { ResponseHead, Exchange } from '../../../net/socket/exchange.ts';
import { CorruptionError } from '../../../storage/errors.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { StreamedBody } from './support.ts';

/** An exchange that records the calls made on it. */
class FakeExchange implements Exchange {
  readonly method: string = 'POST';
  readonly target: string = '/path';
  readonly body = Buffer.from('body');
  readonly identity = {};
  readonly log: string[] = [];
  readonly sent: (() => void)[] = [];
  isCancelled = false;
  hasCapacity = true;
  onCancelled: (() => void) | undefined = undefined;

  constructor(change: { readonly method?: string; readonly target?: string } = {}) {
    this.method = change.method ?? this.method;
    this.target = change.target ?? this.target;
  }

  cancel(): void {
    this.isCancelled = true;
    this.onCancelled?.();
  }

  field(name: string): string | undefined {
    return name === 'authorization' ? 'Bearer a' : undefined;
  }

  tryRespond({ status }: ResponseHead, body: Uint8Array): boolean {
    if (!this.hasCapacity && status === 200) return false;
    this.log.push(`${status} ${Buffer.from(body).toString()}`);
    return true;
  }

  begin({ status }: ResponseHead): void {
    this.log.push(`begin ${status}`);
  }

  tryWrite(chunk: Uint8Array, onSent: () => void): boolean {
    this.log.push(`write ${Buffer.from(chunk).toString()}`);
    this.sent.push(onSent);
    return this.hasCapacity;
  }

  end(): void {
    this.log.push('end');
  }

  abort(): void {
    this.log.push('abort');
  }
}

const whole: HttpResponse = { status: 200, body: Buffer.from('response') };

function serve(
  exchange: Exchange,
  handler: HttpHandler,
): {
  readonly clock: ManualClock;
  readonly bugs: unknown[];
  readonly done: Promise<void> | undefined;
} {
  const clock = new ManualClock();
  const bugs: unknown[] = [];
  const onBug = (error: unknown): void => void bugs.push(error);
  const done = serveExchange(exchange, { handler, clock, stallMs: 30_000, onBug });
  return { clock, bugs, done };
}

// oxlint-disable-next-line require-yield -- it fails before its first chunk.
async function* brokenBody(failure: Error): AsyncGenerator<Uint8Array, void, undefined> {
  throw await Promise.resolve(failure);
}

/** Responds with this streamed body. */
function streaming(chunks: StreamedBody): HttpHandler {
  return ({ signal }) => ({ status: 200, body: chunks.body(signal) });
}

async function requestOf(target: string): Promise<HttpRequest> {
  const seen: HttpRequest[] = [];
  await serve(new FakeExchange({ target }), (request) => {
    seen.push(request);
    return whole;
  }).done;
  const [request] = seen;
  if (request === undefined) throw new Error('no request');
  return request;
}

test.each([
  ['/a/b', '/a/b'],
  ['/a?b=/c?d', '/a'],
  ['/', '/'],
  ['*', '*'],
  ['http://host:1/a?b', '/a'],
  ['HTTPS://host', '/'],
  ['//a', '//a'],
  ['', ''],
])('the target "%s" has the path "%s"', async (target, path) => {
  expect((await requestOf(target)).path).toBe(path);
});

test('reading a header that is not retained is a bug', async () => {
  const request = await requestOf('/');
  expect([request.header('authorization'), request.header('x-denokv-version')]).toEqual([
    'Bearer a',
    undefined,
  ]);
  expect(() => request.header('cookie')).toThrow('cookie');
});

test('a complete response is sent, synchronously or later', async () => {
  const [first, second] = [new FakeExchange(), new FakeExchange()];
  await serve(first, () => whole).done;
  await serve(second, async () => await Promise.resolve(whole)).done;
  expect([first.log, second.log]).toEqual([['200 response'], ['200 response']]);
});

test('a response over quota becomes a short 503', async () => {
  const exchange = new FakeExchange();
  exchange.hasCapacity = false;
  await serve(exchange, () => whole).done;
  expect(exchange.log).toEqual([
    '503 Too many responses on this node have not been read: this user or this database is at its share.',
  ]);
});

describe('a handler that throws', () => {
  test.each([
    [
      'at once',
      (): never => {
        throw new Error('bug');
      },
    ],
    ['later', async (): Promise<never> => await Promise.reject(new Error('bug'))],
  ])('%s is reported', async (_name, handler) => {
    const exchange = new FakeExchange();
    const { bugs, done } = serve(exchange, handler);
    await done;
    expect(bugs).toEqual([new Error('bug')]);
    expect(exchange.log).toEqual(['500 An internal server error occurred.']);
  });

  test.each([
    ['a bug', new Error('bug')],
    ['corruption (C-4)', new CorruptionError('a stored record is malformed')],
  ])(
    'in the middle of its body, %s, is reported, and the response is aborted',
    async (_name, failure) => {
      const exchange = new FakeExchange();
      const { bugs, done } = serve(exchange, () => ({ status: 200, body: brokenBody(failure) }));
      await done;
      expect(bugs).toEqual([failure]);
      expect(exchange.log).toEqual(['begin 200', 'abort']);
    },
  );

  test('a reportable error in its body is not a bug: the response is aborted', async () => {
    const exchange = new FakeExchange();
    const body = brokenBody(new DivergedError());
    const { bugs, done } = serve(exchange, () => ({ status: 200, body }));
    await done;
    expect([bugs, exchange.log]).toEqual([[], ['begin 200', 'abort']]);
  });
});

describe('a streamed body', () => {
  test('is sent chunk by chunk, each after the previous flush, skipping empty ones', async () => {
    const [exchange, chunks] = [new FakeExchange(), new StreamedBody()];
    for (const chunk of ['one', '', 'two']) chunks.send(chunk);
    chunks.end();
    const { clock, done } = serve(exchange, streaming(chunks));
    await clock.run();
    expect([exchange.log, chunks.taken]).toEqual([['begin 200', 'write one'], 1]);
    exchange.sent.shift()?.();
    await clock.run();
    exchange.sent.shift()?.();
    await done;
    expect(exchange.log).toEqual(['begin 200', 'write one', 'write two', 'end']);
  });

  test('is aborted when the client reads nothing for 30 s', async () => {
    const [exchange, chunks] = [new FakeExchange(), new StreamedBody()];
    chunks.send('one');
    const { clock, done } = serve(exchange, streaming(chunks));
    await clock.advance(29_999);
    expect(exchange.log).toEqual(['begin 200', 'write one']);
    await clock.advance(1);
    await done;
    expect([exchange.log.at(-1), chunks.isFinished]).toEqual(['abort', true]);
  });

  test('may be silent for longer than that', async () => {
    const [exchange, chunks] = [new FakeExchange(), new StreamedBody()];
    const { clock, done } = serve(exchange, streaming(chunks));
    await clock.advance(100_000);
    expect(exchange.log).toEqual(['begin 200']);
    chunks.end();
    await done;
    expect(exchange.log).toEqual(['begin 200', 'end']);
  });

  test('is aborted when a chunk exceeds the quota', async () => {
    const [exchange, chunks] = [new FakeExchange(), new StreamedBody()];
    exchange.hasCapacity = false;
    chunks.send('one');
    await serve(exchange, streaming(chunks)).done;
    expect([exchange.log.at(-1), chunks.isFinished]).toEqual(['abort', true]);
  });

  test.each(['while it waits for its reader', 'while it waits for its handler'])(
    'ends when the client disconnects %s',
    async (when) => {
      const [exchange, chunks] = [new FakeExchange(), new StreamedBody()];
      if (when.endsWith('reader')) chunks.send('one');
      const { clock, done } = serve(exchange, streaming(chunks));
      await clock.run();
      exchange.cancel();
      await done;
      expect(chunks.isFinished).toBe(true);
    },
  );

  test('is closed without being started if the client is already gone', async () => {
    const [exchange, chunks] = [new FakeExchange(), new StreamedBody()];
    exchange.cancel();
    await serve(exchange, streaming(chunks)).done;
    expect([exchange.log, chunks.taken]).toEqual([['200 '], 0]);
  });

  test('is not sent to HEAD', async () => {
    const [exchange, chunks] = [new FakeExchange({ method: 'HEAD' }), new StreamedBody()];
    chunks.send('one');
    await serve(exchange, streaming(chunks)).done;
    expect(exchange.log).toEqual(['200 ']);
  });
});

test('the signal is aborted when the client disconnects, even if it is first read later', async () => {
  const exchange = new FakeExchange();
  const seen: HttpRequest[] = [];
  const responders: ((response: HttpResponse) => void)[] = [];
  const { done } = serve(exchange, (request) => {
    seen.push(request);
    return new Promise((resolve) => responders.push(resolve));
  });
  const early = seen[0]?.signal;
  expect(early?.aborted).toBe(false);
  exchange.cancel();
  expect([early?.aborted, seen[0]?.signal.aborted]).toEqual([true, true]);
  responders[0]?.(whole);
  await done;
});

/** Consumer failover over scripted channels. */
import { expect, test } from 'vitest';
import * as wire from '../../../../protos/gen/queue.ts';
import { httpError, toCallError } from '../../../../client/core/call-failures.ts';
import { QueueClient } from '../../../../client/core/admin/queue-client.ts';
import type { ListenOptions } from '../../../../client/core/queue/queue-handlers.ts';
import type { MessageOutcome } from '../../../../client/core/queue/outcome.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { failure, ScriptedChannel } from '../scripted-channel.ts';
import type { Step } from '../scripted-channel.ts';
import type { BidiStream, ClientChannel } from '../../../../client/core/transport.ts';

const subscribed = wire.ListenResponse.encode({
  subscribed: { leaseMs: 30_000 },
}).finish();

class ConsumerChannel extends ScriptedChannel implements ClientChannel {
  readonly sent: Uint8Array[] = [];

  openBidi(path: string, signal: AbortSignal): BidiStream {
    const send = (message: Uint8Array): void => void this.sent.push(message);
    return { messages: this.stream(path, new Uint8Array(), { signal }), send };
  }

  override close(): void {
    this.scripts.length = 0;
  }
}

function delivered(number: number): Uint8Array {
  const name = Buffer.of(number);
  return wire.ListenResponse.encode({
    delivered: { messages: [{ id: name, delivery: name, attempt: 1 }] },
  }).finish();
}

/** Listens on scripted endpoints until `end` aborts. */
function listen(scripts: readonly Step[][], params: Partial<ListenOptions> = {}, timeoutMs = 3000) {
  const clock = new ManualClock();
  const channels = scripts.map((script, number) => new ConsumerChannel(`n${number + 1}`, script));
  const client = new QueueClient(
    { endpoints: channels.map(({ endpoint }) => endpoint), timeoutMs },
    {
      clock,
      admin: { call: async () => await Promise.reject(failure('GRPC')) },
      openChannel: (name) => channels.find(({ endpoint }) => endpoint === name) ?? fail(name),
    },
  );
  const end = new AbortController();
  const finished = client
    .listen({
      topic: '',
      inFlightMax: 1,
      signal: end.signal,
      handle: async () => await Promise.resolve('done'),
      ...params,
    })
    .catch((error: unknown) => error);
  return { clock, channels, end, finished };
}

test('a consumer fails over from a silent node, even if detection outlasts its timeout', async () => {
  const { clock, channels, end, finished } = listen([
    [subscribed, 'silence'],
    [subscribed, 'silence'],
  ]);
  await clock.advance(1000);
  await clock.advance(16_000);
  expect(channels.map(({ requests }) => requests.length)).toEqual([1, 1]);
  expect(channels[1]?.open).toBe(1);
  end.abort();
  // The node never sends `no_more`.
  await clock.advance(3000);
  expect(await finished).toBeUndefined();
});

test.each(['DIVERGED', 'IO', 'DEADLINE_EXCEEDED', 'OUTCOME_UNKNOWN'])(
  'a consumer fails over after %s',
  async (code) => {
    const { clock, channels, end, finished } = listen([
      [subscribed, failure(code, { retryable: false })],
      [subscribed, 'silence'],
    ]);
    await clock.advance(1000);
    expect(channels[1]?.open).toBe(1);
    end.abort();
    await clock.advance(3000);
    expect(await finished).toBeUndefined();
  },
);

test('a consumer fails if a web server responds', async () => {
  const refusal = toCallError(
    { kind: 'unknown', reason: 'malformed', message: 'HTTP status 404', httpStatus: 404 },
    'n1',
  );
  const { clock, finished } = listen([[refusal], [subscribed, 'silence']], {}, 2 ** 50);
  await clock.advance(1000);
  expect(await finished).toBe(refusal);
});

test("a consumer that has been served outlasts a proxy's 404", async () => {
  const refusal = httpError(404, 'n1', false);
  const scripts = [
    [subscribed, refusal],
    [subscribed, 'silence'],
  ];
  const { clock, channels, end, finished } = listen(scripts, {}, 2 ** 50);
  await clock.advance(1000);
  expect(channels[1]?.open).toBe(1);
  end.abort();
  await clock.advance(3000);
  expect(await finished).toBeUndefined();
});

test('a message redelivered while its handler runs is not handled concurrently', async () => {
  const handlers: ((outcome: MessageOutcome) => void)[] = [];
  const { clock, channels, end, finished } = listen(
    [
      [subscribed, delivered(1), failure('STOPPING')],
      [subscribed, delivered(1), 'silence'],
    ],
    {
      inFlightMax: 3,
      handle: async () =>
        await new Promise((resolve) => {
          handlers.push(resolve);
        }),
    },
  );
  await clock.advance(1000);
  expect(handlers).toHaveLength(1);
  handlers[0]?.('done');
  await clock.advance(1000);
  expect(handlers).toHaveLength(1);
  const sent = channels[1]?.sent.map((bytes) => wire.ListenRequest.decode(bytes));
  // Both deliveries are acknowledged, because only the node knows which one is valid.
  expect(sent?.filter(({ settle }) => settle?.acknowledge.length === 1)).toHaveLength(2);
  end.abort();
  await clock.advance(20_000);
  expect(await finished).toBeUndefined();
});

test('a stopping consumer does not restart a redelivered message whose handler failed', async () => {
  const handlers: ((outcome: MessageOutcome) => void)[] = [];
  const { clock, end, finished } = listen(
    [
      [subscribed, delivered(1), failure('STOPPING')],
      [subscribed, delivered(1), 'silence'],
    ],
    {
      inFlightMax: 3,
      handle: async () =>
        await new Promise((resolve) => {
          handlers.push(resolve);
        }),
    },
  );
  await clock.advance(1000);
  end.abort();
  handlers[0]?.('failed');
  await clock.advance(20_000);
  expect(await finished).toBeUndefined();
  expect(handlers).toHaveLength(1);
});

test('a consumer fails if its request is rejected', async () => {
  const refusal = failure('INVALID_ARGUMENT', { retryable: false });
  const { clock, finished } = listen([[refusal], [subscribed, 'silence']]);
  await clock.advance(1000);
  expect(await finished).toBe(refusal);
});

test('a handler that outlives its node counts toward the limit on the next, and delays the stop', async () => {
  const handled: string[] = [];
  const handlers: (() => void)[] = [];
  const { clock, channels, end, finished } = listen(
    [
      [subscribed, delivered(1), failure('STOPPING')],
      [subscribed, delivered(2), 'silence'],
    ],
    {
      inFlightMax: 3,
      handle: async ({ id }) => {
        handled.push(id);
        // Acknowledged by a write.
        if (id === '02') return 'acknowledged';
        return await new Promise((resolve) => {
          handlers.push(() => resolve('done'));
        });
      },
    },
  );
  await clock.advance(1000);
  expect(handled).toEqual(['01', '02']);
  const requested = channels[1]?.sent.map((bytes) => wire.ListenRequest.decode(bytes));
  expect(requested?.[0]?.subscribe).toMatchObject({ maxInFlight: 3, wanted: 2 });
  expect(requested?.filter(({ want }) => want?.count === 1)).toHaveLength(1);
  end.abort();
  await clock.advance(1000);
  let isFinished = false;
  void finished.then(() => {
    isFinished = true;
  });
  await clock.run();
  expect(isFinished).toBe(false);
  for (const finish of handlers) finish();
  // This node never responds, and no other is reachable.
  await clock.advance(30_000);
  expect(await finished).toBeUndefined();
});

test('a handler that throws stops the consumer, even after its node has failed', async () => {
  const handlers: ((error: Error) => void)[] = [];
  const { clock, finished } = listen(
    [
      [subscribed, delivered(1), failure('STOPPING')],
      [subscribed, 'silence'],
    ],
    {
      inFlightMax: 2,
      handle: async () =>
        await new Promise((_, reject) => {
          handlers.push(reject);
        }),
    },
  );
  await clock.advance(1000);
  const error = new Error('the output is closed');
  for (const controller of handlers) controller(error);
  await clock.advance(30_000);
  expect(await finished).toBe(error);
});

function fail(name: string): never {
  throw new Error(`no endpoint ${name}`);
}

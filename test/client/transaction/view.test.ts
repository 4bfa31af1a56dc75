import { expect, test, vi } from 'vitest';
import { pause } from '../../../base/clock.ts';
import { View } from '../../../client/transaction/view.ts';
import { KvorumClient } from '../../../client/transport/client.ts';
import { GetRequest, GetResponse } from '../../../protos/gen/kv.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { failure, ScriptedChannel } from '../core/scripted-channel.ts';
import { inView } from '../../../client/internal/reads.ts';

const notFound = failure('VIEW_NOT_FOUND', { retryable: false });

/** The first request at `a` opens the view, and the last releases it. */
test.each([
  ['is repeated at its own endpoint, which may be a load balancer', notFound, 0, [22, 0]],
  ['is not repeated after a failover', failure('UNREACHABLE'), 0, [3, 1]],
  ['is not repeated once the view must have expired', notFound, 6000, [4, 0]],
])('a read that misses its view %s', async (_, firstFailure, roundTripMs, expected) => {
  const clock = new ManualClock();
  const channels = { a: new ScriptedChannel('a', []), b: new ScriptedChannel('b', []) };
  const opened = GetResponse.encode({ readVersionstamp: new Uint8Array(10).fill(1) }).finish();
  const delayed = (respond) => async () => {
    await pause(clock, roundTripMs);
    return await respond();
  };
  const spies = [
    vi
      .spyOn(channels.a, 'unary')
      .mockImplementationOnce(delayed(() => opened))
      .mockImplementation(delayed(() => Promise.reject(firstFailure))),
    vi.spyOn(channels.b, 'unary').mockRejectedValue(notFound),
  ];
  const client = new KvorumClient(
    { endpoints: ['a', 'b'], timeoutMs: 10_000 },
    { clock, openChannel: (endpoint) => channels[endpoint] },
  );
  const touchView = (options) => client.get([], { view: options[inView] });
  const view = new View({ clock, reads: { touchView } }, undefined);
  const read = view.read({}, touchView).catch(({ code }) => {
    view.close();
    return code;
  });
  await clock.advance(1000 + 25 * roundTripMs);
  expect(await read).toBe('VIEW_NOT_FOUND');
  expect(spies.map(({ mock }) => mock.calls.length)).toEqual(expected);
});

test('the views of finished transactions are released together, and once', async () => {
  const clock = new ManualClock();
  const channel = new ScriptedChannel('a', []);
  const requests = [];
  vi.spyOn(channel, 'unary').mockImplementation((_, request) => {
    const count = requests.push(GetRequest.decode(request));
    if (count > 2) return Promise.reject(failure('UNREACHABLE'));
    return Promise.resolve(
      GetResponse.encode({ readVersionstamp: new Uint8Array(10).fill(count) }).finish(),
    );
  });
  const client = new KvorumClient(
    { endpoints: ['a'], timeoutMs: 10_000 },
    { clock, openChannel: () => channel },
  );
  const touchView = (options) => client.get([], { view: options[inView] });
  for (const view of [0, 1].map(() => new View({ clock, reads: { touchView } }, undefined))) {
    await view.read({}, () => Promise.resolve());
    view.close();
  }
  await clock.advance(5000);
  expect(requests.map(({ releasedViews }) => releasedViews.map((view) => view[0]))).toEqual([
    [],
    [],
    [1, 2],
  ]);
});

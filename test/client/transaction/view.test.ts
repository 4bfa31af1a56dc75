import { expect, test, vi } from 'vitest';
import { inView } from '../../../client/internal/calls.ts';
import { View } from '../../../client/transaction/view.ts';
import { KvorumClient } from '../../../client/transport/client.ts';
import { GetResponse } from '../../../protos/gen/kv.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { failure, ScriptedChannel } from '../core/scripted-channel.ts';

const notFound = failure('VIEW_NOT_FOUND', { retryable: false });

test.each([
  ['is repeated at its own endpoint, which may be a load balancer', notFound, [21, 0]],
  ['is not repeated after a failover', failure('UNREACHABLE'), [2, 1]],
])('a read that misses its view %s', async (_, firstFailure, expected) => {
  const clock = new ManualClock();
  const channels = { a: new ScriptedChannel('a', []), b: new ScriptedChannel('b', []) };
  const opened = GetResponse.encode({ readVersionstamp: new Uint8Array(10).fill(1) }).finish();
  const spies = [
    vi.spyOn(channels.a, 'unary').mockResolvedValueOnce(opened).mockRejectedValue(firstFailure),
    vi.spyOn(channels.b, 'unary').mockRejectedValue(notFound),
  ];
  const client = new KvorumClient(
    { endpoints: ['a', 'b'], timeoutMs: 10_000 },
    { clock, openChannel: (endpoint) => channels[endpoint] },
  );
  const touchView = (options) => client.get([], { view: options[inView] });
  const view = new View({ clock, touchView }, undefined);
  const read = view.read({}, touchView).catch(({ code }) => code);
  await clock.advance(1000);
  expect(await read).toBe('VIEW_NOT_FOUND');
  expect(spies.map(({ mock }) => mock.calls.length)).toEqual(expected);
});

/** The writes of a session, on a cluster that is slow or overloaded. */
import { expect, test } from 'vitest';
import { pause } from '../../../base/clock.ts';
import { AtomicResponse, OpenSessionResponse } from '../../../protos/gen/kv.ts';
import { stamp } from '../../rpc/grpc/fake-gateway.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { openWriter } from '../order/fake-store.ts';
import { failure } from './scripted-channel.ts';
import type { ClientChannel } from '../../../client/core/transport.ts';
import { KvorumClient } from '../../../client/transport/client.ts';

async function setUp({ hasSession = true } = {}) {
  const clock = new ManualClock();
  const cluster = { commitMs: 0, overloadedCount: 0 };
  const sentAt: number[] = [];
  const openChannel = (endpoint: string): ClientChannel => ({
    endpoint,
    connect: async () => await Promise.resolve(true),
    unary: async (path, _request, { deadline }) => {
      if (sentAt.push(clock.monotonic()) <= cluster.overloadedCount) throw failure('OVERLOADED');
      const timeoutMs = deadline - clock.wall();
      const leftMs = timeoutMs - Math.min(100, timeoutMs / 10);
      await pause(clock, Math.min(leftMs, cluster.commitMs));
      if (leftMs < cluster.commitMs) throw failure('OUTCOME_UNKNOWN', { outcome: 'unknown' });
      if (path.endsWith('OpenSession')) return OpenSessionResponse.encode({ session: 5 }).finish();
      return AtomicResponse.encode({ committed: { versionstamp: stamp(7) } }).finish();
    },
    stream: () => expect.unreachable(),
    close: () => undefined,
  });
  const options = { endpoints: ['n1', 'n2', 'n3'], timeoutMs: 10_000 };
  const writer = openWriter(new KvorumClient(options, { clock, openChannel }), clock);
  /** Returns when each attempt began. Rejects if the write fails. */
  const write = async (commitMs: number): Promise<number[]> => {
    const startedAt = clock.monotonic();
    cluster.commitMs = commitMs;
    const written = writer.commit({ checks: [], mutations: [] }, options, () => undefined);
    await Promise.all([written, clock.advance(10_000)]);
    return sentAt.splice(0).map((at) => at - startedAt);
  };
  if (hasSession) await write(0);
  return { cluster, write };
}

test.each([2400, 7500])('of writes that take %i ms, only the first is resent', async (ms) => {
  const { write } = await setUp();
  expect([await write(ms), await write(ms), await write(9000)]).toEqual([[0, 1900], [0], [0]]);
});

test('after one fast write, a node that hangs is left early again', async () => {
  const { write } = await setUp();
  await write(5000);
  await write(5);
  expect(await write(5000)).toEqual([0, 1900]);
});

test('an overloaded leader is not tried again at once through another node', async () => {
  const { cluster, write } = await setUp();
  cluster.overloadedCount = 3;
  expect(await write(5)).toEqual([0, 20, 60, 140]);
});

test('a new client opens its session although commits are slow', async () => {
  const { write } = await setUp({ hasSession: false });
  expect((await write(3500)).length).toBeLessThanOrEqual(4);
});

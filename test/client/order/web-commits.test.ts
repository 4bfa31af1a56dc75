/** The web client's commits that name predecessors. */
import { expect, test } from 'vitest';
import { versionstampAt } from '../../../api/model/index.ts';
import { pause } from '../../../base/clock.ts';
import { deadlineError } from '../../../client/core/call-failures.ts';
import { FollowingCommits } from '../../../client/core/multiplex/following-commits.ts';
import { Calls } from '../../../client/internal/calls.ts';
import { Kv } from '../../../client/kv.ts';
import { nativeRuntime } from '../../../client/native/runtime.ts';
import { keyedSender } from '../../../client/web/keyed-sender.ts';
import { MultiplexResponse } from '../../../protos/gen/web.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { caught, times } from './fake-store.ts';

const never = () => new Promise(() => undefined);

test('a burst on one key that takes longer than the timeout does not fail', async () => {
  const clock = new ManualClock();
  let freeAt = 0;
  // The link carries one commit in 10 ms.
  const atomicOnce = async (_, __, { timeoutMs }) => {
    freeAt = Math.max(freeAt, clock.monotonic()) + 10;
    const takesMs = freeAt - clock.monotonic();
    await pause(clock, Math.min(takesMs, timeoutMs));
    if (takesMs > timeoutMs) throw deadlineError('', true);
    return { kind: 'committed', versionstamp: versionstampAt(7) };
  };
  const client = { movedAt: -Infinity, atomicOnce };
  const kv = new Kv(
    new Calls({ timeoutMs: 2000 }, { ...nativeRuntime, client, clock, sender: keyedSender }),
  );
  const results = times(400, (n) =>
    caught(kv.atomic().set(['k'], new Uint8Array(60_000).fill(n)).commit()),
  );
  await clock.advance(10_000);
  expect((await Promise.all(results)).filter(({ ok }) => !ok)).toEqual([]);
});

test('a held commit leaves with the result of its predecessor, although another commit is slow', async () => {
  const clock = new ManualClock();
  let requestCount = 0;
  async function* call() {
    requestCount += 1;
    for (const position of [0, 1]) {
      await pause(clock, 10);
      yield MultiplexResponse.encode({ call: position, response: Uint8Array.of(1) }).finish();
    }
  }
  const commits = new FollowingCommits({ endpoint: '', clock, pace: {}, unary: never, call });
  const send = (hasPredecessors) =>
    void commits.send(new Uint8Array(1), { deadline: clock.wall() + 1000, hasPredecessors });
  send(false);
  await clock.advance(0);
  void [send(false), send(true)];
  await clock.advance(15);
  send(true);
  await clock.advance(5);
  expect(requestCount).toBe(2);
});

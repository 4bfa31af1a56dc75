import { expect, test, vi } from 'vitest';
import { GroupRequest, GroupResponse } from '../../../protos/gen/groups.ts';
import type { Dial } from '../../../rpc/peer/channel.ts';
import { GroupCaller } from '../../../rpc/peer/group-calls.ts';
import { ManualClock } from '../../support/manual-clock.ts';

test('a node that does not connect leaves time for the others, and a slow one is still reached', async () => {
  const clock = new ManualClock();
  const sent: number[] = [];
  const dial = vi.fn<Dial>(() => ({
    write: (bytes) => void sent.push(GroupRequest.decode(bytes).id),
    close: () => undefined,
  }));
  const respond = (id: number) =>
    dial.mock.lastCall?.[0].onMessage(
      GroupResponse.encode({ id, latestClusterVersion: 7 }).finish(),
    );
  const caller = new GroupCaller(clock, () => dial);
  const outcomes: unknown[] = [];
  const call = () =>
    void caller.call('n1', { report: true }, 2000).then((outcome) => outcomes.push(outcome));

  call();
  await clock.advance(1000);
  expect(outcomes).toMatchObject([{ wasSent: false }]);

  call();
  respond(0);
  await clock.advance(1900);
  respond(2);
  await clock.advance(1);
  expect(outcomes[1]).toMatchObject({ id: 2 });
  expect(sent).toEqual([0, 2]);
  expect(dial).toHaveBeenCalledOnce();
});

test.each([
  [5, [0], [{ wasSent: false, reason: expect.stringContaining('a release before 0.6.0') }]],
  [6, [0, 1], []],
])('a node that greets without a version is asked for it: %i', async (version, ids, expected) => {
  const clock = new ManualClock();
  const sent: number[] = [];
  const dial = vi.fn<Dial>(() => ({
    write: (bytes) => void sent.push(GroupRequest.decode(bytes).id),
    close: () => undefined,
  }));
  const caller = new GroupCaller(
    clock,
    () => dial,
    async () => ({ maxClusterVersion: version }),
  );
  const outcomes: unknown[] = [];
  void caller.call('n1', { report: true }, 2000).then((outcome) => outcomes.push(outcome));
  dial.mock.lastCall?.[0].onMessage(new Uint8Array());
  await clock.advance(1);
  expect([sent, outcomes]).toEqual([ids, expected]);
});

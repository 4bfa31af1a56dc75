/** How long a commit waits for a hook's stream. */
import { expect, test, vi } from 'vitest';
import { pause } from '../../../base/clock.ts';
import { HookStream } from '../../../client/read-your-writes/hook-stream.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { stamp } from '../core/fake-cluster.ts';

const pageAt = (index, key) => ({
  entries: [{ key: Uint8Array.of(key), versionstamp: stamp(index) }],
  versionstamp: stamp(index),
});

test('a set does not wait for a page that an earlier commit has pushed its key out of', async () => {
  const clock = new ManualClock();
  const subject = { start: Uint8Array.of(0), end: Uint8Array.of(9), reverse: false, limit: 1 };
  const stream = new HookStream(subject, { clock, validate: () => Promise.resolve([]) });
  const open = async function* () {
    yield pageAt(1, 5);
    await pause(clock, 10);
    yield pageAt(2, 4);
    await pause(clock, 60_000);
  };
  void (async () => {
    for await (const _ of stream.follow(open, new AbortController().signal));
  })();
  await clock.advance(1);
  const onReturn = vi.fn<() => void>();
  void stream.catchUp(stamp(3), true).then(onReturn);
  await clock.advance(100);
  expect(onReturn).toHaveBeenCalled();
});

import { expect, test } from 'vitest';
import { makeProbe } from '../../../storage/engine/level-probe.ts';
import { ManualClock } from '../../support/manual-clock.ts';

test('a probe seeks, and uses gets only for a while after a long run of dead records', async () => {
  const [clock, live, calls] = [new ManualClock(), ['a', 'e', 'f'], [] as string[]];
  const probe = makeProbe({
    seek: (start) => {
      calls.push(`seek ${start}`);
      clock.jump(1000);
      const key = live.find((each) => each >= start);
      return Promise.resolve(key === undefined ? undefined : [key, 'v']);
    },
    fetch: (key) => {
      calls.push(`get ${key}`);
      return Promise.resolve(live.includes(key) ? 'v' : undefined);
    },
    clock,
  });
  expect([...(await probe(['f', 'e', 'c', 'b', 'a', 'a'])).keys()]).toEqual(live);
  clock.jump(20_000);
  expect((await probe(['g', 'h'])).size).toBe(0);
  expect(calls).toEqual(['seek a', 'seek b', 'get f', 'seek g']);
});

import { expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { FullWatch } from '../../../service/backup/full-watch.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const point = { index: asLogIndex(7), timeMs: 7 };

/** Another node has uploaded for `ranMs`. */
function setUp(ranMs: number) {
  const clock = new ManualClock();
  const store = { bytes: 1 as number | undefined, isComplete: false, isDown: false };
  const watch = new FullWatch({
    clock,
    limits: { stallMsMin: 100, stallMsMax: 1000 },
    isOwn: () => false,
    uploader: () => undefined,
    list: async () =>
      await Promise.resolve(store.isComplete ? [{ name: '', first: 7, last: point }] : []),
    measure: async () =>
      await (store.isDown ? Promise.reject(new Error('down')) : Promise.resolve(store.bytes)),
  });
  const running = {
    id: 'x',
    point,
    takenAtMs: clock.wall() - ranMs,
    shipped: undefined,
    segmentStart: 0,
  };
  const after = async (ms: number) => {
    clock.jump(ms);
    return await watch.check(running);
  };
  return { store, after };
}

test.each([
  [0, 100],
  [500, 500],
  [1e6, 1000],
])('an upload that has run for %i ms may stall for %i ms', async (ranMs, stallMs) => {
  const { after } = setUp(ranMs);
  expect([await after(0), await after(stallMs - 1), await after(1)]).toEqual([
    'running',
    'running',
    'lost',
  ]);
});

test('neither time nor an outage of the store ends an upload that advances', async () => {
  const { store, after } = setUp(0);
  for (const bytes of [1, 2, 3]) {
    store.bytes = bytes;
    expect(await after(1e7)).toBe('running');
  }
  store.isDown = true;
  await expect(after(1e7)).rejects.toThrow('down');
  store.isDown = false;
  expect(await after(1)).toBe('running');
});

test.each([
  [true, 'complete'],
  [false, 'lost'],
])('an upload without a marker has ended (stored: %s)', async (isComplete, state) => {
  const { store, after } = setUp(0);
  Object.assign(store, { bytes: undefined, isComplete });
  expect(await after(0)).toBe(state);
});

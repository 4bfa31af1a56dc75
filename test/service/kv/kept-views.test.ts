import { beforeEach, expect, test, vi } from 'vitest';
import { limits, ViewNotFoundError } from '../../../api/index.ts';
import { KeptViews } from '../../../service/kv/kept-views.ts';
import { creationOf, key } from './indexed-users.ts';
import { commitOf, mutation, ResolvingLeader } from './resolving-leader.ts';

const [backend, ada] = [{ database: 0 }, { database: 0, user: 'ada' }];
let leader: ResolvingLeader;
let views: KeptViews;
beforeEach(async () => {
  leader = await ResolvingLeader.start();
  views = new KeptViews(leader.node.gateway.state, leader.node.clock);
});

const write = () => leader.write(commitOf([], mutation('set', ['a'], 1)));

function touch(party, at?) {
  const { view, appliedIndex } = views.lend(party, at);
  view.close();
  return appliedIndex;
}

test('a view keeps its state for its caller alone, while it is used', async () => {
  const at = touch(ada);
  await write();
  expect(() => touch(backend, at)).toThrow(ViewNotFoundError);
  for (let round = 0; round < 3; round += 1) {
    await leader.node.clock.advance(limits.viewIdleMsMax - 1);
    touch(ada, at);
  }
  const { view } = views.lend(ada, at);
  await leader.node.clock.advance(2 * limits.viewIdleMsMax);
  expect(await leader.node.run(view.get(0, key('a')))).toBeUndefined();
  view.close();
  await leader.node.clock.advance(limits.viewIdleMsMax + 1000);
  expect(() => touch(ada, at)).toThrow(ViewNotFoundError);
});

test('a node that has exactly the wanted state serves a view that it has not opened', () => {
  const at = leader.node.gateway.state.appliedIndex;
  expect(touch(backend, at)).toBe(at);
  expect(() => touch(backend, at + 1)).toThrow(ViewNotFoundError);
});

test("a change of the indexes ends a user's view", async () => {
  const at = touch(ada);
  touch(backend);
  await leader.apply(creationOf('age', 'age', false));
  expect(touch(backend, at)).toBe(at);
  expect(() => touch(ada, at)).toThrow(ViewNotFoundError);
});

test('at its share a caller loses its least recently used view, and every view is closed', async () => {
  let openCount = 0;
  const open = () => ((openCount += 1), { indexesOf: () => [], close: () => (openCount -= 1) });
  const state = { appliedIndex: 0, offsetOf: () => 0, view: vi.fn<typeof open>(open) };
  views = new KeptViews(state as never, leader.node.clock);
  for (; state.appliedIndex <= limits.keptViewsMax; state.appliedIndex += 1) {
    touch(backend);
    touch(backend, 0);
  }
  expect(() => touch(backend, 1)).toThrow(ViewNotFoundError);
  expect([touch(backend, 2), openCount]).toEqual([2, limits.keptViewsMax]);
  await leader.node.clock.advance(limits.viewIdleMsMax + 1000);
  expect(openCount).toBe(0);
});

test('a view ends when each transaction that opened it has released it', async () => {
  const [at] = [touch(ada), touch(ada)];
  await write();
  views.release(backend, at);
  views.release(ada, at);
  const { view } = views.lend(ada, at);
  views.release(ada, at);
  expect(() => touch(ada, at)).toThrow(ViewNotFoundError);
  // A read in progress still has its state.
  expect(await leader.node.run(view.get(0, key('a')))).toBeUndefined();
  view.close();
});

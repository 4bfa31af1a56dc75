import { expect, test } from 'vitest';
import { OpenViews } from '../../../storage/kv/read/open-views.ts';

const noop = () => undefined;

test('if memory is short, idle views end before a view that is in use', () => {
  const views = new OpenViews();
  const opened = [undefined, 20, 10, undefined].map((idleSince) => {
    const memtables = [{ keptBytes: 100, join: noop, leave: noop }];
    const view = views.open({ memtables, epoch: { join: noop, leave: noop } } as never);
    view.setIdleSince(idleSince);
    return view;
  });
  const endedWithin = (bytesMax) => {
    views.endOldest({ current: [], bytesMax });
    return opened.map(({ hasEnded }) => hasEnded);
  };
  expect(endedWithin(300)).toEqual([false, false, true, false]);
  expect(endedWithin(100)).toEqual([true, true, true, false]);
});

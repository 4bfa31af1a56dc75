import { getEventListeners } from 'node:events';
import { expect, onTestFinished, test, vi } from 'vitest';
import { anySignal } from '../../base/any-signal.ts';

test('without AbortSignal.any, the first abort gives its reason and removes the listeners', () => {
  const [idle, ending] = [new AbortController(), new AbortController()];
  vi.stubGlobal('AbortSignal', {});
  onTestFinished(() => void vi.unstubAllGlobals());
  const before = anySignal([idle.signal, ending.signal]);
  expect(before.aborted).toBe(false);
  ending.abort('stop');
  const after = anySignal([idle.signal, ending.signal]);
  expect([before.reason, after.reason]).toEqual(['stop', 'stop']);
  expect(getEventListeners(idle.signal, 'abort')).toEqual([]);
});

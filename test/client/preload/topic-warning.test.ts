import { expect, test } from 'vitest';
import { TopicWarning } from '../../../client/preload/topic-warning.ts';
import type { KvListenOptions } from '../../../client/types.ts';

/** A string enqueues to that topic, and anything else listens with those options. */
type Step = string | KvListenOptions | undefined;

test.each<[string, Step[], number]>([
  ['a topic that nobody here listens to', [undefined, 'mail', 'mail', 'sms'], 1],
  ['the same, if the listener comes later', ['mail', undefined], 1],
  ['a topic with a listener', [undefined, { topic: 'mail' }, 'mail'], 0],
  ['the same, if the listeners come later', ['mail', undefined, { topic: 'mail' }], 0],
  ['the unnamed queue', [undefined, ''], 0],
  ['a producer alone', ['mail'], 0],
  ['a listener with options', [{ concurrency: 1 }, 'mail'], 0],
])('warnings for %s', async (_, steps, count) => {
  const printed: string[] = [];
  const warning = new TopicWarning((text) => printed.push(text));
  for (const step of steps) {
    if (typeof step === 'string') warning.onEnqueue(step);
    else warning.onListen(step);
  }
  await Promise.resolve();
  expect(printed).toEqual(
    Array.from({ length: count }, (): unknown => expect.stringMatching(/"mail".*preload\.js/)),
  );
});

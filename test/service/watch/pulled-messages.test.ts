import { expect, test } from 'vitest';
import type { Sink } from '../../../service/watch/long-lived-stream.ts';
import { pullMessages } from '../../../service/watch/pulled-messages.ts';

/** A stream whose messages the test writes. */
function setUp() {
  const gone = new AbortController();
  let sink: Sink | undefined;
  let isClosed = false;
  const sent: number[] = [];
  const messages = pullMessages((opened) => {
    sink = opened;
    return { close: () => void (isClosed = true) };
  }, gone.signal);
  const write = (number: number): void => {
    sink?.tryWrite(Uint8Array.of(number), () => void sent.push(number));
  };
  return {
    gone,
    messages,
    write,
    sent,
    end: (error?: unknown) => sink?.end(error),
    isClosed: () => isClosed,
    isOpen: () => sink !== undefined,
  };
}

test('a message counts as sent when the next is pulled', async () => {
  const { messages, write, sent, isOpen, isClosed, end } = setUp();
  expect(isOpen()).toBe(false);
  const first = messages.next();
  write(1);
  expect(await first).toEqual({ done: false, value: Uint8Array.of(1) });
  expect(sent).toEqual([]);
  const second = messages.next();
  expect(sent).toEqual([1]);
  write(2);
  await second;
  const last = messages.next();
  end();
  expect(await last).toEqual({ done: true, value: undefined });
  expect([sent, isClosed()]).toEqual([[1, 2], true]);
});

test("the stream's error is thrown", async () => {
  const { messages, end, isClosed } = setUp();
  const first = messages.next();
  end(new Error('broken'));
  await expect(first).rejects.toThrow('broken');
  expect(isClosed()).toBe(true);
});

test('an abort ends the stream, before or after the first message', async () => {
  for (const isEarly of [true, false]) {
    const { gone, messages, write, isClosed } = setUp();
    if (isEarly) gone.abort();
    const first = messages.next();
    if (!isEarly) {
      write(1);
      await first;
      gone.abort();
    }
    expect(await (isEarly ? first : messages.next())).toMatchObject({ done: true });
    expect(isClosed()).toBe(true);
  }
});

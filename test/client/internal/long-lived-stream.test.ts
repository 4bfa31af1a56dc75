import { expect, test } from 'vitest';
import type { ProcessHold } from '../../../base/system.ts';
import { Calls } from '../../../client/internal/calls.ts';
import { longLivedStream } from '../../../client/internal/long-lived-stream.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { nativeRuntime } from '../../../client/native/runtime.ts';
import type { CoreClient } from '../../../client/core/client.ts';

const ignore = (): void => undefined;

function openCalls(hold?: Pick<ProcessHold, 'until'>): Calls {
  const client = { close: () => undefined } as unknown as CoreClient;
  const deps = {
    client,
    clock: new ManualClock(),
    ...(hold && { hold: { ...hold, take: ignore, release: ignore } }),
  };
  return new Calls({ timeoutMs: 1000 }, { ...nativeRuntime, ...deps });
}

/** Returns a source that yields `values` and then waits for its abort, with progress counters. */
function play(...values: readonly (string | Error)[]) {
  const progress = { pulled: 0, ended: 0 };
  const open = async function* (end: AbortSignal) {
    try {
      for (const value of values) {
        progress.pulled += 1;
        if (value instanceof Error) throw value;
        yield await Promise.resolve(value);
      }
      await new Promise<void>((resolve) => {
        if (end.aborted) resolve();
        else end.addEventListener('abort', () => resolve());
      });
    } finally {
      progress.ended += 1;
    }
  };
  return { open, progress };
}

test('the stream starts immediately and reads at most one value ahead', async () => {
  const { open, progress } = play('a', 'b', 'c');
  const stream = longLivedStream(openCalls(), undefined, open);
  expect(progress.pulled).toBe(1);
  expect(await stream.next()).toEqual({ done: false, value: 'a' });
  expect(progress.pulled).toBe(2);
  expect(await Promise.all([stream.next(), stream.next()])).toMatchObject([
    { value: 'b' },
    { value: 'c' },
  ]);
});

test('the stream keeps the process alive only while a read is pending', async () => {
  let awaitedCount = 0;
  const until = async <T>(work: Promise<T>): Promise<T> => {
    awaitedCount += 1;
    return await work.finally(() => {
      awaitedCount -= 1;
    });
  };
  const stream = longLivedStream(openCalls({ until }), undefined, play('a').open);
  expect(awaitedCount).toBe(0);
  await stream.next();
  expect(awaitedCount).toBe(0);
  const next = stream.next();
  expect(awaitedCount).toBe(1);
  await stream.return();
  await next;
  expect(awaitedCount).toBe(0);
});

test('return ends a stream that was never read', async () => {
  const { open, progress } = play();
  await longLivedStream(openCalls(), undefined, open).return();
  expect(progress.ended).toBe(1);
});

test('the stream ends with its signal and with the database', async () => {
  const user = new AbortController();
  const calls = openCalls();
  const streams = [user.signal, undefined].map((signal) =>
    longLivedStream(calls, signal, play().open),
  );
  user.abort();
  expect(await streams[0]?.next()).toEqual({ done: true, value: undefined });
  await calls.close();
  expect(await streams[1]?.next()).toEqual({ done: true, value: undefined });
  expect(await longLivedStream(calls, undefined, play().open).next()).toMatchObject({ done: true });
});

test('a failure reaches the reader and causes no unhandled rejection', async () => {
  const streams = [1, 2].map(() =>
    longLivedStream(openCalls(), undefined, play(new Error('refused')).open),
  );
  // The second stream is never read. An unhandled rejection from it would fail this test.
  await new Promise((resolve) => {
    setImmediate(resolve);
  });
  await expect(streams[0]?.next()).rejects.toThrow('refused');
  expect(await streams[0]?.next()).toEqual({ done: true, value: undefined });
});

test('many concurrent streams cause no listener warning', async () => {
  const warnings: Error[] = [];
  const onWarning = (warning: Error): void => void warnings.push(warning);
  process.on('warning', onWarning);
  const { signal } = new AbortController();
  const calls = openCalls();
  for (let at = 0; at < 20; at += 1) {
    longLivedStream(calls, undefined, play().open);
    longLivedStream(calls, signal, play().open);
  }
  await new Promise((resolve) => {
    setImmediate(resolve);
  });
  process.off('warning', onWarning);
  expect(warnings).toEqual([]);
  await calls.close();
});

/** Checks that the assertion helpers of the cases can fail. */
import { describe, expect, test } from 'vitest';
import { committed, failsWith, same, WatchReader } from './expectations.ts';

/** A watch that delivers `chunks` and then stays open. */
function watchOf(...chunks: readonly (readonly unknown[])[]): WatchReader {
  return new WatchReader(
    new ReadableStream({
      start: (controller) => {
        for (const chunk of chunks) controller.enqueue(chunk);
      },
    }),
  );
}

describe('an assertion fails', () => {
  test('on -0 for 0, a number for a bigint, and different bytes', () => {
    expect(() => same(-0, 0)).toThrow('strictly');
    expect(() => same(1, 1n)).toThrow('strictly');
    expect(() => same(new Uint8Array([1]), new Uint8Array([2]))).toThrow('strictly');
  });

  test('on a result instead of an error, and on the wrong error', async () => {
    await expect(failsWith(() => 5, 'text')).rejects.toThrow('but got the result 5');
    await expect(
      failsWith(async () => await Promise.reject(new Error('other')), 'text'),
    ).rejects.toThrow('but got "other"');
  });

  test('on a failed commit', () => {
    expect(() => committed({ ok: false })).toThrow('failed');
  });

  test('on an unexpected chunk, and on a missing one', async () => {
    await expect(watchOf([]).silent(20)).rejects.toThrow('unexpected chunk');
    await expect(watchOf().next(20)).rejects.toThrow('no chunk');
  });
});

import { expect, test } from 'vitest';
import { silentLogger } from '../../../base/logger.ts';
import { watchCredential } from '../../../cmd/config/credential-files.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { FakeIo } from '../fake-io.ts';

/** Watches a file that is unusable if it contains "bad", or "later" during the first 90 seconds. */
function watch() {
  const clock = new ManualClock();
  const began = clock.monotonic();
  const io = new FakeIo();
  io.files.set('path', 'first');
  const renewed: string[] = [];
  const errors: unknown[] = [];
  const unusable = new Set<string>();
  const stop = watchCredential(
    {
      paths: { setting: 'path' },
      parse: (text) => {
        const value = text('setting');
        const isEarly = value === 'later' && clock.monotonic() - began < 90_000;
        return value === 'bad' || isEarly ? { problems: [value] } : { value };
      },
    },
    'first',
    {
      clock,
      logger: { ...silentLogger, error: (fields) => void errors.push(fields) },
      input: io,
      unusable,
      onRenewed: (value) => renewed.push(value),
    },
  );
  const hold = async (text: string | undefined, seconds: number): Promise<void> => {
    if (text === undefined) io.files.delete('path');
    else io.files.set('path', text);
    for (let second = 0; second < seconds; second++) await clock.advance(1000);
  };
  return { hold, renewed, errors, stop, unusable };
}

test('a change is applied once, and not while the file is being written', async () => {
  const { hold, renewed } = watch();
  await hold('first', 5);
  await hold('sec', 1);
  expect(renewed).toEqual([]);
  await hold('second', 2);
  expect(renewed).toEqual(['second']);
  await hold('second', 70);
  expect(renewed).toEqual(['second']);
});

test('unusable or missing files change nothing, and are logged once if they persist', async () => {
  const { hold, renewed, errors } = watch();
  await hold('bad', 3);
  await hold('first', 3);
  expect(errors).toEqual([]);
  await hold('bad', 130);
  await hold(undefined, 10);
  expect(errors).toEqual([
    { problems: ['bad'] },
    { problems: [expect.stringMatching(/^setting: path/)] },
  ]);
  expect(renewed).toEqual([]);
});

test('a credential counts as unusable until its files are corrected', async () => {
  const { hold, unusable } = watch();
  await hold('bad', 3);
  expect([...unusable]).toEqual([]);
  await hold('bad', 5);
  await hold(undefined, 2);
  expect([...unusable]).toEqual(['setting']);
  await hold('first', 2);
  expect([...unusable]).toEqual([]);
});

test('files that become valid later are applied then', async () => {
  const { hold, renewed } = watch();
  await hold('later', 80);
  expect(renewed).toEqual([]);
  await hold('later', 60);
  expect(renewed).toEqual(['later']);
});

test('nothing is applied after the watch is stopped', async () => {
  const { hold, renewed, stop } = watch();
  await hold('second', 1);
  stop();
  await hold('second', 5);
  expect(renewed).toEqual([]);
});

import { expect, test } from 'vitest';
import { pause } from '../../../base/clock.ts';
import { Pacer } from '../../../client/internal/pacer.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { deadlineIn } from '../order/fake-store.ts';

const mib = 1024 * 1024;

/** A pacer in front of a link that carries one call at a time, at `bytesPerMs`. A call fails if it is late. */
function open(bytesPerMs: number) {
  const clock = new ManualClock();
  const pacer = new Pacer(clock);
  const seen = { started: [] as number[], inFlight: 0, inFlightMax: 0 };
  let freeAt = 0;
  const run = async (id: number, bytes: number, { timeoutMs: limitMs = 3000, ...options } = {}) => {
    const deadline = deadlineIn(clock, limitMs, { isDefault: true, ...options });
    return await pacer
      .run(
        deadline,
        () => bytes,
        async () => {
          const timeoutMs = deadline.leftMs;
          seen.started.push(id);
          seen.inFlight += bytes;
          seen.inFlightMax = Math.max(seen.inFlightMax, seen.inFlight);
          freeAt = Math.max(freeAt, clock.monotonic()) + bytes / bytesPerMs;
          const neededMs = freeAt - clock.monotonic();
          await pause(clock, Math.min(neededMs, timeoutMs));
          seen.inFlight -= bytes;
          if (neededMs > timeoutMs) throw new Error('late');
          return 'done';
        },
      )
      .catch((error: Error & { outcome?: string }) => error.outcome ?? error.message);
  };
  return { clock, pacer, seen, run };
}

test.each([
  ['fast', 64 * 1024],
  ['slow', 1024],
])('a burst on a %s link succeeds in order, with bounded bytes', async (_, bytesPerMs) => {
  const { clock, seen, run } = open(bytesPerMs);
  const ids = Array.from({ length: 100 }, (_each, id) => id);
  const ends = Promise.all(ids.map(async (id) => await run(id, id % 3 === 0 ? 1024 : mib / 2)));
  await clock.advance(60_000);
  expect(new Set(await ends)).toEqual(new Set(['done']));
  expect(seen.started).toEqual(ids);
  expect(seen.inFlightMax).toBeLessThanOrEqual(4.5 * mib);
});

test('waiting calls fail as not applied, within their time limit, if nothing completes', async () => {
  const { clock, seen, run } = open(1);
  const ends = Promise.all([0, 1, 2].map(async (id) => await run(id, mib)));
  await clock.advance(3000);
  expect(await ends).toEqual(['late', 'not-applied', 'not-applied']);
  expect(seen.started).toEqual([0]);
});

test('a call is not started after its own time limit, an abort or a close', async () => {
  const { clock, pacer, seen, run } = open(1024);
  const abort = new AbortController();
  const ends = Promise.all([
    run(0, 2 * mib),
    run(1, 1, { timeoutMs: 100, isDefault: false }),
    run(2, 1, { signal: abort.signal }),
    run(3, 2 * mib),
    run(4, 1),
  ]);
  abort.abort();
  await clock.advance(2500);
  pacer.waiting.failAll(new Error('closed'));
  await clock.advance(2500);
  expect(await ends).toEqual(['done', 'not-applied', 'not-applied', 'done', 'closed']);
  expect(seen.started).toEqual([0, 3]);
});

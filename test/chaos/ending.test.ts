import { expect, test } from 'vitest';
import { Ending, overtimeMsMax } from '../../chaos/ending.ts';
import { ManualClock } from '../support/manual-clock.ts';

function begin(awaited: readonly string[]) {
  const clock = new ManualClock();
  const interrupt = new AbortController();
  const lines: string[] = [];
  const ending = new Ending(
    { durationMs: 1000, awaited, signal: interrupt.signal },
    { clock, report: (line) => lines.push(line) },
  );
  return { clock, interrupt, lines, ending };
}

test('faults last for their time, however soon every kind has struck', async () => {
  const { clock, lines, ending } = begin(['kill']);
  ending.onFault({ kind: 'kill' });
  await clock.advance(999);
  expect(ending.signal.aborted).toBe(false);
  await clock.advance(1);
  expect(ending.signal.aborted).toBe(true);
  expect(lines).toEqual([]);
});

test('on a slow machine they go on until the last kind has struck, and that is told', async () => {
  const { clock, lines, ending } = begin(['isolation', 'pause', 'kill']);
  ending.onFault({ kind: 'pause' });
  await clock.advance(1000);
  expect(lines).toEqual(['going on for isolation, kill']);
  ending.onFault({ kind: 'kill' });
  ending.onFault({ kind: 'pause' });
  expect(ending.signal.aborted).toBe(false);
  ending.onFault({ kind: 'isolation' });
  expect(ending.signal.aborted).toBe(true);
});

test('time alone ends them if no kind is awaited', async () => {
  const { clock, ending } = begin([]);
  await clock.advance(1000);
  expect(ending.signal.aborted).toBe(true);
});

test('an interrupt waits for no kind', async () => {
  const { clock, interrupt, lines, ending } = begin(['kill']);
  interrupt.abort();
  expect(ending.signal.aborted).toBe(true);
  await clock.advance(1000);
  expect(lines).toEqual([]);
});

test('a fault that ended early is still awaited, but not for ever', async () => {
  const { clock, ending } = begin(['voters']);
  await clock.advance(1000);
  ending.onFault({ kind: 'voters', endedEarly: true });
  await clock.advance(overtimeMsMax - 1);
  expect(ending.signal.aborted).toBe(false);
  await clock.advance(1);
  expect(ending.signal.aborted).toBe(true);
});

test('no fault begins after it is closed', () => {
  const { ending } = begin(['kill']);
  ending.close();
  expect(ending.signal.aborted).toBe(true);
});

import { expect, test } from 'vitest';
import { WriteThrottle } from '../../../service/kv/write-throttle.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { atomic, bytesValue, setOf } from '../../support/storage/kv-fixture.ts';

const plain = setOf(['k'], bytesValue(1));
const expiring = { ...plain, expiry: { kind: 'in', ms: 1 } } as const;

function behindOnExpiry() {
  const clock = new ManualClock();
  const throttle = new WriteThrottle(clock);
  throttle.allow('expiry', 0);
  const settled: string[] = [];
  const write = (name: string, parts: Parameters<typeof atomic>[0] = {}, timeoutMs = Infinity) =>
    throttle.admit(
      atomic({ mutations: [expiring], ...parts }),
      clock.monotonic() + timeoutMs,
      (refusal) => settled.push(refusal ? `${name} ${refusal.code} ${refusal.outcome}` : name),
    );
  return { clock, throttle, settled, write };
}

test('only the writes that add to the backlog wait, until it is below its limit', () => {
  const { throttle, settled, write } = behindOnExpiry();
  write('expiring');
  write('plain', { mutations: [plain] });
  expect(settled).toEqual(['plain']);
  throttle.allow('expiry', Infinity);
  expect([settled, throttle.isActive]).toEqual([['plain', 'expiring'], false]);
});

test('databases take turns', () => {
  const { throttle, settled, write } = behindOnExpiry();
  for (const name of ['a1', 'a2', 'a3']) write(name);
  write('b1', { database: 1 });
  for (let step = 0; step < 3; step += 1) throttle.allow('expiry', 1);
  expect(settled).toEqual(['a1', 'b1', 'a2']);
});

test('a write larger than an allowance passes, and later steps pay for it', () => {
  const { throttle, settled, write } = behindOnExpiry();
  write('large', { mutations: [expiring, expiring, expiring] });
  write('next');
  for (let step = 0; step < 3; step += 1) throttle.allow('expiry', 1);
  expect(settled).toEqual(['large']);
  throttle.allow('expiry', 1);
  expect(settled).toEqual(['large', 'next']);
});

test('a write that waits too long is refused, and never proposed', async () => {
  const { clock, throttle, settled, write } = behindOnExpiry();
  write('patient');
  write('hasty', {}, 1000);
  await clock.advance(3000);
  throttle.flush();
  expect(settled).toEqual(['hasty OVERLOADED not-applied', 'patient OVERLOADED not-applied']);
});

test('a write waits for every task that it adds to, and a flush ends all waits', async () => {
  const { clock, throttle, settled, write } = behindOnExpiry();
  throttle.allow('values', 0);
  write('first');
  write('second');
  throttle.allow('expiry', 1);
  expect(settled).toEqual([]);
  throttle.flush();
  await clock.advance(5000);
  expect(settled).toEqual(['first', 'second']);
});

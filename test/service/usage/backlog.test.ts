import { expect, test } from 'vitest';
import { WriteGate } from '../../../service/usage/write-gate.ts';
import type { ClientCommand } from '../../../storage/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { atomic, bytesValue, setOf } from '../../support/storage/kv-fixture.ts';

const plain = setOf(['k'], bytesValue(1));
const expiring = { ...plain, expiry: { kind: 'in', ms: 1 } } as const;

function behindOnExpiry(writesPerSecond = 0) {
  const clock = new ManualClock();
  const quotaOf = () => ({ bytes: 0, readsPerSecond: 0, writesPerSecond });
  const gate = new WriteGate({ clock, state: { quotaOf, hasIdempotencyKey: () => false } });
  gate.allow('expiry', 0);
  const settled: string[] = [];
  const admit = (name: string, command: ClientCommand, timeoutMs = Infinity) => {
    const gated = gate.weigh(command);
    if (gate.tryEnter(gated)) settled.push(name);
    else {
      gate.wait(gated, clock.monotonic() + timeoutMs, (refusal) =>
        settled.push(refusal ? `${name} ${refusal.code} ${refusal.outcome}` : name),
      );
    }
  };
  const write = (name: string, parts: Parameters<typeof atomic>[0] = {}, timeoutMs = Infinity) =>
    admit(name, atomic({ mutations: [expiring], ...parts }), timeoutMs);
  return { clock, gate, settled, admit, write };
}

test('only the writes that add to the backlog wait, until it is below its limit', () => {
  const { gate, settled, write } = behindOnExpiry();
  write('expiring');
  write('plain', { mutations: [plain] });
  expect(settled).toEqual(['plain']);
  gate.allow('expiry', Infinity);
  write('later');
  expect(settled).toEqual(['plain', 'expiring', 'later']);
});

test('a write has one deadline for the rate limit and a backlog together', async () => {
  const { clock, settled, write } = behindOnExpiry(1);
  write('plain', { mutations: [plain] });
  write('expiring');
  await clock.advance(1500);
  expect(settled).toEqual(['plain', 'expiring OVERLOADED not-applied']);
});

test('a slowed session does not wait behind a write that is over the rate', () => {
  const { gate, settled, admit, write } = behindOnExpiry(1);
  gate.allow('sessions', 0);
  for (const name of ['first', 'limited']) write(name, { mutations: [plain] });
  admit('session', { kind: 'openSession', ttlMs: 1 });
  expect(settled).toEqual(['first']);
  gate.allow('sessions', 1);
  expect(settled).toEqual(['first', 'session']);
});

test('databases take turns', () => {
  const { gate, settled, write } = behindOnExpiry();
  for (const name of ['a1', 'a2', 'a3']) write(name);
  write('b1', { database: 1 });
  for (let step = 0; step < 3; step += 1) gate.allow('expiry', 1);
  expect(settled).toEqual(['a1', 'b1', 'a2']);
});

test("a flood does not take a step's whole allowance from a quiet database", () => {
  const { gate, settled, write } = behindOnExpiry();
  for (let count = 0; count < 20; count += 1) write('flood');
  write('quiet', { database: 1 });
  gate.allow('expiry', 4);
  expect(settled).toEqual(['flood', 'quiet', 'flood', 'flood']);
});

test('a write that only waits for its round is not refused after a pause of the process', async () => {
  const { clock, settled, write } = behindOnExpiry();
  // After a pause, the timeouts run before the next round.
  clock.soon = () => undefined;
  const names = Array.from({ length: 300 }, (_, at) => String(at));
  // A lone database would take no turns.
  for (const name of names) write(name, { mutations: [plain], database: name === '0' ? 1 : 0 });
  expect(settled.length).toBeLessThan(names.length);
  await clock.advance(1600);
  expect(settled).toEqual(names);
});

test('a write larger than an allowance passes, and later steps pay for it', () => {
  const { gate, settled, write } = behindOnExpiry();
  write('large', { mutations: [expiring, expiring, expiring] });
  write('next');
  for (let step = 0; step < 3; step += 1) gate.allow('expiry', 1);
  expect(settled).toEqual(['large']);
  gate.allow('expiry', 1);
  expect(settled).toEqual(['large', 'next']);
});

test('a write that waits too long is refused, and never proposed', async () => {
  const { clock, gate, settled, write } = behindOnExpiry();
  write('patient');
  write('hasty', {}, 1000);
  await clock.advance(3000);
  gate.flush();
  expect(settled).toEqual(['hasty OVERLOADED not-applied', 'patient OVERLOADED not-applied']);
});

test('a write waits for every task that it adds to, and a flush ends all waits', async () => {
  const { clock, gate, settled, write } = behindOnExpiry();
  gate.allow('values', 0);
  write('first');
  write('second');
  gate.allow('expiry', 1);
  expect(settled).toEqual([]);
  gate.flush();
  await clock.advance(5000);
  expect(settled).toEqual(['first', 'second']);
});

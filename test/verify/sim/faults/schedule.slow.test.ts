import { expect, test } from 'vitest';
import { faultKinds } from '../../../../verify/sim/faults/schedule.ts';
import { noChoice, simulate } from '../../../../verify/sim/index.ts';

test('fault kinds have unique names', () => {
  expect(new Set(faultKinds.map(({ name }) => name)).size).toBe(faultKinds.length);
});

test('disabled faults are not injected, and the others are unchanged', async () => {
  const choice = { seed: 42, seconds: 5 };
  const { injections } = await simulate({ ...choice, faults: noChoice });
  const [left, other] = [
    injections[0],
    injections.find(({ kind }) => kind !== injections[0]?.kind),
  ];
  if (left === undefined || other === undefined) throw new Error('choose a seed with two kinds');
  const skip = new Set([left.number]);
  const without = new Set([other.kind]);
  const fewer = await simulate({ ...choice, faults: { without, skip } });
  expect(fewer.injections).not.toContainEqual(left);
  expect(fewer.injections.map(({ kind }) => kind)).not.toContain(other.kind);
  // A fault that did not apply in one run may apply in the other.
  const kinds = new Map(injections.map(({ number, kind }) => [number, kind]));
  const both = fewer.injections.filter(({ number }) => kinds.has(number));
  expect(both.map(({ kind }) => kind)).toEqual(both.map(({ number }) => kinds.get(number)));
  expect(fewer.injections.length).toBeGreaterThan(0);
});

test('with all kinds disabled nothing is injected', async () => {
  const without = new Set(faultKinds.map(({ name }) => name));
  const { injections, stats } = await simulate({
    seed: 3,
    seconds: 3,
    faults: { without, skip: new Set() },
  });
  expect(injections).toEqual([]);
  expect(stats.crashes).toBe(0);
});

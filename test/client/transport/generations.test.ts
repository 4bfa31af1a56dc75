import { expect, test, vi } from 'vitest';
import { Generations } from '../../../client/transport/generations.ts';

const open = () => ({ close: vi.fn<() => void>(), closed: new Promise<void>(() => undefined) });

test('a client leaves and refuses the old nodes of a group once any node knows their successor', () => {
  const known = new Generations();
  const [old, bystander] = [open(), open()];
  expect(known.admit(old, { groupNumber: 1, generations: [0, 5, 6] })).toBe(true);
  expect(known.admit(bystander, { groupNumber: 2, generations: [0, 5, 6] })).toBe(true);
  expect(known.admit(open(), { groupNumber: 0, generations: [0, 9, 6] })).toBe(true);
  expect([old, bystander].map(({ close }) => close.mock.calls.length)).toEqual([1, 0]);
  expect(known.admit(open(), { groupNumber: 1, generations: [0, 5, 6] })).toBe(false);
  expect(known.admit(open(), { groupNumber: 1, generations: [0, 9, 6] })).toBe(true);
  // A node of an earlier release.
  expect(known.admit(open(), { groupNumber: 0, generations: [] })).toBe(true);
});

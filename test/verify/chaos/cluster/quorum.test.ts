import { expect, test } from 'vitest';
import { canServe, countSpareVoters } from '../../../../verify/chaos/cluster/quorum.ts';

const voters = ['a', 'b', 'c', 'd', 'e'].map((name) => ({ name }));

test('counts the working voters that the best-connected one reaches', () => {
  expect(countSpareVoters(voters, 5, { isOpen: () => true })).toBe(2);
  expect(countSpareVoters(voters.slice(3), 5, { isOpen: () => true })).toBe(-1);
  expect(countSpareVoters(voters, 5, { isOpen: (...ends) => !ends.includes('a') })).toBe(1);
  expect(countSpareVoters(voters, 5, { isOpen: (...ends) => ends.includes('a') })).toBe(2);
});

test('a database needs its owner, and during a move also the target and some link to it', () => {
  const source = { hasMajority: true, nodes: voters.slice(0, 3) };
  const target = { hasMajority: true, nodes: voters.slice(3) };
  expect(canServe([source], { isOpen: () => false })).toBe(true);
  expect(canServe([source, target], { isOpen: (...ends) => !ends.includes('a') })).toBe(true);
  expect(canServe([source, target], { isOpen: () => false })).toBe(false);
  expect(canServe([source, { ...target, hasMajority: false }], { isOpen: () => true })).toBe(false);
});

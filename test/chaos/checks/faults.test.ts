import { expect, test } from 'vitest';
import { checkFaults } from '../../../chaos/checks/faults.ts';

const fault = { from: 0, to: 1, text: '', nodes: [] };
const kill = { ...fault, kind: 'kill' };
const early = { ...fault, kind: 'voters', endedEarly: true } as const;

test('a kind that never did what it was to do is found', () => {
  expect(checkFaults(['kill', 'voters'], [kill, early, early], 0)).toEqual({
    name: 'faults',
    passed: false,
    text: '2 of 3 faults ended early, and 0 snapshots were installed; never did what they were to do: voters',
  });
  const voters = { ...fault, kind: 'voters' };
  expect(checkFaults(['kill', 'voters'], [kill, early, voters], 0).passed).toBe(true);
});

test('a kind for which there was no time is told', () => {
  expect(checkFaults(['kill', 'pause'], [kill], 2)).toEqual({
    name: 'faults',
    passed: true,
    text: '0 of 1 faults ended early, and 2 snapshots were installed; the run was too short for pause',
  });
});

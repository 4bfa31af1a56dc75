import { expect, test } from 'vitest';
import { checkFaults } from '../../../../verify/chaos/checks/faults.ts';

const fault = { from: 0, to: 1, text: '', nodes: [] };
const kill = { ...fault, kind: 'kill' };
const early = { ...fault, kind: 'voters', endedEarly: true } as const;

test('fails if a kind of fault always ended early', () => {
  expect(checkFaults(['kill', 'voters'], [kill, early, early], 0)).toEqual({
    name: 'faults',
    passed: false,
    text: '2 of 3 faults ended early, and 0 snapshots were installed; never completed: voters',
  });
  const voters = { ...fault, kind: 'voters' };
  expect(checkFaults(['kill', 'voters'], [kill, early, voters], 0).passed).toBe(true);
});

test('reports a kind that the run had no time for, without failing', () => {
  expect(checkFaults(['kill', 'pause'], [kill], 2)).toEqual({
    name: 'faults',
    passed: true,
    text: '0 of 1 faults ended early, and 2 snapshots were installed; the run was too short for pause',
  });
});

test.each(['wiped-disk', 'damaged-log', 'damaged-old-logs', 'damaged-state', 'move-switching'])(
  'detects a single %s that did not heal',
  (kind) => {
    const healed = { kind, from: 0, to: 1, text: '', nodes: [] };
    expect(checkFaults([healed.kind], [healed], 0).passed).toBe(true);
    expect(checkFaults([healed.kind], [healed, { ...healed, endedEarly: true }], 0).passed).toBe(
      false,
    );
  },
);

import { expect, test } from 'vitest';
import { KvModel } from '../../../../verify/sim/oracle/model/kv-model.ts';
import { textOf } from '../../../../verify/sim/oracle/model/model-key.ts';
import { WatchChecker, type WatchState } from '../../../../verify/sim/oracle/watch-checker.ts';
import { bytesOf } from '../../../../verify/sim/workload/client.ts';
import { Findings } from '../../../../verify/sim/world/findings.ts';
import type { Mutation } from '../../../../api/model/index.ts';

/** Entry 1 sets a, entry 2 sets a and b, entry 3 deletes a. */
const log: readonly (readonly Mutation[])[] = [
  [set('a', '1')],
  [set('a', '2'), set('b', '2')],
  [{ kind: 'delete', key: bytesOf('a') }],
];
const absent = { value: undefined, index: undefined };
const states: readonly WatchState[] = [
  { index: 0, entries: [absent, absent] },
  { index: 1, entries: [{ value: '1', index: 1 }, absent] },
  {
    index: 2,
    entries: [
      { value: '2', index: 2 },
      { value: '2', index: 2 },
    ],
  },
  { index: 3, entries: [absent, { value: '2', index: 2 }] },
];

function set(key: string, text: string): Mutation {
  return { kind: 'set', key: bytesOf(key), value: { bytes: bytesOf(text), encoding: 'bytes' } };
}

function watchOf(findings: Findings): WatchChecker {
  const model = new KvModel();
  log.forEach((mutations, position) => {
    model.apply(position + 1, { kind: 'atomic', database: 0, checks: [], mutations });
  });
  const keys = [textOf(bytesOf('a')), textOf(bytesOf('b'))];
  return new WatchChecker({ name: 'w', keys }, { model, findings });
}

function isCurrentAfter(received: readonly (WatchState | undefined)[]): boolean {
  const checker = watchOf(new Findings(() => 0));
  for (const state of received) if (state !== undefined) checker.onState(state);
  return checker.isCurrent;
}

/** Returns the violation found when a watch of a and b receives exactly these states. */
function check(received: readonly (WatchState | undefined)[]): string | undefined {
  const findings = new Findings(() => 0);
  const checker = watchOf(findings);
  for (const state of received) if (state !== undefined) checker.onState(state);
  checker.checkEnd();
  return findings.first?.message;
}

test('a watch may receive every state or skip intermediate ones', () => {
  expect(check(states)).toBeUndefined();
  expect(check([states[0], states[3]])).toBeUndefined();
  expect(check([states[3]])).toBeUndefined();
});

test('a watch is current once it has received the last state', () => {
  expect(isCurrentAfter([])).toBe(false);
  expect(isCurrentAfter([states[2]])).toBe(false);
  expect(isCurrentAfter([states[3]])).toBe(true);
});

test.each([
  ['nothing', [], 'no message'],
  [
    'a state that misses the last change',
    [states[0], states[2]],
    'in its last message, for index 2',
  ],
  ['a state twice', [states[2], states[3], states[3]], 'index 3 after index 3'],
  ['states out of order', [states[2], states[1], states[3]], 'index 1 after index 2'],
  [
    'half of a commit',
    [{ index: 2, entries: [{ value: '2', index: 2 }, absent] }, states[3]],
    'key 1 with version undefined at index 2; expected 2',
  ],
  [
    'a value that does not match its version',
    [{ index: 1, entries: [{ value: '2', index: 1 }, absent] }, states[3]],
    'key 0 with version 1 at index 1',
  ],
  ['a future state', [{ ...states[3], index: 9 } as WatchState], 'index 9, which no node'],
  [
    'an unchanged state at a new index',
    [states[1], { index: 1.5, entries: states[1]?.entries ?? [] }, states[3]],
    'without any change',
  ],
  [
    'fewer keys than it watches',
    [states[0], { index: 3, entries: [absent] }],
    '1 entries for 2 keys',
  ],
] as const)('the checker reports a watch that receives %s', (_, received, reason) => {
  expect(check(received)).toContain(reason);
});

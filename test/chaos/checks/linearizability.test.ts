import { expect, test } from 'vitest';
import {
  findLoss,
  judgeEndurance,
  LinearizabilityCheck,
} from '../../../chaos/checks/linearizability.ts';
import type { Entry, Operation } from '../../../sim/linearizability/index.ts';

const stamp = (number: number): string => number.toString(16).padStart(20, '0');

function set(at: number, value: string): Operation {
  return {
    client: 1,
    invokedAt: at,
    kind: 'atomic',
    checks: [],
    mutations: [{ kind: 'set', key: 'k', value }],
    outcome: { kind: 'committed', completedAt: at + 1, versionstamp: stamp(at) },
  };
}

function get(at: number, value: string, versionstamp: number): Operation {
  const entries: readonly Entry[] = [{ key: 'k', value, versionstamp: stamp(versionstamp) }];
  const outcome = { kind: 'read', completedAt: at + 1, entries } as const;
  return { client: 2, invokedAt: at, kind: 'get', keys: ['k'], outcome };
}

test('histories that one copy could have given pass', () => {
  const check = new LinearizabilityCheck();
  check.judge('a', [set(1, 'one'), get(3, 'one', 1)]);
  check.judge('b', [set(1, 'one'), set(3, 'two'), get(5, 'two', 3)]);
  expect(check.result()).toEqual({
    name: 'linearizability',
    passed: true,
    text: '5 operations in 2 key spaces are linearizable',
  });
});

test('a stale read is drawn, with the name of its key space', () => {
  const check = new LinearizabilityCheck();
  check.judge('a', [set(1, 'one'), get(3, 'one', 1)]);
  check.judge('b', [set(1, 'one'), set(3, 'two'), get(5, 'one', 1)]);
  const { passed, text, drawing } = check.result();
  expect({ passed, text }).toEqual({
    passed: false,
    text: 'of 5 operations in 2 key spaces, 1 key spaces are not linearizable',
  });
  expect(drawing).toMatch(/^b: [\s\S]*client 2/);
});

test('a check that saw nothing has not passed', () => {
  expect(new LinearizabilityCheck().result().passed).toBe(false);
});

const settled = {
  space: 'a',
  entries: [
    { key: 'a/1', value: 'x', versionstamp: stamp(1) },
    { key: 'a/2', value: 'y', versionstamp: stamp(2) },
  ],
  uncertain: new Set(['a/2']),
};

test('a space that was left stays as it was, but for writes of unknown outcome', () => {
  const [first] = settled.entries;
  const later = [...(first ? [first] : []), { key: 'a/2', value: 'z', versionstamp: stamp(9) }];
  expect(findLoss(settled, settled.entries)).toBeUndefined();
  expect(findLoss(settled, later)).toBeUndefined();
  expect(judgeEndurance(1, []).passed).toBe(true);
});

test('an entry that is gone, changed or new is a loss', () => {
  const [, second] = settled.entries;
  const others = second ? [second] : [];
  const gone = findLoss(settled, others);
  expect(gone).toBe(`a/1 of a was x at ${stamp(1)} and is absent, which nobody wrote`);
  const old = { key: 'a/1', value: 'w', versionstamp: stamp(0) };
  expect(findLoss(settled, [old, ...others])).toContain(`is w at ${stamp(0)}`);
  const another = { key: 'a/3', value: 'w', versionstamp: stamp(3) };
  expect(findLoss(settled, [...settled.entries, another])).toContain('a/3 of a was absent');
  expect(judgeEndurance(1, [gone ?? ''])).toMatchObject({ passed: false, text: gone });
});

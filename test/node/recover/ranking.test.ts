import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { asLogIndex, asNodeId, asTerm } from '../../../base/brand.ts';
import { chooseSource, isMajority } from '../../../node/recover/ranking.ts';
import type { Ranked } from '../../../node/recover/ranking.ts';

const idOf = (digit: string) => asNodeId(digit.repeat(16));
const membership = { voters: ['1', '2', '3'].map(idOf), learners: [idOf('4')], members: new Map() };

type Damage = { base?: number; applied?: number; lacks?: 'log' | 'state' };

/** `terms` has one digit per entry. */
function survivor(
  digit: string,
  terms: string,
  { base = 0, applied = 1, lacks }: Damage = {},
): Ranked {
  const at = (index: number) => ({
    index: asLogIndex(index),
    term: asTerm(Number(terms[index - 1] ?? 0)),
    at: undefined,
  });
  const log = {
    base: at(base),
    last: at(terms.length),
    commitIndex: asLogIndex(applied),
    membership,
    termAt: (index: number) =>
      index >= base && index <= terms.length ? at(index).term : undefined,
  };
  return {
    nodeId: idOf(digit),
    log: lacks === 'log' ? undefined : log,
    state: lacks === 'state' ? undefined : at(applied),
  };
}

function choose(...survivors: Ranked[]): string | undefined {
  const source = chooseSource(survivors);
  return (
    source &&
    `${source.chosen.nodeId[0]} up to ${source.last.index} on ${source.stateOf?.nodeId[0] ?? 'nothing'}`
  );
}

test.each<[string, Ranked[], string | undefined]>([
  [
    'the longer log, uncommitted entries included',
    [survivor('1', '11'), survivor('2', '1111')],
    '2 up to 4 on 2',
  ],
  [
    'a later term before a longer log',
    [survivor('1', '11111'), survivor('2', '112')],
    '2 up to 3 on 2',
  ],
  [
    'a committed entry before a later term',
    [survivor('1', '122', { applied: 3 }), survivor('2', '13')],
    '1 up to 3 on 1',
  ],
  ['a learner that is ahead', [survivor('1', '11'), survivor('4', '111')], '4 up to 3 on 4'],
  [
    'a voter before an equal learner',
    [survivor('4', '111'), survivor('1', '111')],
    '1 up to 3 on 1',
  ],
  [
    'a whole log without a state',
    [survivor('1', '111', { lacks: 'state' })],
    '1 up to 3 on nothing',
  ],
  [
    "a compacted log on another survivor's state",
    [
      survivor('1', '11111', { base: 2, applied: 4, lacks: 'state' }),
      survivor('2', '111', { applied: 3 }),
    ],
    '1 up to 5 on 2',
  ],
  [
    'the next best if no state reaches the best log',
    [
      survivor('1', '11111', { base: 4, applied: 4, lacks: 'state' }),
      survivor('2', '111', { applied: 2 }),
    ],
    '2 up to 3 on 2',
  ],
  [
    'a state whose log is damaged',
    [survivor('1', '11111', { applied: 4, lacks: 'log' }), survivor('2', '111')],
    '1 up to 4 on 1',
  ],
  [
    'nothing if only a compacted log is left',
    [survivor('1', '111', { base: 2, applied: 2, lacks: 'state' })],
    undefined,
  ],
  ['nothing if the node never received an entry', [survivor('1', '', { applied: 0 })], undefined],
])('a recovery chooses %s', (_, survivors, expected) => {
  expect(choose(...survivors)).toBe(expected);
  expect(choose(...survivors.toReversed())).toBe(expected);
});

test('an entry that any intact survivor has applied is kept, whatever the uncommitted tails', async () => {
  const committed = '11223';
  const shape = fc.record({
    length: fc.integer({ min: 1, max: 5 }),
    lag: fc.nat(4),
    tail: fc.constantFrom('', '4', '55', '6'),
  });
  await fc.assert(
    fc.property(fc.array(shape, { minLength: 1, maxLength: 4 }), (shapes) => {
      const survivors = shapes.map(({ length, lag, tail }, at) =>
        survivor(String(at + 1), committed.slice(0, length) + tail, {
          applied: Math.max(1, length - lag),
        }),
      );
      const log = chooseSource(survivors)?.chosen.log;
      for (const { state } of survivors)
        expect(state && log?.termAt(state.index)).toBe(state?.term);
    }),
    { seed: 1 },
  );
});

test('a majority needs both voter sets of a joint membership, and no learner counts', () => {
  const joint = { ...membership, votersOld: ['3', '5', '6'].map(idOf) };
  expect(isMajority(membership, ['1', '4'].map(idOf))).toBe(false);
  expect(isMajority(membership, ['1', '3'].map(idOf))).toBe(true);
  expect(isMajority(joint, ['1', '3'].map(idOf))).toBe(false);
  expect(isMajority(joint, ['1', '3', '5'].map(idOf))).toBe(true);
});

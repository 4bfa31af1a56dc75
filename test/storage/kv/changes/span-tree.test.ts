import { expect, test } from 'vitest';
import { SpanTree } from '../../../../storage/kv/changes/span-tree.ts';
import { chance, streamOf } from '../../../../verify/sim/seeded-random.ts';

test('finds the same spans as a search of all', () => {
  const random = streamOf(1, 'spans');
  const word = (): string => Math.floor(100 * random.next()).toString();
  const tree = new SpanTree<string>();
  const spans = new Map<string, { start: string; end: string }>();
  for (let step = 0; step < 1000; step += 1) {
    const [item, span] = [word(), { start: word(), end: word() }];
    for (const each of chance(random, 0.3) ? [] : [tree, spans]) each.set(item, span);
    for (const each of [tree, spans]) each.delete(span.start);
    const [first = '', last = ''] = [word(), word()].toSorted();
    const expected = [...spans].filter(([, { start, end }]) => start <= last && end > first);
    expect(new Set(tree.find(first, last))).toEqual(new Set(expected.map(([name]) => name)));
    expect(tree.find(first, last, 1)).toHaveLength(Math.min(1, expected.length));
  }
});

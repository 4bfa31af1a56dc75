import { expect, test } from 'vitest';
import { edgeOf, layOut, nodeHeight, nodeWidth } from '../../../console/ui/cluster/geometry.ts';

const cases = Array.from({ length: 11 }, (_, index) => index + 1).flatMap((count) =>
  [0, 340, 690, 1400].map((available) => ({ count, available })),
);

test.each(cases)('$count nodes in $available pixels are all visible', ({ count, available }) => {
  const { width, height, centers } = layOut(count, available);
  const outside = centers.filter(
    ({ x, y }) =>
      !(Math.min(x, width - x) >= nodeWidth / 2 && Math.min(y, height - y) >= nodeHeight / 2),
  );
  const covered = centers.filter((a) =>
    centers.some(
      (b) => a !== b && Math.abs(a.x - b.x) < nodeWidth + 8 && Math.abs(a.y - b.y) < nodeHeight + 8,
    ),
  );
  expect({ placed: centers.length, outside, covered }).toEqual({
    placed: count,
    outside: [],
    covered: [],
  });
});

test('a link starts just outside its node, also when it is level or upright', () => {
  const origin = { x: 0, y: 0 };
  expect(edgeOf(origin, { x: 512, y: 0 })).toEqual({ x: nodeWidth / 2 + 6, y: 0 });
  expect(edgeOf(origin, { x: 0, y: 256 })).toEqual({ x: 0, y: nodeHeight / 2 + 6 });
});

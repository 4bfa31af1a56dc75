import { expect, test } from 'vitest';
import { previewForcedMove } from '../../../cmd/group/forced-move.ts';

const copies = [
  { database: 'other', group: 'g4', servedUntilMs: 3000 },
  { database: 'shop', group: 'g2', servedUntilMs: 2000 },
  { database: 'shop', group: 'g1', servedUntilMs: 1000 },
];

const preview = (to, { takeCopy = false, ...overview } = {}) =>
  previewForcedMove(
    { copies, ownerless: ['shop'], ...overview },
    { name: 'shop', from: 'g3', to, takeCopy },
  );

test('the preview says which writes are lost, and which copies are set aside', () => {
  expect(preview('g2')).toMatch(
    /until 1970-01-01T00:00:02.000Z, which lacks .* in g1 is set aside/,
  );
  expect(preview('g1', { takeCopy: true, ownerless: [] })).toContain('in g3, g2 is set aside');
  expect(preview('g4', { copies: [] })).toContain('starts empty');
  expect(preview('g2', { ownerless: [] })).toContain('still owns it');
});

test('the wrong group is refused before the prompt', () => {
  expect(() => preview('g1')).toThrow('g2 has the newest copy');
  expect(() => preview('g4', { takeCopy: true })).toThrow('keeps no copy');
});

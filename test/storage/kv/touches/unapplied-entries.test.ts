import { expect, test } from 'vitest';
import { asLogIndex, asTerm } from '../../../../base/brand.ts';
import type { Entry } from '../../../../raft/index.ts';
import { encodeKey } from '../../../../api/model/index.ts';
import { Footprint, UnappliedEntries } from '../../../../storage/index.ts';
import { Slots } from '../../../../storage/kv/catalog/slots.ts';
import { touchesOf } from '../../../../storage/kv/state-queries.ts';
import { setEntry } from '../../../support/storage/kv-fixture.ts';

function setUp(names: string) {
  const log: { entries: Entry[] | undefined } = { entries: undefined };
  const write = (text: string) => {
    log.entries = Array.from(text, (name, at) => setEntry(at + 1, name, 1));
  };
  write(names);
  const state = {
    find: () => undefined,
    catalog: { findById: () => undefined, slots: new Slots() },
  };
  const unapplied = new UnappliedEntries({
    entries: (after, upTo) => log.entries?.slice(after, upTo),
    touchesOf: (entry) => touchesOf(entry, state),
  });
  const window = (after: number, upTo: number, term = 1) =>
    unapplied.findWindow({ term: asTerm(term), after: asLogIndex(after), upTo: asLogIndex(upTo) });
  return { log, write, window };
}

function readOf(name: string): Footprint {
  const footprint = new Footprint();
  footprint.addKey(0, encodeKey([name]));
  return footprint;
}

test('a window has only the entries between its bounds', () => {
  const { window } = setUp('abcad');
  expect(window(0, 5)?.findLastTouching(readOf('a'))).toBe(4);
  expect(window(0, 3)?.findLastTouching(readOf('a'))).toBe(1);
  expect(window(1, 3)?.findLastTouching(readOf('a'))).toBeUndefined();
  expect(window(2, 5)?.findLastTouching(readOf('b'))).toBeUndefined();
});

test('a window stays valid while its entries are applied', () => {
  const { window } = setUp('abcde');
  const early = window(0, 3);
  expect(window(4, 5)?.findLastTouching(readOf('a'))).toBeUndefined();
  expect(early?.findLastTouching(readOf('a'))).toBe(1);
});

test('entries that a later leader has replaced are decoded again', () => {
  const { window, write } = setUp('abc');
  expect(window(0, 3)?.findLastTouching(readOf('x'))).toBeUndefined();
  write('axc');
  expect(window(0, 3, 2)?.findLastTouching(readOf('x'))).toBe(2);
});

test('there is no window over entries that are not in memory', () => {
  const { window, log } = setUp('abc');
  log.entries = undefined;
  expect(window(0, 3)).toBeUndefined();
});

/** Indexes with `depth` and `where`. */
import { serialize } from 'node:v8';
import { expect, test } from 'vitest';
import { encodeKey, encodeWhere, isSameIndex, validateIndex } from '../../../../api/model/index.ts';
import { indexNamedBy } from '../../../../base/pinned-messages.ts';
import { encodeCommand, readForLoad } from '../../../../storage/index.ts';
import { encodeIndex } from '../../../../storage/kv/indexes/index-record.ts';
import { indexKeysOf } from '../../../../storage/kv/indexes/index.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { atomic, setOf } from '../../../support/storage/kv-fixture.ts';

const plain = { name: 'by', prefix: encodeKey(['u']), fields: ['email'], unique: true };
const indexWhere = (where) => ({ ...plain, where: encodeWhere(where) });
const creation = { kind: 'createIndex', database: 0, ...indexWhere({ deletedAt: null }), depth: 1 };
const valueOf = (more) => ({ bytes: serialize({ email: 'a', ...more }), encoding: 'v8' });
const set = (driven, key, more = {}) =>
  driven.apply(atomic({ mutations: [setOf(['u', ...key], valueOf(more))] }));

async function open() {
  const driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 4 });
  return driven;
}

async function build(driven, command = creation) {
  driven.apply(command);
  while (driven.machine.sweeps.unfinishedIndexCount > 0)
    for (const step of await driven.findCleanup()) driven.apply(step);
}

async function verify(driven, database = 0) {
  const view = driven.machine.openView();
  const request = { database, name: 'by', cursor: new Uint8Array() };
  return await view.verifyIndex(request).finally(() => view.close());
}

test('a value equals exactly those of its own row', () => {
  const bytes = Uint8Array.of(0, 1);
  const rows = [
    [null, undefined],
    [0, -0],
    [1, new Date(1)],
    [1n],
    ['1'],
    [''],
    ['é\0'],
    [true],
    [false],
    [Number.NaN],
    [bytes, bytes.buffer, Buffer.from(bytes)],
  ];
  const others = [
    {},
    [],
    [1],
    [null],
    new Map(),
    /a/,
    new Date(Number.NaN),
    ...[1, '1', true].map(Object),
    'x'.repeat(3000),
  ];
  for (const row of rows) {
    const keysOf = indexKeysOf(indexWhere({ 'a.b': row[0] }));
    const isCovered = (b) => keysOf(encodeKey(['u', 1]), valueOf({ a: { b } })).length > 0;
    expect([...rows.flat(), ...others].filter(isCovered)).toEqual(row);
    for (const b of row)
      expect(isSameIndex(indexWhere({ a: 1, b: b ?? null }), indexWhere({ b: row[0], a: 1 }))).toBe(
        true,
      );
  }
});

test.each([
  [[], 0],
  [['a'], 0],
  [['a\0\u0002b'], 0],
  [['a', 1n], 1],
  [[Uint8Array.of(0, 2), true], 1],
  [['a', 'b', 'c'], 0],
])('at depth 2, the parts %o give %i keys', (parts, count) => {
  const keysOf = indexKeysOf({ ...plain, depth: 2 });
  expect(keysOf(encodeKey(['u', ...parts]), valueOf({}))).toHaveLength(count);
});

test.each([
  [{ a: undefined }, 'write null'],
  [{ a: { $gt: 1 } }, 'no operators'],
  [{ a: ['x'] }, 'no operators'],
  [{ a: new Date(Number.NaN) }, 'valid Date'],
  [new Map([['a', 1]]), 'must be an object'],
  [() => true, 'must be an object'],
])('the condition %o is refused', (where, message) => {
  expect(() => encodeWhere(where)).toThrow(message);
});

test.each([
  ['whole number', { depth: 0 }],
  ['1 to 64', { depth: 65 }],
  ['cannot have []', indexWhere({ 'tags[]': 'x' })],
  ['not a path', indexWhere({ 'a..b': 1 })],
  ['never indexed', indexWhere({ email: null })],
  ['2048 bytes', indexWhere({ a: 'x'.repeat(2046) })],
  ['8 fields', indexWhere(Object.fromEntries(new Uint8Array(9).entries()))],
  ['twice', { where: [...creation.where, ...creation.where] }],
  ['one key part', { where: [{ field: 'a', equals: encodeKey([1, 2]) }] }],
  ['one key part', { where: [{ field: 'a', equals: Uint8Array.of(2) }] }],
])('a definition is refused: %s', (message, change) => {
  expect(validateIndex({ ...plain, ...change })).toContain(message);
});

test.each([0, 3000])('with %i more bytes, only a live user holds an address', async (size) => {
  const driven = await open();
  const live = { padding: 'x'.repeat(size) };
  const deleted = { ...live, deletedAt: new Date(0) };
  set(driven, [1], live);
  set(driven, [1, 'orders', 1], live);
  set(driven, [2], deleted);
  await build(driven);
  const { code, message } = set(driven, [2], live);
  expect([code, indexNamedBy(code, message)]).toEqual(['UNIQUE_VIOLATION', 'by']);
  const results = [
    set(driven, [2], deleted),
    set(driven, [3], { ...deleted, email: 'x'.repeat(3000) }),
    set(driven, [1], deleted),
    set(driven, [2], live),
    set(driven, [1], live),
  ];
  expect(results.map(({ kind }) => kind === 'committed')).toEqual([true, true, true, true, false]);
  expect(await verify(driven)).toMatchObject({ indexEntryCount: 1, faults: [] });
  for (const change of [{ depth: undefined }, { where: [] }, indexWhere({ deletedAt: 0 })])
    expect(driven.apply({ ...creation, ...change })).toMatchObject({ code: 'INDEX_CONFLICT' });
});

test('a load keeps the selection, and like the creation needs cluster version 4', async () => {
  const [source, target] = [await open(), await open()];
  await build(source);
  for (const key of [[1], [1, 1]]) set(source, key);
  set(source, [2], { deletedAt: 1 });
  const actions = [{ kind: 'begin', name: 'copy' }];
  for await (const { action } of readForLoad(source.machine, 0)) actions.push(action);
  const id = '11111111-1111-4111-8111-111111111111';
  const commands = actions.map((action, step) => ({ kind: 'loadDatabase', id, step, action }));
  for (const command of commands) target.apply(command);
  expect(target.machine.indexes.all).toMatchObject([
    { state: 'ready', depth: 1, where: creation.where },
  ]);
});

test('the log entry and the record keep their bytes', async () => {
  const driven = await open();
  const command = { ...creation, ...indexWhere({ deletedAt: null, status: 'open' }) };
  await build(driven, command);
  const entry = Buffer.from(encodeCommand(command)).toString('hex');
  await expect(`${entry}\n${encodeIndex(driven.machine.indexes.all[0])}\n`).toMatchFileSnapshot(
    '../../golden/selective-index.txt',
  );
});

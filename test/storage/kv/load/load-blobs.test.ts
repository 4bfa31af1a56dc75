import { expect, test } from 'vitest';
import { encodeKey, inlineBlob } from '../../../../api/model/index.ts';
import { findLoadProblem, readForLoad } from '../../../../storage/index.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';

const id = '11111111-1111-4111-8111-111111111111';
const keyOf = (number) => encodeKey(['files', number]);
const bytesOf = (length, fill) => Buffer.alloc(length, fill % 256);

async function open() {
  const driven = await DrivenMachine.open();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 6 });
  return driven;
}

async function actionsFor(blobs, expiring = {}) {
  const source = await open();
  for (const [number, chunks] of blobs.entries()) {
    const bytes = Buffer.concat(chunks).length;
    const blob = source.upload(chunks);
    source.commit({ kind: 'setBlob', key: keyOf(number), blob, bytes, ...expiring });
  }
  const actions = [{ kind: 'begin', name: 'copy' }];
  for await (const { action } of readForLoad(source.machine, 0)) actions.push(action);
  return actions;
}

function send(target, step, action) {
  expect(findLoadProblem(action)).toBeUndefined();
  return target.apply({ kind: 'loadDatabase', id, step, action }).outcome;
}

function load(target, actions) {
  for (const [step, action] of [...actions, { kind: 'publish' }].entries())
    expect(send(target, step, action)).toBe('done');
}

function chunksOf({ machine }, number) {
  const { blob, chunkCount } = machine.findBlob(1, keyOf(number));
  return Array.from({ length: chunkCount }, (_, at) => machine.readBlobChunk(1, blob, at));
}

test('small blobs load many at a time, keep their chunks, and go away with their keys', async () => {
  const blobs = [
    ...Array.from({ length: 1200 }, (_, number) => [Buffer.from(`file ${number}`)]),
    [],
    Array.from({ length: 4 }, (_, at) => bytesOf(200_000, at)),
    Array.from({ length: inlineBlob.chunksMax }, (_, at) => bytesOf(inlineBlob.chunkBytes, at)),
    [bytesOf(100_000, 7)],
  ];
  const actions = await actionsFor(blobs);
  const countOf = (kind) => actions.filter((action) => action.kind === kind).length;
  expect([countOf('blobs'), countOf('blobChunk')]).toEqual([4, 4]);

  const target = await open();
  load(target, actions);
  await target.restart();
  const differing = blobs.filter((chunks, number) => {
    const loaded = chunksOf(target, number);
    return loaded.length !== chunks.length || chunks.some((data, at) => !data.equals(loaded[at]));
  });
  expect(differing).toHaveLength(0);

  target.apply({ kind: 'dropDatabase', id });
  for (const _ of [1, 2]) {
    await target.cleanUp();
    target.now += 3_600_000;
  }
  expect(await target.storedKeys('b')).toEqual([]);
});

test.each([true, false])(
  'a blob that expires during its load leaves nothing (entry removed first: %s)',
  async (isRemoved) => {
    const expiry = { kind: 'in', ms: 1000 };
    const [begin, entries, blobs] = await actionsFor([[bytesOf(5, 1)]], { expiry });
    const target = await open();
    expect([send(target, 0, begin), send(target, 1, entries)]).toEqual(['done', 'done']);
    target.now += 2000;
    if (isRemoved) await target.cleanUp();
    expect([send(target, 2, blobs), send(target, 3, { kind: 'publish' })]).toEqual([
      'done',
      'done',
    ]);
    expect(target.machine.findBlob(1, keyOf(0))).toBeUndefined();
    for (const _ of [1, 2]) {
      await target.cleanUp();
      target.now += 3_600_000;
    }
    expect(await target.storedKeys('bd')).toEqual([]);
  },
);

test('a step is refused whole if a blob differs from its header, or is loaded already', async () => {
  const [begin, entries, step] = await actionsFor([[bytesOf(5, 1)], [bytesOf(5, 2)]]);
  const [first, second] = step.blobs;
  const target = await open();
  send(target, 0, begin);
  send(target, 1, entries);
  const short = { ...second, chunks: [bytesOf(4, 2)] };
  expect(send(target, 2, { kind: 'blobs', blobs: [first, short] })).toBe('limit');
  expect(await target.storedKeys('b')).toEqual([]);
  expect(send(target, 2, { kind: 'blobs', blobs: [first] })).toBe('done');
  expect(send(target, 3, step)).toBe('limit');
});

const blobOf = (number, ...sizes) => ({
  key: keyOf(number),
  chunks: sizes.map((size) => bytesOf(size, 0)),
});

test.each([
  ['ascend', [blobOf(1), blobOf(1)]],
  ['valid', [{ key: new Uint8Array(), chunks: [] }]],
  ['empty or too large', [blobOf(1, 0)]],
  ['empty or too large', [blobOf(1, 256 * 1024 + 1)]],
  ['at most', Array.from({ length: 501 }, (_, number) => blobOf(number, 1))],
  ['at most', Array.from({ length: 5 }, (_, number) => blobOf(number, 250_000))],
])('a step with bad blobs does not enter the log: %s', (problem, blobs) => {
  expect(findLoadProblem({ kind: 'blobs', blobs })).toContain(problem);
});

import { deserialize } from 'node:v8';
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { aliasOf } from '../../../../storage/kv/blobs/blob-record.ts';
import { encodeBlobHeader } from '../../../../storage/kv/model/blob.ts';
import {
  areInlineBlobKeys,
  encodeKey,
  inlineChunkKeys,
  uploadedBlob,
  type Mutation,
} from '../../../../api/model/index.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { atomic, bytesValue, inlineBlobOf, setOf } from '../../../support/storage/kv-fixture.ts';

const key = encodeKey(['file']);
const chunks = [
  Uint8Array.from({ length: 3000 }, (_, at) => at),
  Uint8Array.of(0xff, 0, 0x80),
] as const;
const setBlob = (blob: number, bytes = 3003): Mutation => ({ kind: 'setBlob', key, blob, bytes });

async function withBlob() {
  const driven = await DrivenMachine.openOld();
  const blob = driven.upload(chunks);
  expect(driven.commit(setBlob(blob))?.kind).toBe('committed');
  return { driven, blob };
}

async function afterGrace(driven: DrivenMachine) {
  await driven.cleanUp();
  driven.now += uploadedBlob.graceMs;
  await driven.cleanUp();
  return await driven.storedKeys('b');
}

test('the header is a value that V8 reads', async () => {
  await fc.assert(
    fc.property(fc.nat(uploadedBlob.chunksMax * uploadedBlob.chunkBytesMax), (bytes) => {
      expect(deserialize(encodeBlobHeader(bytes))).toEqual({ blob: 2, bytes });
    }),
    { seed: 1 },
  );
});

test('a blob is invisible until it is stored, and then survives time and a restart', async () => {
  const driven = await DrivenMachine.openOld();
  const blob = driven.upload(chunks);
  expect([driven.machine.findBlob(0, key), driven.machine.readBlobChunk(0, blob, 0)]).toEqual([
    undefined,
    undefined,
  ]);
  driven.commit(setBlob(blob));
  await afterGrace(driven);
  await driven.restart();
  expect(driven.machine.findBlob(0, key)).toMatchObject({ blob, bytes: 3003, chunkCount: 2 });
  const read = [0, 1, 2].map((chunk) => driven.machine.readBlobChunk(0, blob, chunk));
  expect(read).toEqual([...chunks.map((chunk) => Buffer.from(chunk)), undefined]);
  expect(driven.machine.readBlobChunk(1, blob, 0)).toBeUndefined();
});

test('chunks may come in any order and twice, but not with other bytes or beyond the limits', async () => {
  const driven = await DrivenMachine.openOld();
  const blob = driven.upload([]);
  const write = (chunk: number, data: Uint8Array) =>
    driven.apply({ kind: 'writeBlob', database: 0, blob, chunk, data });
  expect(write(1, chunks[1])).toMatchObject({ outcome: 'done' });
  expect(driven.commit(setBlob(blob, 3))).toHaveProperty(
    'message',
    expect.stringContaining('1 of 2 chunks'),
  );
  expect(write(1, Uint8Array.of(1))).toMatchObject({ outcome: 'chunkDiffers' });
  expect(write(uploadedBlob.chunksMax, Uint8Array.of(1))).toMatchObject({ outcome: 'tooLarge' });
  expect(write(0, new Uint8Array(uploadedBlob.chunkBytesMax + 1))).toMatchObject({
    outcome: 'tooLarge',
  });
  for (const chunk of [0, 1, 0] as const)
    expect(write(chunk, chunks[chunk])).toMatchObject({ outcome: 'done' });
  expect(driven.commit(setBlob(blob, 4000))).toHaveProperty(
    'message',
    expect.stringContaining('3003 of 4000 bytes'),
  );
  expect(driven.commit(setBlob(blob))?.kind).toBe('committed');
  expect(write(2, Uint8Array.of(1))).toMatchObject({ outcome: 'notFound' });
});

test('an upload belongs to one database and goes to one key', async () => {
  const driven = await DrivenMachine.openOld();
  driven.apply({
    kind: 'createDatabase',
    id: '01234567-89ab-4cde-8f01-000000000001',
    name: 'other',
  });
  const blob = driven.upload(chunks);
  expect(driven.apply({ kind: 'abortBlob', database: 1, blob })).toMatchObject({
    outcome: 'notFound',
  });
  expect(driven.apply(atomic({ database: 1, mutations: [setBlob(blob)] }))?.kind).toBe('rejected');
  expect(driven.commit(setBlob(blob), { ...setBlob(blob), key: encodeKey(['copy']) })?.kind).toBe(
    'rejected',
  );
  expect(driven.commit(setBlob(blob))?.kind).toBe('committed');
  expect(driven.commit(setBlob(blob))?.kind).toBe('rejected');
  expect(driven.apply({ kind: 'abortBlob', database: 0, blob })).toMatchObject({
    outcome: 'notFound',
  });
});

test('an upload that is aborted or stays idle leaves nothing, and a write keeps it alive', async () => {
  const driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'abortBlob', database: 0, blob: driven.upload(chunks) });
  expect(await driven.storedKeys('b')).toEqual([]);
  const blob = driven.upload(chunks);
  driven.now += uploadedBlob.idleMs;
  const removals = await driven.findCleanup();
  driven.apply({ kind: 'writeBlob', database: 0, blob, chunk: 0, data: new Uint8Array() });
  expect(removals.map((removal) => driven.apply(removal))).toHaveLength(1);
  expect(driven.machine.blobCount).toBe(1);
  driven.now += uploadedBlob.idleMs;
  await driven.cleanUp();
  expect([await driven.storedKeys('b'), driven.machine.blobCount]).toEqual([[], 0]);
});

test.each<[string, (driven: DrivenMachine) => unknown]>([
  ['a set', (driven) => driven.commit(setOf(['file'], bytesValue(1)))],
  [
    'a separate commit',
    (driven) =>
      driven.apply({ ...atomic({ mutations: [{ kind: 'delete', key }] }), areSeparate: true }),
  ],
  [
    'a range deletion',
    (driven) => driven.commit({ kind: 'deleteRange', key, end: Uint8Array.of(255) }),
  ],
  ['expiry', (driven) => driven.commit({ kind: 'setExpiry', key, expiry: { kind: 'in', ms: 0 } })],
  [
    'a later mutation of the same commit',
    (driven) => driven.commit(setBlob(driven.upload(chunks)), { kind: 'delete', key }),
  ],
])('after %s, readers can finish, and then the chunks are removed', async (_, end) => {
  const { driven, blob } = await withBlob();
  end(driven);
  await driven.cleanUp();
  expect(driven.machine.findBlob(0, key)).toBeUndefined();
  expect(driven.machine.readBlobChunk(0, blob, 1)).toHaveLength(3);
  expect(await afterGrace(driven)).toEqual([]);
});

test('a blob that replaces another frees only the old one', async () => {
  const { driven, blob } = await withBlob();
  const next = driven.upload([Uint8Array.of(1)]);
  driven.commit(setBlob(next, 1));
  await afterGrace(driven);
  expect(driven.machine.readBlobChunk(0, blob, 0)).toBeUndefined();
  expect([driven.machine.findBlob(0, key)?.blob, driven.machine.blobCount]).toEqual([next, 1]);
});

test('a dropped database frees its blobs', async () => {
  const driven = await DrivenMachine.openOld();
  const id = '01234567-89ab-4cde-8f01-000000000001';
  driven.apply({ kind: 'createDatabase', id, name: 'other' });
  driven.apply(atomic({ database: 1, mutations: [setBlob(driven.upload(chunks, 1))] }));
  driven.upload(chunks, 1);
  driven.apply({ kind: 'dropDatabase', id });
  expect(driven.apply({ kind: 'beginBlob', database: 1 })).toMatchObject({ outcome: 'notFound' });
  expect(await afterGrace(driven)).toEqual([]);
});

test('a blob stays with its key when the expiry changes, and is never removed while owned', async () => {
  const { driven, blob } = await withBlob();
  driven.commit(
    { kind: 'setExpiry', key, expiry: { kind: 'in', ms: 5 } },
    { kind: 'setExpiry', key },
  );
  await afterGrace(driven);
  driven.apply({ kind: 'removeBlobs', term, blobs: [blob] });
  expect(driven.machine.findBlob(0, key)?.blob).toBe(blob);
  expect(driven.machine.readBlobChunk(0, blob, 1)).toHaveLength(3);
});

test('an inline blob keeps its chunks in step with its expiry, and loses them to an uploaded blob', async () => {
  const driven = await DrivenMachine.openOld();
  const chunkKey = ['file', 'kvorum.blob', 0];
  driven.commit(setOf(['file'], bytesValue(1)), setOf(chunkKey, bytesValue(2)));
  driven.commit({ kind: 'setExpiry', key, expiry: { kind: 'at', ms: 2 ** 45 } });
  const versionstamp = driven.machine.get(0, key)?.versionstamp;
  expect(driven.machine.get(0, encodeKey(chunkKey))).toMatchObject({
    versionstamp,
    expiresAt: 2 ** 45,
  });
  driven.commit(setBlob(driven.upload(chunks)));
  expect(driven.machine.get(0, encodeKey(chunkKey))).toBeUndefined();
});

const chunkEntries = ({ machine }: DrivenMachine) =>
  inlineChunkKeys(key).filter((chunkKey) => machine.get(0, chunkKey) !== undefined).length;

test('from version 6, an inline blob is stored as uploaded, in place of any earlier blob', async () => {
  const driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 5 });
  driven.commit(...inlineBlobOf(key, 200_000));
  expect([chunkEntries(driven), driven.machine.findBlob(0, key)]).toEqual([4, undefined]);
  driven.apply({ kind: 'raiseClusterVersion', term, version: 6 });
  driven.commit(...inlineBlobOf(key, 1));
  driven.commit(...inlineBlobOf(key, 65_537));
  await driven.restart();
  const found = driven.machine.findBlob(0, key);
  expect([chunkEntries(driven), found?.bytes]).toEqual([0, 65_537]);
  expect(driven.machine.readBlobChunk(0, found?.blob, 1)).toEqual(Buffer.of(1));
  driven.commit({ kind: 'delete', key });
  expect(await afterGrace(driven)).toEqual([]);
});

test.each([
  ['a small blob come from the cache', 2, 0],
  ['a large blob stay out of the cache', 3, 1],
])('the chunks of %s', async (_, count, lookups) => {
  const driven = await DrivenMachine.openOld();
  const data = Buffer.alloc(uploadedBlob.chunkBytesMax, 7);
  const blob = driven.upload(Array.from({ length: count }, () => data));
  driven.commit(setBlob(blob, count * data.length));
  await driven.machine.checkpoint();
  driven.machine.readBlobChunk(0, blob, 0);
  const get = vi.spyOn(driven.directory.engine, 'get');
  expect(data.equals(driven.machine.readBlobChunk(0, blob, 0))).toBe(true);
  expect(get).toHaveBeenCalledTimes(lookups);
  driven.commit({ kind: 'delete', key });
  await afterGrace(driven);
  expect(driven.machine.readBlobChunk(0, blob, 0)).toBeUndefined();
});

test('only the exact keys of the inline layout are recognized', async () => {
  await fc.assert(
    fc.property(fc.string(), fc.integer({ min: 1, max: 11 }), fc.nat(), (name, position, at) => {
      const own = encodeKey([name]);
      const keys = [own, ...inlineChunkKeys(own)];
      const chunk = encodeKey([name, 'kvorum.blob', position - 1]);
      expect(areInlineBlobKeys(keys.with(position, chunk))).toBe(true);
      const flipped = chunk.map((byte, index) => byte ^ Number(index === at % chunk.length));
      for (const other of [flipped, chunk.subarray(0, -1), Uint8Array.of(...chunk, 0)])
        expect(areInlineBlobKeys(keys.with(position, other))).toBe(false);
    }),
    { seed: 1 },
  );
});

test('an inline blob leaves nothing if it expires, or if its check fails', async () => {
  const driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 6 });
  driven.commit(...inlineBlobOf(key, 9, { expiry: { kind: 'in', ms: 0 } }));
  const checks = [{ key, versionstamp: new Uint8Array(10) }];
  expect(driven.apply(atomic({ checks, mutations: inlineBlobOf(key, 9) }))?.kind).toBe('conflict');
  expect(await afterGrace(driven)).toEqual([]);
});

test.each<[string, number, Partial<Mutation>]>([
  ['a chunk of another size', 1, { value: bytesValue(1) }],
  ['a chunk with another expiry', 1, { expiry: { kind: 'in', ms: 60_000 } }],
  ['a surplus chunk', 2, { kind: 'set', value: bytesValue(1) }],
  ['another key', 11, { key: encodeKey(['other']) }],
  ['no header', 0, { value: bytesValue(1) }],
])('a commit with %s is stored as it is', async (_, position, change) => {
  const driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 6 });
  const mutations = inlineBlobOf(key, 9);
  driven.commit(...mutations.with(position, { ...mutations[position], ...change }));
  expect(chunkEntries(driven)).toBeGreaterThan(0);
  expect(await driven.storedKeys('b')).toEqual([]);
});

test('aliases are part of the stored format, and never change', () => {
  expect([aliasOf(0, 7), aliasOf(1, 2 ** 47), aliasOf(4e9, 2 ** 51)]).toEqual([
    4_503_599_627_370_503, 7_427_714_757_162_151, 6_753_502_173_272_064,
  ]);
});

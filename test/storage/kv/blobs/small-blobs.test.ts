/** From cluster version 7, a small blob has no grace period, and costs the writes of other keys nothing. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { encodeKey, uploadedBlob, type Mutation } from '../../../../api/model/index.ts';
import { asWallMs } from '../../../../base/brand.ts';
import { openBlob, readBlobPart } from '../../../../service/kv/read-blob.ts';
import { WriteGate } from '../../../../service/usage/write-gate.ts';
import { decodeCommand, encodeCommand } from '../../../../storage/index.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { storeOf } from '../../../support/storage/every-record.ts';
import { atomic, bytesValue, inlineBlobOf, setOf } from '../../../support/storage/kv-fixture.ts';

const key = encodeKey(['file']);
const other = setOf(['file'], bytesValue(1));

async function openAt(version: number): Promise<DrivenMachine> {
  const driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version });
  return driven;
}

function upload(driven: DrivenMachine, sizes: readonly number[]): void {
  const blob = driven.upload(sizes.map((size, at) => new Uint8Array(size).fill(at)));
  driven.commit({ kind: 'setBlob', key, blob, bytes: sizes.reduce((sum, size) => sum + size, 0) });
}

const stores: Record<string, (driven: DrivenMachine) => unknown> = {
  commit: (driven) => driven.commit(...inlineBlobOf(key, 720_896)),
  upload: (driven) => upload(driven, [262_144, 70_000]),
};
const ends: Record<string, Mutation> = {
  set: other,
  delete: { kind: 'delete', key },
  'range deletion': { kind: 'deleteRange', key, end: Uint8Array.of(255) },
  expiry: { kind: 'setExpiry', key, expiry: { kind: 'in', ms: 0 } },
};

test.each(Object.keys(stores).flatMap((way) => Object.keys(ends).map((end) => [way, end])))(
  'a small blob from one %s is read at once, and leaves nothing after a restart and its %s',
  async (way, end) => {
    const driven = await openAt(7);
    stores[way](driven);
    stores[way](driven);
    await driven.restart();
    const { bytes, data, next } = openBlob(driven.machine, 0, key);
    expect([data.length, data[0], next]).toEqual([bytes, 0, undefined]);
    expect(data.at(-1)).toBeGreaterThan(0);
    driven.commit(ends[end]);
    await driven.cleanUp();
    expect([await driven.storedKeys('b'), driven.machine.blobCount]).toEqual([[], 0]);
    expect(driven.machine.sweeps.releasedBlobBytes).toBe(0);
  },
);

test.each<[string, number, readonly number[]]>([
  ['is large', 7, [262_144, 262_144, 196_609]],
  ['has short chunks', 7, [10, 10]],
  ['was stored below version 7', 6, [10]],
])('the reader of a blob that %s has the grace period', async (_, version, sizes) => {
  const driven = await openAt(version);
  upload(driven, sizes);
  const { next } = openBlob(driven.machine, 0, key);
  driven.apply({ kind: 'raiseClusterVersion', term, version: 7 });
  driven.commit(...inlineBlobOf(key, 5));
  await driven.cleanUp();
  expect(readBlobPart(driven.machine, 0, next).data).toHaveLength(sizes[0]);
  driven.now += uploadedBlob.graceMs;
  await driven.cleanUp();
  expect(driven.machine.blobCount).toBe(1);
});

test.each([
  [6, 2],
  [7, 1],
])('at version %i, the last sweep of a database leaves %i blobs', async (version, count) => {
  const driven = await openAt(version);
  upload(driven, [10, 10]);
  upload(driven, [10, 10]);
  const work = await driven.machine.sweeps.findBlobRemoval(asWallMs(driven.now), term, true);
  for (const command of work?.commands ?? []) driven.apply(command);
  expect(driven.machine.blobCount).toBe(count);
});

test('beside a small blob, a write looks nothing up, and neither does the next small blob', async () => {
  const driven = await openAt(7);
  driven.commit(...inlineBlobOf(key, 5));
  await driven.restart();
  const get = vi.spyOn(driven.directory.engine, 'get');
  const mutations = Array.from({ length: 20 }, (_, at) => setOf([at], bytesValue(1)));
  driven.commit(...mutations.slice(0, 10));
  driven.apply({ ...atomic({ mutations: mutations.slice(10) }), areSeparate: true });
  expect(get).not.toHaveBeenCalled();
  driven.commit(...inlineBlobOf(key, 6));
  expect(get.mock.calls.filter(([found]) => found.startsWith('d'))).toEqual([]);
});

test.each([
  [6, false],
  [7, true],
])('at version %i, a small blob passes a backlog of blobs: %s', (clusterVersion, passes) => {
  const quota = { bytes: 0, readsPerSecond: 0, writesPerSecond: 0 };
  const state = { clusterVersion, quotaOf: () => quota, hasIdempotencyKey: () => false };
  const gate = new WriteGate({ clock: immediateClock, state });
  gate.allow('blobs', 0);
  const write = gate.weigh(atomic({ mutations: inlineBlobOf(key, 5) }), undefined);
  expect(gate.tryEnter(write)).toBe(passes);
});

/** golden/small-blobs.json is never regenerated. Release 0.6.0 computed the hash of version 6. */
test.each([6, 7])('small blobs of version %i are stored as they were', async (version) => {
  const path = join(import.meta.dirname, '../../golden/small-blobs.json');
  const golden = JSON.parse(await readFile(path, 'utf8'));
  const driven = await openAt(version);
  for (const size of [1, 8191, 8192, 200_000]) driven.commit(...inlineBlobOf(key, size));
  upload(driven, [10]);
  const records = [...(await storeOf(driven))].filter(([stored]) => stored.startsWith('bb'));
  const hash = driven.machine.hashAt(driven.machine.lastApplied);
  expect({ hash, owned: records.at(-1)?.[1] }).toEqual(golden[version]);
  const removal = Buffer.from(golden.removal, 'hex');
  expect(decodeCommand(removal)).toEqual({
    kind: 'removeBlobs',
    term,
    blobs: [5],
    endsGrace: true,
  });
  expect(Buffer.from(encodeCommand(decodeCommand(removal)))).toEqual(removal);
});

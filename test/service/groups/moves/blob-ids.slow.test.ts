/** Databases whose ids come from different histories meet in one group (Z-8). */
import { expect, test } from 'vitest';
import { encodeKey, uploadedBlob } from '../../../../api/model/index.ts';
import { openBlob, readBlobPart } from '../../../../service/kv/read-blob.ts';
import { CheckedEngine } from '../../../../storage/kv/checked-engine.ts';
import { metaAppliedKey, metaIdsKey } from '../../../../storage/kv/model/keyspace.ts';
import { SizeScan } from '../../../../storage/kv/usage/size-scan.ts';
import { term } from '../../../support/storage/driven-machine.ts';
import { atomic } from '../../../support/storage/kv-fixture.ts';
import { GroupWorld } from '../group-world.ts';

const names = Array.from({ length: 10 }, (_, at) => `file${at}`);
const begin = (group, database) => group.apply({ kind: 'beginBlob', database }).blob;
const commit = (group, database, name, mutation) =>
  group.apply(atomic({ database, mutations: [{ key: encodeKey([name]), ...mutation }] })).kind;
const remove = (group, database, name) => commit(group, database, name, { kind: 'delete' });

function store(group, database, name, blob = begin(group, database)) {
  const data = Buffer.from(`${name} of ${database}`);
  group.apply({ kind: 'writeBlob', database, blob, chunk: 0, data });
  expect(commit(group, database, name, { kind: 'setBlob', blob, bytes: data.length })).toBe(
    'committed',
  );
}

function read({ machine }, database, name) {
  const { data, next } = openBlob(machine, database, encodeKey([name]));
  return Buffer.from(next ? readBlobPart(machine, database, next).data : data).toString();
}

function expectIntact(group, database, stored = names) {
  expect(stored.map((name) => read(group, database, name))).toEqual(
    stored.map((name) => `${name} of ${database}`),
  );
}

async function sizeOf({ machine }, database) {
  const [scan, view] = [new SizeScan(machine.catalog.slots.of(database)), machine.openView()];
  while (!(await scan.step({ view, now: 0, tombstones: [] })));
  view.close();
  return scan.bytes;
}

/** The group counts from 0 again, like its namesake in a cluster that was restored from one database. */
async function repeatIds(group) {
  await group.machine.checkpoint();
  await new CheckedEngine(group.driven.directory.engine, metaAppliedKey).write([
    { kind: 'delete', key: metaIdsKey },
  ]);
  await group.restart();
}

async function withBlobs(version = 6) {
  const world = await GroupWorld.open(2, version);
  const [shop, other] = [await world.create('shop', 'g2'), await world.create('other', 'g2')];
  const upload = begin(world.g2, shop);
  for (const name of names) store(world.g2, shop, name);
  return { world, g1: world.g1, g2: world.g2, shop, other, upload };
}

test('a new upload or session passes over the ids in use', async () => {
  const { g2, shop, other } = await withBlobs();
  for (const database of [shop, other]) {
    await repeatIds(g2);
    for (const name of ['a', 'b']) store(g2, database, name);
  }
  expectIntact(g2, shop, [...names, 'a', 'b']);
  const sessions = new Set();
  for (const database of [shop, other]) {
    await repeatIds(g2);
    sessions.add(g2.apply({ kind: 'openSession', database, ttlMs: 60_000 }).session);
  }
  expect(sessions.size).toBe(2);
});

test('blobs move into a group that uses their ids, and move on', async () => {
  const { world, g1, g2, shop, other, upload } = await withBlobs();
  const size = await sizeOf(g2, shop);
  const leave = async () => {
    await world.move(shop, 'g1');
    await world.until(() => g2.directory.ownershipOf(shop).state === 'absent');
  };
  await leave();
  await repeatIds(g2);
  for (const name of names) store(g2, other, name);
  const before = await g2.records('b');
  await world.move(shop, 'g2');
  expect(await sizeOf(g2, shop)).toBe(size);
  store(g2, shop, 'late', upload);
  expectIntact(g2, shop, [...names, 'late']);
  remove(g2, shop, 'late');
  expectIntact(g2, other);

  await leave();
  expect(await g2.records('b')).toEqual(before);
  expectIntact(g1, shop);
  for (const name of names) remove(g1, shop, name);
  g1.driven.now += uploadedBlob.graceMs;
  await g1.driven.cleanUp();
  expect(await g1.driven.storedKeys('b')).toEqual([]);
});

test('a blob that cluster version 3 destroyed is reported as lost, and its key can be deleted', async () => {
  const { g2, shop, other } = await withBlobs(3);
  await repeatIds(g2);
  const [, aborted, stored] = [other, other, other, shop].map((database) => begin(g2, database));
  g2.apply({ kind: 'abortBlob', database: other, blob: aborted });
  commit(g2, other, 'empty', { kind: 'setBlob', blob: stored, bytes: 0 });
  for (const name of names.slice(0, 3))
    expect(() => read(g2, shop, name)).toThrow('the content is lost');
  expect(remove(g2, shop, names[0])).toBe('committed');
  g2.apply({ kind: 'raiseClusterVersion', term, version: 6 });
  expect(remove(g2, shop, names[1])).toBe('committed');
  expect(g2.machine.findBlob(other, encodeKey(['empty']))?.blob).toBe(stored);
  expectIntact(g2, shop, names.slice(3));
});
